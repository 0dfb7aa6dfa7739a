// What can go wrong in a simulated cluster: kinds of faults, each of which a history may leave out,
// so that a failing one can be reduced, and the events in which they happen.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/time.h"

namespace oklog::history {

enum class fault {
  loss,         // of datagrams, all the time, with duplicates and late ones
  latency,      // one way between two nodes gets slow
  cut,          // one way between two nodes carries nothing
  partition,    // some nodes and all others do not hear each other
  clog,         // links stop one by one, and are released one by one
  reset,        // the connections between two nodes
  slow_disk,    // what is done on the pool takes long
  full_disk,    // no room for some time
  sync_errors,  // syncs fail, and drop what was to be synced
  io_errors,    // single operations of a disk fail
  kill,         // a process dies
  crash,        // the power goes: what was not synced is lost, torn or kept
  torn,         // the power goes in the middle of what a node does to its disk
  stop,         // a process is stopped in order, and started again
  pause,        // a process does not run for some time
  wipe,         // a machine comes back with an empty disk
  gone,         // a machine never comes back
  join,         // one more machine
  skew,         // wall clocks are wrong from the beginning
  jump,         // a wall clock jumps
  flip,         // a bit of a store's file flips
  retention,    // windows are thrown away while all this happens
  factors,      // nodes are set to different numbers of copies, and to others at each start
  bad_reads,    // single reads give bytes of another place, or fewer than were asked for
  forget,       // an operator gives up a machine whose disk is lost, while all this happens
  outage,       // every process dies, or loses its power, and they come back one by one
  lost_queue,   // a machine comes back without what lay in -ingest.path
  flip_queue,   // a bit flips of what waits there
  drain,  // an operator tells a store to let go of all that it has, and may think better of it
  forwarder_kill,   // of one that follows files
  forwarder_crash,  // its machine loses its power
  forwarder_pause,  // it does not run for some time, while its programs write
  // Only where topics have rules, or there is a bucket:
  leap,              // all machines are suspended for hours or days
  rules,             // an operator changes how long a topic is kept
  clock_ahead,       // a wall clock is ahead by weeks, or by a year
  bucket_away,       // it resets or refuses connections, or is silent
  bucket_slow,       // each answer takes up to 40 s
  bucket_throttled,  // some requests get 503
  bucket_loses,      // an object, a day list or a part of a week vanishes, or a bit of it flips
  bucket_clock,      // is wrong by minutes or days
  bucket_deaf,       // it checks no hashes
  bucket_mute,       // it stores an object, and its answer is lost
  bucket_halves,     // it stores half of an object, and says that all is well
  bucket_lags,       // its listings are out of date
  // Only where lines are erased:
  erase,    // an admin erases lines
  restore,  // the data files of an older backup are copied into a store's directory
  // Only where stores have sites:
  site_cut,   // a site and all others do not hear each other
  site_wipe,  // all its machines come back with empty disks
  // Only in histories with demanding clients:
  brief_split,  // A node is cut off until just after it is declared down.
  // Only in histories whose rules are checked:
  state_file,  // A small state file is damaged, and its node restarts.
  backup,      // `oklog backup` runs, and the backup is restored as a separate cluster.
};
inline bool is_of_keeping(fault f) {
  return f >= fault::leap && f <= fault::bucket_lags;
}

inline constexpr fault all_faults[] = {fault::loss,
                                       fault::latency,
                                       fault::cut,
                                       fault::partition,
                                       fault::clog,
                                       fault::reset,
                                       fault::slow_disk,
                                       fault::full_disk,
                                       fault::sync_errors,
                                       fault::io_errors,
                                       fault::kill,
                                       fault::crash,
                                       fault::torn,
                                       fault::stop,
                                       fault::pause,
                                       fault::wipe,
                                       fault::gone,
                                       fault::join,
                                       fault::skew,
                                       fault::jump,
                                       fault::flip,
                                       fault::retention,
                                       fault::factors,
                                       fault::bad_reads,
                                       fault::forget,
                                       fault::outage,
                                       fault::lost_queue,
                                       fault::flip_queue,
                                       fault::drain,
                                       fault::forwarder_kill,
                                       fault::forwarder_crash,
                                       fault::forwarder_pause,
                                       fault::leap,
                                       fault::rules,
                                       fault::clock_ahead,
                                       fault::bucket_away,
                                       fault::bucket_slow,
                                       fault::bucket_throttled,
                                       fault::bucket_loses,
                                       fault::bucket_clock,
                                       fault::bucket_deaf,
                                       fault::bucket_mute,
                                       fault::bucket_halves,
                                       fault::bucket_lags,
                                       fault::erase,
                                       fault::restore,
                                       fault::site_cut,
                                       fault::site_wipe,
                                       fault::brief_split,
                                       fault::state_file,
                                       fault::backup};

std::string_view name(fault f);
std::optional<fault> parse_fault(std::string_view name);
std::string fault_names();  // separated by commas

using fault_set = std::set<fault>;
fault_set every_fault();

// One of them at a moment. Whom it meets is drawn as numbers, since who is there is known then.
struct fault_event {
  fault what;
  duration at;
  duration lasts;
  std::uint64_t where = 0;
  std::uint64_t other = 0;
  std::uint64_t amount = 0;
  std::size_t number = 0;  // in its history, also where others are left out
};
std::string describe(const fault_event& e);

}  // namespace oklog::history
