#include "oklog/query/series_table.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>

#include "oklog/base/assert.h"
#include "oklog/base/hash.h"
#include "oklog/query/series_reader.h"
#include "query/counts/packed_counts.h"

namespace oklog {

namespace {

constexpr double no_sample_value = std::numeric_limits<double>::quiet_NaN();

// Normalizes -0 and NaN, so that it never matters which of two equal values is kept.
double canonical_sample(double value) {
  return std::isnan(value) ? no_sample_value : value + 0.0;
}

void pack_timed_value(std::string& out, timed_value sample) {
  put_varint(out, zigzag(sample.time_ns));
  pack_double(out, sample.value);
}

timed_value unpack_timed_value(bytes_reader& in) {
  const std::int64_t time_ns = unzigzag(in.take_varint());
  return {time_ns, canonical_sample(unpack_double(in))};
}

}  // namespace

std::optional<std::uint32_t> series_axis::span_of(std::int64_t ms) const {
  const auto end = std::ranges::upper_bound(edges, ms);
  if (end == edges.begin() || end == edges.end()) return std::nullopt;
  const auto span = static_cast<std::uint32_t>(end - edges.begin() - 1);
  return used[span] ? std::optional(span) : std::nullopt;
}

bool operator<(const timed_value& a, const timed_value& b) {
  if (a.time_ns != b.time_ns) return a.time_ns < b.time_ns;
  return a.value < b.value || (std::isnan(a.value) && !std::isnan(b.value));
}

series_table::series_table(cell_needs needs, table_limits limits)
    : needs_(needs), limits_(limits), keeps_values_(!needs.only_counts()) {
  ASSERT(needs.samples || !needs.times, "times are kept only with their samples");
}

// --- series and cells

std::uint32_t series_table::series_of(std::string_view key) {
  if (const std::optional<std::uint32_t> known = keys_.find(key)) return *known;
  if (full() || !admit(key)) return no_series;
  const std::uint32_t series = keys_.add(key);
  recent_.emplace_back();
  check_limits();
  return full() ? no_series : series;
}

// A series that is displaced by a later one keeps its number and cells, but is no longer read. Few
// series are displaced, because the hashes are random.
bool series_table::admit(std::string_view key) {
  if (needs_.series_kept == 0) return true;
  const std::uint64_t hash = xxh3_64(key);
  if (kept_hashes_.size() == needs_.series_kept) {
    dropped_ = true;
    if (hash > kept_hashes_.front()) return false;
    std::ranges::pop_heap(kept_hashes_);
    kept_hashes_.pop_back();
  }
  kept_hashes_.push_back(hash);
  std::ranges::push_heap(kept_hashes_);
  return true;
}

bool series_table::keeps(std::uint32_t series) const {
  return keys_.size() == kept_hashes_.size() || needs_.series_kept == 0 ||
         xxh3_64(keys_[series]) <= kept_hashes_.front();
}

std::size_t series_table::slot_of(std::uint32_t series, std::uint32_t span) const {
  const std::uint64_t mixed = (std::uint64_t{series} << 32 | span) * 0x9e3779b97f4a7c15;
  std::size_t slot = mixed >> (64 - std::countr_zero(slots_.size()));
  for (; slots_[slot] != no_cell; slot = (slot + 1) & (slots_.size() - 1)) {
    const cell& c = cells_[slots_[slot]];
    if (c.series == series && c.span == span) break;
  }
  return slot;
}

void series_table::grow_slots() {
  slots_.assign(std::max<std::size_t>(slots_.size() * 2, 16), no_cell);
  for (std::uint32_t at = 0; at < cells_.size(); ++at) {
    slots_[slot_of(cells_[at].series, cells_[at].span)] = at;
  }
}

std::uint32_t series_table::find_cell(std::uint32_t series, std::uint32_t span) {
  if (cells_.size() * 2 >= slots_.size()) grow_slots();
  const std::size_t slot = slot_of(series, span);
  if (slots_[slot] == no_cell) {
    slots_[slot] = static_cast<std::uint32_t>(cells_.size());
    append_cell(series, span);
    if (full()) return no_cell;
  }
  recent_[series] = {span, slots_[slot]};
  return slots_[slot];
}

void series_table::append_cell(std::uint32_t series, std::uint32_t span) {
  using times = std::numeric_limits<std::int64_t>;
  cells_.push_back({series, span, 0});
  if (needs_.sum) sums_.emplace_back();
  if (needs_.extremes) extremes_.push_back({no_sample_value, no_sample_value});
  if (needs_.ends) ends_.push_back({.first = {times::max(), 0}, .last = {times::min(), 0}});
  check_limits();
}

// --- values

void series_table::add_value(std::uint32_t at, timed_value sample) {
  sample.value = canonical_sample(sample.value);
  if (needs_.sum) add_to_sum(at, sample.value);
  if (needs_.extremes) add_extremes(at, {sample.value, sample.value});
  if (needs_.ends) add_ends(at, {sample, sample});
  if (needs_.samples) add_sample(at, sample);
}

void series_table::add_to_sum(std::uint32_t at, double value) {
  constexpr double exact_below = 0x1p52;
  double& simple = sums_[at].simple;
  const bool small = std::abs(value) < exact_below && std::abs(simple) < exact_below;
  if (small ? value == static_cast<double>(static_cast<std::int64_t>(value))
            : !std::isfinite(value)) {
    simple += value;
  } else {
    rest_of(at).add(value);
  }
}

exact_sum& series_table::rest_of(std::uint32_t at) {
  if (sums_[at].rest == no_cell) {
    sums_[at].rest = static_cast<std::uint32_t>(rests_.size());
    rests_.emplace_back();
  }
  return rests_[sums_[at].rest];
}

double series_table::sum_of(std::uint32_t at) const {
  const cell_sum& sum = sums_[at];
  if (sum.rest == no_cell || !std::isfinite(sum.simple)) return canonical_sample(sum.simple);
  if (sum.simple == 0) return rests_[sum.rest].value();
  exact_sum all = rests_[sum.rest];
  all.add(sum.simple);
  return all.value();
}

void series_table::add_extremes(std::uint32_t at, cell_extremes more) {
  cell_extremes& e = extremes_[at];
  if (more.min < e.min || std::isnan(e.min)) e.min = more.min;
  if (more.max > e.max || std::isnan(e.max)) e.max = more.max;
}

void series_table::add_ends(std::uint32_t at, const cell_ends& more) {
  cell_ends& e = ends_[at];
  if (more.first < e.first) e.first = more.first;
  if (e.last < more.last) e.last = more.last;
}

void series_table::add_sample(std::uint32_t at, timed_value sample) {
  sample_cells_.push_back(at);
  sample_values_.push_back(sample.value);
  if (needs_.times) sample_times_.push_back(sample.time_ns);
  if (sample_bytes() > limits_.sample_bytes) give_up(table_limit::sample_bytes);
}

void series_table::add_failure(std::int64_t time_ns, std::string_view key) {
  if (!failure_ || time_ns < failure_->time_ns ||
      (time_ns == failure_->time_ns && key < failure_->key)) {
    failure_ = failure{time_ns, std::string(key)};
  }
}

// --- merging

void series_table::add(const series_table& other) {
  ASSERT(needs_ == other.needs_ && this != &other, "another table of the same question");
  if (other.failure_) add_failure(other.failure_->time_ns, other.failure_->key);
  if (other.full()) give_up(other.exceeded_);
  if (full()) return;
  dropped_ = dropped_ || other.dropped_;

  std::vector<std::uint32_t> series(other.keys_.size());
  for (std::uint32_t s = 0; s < series.size(); ++s) {
    series[s] = other.keeps(s) ? series_of(other.keys_[s]) : no_series;
  }
  std::vector<std::uint32_t> cells(other.cells_.size());
  for (std::uint32_t from = 0; from < cells.size(); ++from) {
    cells[from] = cell_of(series[other.cells_[from].series], other.cells_[from].span);
    if (cells[from] != no_cell) add_cell(cells[from], other, from);
  }
  for (std::size_t i = 0; i < other.sample_cells_.size() && !full(); ++i) {
    const std::uint32_t at = cells[other.sample_cells_[i]];
    if (at == no_cell) continue;
    add_sample(at, {needs_.times ? other.sample_times_[i] : 0, other.sample_values_[i]});
  }
  check_limits();
}

// Merges everything in the cell except its individual samples.
void series_table::add_cell(std::uint32_t at, const series_table& other, std::uint32_t from) {
  cells_[at].count += other.cells_[from].count;
  if (needs_.sum) {
    const cell_sum& sum = other.sums_[from];
    add_to_sum(at, sum.simple);
    if (sum.rest != no_cell) rest_of(at).add(other.rests_[sum.rest]);
  }
  if (needs_.extremes) add_extremes(at, other.extremes_[from]);
  if (needs_.ends) add_ends(at, other.ends_[from]);
}

// --- serialization (docs/dev/node-protocol.md, "Series")

void series_table::pack(std::string& out) const {
  put_varint(out, static_cast<std::uint64_t>(exceeded_));
  put_varint(out, (dropped_ ? 1 : 0) | (failure_ ? 2 : 0));
  if (failure_) {
    put_varint(out, zigzag(failure_->time_ns));
    put_text(out, failure_->key);
  }
  const series_reader ordered(*this);
  put_varint(out, ordered.size());
  for (std::size_t s = 0; s < ordered.size(); ++s) {
    put_text(out, ordered.key(s));
    put_varint(out, ordered.cell_numbers(s).size());
    std::uint32_t next_span = 0;
    for (const std::uint32_t at : ordered.cell_numbers(s)) {
      put_varint(out, cells_[at].span - next_span);
      next_span = cells_[at].span + 1;
      pack_cell(out, at);
      for (std::uint64_t i = 0; needs_.samples && i < cells_[at].count; ++i) {
        const std::size_t sample = ordered.samples_begin_[at] + i;
        if (needs_.times) put_varint(out, zigzag(ordered.times_[sample]));
        pack_double(out, ordered.values_[sample]);
      }
    }
  }
}

// Serializes everything in the cell except its individual samples.
void series_table::pack_cell(std::string& out, std::uint32_t at) const {
  put_varint(out, cells_[at].count);
  if (needs_.sum) {
    const cell_sum& sum = sums_[at];
    pack_double(out, sum.simple);
    put_varint(out, sum.rest == no_cell ? 0 : 1);
    if (sum.rest != no_cell) rests_[sum.rest].pack(out);
  }
  if (needs_.extremes) {
    pack_double(out, extremes_[at].min);
    pack_double(out, extremes_[at].max);
  }
  if (needs_.ends) {
    pack_timed_value(out, ends_[at].first);
    pack_timed_value(out, ends_[at].last);
  }
}

bool series_table::unpack(bytes_reader& in, std::uint32_t spans) {
  const std::uint64_t exceeded = in.take_varint();
  const std::uint64_t flags = in.take_varint();
  if (exceeded > static_cast<std::uint64_t>(table_limit::sample_bytes) || flags > 3) return false;
  exceeded_ = static_cast<table_limit>(exceeded);
  dropped_ = (flags & 1) != 0;
  if ((flags & 2) != 0) {
    const std::int64_t time_ns = unzigzag(in.take_varint());
    add_failure(time_ns, take_text(in));
  }
  const std::uint64_t series_count = in.take_varint();
  if (needs_.series_kept > 0 && series_count > needs_.series_kept) return false;
  for (std::uint64_t s = 0; s < series_count; ++s) {
    const std::uint32_t series = series_of(take_text(in));
    const std::uint64_t cell_count = in.take_varint();
    if (cell_count == 0 || (series != s && !full())) return false;
    std::uint32_t next_span = 0;
    for (std::uint64_t c = 0; c < cell_count; ++c) {
      const std::uint64_t gap = in.take_varint();
      if (gap >= spans - next_span) return false;
      const auto span = static_cast<std::uint32_t>(next_span + gap);
      if (!unpack_cell(in, series, span)) return false;
      next_span = span + 1;
    }
  }
  return in.ok();
}

// Reads the cell to its end even if the table becomes full along the way.
bool series_table::unpack_cell(bytes_reader& in, std::uint32_t series, std::uint32_t span) {
  const std::uint64_t count = in.take_varint();
  if (count == 0 || count > packed_count_max) return false;
  const std::uint32_t at = cell_of(series, span);
  if (!full()) cells_[at].count = count;
  if (needs_.sum) {
    const double simple = unpack_double(in);
    const std::uint64_t has_rest = in.take_varint();
    exact_sum rest;
    if (has_rest > 1 || (has_rest == 1 && !rest.unpack(in))) return false;
    if (!full()) add_to_sum(at, simple);
    if (!full() && has_rest == 1) rest_of(at).add(rest);
  }
  if (needs_.extremes) {
    const double min = canonical_sample(unpack_double(in));
    const double max = canonical_sample(unpack_double(in));
    if (!full()) add_extremes(at, {min, max});
  }
  if (needs_.ends) {
    const timed_value first = unpack_timed_value(in);
    const timed_value last = unpack_timed_value(in);
    if (!full()) add_ends(at, {first, last});
  }
  for (std::uint64_t i = 0; needs_.samples && i < count && in.ok(); ++i) {
    const std::int64_t time_ns = needs_.times ? unzigzag(in.take_varint()) : 0;
    const double value = canonical_sample(unpack_double(in));
    if (!full()) add_sample(at, {time_ns, value});
  }
  return in.ok();
}

// --- limits

std::size_t series_table::cell_bytes() const {
  constexpr std::size_t per_series = 40;
  constexpr std::size_t per_cell = sizeof(cell) + 3 * sizeof(std::uint32_t);
  constexpr std::size_t per_rest = sizeof(exact_sum) + 48;
  return keys_.text_bytes() + keys_.size() * per_series + cells_.size() * per_cell +
         sums_.size() * sizeof(cell_sum) + rests_.size() * per_rest +
         extremes_.size() * sizeof(cell_extremes) + ends_.size() * sizeof(cell_ends);
}

std::size_t series_table::sample_bytes() const {
  return sample_cells_.size() * (sizeof(std::uint32_t) + sizeof(double)) +
         sample_times_.size() * sizeof(std::int64_t);
}

std::size_t series_table::bytes() const {
  return cell_bytes() + sample_bytes();
}

void series_table::check_limits() {
  if (keys_.size() > limits_.series) give_up(table_limit::series);
  if (cells_.size() > limits_.cells) give_up(table_limit::cells);
  if (cell_bytes() > limits_.bytes) give_up(table_limit::bytes);
}

void series_table::give_up(table_limit exceeded) {
  series_table empty(needs_, limits_);
  empty.exceeded_ = full() ? std::min(exceeded_, exceeded) : exceeded;
  empty.failure_ = std::move(failure_);
  *this = std::move(empty);
}

}  // namespace oklog
