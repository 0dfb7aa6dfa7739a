#include "input/file/file_losses.h"

#include <algorithm>

namespace oklog::input {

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

// A scan may find a file before its notification arrives, but only by a moment.
bool file_losses::balance::is_stale(boot_time now) const {
  return created == 0 && expected == 0 && (found == 0 || now - changed > std::chrono::seconds(5));
}

file_losses::balance& file_losses::balance_of(const std::string& source, boot_time now) {
  balance& files = balances_[source];
  if (files.is_stale(now)) files = {};
  files.changed = now;
  return files;
}

void file_losses::count_created(const std::string& source, boot_time now) {
  ++balance_of(source, now).created;
}

void file_losses::count_found(const std::string& source, boot_time now) {
  ++balance_of(source, now).found;
}

void file_losses::begin_scan(const file_scope& scope) {
  for (auto& [source, files] : balances_) {
    if (!scope.holds(source)) continue;
    files.expected += files.created;
    files.created = 0;
  }
}

std::map<std::string, std::uint64_t> file_losses::end_scan(const file_scope& scope,
                                                           const std::set<std::string>& held,
                                                           boot_time now) {
  std::map<std::string, std::uint64_t> missed;
  for (auto& [source, files] : balances_) {
    if (!scope.holds(source) || held.contains(source)) continue;
    // The current file need not count as found, because it may be a known file that has come back.
    const std::uint64_t seen = std::max<std::uint64_t>(files.found, 1);
    if (files.expected > seen) missed[source] = files.expected - seen;
    files.found -= std::min(files.found, files.expected);
    files.expected = 0;
  }
  std::erase_if(balances_, [now](const auto& entry) { return entry.second.is_stale(now); });
  return missed;
}

}  // namespace oklog::input
