#include "oklog/query/series_counts.h"

#include <algorithm>

#include "oklog/base/hash.h"
#include "query/counts/packed_counts.h"

namespace oklog {

namespace {

// Flags for the data that a replica of a record lacks. A replica that lacks both sorts last.
constexpr std::uint8_t lacks_added_part = 1;
constexpr std::uint8_t lacks_labels = 2;

enum class stand_in_kind : std::uint8_t { no_sample, sample, failure, long_key };

constexpr unsigned samples_between_charges = 256;

stand_in_kind kind_of_sample(const std::optional<series_sample>& sample) {
  if (!sample) return stand_in_kind::no_sample;
  if (sample->key.size() > series_key_bytes_max) return stand_in_kind::long_key;
  return sample->fails ? stand_in_kind::failure : stand_in_kind::sample;
}

}  // namespace

series_counts::series_counts(std::shared_ptr<const series_question> question,
                             std::shared_ptr<table_memory> memory)
    : question_(std::move(question)),
      memory_(std::move(memory)),
      spans_(question_->axis()),
      table_(question_->needs()) {}

series_counts::~series_counts() {
  if (memory_) memory_->recharge(charged_, 0);
}

series_sampler& series_counts::sampler() {
  if (!sampler_) sampler_ = question_->make_sampler();
  return *sampler_;
}

void series_counts::add(const record_view& r, std::optional<line_level> level) {
  const std::uint32_t span = spans_.span_of(r.id);
  if (span == interval_cursor::no_span) return;
  const std::optional<series_sample> sample = sampler().sample_of(r, level);
  if (sample) add_sample(*sample, r.id, span, r.labels != nullptr);
}

void series_counts::add_sample(const series_sample& sample, const ulid& id, std::uint32_t span,
                               bool labelled) {
  if (sample.key.size() > series_key_bytes_max) refuse(series_refusal::long_key);
  if (refusal_ != series_refusal::none) return;
  unlabelled_ = unlabelled_ || !labelled;
  const std::int64_t time_ns = question_->time_ns(id);
  if (sample.fails) return table_.add_failure(time_ns, sample.key);
  table_.add(table_.series_of(sample.key), span, time_ns, sample.value);
  if (++uncharged_samples_ == samples_between_charges) charge();
}

void series_counts::add_samples(const sample_batch& batch) {
  // A series is created only when it gets a sample, because each one counts against the limits.
  std::vector<std::optional<std::uint32_t>> series(batch.keys.size());
  const auto series_of = [&](std::uint32_t key) {
    if (!series[key]) series[key] = table_.series_of(batch.keys[key]);
    return *series[key];
  };
  for (const auto& s : batch.samples) table_.add(series_of(s.key), s.span, s.time_ns, s.value);
  for (const auto& c : batch.counts) table_.add_lines(series_of(c.key), c.span, c.lines);
  unlabelled_ = unlabelled_ || batch.unlabelled;
  for (const sample_batch::line& line : batch.lines) add(line.record, line.level);
  charge();
}

std::string_view series_counts::stand_in(const record_view& r) {
  std::optional<series_sample> sample;
  if (spans_.span_of(r.id) != interval_cursor::no_span) sample = sampler().sample_of(r, {});
  const stand_in_kind kind = kind_of_sample(sample);
  stand_in_.clear();
  put_int(stand_in_, xxh3_64(r.text));
  stand_in_ += static_cast<char>((r.labels == nullptr ? lacks_labels : 0) |
                                 (r.added.empty() ? lacks_added_part : 0));
  stand_in_ += static_cast<char>(kind);
  if (kind == stand_in_kind::sample || kind == stand_in_kind::failure) {
    pack_double(stand_in_, sample->value);
    stand_in_ += sample->key;
  }
  return stand_in_;
}

void series_counts::add_stand_in(const counted_line& line) {
  const record_view& r = line.record;
  const std::uint32_t span = spans_.span_of(r.id);
  if (span == interval_cursor::no_span || !is_new(r)) return;
  bytes_reader in(r.text);
  (void)in.take_int<std::uint64_t>();
  const auto lacks = in.take_int<std::uint8_t>();
  const auto kind = static_cast<stand_in_kind>(in.take_int<std::uint8_t>());
  if (kind == stand_in_kind::long_key) return refuse(series_refusal::long_key);
  if (kind != stand_in_kind::sample && kind != stand_in_kind::failure) return;
  const double value = unpack_double(in);
  const series_sample sample{in.take(in.left()), value, kind == stand_in_kind::failure};
  if (in.ok()) add_sample(sample, r.id, span, (lacks & lacks_labels) == 0);
}

// Returns false if another replica of the record has already been added.
bool series_counts::is_new(const record_view& r) {
  const std::pair now(r.id, bytes_reader(r.text).take_int<std::uint64_t>());
  if (std::exchange(last_, now) != now) last_topics_.clear();
  if (std::ranges::find(last_topics_, r.topic) != last_topics_.end()) return false;
  last_topics_.emplace_back(r.topic);
  return true;
}

void series_counts::merge(const aggregate& table) {
  const auto& other = static_cast<const series_counts&>(table);
  if (other.refusal_ != series_refusal::none) refuse(other.refusal_);
  if (refusal_ != series_refusal::none) return;
  unlabelled_ = unlabelled_ || other.unlabelled_;
  table_.add(other.table_);
  charge();
}

// Charges twice the table's size, to allow for spare vector capacity and for a sorted copy.
void series_counts::charge() {
  uncharged_samples_ = 0;
  if (!memory_) return;
  const std::size_t bytes = 2 * table_.bytes();
  const bool granted = memory_->recharge(std::exchange(charged_, bytes), bytes);
  if (!granted) refuse(series_refusal::no_memory);
}

void series_counts::refuse(series_refusal why) {
  refusal_ = std::max(refusal_, why);
  table_ = series_table(table_.needs());
  if (memory_) memory_->recharge(std::exchange(charged_, 0), 0);
}

bool series_counts::full() const {
  return refusal_ != series_refusal::none || table_.full() || table_.first_failure() ||
         (table_.dropped_series() && !question_->may_cut());
}

void series_counts::pack(std::string& out) const {
  put_varint(out, static_cast<std::uint64_t>(refusal_));
  put_varint(out, unlabelled_ ? 1 : 0);
  table_.pack(out);
}

bool series_counts::unpack(bytes_reader& in) {
  const std::uint64_t refusal = in.take_varint();
  const std::uint64_t unlabelled = in.take_varint();
  if (refusal > static_cast<std::uint64_t>(series_refusal::long_key) || unlabelled > 1)
    return false;
  if (!table_.unpack(in, question_->axis().spans())) return false;
  refusal_ = static_cast<series_refusal>(refusal);
  unlabelled_ = unlabelled == 1;
  charge();
  return true;
}

}  // namespace oklog
