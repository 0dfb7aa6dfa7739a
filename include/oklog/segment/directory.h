// A data directory: who owns it, which format it has, and the lock that one process holds.
//
//   oklog.json     {"format": 1, "kind": "ingest"|"store", "store_id": "<ULID>"}. Format 2: labels
//                  may lie here, which versions that know only 1 would lose. Format 3: columnar
//                  blocks, too. Format 4: labels, and what "uses" lists of "columns", "classes"
//                  and "bucket". Format 5: also "erasure", "lists" and "cases". Format 6: "closed".
//                  Format 7: "services". Format 8: "sites". Format 9: "hold" (rule K30)
//   LOCK           flock
//   starts         how often it was opened, in decimal: one that is lower than what others remember
//                  says that the directory was restored from a copy (rule K16)
//   roster.json    who counts in the cluster (node/cluster/roster_keeper.h); in a store's
//   cluster.json   the id of the node's cluster, and where other members were last
//                  (node/cluster/cluster_memory.h); in the directory that has the node's id
//   segments       the list of them, by which one that is gone is missed (store/segment_list.h); in
//                  a store's
//   clock-jumped   nothing is removed for its age meanwhile (store/retention.h); in a store's
//   met-stores     two stores were known at once (node/ingest/stores_met.h); in an ingester's
//   erasures/      one file for each erasure (store/erasure_files.h); beside cluster.json
//   quarantine/    our own files that failed their checks, kept for people
#pragma once

#include <atomic>
#include <memory>
#include <set>
#include <string>

#include "oklog/base/log.h"
#include "oklog/env/fs.h"
#include "oklog/segment/file_header.h"

namespace oklog {

// A new directory begins with the first, which every version opens; all up to the last are read.
inline constexpr unsigned directory_format_first = 1;
inline constexpr unsigned directory_format_labels = 2;
inline constexpr unsigned directory_format_columns = 3;
inline constexpr unsigned directory_format_uses = 4;
inline constexpr unsigned directory_format_erasure = 5;  // also for lists and cases
inline constexpr unsigned directory_format_closed = 6;
inline constexpr unsigned directory_format_services = 7;
inline constexpr unsigned directory_format_sites = 8;
inline constexpr unsigned directory_format_hold = 9;
inline constexpr unsigned directory_format_last = directory_format_hold;

// What oklog.json says that a directory is; changes nothing. Errors: not_found (there is none),
// invalid (damaged, or of a newer format), io.
result<segment_kind> read_directory_kind(env::filesystem& fs, const std::string& path);

// The name under which a file of a data directory would lie in its quarantine/: its own, where that
// is free there.
result<std::string> free_in_quarantine(env::filesystem& fs, const std::string& path,
                                       const std::string& name);
// Moves it there, under that name. Success: on disk.
result<> move_to_quarantine(env::filesystem& fs, const std::string& path, const std::string& name);

// Blocking. The ids of an ingester's segments that lie in the quarantine/ of its directory: what
// was flushed, and so may have been acknowledged.
result<std::set<std::string>> lost_in_quarantine(env::filesystem& fs, const std::string& path);

// What may lie in a directory, as bits.
inline constexpr unsigned uses_labels = 1;
inline constexpr unsigned uses_columns = 2;
inline constexpr unsigned uses_classes = 4;
inline constexpr unsigned uses_bucket = 8;
inline constexpr unsigned uses_erasure = 16;
inline constexpr unsigned uses_cases = 32;
inline constexpr unsigned uses_closed_ranges = 64;
inline constexpr unsigned uses_services = 128;
inline constexpr unsigned uses_sites = 256;
inline constexpr unsigned uses_hold = 512;

// While `oklog restore` fills a directory, its oklog.json has this kind, so no node starts there.
inline constexpr const char* restoring_kind = "restoring";
// Writes oklog.json into the directory `path`, which the caller has locked.
result<> write_directory_identity(env::filesystem& fs, const std::string& path, segment_kind kind,
                                  const std::string& id, unsigned uses);

class data_directory {
 public:
  // Opens or makes it. `new_id` is written where the directory is new. Refuses, before anything is
  // touched, with a sentence that says what to do: a newer format, the other kind, a directory of
  // Go's OK Log (its file names, or its LOCK without our oklog.json), a lock that is held.
  static result<std::unique_ptr<data_directory>> open(env::filesystem& fs, std::string path,
                                                      segment_kind kind, const std::string& new_id,
                                                      logger& log);

  const std::string& path() const { return path_; }
  const std::string& id() const { return id_; }
  // This opening's number, from 1. Where the counter was damaged it begins anew.
  std::uint64_t starts() const { return starts_; }
  // False where it could not be written down, which was logged: the next opening may have the same
  // number.
  bool start_counted() const { return start_counted_; }
  std::string file(const std::string& name) const { return path_ + "/" + name; }

  // What stands in every directory of ours beside the segments.
  static bool is_housekeeping(const std::string& name);
  // Gives the directory another identity, for its next opening. Success: on disk.
  result<> change_id(const std::string& new_id);

  // Whether labels, and what else sessions bring, may be written here (rule K30). Once true, for
  // ever. From any thread.
  bool labels_in_force() const { return (uses_ & uses_labels) != 0; }
  // Blocking. Before the first file with labels is published here. Success: the format number that
  // keeps older versions out is on disk. From any thread; error busy: another one is at it.
  result<> allow_labels();
  // The same two for columnar blocks.
  bool columns_in_force() const { return (uses_ & uses_columns) != 0; }
  result<> allow_columns();
  // For topics that are kept for their own times, and for hours that wait for a bucket. An older
  // version would delete both too early.
  bool classes_in_force() const { return (uses_ & uses_classes) != 0; }
  result<> allow_classes();
  // The same two for any of the bits above.
  bool in_force(unsigned uses) const { return (uses_ & uses) == uses; }
  result<> allow(unsigned uses);

  result<> quarantine(const std::string& name) { return move_to_quarantine(*fs_, path_, name); }

 private:
  data_directory() = default;
  result<> rewrite(const std::string& id, unsigned also_uses);
  env::filesystem* fs_ = nullptr;
  std::string path_;
  std::string id_;
  std::uint64_t starts_ = 0;
  bool start_counted_ = true;
  segment_kind kind_ = segment_kind::ingest;
  std::atomic<unsigned> uses_ = 0;
  std::atomic<bool> rewriting_ = false;  // oklog.json
  std::string next_id_;                  // that stands there
  std::unique_ptr<env::file_lock> lock_;
};

}  // namespace oklog
