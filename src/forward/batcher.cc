#include "oklog/forward/batcher.h"

#include <algorithm>
#include <utility>

#include "oklog/base/assert.h"
#include "oklog/base/hash.h"
#include "oklog/record/given_stream.h"

namespace oklog {
namespace {

constexpr std::uint64_t minute_ms = 60'000;
constexpr std::uint64_t hour_ms = 60 * minute_ms;

// Sequence numbers start at 1.
std::uint64_t turn_of(std::uint64_t number) {
  return number / ulid::seq_max;
}
std::uint64_t sequence_of(std::uint64_t number) {
  return number % ulid::seq_max + 1;
}

}  // namespace

std::uint64_t batcher::open(std::string topic, labels_ptr labels, bool may_drop,
                            std::string identity, std::string order_group) {
  stream s;
  s.topic = std::move(topic);
  s.labels = labels ? std::move(labels) : std::make_shared<const label_set>();
  s.may_drop = may_drop;
  s.identity = std::move(identity);
  s.order_group = std::move(order_group);
  streams_.emplace(++last_stream_, std::move(s));
  return last_stream_;
}

std::uint64_t batcher::open_parts(std::uint64_t stream, std::uint64_t number) {
  const auto found = streams_.find(stream);
  ASSERT(found != streams_.end(), "a record of a stream that is not open");
  const auto& of = found->second;
  if (of.identity.empty()) return stream;
  return open(of.topic, of.labels, of.may_drop, of.identity + "#" + std::to_string(number));
}

void batcher::relabel(std::uint64_t stream, std::string topic, labels_ptr labels) {
  auto& of = streams_.at(stream);
  of.topic = std::move(topic);
  of.labels = std::move(labels);
  of.by_topic.clear();
}

bool batcher::has_identity(std::uint64_t stream) const {
  const auto found = streams_.find(stream);
  return found != streams_.end() && !found->second.identity.empty();
}

void batcher::begin(std::uint64_t stream, std::size_t bytes, std::uint64_t oldest_ms,
                    const dates& when) {
  const auto found = streams_.find(stream);
  ASSERT(found != streams_.end(), "lines of a stream that is not open");
  to_ = &found->second;
  when_ = when;
  if (to_->identity.empty() && when.now < to_->newest_ms) {
    to_->by_topic.clear();
    to_->newest_ms = 0;
  }
  const bool old = oldest_ms != 0 && oldest_ms + old_ms < when.now && oldest_ms >= when.since;
  kind_ = (old ? 1U : 0U) + (to_->may_drop ? 2U : 0U);
  kind& k = kinds_[kind_];
  const batch& records = k.block.records;
  const bool fits = records.bytes() + bytes <= block_bytes_max && !records.full();
  if (!records.empty() && !fits) put_away(k);
  if (records.empty()) {
    k.serial = ++last_serial_;
    k.block.may_drop = to_->may_drop;
    k.block.old = old;
  }
}

void batcher::put_away(kind& k) {
  open_block next;
  next.records.reserve_like(k.block.records);
  full_.push_back(std::exchange(k.block, std::move(next)));
  k.above.clear();
  k.serial = ++last_serial_;
  k.block.may_drop = full_.back().may_drop;
  k.block.old = full_.back().old;
}

// For a source with an identity, all agents must compute the same ID, regardless of their version.
std::uint64_t batcher::stream_id(std::string_view topic, std::uint64_t turn) {
  if (to_->identity.empty()) return random_.next() & ulid::stream_max;
  if (const auto given = given_stream(to_->identity)) return *given & ulid::stream_max;
  std::string all;
  const auto add = [&all](std::string_view part) {
    all += std::to_string(part.size()) + ":";
    all += part;
  };
  add(to_->identity);
  add(topic);
  for (const label& l : to_->labels->all()) {
    add(l.name);
    add(l.value);
  }
  return xxh3_64(all, turn) & ulid::stream_max;
}

batcher::minted& batcher::mint(std::string_view topic, std::uint64_t number) {
  auto found = to_->by_topic.find(topic);
  if (found == to_->by_topic.end()) {
    found = to_->by_topic.emplace(std::string(topic), minted{}).first;
  }
  minted& m = found->second;
  const std::uint64_t turn = to_->identity.empty() ? 0 : turn_of(number);
  if (!m.facts || m.turn != turn) {
    m = {};
    m.turn = turn;
    m.facts = std::make_shared<const sent_stream>(
        sent_stream{stream_id(topic, turn), std::string(topic), to_->labels});
  }
  kind& k = kinds_[kind_];
  const bool known = !to_->identity.empty() && take_number(k, m.facts->id, number);
  if (m.listed[kind_] != k.serial) {
    m.listed[kind_] = k.serial;
    if (!known) k.block.streams.push_back(m.facts);
  }
  return m;
}

// Starts a new block if the record is being read again. Returns true if the block already lists the
// stream, possibly from before its source was closed and reopened.
bool batcher::take_number(kind& k, std::uint64_t stream, std::uint64_t number) {
  const std::uint64_t sequence = sequence_of(number);
  const auto before = k.above.find(stream);
  if (before != k.above.end() && sequence < before->second) put_away(k);
  return !k.above.insert_or_assign(stream, sequence + 1).second;
}

std::uint64_t batcher::take_ids(minted& of, std::uint32_t count, std::uint64_t number) {
  if (!to_->identity.empty()) return sequence_of(number);
  ASSERT(of.next_seq <= ulid::seq_max - count, "a stream without an end");
  return std::exchange(of.next_seq, of.next_seq + count);
}

std::uint64_t batcher::date(std::uint64_t ms, std::uint32_t records) {
  const std::uint64_t given = valid_date(ms, records);
  to_->newest_ms = std::max(to_->newest_ms, given);
  return given;
}

// Records within a millisecond sort by stream ID. If a record would sort before the previous record
// of its group, it is moved to the first millisecond that restores the order. All other records
// keep their IDs.
ulid batcher::in_order(ulid id) {
  constexpr std::uint64_t shift_max_ms = 1000;
  constexpr std::size_t groups_max = 10'000;
  if (last_of_group_.size() >= groups_max) last_of_group_.clear();
  ulid& last = last_of_group_[to_->order_group];
  // If the sequence number has decreased, the source is being read again, so keep the ID.
  if (id < last && id.seq() > last.seq() && last.ms() - id.ms() <= shift_max_ms) {
    const std::uint64_t ms = last.ms() + (id.stream() < last.stream() ? 1 : 0);
    id = ulid::make(std::min(ms, id.ms() + shift_max_ms), id.stream(), id.seq());
  }
  last = id;
  return id;
}

std::uint64_t batcher::valid_date(std::uint64_t ms, std::uint32_t records) {
  const bool named = !to_->identity.empty();
  if (ms == 0 && !named) return when_.now;
  // An agent that reads the same record a little later must choose the same timestamp.
  const bool in_range = ms >= when_.since && ms <= when_.now + (named ? minute_ms : 0);
  // Timestamps up to a second in the future are not counted, because clocks often differ that much.
  const bool worth_saying = ms < when_.since || ms > when_.now + 1000;
  if (in_range) return ms;
  if (worth_saying) redated_ += records;
  if (!named) return when_.now;
  const std::uint64_t step = ms > when_.now ? minute_ms : hour_ms;
  return std::max(when_.since, when_.now - when_.now % step);
}

// Removes the first word if it is a topic name, as an ingester does for plain lines.
std::string_view batcher::choose_topic(std::string_view& text, bool continuation) {
  if (!to_->topic.empty()) return to_->topic;
  if (!plain_.dynamic) return plain_.topic;
  if (continuation && !to_->last_topic.empty()) return to_->last_topic;
  const topic_split split = split_topic(text);
  const bool room = to_->by_topic.size() < topics_max || to_->by_topic.contains(split.topic);
  const bool named = !split.topic.empty() && room;
  if (named) text = split.rest;
  to_->last_topic = named ? split.topic : std::string_view(plain_.topic);
  return to_->last_topic;
}

void batcher::add_lines(std::string_view lines, std::uint32_t count, std::uint64_t ms,
                        std::uint64_t number) {
  const bool by_line = to_->topic.empty() && plain_.dynamic;
  if (by_line || !to_->identity.empty()) {
    while (!lines.empty()) {
      const std::size_t size = line_size(lines.data(), lines.size());
      add_record(lines.substr(0, size), ms, false, number++);
      lines.remove_prefix(size + 1);
    }
    return;
  }
  minted& m = mint(choose_topic(lines, false), 0);
  batch& records = kinds_[kind_].block.records;
  const std::uint32_t topic = records.topic_index(m.facts->topic);
  records.add_lines(date(ms, count), m.facts->id, take_ids(m, count, 0), topic, lines, count);
  bytes_ += lines.size();
  if (records.full()) put_away(kinds_[kind_]);
}

void batcher::add_record(std::string_view text, std::uint64_t ms, bool continuation,
                         std::uint64_t number) {
  minted& m = mint(choose_topic(text, continuation), number);
  batch& records = kinds_[kind_].block.records;
  const std::uint32_t topic = records.topic_index(m.facts->topic);
  ulid id = ulid::make(date(ms, 1), m.facts->id, take_ids(m, 1, number));
  if (!to_->order_group.empty() && id.ms() == ms) id = in_order(id);
  records.add(id, topic, text, continuation);
  bytes_ += text.size() + 1;
}

void batcher::note(std::string_view source, std::string_view state) {
  positions_.insert_or_assign(std::string(source), std::string(state));
}

void batcher::forget(std::string_view source) {
  positions_.insert_or_assign(std::string(source), std::nullopt);
}

gathered batcher::take() {
  for (kind& k : kinds_) {
    if (!k.block.records.empty()) put_away(k);
  }
  bytes_ = 0;
  to_ = nullptr;
  return {std::exchange(full_, {}), std::exchange(positions_, {})};
}

}  // namespace oklog
