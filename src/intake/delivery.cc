#include "oklog/intake/delivery.h"

#include <algorithm>
#include <utility>

#include "intake/replaced_ids.h"
#include "intake/timed_sequences.h"
#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "oklog/record/label_filter.h"
#include "oklog/record/pushed_labels.h"

namespace oklog::intake {
namespace {

constexpr std::size_t usual_identity_bytes = 256;

void append_part(std::string& to, std::string_view part) {
  to += std::to_string(part.size());
  to += ':';
  to += part;
}

// Lets one topic template work for both Loki and OpenTelemetry clients. {service_name} also matches
// service.name, and {namespace} also matches k8s.namespace.name.
bool label_stands_for(std::string_view name, const std::string& wanted) {
  const auto same = [](char a, char b) { return a == b || (a == '.' && b == '_'); };
  return std::ranges::equal(name, wanted, same) ||
         (name.starts_with("k8s.") && name == "k8s." + wanted + ".name");
}

// Containers and OpenTelemetry resources already have labels that name their service.
pushed_origin origin_in_tag(const label_set& labels) {
  const std::string* const tag = labels.find("tag");
  if (tag == nullptr || labels.find("container") != nullptr || has_otlp_labels(labels.all())) {
    return {};
  }
  return {*tag, *tag};
}

// Applies the masks that would apply to labels from the sender.
pushed_origin masked_origin(const text_filter* filter, const pushed_origin& origin) {
  if (filter == nullptr) return origin;
  std::vector<label> both{{std::string(source_label), origin.source},
                          {std::string(inferred_service_label), origin.service}};
  filter_labels(*filter, both);
  return {both[0].value, both[1].value};
}

}  // namespace

delivery::delivery(delivery_options terms, std::string_view body)
    : terms_(std::move(terms)), body_(body), first_arrival_ms_(terms_.now_ms) {}

void delivery::set_labels(std::vector<label> labels) {
  if (last_labels_ == labels) return;
  last_labels_ = labels;
  stream_ = open_stream(std::move(labels));
}

void delivery::go_on_in(std::uint32_t stream) {
  stream_ = stream;
  last_labels_.reset();
}

bool delivery::decides_topic(std::string_view label_name) const {
  const auto is_it = [&](const std::string& name) { return label_stands_for(label_name, name); };
  return terms_.topics && std::ranges::any_of(terms_.topics->label_names(), is_it);
}

std::string delivery::topic_of(const std::vector<label>& labels) const {
  if (!terms_.topics) return terms_.topic;
  std::vector<label> values;  // The last value wins, so alternative spellings go first.
  for (const std::string& name : terms_.topics->label_names()) {
    for (const bool exact_name : {false, true}) {
      for (const label& l : labels) {
        const bool meant = exact_name ? l.name == name : label_stands_for(l.name, name);
        if (meant && !l.value.empty()) values.push_back({name, l.value});
      }
    }
  }
  return values.empty() && !terms_.topic.empty() ? terms_.topic : terms_.topics->expand(values);
}

bool delivery::may_have_origin(std::uint64_t ns) const {
  return terms_.origins_since_ms && (ns == 0 || ns / ns_per_ms >= *terms_.origins_since_ms);
}

std::uint32_t delivery::open_stream(std::vector<label> labels, const pushed_origin& origin) {
  std::vector<label> all = std::move(labels);
  all.insert(all.begin(), terms_.labels.begin(), terms_.labels.end());
  if (terms_.signature) {
    std::erase_if(all, [](const label& l) { return l.name == sender_label; });
    if (!terms_.signature->empty()) all.push_back({std::string(sender_label), *terms_.signature});
  }
  if (!terms_.tenant.empty() && decides_topic(tenant_label)) {
    all.push_back({std::string(tenant_label), terms_.tenant});
  }
  stream s;
  s.topic = topic_of(all);
  if (terms_.filter != nullptr) filter_labels(*terms_.filter, all);
  label_set set(std::move(all));
  for (const std::string& cut : set.cut_names()) note_cut_label(cut);
  if (!origin.source.empty()) {
    set = with_origin(std::move(set), masked_origin(terms_.filter, origin));
    has_origin_streams_ = true;
  }
  std::string identity;
  identity.reserve(usual_identity_bytes);
  append_part(identity, terms_.sender);
  const std::size_t sender_size = identity.size();
  append_part(identity, s.topic);
  for (const label& l : set.all()) {
    append_part(identity, l.name);
    append_part(identity, l.value);
  }
  const auto n = static_cast<std::uint32_t>(streams_.size());
  const auto [known, is_new] = by_identity_.try_emplace(std::move(identity), n);
  if (!is_new) return known->second;
  const std::string_view name = known->first;
  s.keyed = xxh3_64(name) & ulid::stream_max;
  s.any_sender = xxh3_64(name.substr(sender_size)) & ulid::stream_max;
  s.sequential = xxh3_64(name, terms_.salt) & ulid::stream_max;
  s.since_ms = terms_.since_ms;
  if (terms_.topic_since_ms) s.since_ms = std::max(s.since_ms, terms_.topic_since_ms(s.topic));
  if (has_tag_origins_) set = with_origin(set, origin_in_tag(set));
  s.labels = std::make_shared<const label_set>(std::move(set));
  streams_.push_back(std::move(s));
  return n;
}

void delivery::note_cut_label(std::string_view name) {
  const bool is_new = std::ranges::find(cut_labels_, name) == cut_labels_.end();
  if (is_new && cut_labels_.size() < labels_max) cut_labels_.emplace_back(name);
}

std::uint64_t delivery::date(std::uint64_t ns) {
  if (ns == 0) return terms_.now_ms;
  const std::uint64_t ms = ns / ns_per_ms;
  if (ms >= streams_[*stream_].since_ms && ms <= terms_.latest_ms) return ms;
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
  if (taken_.empty()) text_.reserve(body_.size());  // Most of a body is text.
  entry e;
  e.begin = text_.size();
  e.size = text.size();
  if (e.size > terms_.line_bytes_max) ++split_;
  e.ms = date(ns);
  // Clamped so that later additions cannot overflow.
  e.ns = std::min<std::uint64_t>(ns, INT64_MAX);
  e.stream = *stream_;
  if (!id.empty()) e.id = std::max<std::uint64_t>(1, xxh3_64(id) & ulid::seq_max);
  e.any_sender = id.size() == ulid::text_size && parse_ulid(id);
  fine_ = fine_ || ns % ns_per_second != 0;
  varied_ = varied_ || (!taken_.empty() && e.ns != taken_.front().ns);
  text_ += text;
  bytes_ += text.size();
  stream& to = streams_[e.stream];
  ++to.entries;
  to.bytes += text.size();
  if (!e.is_replaced()) {
    to.newest_kept_ms = std::max(to.newest_kept_ms, e.ms);
  } else if (e.id == 0 && to.first_replaced_ns == 0) {
    to.first_replaced_ns = e.ns;
  }
  taken_.push_back(e);
}

void delivery::refuse(std::string why, std::uint64_t count) {
  if (too_many_faults()) faults_.pop_back();  // The last fault is the one that the status shows.
  faults_.push_back({entries_, std::move(why)});
  entries_ += count;
  refused_ += count;
}

withheld_entries delivery::keep_topics(const std::function<bool(std::string_view)>& wanted) {
  withheld_entries out;
  for (stream& s : streams_) {
    if (s.entries == 0 || wanted(s.topic)) continue;
    out.topic = s.topic;
    out.entries += std::exchange(s.entries, 0);
    bytes_ -= s.bytes;
  }
  withheld_ += out.entries;
  return out;
}

bool delivery::is_repeatable() const {
  return key() && std::ranges::none_of(taken_, &entry::is_replaced);
}

// If all timestamps in a body are equal and invalid, the sender's clock may have stopped. Identical
// bodies are then not necessarily retries.
bool delivery::has_repeatable_replacement(const entry& e) const {
  if (!e.is_replaced() || uses_exact_arrival_) return false;
  return e.id != 0 || !key_.empty() || (has_varied_fine_times() && !body_.empty());
}

std::optional<std::uint64_t> delivery::arrival_key() const {
  std::optional<std::uint64_t> hash;
  std::string facts;
  for (const entry& e : taken_) {
    if (!has_repeatable_replacement(e)) continue;
    if (!hash) hash = key().value_or(0);
    facts.clear();
    put_int(facts, e.any_sender ? streams_[e.stream].any_sender : streams_[e.stream].keyed);
    put_int(facts, e.ns);
    put_int(facts, e.id);
    hash = xxh3_64(facts, *hash);
  }
  return hash;
}

// Returns the key that identifies retries, or nullopt if identical requests may not be retries.
std::optional<std::uint64_t> delivery::key() const {
  if (!key_.empty()) return xxh3_64(key_);
  if (entries_ < 2 || !fine_ || body_.empty()) return std::nullopt;
  return xxh3_64(body_);
}

std::uint32_t delivery::records_of(const entry& e) const {
  if (e.size <= terms_.line_bytes_max) return 1;
  return static_cast<std::uint32_t>((e.size - 1) / terms_.line_bytes_max + 1);
}

std::uint64_t delivery::record_count() const {
  std::uint64_t records = 0;
  for (const entry& e : taken_) records += records_of(e);
  return records;
}

// Returns the first of the request's consecutive sequence numbers. A request without a key reserves
// them from the counter.
std::uint64_t delivery::first_sequence(std::optional<std::uint64_t> keyed) const {
  // The upper half of the sequence numbers leaves space for the later pieces.
  if (keyed && piece_offset_) return 1 + *keyed % (ulid::seq_max / 2) + *piece_offset_;
  // Fewer bits of the key are enough if the timestamps also tell requests apart. The IDs of these
  // requests must not change, because a retry may reach a node that runs another version.
  if (keyed && (has_varied_fine_times() || keeps_fine_times_)) return *keyed << place_bits;
  const std::uint64_t records = record_count();
  if (keyed) return 1 + *keyed % (ulid::seq_max - records);
  const std::uint64_t before = terms_.numbered != nullptr ? terms_.numbered->fetch_add(records) : 0;
  return (std::uint64_t{1} << place_bits) + before;
}

// Returns a sequence number per entry, or an empty vector if entries are numbered consecutively.
std::vector<std::uint64_t> delivery::fine_sequences(std::optional<std::uint64_t> keyed,
                                                    std::uint64_t number) const {
  if (!keeps_fine_times_ || !exact()) return {};
  if (!keyed) {
    const std::uint64_t fraction = taken_.front().ns % ns_per_ms;
    if (taken_.size() > 1 || fraction == 0) return {};
    // Put the upper bits in the third quarter of their range, which tells queries that the lower
    // bits are the sender's fraction of a millisecond (see query/tables/fine_time.h).
    constexpr std::uint64_t quarter = (std::uint64_t{1} << place_bits) / 4;
    return {(2 * quarter + number % quarter) << place_bits | fraction};
  }
  std::vector<timed_entry> entries;
  entries.reserve(taken_.size());
  for (const entry& e : taken_) entries.push_back({e.ns, e.stream, records_of(e)});
  return timed_sequences(entries, *keyed);
}

// REQUIRES: has_repeatable_replacement(e), and the earlier entries already have their IDs.
ulid delivery::take_replaced_id(const entry& e, std::uint64_t stream_id,
                                std::uint64_t request_key) {
  const auto timestamp = [this, &e](std::uint64_t newest_kept_ms) {
    // With a very short retention period, the start of the minute may already have expired.
    const std::uint64_t earliest = std::min(streams_[e.stream].since_ms, terms_.now_ms);
    return std::max(replacement_ms(first_arrival_ms_, newest_kept_ms), earliest);
  };
  if (e.id != 0) {
    return replaced_entry_id({timestamp(0), e.ns, e.ns % ns_per_second == 0, stream_id, e.id});
  }
  stream& of = streams_[e.stream];
  if (!of.next_replaced) {
    const std::uint64_t hash = request_key + piece_offset_.value_or(0);
    of.next_replaced = first_replaced_id(
        {timestamp(of.newest_kept_ms), of.first_replaced_ns, !fine_, stream_id, hash});
  }
  const ulid id = *of.next_replaced;
  of.next_replaced = ulid::make(id.ms(), id.stream(), id.seq() + records_of(e));
  return id;
}

void delivery::add_records(const entry& e, ulid first) {
  std::vector<batch>& out = records_;
  const stream& from = streams_[e.stream];
  std::string_view text(text_.data() + e.begin, e.size);
  const added_part added = added_.of(static_cast<std::uint32_t>(&e - taken_.data()), e.size);
  std::uint64_t seq = first.seq();
  bool goes_on = false;
  do {  // Empty text also produces a record.
    const std::string_view piece = text.substr(0, terms_.line_bytes_max);
    const added_part part =
        added.empty() ? added : part_in_piece(added, e.size - text.size(), piece.size(), e.size);
    text.remove_prefix(piece.size());
    record_view r;
    r.id = ulid::make(first.ms(), first.stream(), seq++);
    r.text = piece;
    const bool full = out.empty() || out.back().full() || !out.back().has_room_for(r);
    if (full) {
      batch next_one;
      if (!out.empty()) next_one.reserve_like(out.back());
      out.push_back(std::move(next_one));
    }
    out.back().add(r.id, out.back().topic_index(from.topic), piece, goes_on, part);
    out.back().label(from.topic, first.stream(), from.labels);
    goes_on = true;
  } while (!text.empty());
}

void delivery::finish() {
  if (taken_.empty()) return;
  const std::optional<std::uint64_t> keyed = key();
  std::uint64_t next = first_sequence(keyed);
  const std::vector<std::uint64_t> fine = fine_sequences(keyed, next);
  for (std::size_t i = 0; i < taken_.size(); ++i) {
    const entry& e = taken_[i];
    const stream& from = streams_[e.stream];
    std::uint64_t stream_id = e.id != 0 || keyed ? from.keyed : from.sequential;
    if (e.any_sender) stream_id = from.any_sender;
    std::uint64_t seq = e.id;
    if (e.id == 0) {
      seq = fine.empty() || e.is_replaced() ? next : fine[i];
      next += records_of(e);
    }
    if (from.entries == 0) continue;
    add_records(e, has_repeatable_replacement(e) ? take_replaced_id(e, stream_id, keyed.value_or(0))
                                                 : ulid::make(e.ms, stream_id, seq));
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
