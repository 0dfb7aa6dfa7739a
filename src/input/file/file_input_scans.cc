// Scans for files, and chooses where to start reading new ones. The first scan (called a survey in
// this code) covers all paths, and later scans cover only changed paths.

#include <algorithm>
#include <set>

#include "input/file/file_input_impl.h"
#include "input/file/file_names.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"

namespace oklog::input {

namespace {

// Reads pause during a short scan, so that both see the same state. The scan in turn waits for a
// running read, unless that read is stuck, for example because the spool is full.
constexpr std::size_t short_look = 2000;
constexpr duration reading_takes = std::chrono::milliseconds(100);
// A file that may be a copy in progress, or is being compressed, is checked again after this delay.
constexpr duration look_again_after = std::chrono::seconds(1);
constexpr duration old_file = std::chrono::hours(24);
// Modification times may lag behind our clock by a kernel tick, or by more if another machine wrote
// the file.
constexpr std::uint64_t tick_ms = 20;
constexpr std::uint64_t clocks_differ_ms = 60'000;
constexpr std::uint64_t note_looks_every_ms = 600'000;

}  // namespace

env::awaitable<void> file_input::impl::note(position at) {
  const std::span<const piece> nothing;
  const auto noted = co_await sink_->add(0, nothing, std::move(at));
  if (!noted && noted.error().code != errc::cancelled) {
    env_.log.warn("cannot save the position of a file", {{"why", noted.error().what}});
  }
}

env::awaitable<void> file_input::impl::look_around() {
  for (;;) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    co_await hold_files();
    co_await measure_waiting_files(false);
    file_scope due = agenda_.take_due(env_.clock.boot());
    if (!due.empty()) {
      co_await survey(std::move(due));
    } else if (agenda_.clear()) {
      (void)co_await agenda_news_.wait_for(follow_tick);
    } else {
      co_await env_.loop.sleep(gather_time);
    }
  }
}

file_scan_request file_input::impl::order_survey(file_scope scope) {
  file_scan_request order;
  for (const active_rule& r : rules_) order.rules.push_back(r.is);
  order.own = own_;
  order.process = process_;
  order.scope = std::move(scope);
  order.known = table_.known_in(order.scope, env_.clock.boot());
  order.now = now_ms();
  // Correct any time in the future, in case the clock was set back.
  for (auto& [pattern, look] : looks_) {
    if (look.since > order.now) look.since = order.now - clocks_differ_ms;
  }
  order.looks = looks_;
  order.doubts = doubts_;
  order.skipped = skipped_;
  order.thorough = table_.all().size() <= short_look;
  return order;
}

// Returns the logs that were read during a scan, by source and by name without rotation markers.
std::set<std::string> file_input::impl::read_since(const std::vector<known_file>& known) const {
  std::set<std::string> out;
  for (const known_file& k : known) {
    const followed_file* f = table_.find(k.id);
    // Copies of a file cannot be recognised until its first read has finished.
    const bool begun_on = f != nullptr && f->busy && !k.state->was_read();
    const bool same = f != nullptr && f->latest() == k.state && !begun_on;
    if (!same) out.insert({k.state->source, read_log_name(k.state->place).set});
  }
  return out;
}

env::awaitable<void> file_input::impl::survey(file_scope scope) {
  surveying_ = true;
  const bool is_short = !scope.is_everything() || table_.all().size() <= short_look;
  reading_waits_ = is_short;
  if (is_short && reading_live_) (void)co_await read_one_.wait_for(reading_takes);
  const file_scope asked = scope;
  const file_scan_request order = order_survey(std::move(scope));
  losses_.begin_scan(order.scope);
  const std::uint64_t version = rules_version_;
  const boot_time begun = env_.clock.boot();
  const boot_time told = order.scope.is_everything() ? begun : told_;
  file_scan_result found;
  std::set<std::string> silent;
  const auto look = [&] {
    found = survey_files(env_.fs, order, [&](const std::string& directory) {
      if (!watch_->add(directory)) silent.insert(directory);
    });
  };
  co_await env::offload(env_.loop, look);
  take_changes();  // Notifications about the files that the scan has found must be counted first.
  if (version == rules_version_) {  // Discard the result if the rules have changed.
    const std::size_t files = found.files.size();
    report_uncounted_rotations(found.files);
    losses_.note_directories(found.directories);
    co_await take_directories(order.scope, found.directories, std::move(silent));
    agenda_.note_look(order.scope, begun, env_.clock.boot(), files);
    co_await take_findings(order, std::move(found));
    co_await report_missed_files(order.scope);
    if (found_all_) {
      no_other_ = std::max(no_other_, all_seen(told));
      co_await note_looks(wall_ms_of(no_other_));
    }
    note_useless(asked);
    const bool first = surveyed_version_ != version;
    surveyed_ = true;
    surveyed_version_ = version;
    if (first) log_unused_patterns();
  }
  reading_waits_ = false;
  surveying_ = false;
  settled_.notify();
  wake_readers();
}

// Rate-limits the scans of changed paths that are not followed and match no rule.
void file_input::impl::note_useless(const file_scope& asked) {
  const auto is_meant = [this](const std::string& path) {
    return std::any_of(rules_.begin(), rules_.end(), [&](const active_rule& r) {
      if (rule_matches(r.is, path)) return true;
      return !doubts_.unrelated.contains(path) && rule_matches(r.is, read_log_name(path).set);
    });
  };
  const boot_time now = env_.clock.boot();
  for (const std::string& path : asked.paths()) {
    const bool told = !agenda_.silent().contains(path);
    if (told && !table_.is_there(path) && !is_meant(path)) agenda_.note_useless(path, now);
  }
}

env::awaitable<void> file_input::impl::take_directories(file_scope scope,
                                                        std::vector<std::string> found,
                                                        std::set<std::string> silent) {
  std::set<std::string> all_silent = agenda_.silent();
  std::vector<std::string> left;
  std::erase_if(all_silent, [&](const std::string& d) { return scope.holds(d); });
  for (const std::string& d : watched_) {
    if (scope.holds(d) && !std::binary_search(found.begin(), found.end(), d)) left.push_back(d);
  }
  for (const std::string& d : left) watched_.erase(d);
  std::erase_if(silent, [&](const std::string& d) {
    return !std::binary_search(found.begin(), found.end(), d);
  });
  for (std::string& d : found) {
    if (!silent.contains(d)) watched_.insert(std::move(d));
  }
  all_silent.merge(silent);
  agenda_.set_silent(std::move(all_silent));
  const auto remove = [&] {
    for (const std::string& d : left) watch_->remove(d);
  };
  if (!left.empty()) co_await env::offload(env_.loop, remove);
}

env::awaitable<void> file_input::impl::take_findings(const file_scan_request& order,
                                                     file_scan_result found) {
  const boot_time now = env_.clock.boot();
  const file_scope& scope = order.scope;
  std::erase_if(outside_, [&](const outside_path& o) { return scope.holds(o.path); });
  outside_.insert(outside_.end(), found.outside.begin(), found.outside.end());
  take_skipped(scope, found.skipped);
  if (scope.is_everything()) used_.clear();
  used_.merge(found.used);
  // Repeat a scan that saw a rename, but only once, because some directories change constantly.
  moved_ = found.moved && !moved_;
  found_all_ = !moved_;
  if (moved_) agenda_.add(scope);
  std::set<std::string> inherited;
  for (const scanned_file& s : found.files) {
    if (s.is == scanned_file::verdict::successor) inherited.insert(s.id);
  }
  doubts_.update_lookalikes(scope, found.lookalikes);
  std::set<std::string> held;
  std::vector<scanned_file> fresh = take_known(order, std::move(found.files), held);
  // A log is also held until its new files have been added.
  doubts_.held.insert(held.begin(), held.end());
  for (const scanned_file& s : fresh) {
    if (s.source != s.file.path) doubts_.held.insert(s.source);
  }
  std::vector<std::string> missing_busy;
  for (const std::string& id : found.missing) {
    followed_file* f = table_.find(id);
    if (f == nullptr || inherited.contains(id)) continue;
    used_.erase({f->rule, f->pattern});
    const std::string& source = f->state->source;
    if (moved_ && !f->gone) doubts_.held.insert(*held.insert(source).first);
    // The copy of a file whose text is unknown cannot be recognised, so only the copy is read.
    if (!f->busy && !f->state->has_text() && doubts_.held.contains(source)) f->close();
    if (f->busy) missing_busy.push_back(id);
    table_.missing(id, now);
  }
  const bool all_taken = co_await take_fresh(std::move(fresh), order.now);
  found_all_ = found_all_ && all_taken;
  std::erase_if(doubts_.held, [&](const std::string& source) {
    return !held.contains(source) && (scope.holds(source) || !order.doubts.held.contains(source));
  });
  for (const std::string& source : held) agenda_.add_later(source, now + look_again_after);
  for (const std::string& id : missing_busy) co_await save_unread_size(id, true);
  std::vector<position> changes = doubts_.update_unrelated(scope, found.unrelated);
  for (position& at : changes) {
    if (at.state.empty()) {
      sink_->forget(at.source);
    } else {
      co_await note(std::move(at));
    }
  }
}

// Applies the scan's results for known files, and returns the new files. Adds the logs whose newer
// files must wait for another scan to `held`.
std::vector<scanned_file> file_input::impl::take_known(const file_scan_request& order,
                                                       std::vector<scanned_file> files,
                                                       std::set<std::string>& held) {
  using verdict = scanned_file::verdict;
  const std::set<std::string> read_on = read_since(order.known);
  const boot_time now = env_.clock.boot();
  const boot_time soon = now + follow_tick;
  // A new file may have been moved or copied from a known file that this scan did not cover.
  const auto origins = table_.origins_outside(files, order.known);
  std::vector<scanned_file> fresh;
  for (scanned_file& s : files) {
    const bool known = s.is == verdict::same || s.is == verdict::successor;
    const auto [first, last] = origins.equal_range(s.file.path);
    for (auto at = first; at != last; ++at) agenda_.add_later(at->second->path, soon);
    // Scan a new file again if it may be a copy of text that was read during the scan.
    const bool again = known ? outdated(s, order.known)
                             : first != last || read_on.contains(s.source) ||
                                   read_on.contains(read_log_name(s.file.place).set);
    if (again || s.is == verdict::waits) {
      agenda_.add_later(s.file.path, again ? soon : now + look_again_after);
      found_all_ = false;
      const bool holds = s.is == verdict::waits ? s.holds : s.source != s.file.path;
      if (holds) held.insert(s.source);
    } else if (known) {
      followed_file& f = *table_.find(s.id);
      const std::size_t rule = f.rule;
      if (s.is == verdict::successor && s.file.path == s.source) losses_.forget_created(s.source);
      table_.take(s, now, !surveyed_);
      if (f.rule != rule) close_streams(f);  // The topic or labels may have changed.
    } else {
      fresh.push_back(std::move(s));
    }
  }
  return fresh;
}

// Returns true if the scan's verdict is based on an outdated state and must wait for the next scan.
// This can happen because the backlog is read during scans. `known` is sorted by ID.
bool file_input::impl::outdated(const scanned_file& s, const std::vector<known_file>& known) {
  const known_file* at = find_known(known, s.id);
  const followed_file* f = table_.find(s.id);
  if (f == nullptr || at == nullptr) return true;
  if (s.is == scanned_file::verdict::successor) return f->latest() != at->state;
  return at->state->inode != 0 && f->state->inode != at->state->inode;  // See file_table::split().
}

bool file_input::impl::is_first(const scanned_file& s) const {
  const file_rule& rule = rules_[s.file.rule].is;
  return std::none_of(rule.paths.begin(), rule.paths.end(), [&](const std::string& pattern) {
    return looks_.contains(pattern) &&
           (pattern_means(pattern, s.file.path) || pattern_means(pattern, s.source));
  });
}

bool file_input::impl::starts_at_end(const scanned_file& s) const {
  if (s.at_end) return true;
  const file_start start = rules_[s.file.rule].is.start;
  if (start == file_start::beginning || !is_first(s)) return false;
  return start == file_start::end || s.file.facts.modified + old_file < env_.clock.now();
}

// Reports the files whose existing lines are skipped because of the default value of `start`.
// `at_end` holds indexes into `fresh`.
void file_input::impl::log_old_files(const std::vector<scanned_file>& fresh,
                                     const std::vector<std::size_t>& at_end) {
  std::vector<std::string> old;
  for (const std::size_t i : at_end) {
    const found_file& f = fresh[i].file;
    const bool by_default = rules_[f.rule].is.start == file_start::automatic && !fresh[i].at_end;
    if (!by_default || f.facts.bytes == 0) continue;
    old.push_back(f.path);
    const std::string& pattern =
        f.pattern == no_pattern ? f.path : rules_[f.rule].is.paths[f.pattern];
    report("file_too_old", f.rule,
           {.subject = pattern, .to = f.facts.modified, .values = {{"file", f.path}}});
  }
  if (old.empty()) return;
  // The startup banner is made from this message.
  env_.log.info(
      "skipping existing lines in files that are more than a day old; use -start to change this",
      {{"files", old.size()}, {"first", old.front()}});
}

// Starts following new files. Returns false if some of them must be scanned again.
env::awaitable<bool> file_input::impl::take_fresh(std::vector<scanned_file> fresh,
                                                  std::uint64_t begun_ms) {
  std::vector<std::optional<file_state>> ends(fresh.size());
  std::vector<std::size_t> at_end;
  std::vector<std::string> moved;
  for (std::size_t i = 0; i < fresh.size(); ++i) {
    const bool is_new = fresh[i].is == scanned_file::verdict::fresh;
    if (is_new && starts_at_end(fresh[i])) at_end.push_back(i);
  }
  const auto find_ends = [&] {
    for (const std::size_t i : at_end) {
      const found_file& f = fresh[i].file;
      auto state = state_at_end(env_.fs, rules_[f.rule].is.within, f.place);
      if (!state && state.error().code == errc::not_found) moved.push_back(f.path);
      if (state) ends[i] = std::move(*state);
    }
  };
  const std::uint64_t version = rules_version_;
  if (!at_end.empty()) co_await env::offload(env_.loop, find_ends);
  if (version != rules_version_) co_return false;
  std::vector<position> notes;
  log_old_files(fresh, at_end);
  for (std::size_t i = 0; i < fresh.size(); ++i) {
    if (fresh[i].at_end && !ends[i]) continue;
    // Save a rotated file at once, because the proof that it belongs to its log does not last.
    const bool noted = ends[i] || fresh[i].is == scanned_file::verdict::copy ||
                       fresh[i].file.pattern == no_pattern;
    const followed_file& f = add_fresh(fresh[i], std::move(ends[i]));
    if (noted) notes.push_back({f.id, to_text(*f.state)});
  }
  for (const active_rule& r : rules_) {
    for (const std::string& pattern : r.is.paths) {
      if (!looks_.emplace(pattern, pattern_look{begun_ms - tick_ms, false, 0}).second) continue;
      notes.push_back({std::string(pattern_prefix) + pattern, "1"});
    }
  }
  for (std::string& path : moved) agenda_.add(std::move(path));
  for (position& at : notes) co_await note(std::move(at));
  co_return moved.empty();
}

// Records that all files written before `until_ms` are known.
env::awaitable<void> file_input::impl::note_looks(std::uint64_t until_ms) {
  std::vector<position> notes;
  for (const active_rule& r : rules_) {
    for (const std::string& pattern : r.is.paths) {
      pattern_look& look = looks_[pattern];
      look.since = std::max(look.since, until_ms - clocks_differ_ms);
      const bool stale = look.noted + note_looks_every_ms < until_ms || look.noted > until_ms;
      if (std::exchange(look.complete, true) && !stale) continue;
      look.noted = until_ms;
      notes.push_back({std::string(pattern_prefix) + pattern, std::to_string(look.since)});
    }
  }
  for (position& at : notes) co_await note(std::move(at));
}

followed_file& file_input::impl::add_fresh(const scanned_file& s,
                                           std::optional<file_state> at_end) {
  const bool is_copy = s.is == scanned_file::verdict::copy;
  file_state state = is_copy ? *s.state : std::move(at_end).value_or(file_state());
  state.place = s.file.place;
  if (!is_copy) state.source = s.source;
  if (!state.has_text() && s.opening) state.head = s.opening->head;
  // Record the inode now, because the next scan may come before the first read.
  if (state.inode == 0) {
    state.device = s.file.facts.device;
    state.inode = s.file.facts.inode;
  }
  state.booted = booted();
  const boot_time now = env_.clock.boot();
  followed_file& f = table_.add(new_id(), std::move(state), s.file, now);
  // A recently modified file that appears after the first scan is treated as newly written.
  const bool written_now = s.file.facts.modified + just_written > env_.clock.now();
  f.bytes_when_found = surveyed_ && written_now ? 0 : s.file.facts.bytes;
  f.backlog = true;
  f.never_opened = true;
  if (!is_copy) losses_.count_found(f.state->source);
  // A name such as app-1.log may have been counted as a separate log or as a file of app.log.
  const std::string other = f.rotated() ? f.path : read_log_name(f.path).set;
  if (other != f.state->source) losses_.count_found(other);
  if (f.rotated()) f.opening = s.opening;
  f.all_read = now;
  f.read_to = read_until_.value_or(boot_time());
  // A live file gets one read before it joins the backlog, so a small file does not have to wait.
  if (f.rotated()) table_.wake(f);
  return f;
}

}  // namespace oklog::input
