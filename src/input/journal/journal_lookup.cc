#include "oklog/input/journal_lookup.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "input/journal/journal_access.h"
#include "input/journal/journal_files.h"

namespace oklog::input {
namespace {

constexpr std::size_t searched_journals_max = 32;
// A program's threads may write to a file and to the journal in a slightly different order.
constexpr std::uint64_t reordering_usec = 1'000'000;
// The entries of other hosts and those that have already matched are skipped up to this limit.
constexpr std::size_t skipped_entries_max = 10'000;

// Returns the newest files that can have entries since this time. Searching only these avoids
// reading the hash tables of all archived files.
std::vector<std::string> recent_journal_files(env::filesystem& fs, wall_time since) {
  const std::string machine = read_id(fs, "/etc/machine-id");
  std::vector<std::pair<wall_time, std::string>> found;
  for (const char* const top : {"/var/log/journal/", "/run/log/journal/"}) {
    const std::string directory = top + machine;
    const auto entries = fs.list(directory);
    if (!entries) continue;
    for (const env::dir_entry& entry : *entries) {
      if (entry.name.find(".journal") == entry.name.npos) continue;
      std::string path = directory + "/" + entry.name;
      const bool is_active = entry.name.find('@') == entry.name.npos;
      const auto facts = fs.facts_of(path);
      if (!facts || (facts->modified < since && !is_active)) continue;
      found.emplace_back(facts->modified, std::move(path));
    }
  }
  std::ranges::sort(found, std::greater());
  found.resize(std::min(found.size(), searched_journals_max));
  std::vector<std::string> oldest_first;
  for (auto at = found.rbegin(); at != found.rend(); ++at) oldest_first.push_back(at->second);
  return oldest_first;
}

bool has_host(const journal_entry& entry, std::string_view host) {
  const std::string_view own = entry.find("_HOSTNAME");
  return host.empty() || own.substr(0, own.find('.')) == host.substr(0, host.find('.'));
}

// Reduces `missing` by the number of unused entries that have the message, and marks them as used.
result<> use_matching_entries(journal_files& file, const journal_message& message,
                              std::size_t& missing, journal_window& window) {
  TRY(file.show_message(message.text));
  TRY(file.go_to_time(wall_time(std::chrono::microseconds(window.since_usec))));
  journal_entry entry;
  for (std::size_t skipped = 0; missing > 0 && skipped < skipped_entries_max;) {
    TRY_LET(const bool found, file.next());
    if (!found) break;
    TRY(file.read(entry));
    const bool matches = entry.usec >= window.since_usec && has_host(entry, message.host) &&
                         window.used.emplace(entry.cursor, entry.usec).second;
    if (matches) {
      --missing;
    } else {
      ++skipped;
    }
  }
  return {};
}

bool journal_contains(env::filesystem& fs, const journal_library& library,
                      journal_message_counts missing, journal_window& window) {
  journal_window next = window;
  const wall_time since(std::chrono::microseconds(window.since_usec));
  for (const std::string& path : recent_journal_files(fs, since)) {
    if (missing.empty()) break;
    const auto file = journal_files::open_once(library, path);
    if (!file) continue;
    for (auto& [message, count] : missing) {
      if (!use_matching_entries(**file, message, count, next)) return false;
    }
    std::erase_if(missing, [](const auto& one) { return one.second == 0; });
  }
  if (!missing.empty()) return false;
  for (const auto& [cursor, usec] : next.used) {
    next.since_usec = std::max(next.since_usec, usec - std::min(usec, reordering_usec));
  }
  std::erase_if(next.used, [&next](const auto& one) { return one.second < next.since_usec; });
  window = std::move(next);
  return true;
}

}  // namespace

journal_lookup make_journal_lookup(env::filesystem& fs) {
  const auto library = load_journal_library();
  if (!library) return {};
  return [&fs, loaded = *library](const journal_message_counts& messages, journal_window& window) {
    return journal_contains(fs, *loaded, messages, window);
  };
}

}  // namespace oklog::input
