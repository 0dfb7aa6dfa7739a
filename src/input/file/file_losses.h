// Adds up what each log has lost through rotation, because the loss log shows only the values of a
// log's latest report. It also detects files that were replaced before any scan saw them, by
// comparing the number of files that were created with the number that were found. This code does
// no I/O. Logs are identified by their `source` label.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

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

  // Counts a change notification which says that a file got the log's name.
  void count_created(const std::string& source, boot_time now);
  void count_found(const std::string& source, boot_time now);
  // Forgets the log's created files, because they were versions of a known file.
  void forget_created(const std::string& source) { balances_.erase(source); }

  void begin_scan(const file_scope& scope);
  // Call this after a scan that has classified all files, except those of the logs in `held`.
  // Returns the number of files that were created before the scan but never found, by log.
  std::map<std::string, std::uint64_t> end_scan(const file_scope& scope,
                                                const std::set<std::string>& held, boot_time now);

 private:
  struct balance {
    std::uint64_t created = 0;   // Counts the files that were created since a scan last began.
    std::uint64_t expected = 0;  // Counts the files that were created before that scan.
    std::uint64_t found = 0;
    boot_time changed{};
    bool is_stale(boot_time now) const;
  };
  balance& balance_of(const std::string& source, boot_time now);

  std::map<std::string, total> totals_;
  boot_time pruned_{};
  std::map<std::string, balance> balances_;
};

}  // namespace oklog::input
