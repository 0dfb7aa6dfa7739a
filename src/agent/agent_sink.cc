#include "agent/agent_sink.h"

#include <algorithm>
#include <deque>
#include <span>
#include <string>
#include <vector>

#include "oklog/base/backoff.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"
#include "oklog/forward/restamp.h"
#include "oklog/forward/split_block.h"
#include "oklog/input/input.h"
#include "oklog/input/topics.h"
#include "oklog/loss/log.h"
#include "oklog/record/label_filter.h"
#include "oklog/record/text_filter.h"
#include "oklog/record/topic_template.h"

namespace oklog::node {

// Holds input text after the filter has been applied. Without a filter, the text is unchanged.
class filtered_chunks {
 public:
  // `given` must outlive this object.
  filtered_chunks(const text_filter* filter, std::span<const input::piece> given) : all_(given) {
    if (filter == nullptr) return;
    for (const input::piece& p : given) {
      input::piece& kept = pieces_.emplace_back(p);
      std::string& room = rooms_.emplace_back();
      kept.text = p.lines > 0 ? apply_to_lines(*filter, p.text, room) : filter->apply(p.text, room);
    }
    all_ = pieces_;
  }
  filtered_chunks(const filtered_chunks&) = delete;
  filtered_chunks& operator=(const filtered_chunks&) = delete;

  std::span<const input::piece> all() const { return all_; }

 private:
  std::span<const input::piece> all_;
  std::vector<input::piece> pieces_;
  std::deque<std::string> rooms_;  // A deque keeps views into its strings valid.
};

namespace {

constexpr duration batching_time = std::chrono::milliseconds(15);
// Finished blocks are recorded on disk after this long without another write.
constexpr duration note_after = std::chrono::seconds(1);
// How long to wait for an ingester to report its retention. After that, files are read anyway, and
// the timestamps of old lines are adjusted when they are sent.
constexpr duration limits_wait = std::chrono::seconds(10);
constexpr duration admission_pause = std::chrono::seconds(10);
constexpr duration disk_pause = std::chrono::seconds(1);
// If a block's new timestamps are refused again, these are the delays before each further change.
constexpr backoff redate_pauses(std::chrono::seconds(1), std::chrono::seconds(64));
// Limits the text that is not yet in the spool. This is enough for reads to continue during a sync.
constexpr std::size_t unwritten_bytes_max = std::size_t{2} * 1024 * 1024;
// A smaller clock difference is not corrected, because it may be caused by network delay.
constexpr std::int64_t clock_error_min_ms = 100;
constexpr std::uint64_t clock_back_max_ms = 1000;
constexpr duration own_step_min = std::chrono::milliseconds(500);
constexpr std::size_t record_bytes_max = block_bytes_max - std::size_t{64} * 1024;

}  // namespace

agent_sink::agent_sink(env::environment env, settings how, spool& store, outgoing& out,
                       forward_metrics& metrics, env::event& sendable)
    : env_(env),
      how_(std::move(how)),
      spool_(store),
      out_(out),
      metrics_(metrics),
      sendable_(sendable),
      room_(env.loop),
      work_(env.loop),
      batcher_(env.random),
      states_(store.positions()),
      own_steps_(env.clock, own_step_min) {}

input::origin agent_sink::defaults_for(const input::origin& of) const {
  std::vector<label> labels;
  // Omit the host label if other agents may read this source, because their labels must match.
  if (of.identity.empty()) labels.push_back({std::string(host_label), how_.host});
  labels.insert(labels.end(), how_.labels.begin(), how_.labels.end());
  return {how_.topic, std::make_shared<const label_set>(std::move(labels))};
}

void agent_sink::warn_of_overridden_labels(const input::origin& of) {
  if (!of.labels) return;
  for (const label& given : how_.labels) {
    const std::string* const own = of.labels->find(given.name);
    if (own == nullptr || *own == given.value) continue;
    if (!overridden_labels_.insert(given.name).second) continue;
    env_.log.warn("-label " + given.name +
                  "= has no effect on the lines of an input that sets this label itself. Use "
                  "another label name, or set the label in that input's `labels` in -config");
  }
}

input::stream_number agent_sink::open(const input::origin& of) {
  warn_of_overridden_labels(of);
  input::origin whole = input::complete_origin(of, defaults_for(of));
  whole.labels = filtered_labels(how_.filter.get(), whole.labels);
  const bool may_drop = of.may_drop && how_.on_full != full_policy::block;
  const auto stream =
      batcher_.open(whole.topic, whole.labels, may_drop, of.identity, of.order_group);
  if (may_drop) droppable_.insert(stream);
  if (is_followed_file(whole.labels)) followed_.insert(stream);
  if (is_topic_template(of.topic.empty() ? how_.topic : of.topic)) {
    not_admitted_.emplace(stream, whole.topic);
  }
  origins_.emplace(stream, of);
  return stream;
}

void agent_sink::set_host(std::string host) {
  how_.host = std::move(host);
  for (const auto& [stream, of] : origins_) {
    if (!of.identity.empty()) continue;
    input::origin whole = input::complete_origin(of, defaults_for(of));
    whole.labels = filtered_labels(how_.filter.get(), whole.labels);
    batcher_.relabel(stream, std::move(whole.topic), std::move(whole.labels));
  }
}

env::awaitable<result<>> agent_sink::until_admitted(input::stream_number stream) {
  const std::string topic = not_admitted_.at(stream);
  while (!topics_.admit(topic, env_.clock.boot())) {
    co_await env_.loop.sleep(admission_pause);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  not_admitted_.erase(stream);
  co_return result<>{};
}

bool agent_sink::is_refused(std::string_view topic) const {
  if (topic.empty() && !plain_topics_.dynamic) topic = plain_topics_.topic;
  if (topics_.forbidden.contains(topic)) return true;
  // `forbidden` misses blocks that were refused for their content or before a restart. So if
  // refused/ is full, any topic that uses at least an equal share of it also counts as refused.
  const auto& aside = spool_.aside_topics();
  const auto found = refused_is_full() ? aside.find(topic) : aside.end();
  return found != aside.end() && found->second * aside.size() >= how_.spool_bytes;
}

bool agent_sink::has_refused_lines(input::stream_number to,
                                   std::span<const input::piece> pieces) const {
  const std::string& topic = batcher_.topic_of(to);
  if (!topic.empty() || !plain_topics_.dynamic) return is_refused(topic);
  for (const input::piece& p : pieces) {
    for (std::string_view rest = p.text; !rest.empty() && !p.continuation;) {
      const std::string_view line = take_until(rest, '\n');
      const std::string_view named = split_topic(how_.prefix.empty() ? line : how_.prefix).topic;
      if (is_refused(named.empty() ? plain_topics_.topic : named)) return true;
      if (p.lines == 0) break;
    }
  }
  return false;
}

// Returns true if these lines must wait because their topic is refused and refused/ is full. Lines
// in the spool count toward the limit, because they may also be refused. Followed files get twice
// the limit, because their reader skips refused topics and a wait here would pause all files.
bool agent_sink::waits_for_refused(input::stream_number to,
                                   std::span<const input::piece> pieces) const {
  if (topics_.forbidden.empty() && !refused_is_full()) return false;
  if (pieces.empty() || droppable_.contains(to) || !batcher_.knows(to)) return false;
  const bool full =
      followed_.contains(to)
          ? spool_.aside_bytes() >= 2 * how_.spool_bytes
          : spool_.aside_bytes() + spool_.bytes() + batcher_.bytes() >= how_.spool_bytes;
  return full && has_refused_lines(to, pieces);
}

env::awaitable<result<>> agent_sink::until_room_aside(input::stream_number to,
                                                      std::span<const input::piece> pieces) {
  while (waits_for_refused(to, pieces)) {
    if (refused_is_full() && how_.fail_fast) {
      co_return fail(errc::unavailable,
                     "the refused lines have reached the size limit (-spool.size)");
    }
    if (refused_is_full() && refused_warnings_.note(env_.clock.boot()) > 0) {
      env_.log.warn(
          "the refused lines have reached the size limit (-spool.size), so inputs with refused "
          "topics are paused",
          {{"bytes", spool_.aside_bytes()}});
    }
    co_await room_.wait();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  co_return result<>{};
}

// The newest block of each refused topic is never dropped, so that the agent can use it to test
// whether the topic is accepted again.
bool agent_sink::make_room_aside(const spooled_block& block) {
  const auto fits = [&] { return spool_.aside_bytes() + block.bytes <= how_.spool_bytes; };
  if (!block.may_drop || how_.on_full == full_policy::block || fits()) return true;
  const auto is_spare = [this](const auto& one) {
    const spooled_block& b = one.second;
    if (!b.aside || !b.may_drop || b.streams.empty()) return false;
    const auto known = topics_.forbidden.find(b.streams.front()->topic);
    return known == topics_.forbidden.end() || known->second != b.number;
  };
  while (how_.on_full == full_policy::drop_oldest && !fits()) {
    const auto oldest = std::ranges::find_if(spool_.blocks(), is_spare);
    if (oldest == spool_.blocks().end()) break;
    refused_drops_ += drop(oldest->first);
    metrics_.aside.add(-1);
  }
  const std::string* const topic = only_topic_of(block);
  if (fits() || (topic != nullptr && !spool_.aside_topics().contains(*topic))) return true;
  refused_drops_ += drop(block.number);
  return false;
}

void agent_sink::close(input::stream_number stream) {
  const bool may_drop = droppable_.erase(stream) > 0;
  if (may_drop && unreported_drops_ > 0) {  // Report drops at the end of the stream.
    add_drop_notice(stream);
    work_.notify();
  }
  origins_.erase(stream);
  followed_.erase(stream);
  not_admitted_.erase(stream);
  batcher_.close(stream);
}

void agent_sink::forget(std::string_view source) {
  batcher_.forget(source);
  if (const auto known = states_.find(source); known != states_.end()) states_.erase(known);
  work_.notify();
}

std::uint64_t agent_sink::now_ms() const {
  return by_ingesters_clock(static_cast<std::uint64_t>(unix_ms(env_.clock.now())));
}

// Until the offset is measured again, a jump of the local clock toward the ingesters' clock reduces
// the offset. Other jumps are ignored, because both clocks may have jumped, as on a shared machine.
std::int64_t agent_sink::clock_offset_ms() const {
  const std::int64_t rest = measured_offset_ms_ - own_steps_.total() / std::chrono::milliseconds(1);
  const bool closer = std::abs(rest) < std::abs(measured_offset_ms_);
  const std::int64_t offset = closer ? rest : measured_offset_ms_;
  return std::abs(offset) < clock_error_min_ms ? 0 : offset;
}

std::uint64_t agent_sink::by_ingesters_clock(std::uint64_t own_ms) const {
  const std::int64_t theirs = static_cast<std::int64_t>(own_ms) + clock_offset_ms();
  return static_cast<std::uint64_t>(std::max<std::int64_t>(theirs, 0));
}

// Uses the `source` label, because the spool stores nothing else about a stream's source.
bool agent_sink::is_followed_file(const labels_ptr& labels) const {
  const std::string* const source = labels->find(source_label);
  return how_.follows_files && source != nullptr && source->starts_with('/');
}

// Ignores small backward jumps of the clock, so that lines stay in order. Followed files get no
// lower bound, because their old lines must not get the current time (see old_dates_in()).
dates agent_sink::today(input::stream_number of) {
  const std::uint64_t now = now_ms();
  const bool a_little = now < last_ms_ && last_ms_ - now < clock_back_max_ms;
  if (!a_little) last_ms_ = now;
  if (followed_.contains(of)) return {last_ms_, 0};
  const std::string& own = batcher_.topic_of(of);
  const std::string& topic = own.empty() && !plain_topics_.dynamic ? plain_topics_.topic : own;
  return {last_ms_, kept_dates_.for_sending(topic, now, false).since};
}

void agent_sink::set_clock(std::uint64_t ingester_ms, std::uint64_t since_ms) {
  measured_offset_ms_ = static_cast<std::int64_t>(ingester_ms) - unix_ms(env_.clock.now());
  own_steps_.reset();
  kept_dates_.set_since(since_ms);
  met_ingester_ = true;
  room_.notify();
}

void agent_sink::learn_kept_times(const session::welcome& said) {
  kept_dates_.learn(said);
  room_.notify();
}

void agent_sink::set_plain_topics(plain_topics how) {
  plain_topics_ = how;
  batcher_.set_plain_topics(std::move(how));
}

env::awaitable<input::date_limits> agent_sink::limits_for(std::string topic) {
  if (!limits_awaited_until_) limits_awaited_until_ = env_.clock.boot() + limits_wait;
  while (!kept_dates_.known() && env_.clock.boot() < *limits_awaited_until_) {
    (void)co_await room_.wait_for(*limits_awaited_until_ - env_.clock.boot());
    const auto stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  if (topic.empty() && !plain_topics_.dynamic) topic = plain_topics_.topic;
  co_return kept_dates_.for_reading(topic, now_ms());
}

old_datings agent_sink::old_dates_in(const spooled_block& block,
                                     std::uint64_t refused_before) const {
  // An ingester refuses such a block, and its refusal also corrects the agent's clock.
  const bool awaits_refusal =
      refused_before == 0 && !block.again && block.oldest_ms < kept_dates_.since();
  old_datings all;
  for (const sent_stream_ptr& s : block.streams) {
    old_dating how = kept_dates_.for_sending(s->topic, now_ms(), block.again);
    if (!is_followed_file(s->labels)) {
      if (awaits_refusal) continue;
      how.to = now_ms();
    }
    // Unless the block was refused, an ingester may have it, so its timestamps may change only
    // after that duplicate has expired (rule K5).
    if (refused_before == 0 && !may_restamp(block, how.since, duration::zero())) continue;
    how.since = std::max(how.since, refused_before);
    if (block.oldest_ms < how.since && how.to >= how.since) all.emplace(s->id, how);
  }
  return all;
}

void agent_sink::set_line_bytes_max(std::uint64_t bytes) {
  const auto most = static_cast<std::uint64_t>(line_bytes_max_highest);
  line_bytes_max_ = std::clamp<std::uint64_t>(bytes, line_bytes_max_lowest, most);
}

agent_sink::measure agent_sink::measure_pieces(std::span<const input::piece> pieces) const {
  measure m;
  for (const input::piece& p : pieces) {
    m.bytes += p.text.size() + (p.lines == 0 ? 1 : 0);
    m.records += std::max<std::uint64_t>(p.lines, 1);
    if (p.ms != 0 && (m.oldest_ms == 0 || p.ms < m.oldest_ms)) m.oldest_ms = p.ms;
  }
  m.old = m.oldest_ms != 0 && m.oldest_ms + batcher::old_ms < now_ms();
  return m;
}

std::uint64_t agent_sink::room() const {
  if (!disk_error_.empty() || (how_.answered && !how_.answered())) return 0;
  const std::uint64_t used = spool_.bytes() + batcher_.bytes();
  return how_.spool_bytes - std::min(how_.spool_bytes, used);
}

// Old lines are acknowledged more slowly, so they may fill only half of the spool.
bool agent_sink::has_room(bool old) const {
  // A small spool allows less unwritten text, because that text can exceed the spool's size limits.
  const std::uint64_t unwritten_max =
      std::clamp<std::uint64_t>(how_.spool_bytes / 8, add_bytes_max, unwritten_bytes_max);
  if (batcher_.bytes() >= unwritten_max) return false;
  if (old && spool_.old_bytes() >= how_.spool_bytes / 2) return false;
  return spool_.bytes() < how_.spool_bytes;
}

std::string agent_sink::pause_note() const {
  if (spool_.bytes() >= how_.spool_bytes) {
    return std::string("the spool is full (-spool.size), so reading is paused") +
           (how_.on_full == full_policy::block ? "" : " or lines are dropped (-on-full)") +
           " until queued lines are delivered";
  }
  if (spool_.old_bytes() < how_.spool_bytes / 2) return "";
  return "the half of the spool that old lines may use is full (-spool.size), so reading them is "
         "paused until queued lines are delivered";
}

// Drops a block for `-on-full drop-oldest`. Returns false if no block may be dropped.
bool agent_sink::make_room() {
  const auto number = out_.droppable();
  if (number) unreported_drops_ += drop(*number);
  return number.has_value();
}

// Drops the block and returns its number of records.
std::uint64_t agent_sink::drop(std::uint64_t number) {
  const std::uint64_t records = spool_.find(number)->records;
  loss::report(env_, "spool_full", lines_of(*spool_.find(number)));
  dropped_ += records;
  metrics_.dropped.add(static_cast<double>(records));
  spool_.done(number);
  out_.settled(number);
  return records;
}

void agent_sink::discard_damaged(const spooled_block& block, std::string reason) {
  loss::event lost = lines_of(block);
  lost.subject = spool_.directory();
  lost.values["reason"] = std::move(reason);
  loss::report(env_, "spool_damaged", std::move(lost));
  has_unsaved_damage_ = true;
  metrics_.dropped.add(block.records);
  spool_.done(block.number);
  out_.settled(block.number);
  sendable_.notify();
  notify();
}

// The loss log uses this machine's clock, but blocks use the ingesters' clock.
loss::event agent_sink::lines_of(const spooled_block& block) const {
  const std::string* const topic = only_topic_of(block);
  return {.lines = block.records,
          .topic = topic != nullptr ? *topic : "",
          .from = from_unix_ms(static_cast<std::int64_t>(block.oldest_ms) - clock_offset_ms())};
}

env::awaitable<result<input::mark>> agent_sink::add(input::stream_number to,
                                                    std::span<const input::piece> pieces,
                                                    input::position after) {
  const filtered_chunks changed(how_.filter.get(), pieces);
  pieces = changed.all();
  if (how_.filter && how_.filter->take_depth_warning())
    loss::report(env_, "mask_depth_exceeded", {});
  const measure m = measure_pieces(pieces);
  if (m.bytes > add_bytes_max + 1 && pieces.size() > 1) {
    co_return fail(errc::invalid, "too much text in one write to the spool");
  }
  if (!pieces.empty() && not_admitted_.contains(to)) {
    CO_TRY(co_await until_admitted(to));
  }
  const bool may_drop = droppable_.contains(to);
  // Agents that share a source must agree on timestamps and topics, so wait for an ingester.
  const bool ask = !pieces.empty() && batcher_.has_identity(to);
  while (ask && !met_ingester_) {
    co_await room_.wait();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  if (waits_for_refused(to, pieces)) {
    CO_TRY(co_await until_room_aside(to, pieces));
  }
  while (!pieces.empty() && !has_room(m.old)) {
    const bool full = spool_.bytes() >= how_.spool_bytes;
    if (full && may_drop && how_.on_full == full_policy::drop_newest) {
      loss::report(env_, "spool_full", {.lines = m.records, .topic = batcher_.topic_of(to)});
      dropped_ += m.records;
      unreported_drops_ += m.records;
      metrics_.dropped.add(static_cast<double>(m.records));
      co_return mark_;
    }
    if (full && may_drop && how_.on_full == full_policy::drop_oldest && make_room()) continue;
    co_await room_.wait();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  if (!pieces.empty() && !batcher_.knows(to)) {
    co_return fail(errc::invalid, "the stream is not open");
  }
  const bool was_empty = batcher_.empty();
  if (may_drop && unreported_drops_ > 0) add_drop_notice(to);
  if (!pieces.empty() && how_.prefix.empty()) put(to, pieces, m);
  if (!how_.prefix.empty()) put_with_prefix(to, pieces);
  if (!after.source.empty()) {
    batcher_.note(after.source, after.state);
    states_.insert_or_assign(std::move(after.source), std::move(after.state));
  }
  if (was_empty || batcher_.full()) work_.notify();
  co_return ++mark_;
}

void agent_sink::add_drop_notice(input::stream_number to) {
  const std::string says = "oklog forward: " + std::to_string(unreported_drops_) +
                           " lines are missing here: they were dropped because the spool was full";
  batcher_.begin(to, says.size() + 1, 0, today(to));
  batcher_.add_record(says, 0, false);
  ++added_;
  unreported_drops_ = 0;
}

void agent_sink::put(input::stream_number to, std::span<const input::piece> pieces,
                     const measure& m) {
  if (pieces.size() == 1 && pieces.front().text.size() > record_bytes_max) {
    put_long_record(to, pieces.front());
    return;
  }
  batcher_.begin(to, m.bytes, m.oldest_ms, today(to));
  added_ += m.records;
  for (const input::piece& p : pieces) {
    if (p.lines > 0) {
      batcher_.add_lines(p.text, p.lines, p.ms, p.number);
    } else {
      batcher_.add_record(p.text, p.ms, p.continuation, p.number);
    }
  }
}

// Splits the input to fit into blocks. This never suspends, so all parts go into one spool write.
void agent_sink::put_with_prefix(input::stream_number to, std::span<const input::piece> pieces) {
  std::string text;
  for (input::piece part : pieces) {
    std::string_view rest = part.text;
    const bool of_lines = part.lines > 0;
    do {
      text.clear();
      part.lines = 0;
      while (of_lines && !rest.empty() && text.size() < add_bytes_max) {
        const std::size_t size = line_size(rest.data(), rest.size()) + 1;
        text.append(how_.prefix).append(rest.substr(0, size));
        rest.remove_prefix(size);
        ++part.lines;
      }
      if (!of_lines) text.append(part.continuation ? "" : how_.prefix).append(rest);
      part.text = text;
      const std::span<const input::piece> one(&part, 1);
      put(to, one, measure_pieces(one));
      part.number += part.lines;
    } while (of_lines && !rest.empty());
  }
}

// Splits a record that is larger than a block into continuation records, as an ingester does.
void agent_sink::put_long_record(input::stream_number to, const input::piece& p) {
  std::string_view rest = p.text;
  ++added_;
  const input::stream_number parts = batcher_.open_parts(to, p.number);
  std::uint64_t part_number = 0;
  for (bool continuation = p.continuation; !rest.empty(); continuation = true) {
    const std::string_view part = rest.substr(0, record_bytes_max);
    batcher_.begin(parts, part.size() + 1, p.ms, today(to));
    batcher_.add_record(part, p.ms, continuation, part_number++);
    rest.remove_prefix(part.size());
  }
  if (parts != to) batcher_.close(parts);
  const labels_ptr& labels = origins_.at(to).labels;
  const std::string* source = labels ? labels->find(source_label) : nullptr;
  loss::report(env_, "input_line_split", {source ? *source : "an input", 1, batcher_.topic_of(to)});
}

env::awaitable<result<std::uint64_t>> agent_sink::kept_since_ms() {
  while (!met_ingester_) {
    co_await room_.wait();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  co_return kept_dates_.since();
}

env::awaitable<result<>> agent_sink::until_safe(input::mark wanted) {
  while (out_.safe() < wanted) {
    co_await room_.wait();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  co_return result<>{};
}

env::awaitable<result<>> agent_sink::until_kept(input::mark wanted) {
  while (kept_ < wanted) {
    co_await room_.wait();
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the agent is stopping");
  }
  co_return result<>{};
}

void agent_sink::finish() {
  finishing_ = true;
  work_.notify();
}

env::awaitable<void> agent_sink::write_blocks() {
  while (true) {
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (batcher_.empty() && replacements_.empty()) {
      if (!spool_.has_notes()) {
        co_await work_.wait();
        continue;
      }
      const bool more = co_await work_.wait_for(note_after);
      gathered notes_alone;
      if (!more) co_await write(std::move(notes_alone));
      continue;
    }
    const boot_time until = env_.clock.boot() + batching_time;
    while (!finishing_ && !batcher_.full() && env_.clock.boot() < until) {
      const bool told = co_await work_.wait_for(until - env_.clock.boot());
      if (!told) break;
    }
    gathered what = batcher_.take();
    for (open_block& b : replacements_) what.blocks.push_back(std::move(b));
    replacements_.clear();
    co_await write(std::move(what));
  }
}

env::awaitable<void> agent_sink::write(gathered what) {
  writing_ = true;
  const std::uint64_t mark = mark_;
  const std::uint64_t records = added_;
  std::vector<std::vector<std::uint64_t>> replaced;
  for (const open_block& b : what.blocks) replaced.push_back(b.replaces);
  const std::unique_ptr<spool_write> job = spool_.begin_write(std::move(what));
  room_.notify();  // The batcher is empty again.
  const std::uint64_t redated = batcher_.redated() - redated_;
  redated_ += redated;
  metrics_.redated.add(static_cast<double>(redated));
  if (redated > 0) loss::report(env_, "agent_redated", {.lines = redated});
  // Save new losses before the positions that skip their lines, or a crash would hide them.
  auto saving = std::exchange(has_unsaved_damage_, false) ? &loss::log::flush : &loss::log::tick;
  co_await (env_.losses->*saving)();
  while (true) {
    const auto run = [&] { job->run(); };
    co_await env::offload(env_.loop, run);
    const auto numbers = spool_.end_write(*job);
    if (numbers) {
      if (!disk_error_.empty()) env_.log.info("the spool is writable again");
      disk_error_.clear();
      unwritable_.end();
      written_ = records;
      take_written(*numbers, replaced, mark);
      break;
    }
    if (disk_error_ != numbers.error().what) {
      disk_error_ = numbers.error().what;
      unwritable_.begin({.values = {{"reason", disk_error_}}});
      env_.log.error("cannot write to the spool, so inputs are paused until it is writable again",
                     {{"err", disk_error_}});
    }
    co_await env_.loop.sleep(disk_pause);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) break;
    spool_.begin_again(*job);
  }
  writing_ = false;
}

void agent_sink::take_written(const std::vector<std::uint64_t>& numbers,
                              const std::vector<std::vector<std::uint64_t>>& replaced,
                              std::uint64_t mark) {
  std::vector<std::uint64_t> fresh;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (replaced[i].empty()) {
      fresh.push_back(numbers[i]);
    } else if (i > 0 && replaced[i] == replaced[i - 1]) {
      out_.add_beside(numbers[i], numbers[i - 1]);
    } else {
      out_.add_instead(numbers[i], replaced[i].front());
    }
  }
  out_.add(mark, fresh, env_.clock.boot());
  kept_ = std::max(kept_, mark);
  sendable_.notify();
  room_.notify();
}

env::awaitable<result<>> agent_sink::split_block(spooled_block block) {
  const auto work = [&]() -> result<std::vector<open_block>> {
    TRY_LET(const auto data, spool_.load(block));
    return split_by_topic(block, *data);
  };
  CO_TRY_LET(auto parts, co_await env::offload(env_.loop, work));
  for (open_block& part : parts) replacements_.push_back(std::move(part));
  work_.notify();
  co_return result<>{};
}

env::awaitable<void> agent_sink::redate_block(std::uint64_t number, std::uint64_t now_ms,
                                              std::uint64_t since_ms) {
  const spooled_block* found = spool_.find(number);
  if (found == nullptr) co_return;
  const spooled_block block = *found;
  if (block.redated > 0) {
    const duration pause = redate_pauses.after(block.redated);
    env_.log.warn(
        "an ingester refused the timestamps of some lines, although they had already been "
        "corrected to match its clock. Check the ingester's clock",
        {{"lines", block.records}, {"tries", block.redated}});
    co_await env_.loop.sleep(pause);
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    now_ms += static_cast<std::uint64_t>(pause / std::chrono::milliseconds(1));
  }
  prng random = env_.random.fork();
  const dates when{now_ms, since_ms};
  const old_datings old = old_dates_in(block, since_ms);
  const auto work = [&]() -> result<open_block> {
    TRY_LET(const auto data, spool_.load(block));
    return restamp(*data, block.streams, when, random, old);
  };
  auto fresh = co_await env::offload(env_.loop, work);
  if (!fresh) {
    env_.log.error("cannot read a block whose timestamps were refused. The agent will retry",
                   {{"err", fresh.error().what}});
    co_await env_.loop.sleep(disk_pause);
    out_.unanswered(number);
    sendable_.notify();
    co_return;
  }
  fresh->replaces = {number};
  fresh->redated = block.redated + 1;
  fresh->may_drop = block.may_drop;
  fresh->old = block.old;
  fresh->again = fresh->again && block.again;
  metrics_.redated.add(block.records);
  loss::event changed{.topic = lines_of(block).topic};
  fresh->records.for_each([&](const record_view& r) {
    const auto has_it = [&r](const sent_stream_ptr& s) { return s->id == r.id.stream(); };
    changed.lines += std::ranges::none_of(block.streams, has_it) ? 1 : 0;
  });
  if (block.redated == 0 && changed.lines > 0) loss::report(env_, "agent_redated", changed);
  replacements_.push_back(std::move(*fresh));
  work_.notify();
}

}  // namespace oklog::node
