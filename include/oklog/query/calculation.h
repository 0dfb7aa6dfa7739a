// Parses `calc=`, which is a comma-separated list of functions such as `avg(bytes), count`.
//
//   count   rate                         the number of lines, and lines per second
//   count(NAME)   count(distinct NAME)   the number of values of a field
//   count(CONDITION)                     the number of lines that meet a condition
//   percent(CONDITION)                   their share of all lines, from 0 to 100
//   sum avg min max p50 p99.9 (NAME)     computed over numbers, sizes or durations
//
// A name in double quotes may contain any other character. Immutable and thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/quantile_sketch.h"

namespace oklog {

inline constexpr std::size_t calc_functions_max = 32;

enum class calc_kind : std::uint8_t {
  lines,
  rate,
  matching,  // count(CONDITION)
  percent,
  values,
  distinct,
  sum,  // This kind and the following ones need numbers.
  avg,
  min,
  max,
  quantile
};

struct calc_function {
  std::string text;  // As the user typed it.
  calc_kind kind = calc_kind::lines;
  std::size_t field = 0;  // An index into calculation::fields(). Unused for lines and rate.
  percentile rank = {};   // Used only for quantiles.
  std::string condition = {};  // Used only for `matching` and `percent`.
};

// A field, and the statistics that the calculation's functions need for it.
struct calc_field {
  std::string name;
  bool numbers = false;
  bool sum = false;
  bool quantiles = false;
  bool distinct = false;
  std::string condition = {};   // If set, only the lines that meet it are counted.
  bool met_if_missing = false;  // True if a line without the field meets the condition.
};

class calculation {
 public:
  // Fails with `invalid` and a message that names the bad function and explains the problem.
  static result<calculation> parse(std::string_view text);

  const std::vector<calc_function>& functions() const { return functions_; }
  const std::vector<calc_field>& fields() const { return fields_; }
  std::vector<std::string> field_names() const;
  // Returns the condition of each field in fields(), which is usually empty.
  std::vector<std::string> conditions() const;
  bool has(calc_kind kind) const;
  bool has_conditions() const { return has(calc_kind::matching) || has(calc_kind::percent); }

 private:
  result<> add(std::string_view text);
  result<> add_condition(calc_function f);
  std::size_t need_field(std::string_view name, const calc_function& f);

  std::vector<calc_function> functions_;
  std::vector<calc_field> fields_;
};

}  // namespace oklog
