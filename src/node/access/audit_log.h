// The audit log: one line for each read, admin action and change of the access rules. Repeats of an
// event are written once a minute, with their count. Loop thread only.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "oklog/base/metrics.h"
#include "oklog/env/env.h"

namespace oklog::node {

struct audit_event {
  std::string did;                  // read, admin, access
  std::string what;                 // the path; for changes, with the parameters
  std::string who;                  // the name in the access file
  std::string by;                   // how they authenticated
  std::string from;                 // an IP address
  std::vector<std::string> topics;  // that were read; empty: all
  auto operator<=>(const audit_event&) const = default;
};
// One JSON object, without a line feed.
std::string to_json(const audit_event& d, std::uint64_t times);

class audit_log {
 public:
  // Distinct events within a minute. Further ones are only counted as dropped.
  static constexpr std::size_t events_max = 1000;
  static constexpr duration repeats_every = std::chrono::minutes(1);

  audit_log(env::environment env, metrics_registry& registry);

  // Sets where lines go; `sink` returns false if it has no room. Until then they go to the node's
  // log.
  void write_to(std::function<bool(const std::string& line)> sink) { write_ = std::move(sink); }
  void note(const audit_event& d);
  // For rare events that must each have their own line, however many others there are.
  void note_each(const audit_event& d) { write(d, 1); }
  // Until stopped: writes the counts of repeated events.
  env::awaitable<void> run();

 private:
  struct recent_event {
    boot_time at{};
    std::uint64_t again = 0;  // since then
  };
  void write(const audit_event& d, std::uint64_t times);
  void write_repeats();

  env::environment env_;
  std::function<bool(const std::string&)> write_;
  std::map<audit_event, recent_event> recent_;
  counter dropped_;
};

}  // namespace oklog::node
