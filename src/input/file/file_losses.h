// Adds up what each log has lost through rotation, because the loss log shows only the values of a
// log's latest report. It also detects files and directories that disappeared before any scan saw
// them, by comparing the number that were created with the number that were found. This code does
// no I/O. Logs are identified by their `source` label, and directories by their path.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "input/file/file_scope.h"
#include "oklog/base/time.h"

namespace oklog::input {

class file_losses {
 public:
  struct total {
    std::uint64_t bytes = 0;
    std::uint64_t files = 0;  // The number of missed files, whose sizes are unknown.
    boot_time changed{};
  };
  // Returns the log's total, to which the caller adds a loss. A day without losses resets it.
  total& total_of(const std::string& source, boot_time now);

  // Counts a change notification which says that a file or directory got this name.
  void count_created(const std::string& source, bool is_directory);
  // Takes back one creation, because the file was renamed and now counts under its new name.
  void count_renamed_away(const std::string& source);
  // Records that a created file may contain lines.
  void note_written(const std::string& source);
  void count_found(const std::string& source) { ++balances_[source].found; }
  // Forgets the created directories that a scan has looked into. `found` must be sorted.
  void note_directories(const std::vector<std::string>& found);
  // Forgets the log's created files, because they were versions of a known file.
  void forget_created(const std::string& source) { balances_.erase(source); }

  struct shortfall {
    std::string source;
    // The number of missed files. It leaves out the last one if no new file was found, because that
    // may be a known file that has come back.
    std::uint64_t files = 0;
    bool written = false;  // True if one of them may have had lines.
  };
  struct scan_outcome {
    std::vector<shortfall> missed;
    std::vector<std::string> undecided;  // These paths must be scanned again.
  };
  void begin_scan(const file_scope& scope);
  // Call this after each scan, once the notifications from during the scan have been counted.
  // `complete` is true if it classified all files, except those of the logs in `held`.
  scan_outcome end_scan(const file_scope& scope, bool complete, const std::set<std::string>& held,
                        boot_time now);

 private:
  struct balance {
    std::uint64_t created = 0;   // Counts the files that were created since a scan last began.
    std::uint64_t expected = 0;  // Counts the files that were created before that scan.
    std::uint64_t found = 0;
    // Counts the expected files that every scan has missed since the time `since`.
    std::uint64_t suspected = 0;
    boot_time since{};
    bool none_found = false;    // True if the first of those scans found no new file at all.
    bool written = false;       // True if any of the created files may contain lines.
    bool last_written = false;  // True if the latest one may.
    bool is_directory = false;
  };
  static void settle(const std::string& source, balance& files, boot_time now, scan_outcome& out);

  std::map<std::string, total> totals_;
  boot_time pruned_{};
  std::map<std::string, balance> balances_;
};

}  // namespace oklog::input
