#include "input/file/unfollowed_files.h"

#include <algorithm>
#include <utility>

#include "input/file/file_names.h"
#include "input/file/journal_copies.h"
#include "oklog/base/text.h"
#include "oklog/input/file_pattern.h"
#include "oklog/record/topic_template.h"

namespace oklog::input {
namespace {

constexpr duration unfollowed_search_every = std::chrono::seconds(5);
// A large directory is searched less often, which keeps the cost below 1 % of a CPU.
constexpr duration unfollowed_pause_per_file = std::chrono::milliseconds(20);
constexpr std::size_t unfollowed_seen_max = 10'000;
constexpr std::size_t unfollowed_opened_max = 200;  // The limit for each search.
constexpr std::size_t unfollowed_listed_max = 20;
// A file is reported for a day after it grew, or briefly if it had just changed when it was found.
constexpr duration grown_reported_for = std::chrono::hours(24);
constexpr duration changed_reported_for = std::chrono::minutes(5);

bool begins_with_text(env::file& file) {
  std::string start(known_bytes, '\0');
  const auto size = file.read_at(0, start.data(), start.size());
  start.resize(size ? *size : 0);
  const auto is_binary = [](char c) { return static_cast<unsigned char>(c) < '\a'; };
  return !start.empty() && std::ranges::none_of(start, is_binary);
}

// Replaces the date in a file's name with "*", so that the pattern also matches tomorrow's file.
std::string pattern_for_dates(std::string path) {
  if (!read_log_name(path).dated) return path;
  constexpr std::size_t date_size_min = 6;
  for (std::size_t at = path.rfind('/'); at < path.size();) {
    at = std::min(path.find_first_of("0123456789", at), path.size());
    const std::size_t end = std::min(path.find_first_not_of("0123456789-_.T", at), path.size());
    const std::size_t size = trim_right(std::string_view(path).substr(at, end - at), "-_.T").size();
    if (size >= date_size_min) return path.replace(at, size, "*");
    at = end;
  }
  return path;
}

bool any_rule_matches(const std::vector<file_rule>& rules, const std::string& path) {
  return std::ranges::any_of(rules, [&path](const file_rule& r) { return rule_matches(r, path); });
}

}  // namespace

unfollowed_files::unfollowed_files(const env::environment& env)
    : env_(env), unfollowed_(env, "file_not_followed") {}

unfollowed_files::seen_files unfollowed_files::look(const search_order& order,
                                                    std::size_t& files) const {
  const file_rule& system = order.rules[order.system_rule];
  file_rule everything{{"/var/log/**"}, system.exclude};
  everything.exclude.emplace_back("/var/log/journal");
  const file_search found = search_files(env_.fs, {everything}, order.own, order.process);
  files = found.files.size() + found.directories.size();
  const wall_time now = env_.clock.now();
  seen_files seen;
  std::size_t opened = 0;
  for (const found_file& file : found.files) {
    if (seen.size() == unfollowed_seen_max) break;
    if (file.facts.modified + grown_reported_for < now || file.path.ends_with(".log")) continue;
    const log_name name = read_log_name(file.path);
    if (name.packed || name.temporary || (name.suffixed && !name.dated)) continue;
    if (any_rule_matches(order.rules, file.path) || any_rule_matches(order.rules, file.place))
      continue;
    const auto known = seen_.find(file.path);
    if (opened == unfollowed_opened_max) {  // The next search will notice any change.
      if (known != seen_.end()) seen.insert(*known);
      continue;
    }
    seen_file& one = seen[file.path] = known == seen_.end() ? seen_file() : known->second;
    const bool has_grown = one.inode == file.facts.inode && file.facts.bytes > one.bytes;
    // A file whose name ends with a date may have just been rotated.
    const bool is_new =
        known == seen_.end() && !name.suffixed && file.facts.modified + changed_reported_for > now;
    one.inode = file.facts.inode;
    one.bytes = file.facts.bytes;
    if (!has_grown && !is_new) continue;
    ++opened;
    const auto text = env_.fs.open_given(file.place);
    if (!text || !begins_with_text(**text)) continue;
    one.reported_until = file.facts.modified + (is_new ? changed_reported_for : grown_reported_for);
    one.is_copy = system.journal &&
                  ends_like_journal(**text, one.bytes, *system.journal, order.journal_since_ms);
  }
  if (!system.journal) return seen;
  for (const std::string& path : alternatives_of(std::string(copies_of_journal))) {
    if (!env_.fs.facts_of(path) || any_rule_matches(order.rules, path)) continue;
    seen[path] = {.reported_until = wall_time::max(), .is_copy = true};
  }
  return seen;
}

env::awaitable<duration> unfollowed_files::search(
    search_order order, std::string topic, std::function<bool(const std::string&)> is_followed) {
  seen_files seen;
  std::size_t files = 0;
  const auto find = [&] { seen = look(order, files); };
  co_await env::offload(env_.loop, find);
  seen_ = std::move(seen);
  notes_.clear();
  if (is_topic_template(topic)) topic.clear();
  std::vector<loss::event> events;
  for (const auto& [path, file] : seen_) {
    if (file.reported_until <= env_.clock.now() || is_followed(path)) continue;
    if (file.is_copy) {
      notes_.emplace(path, "skipped: it is a copy of the journal. To store it too, add -file");
    } else if (events.size() < unfollowed_listed_max) {
      const std::string pattern = pattern_for_dates(path);
      const std::string note =
          "skipped: -system does not follow this growing file. To store it, add -file '" + pattern +
          "'";
      if (notes_.emplace(pattern, note).second) events.push_back({pattern, 0, topic});
    } else {
      notes_.emplace("/var/log", "skipped: -system leaves out more files than can be listed here");
    }
  }
  unfollowed_.assign(std::move(events));
  co_return std::max(unfollowed_search_every,
                     unfollowed_pause_per_file * static_cast<duration::rep>(files));
}

void unfollowed_files::add_status(std::vector<source_status>& all) const {
  for (const auto& [name, note] : notes_) {
    source_status& s = all.emplace_back();
    s.name = name;
    s.note = note;
    s.is_skipped = true;
  }
}

}  // namespace oklog::input
