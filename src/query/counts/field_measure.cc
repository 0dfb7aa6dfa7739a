#include "oklog/query/field_measure.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/grouping.h"
#include "query/counts/packed_counts.h"
#include "query/fields/quantity.h"

namespace oklog {
namespace {

constexpr double gapless_max = 0x1p53;           // A double holds every integer up to this value.
constexpr std::int32_t integer_rest_max = 1024;  // Half the gap between doubles near 2^64.

// Returns true for more than 17 significant digits, which no program prints for a double.
bool has_more_digits_than_double(std::string_view number) {
  constexpr std::ptrdiff_t digits_max = 17;
  if (std::ssize(number) <= digits_max) return false;
  return std::ranges::count_if(trim(number.substr(0, number.find_first_of("eE")), "-0."),
                               is_digit) > digits_max;
}

std::optional<__int128> integer_of_64_bits(std::string_view digits) {
  if (const auto positive = parse_number<std::uint64_t>(digits)) return *positive;
  return parse_number<std::int64_t>(digits);
}

void set_quantity(field_measure::parsed& p, const quantity& q) {
  if (q.kind == quantity_kind::level || !std::isfinite(q.amount)) return;
  p.amount = q.amount;
  p.unit = q.kind == quantity_kind::number ? calc_unit::none
           : q.kind == quantity_kind::size ? calc_unit::bytes
                                           : calc_unit::seconds;
  if (std::abs(q.amount) < gapless_max) {
    p.rounded = has_more_digits_than_double(q.digits);
  } else if (const auto integer = integer_of_64_bits(q.digits)) {
    p.rest = static_cast<std::int32_t>(*integer - static_cast<__int128>(q.amount));
  } else {
    p.rounded = true;
  }
}

calc_value rounded_result(double number) {
  return {.number = number, .exact = false, .rounded = true};
}

// Builds a result that is known only as a double.
calc_value plain_result(double number) {
  return std::abs(number) < gapless_max ? calc_value{number} : rounded_result(number);
}

calc_value result_with_rest(double number, double rest) {
  if (std::abs(number) < gapless_max) return {number};
  const std::pair both(number, rest);
  const bool fits = both >= std::pair(-0x1p63, 0.0) && both < std::pair(0x1p64, 0.0);
  if (!fits || rest != std::trunc(rest)) return rounded_result(number);
  return {.number = number, .rest = static_cast<std::int32_t>(rest)};
}

bool unpack_rest(bytes_reader& in, std::int32_t& rest) {
  const std::int64_t read = unzigzag(in.take_varint());
  rest = static_cast<std::int32_t>(read);
  return read >= -integer_rest_max && read <= integer_rest_max;
}

}  // namespace

void field_measure::parse(std::string_view value, std::vector<parsed>& to) const {
  to.emplace_back().hash = wanted_.distinct ? xxh3_64(value) : 0;
  to.back().cut = may_be_cut(value);
  if (!wanted_.condition.empty()) {
    to.back().further = (value == condition_met) == wanted_.met_if_missing;
  }
  if (!wanted_.numbers || to.back().cut) return;
  if (const std::optional<quantity> q = quantity_of(value)) return set_quantity(to.back(), *q);
  const std::vector<quantity> items = listed_quantities(value);
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (i > 0) to.emplace_back().further = true;
    set_quantity(to.back(), items[i]);
  }
}

void field_measure::add_cell() {
  values_of_.push_back(0);
  if (wanted_.distinct) distinct_.emplace_back();
  bytes_ += sizeof(std::uint64_t) + (wanted_.numbers ? sizeof(summary) : 0) +
            (wanted_.distinct ? sizeof(distinct_sketch) : 0);
}

[[gnu::always_inline]] inline void field_measure::summary::extend_to(double number,
                                                                     std::int32_t rest) {
  if (number > min && number < max) [[likely]]
    return;
  if (number < min || (rest < min_rest && number == min)) [[unlikely]] {
    min = number;
    min_rest = rest;
  }
  if (number > max || (rest > max_rest && number == max)) [[unlikely]] {
    max = number;
    max_rest = rest;
  }
}

void field_measure::summary::add(const summary& other) {
  if (other.count == 0) return;
  count += other.count;
  extend_to(other.min, other.min_rest);
  extend_to(other.max, other.max_rest);
  sum.add(other.sum);
  quantiles.add(other.quantiles);
}

[[gnu::always_inline]] inline void field_measure::add_number(summary& to, double number,
                                                             std::int32_t rest) {
  number += 0.0;  // turns -0 into 0
  ++to.count;
  to.extend_to(number, rest);
  if (wanted_.sum) {
    const std::size_t before = to.sum.bytes();
    to.sum.add(number);
    if (rest != 0) to.sum.add(rest);
    if (to.sum.bytes() != before) [[unlikely]]
      bytes_ += to.sum.bytes() - before;
  }
  if (wanted_.quantiles && !to.quantiles.add_quickly(number)) [[unlikely]] {
    bytes_ -= to.quantiles.bytes();
    to.quantiles.add(number);
    to.quantiles.limit(numbers_kept_);
    bytes_ += to.quantiles.bytes();
  }
}

// `value` is a hash or a sketch.
template <class Value>
void field_measure::add_distinct(std::uint32_t cell, const Value& value) {
  distinct_sketch& to = distinct_[cell];
  const auto hashes = [&to] { return to.exact() ? to.count() : exact_distinct_max + 1; };
  hashes_ -= hashes();
  bytes_ -= to.bytes();
  to.add(value);
  to.limit(crowded_ ? distinct_few_values : exact_distinct_max);
  hashes_ += hashes();
  bytes_ += to.bytes();
  if (hashes_ > distinct_hashes_max) limit_hashes();
}

void field_measure::add(std::uint32_t cell, const parsed& value) {
  ++values_;
  if (!value.further) {
    ++values_of_[cell];
    if (wanted_.distinct) {
      add_distinct(cell, value.hash);
      any_cut_ = any_cut_ || value.cut;
    }
  }
  if (!value.unit) return;
  any_rounded_ = any_rounded_ || value.rounded;
  any_size_ = any_size_ || value.unit == calc_unit::bytes;
  summaries& kind = value.unit == calc_unit::seconds ? durations_ : amounts_;
  if (kind.cells.size() <= cell) kind.cells.resize(values_of_.size());
  ++kind.count;
  limit_numbers();
  add_number(kind.cells[cell], value.amount, value.rest);
}

void field_measure::add_numbers(std::span<const std::uint32_t> cells,
                                std::span<const double> numbers) {
  values_ += cells.size();
  if (!wanted_.numbers) {
    for (const std::uint32_t cell : cells) ++values_of_[cell];
    return;
  }
  amounts_.cells.resize(values_of_.size());
  amounts_.count += cells.size();
  limit_numbers();
  for (std::size_t i = 0; i < cells.size(); ++i) {
    ++values_of_[cells[i]];
    add_number(amounts_.cells[cells[i]], numbers[i], 0);
  }
}

void field_measure::add(const field_measure& other, std::span<const std::uint32_t> cells) {
  values_ += other.values_;
  for (std::size_t i = 0; i < cells.size(); ++i) values_of_[cells[i]] += other.values_of_[i];
  any_size_ = any_size_ || other.any_size_;
  any_rounded_ = any_rounded_ || other.any_rounded_;
  any_cut_ = any_cut_ || other.any_cut_;
  amounts_.count += other.amounts_.count;
  durations_.count += other.durations_.count;
  limit_numbers();
  merge(amounts_, other.amounts_, cells);
  merge(durations_, other.durations_, cells);
  if (other.crowded_) limit_hashes();
  for (std::size_t i = 0; i < other.distinct_.size(); ++i) {
    add_distinct(cells[i], other.distinct_[i]);
  }
}

void field_measure::merge(summaries& to, const summaries& from,
                          std::span<const std::uint32_t> cells) {
  if (!from.cells.empty()) to.cells.resize(values_of_.size());
  for (std::size_t i = 0; i < from.cells.size(); ++i) {
    summary& ours = to.cells[cells[i]];
    bytes_ -= ours.bytes();
    ours.add(from.cells[i]);
    ours.quantiles.limit(numbers_kept_);
    bytes_ += ours.bytes();
  }
}

void field_measure::limit_numbers() {
  const bool within = amounts_.count + durations_.count <= exact_numbers_max;
  if (within || numbers_kept_ == quantile_few_numbers) return;
  numbers_kept_ = quantile_few_numbers;
  for (summaries* kind : {&amounts_, &durations_}) {
    for (summary& s : kind->cells) {
      bytes_ -= s.bytes();
      s.quantiles.limit(numbers_kept_);
      bytes_ += s.bytes();
    }
  }
}

void field_measure::limit_hashes() {
  if (crowded_) return;
  crowded_ = true;
  for (distinct_sketch& s : distinct_) s.limit(distinct_few_values);
}

const field_measure::summaries& field_measure::chosen() const {
  return durations_.count > amounts_.count ? durations_ : amounts_;
}

calc_unit field_measure::unit() const {
  if (&chosen() == &durations_) return calc_unit::seconds;
  return any_size_ ? calc_unit::bytes : calc_unit::none;
}

std::uint64_t field_measure::not_numbers() const {
  return wanted_.numbers ? values_ - amounts_.count - durations_.count : 0;
}

calc_value field_measure::distinct_in(std::span<const std::uint32_t> cells) const {
  distinct_sketch merged;
  if (cells.size() != 1) {
    for (const std::uint32_t cell : cells) {
      merged.add(distinct_[cell]);
      merged.limit(exact_distinct_max);
    }
  }
  const distinct_sketch& all = cells.size() == 1 ? distinct_[cells.front()] : merged;
  return {static_cast<double>(all.count()), all.exact()};
}

calc_value field_measure::result_of(const calc_function& f,
                                    std::span<const std::uint32_t> cells) const {
  if (f.kind == calc_kind::distinct) return distinct_in(cells);
  if (f.kind == calc_kind::values || !f.condition.empty()) {
    std::uint64_t count = 0;
    for (const std::uint32_t cell : cells) count += values_of_[cell];
    return {static_cast<double>(count)};
  }
  const std::vector<summary>& known = chosen().cells;
  summary merged;
  const bool single = cells.size() == 1 && cells.front() < known.size();
  for (const std::uint32_t cell : cells) {
    if (single || cell >= known.size()) continue;
    merged.add(known[cell]);
    merged.quantiles.limit(exact_numbers_max);
  }
  const summary& all = single ? known[cells.front()] : merged;
  const calc_value value = all.result_of(f);
  return any_rounded_ && value.number ? rounded_result(*value.number) : value;
}

calc_value field_measure::summary::result_of(const calc_function& f) const {
  if (count == 0) return {};
  if (f.kind == calc_kind::min) return result_with_rest(min, min_rest);
  if (f.kind == calc_kind::max) return result_with_rest(max, max_rest);
  if (f.kind == calc_kind::quantile) {
    calc_value value = plain_result(std::clamp(quantiles.nearest_rank(f.rank), min, max));
    value.exact = value.exact && quantiles.exact();
    return value;
  }
  const double total = sum.value();
  if (!std::isfinite(total)) return {};
  if (f.kind == calc_kind::avg) return plain_result(total / static_cast<double>(count));
  if (std::abs(total) < gapless_max) return {total};
  exact_sum rest = sum;
  rest.add(-total);
  return result_with_rest(total, rest.value());
}

void field_measure::pack(std::string& out) const {
  put_varint(
      out, (any_size_ ? 1 : 0) | (crowded_ ? 2 : 0) | (any_rounded_ ? 4 : 0) | (any_cut_ ? 8 : 0));
  put_varint(out, values_);
  pack_counts(out, values_of_);
  pack_summaries(amounts_, out);
  pack_summaries(durations_, out);
  for (const distinct_sketch& s : distinct_) s.pack(out);
}

void field_measure::pack_summaries(const summaries& kind, std::string& out) const {
  put_varint(out, kind.cells.size());
  for (const summary& s : kind.cells) {
    put_varint(out, s.count);
    if (s.count == 0) continue;
    pack_double(out, s.min);
    pack_double(out, s.max);
    put_varint(out, zigzag(s.min_rest));
    put_varint(out, zigzag(s.max_rest));
    if (wanted_.sum) s.sum.pack(out);
    if (wanted_.quantiles) s.quantiles.pack(out);
  }
}

bool field_measure::unpack(bytes_reader& in, std::size_t bytes_max) {
  const std::uint64_t flags = in.take_varint();
  any_size_ = (flags & 1) != 0;
  crowded_ = (flags & 2) != 0;
  any_rounded_ = (flags & 4) != 0;
  any_cut_ = (flags & 8) != 0;
  if (!unpack_counts(in, {&values_, 1}) || !unpack_counts(in, values_of_)) return false;
  return unpack_summaries(in, amounts_, bytes_max) && unpack_summaries(in, durations_, bytes_max) &&
         std::ranges::all_of(distinct_, [&in](distinct_sketch& s) { return s.unpack(in); });
}

bool field_measure::unpack_summaries(bytes_reader& in, summaries& kind, std::size_t bytes_max) {
  const std::uint64_t cells = in.take_varint();
  if (cells > (wanted_.numbers ? values_of_.size() : 0)) return false;
  kind.cells.resize(cells);
  for (summary& s : kind.cells) {
    if (!unpack_counts(in, {&s.count, 1})) return false;
    if (s.count == 0) continue;
    s.min = unpack_double(in);
    s.max = unpack_double(in);
    if (!unpack_rest(in, s.min_rest) || !unpack_rest(in, s.max_rest)) return false;
    if (!std::isfinite(s.min) || !std::isfinite(s.max) || s.min > s.max) return false;
    if (wanted_.sum && !s.sum.unpack(in)) return false;
    if (wanted_.quantiles && !s.quantiles.unpack(in, s.count)) return false;
    kind.count += s.count;
    bytes_ += s.bytes();
    if (bytes_ > bytes_max) return false;
  }
  return in.ok();
}

}  // namespace oklog
