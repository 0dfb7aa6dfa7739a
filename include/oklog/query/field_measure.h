// Holds the statistics of one field for each cell of a calculation's table (calc_table.h).
//
// Numbers and sizes are combined as bytes, while durations are kept separately as seconds. The
// result uses whichever of the two has more values. The order of adding and merging is irrelevant.
//
// Lines without the field are never added. For a condition, a cell therefore counts the lines whose
// outcome differs from that of such a line (calc_field::met_if_missing).
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/query/calculation.h"
#include "oklog/query/distinct_sketch.h"
#include "oklog/query/exact_sum.h"
#include "oklog/query/quantile_sketch.h"

namespace oklog {

// Percentiles are exact if all cells together hold at most this many numbers. Above that, they are
// exact only in cells with at most `quantile_few_numbers` numbers.
inline constexpr std::size_t exact_numbers_max = 10'000;
// A cell counts up to this many distinct values exactly. Once all cells together have more than
// `distinct_hashes_max` values, this limit falls to `distinct_few_values`.
inline constexpr std::size_t exact_distinct_max = 100'000;
inline constexpr std::size_t distinct_hashes_max = 1'000'000;

enum class calc_unit : std::uint8_t { none, bytes, seconds };

struct calc_value {
  std::optional<double> number;  // Unset if there were no input numbers.
  bool exact = true;
  bool rounded = false;  // True if the result is inexact because a double has too few digits.
  // If the exact result is a 64-bit integer beyond 2^53, it equals `number` plus `rest`.
  std::int32_t rest = 0;
};

class field_measure {
 public:
  explicit field_measure(calc_field wanted) : wanted_(std::move(wanted)) {}

  // A parsed value that is ready to be added. It can be reused if many lines have the same value.
  struct parsed {
    double amount = 0;
    std::optional<calc_unit> unit;  // Unset if the value is not a number.
    bool rounded = false;           // True if `amount` and `rest` cannot hold all digits.
    bool further = false;           // If true, the cell does not count it (later list items).
    bool cut = false;               // True if the value may have been truncated.
    std::int32_t rest = 0;          // A 64-bit integer equals `amount` plus `rest`.
    std::uint64_t hash = 0;
  };
  // Appends the parsed value to `to`. For a list of numbers, appends each item.
  void parse(std::string_view value, std::vector<parsed>& to) const;

  // Cells are numbered from 0.
  void add_cell();
  void add(std::uint32_t cell, const parsed& value);
  // Adds unitless numbers[i] to cells[i]. REQUIRES: they are finite, and no count(distinct).
  void add_numbers(std::span<const std::uint32_t> cells, std::span<const double> numbers);
  // `cells` maps each cell number of `other` to a cell number of this object.
  void add(const field_measure& other, std::span<const std::uint32_t> cells);
  // Serializes the statistics. unpack() requires the same number of cells, all empty, and returns
  // false if the data is invalid or bytes() would exceed `bytes_max`. An unpacked object may only
  // be passed to add().
  void pack(std::string& out) const;
  bool unpack(bytes_reader& in, std::size_t bytes_max);

  // Computes `f` over all of these cells. REQUIRES: `f` is a function of this field.
  calc_value result_of(const calc_function& f, std::span<const std::uint32_t> cells) const;
  calc_unit unit() const;
  std::uint64_t values() const { return values_; }
  // Returns true if count(distinct) may have counted different long values as one.
  bool any_cut() const { return any_cut_; }
  // These count the values that are not numbers, and the values with a unit other than unit().
  std::uint64_t not_numbers() const;
  std::uint64_t other_units() const { return std::min(amounts_.count, durations_.count); }

  // Returns the approximate memory use, excluding the data that `exact_numbers_max` and similar
  // limits bound. The result depends only on the values that were added, and never decreases.
  std::size_t bytes() const { return bytes_; }
  std::size_t hashes() const { return crowded_ ? 0 : hashes_; }

 private:
  struct summary {
    std::uint64_t count = 0;
    double min = std::numeric_limits<double>::infinity();
    double max = -std::numeric_limits<double>::infinity();
    std::int32_t min_rest = 0;
    std::int32_t max_rest = 0;
    exact_sum sum;
    quantile_sketch quantiles;

    void add(const summary& other);
    void extend_to(double number, std::int32_t rest);
    calc_value result_of(const calc_function& f) const;
    std::size_t bytes() const { return sum.bytes() + quantiles.bytes(); }
  };
  struct summaries {
    std::vector<summary> cells;  // Extends to the last cell that has a number.
    std::uint64_t count = 0;
  };

  void add_number(summary& to, double number, std::int32_t rest);
  void merge(summaries& to, const summaries& from, std::span<const std::uint32_t> cells);
  template <class Value>
  void add_distinct(std::uint32_t cell, const Value& value);
  void pack_summaries(const summaries& kind, std::string& out) const;
  bool unpack_summaries(bytes_reader& in, summaries& kind, std::size_t bytes_max);
  void limit_numbers();
  void limit_hashes();
  calc_value distinct_in(std::span<const std::uint32_t> cells) const;
  const summaries& chosen() const;

  calc_field wanted_;
  std::vector<std::uint64_t> values_of_;  // The number of values in each cell.
  std::uint64_t values_ = 0;              // The total, counting each list item separately.
  summaries amounts_;
  summaries durations_;
  bool any_size_ = false;
  bool any_rounded_ = false;
  bool any_cut_ = false;
  std::size_t numbers_kept_ = std::numeric_limits<std::size_t>::max();  // Per cell.
  std::vector<distinct_sketch> distinct_;
  std::size_t hashes_ = 0;  // Total for all cells. A cell that estimates counts as its limit + 1.
  bool crowded_ = false;    // True once `hashes_` has exceeded `distinct_hashes_max`.
  std::size_t bytes_ = 0;
};

}  // namespace oklog
