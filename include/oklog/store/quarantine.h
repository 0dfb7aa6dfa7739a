// The files in a data directory's quarantine/, and which of them are compared: known to hold
// nothing that is not also in live segments. Their names stand in compared.json beside quarantine/,
// and so do those of which something may be lost for good, which nothing but a person's hand makes
// up for, and the live segments that cannot be read in full:
// {"compared":[...],"lost":[...],"damaged":[...]}.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "oklog/env/fs.h"
#include "oklog/store/segment_list.h"

namespace oklog {

inline constexpr const char* compared_name = "compared.json";

struct quarantine_count {
  std::size_t uncompared = 0;  // nobody knows what answers lack because of them (K20)
  std::size_t compared = 0;
  std::vector<listed_segment> missing;  // what notes name that are not compared (segment_list.h)
  std::string unread;  // why compared.json could not be read: all count as uncompared then
};

// Error: io, where it cannot be listed.
result<quarantine_count> count_quarantined(env::filesystem& fs, const std::string& dir);

// The names of those that are compared. Errors: io, corruption.
result<std::set<std::string>> read_compared(env::filesystem& fs, const std::string& dir);

// The others change nothing where compared.json can neither be read nor is missing: what it says is
// lost must stay so. Errors: io; corruption, where it is no JSON, which is for people too.

// Moves a file there, of which nothing is missing. Success: on disk.
result<> set_compared_aside(env::filesystem& fs, const std::string& dir, const std::string& name);
// Drops names that do not lie there, or not any more: another file may come to lie under them.
result<> drop_old_marks(env::filesystem& fs, const std::string& dir);
// All that lie there now, but those of which something may be lost.
result<> mark_all_compared(env::filesystem& fs, const std::string& dir);
// All that lie there now and are not compared may have held the only copy.
result<> mark_rest_lost(env::filesystem& fs, const std::string& dir);

// The live segments that are known to be damaged, for the next start.
result<> write_damaged(env::filesystem& fs, const std::string& dir, std::set<std::string> damaged);
result<std::set<std::string>> read_damaged(env::filesystem& fs, const std::string& dir);

}  // namespace oklog
