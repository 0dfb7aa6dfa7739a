// Reports files and directories that disappeared before any scan saw them. The evidence comes from
// change notifications, which file_losses.h counts, or from the fact that there were none.

#include <algorithm>

#include "input/file/file_containers.h"
#include "input/file/file_input_impl.h"
#include "input/file/file_names.h"
#include "oklog/env/task_group.h"

namespace oklog::input {
namespace {

// Modification times may lag behind our clock by a kernel tick.
constexpr std::uint64_t modified_lag_ms = 20;

std::string path_of_entry(const env::dir_changes::entry& entry) {
  return path_in(entry.directory == "." ? "" : entry.directory, entry.name);
}

}  // namespace

// The event happened after `earliest`.
void file_input::impl::take_event(const env::dir_changes::event& event, boot_time earliest) {
  using kind = env::dir_changes::event::kind;
  const std::string path = path_of_entry(event.at);
  followed_file* const f = table_.file_at(path);
  const std::string* const known_source = table_.source_at(path);
  const std::string& source = known_source != nullptr ? *known_source : path;
  if (event.is == kind::written) {
    if (f != nullptr && !f->displaced && !f->written) f->written = earliest;
    return losses_.note_written(source);
  }
  const std::string from = path_of_entry(event.from);
  const followed_file* const moved = table_.file_at(from);
  const bool is_known = moved != nullptr && !moved->displaced;
  if (f != nullptr) {
    f->displaced = true;
    agenda_.add(path);  // A read would notice the new file too, but the reader may be blocked.
  }
  if (known_source == nullptr && (is_known || !may_be_new_log(path, event.is_directory))) return;
  losses_.count_created(source, event.is_directory);
  if (is_known) return;
  losses_.count_renamed_away(from);
  // No writes are reported for these. The kubelet's files in /var/log/containers are links.
  if (event.is == kind::renamed || event.is_directory || !container_labels(path).empty()) {
    losses_.note_written(source);
  }
}

// Returns true if a scan would follow or search the path, and not as a rotated file.
bool file_input::impl::may_be_new_log(const std::string& path, bool is_directory) const {
  if (base_name(path).starts_with('.')) return false;
  if (is_directory) {
    return std::ranges::any_of(
        rules_, [&path](const active_rule& r) { return rule_matches_below(r.is, path); });
  }
  if (first_rule_of(path) == rules_.size() || skipped_.all().contains(path)) return false;
  const log_name name = read_log_name(path);
  if (name.packed || name.temporary || name.suffixed) return false;
  if (!name.has_number_or_date()) return true;
  return std::ranges::none_of(name.live_paths(), [this](const std::string& live) {
    return table_.source_at(live) != nullptr;
  });
}

void file_input::impl::report_overflow() {
  overflowed_ = env_.clock.boot();
  const std::string reason =
      "the kernel dropped change notifications (fs.inotify.max_queued_events), so short-lived "
      "files may have gone unnoticed";
  for (std::size_t rule = 0; rule < rules_.size(); ++rule) {
    for (const std::string& pattern : rules_[rule].is.paths) {
      report("file_unseen", rule, {.subject = pattern, .values = {{"reason", reason}}});
    }
  }
}

// Reports the logs that rotated while no notifications counted their files, as in a new directory.
// Rotation deletes the oldest file first, so nothing was missed if a known file still exists.
void file_input::impl::report_uncounted_rotations(const std::vector<scanned_file>& found) {
  using verdict = scanned_file::verdict;
  std::map<std::string, std::string> directories;  // Where each log's files are created.
  for (const scanned_file& s : found) {
    if (s.is != verdict::fresh || s.source == s.file.path || s.at_end || is_first(s)) continue;
    // A plain file that is older may have been moved here.
    const auto modified = static_cast<std::uint64_t>(unix_ms(s.file.facts.modified));
    const bool is_recent = surveyed_ && modified + modified_lag_ms >= wall_ms_of(no_other_);
    const bool from_container = s.opening && s.opening->format >= file_format::docker;
    if (is_recent || from_container) directories.emplace(s.source, directory_of(s.source));
  }
  for (const scanned_file& s : found) {
    const auto log = directories.find(s.source);
    if (log == directories.end()) continue;
    if (s.file.path == s.source) log->second = directory_of(s.file.place);
    if (s.is == verdict::same || s.is == verdict::successor) directories.erase(log);
  }
  const bool overflowed = overflowed_ && *overflowed_ >= no_other_;
  for (const auto& [source, directory] : directories) {
    if (watched_.contains(directory) && !overflowed) continue;
    if (!surveyed_ && table_.source_at(source) != nullptr) continue;  // See report_gone().
    report_unseen(source, "it was rotated while the agent could not watch its directory");
  }
}

env::awaitable<void> file_input::impl::report_missed_files(const file_scope& scope) {
  const boot_time now = env_.clock.boot();
  file_losses::scan_outcome outcome = losses_.end_scan(scope, found_all_, doubts_.held, now);
  for (std::string& path : outcome.undecided) agenda_.add_later(std::move(path), now + follow_tick);
  std::vector<std::string> vanished;
  const std::string reason = "it was created and removed before the agent could open it";
  for (const auto& [source, count, written] : outcome.missed) {
    const std::size_t rule = first_rule_of(source);
    if (count == 0) {
      if (written) vanished.push_back(source);
    } else if (table_.source_at(source) == nullptr) {
      // The path may never have been a log, as with a lock file that is created over and over.
      if (written && !skipped_.all().contains(source)) report_unseen(source, reason);
    } else if (rule < rules_.size()) {
      std::uint64_t& sum = losses_.total_of(source, now).files;
      sum += count;
      report("file_missed", rule, {.subject = source, .values = {{"files", std::to_string(sum)}}});
    }
  }
  if (vanished.empty()) co_return;
  const auto keep_absent = [&] {
    std::erase_if(vanished, [this](const std::string& path) {
      const auto facts = env_.fs.facts_of(path);
      return facts || facts.error().code != errc::not_found;
    });
  };
  co_await env::offload(env_.loop, keep_absent);
  for (const std::string& path : vanished) report_unseen(path, reason);
}

void file_input::impl::report_unseen(const std::string& path, std::string reason) {
  const auto covers = [&path](const active_rule& r) {
    return rule_matches(r.is, path) || rule_matches_below(r.is, path);
  };
  const auto rule = std::ranges::find_if(rules_, covers);
  if (rule == rules_.end()) return;
  report("file_unseen", static_cast<std::size_t>(rule - rules_.begin()),
         {.subject = path, .values = {{"reason", std::move(reason)}}});
}

}  // namespace oklog::input
