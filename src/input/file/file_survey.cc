#include "input/file/file_survey.h"

#include <algorithm>
#include <optional>
#include <set>

#include "input/file/file_archives.h"
#include "input/file/file_likeness.h"
#include "input/file/file_scan.h"
#include "oklog/base/text.h"

namespace oklog::input {
namespace {

// Recognises a renamed file that has not been read yet by its size and modification time.
bool renamed_unread(const found_file& f, const known_file& k) {
  return k.bytes > 0 && k.bytes == f.facts.bytes && k.modified == f.facts.modified &&
         (read_log_name(f.place).set == read_log_name(k.state->place).set ||
          extends_name(f.place, k.state->place));
}

}  // namespace

bool extends_name(const std::string& path, const std::string& known) {
  if (path == known) return false;
  const log_name name = read_log_name(path);
  if (name.set == path && !name.in_dated_folder) return false;
  const std::vector<std::string> live = name.live_paths();
  return std::ranges::count(live, known) > 0 || unpacked_name(path) == unpacked_name(known);
}

file_scan_result file_scan::run() {
  file_search found =
      search_files(fs_, order_.rules, order_.own, order_.process, order_.scope, watch_);
  out_.outside = std::move(found.outside);
  out_.used = std::move(found.used);
  out_.directories = std::move(found.directories);
  out_.skipped = std::move(found.skipped);
  out_.moved = found.moved;
  own_ = std::move(found.own);
  entries_ = std::move(found.listed);
  for (const found_file& f : found.files) {
    paths_.insert(f.path);
    if (f.path == f.place) continue;
    linked_.emplace(f.place, live_file{f.path, f.rule, f.place, true});
    targets_.emplace(f.path, f.place);
  }
  for (std::size_t i = 0; i < order_.known.size(); ++i) {
    const file_state& s = state_of(i);
    const std::set<std::string> names{s.place, s.source, read_log_name(s.place).set};
    for (const std::string& name : names) by_name_.emplace(name, i);
    by_inode_.emplace(inode_key{s.device, s.inode}, i);
    by_source_[s.source].push_back(i);
  }
  for (found_file& f : found.files) {
    if (!take_known(f)) others_.push_back(std::move(f));
  }
  find_renamed();
  find_unseen();
  find_archived();
  judge();
  for (scanned_file& s : out_.files) read_opening(s);
  watch_archive_folders();
  keep_earlier_findings();
  for (std::size_t i = 0; i < order_.known.size(); ++i) {
    if (present_.contains(i) || rule_of(state_of(i)) == order_.rules.size()) continue;
    out_.missing.push_back(order_.known[i].id);
  }
  return std::move(out_);
}

std::uint64_t file_scan::modified_ms(const env::file_facts& f) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(f.modified), 1));
}

std::unique_ptr<file_text> file_scan::open(std::size_t rule, const std::string& place) {
  auto file = open_place(fs_, order_.rules[rule].within, place);
  if (!file) return nullptr;
  auto text = open_text(std::move(*file));
  return text ? std::move(*text) : nullptr;
}

std::size_t file_scan::rule_of(const file_state& s) {
  const auto first_rule_for = [this](const std::string& path) {
    const auto matches = [&path](const file_rule& r) { return rule_matches(r, path); };
    const auto at = std::ranges::find_if(order_.rules, matches);
    return static_cast<std::size_t>(at - order_.rules.begin());
  };
  const auto [of_source, fresh] = rules_.try_emplace(s.source);
  if (fresh) of_source->second = first_rule_for(s.source);
  return of_source->second == 0 ? 0 : std::min(of_source->second, first_rule_for(s.place));
}

// Matches a known file by inode. Because inodes are reused, the text must also match, unless the
// file still has its unrotated name. In that case, the reader checks the text.
bool file_scan::take_known(found_file& f) {
  if (!taken_.insert(key_of(f.facts)).second) return true;  // This inode was already handled.
  const auto [first, last] = by_inode_.equal_range(key_of(f.facts));
  const bool several = first != last && std::next(first) != last;
  // Prefer a known file that has been read, because an unread file may have no text to compare.
  for (const bool read : {true, false}) {
    for (auto at = first; at != last; ++at) {
      const known_file& k = order_.known[at->second];
      if (k.state->was_read() != read) continue;
      const bool moved = k.state->place != f.place;
      const bool unread = !read && renamed_unread(f, k);
      const bool unchanged = !moved && k.bytes == f.facts.bytes && k.modified == f.facts.modified;
      const bool checked = unread || (unchanged && !read);
      const bool pinned = k.is_open && !k.state->has_text();
      if ((moved || several) && !checked && !pinned && !holds_all(f, *k.state)) continue;
      if (!moved && !several && !unchanged && was_overwritten(f, k)) continue;
      if (!read && !checked && f.facts.bytes > 0 && is_named_like_copy(f.place)) {
        unproven_.emplace(f.place, at->second);
        return false;
      }
      take_same(std::move(f), at->second);
      return true;
    }
  }
  return false;
}

void file_scan::take_same(found_file f, std::size_t number) {
  const known_file& k = order_.known[number];
  present_.emplace(number, f);
  const bool unread = !k.state->complete && k.state->offset != f.facts.bytes;
  const bool is_live = f.path == k.state->source;
  const bool may_wait = !k.state->has_text() && files_of(k.state->source).size() > 1;
  if (unread && (may_wait || (!is_live && !k.has_opening))) unopened_.insert(k.id);
  scanned_file& s = out_.files.emplace_back();
  s.is = verdict::same;
  s.file = std::move(f);
  s.id = k.id;
  s.source = k.state->source;
}

// Detects a new file with a known name and inode, as when app.log.1 is deleted and its successor
// reuses the inode. Only the start is compared, because a power failure may have lost the end.
bool file_scan::was_overwritten(const found_file& f, const known_file& k) {
  const file_state& known = *k.state;
  const bool left_to_reader = known.was_read() && !known.complete && !has_rotated_name(known);
  if (!known.has_text() || left_to_reader) return false;
  if (known.was_read() && known.modified == modified_ms(f.facts)) return false;
  const auto text = open(f);
  return text && !head_fits(*text, known);
}

bool file_scan::holds_all(const found_file& f, const file_state& known) {
  if (!known.has_text()) return f.place == known.place || extends_name(f.place, known.place);
  const auto text = open(f);
  if (!text) return false;
  // Compare only the start, because decompressing the whole file at each rotation would be slow.
  if (known.complete) return head_fits(*text, known);
  return compare_text(*text, known).is == text_likeness::degree::whole;
}

// A known file that no pattern matches any longer may have been renamed, compressed or copied
// within its directory. Its remaining lines are read regardless of the patterns.
void file_scan::find_renamed() {
  std::set<std::string> searched;
  for (std::size_t i = 0; i < order_.known.size(); ++i) {
    const file_state& known = state_of(i);
    if (!is_missing(i) || searched.contains(known.place)) continue;
    const std::size_t rule = rule_of(known);
    if (rule == order_.rules.size()) continue;
    const names_by_log& names = list(directory_of(known.place));
    const std::set<std::string> logs{known.place, read_log_name(known.place).set};
    for (const std::string& log : logs) {
      if (!searched.insert(log).second) continue;
      const auto [first, last] = names.equal_range(log);
      for (auto at = first; at != last; ++at) {
        auto f = take_beside(at->second, {known.source, rule, log, true});
        if (f) others_.push_back(std::move(*f));
      }
    }
  }
}

// Finds files that were created and rotated between two scans. The pattern matches only the
// unrotated name, so such files would otherwise be missed.
void file_scan::find_unseen() {
  std::set<std::string> directories(out_.directories.begin(), out_.directories.end());
  for (std::size_t i = 0; i < order_.known.size(); ++i) {
    if (has_rotated_name(state_of(i))) directories.insert(directory_of(state_of(i).place));
  }
  for (const std::string& directory : directories) {
    for (const env::dir_entry& e : entries(directory)) {
      if (e.kind != env::file_kind::regular) continue;
      const std::string path = path_in(directory, e.name);
      if (paths_.contains(path)) continue;
      if (const auto live = home_of(path)) take_unseen(path, *live);
    }
  }
}

// Searches the whole directory and its subfolders for the files of the logs that have rotated.
// Their change notifications may still be on the way, and the subfolders may not be watched at all.
void file_scan::find_archived() {
  std::set<std::string> logs;
  for (const auto& [source, files] : by_source_) {
    if (may_have_rotated(source, files)) logs.insert(source);
  }
  for (const std::string& source : order_.doubts.held) {
    if (order_.scope.holds(source)) logs.insert(source);
  }
  for (const found_file& f : others_) {
    if (order_.scope.is_everything() && f.pattern != no_pattern) logs.insert(f.path);
  }
  std::set<std::pair<std::size_t, std::string>> directories;
  for (const std::string& source : logs) {
    const auto target = targets_.find(source);
    const auto live = live_file_of(target == targets_.end() ? source : target->second);
    if (live) directories.emplace(live->rule, directory_of(live->place));
  }
  for (const auto& [rule, directory] : directories) {
    const file_rule& r = order_.rules[rule];
    const auto real = r.within ? fs_.real_path(directory) : result<std::string>(directory);
    if (!real) continue;
    for (const std::string& path : files_near(fs_, r, *real)) {
      if (paths_.contains(path)) continue;
      const auto live = home_of(path);
      if (live && logs.contains(live->path)) take_unseen(path, *live);
    }
  }
}

bool file_scan::may_have_rotated(const std::string& source, const numbers& log) {
  const bool full = order_.scope.is_everything();
  const std::optional<std::size_t> current = current_file(source);
  const bool is_new = current ? !state_of(*current).was_read() : paths_.contains(source);
  const auto vanished = [&](std::size_t i) {
    if (!is_missing(i)) return false;
    return full || (order_.thorough && !order_.known[i].looked_for) || (!order_.thorough && is_new);
  };
  if (std::ranges::any_of(log, vanished)) return true;
  if (current && may_have_changed(*current) && is_truncated(source)) return true;
  if (!full && !order_.thorough) return false;
  if (!current) return full || is_new;
  // An unread live file may have been filled and rotated any number of times.
  return is_new && order_.known[*current].modified != present_.at(*current).facts.modified;
}

// Returns true if the file's text may have been replaced without the reader having noticed in time.
bool file_scan::may_have_changed(std::size_t number) const {
  const known_file& k = order_.known[number];
  const bool restored = k.modified == wall_time();
  return k.has_other_text ||
         (restored && k.state->modified != modified_ms(present_.at(number).facts));
}

void file_scan::take_unseen(const std::string& path, const live_file& live) {
  auto f = take_beside(path, live);
  if (!f) return;
  const bool looks_again = order_.scope.is_everything() || order_.doubts.held.contains(live.path);
  const bool has_missing = std::ranges::any_of(files_of(live.path), [&](std::size_t i) {
    return is_missing(i) && (looks_again || !order_.known[i].looked_for);
  });
  const pattern_look look = look_at(live);
  if (has_missing || !look.complete || modified_ms(f->facts) >= look.since) {
    others_.push_back(std::move(*f));
  }
}

// Considers a file that matches no pattern but is a rotated form of a matching file. Returns
// nullopt if the file is already known or must not be read.
std::optional<found_file> file_scan::take_beside(const std::string& path, const live_file& live) {
  if (own_.contains(path) || is_own_file(order_.process, path)) return std::nullopt;
  if (!paths_.insert(path).second) return std::nullopt;
  const auto facts = fs_.facts_of(path);
  if (!facts && facts.error().code == errc::not_found) out_.moved = true;
  if (!facts) return std::nullopt;
  found_file f{path, path, *facts, live.rule, no_pattern};
  const file_rule& rule = order_.rules[live.rule];
  const bool outside = rule.within && !lies_within(*rule.within, path);
  if (outside || is_excluded_below(rule, directory_of(live.place), path)) {
    barred_.emplace_back(std::move(f), live);
    return std::nullopt;
  }
  beside_.emplace(path, live);
  if (take_known(f)) return std::nullopt;
  return f;
}

const file_scan::names_by_log& file_scan::list(const std::string& directory) {
  const auto [names, fresh] = listed_.try_emplace(directory);
  if (!fresh) return names->second;
  for (const env::dir_entry& e : entries(directory)) {
    if (e.kind != env::file_kind::regular) continue;
    const std::string path = path_in(directory, e.name);
    log_name name = read_log_name(path);
    if (!name.numbered_set.empty()) names->second.emplace(std::move(name.numbered_set), path);
    names->second.emplace(std::move(name.set), path);
  }
  return names->second;
}

const std::vector<env::dir_entry>& file_scan::entries(const std::string& directory) {
  const auto [at, fresh] = entries_.try_emplace(directory);
  if (!fresh) return at->second;
  if (auto listed = names_.list(directory)) at->second = std::move(*listed);
  return at->second;
}

std::optional<file_scan::live_file> file_scan::live_file_of(const std::string& place) const {
  if (own_.contains(place) || is_own_file(order_.process, place)) return std::nullopt;
  if (const auto at = linked_.find(place); at != linked_.end()) return at->second;
  for (std::size_t i = 0; i < order_.rules.size(); ++i) {
    if (rule_matches(order_.rules[i], place)) return live_file{place, i, place, false};
  }
  return std::nullopt;
}

// Returns the followed log that the name of the file points to.
std::optional<file_scan::live_file> file_scan::home_of(const std::string& path) {
  const log_name name = read_log_name(path);
  if (name.in_dated_folder) {
    // Programs also write their live logs into such folders, so only a followed log above counts.
    for (const std::string& place : name.live_paths()) {
      std::optional<live_file> live = place == name.set ? std::nullopt : live_file_of(place);
      if (!live || (!by_source_.contains(live->path) && !facts_of(place))) continue;
      live->known = true;
      return live;
    }
  }
  if (!name.may_be_copy()) return std::nullopt;
  const auto [home, fresh] =
      homes_.try_emplace(name.numbered_set.empty() ? name.set : name.numbered_set);
  if (!fresh) return home->second;
  for (const std::string& place : name.live_paths()) {
    std::optional<live_file> live = live_file_of(place);
    const bool followed = live && by_source_.contains(live->path);
    if (!followed && !facts_of(place)) continue;
    // The nearest log decides, even if no pattern matches it.
    if (live) live->known = true;
    return home->second = std::move(live);
  }
  return home->second = live_file_of(name.set);
}

bool file_scan::is_named_like_copy(const std::string& path) {
  const log_name name = read_log_name(path);
  return name.set != path || (name.in_dated_folder && home_of(path));
}

// Returns nullopt unless the path leads to a regular file.
const std::optional<env::file_facts>& file_scan::facts_of(const std::string& path) {
  const auto [at, fresh] = facts_.try_emplace(path);
  if (!fresh) return at->second;
  const auto facts = fs_.facts_of(path);
  if (facts && facts->kind == env::file_kind::regular) at->second = *facts;
  return at->second;
}

const file_scan::numbers& file_scan::files_of(const std::string& source) const {
  static const numbers no_files;
  const auto at = by_source_.find(source);
  return at == by_source_.end() ? no_files : at->second;
}

// Returns the known file that has the log's live name.
std::optional<std::size_t> file_scan::current_file(const std::string& source) const {
  for (const std::size_t i : files_of(source)) {
    const auto at = present_.find(i);
    if (at != present_.end() && at->second.path == source) return i;
  }
  return std::nullopt;
}

// Returns true if the known file has not been found, and may reappear with unread lines.
bool file_scan::is_missing(std::size_t number) const {
  return !present_.contains(number) && !state_of(number).complete && !order_.known[number].lost;
}

// Returns true if the live file has new text that the reader has not noticed yet.
bool file_scan::is_truncated(const std::string& source) {
  const auto [at, fresh] = truncated_.try_emplace(source, false);
  const std::optional<std::size_t> current = fresh ? current_file(source) : std::nullopt;
  if (!current || !state_of(*current).has_text()) return at->second;
  const auto text = open(present_.at(*current));
  return at->second = text && !text->packed() && !is_intact(*text, state_of(*current));
}

// Returns the `pattern_look` with the earliest time among the patterns that match this file.
// Entries that are `complete` are preferred.
pattern_look file_scan::look_at(const live_file& live) const {
  pattern_look out{order_.now, false, 0};
  for (const std::string& pattern : order_.rules[live.rule].paths) {
    const auto at = order_.looks.find(pattern);
    if (at == order_.looks.end() || !pattern_means(pattern, live.path)) continue;
    const bool better =
        at->second.complete == out.complete ? at->second.since < out.since : at->second.complete;
    if (better) out = at->second;
  }
  return out;
}

// Reads a file's first lines, which determine its order among the files of its log, and identify it
// while it waits for them.
void file_scan::read_opening(scanned_file& s) {
  const bool may_wait = s.source != s.file.path || !files_of(s.source).empty();
  const bool fresh = s.is == verdict::fresh && !s.at_end && may_wait;
  const bool known = s.is == verdict::same && unopened_.contains(s.id);
  if (!fresh && !known && s.is != verdict::successor) return;
  const auto text = open(s.file);
  s.opening = text ? opening_of(*text, s.file.facts.modified) : file_opening();
}

// A program may keep writing to a file that was moved to a folder that no pattern covers.
void file_scan::watch_archive_folders() {
  std::set<std::string> all(out_.directories.begin(), out_.directories.end());
  for (const scanned_file& s : out_.files) {
    if (s.file.pattern != no_pattern || read_log_name(s.file.place).packed) continue;
    const std::string folder = directory_of(s.file.place);
    if (all.insert(folder).second && watch_) watch_(folder);
  }
  out_.directories.assign(all.begin(), all.end());
}

// The evidence about an unmatched file disappears once the log's next file is read, so the findings
// stay valid for as long as the file exists.
void file_scan::keep_earlier_findings() {
  for (const auto& [path, file] : order_.doubts.unrelated) {
    if (!order_.scope.holds(path)) continue;
    const auto& facts = facts_of(path);
    if (facts && facts->inode == file.inode) out_.unrelated.emplace(path, file);
  }
  for (const auto& [path, skipped] : order_.skipped.all()) {
    if (!skipped.is_copy || !order_.scope.holds(path) || !facts_of(path)) continue;
    const auto is_read = [&at = path](const scanned_file& s) { return s.file.path == at; };
    if (std::ranges::none_of(out_.files, is_read)) out_.skipped.add(path, skipped);
  }
}

// Older versions saved only "1" to indicate that a pattern had been used.
pattern_look parse_look(std::string_view noted, std::uint64_t now) {
  const std::uint64_t since = take_number<std::uint64_t>(noted).value_or(0);
  return since > 1 ? pattern_look{since, true, since} : pattern_look{now, false, 0};
}

const known_file* find_known(const std::vector<known_file>& known, const std::string& id) {
  const auto at = std::ranges::lower_bound(known, id, {}, &known_file::id);
  return at == known.end() || at->id != id ? nullptr : &*at;
}

std::string stray_key(const file_state& state) {
  if (state.head.bytes < known_bytes) return std::string(base_name(state.source));
  return "/" + std::to_string(state.head.hash);
}

bool has_rotated_name(const file_state& state) {
  if (state.place == state.source) return false;
  const log_name name = read_log_name(state.place);
  return name.set != state.place || name.in_dated_folder;
}

file_scan_result survey_files(env::filesystem& fs, const file_scan_request& order,
                              const directory_watch& watch) {
  return file_scan(fs, order, watch).run();
}

}  // namespace oklog::input
