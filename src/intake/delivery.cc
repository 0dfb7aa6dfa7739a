#include "oklog/intake/delivery.h"

#include <algorithm>
#include <utility>

#include "intake/timed_sequences.h"
#include "oklog/base/hash.h"

namespace oklog::intake {
namespace {

void append_part(std::string& to, std::string_view part) {
  to += std::to_string(part.size());
  to += ':';
  to += part;
}

}  // namespace

delivery::delivery(delivery_terms terms, std::string_view body)
    : terms_(std::move(terms)), body_(body) {}

void delivery::set_labels(std::vector<label> labels) {
  if (last_labels_ == labels) return;
  last_labels_ = labels;
  stream_ = open_stream(std::move(labels));
}

void delivery::go_on_in(std::uint32_t stream) {
  stream_ = stream;
  last_labels_.reset();
}

std::uint32_t delivery::open_stream(std::vector<label> labels) {
  std::vector<label> all = terms_.labels;
  std::move(labels.begin(), labels.end(), std::back_inserter(all));
  if (terms_.signature) {
    std::erase_if(all, [](const label& l) { return l.name == sender_label; });
    if (!terms_.signature->empty()) all.push_back({std::string(sender_label), *terms_.signature});
  }
  label_set set(std::move(all));
  const auto known = by_labels_.find(set);
  if (known != by_labels_.end()) return known->second;
  std::string name;
  append_part(name, terms_.sender);
  const std::size_t sender_size = name.size();
  append_part(name, terms_.topic);
  for (const label& l : set.all()) {
    append_part(name, l.name);
    append_part(name, l.value);
  }
  stream s;
  s.keyed = xxh3_64(name) & ulid::stream_max;
  s.any_sender = xxh3_64(std::string_view(name).substr(sender_size)) & ulid::stream_max;
  s.sequential = xxh3_64(name, terms_.salt) & ulid::stream_max;
  s.labels = std::make_shared<const label_set>(set);
  const auto n = static_cast<std::uint32_t>(streams_.size());
  streams_.push_back(std::move(s));
  by_labels_.emplace(std::move(set), n);
  return n;
}

std::uint64_t delivery::date(std::uint64_t ns) {
  if (ns == 0) return terms_.now_ms;
  const std::uint64_t ms = ns / ns_per_ms;
  if (ms >= terms_.since_ms && ms <= terms_.latest_ms) return ms;
  ++redated_;
  return terms_.now_ms;
}

void delivery::add(std::string_view text, std::uint64_t ns, std::string_view id,
                   const added_part& added) {
  ++entries_;
  if (text.ends_with('\n')) text.remove_suffix(1);
  if (!stream_) stream_ = open_stream({});
  added_part part = added;
  if (terms_.filter != nullptr) {
    const std::string_view changed = terms_.filter->apply(text, room_);
    part = filtered_part(*terms_.filter, text, added, changed);
    text = changed;
  }
  if (!part.empty()) added_.set(static_cast<std::uint32_t>(taken_.size()), part, text.size());
  if (taken_.empty()) text_.reserve(body_.size());  // most of a body is text
  entry e;
  e.begin = text_.size();
  e.size = text.size();
  e.ms = date(ns);
  e.ns = std::min<std::uint64_t>(ns, INT64_MAX);  // leaves room to count on
  e.stream = *stream_;
  if (!id.empty()) e.id = std::max<std::uint64_t>(1, xxh3_64(id) & ulid::seq_max);
  e.any_sender = id.size() == ulid::text_size && parse_ulid(id);
  fine_ = fine_ || ns % ns_per_second != 0;
  text_ += text;
  bytes_ += text.size();
  taken_.push_back(e);
}

void delivery::refuse(std::string why) {
  if (!too_many_faults()) faults_.push_back({entries_, std::move(why)});
  ++entries_;
}

// No key if equal requests may be different events.
std::optional<std::uint64_t> delivery::key() const {
  if (!key_.empty()) return xxh3_64(key_);
  if (entries_ < 2 || !fine_ || body_.empty()) return std::nullopt;
  return xxh3_64(body_);
}

std::uint32_t delivery::records_of(const entry& e) const {
  if (e.size <= terms_.line_bytes_max) return 1;
  return static_cast<std::uint32_t>((e.size - 1) / terms_.line_bytes_max + 1);
}

// Reserves a number for each record, and returns the first.
std::uint64_t delivery::take_numbers() const {
  std::uint64_t records = 0;
  for (const entry& e : taken_) records += records_of(e);
  const std::uint64_t before = terms_.numbered != nullptr ? terms_.numbered->fetch_add(records) : 0;
  return (std::uint64_t{1} << place_bits) + before;
}

// One for each entry; empty if they are simply numbered, from `number` on.
std::vector<std::uint64_t> delivery::fine_sequences(std::optional<std::uint64_t> keyed,
                                                    std::uint64_t number) const {
  if (!keeps_fine_times_) return {};
  if (!keyed) {
    const std::uint64_t fraction = taken_.front().ns % ns_per_ms;
    if (taken_.size() > 1 || fraction == 0) return {};
    return {number << place_bits | fraction};
  }
  std::vector<timed_entry> entries;
  entries.reserve(taken_.size());
  for (const entry& e : taken_) entries.push_back({e.ns, e.stream, records_of(e)});
  return timed_sequences(entries, *keyed);
}

void delivery::finish() {
  if (taken_.empty()) return;
  std::vector<batch>& out = records_;
  const std::optional<std::uint64_t> keyed = key();
  std::uint64_t next = keyed ? *keyed << place_bits : take_numbers();
  const std::vector<std::uint64_t> fine = fine_sequences(keyed, next);
  for (const entry& e : taken_) {
    const stream& from = streams_[e.stream];
    std::uint64_t id = e.id != 0 || keyed ? from.keyed : from.sequential;
    if (e.any_sender) id = from.any_sender;
    std::string_view text(text_.data() + e.begin, e.size);
    const auto index = static_cast<std::uint32_t>(&e - taken_.data());
    const added_part added = added_.of(index, e.size);
    std::uint64_t seq = e.id;
    if (e.id == 0) {
      seq = !fine.empty() && e.ms == e.ns / ns_per_ms ? fine[index] : next;
      next += records_of(e);
    }
    bool goes_on = false;
    do {  // an empty text is a record, too
      const std::string_view piece = text.substr(0, terms_.line_bytes_max);
      const added_part part =
          added.empty() ? added : part_in_piece(added, e.size - text.size(), piece.size(), e.size);
      text.remove_prefix(piece.size());
      record_view r;
      r.id = ulid::make(e.ms, id, seq++ & ulid::seq_max);
      r.text = piece;
      const bool full = out.empty() || out.back().full() || !out.back().has_room_for(r);
      if (full) {
        batch next_one;
        if (!out.empty()) next_one.reserve_like(out.back());
        out.push_back(std::move(next_one));
      }
      out.back().add(r.id, out.back().topic_index(terms_.topic), piece, goes_on, part);
      out.back().label(id, from.labels);
      goes_on = true;
    } while (!text.empty());
  }
  taken_ = {};
  added_ = {};
  text_ = {};
  body_ = {};
}

std::vector<batch> delivery::take_records() {
  finish();
  return std::move(records_);
}

}  // namespace oklog::intake
