#include "input/file/file_table.h"

#include <algorithm>
#include <functional>

#include "grep/rotated_name.h"
#include "input/file/file_names.h"
#include "oklog/grep/rotated_names.h"

namespace oklog::input {
namespace {

// A file with at most this much unread text is read with the live files instead of in the backlog.
constexpr std::uint64_t small_bytes = std::uint64_t{1024} * 1024;
// A file that is left unread for this long may have lines that the agent does not know about.
constexpr duration unwatched_after = std::chrono::minutes(2);
// If a file is deleted after it has been idle for this long, its writer had probably finished.
constexpr std::uint64_t finished_after_ms = 3'600'000;

known_file as_known(const followed_file& f, boot_time now) {
  const bool lost = f.gone && now - *f.gone > search_time;
  const bool looked_for = f.gone && f.looked_for;
  const bool is_open = f.held || f.opened;
  return {f.id,       f.latest(),            lost,   looked_for, f.other.has_value(), f.bytes,
          f.modified, f.opening.has_value(), is_open};
}

// Sorts a log's rotated files by their names, modification times and first timestamps. `live` may
// be null. The files may be in different directories.
void sort_rotated_files(std::vector<followed_file*>& rotated, const followed_file* live) {
  const auto by_folder = [](const followed_file* f) {
    return read_log_name(f->state->place).in_dated_folder;
  };
  if (std::ranges::all_of(rotated, by_folder)) {
    std::ranges::stable_sort(rotated, [](const followed_file* a, const followed_file* b) {
      return grep::compare_naturally(a->state->place, b->state->place) < 0;
    });
    return;
  }
  // This order remains for files whose names cannot be compared.
  std::ranges::stable_sort(rotated, {}, &followed_file::modified);
  std::vector<grep::log_file> names;
  std::map<std::string, std::uint64_t> dates;
  for (const followed_file* f : rotated) {
    std::string name = unpacked_name(base_name(f->state->place));
    // A name that occurs twice is numbered separately in each of several dated folders.
    if (!dates.emplace(name, f->opening ? f->opening->ms : 0).second) return;
    names.push_back({std::move(name), f->modified.time_since_epoch().count()});
  }
  // Include the live file, because it shows whether higher numbers are older or newer. That works
  // only if it is the newest file, which it need not be if compression finished after its last
  // line.
  const log_name newest = read_log_name(names.back().path);
  if (newest.marked && !newest.suffixed) {
    names.push_back({newest.set, names.back().written + 1});
  } else if (live != nullptr) {
    names.push_back(
        {std::string(base_name(live->state->place)), live->modified.time_since_epoch().count()});
  }
  const auto date_of = [&dates](const std::string& name) { return dates[name]; };
  std::vector<followed_file*> sorted;
  for (const std::size_t i : grep::oldest_first(names, date_of)) {
    if (i < rotated.size()) sorted.push_back(rotated[i]);
  }
  rotated = std::move(sorted);
}

// Programs number their files in either direction, and modification times may not show which. But
// the files that have been read are the older ones, so the numbers must lead away from theirs.
void sort_unread_by_number(std::vector<followed_file*>& rotated) {
  std::map<const followed_file*, std::uint64_t> numbers;
  std::set<std::uint64_t> read;
  std::set<std::uint64_t> unread;
  for (const followed_file* f : rotated) {
    const grep::rotated_name name = grep::read_rotated_name(unpacked_name(f->state->place));
    const bool is_beside = directory_of(f->state->place) == directory_of(rotated[0]->state->place);
    if (name.is != grep::rotated_name::kind::numbered || !is_beside) return;
    numbers[f] = name.number;
    (f->state->was_read() ? read : unread).insert(name.number);
  }
  if (read.empty() || unread.empty()) return;
  const bool up = *read.rbegin() < *unread.begin();
  if (!up && *read.begin() <= *unread.rbegin()) return;
  std::ranges::stable_sort(rotated, [&](const followed_file* a, const followed_file* b) {
    return up ? numbers[a] < numbers[b] : numbers[a] > numbers[b];
  });
}

// Sorts the files that have been read before the unread ones, and the live file last.
std::vector<followed_file*> oldest_first(const file_set& log) {
  std::vector<followed_file*> out;
  std::vector<followed_file*> former;  // These had the live name when they were last seen.
  std::vector<followed_file*> live;
  for (followed_file* f : log) {
    if (f->gone && f->looked_for && !f->opened) continue;
    if (!f->rotated()) {
      (f->gone || !f->active ? former : live).push_back(f);
    } else if (f->bytes > 0) {
      out.push_back(f);
    }
  }
  const auto was_read = [](const followed_file* f) { return f->state->was_read(); };
  std::stable_partition(live.begin(), live.end(), was_read);
  if (out.size() > 1) sort_rotated_files(out, live.empty() ? nullptr : live.back());
  if (out.size() > 2) sort_unread_by_number(out);
  std::ranges::stable_sort(former, {}, &followed_file::found);
  out.insert(out.end(), former.begin(), former.end());
  std::stable_partition(out.begin(), out.end(), was_read);
  out.insert(out.end(), live.begin(), live.end());
  return out;
}

void put_in(file_set& set, followed_file& f, bool in) {
  if (in) {
    set.insert(&f);
  } else {
    set.erase(&f);
  }
}

}  // namespace

void followed_file::will_not_be_read(std::string why) {
  passed_over = true;
  news = false;
  close();
  trouble = std::move(why);
}

void followed_file::forget_other_text() {
  other.reset();
  bytes = std::max(seen_bytes, state->offset);
}

void followed_file::apply_measured_size(boot_time now) {
  measured.other_bytes = 0;
  // A closed file whose text is unknown may have a copy that is read but cannot be recognised.
  if (!state->has_text() && !opened && !held) measured = {};
  if (measured.bytes <= bytes) return;
  bytes = measured.bytes;
  modified = std::max(modified, measured.modified);
  grown = now;
  tried = 0;
}

void followed_file::note_size(const file_reading& reading, boot_time now) {
  const std::uint64_t before = text_bytes();
  bytes = reading.facts.bytes;
  modified = reading.facts.modified;
  if (reading.text_end) {
    if (!reserved) reserved = reserved_space{.polled = now};
    reserved->begin = *reading.text_end;
    // Lines that are written into the reserved space later are new lines.
    bytes_when_found = std::min(bytes_when_found, *reading.text_end);
  } else {
    reserved.reset();
  }
  if (text_bytes() == before) return;
  grown = now;
  tried = 0;
}

// A writer may leave a gap and continue further on. The searches for its text are spaced so that
// they read about 1 MB per second on average.
bool followed_file::must_search_reserved(boot_time now) const {
  if (!reserved || left() > 0 || reserved->searched_modified == modified) return false;
  const std::chrono::milliseconds pause((bytes - text_bytes()) / 1000);
  const bool is_first = reserved->searched_modified == wall_time();
  return is_first || gone || rotated() || now - reserved->searched >= pause;
}

void followed_file::note_reading(boot_time now) {
  if (state->offset >= seen_bytes) {
    read_to = std::max(read_to, seen);
    seen = now;
    seen_bytes = text_bytes();
  }
  if (left() == 0) read_to = std::max(read_to, now);
}

void file_table::restore(std::string id, file_state state) {
  followed_file& f = files_[id];
  f.id = std::move(id);
  f.path = state.source;
  f.state = std::make_shared<const file_state>(std::move(state));
  reorder(f);
  wake(f);
}

void file_table::mark_unwatched(const std::map<std::string, pattern_look>& looks) {
  for (const auto& [pattern, look] : looks) stopped_ms_ = std::max(stopped_ms_, look.since);
  for (auto& [id, f] : files_) {
    const auto is_newer = [modified = f.state->modified](const followed_file* other) {
      return other->state->modified > modified;
    };
    f.unwatched = f.state->booted != 0 && std::ranges::none_of(all_of_log(f), is_newer);
  }
}

bool file_table::may_have_grown_unseen(const followed_file& f, std::uint64_t read_to_ms) const {
  const bool paused = f.read_to != boot_time() && *f.gone - f.read_to > unwatched_after;
  if (!f.unwatched && !paused) return false;
  if (!f.state->was_read() || f.state->complete || has_rotated_name(*f.state)) return false;
  if (is_there(f.state->place)) return true;  // Another file has taken its place.
  const std::uint64_t watched_until = paused ? read_to_ms : stopped_ms_;
  return !f.from_container() && f.state->modified + finished_after_ms > watched_until;
}

// Call this when a file's order within its log may have changed.
void file_table::reorder(followed_file& f) {
  rotated_log& log = logs_[f.state->source];
  log.files.insert(&f);
  log.in_order.clear();
}

const std::vector<followed_file*>& file_table::log_of(const followed_file& f) const {
  const rotated_log& log = logs_.at(f.state->source);
  if (log.in_order.empty()) log.in_order = oldest_first(log.files);
  return log.in_order;
}

const followed_file* file_table::before(const followed_file& f) const {
  const std::vector<followed_file*>& log = log_of(f);
  const auto at = std::find(log.begin(), log.end(), &f);
  return at == log.end() || at == log.begin() ? nullptr : *std::prev(at);
}

followed_file* file_table::behind(const followed_file& f) {
  const std::vector<followed_file*>& log = log_of(f);
  auto at = std::find(log.begin(), log.end(), &f);
  if (at == log.end()) return nullptr;
  at = std::find_if(std::next(at), log.end(), [](auto* next) { return !next->state->complete; });
  return at == log.end() ? nullptr : *at;
}

// Sorts by modification time, but keeps the files of each log in rotation order, because copying a
// file changes its modification time.
std::deque<std::string> file_table::backlog_by_age() const {
  std::vector<followed_file*> by_time(backlog_.begin(), backlog_.end());
  std::stable_sort(
      by_time.begin(), by_time.end(),
      [](const followed_file* a, const followed_file* b) { return a->modified < b->modified; });
  std::map<std::string_view, std::size_t> next_of_log;
  std::deque<std::string> ids;
  for (const followed_file* f : by_time) {
    const std::vector<followed_file*>& log = log_of(*f);
    if (std::find(log.begin(), log.end(), f) != log.end()) {
      std::size_t& next = next_of_log[f->state->source];
      while (!backlog_.contains(log[next])) ++next;
      f = log[next++];
    }
    ids.push_back(f->id);
  }
  return ids;
}

std::vector<known_file> file_table::known(boot_time now) const {
  std::vector<known_file> out;
  out.reserve(files_.size());
  for (const auto& [id, f] : files_) out.push_back(as_known(f, now));
  return out;
}

std::vector<known_file> file_table::known_in(file_scope& scope, boot_time now) {
  if (scope.is_everything()) return known(now);
  file_set found;
  for (const std::string& path : scope.paths()) add_relatives(path, found);
  std::set<std::string_view> logs;
  for (const followed_file* f : found) logs.insert(f->state->source);
  for (const std::string_view source : logs) {
    const file_set& files = logs_.find(source)->second.files;
    found.insert(files.begin(), files.end());
  }
  std::vector<known_file> out;
  for (const followed_file* f : found) {
    out.push_back(as_known(*f, now));
    for (const std::string* path : {&f->state->place, &f->path, &f->state->source}) {
      if (!scope.holds(*path)) scope.add(*path);
    }
  }
  return out;
}

// Adds all files below `path`, and the files that `path` may be a live or rotated version of.
void file_table::add_relatives(const std::string& path, file_set& to) {
  const std::string below = path.ends_with('/') ? path : path + "/";
  for (auto at = sets_.lower_bound(below); at != sets_.end() && at->first.starts_with(below);
       ++at) {
    to.insert(at->second.begin(), at->second.end());
  }
  const log_name name = read_log_name(path);
  add_named(path, path, to);
  if (name.set == path && !name.in_dated_folder) return;
  add_named(unpacked_name(path), path, to);
  for (const std::string& live : name.live_paths()) {
    if (add_named(live, path, to) && !(name.in_dated_folder && live == name.set)) return;
  }
}

// Adds the files that are indexed under `live`. Returns true if one of them belongs to that log.
bool file_table::add_named(const std::string& live, const std::string& path, file_set& to) {
  const auto set = sets_.find(live);
  if (set == sets_.end()) return false;
  // Files such as worker-1.log to worker-9999.log look like rotated files but are unrelated.
  const bool doubtful = grep::read_rotated_name(path).doubtful;
  bool is_log = false;
  for (followed_file* f : set->second) {
    const bool of_log = f->state->place == live || f->state->source == live;
    is_log = is_log || of_log;
    if (of_log || f->path == path || f->gone || (!doubtful && !f->names_doubtful)) to.insert(f);
  }
  return is_log;
}

std::multimap<std::string, const followed_file*> file_table::origins_outside(
    const std::vector<scanned_file>& found, const std::vector<known_file>& known) const {
  std::multimap<std::string, const followed_file*> out;
  const auto add = [&](const scanned_file& s, const followed_file& f) {
    if (find_known(known, f.id) == nullptr) out.emplace(s.file.path, &f);
  };
  std::multimap<std::string, const scanned_file*> strays;
  for (const scanned_file& s : found) {
    if (s.is == scanned_file::verdict::same || s.is == scanned_file::verdict::successor) continue;
    const auto inode = inodes_.find({s.file.facts.device, s.file.facts.inode});
    if (inode != inodes_.end()) {
      for (const followed_file* f : inode->second) add(s, *f);
    }
    for (const std::string& key : s.stray_keys) strays.emplace(key, &s);
  }
  if (strays.empty() || known.size() == files_.size()) return out;
  for (const auto& [id, f] : files_) {
    const auto [first, last] = strays.equal_range(stray_key(*f.latest()));
    for (auto at = first; at != last; ++at) add(*at->second, f);
  }
  return out;
}

void file_table::index(followed_file& f) {
  const std::pair inode{f.state->device, f.state->inode};
  const std::hash<std::string> hash;
  const std::size_t names = hash(f.state->place) * 31 + hash(f.path);
  if (f.named == names && f.named_inode == inode) return;
  remove_from_index(f);
  f.named = names;
  f.named_inode = inode;
  f.names_doubtful = grep::read_rotated_name(f.state->place).doubtful;
  std::set<std::string> keys{f.state->place, f.state->source, read_log_name(f.state->place).set};
  if (f.path != f.state->place) keys.insert(read_log_name(f.path).set);
  f.names.assign(keys.begin(), keys.end());
  for (const std::string& live : f.names) sets_[live].insert(&f);
  if (inode.second != 0) inodes_[inode].insert(&f);
}

void file_table::remove_from_index(followed_file& f) {
  for (const std::string& live : f.names) {
    const auto at = sets_.find(live);
    at->second.erase(&f);
    if (at->second.empty()) sets_.erase(at);
  }
  f.names.clear();
  const auto at = inodes_.find(f.named_inode);
  if (at == inodes_.end()) return;
  at->second.erase(&f);
  if (at->second.empty()) inodes_.erase(at);
}

void file_table::wake(followed_file& f) {
  index(f);
  if (!f.awake) {
    if (f.all_read_asleep) f.read_to = std::max(f.read_to, all_read_to_);
    alarms_.erase({f.alarm, f.id});
    f.awake = true;
    awake_.insert(&f);
  }
  const bool ready = f.news && f.active && !f.busy;
  put_in(news_, f, ready && !f.in_backlog());
  put_in(backlog_, f, ready && f.in_backlog());
}

void file_table::wake_due(boot_time now) {
  while (!alarms_.empty() && alarms_.begin()->first <= now) {
    wake(*find(alarms_.begin()->second));
  }
}

void file_table::let_sleep(followed_file& f, boot_time alarm, bool all_read) {
  f.awake = false;
  f.all_read_asleep = all_read;
  f.alarm = alarm;
  awake_.erase(&f);
  if (alarm != boot_time::max()) alarms_.emplace(alarm, f.id);
}

void file_table::forget(const std::string& id) {
  followed_file* f = find(id);
  if (f == nullptr) return;
  remove_from_index(*f);
  reorder(*f);
  const auto log = logs_.find(f->state->source);
  log->second.files.erase(f);
  if (log->second.files.empty()) logs_.erase(log);
  for (file_set* set : {&awake_, &news_, &backlog_}) set->erase(f);
  alarms_.erase({f->alarm, id});
  files_.erase(id);
}

const followed_file* file_table::find(std::string_view id) const {
  const auto at = files_.find(id);
  return at == files_.end() ? nullptr : &at->second;
}

followed_file* file_table::find(std::string_view id) {
  const auto at = files_.find(id);
  return at == files_.end() ? nullptr : &at->second;
}

void file_table::free_place(const followed_file& f) {
  const auto at = ids_.find(f.state->place);
  if (at != ids_.end() && at->second == f.id) ids_.erase(at);
}

void file_table::place(followed_file& f, const found_file& found, boot_time now) {
  const bool moved = f.state->place != found.place;
  const bool changed = f.bytes != found.facts.bytes || f.modified != found.facts.modified;
  const bool resumed = !f.active || f.gone;
  if (resumed || (f.bytes == 0 && changed)) f.filled = now;
  if (resumed) {
    f.found = now;
    f.grown = now;
    f.tried = 0;
  }
  // Restart the timeouts after a rename, because the last record may continue in the new file.
  if (!f.rotated() && found.path != f.path) f.grown = now;
  if (moved || changed || resumed || found.path != f.path) reorder(f);
  if (moved) {
    f.tried = 0;  // The last line may now be final.
    free_place(f);
    file_state s = *f.state;
    s.place = found.place;
    f.state = std::make_shared<const file_state>(std::move(s));
  }
  ids_[found.place] = f.id;
  f.path = found.path;
  f.rule = found.rule;
  f.pattern = found.pattern;
  f.active = true;
  f.gone.reset();
  f.told_gone = false;
  f.awaits_scan = false;
  f.displaced = false;
  if (changed || moved || resumed) f.hold_tried = false;
  if (changed) {
    if (found.facts.bytes < f.bytes) f.passed_over = false;
    if (found.facts.bytes != f.bytes) f.reserved.reset();
    f.bytes = found.facts.bytes;
    f.modified = found.facts.modified;
    f.grown = now;
    f.tried = 0;
  }
  const bool more = f.bytes != f.state->offset && (resumed || f.bytes != f.ended_at);
  if (changed || more) f.news = !f.state->complete && !f.passed_over;
  if (f.left() == 0 && !f.news) f.all_read = now;
  if (changed || moved || resumed || f.news) wake(f);
}

followed_file& file_table::add(std::string id, file_state state, const found_file& found,
                               boot_time now) {
  followed_file& f = files_[id];
  f.id = std::move(id);
  f.state = std::make_shared<const file_state>(std::move(state));
  place(f, found, now);
  return f;
}

void file_table::take(const scanned_file& found, boot_time now, bool first) {
  followed_file* f = find(found.id);
  if (f == nullptr) return;
  if (found.opening && found.file.path != f->state->source) {
    f->opening = found.opening;
    reorder(*f);
  }
  if (f->busy) {
    f->told = true;
    // The saved path changes after the read, but the order within the log must be right now.
    if (std::exchange(f->path, found.file.path) != found.file.path) reorder(*f);
    return;
  }
  const bool successor = found.is == scanned_file::verdict::successor;
  if (successor) {
    f->close();
    f->written.reset();
    f->reserved.reset();
    f->measured = {};
    free_place(*f);
    f->state = found.state;
    f->other.reset();
    f->backlog = true;
  }
  // With this hash, a file that is rotated before its first read can be recognised afterwards.
  if (found.opening && !f->state->has_text()) {
    file_state s = *f->state;
    s.head = found.opening->head;
    f->state = std::make_shared<const file_state>(std::move(s));
  }
  const bool back = !f->active || successor;
  if (successor) f->active = false;
  place(*f, found.file, now);
  if (first || back) {
    f->bytes_when_found = found.file.facts.bytes;
    f->backlog = f->left() > small_bytes || f->state->notes.empty();
    wake(*f);
  }
}

void file_table::missing(const std::string& id, boot_time now) {
  followed_file* f = find(id);
  if (f == nullptr || f->busy) return;
  f->looked_for = true;
  f->awaits_scan = false;
  reorder(*f);
  if (f->gone) return;
  f->gone = now;
  f->tried = 0;
  if (f->other) f->forget_other_text();
  f->apply_measured_size(now);
  free_place(*f);
  // A deleted file that is still open can be read to its end.
  f->opened_early = !f->opened && f->held;
  if (f->opened_early) f->opened = f->held;
  f->news = f->opened != nullptr;
  wake(*f);
}

const std::string* file_table::source_at(const std::string& path) const {
  if (const auto log = logs_.find(path); log != logs_.end()) return &log->first;
  const auto id = ids_.find(path);  // The source may be a link to this path.
  const followed_file* f = id == ids_.end() ? nullptr : find(id->second);
  return f != nullptr && !f->rotated() && !has_rotated_name(*f->state) ? &f->state->source
                                                                       : nullptr;
}

followed_file* file_table::file_at(const std::string& path) {
  const auto at = ids_.find(path);
  return at == ids_.end() ? nullptr : find(at->second);
}

bool file_table::changed(const std::string& path) {
  followed_file* f = file_at(path);
  if (f == nullptr) return false;
  changed(*f);
  return !f->state->complete;  // A compressed file that changes may have been replaced.
}

void file_table::changed(followed_file& f) {
  f.told = f.busy;
  f.news = f.active && !f.state->complete && !f.passed_over;
  f.tried = 0;
  wake(f);
}

void file_table::all_changed() {
  for (auto& [id, f] : files_) changed(f);
}

void file_table::add_truncated(const followed_file& f, const std::string& new_id, boot_time now) {
  file_state fresh;
  fresh.place = f.state->place;
  fresh.source = f.state->source;
  fresh.device = f.state->device;
  fresh.inode = f.state->inode;
  followed_file& next = files_[new_id];
  next.id = new_id;
  next.state = std::make_shared<const file_state>(std::move(fresh));
  next.path = f.path;
  next.rule = f.rule;
  next.active = f.active;
  next.bytes = f.bytes;
  next.modified = f.modified;
  next.grown = now;
  next.found = now;
  next.filled = now;
  next.all_read = now;
  next.read_to = f.read_to;
  next.news = true;
  next.never_opened = true;
  ids_[next.state->place] = next.id;
  reorder(next);
  wake(next);
}

void file_table::split(followed_file& f, const std::string& new_id, boot_time now) {
  free_place(f);
  // If the file is gone, a scan has already classified the new text.
  if (!f.gone && !has_rotated_name(*f.state)) add_truncated(f, new_id, now);
  file_state left = *f.state;
  left.device = 0;  // The inode now belongs to the new text.
  left.inode = 0;
  f.state = std::make_shared<const file_state>(std::move(left));
  f.gone = now;
  f.looked_for = false;
  f.news = false;
  f.close();
  f.forget_other_text();
  f.apply_measured_size(now);
  reorder(f);
  wake(f);
}

}  // namespace oklog::input
