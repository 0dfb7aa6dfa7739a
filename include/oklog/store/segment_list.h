// A store lists its segments in the file `segments`, so that the next start can detect missing
// files. The list is written in the background, may be a few seconds old, and is not needed to open
// the store. These cases must not be reported as losses (docs/dev/format.md):
//
//   compacted      segments newer than the list hold at least as many records in its range
//   expired        the file is in the trash, which is not emptied while the list names the file
//   rewritten      an erasure deletes the old file only when no list on disk names it
//   older oklog    the start counter shows that a version without the list has run since
//
// Missing segments are recorded in quarantine/missing-segments. That note is treated like a damaged
// file until an operator restores the segments or deletes the note.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/env/fs.h"
#include "oklog/store/compact.h"

namespace oklog {

inline constexpr const char* segment_list_name = "segments";
inline constexpr const char* missing_name = "missing-segments";  // In quarantine/. May end in .<n>.

struct listed_segment {
  std::string name;
  std::uint64_t records = 0;
  ulid min;
  ulid max;
  friend bool operator==(const listed_segment&, const listed_segment&) = default;
};
listed_segment listed(const store_segment& s);
// Returns a description such as "<name>: 3000 records from <time> to <time>".
std::string in_words(const listed_segment& s);

struct segment_inventory {
  std::uint64_t starts = 0;  // The directory's start counter when the list was written.
  std::vector<listed_segment> segments;
};
std::string to_text(const segment_inventory& list);
// Fails with `errc::corruption` if the text differs in any way from what was written.
result<segment_inventory> parse_segment_list(std::string_view text);

// Returns the listed segments that are gone and were not merged into others. `present` names all
// segment files anywhere in the directory, and `live` holds the segments that are in use.
std::vector<listed_segment> find_missing(const segment_inventory& list,
                                         const std::set<std::string>& present,
                                         const std::vector<segment_ptr>& live);

// Writes a note that lists the missing segments, and blocks until the note is on disk.
result<> write_missing(env::filesystem& fs, const std::string& dir,
                       const std::vector<listed_segment>& missing);
// Returns true if this file in quarantine/ is a note about missing segments.
bool is_missing_note(std::string_view name);
// Returns the segments that a note lists.
result<std::vector<listed_segment>> read_missing(env::filesystem& fs, const std::string& dir,
                                                 const std::string& note);
// Removes from all notes the segments that `settled` accepts, and deletes notes that become empty.
result<> settle_missing(env::filesystem& fs, const std::string& dir,
                        const std::function<bool(const listed_segment&)>& settled);

// Writes the segment list, after first writing any pending note about missing segments. Call run()
// on the thread pool.
class segment_list_job {
 public:
  segment_list_job(env::filesystem& fs, std::string dir, std::uint64_t starts,
                   std::vector<segment_ptr> live, std::vector<listed_segment> missing);
  void run();

 private:
  friend class store_log;
  result<> write();
  result<> delete_replaced();

  env::filesystem* fs_;
  std::string dir_;
  std::uint64_t starts_;
  std::vector<segment_ptr> live_;
  std::vector<listed_segment> missing_;
  std::set<std::string> replaced_;          // Files replaced by an erasure, to be deleted.
  std::map<std::string, error> undeleted_;  // The files in `replaced_` that could not be deleted.
  std::uint64_t change_ = 0;  // The version of the store's segment table that is listed.
  result<> done_ = fail(errc::cancelled, "list: not run");
};

}  // namespace oklog
