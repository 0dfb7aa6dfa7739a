// What `calc=` asks for: functions with commas between them, such as `avg(bytes), count`.
//
//   count   rate                         of lines; rate is lines a second
//   count(NAME)   count(distinct NAME)   of a field's values
//   sum avg min max p50 p99.9 (NAME)     of those that are numbers, sizes or durations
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

enum class calc_kind : std::uint8_t { lines, rate, values, distinct, sum, avg, min, max, quantile };

struct calc_function {
  std::string text;  // as it was given
  calc_kind kind = calc_kind::lines;
  std::size_t field = 0;  // in calculation::fields(), except for lines and rate
  percentile rank = {};   // of a quantile
};

// A field, and what all functions together need of it.
struct calc_field {
  std::string name;
  bool numbers = false;
  bool sum = false;
  bool quantiles = false;
  bool distinct = false;
};

class calculation {
 public:
  // Error: invalid, with the function and what is wrong with it.
  static result<calculation> parse(std::string_view text);

  const std::vector<calc_function>& functions() const { return functions_; }
  const std::vector<calc_field>& fields() const { return fields_; }
  std::vector<std::string> field_names() const;
  bool has(calc_kind kind) const;

 private:
  result<> add(std::string_view text);
  std::size_t need_field(std::string_view name, calc_kind kind);

  std::vector<calc_function> functions_;
  std::vector<calc_field> fields_;
};

}  // namespace oklog
