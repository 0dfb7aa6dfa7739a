// Follows log files. Scans (called surveys in this code) find the files, two tasks read them, and
// one object on the event loop holds the state. The first scan covers all paths, and later scans
// cover only changed paths. Directories without change notifications are polled.

#include <algorithm>
#include <deque>
#include <limits>
#include <set>

#include "input/file/file_input_impl.h"
#include "input/file/file_names.h"
#include "input/file/file_rules.h"
#include "input/file/file_zeros.h"
#include "oklog/base/backoff.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/input/agent_formats.h"
#include "oklog/query/csv_columns.h"

namespace oklog::input {

namespace {

// While lines arrive slowly, wait this long to collect a larger batch.
constexpr duration gather_time = std::chrono::milliseconds(20);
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
  co_return result<>();
}

env::awaitable<void> file_input::impl::follow() {
  for (;;) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    take_changes();
    look_at_clocks();
    if (!table_.with_news().empty()) live_news_.notify();
    co_await watch_->wait(follow_tick);
    co_await env_.loop.sleep(gather_time);
  }
}

void file_input::impl::take_changes() {
  const boot_time now = env_.clock.boot();
  told_ = now;
  const env::dir_changes changes = watch_->take();
  if (changes.missed) {
    table_.all_changed();
    agenda_.add_everything();
  }
  for (const auto& [directory, name] : changes.created) {
    const std::string* source = table_.source_at(path_in(directory == "." ? "" : directory, name));
    if (source != nullptr) losses_.count_created(*source, now);
  }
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
    if (f->opened) ++open_files_;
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
    const bool rests = !f->busy && !f->news && !f->anew && !f->other && !f->opened;
    const bool queued = !f->busy && f->news && f->in_backlog() && !f->opened;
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
  if (!f.news && is_over(f.grown, f.gone ? 2 * gone_wait : kept_open)) f.opened.reset();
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

// The following functions choose and read files.

namespace {

constexpr std::size_t files_at_once = 16;
constexpr std::size_t small_files_at_once = 64;
constexpr std::size_t open_files_max = 512;
constexpr duration next_millisecond = std::chrono::milliseconds(2);
// A file without change notifications may be on a network filesystem and briefly appear truncated.
constexpr duration remote_doubt = std::chrono::minutes(1);

}  // namespace

bool file_input::impl::has_room(followed_file& f) {
  active_rule& rule = rules_[f.rule];
  if (rule.is.bytes_a_second == 0) return true;
  const auto rate = static_cast<double>(rule.is.bytes_a_second);
  const boot_time now = env_.clock.boot();
  rule.room = std::min(rate, rule.room + rate * in_seconds(now - rule.filled));
  rule.filled = now;
  if (rule.room > 0) return true;
  f.waits_for_limit = true;
  return false;
}

// Returns false while the file's labels are unknown or the agent may not write to its topic.
bool file_input::impl::may_send(followed_file& f) {
  if (origins_.refresh(f, rules_[f.rule].is, *sink_)) close_streams(f);
  return !origins_.waits(f, *sink_) && !copies_.is_paused(f);
}

void file_input::impl::wake_readers() {
  live_news_.notify();
  backlog_news_.notify();
}

bool file_input::impl::joins_lines(const followed_file& f) const {
  if (!f.active) return false;
  const active_rule& rule = rules_[f.rule];
  return general_rule_of(rule) || f.from_container() ||
         (f.log_formats[0] && joins_by_format(rule.is));
}

log_order file_input::impl::order_of_log(const followed_file& f) const {
  const active_rule& rule = rules_[f.rule];
  return {table_,
          env_.clock.boot(),
          general_rule_of(rule) != nullptr,
          rule.is.bytes_a_second > 0,
          doubts_.held.contains(f.state->source),
          joins_by_format(rule.is) && rule.is.format != no_format};
}

env::awaitable<void> file_input::impl::read_live() {
  for (;;) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    co_await open_waiting_files();
    if (reading_waits_) {
      (void)co_await settled_.wait_for(follow_tick);
      continue;
    }
    const bool more = co_await read_news();
    if (!more) (void)co_await live_news_.wait_for(follow_tick);
  }
}

// Opens the live files that wait for an older file, because an open file can still be read if the
// next rotation deletes it.
env::awaitable<void> file_input::impl::open_waiting_files() {
  struct opening {
    std::string id;
    state_ptr state;
    std::optional<allowed_paths> within;
    std::shared_ptr<open_file> opened;
  };
  std::vector<opening> all;
  for (followed_file* f : table_.with_news()) {
    if (all.size() == files_at_once || open_files_ + all.size() >= open_files_max) break;
    if (!f->never_opened || f->opened_early || f->rotated() || !waits_for_older(*f)) continue;
    f->opened_early = true;
    all.push_back({f->id, f->state, rules_[f->rule].is.within, nullptr});
  }
  if (all.empty()) co_return;
  const auto open = [&] {
    for (opening& one : all) one.opened = open_known(env_.fs, one.within, *one.state);
  };
  co_await env::offload(env_.loop, open);
  for (opening& one : all) {
    followed_file* f = table_.find(one.id);
    if (f == nullptr || !one.opened || f->busy || !f->never_opened) continue;
    if (f->gone || f->state->inode != one.state->inode) continue;
    f->opened = std::move(one.opened);
    f->never_opened = false;
    table_.wake(*f);
  }
}

// Reads a batch of files that have new text. Returns false if there is nothing to read.
env::awaitable<bool> file_input::impl::read_news() {
  files next;
  const file_set& waiting = table_.with_news();
  // Start after the files that were read last, so that every file gets a turn.
  const auto first = waiting.upper_bound(std::string_view(last_read_));
  const auto choose = [&](auto from, auto to) {
    for (auto f = from; f != to && next.size() < files_at_once; ++f) {
      if (!waits_for_older(**f) && may_send(**f) && has_room(**f)) next.push_back(*f);
    }
  };
  choose(first, waiting.end());
  choose(waiting.begin(), first);
  if (next.empty()) co_return false;
  last_read_ = next.back()->id;
  reading_live_ = true;
  co_await read(std::move(next));
  reading_live_ = false;
  read_one_.notify();
  co_return true;
}

// Returns the oldest file in the backlog, or several files if they are small.
file_input::impl::files file_input::impl::oldest_backlog() {
  const auto waits = [](const followed_file& f) {
    return f.news && f.active && !f.busy && f.in_backlog();
  };
  files next;
  std::uint64_t bytes = 0;
  for (int round = 0; round < 2 && next.empty(); ++round) {
    bool blocked = false;  // True if a file had to wait, so the backlog is listed again.
    for (auto id = backlog_.begin(); id != backlog_.end() && next.size() < small_files_at_once;) {
      followed_file* f = table_.find(*id);
      if (f == nullptr || !waits(*f)) {
        id = backlog_.erase(id);
        continue;
      }
      ++id;
      if (waits_for_older(*f) || !may_send(*f)) {
        blocked = true;
        continue;
      }
      if (!has_room(*f)) continue;  // A rate-limited file does not block the others.
      bytes += f->left();
      if (!next.empty() && bytes > sink::add_bytes_max) break;
      next.push_back(f);
    }
    if (round > 0 || !next.empty() || (!backlog_.empty() && !blocked)) break;
    backlog_ = table_.backlog_by_age();
  }
  return next;
}

// Reads old files one at a time, oldest first, because writing to many partitions at once would
// keep the stores busy for a long time (rule K29).
env::awaitable<void> file_input::impl::read_backlog() {
  for (;;) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    co_await add_loss_notices();
    files next = oldest_backlog();
    if (next.empty()) {
      (void)co_await backlog_news_.wait_for(follow_tick);
    } else {
      co_await read(std::move(next));
    }
  }
}

read_order file_input::impl::order_for(const followed_file& f, boot_time now) const {
  const active_rule& rule = rules_[f.rule];
  read_order order;
  order.state = f.state;
  order.opened = f.opened;
  if (!f.opened) order.within = rule.is.within;
  add_format_order(f, order);
  const duration quiet = now - f.grown;
  order.bytes = f.text_bytes();
  order.expects_reserved = f.reserved && f.left() == 0;
  order.search_reserved = f.must_search_reserved(now);
  order.was_empty = f.bytes == 0 && !f.state->was_read();
  if (!f.state->was_read()) order.after_ms = order_of_log(f).last_timestamp_before(f);
  order.quiet = quiet >= record_wait;
  order.last = quiet >= (f.gone ? gone_wait : f.rotated() ? quiet_wait : written_wait);
  order.gone = f.gone.has_value();
  order.last_unless_written = !f.gone && !order.expects_reserved && quiet >= quiet_wait;
  const bool late = f.within_old_bytes() || now - f.all_read > just_written;
  order.dated = rule.is.time == line_time::line || (rule.is.time == line_time::automatic && late);
  order.live = !late;
  order.anew = f.streams == decltype(f.streams){};
  order.zone = rule.is.zone;
  order.zones = zones_.get();
  if (rule.is.bytes_a_second > 0) {
    constexpr double least = 4096;
    order.bytes_max =
        std::min(sink::add_bytes_max, static_cast<std::size_t>(std::max(rule.room, least)));
  }
  order.now = now_ms();
  // Subtract 1 ms for a rotated file, so that its lines sort before those of the live file.
  order.stamp = sink_->by_ingesters_clock(order.now) - (f.rotated() ? 1 : 0);
  order.booted = booted();
  if (f.state->offset == 0) add_taken_starts(f, order);
  order.columns = !f.columns;
  order.fields_lines = f.columns && is_fields_line(*f.columns);
  const auto given = std::ranges::find(rule.is.labels, columns_label, &label::name);
  order.header = given != rule.is.labels.end() ? given->value : f.columns.value_or("");
  return order;
}

void file_input::impl::add_taken_starts(const followed_file& f, read_order& order) const {
  for (const followed_file* other : table_.all_of_log(f)) {
    if (other->state->taken != taken_start{}) order.taken.push_back(other->state->taken);
  }
  // Older versions saved a position beyond the end of the previous file.
  const followed_file* const older = table_.before(f);
  if (older != nullptr && older->state->offset == older->bytes &&
      older->state->ahead > older->bytes) {
    order.before = older->state;
  }
}

// Allows reading to continue from `f` into the next file after a rotation. Returns its ID, if any.
std::string file_input::impl::lend_next(const followed_file& f, read_order& order) {
  followed_file* const next = f.rotated() || f.gone ? table_.behind(f) : nullptr;
  if (next == nullptr || next->gone || !order_of_log(f).may_go_on_in(f, *next)) return {};
  next->lent = true;
  order.next = next->state;
  return next->id;
}

env::awaitable<void> file_input::impl::read(files which) {
  const boot_time now = env_.clock.boot();
  std::vector<read_order> orders;
  std::vector<file_reading> readings(which.size());
  std::vector<std::string> lent;
  for (followed_file* f : which) {
    f->busy = true;
    table_.wake(*f);
  }
  for (followed_file* f : which) {
    orders.push_back(order_for(*f, now));
    lent.push_back(lend_next(*f, orders.back()));
    if (!orders.back().search_reserved) continue;
    f->reserved->searched = now;
    f->reserved->searched_modified = f->modified;
  }
  std::vector<std::string> buffers(which.size());
  for (std::string& buffer : buffers) {
    if (buffers_.empty()) break;
    buffer = std::move(buffers_.back());
    buffers_.pop_back();
  }
  const auto work = [&] {
    for (std::size_t i = 0; i < orders.size(); ++i) {
      read_order& o = orders[i];
      o.last = o.last || (o.last_unless_written && !watch_->may_be_written(o.state->place));
      readings[i] = read_more(env_.fs, orders[i], std::move(buffers[i]));
    }
  };
  co_await env::offload(env_.loop, work);
  // A file's lines must get a later millisecond than the previous file's, but the sink does not
  // accept timestamps in the future.
  const auto is_early = [](const read_order& o) { return o.after_ms >= o.stamp; };
  if (std::ranges::any_of(orders, is_early)) co_await env_.loop.sleep(next_millisecond);
  for (std::size_t i = 0; i < which.size(); ++i) which[i]->under_way = readings[i].after;
  bool going = true;
  for (std::size_t i = 0; i < which.size(); ++i) {
    followed_file& f = *which[i];
    const std::uint64_t before = f.state->offset;
    bool ready = going;
    if (ready && f.active && rules_[f.rule].is.journal) {
      ready = co_await remove_journal_copies(f, readings[i]);
    }
    if (ready && f.active) {
      const std::vector<read_part>& parts = readings[i].parts;
      const std::string topic = f.from->topics[parts.empty() ? 0 : parts.front().stream];
      co_await f.old_lines.redate(env_, *sink_, topic, orders[i], readings[i]);
    }
    if (ready && f.active) going = co_await take(f, readings[i]);
    f.under_way.reset();
    if (followed_file* const next = table_.find(lent[i])) next->lent = false;
    if (buffers_.size() < files_at_once) buffers_.push_back(std::move(readings[i].buffer));
    if (going && f.anew) {
      co_await begin_anew(f);
      continue;
    }
    f.busy = false;
    if (going && ready && f.active) {
      take_outcome(f, readings[i], before);
      if (f.opened && !f.opened->text->packed()) f.note_reading(now);
    }
    if (std::exchange(f.told, false)) table_.changed(f);
    if (!f.active) look_again_at(f);  // A new rule may match the file.
    table_.wake(f);
    // Save that the file is complete, or it would be decompressed again after every restart.
    if (going && f.state->complete) {
      position done{f.id, to_text(*f.state)};
      co_await note(std::move(done));
    }
  }
}

void file_input::impl::look_again_at(followed_file& f) {
  f.awaits_scan = true;
  agenda_.add(f.state->place);
  if (f.path != f.state->place) agenda_.add(f.path);
  agenda_news_.notify();
}

// Passes the lines that were read to the sink. Returns false if the task was stopped.
env::awaitable<bool> file_input::impl::take(followed_file& f, file_reading& reading) {
  if (reading.columns) {
    if (*reading.columns != f.columns.value_or("")) close_streams(f);  // The labels change.
    f.columns = reading.columns;
  }
  take_formats(f, reading);
  for (read_part& part : reading.parts) {
    position after{f.id, to_text(*part.after)};
    if (f.anew) co_return true;
    const std::uint64_t stream = stream_of(f, part.stream);
    const auto added = co_await sink_->add(stream, part.pieces, std::move(after));
    if (!added && added.error().code == errc::cancelled) co_return false;
    if (!added) {
      f.trouble = added.error().what;
      reading.is = file_reading::outcome::failed;
      reading.why = f.trouble;
      co_return true;
    }
    for (const piece& p : part.pieces) f.lines_read += std::max<std::uint32_t>(p.lines, 1);
    move_on(f, part.after);
    if (!f.active) co_return true;  // The rules changed during add().
    // Only the first piece of a part can continue an earlier line.
    if (!part.pieces.empty() && part.pieces.front().continuation) {
      report("input_line_split", f.rule, {.subject = f.state->source});
    }
  }
  if (!reading.skipped.empty() && reading.after->offset > 0) co_await settle_taken(f, reading);
  co_return true;
}

// Saves the position of `f`, and then clears `taken` in the files whose reads consumed the start of
// `f`. Otherwise, a later file that begins with the same text would have its start skipped too.
env::awaitable<void> file_input::impl::settle_taken(const followed_file& f,
                                                    const file_reading& reading) {
  position own{f.id, to_text(*reading.after)};
  co_await note(std::move(own));
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  std::vector<position> notes;
  for (followed_file* other : table_.all_of_log(f)) {
    const auto& skipped = reading.skipped;
    const bool took =
        std::find(skipped.begin(), skipped.end(), other->state->taken) != skipped.end();
    if (!took || other->busy || other->news) continue;
    file_state settled = *other->state;
    settled.taken = {};
    other->state = std::make_shared<const file_state>(std::move(settled));
    notes.push_back({other->id, to_text(*other->state)});
  }
  for (position& at : notes) co_await note(std::move(at));
}

// Advances the position and counts the bytes toward the rate limit. A container log's position is
// that of stdout or stderr, whichever is behind, so it often advances only at the end of a read.
void file_input::impl::move_on(followed_file& f, state_ptr to) {
  const std::uint64_t bytes = to->offset - std::min(f.state->offset, to->offset);
  f.bytes_read += bytes;
  if (f.waits_for_limit) f.held_back += bytes;
  if (f.active) rules_[f.rule].room -= static_cast<double>(bytes);
  f.state = std::move(to);
}

void file_input::impl::take_outcome(followed_file& f, const file_reading& reading,
                                    std::uint64_t before) {
  using outcome = file_reading::outcome;
  f.news = false;
  switch (reading.is) {
    case outcome::read:
      break;
    case outcome::missing:
    case outcome::replaced:
      return look_again_at(f);
    case outcome::changed:
      return take_other_text(f);
    case outcome::no_text:
      f.will_not_be_read(reading.problem.empty() ? reading.why : reading.problem);
      return report_skipped(f.rule, f.path, reading.why);
    case outcome::failed:
      f.trouble = reading.why;
      f.failed_at = env_.clock.boot();
      ++f.failures;
      f.opened.reset();
      if (const auto times = failures_.note(env_.clock.boot())) {
        env_.log.warn("cannot read a file", {{"why", reading.why}, {"times", times}});
      }
      return;
  }
  report_misread(f, reading);
  const boot_time now = env_.clock.boot();
  f.note_size(reading, now);
  // A file that was deleted while it waited has been idle since then. If each such file waited for
  // its last record again, the agent would fall further behind with every rotation.
  if (f.gone && f.opened_early) {
    const duration idle = std::min<duration>(now - *f.gone, env_.clock.now() - f.modified);
    f.grown = std::min(f.grown, now - idle);
  }
  move_on(f, reading.after);
  f.other.reset();
  f.trouble = reading.why;
  f.failures = 0;
  f.unwatched = false;
  f.never_opened = false;
  f.waits_for_limit = false;
  f.opened = reading.opened;
  const bool moved = f.state->offset != before || !reading.parts.empty();
  if (reading.ended) {
    file_state done = *f.state;
    done.complete = true;
    f.state = std::make_shared<const file_state>(std::move(done));
    f.opened.reset();
    if (!reading.why.empty()) {
      report_skipped(f.rule, f.path, "the compressed file is damaged (" + reading.why + ")");
    }
    return;
  }
  const bool packed = reading.opened->text->packed();
  if (packed) f.bytes_when_found = std::numeric_limits<std::uint64_t>::max();
  // The file was renamed, so another file may now have its name.
  if (!reading.named && !f.gone) look_again_at(f);
  f.news = moved && (packed || f.left() > 0);
  if (!f.news) f.all_read = now;
  if (!moved) f.backlog = false;
  if (!moved) f.ended_at = f.bytes;
  if (!f.news && open_files_ >= open_files_max) f.opened.reset();
}

void file_input::impl::take_other_text(followed_file& f) {
  const boot_time now = env_.clock.boot();
  f.opened.reset();
  if (!f.other) f.other = now;
  const std::string& place = f.state->place;
  const bool remote = agenda_.silent().contains(directory_of(place));
  if (remote && now - *f.other < remote_doubt) return;
  close_streams(f);
  losses_.count_found(f.state->source, now);
  table_.split(f, new_id(), now);
  look_again_at(f);
}

std::uint64_t file_input::impl::stream_of(followed_file& f, std::uint8_t stream) {
  std::uint64_t& number = f.streams[stream];
  if (number == 0) number = sink_->open(file_origins::of(f, rules_[f.rule].is, stream));
  return number;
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
  const bool scanned_file = co_await until_surveyed();
  if (!scanned_file) co_return fail(errc::cancelled, "the agent is stopping");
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

// The following functions scan for files and choose where to start reading new files.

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
  if (version == rules_version_) {  // Discard the result if the rules have changed.
    const std::size_t files = found.files.size();
    co_await take_directories(order.scope, found.directories, std::move(silent));
    agenda_.note_look(order.scope, begun, env_.clock.boot(), files);
    co_await take_findings(order, std::move(found));
    if (found_all_) {
      const auto missed = losses_.end_scan(order.scope, doubts_.held, env_.clock.boot());
      for (const auto& [source, count] : missed) report_missed(source, count);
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
  for (const std::string& id : found.missing) {
    followed_file* f = table_.find(id);
    if (f == nullptr || inherited.contains(id)) continue;
    used_.erase({f->rule, f->pattern});
    const std::string& source = f->state->source;
    if (moved_ && !f->gone) doubts_.held.insert(*held.insert(source).first);
    // The copy of a file whose text is unknown cannot be recognised, so only the copy is read.
    if (!f->busy && !f->state->has_text() && doubts_.held.contains(source)) f->opened.reset();
    table_.missing(id, now);
  }
  const bool all_taken = co_await take_fresh(std::move(fresh), order.now);
  found_all_ = found_all_ && all_taken;
  std::erase_if(doubts_.held, [&](const std::string& source) {
    return !held.contains(source) && (scope.holds(source) || !order.doubts.held.contains(source));
  });
  for (const std::string& source : held) agenda_.add_later(source, now + look_again_after);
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
  if (surveyed_ && !is_copy) losses_.count_found(f.state->source, now);
  if (f.rotated()) f.opening = s.opening;
  f.all_read = now;
  f.read_to = read_until_.value_or(boot_time());
  // A live file gets one read before it joins the backlog, so a small file does not have to wait.
  if (f.rotated()) table_.wake(f);
  return f;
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
