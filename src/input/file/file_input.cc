// Follows log files. This file applies the rules, starts the tasks that scan and read, and handles
// changes and timeouts. Directories without change notifications are polled.

#include <algorithm>

#include "input/file/file_input_impl.h"
#include "input/file/file_rules.h"
#include "input/file/file_zeros.h"
#include "oklog/base/backoff.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/input/agent_formats.h"

namespace oklog::input {

namespace {

constexpr duration reserved_poll = std::chrono::seconds(1);
constexpr duration kept_open = std::chrono::seconds(5);
// A missing file is remembered this long, because its directory may be temporarily unavailable.
constexpr duration forget_after = std::chrono::hours(24);
constexpr backoff unreadable_retry(std::chrono::seconds(1), std::chrono::seconds(64));

}  // namespace

void file_input::impl::configure(std::vector<file_rule> rules) {
  origins_.configure(rules);
  const std::vector<active_rule> before = std::exchange(rules_, {});
  for (file_rule& rule : rules) {
    const auto same = std::find_if(before.begin(), before.end(),
                                   [&rule](const active_rule& r) { return r.is == rule; });
    if (same != before.end()) {
      rules_.push_back(*same);
      continue;
    }
    for (const std::string& pattern : rule.exclude) {
      const std::string_view why = mistake_in_exclusion(pattern);
      if (why.empty()) continue;
      env_.log.warn("this exclude pattern probably matches no files",
                    {{"pattern", pattern}, {"why", why}});
    }
    active_rule r;
    if (rule.multiline.empty() ? rule.is_system : rule.multiline != no_multiline) {
      auto starts = record_starts::make(rule.multiline.empty() ? "auto" : rule.multiline);
      if (starts) r.starts = std::make_shared<const record_starts>(std::move(*starts));
    }
    r.is = std::move(rule);
    r.filled = env_.clock.boot();
    rules_.push_back(std::move(r));
  }
  // Files whose rule is unchanged are still read. The next scan finds the other matching files.
  for (auto& [id, one] : table_.all()) {
    followed_file& f = one;
    const auto same = std::find_if(rules_.begin(), rules_.end(), [&](const active_rule& r) {
      return f.active && r.is == before[f.rule].is;
    });
    if (same != rules_.end()) {
      f.rule = static_cast<std::size_t>(same - rules_.begin());
      continue;
    }
    f.active = false;
    f.news = false;
    close_streams(f);
    table_.wake(f);
  }
  outside_.clear();
  skipped_ = {};
  used_.clear();
  ++rules_version_;
  agenda_.begin_anew();
  agenda_news_.notify();
}

void file_input::impl::restore() {
  std::vector<std::string> useless;
  for (const auto& [source, state] : sink_->states()) {
    if (source.starts_with(pattern_prefix)) {
      looks_.emplace(source.substr(pattern_prefix.size()), parse_look(state, now_ms()));
    } else if (source.starts_with(unrelated_prefix)) {
      doubts_.restore(source, state);
    } else if (source.starts_with(file_prefix)) {
      auto known = parse_file_state(state);
      if (known) {
        table_.restore(source, std::move(*known));
      } else {
        env_.log.error(
            "the saved position of a file was lost, so the file is treated as on the agent's first "
            "start; lines may be duplicated or skipped",
            {{"why", known.error().what}});
        useless.push_back(source);
      }
    }
  }
  for (const auto& [source, state] : sink_->states()) {
    if (!source.starts_with(unread_prefix)) continue;
    followed_file* f = table_.find(std::string_view(source).substr(unread_prefix.size()));
    if (f != nullptr) f->bytes = f->measured.bytes = parse_number<std::uint64_t>(state).value_or(0);
    if (f == nullptr) useless.push_back(source);
  }
  for (const std::string& source : useless) sink_->forget(source);
  table_.mark_unwatched(looks_);
}

env::awaitable<result<>> file_input::impl::run(sink& to) {
  sink_ = &to;
  restore();
  copies_.begin(to);
  watch_ = env_.fs.watch_directories(env_.loop);
  const auto find_process = [this] { process_ = find_own_process(env_.fs); };
  co_await env::offload(env_.loop, find_process);
  env::task_group tasks(env_.loop);
  tasks.spawn(origins_.run(to));
  tasks.spawn(read_backlog());
  tasks.spawn(read_live());
  tasks.spawn(look_around());
  tasks.spawn(report_unfollowed_files());
  co_await follow();
  tasks.stop();
  co_await tasks.join();
  co_await measure_waiting_files(true);
  co_return result<>();
}

env::awaitable<void> file_input::impl::follow() {
  for (;;) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    take_changes();
    look_at_clocks();
    if (!table_.with_news().empty()) {
      live_news_.notify();
      if (reading_live_) agenda_news_.notify();  // The files must wait, so hold_files() is due.
    }
    co_await watch_->wait(follow_tick);
    co_await env_.loop.sleep(gather_time);
  }
}

void file_input::impl::take_changes() {
  const boot_time now = env_.clock.boot();
  const boot_time earliest = std::exchange(told_, now);
  const env::dir_changes changes = watch_->take();
  if (changes.missed) {
    table_.all_changed();
    agenda_.add_everything();
    report_overflow();
  }
  for (const env::dir_changes::event& event : changes.events) take_event(event, earliest);
  for (const auto& [directory, name] : changes.entries) {
    if (name.empty()) {
      agenda_.add(directory);
      continue;
    }
    std::string path = path_in(directory == "." ? "" : directory, name);
    if (!table_.changed(path)) agenda_.add_told(std::move(path), now);
  }
  if (!agenda_.clear()) agenda_news_.notify();
}

// Returns the time up to which all file changes have been seen. `told` is the corresponding time
// for directories that have change notifications.
boot_time file_input::impl::all_seen(boot_time told) const {
  if (agenda_.silent().empty()) return told;
  return watched_.empty() ? agenda_.silent_seen() : std::min(told, agenda_.silent_seen());
}

// Handles timeouts. Only awake files (see file_table) are checked, so idle files cost nothing.
void file_input::impl::look_at_clocks() {
  const boot_time now = env_.clock.boot();
  if (now - ticked_ < follow_tick) return;
  ticked_ = now;
  open_files_ = 0;
  table_.wake_due(now);
  const bool sure = surveyed_version_ == rules_version_;
  if (sure && found_all_ && !surveying_ && agenda_.clear()) {
    no_other_ = std::max(no_other_, all_seen(told_));
  }
  boot_time least = no_other_;
  if (!table_.in_backlog().empty()) least = std::min(least, read_until_.value_or(boot_time()));
  const std::vector<followed_file*> awake(table_.awake().begin(), table_.awake().end());
  for (followed_file* f : awake) {
    const boot_time alarm = f->busy ? now : look_at(*f, now);
    const bool closed = !f->opened && !f->held;
    if (!closed) ++open_files_;
    if (!f->busy && !f->opened && f->gone && now - *f->gone >= forget_after) {
      close_streams(*f);
      sink_->forget(f->id);
      table_.forget(std::string(f->id));
      continue;
    }
    if (!sure) continue;
    const std::optional<boot_time> to = read_to(*f, no_other_);
    if (to) {
      f->read_to = std::max(f->read_to, *to);
      least = std::min(least, f->read_to);
    }
    const bool rests = !f->busy && !f->news && !f->anew && !f->other && closed;
    const bool queued = !f->busy && f->news && f->in_backlog() && closed;
    if (rests && (!to || *to >= no_other_)) table_.let_sleep(*f, alarm, to.has_value());
    if (queued) table_.let_sleep(*f, boot_time::max(), false);
  }
  if (!sure) return;
  table_.set_all_read_to(no_other_);
  if (least != boot_time()) read_until_ = std::max(read_until_.value_or(least), least);
}

// Handles a file's timeouts. Returns the time of the next check if the file does not change.
boot_time file_input::impl::look_at(followed_file& f, boot_time now) {
  const bool had_news = f.news;
  boot_time next = boot_time::max();
  // Returns true if the wait is over, and otherwise schedules a check for when it ends.
  const auto is_over = [&](boot_time since, duration wait) {
    if (now - since >= wait) return true;
    next = std::min(next, since + wait);
    return false;
  };
  const bool readable = f.active && !f.passed_over && (!f.gone || f.opened) && f.left() > 0;
  const bool has_header = f.columns && !f.columns->empty();
  const int tries = f.gone || f.rotated() ? 2 : 3;
  if (readable && f.tried < tries && is_over(f.grown, last_line_wait(f))) {
    f.tried = f.tried < 2 ? 2 : 3;
    f.news = true;
  } else if (readable && (joins_lines(f) || has_header) && f.tried < 1 &&
             is_over(f.grown, record_wait)) {
    f.tried = 1;
    f.news = true;
  }
  // A program that fills reserved space through a memory mapping causes no change notifications.
  const bool may_be_filled =
      f.bytes - f.text_bytes() >= nul_run.size() && f.trouble.empty() &&
      (f.gone ? now - f.grown < gone_wait : !f.rotated() || now - f.grown < quiet_wait);
  if (may_be_filled && f.active && (!f.gone || f.opened) &&
      is_over(f.reserved->polled, reserved_poll)) {
    f.reserved->polled = now;
    f.news = true;
  }
  if (f.other && !f.gone) f.news = true;
  const bool fails = f.active && !f.gone && !f.passed_over && !f.trouble.empty() && f.left() > 0;
  const duration pause = unreadable_retry.after(f.failures);
  if (fails && is_over(f.failed_at, pause)) f.news = true;
  // A deleted file occupies disk space for as long as it is open.
  if (f.gone && origins_.waits(f, *sink_) && is_over(*f.gone, search_time)) f.news = false;
  if (!f.news && is_over(f.grown, f.gone ? 2 * gone_wait : kept_open) && f.opened) {
    f.held = std::make_shared<open_file>(open_file{f.opened->file, nullptr});
    f.opened.reset();
  }
  if (f.held && !f.opened && !f.news && !f.awaits_scan && !stays_open(f)) f.held.reset();
  if (f.gone && !f.opened) {
    const bool unread = !f.told_lost && f.left() > 0;
    if (!f.told_gone && is_over(*f.gone, gone_wait)) report_gone(f);
    if (!f.told_gone) next = std::min(next, now + gone_wait);
    if (unread && is_over(*f.gone, search_time)) {
      f.told_lost = true;
      lost_.push_back(f.id);
      backlog_news_.notify();
    }
    (void)is_over(*f.gone, forget_after);
  }
  if (f.news != had_news) table_.wake(f);
  return next;
}

void file_input::impl::close_streams(followed_file& f) {
  for (std::uint64_t& number : f.streams) {
    if (number != 0) sink_->close(number);
    number = 0;
  }
  if (f.from) f.from->stale = true;
}

file_input::file_input(env::environment env, std::vector<file_rule> rules,
                       std::vector<std::string> own, std::shared_ptr<env::time_zones> zones,
                       std::shared_ptr<pod_table> pods)
    : impl_(std::make_unique<impl>(env, std::move(rules), std::move(own), std::move(zones),
                                   std::move(pods))) {}
file_input::~file_input() = default;
env::awaitable<result<>> file_input::run(sink& to) {
  return impl_->run(to);
}
std::vector<source_status> file_input::status() const {
  return impl_->status();
}
std::vector<source_status> file_input::busy_status() const {
  return impl_->busy_status();
}
bool file_input::has_found_sources() const {
  return impl_->has_found_sources();
}
void file_input::configure(std::vector<file_rule> rules) {
  impl_->configure(std::move(rules));
}
std::uint64_t file_input::read_until_ms() const {
  return impl_->read_until_ms();
}
env::awaitable<result<>> file_input::reset(std::string name) {
  return impl_->reset(std::move(name));
}

// Waits until a scan has used the current rules. Returns false if the task was stopped.
env::awaitable<bool> file_input::impl::until_surveyed() {
  while (surveyed_version_ != rules_version_) {
    co_await settled_.wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return false;
  }
  co_return true;
}

env::awaitable<result<>> file_input::impl::reset(std::string name) {
  if (sink_ == nullptr) co_return fail(errc::busy, "the agent has not started reading yet");
  const bool scanned = co_await until_surveyed();
  if (!scanned) co_return fail(errc::cancelled, "the agent is stopping");
  files idle;
  std::vector<std::string> ids;
  for (auto& [id, f] : table_.all()) {
    if (!f.active || f.gone || rules_[f.rule].is.name != name) continue;
    // Skip rotated files that match no pattern, because they were read under the live file's name.
    if (!rule_matches(rules_[f.rule].is, f.path)) continue;
    f.anew = true;
    ids.push_back(id);
    table_.wake(f);
    if (f.busy) continue;
    f.busy = true;
    idle.push_back(&f);
  }
  for (followed_file* f : idle) co_await begin_anew(*f);
  const auto waits = [this](const std::string& id) {
    const followed_file* f = table_.find(id);
    return f != nullptr && f->anew;
  };
  while (std::any_of(ids.begin(), ids.end(), waits)) {
    co_await settled_.wait();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  co_return co_await sink_->until_kept(anew_noted_);
}

// Rewinds a file. The caller must mark it busy, so that it is not read before the reset is saved.
env::awaitable<void> file_input::impl::begin_anew(followed_file& f) {
  file_state fresh;
  fresh.place = f.state->place;
  fresh.source = f.state->source;
  fresh.device = f.state->device;
  fresh.inode = f.state->inode;
  fresh.booted = booted();
  const std::span<const piece> nothing;
  position beginning{f.id, to_text(fresh)};
  const auto noted = co_await sink_->add(0, nothing, std::move(beginning));
  if (noted) {
    anew_noted_ = std::max(anew_noted_, *noted);
    f.state = std::make_shared<const file_state>(std::move(fresh));
    f.opened.reset();
    f.other.reset();
    f.bytes_when_found = f.text_bytes();
    f.backlog = true;
    f.passed_over = false;
    f.tried = 0;
    f.news = f.active;
  }
  f.busy = false;
  f.anew = false;
  f.ended_at = 0;
  table_.wake(f);
  settled_.notify();
  backlog_news_.notify();
}

// The following functions compute how far files have been read. If in doubt, text counts as unread.

// Returns the time up to which the file has been read, or nullopt if no lines are expected from it.
std::optional<boot_time> file_input::impl::read_to(const followed_file& f, boot_time now) const {
  if (!f.active || f.passed_over || f.state->complete) return std::nullopt;
  const bool gone = f.gone && f.looked_for && !f.opened;
  if (gone && (f.left() == 0 || f.told_lost)) return std::nullopt;
  const bool is_read =
      !f.news && !f.busy && !f.anew && !f.other && f.trouble.empty() && (!f.gone || f.looked_for);
  // A final line may never get its line feed, so wait for it no longer than `quiet_wait`.
  const bool is_all = f.left() == 0 || (!gone && now - f.grown >= quiet_wait);
  return is_read && is_all ? now : f.read_to;
}

std::uint64_t file_input::impl::read_until_ms() const {
  return read_until_ ? wall_ms_of(*read_until_) : 0;
}

std::uint64_t file_input::impl::wall_ms_of(boot_time when) const {
  const auto ago = env_.clock.boot() - when;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now() - ago), 0));
}

}  // namespace oklog::input
