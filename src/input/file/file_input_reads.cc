// Chooses which of the followed files to read next, reads them, and passes their lines to the sink.

#include <algorithm>
#include <limits>

#include "input/file/file_input_impl.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/input/agent_formats.h"
#include "oklog/query/csv_columns.h"

namespace oklog::input {

namespace {

constexpr std::size_t files_at_once = 16;
constexpr std::size_t small_files_at_once = 64;
constexpr duration next_millisecond = std::chrono::milliseconds(2);
// A file without change notifications may be on a network filesystem and briefly appear truncated.
constexpr duration remote_doubt = std::chrono::minutes(1);

// Records the result of a read before its lines are passed to the sink, which may block.
void note_under_way(followed_file& f, const file_reading& r) {
  f.under_way = r.after;
  if (r.is != file_reading::outcome::read) return;
  const std::uint64_t bytes = r.opened->text->packed() ? 0 : r.text_end.value_or(r.facts.bytes);
  f.measured = {bytes, r.facts.modified};
}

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
    if (reading_waits_) {
      (void)co_await settled_.wait_for(follow_tick);
      continue;
    }
    const bool more = co_await read_news();
    if (!more) (void)co_await live_news_.wait_for(follow_tick);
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
  for (std::size_t i = 0; i < which.size(); ++i) note_under_way(*which[i], readings[i]);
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
      if (f.opened && f.opened->text && !f.opened->text->packed()) f.note_reading(now);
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
  f.held.reset();
  f.hold_tried = false;
  if (!f.told) f.written.reset();
  if (!f.told && reading.named) f.displaced = false;
  const bool moved = f.state->offset != before || !reading.parts.empty();
  if (reading.ended || f.behind() == 0) forget_unread_size(f);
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
  // The file may have grown while this read was waiting for the sink.
  f.news = (moved && (packed || f.left() > 0)) || f.measured.bytes > f.bytes;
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
  // The truncation itself is reported as a write, so only an earlier write is a sign of lost lines.
  if (f.written && now - *f.written < gone_wait) f.written.reset();
  losses_.count_found(f.state->source);
  table_.split(f, new_id(), now);
  look_again_at(f);
}

std::uint64_t file_input::impl::stream_of(followed_file& f, std::uint8_t stream) {
  std::uint64_t& number = f.streams[stream];
  if (number == 0) number = sink_->open(file_origins::of(f, rules_[f.rule].is, stream));
  return number;
}

}  // namespace oklog::input
