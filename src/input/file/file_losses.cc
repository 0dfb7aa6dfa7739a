#include "input/file/file_losses.h"

#include <algorithm>
#include <utility>

namespace oklog::input {
namespace {

// A scan can miss a file that is being renamed, so a later scan must confirm that it is missing.
constexpr duration missed_confirmed_after = std::chrono::seconds(1);

}  // namespace

file_losses::total& file_losses::total_of(const std::string& source, boot_time now) {
  if (now - pruned_ >= std::chrono::minutes(1)) {
    pruned_ = now;
    std::erase_if(totals_, [now](const auto& entry) {
      return now - entry.second.changed >= std::chrono::hours(24);
    });
  }
  total& sum = totals_[source];
  sum.changed = now;
  return sum;
}

void file_losses::count_created(const std::string& source, bool is_directory) {
  balance& files = balances_[source];
  // The previous file is no loss if nothing was written to it.
  if (std::exchange(files.last_written, false) || files.created == 0) ++files.created;
  files.is_directory = is_directory;
}

void file_losses::count_renamed_away(const std::string& source) {
  const auto at = balances_.find(source);
  if (at == balances_.end()) return;
  std::uint64_t& count = at->second.created > 0 ? at->second.created : at->second.expected;
  if (count > 0) --count;
  at->second.last_written = true;  // Any earlier file that is still counted was not empty.
}

void file_losses::note_written(const std::string& source) {
  const auto at = balances_.find(source);
  if (at != balances_.end()) at->second.written = at->second.last_written = true;
}

void file_losses::note_directories(const std::vector<std::string>& found) {
  std::erase_if(balances_, [&found](const auto& entry) {
    if (!entry.second.is_directory) return false;
    const std::string below = entry.first + "/";
    const auto at = std::ranges::lower_bound(found, below);
    return std::ranges::binary_search(found, entry.first) ||
           (at != found.end() && at->starts_with(below));
  });
}

void file_losses::begin_scan(const file_scope& scope) {
  for (auto& [source, files] : balances_) {
    if (!scope.holds(source)) continue;
    files.expected += files.created;
    files.created = 0;
  }
}

file_losses::scan_outcome file_losses::end_scan(const file_scope& scope, bool complete,
                                                const std::set<std::string>& held, boot_time now) {
  scan_outcome out;
  for (auto& [source, files] : balances_) {
    // A file that was created before its directory was watched must not cancel a missed file.
    files.found = std::min(files.found, files.expected + files.created);
    if (!scope.holds(source) || held.contains(source)) continue;
    if (complete || files.found >= files.expected) settle(source, files, now, out);
    if (files.expected > 0) out.undecided.push_back(source);
  }
  std::erase_if(balances_, [](const auto& entry) {
    return entry.second.created == 0 && entry.second.expected == 0;
  });
  return out;
}

void file_losses::settle(const std::string& source, balance& files, boot_time now,
                         scan_outcome& out) {
  const std::uint64_t matched = std::min(files.found, files.expected);
  files.found -= matched;
  files.expected -= matched;
  files.suspected = std::min(files.suspected, files.expected);
  if (files.suspected > 0 && now - files.since >= missed_confirmed_after) {
    const std::uint64_t certain = files.suspected - (files.none_found ? 1 : 0);
    out.missed.push_back({source, files.is_directory ? 0 : certain, files.written});
    files.expected -= std::exchange(files.suspected, 0);
  }
  if (files.suspected > 0) return;
  files.suspected = files.expected;
  files.since = now;
  files.none_found = matched == 0;
}

}  // namespace oklog::input
