// Finds the growing text files in /var/log that -system does not follow, so that it can say which
// logs it leaves out.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "input/file/file_search.h"
#include "oklog/input/journal_lookup.h"
#include "oklog/loss/report.h"

namespace oklog::input {

class unfollowed_files {
 public:
  struct search_order {
    std::vector<file_rule> rules;
    std::size_t system_rule = 0;  // The index of the rule of -system.
    std::vector<std::string> own;
    own_process process;
    std::uint64_t journal_since_ms = 0;  // See journal_copies.
  };

  explicit unfollowed_files(const env::environment& env);

  // Searches /var/log, and returns how long to wait until the next search. `is_followed` is for the
  // rotated files that are being read although no rule matches them.
  env::awaitable<duration> search(search_order order, std::string topic,
                                  std::function<bool(const std::string&)> is_followed);
  void add_status(std::vector<source_status>& all) const;

 private:
  struct seen_file {
    std::uint64_t inode = 0;
    std::uint64_t bytes = 0;
    wall_time reported_until{};
    bool is_copy = false;  // True if the journal has its recent lines.
  };
  using seen_files = std::map<std::string, seen_file>;

  // Returns the files that no rule matches, and counts all files that it saw. May block.
  seen_files look(const search_order& order, std::size_t& files) const;

  env::environment env_;
  seen_files seen_;
  std::map<std::string, std::string> notes_;  // The keys are paths or patterns.
  loss::stall unfollowed_;
};

}  // namespace oklog::input
