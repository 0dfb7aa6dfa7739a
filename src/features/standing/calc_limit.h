// Defines the condition of an alert on a number that is calculated from its lines, such as a p95,
// and evaluates a result from /store/calc against that condition. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/coverage_gap.h"

namespace oklog::standing {

struct calc_limit {
  std::string function;  // A function from query/calculation.h. Empty if there is no "calc".
  std::string above;     // Either `above` or `below` is set, such as to 800, 250ms, 3MB or 5%.
  std::string below;
  // A window with fewer lines than this neither fires nor resolves an alert.
  std::optional<std::uint64_t> min_lines = {};

  // Returns the condition of percent(CONDITION) or count(CONDITION), or an empty string.
  std::string condition() const;
  bool is_share() const;
  // Returns the functions to request from /store/calc. A share also needs its numerator.
  std::string requested_functions() const;
};

// Returns an `invalid` error that begins with the name of the wrong key.
result<> check_limit(const calc_limit& limit);

// Returns the sentences of the first few gaps, for a notification or a rule's status.
std::vector<std::string> gap_summary(const coverage_gaps& gaps);

struct calc_breach {
  std::string value;   // The "by" value, or empty if the rule has no "by".
  std::string amount;  // The result formatted for display, such as 4210, 1.5s or "6% (3 of 50)".
  std::uint64_t lines = 0;
};

struct calc_verdict {
  std::vector<calc_breach> breaches;
  bool values_left_out = false;  // True if omitted values may also break the limit.
  bool lacks_fields = false;     // True if lines match, but none has the required fields.
  std::string missing;           // The reason why the result is partial. Usually empty.
  std::vector<std::string> gaps;  // The reasons why the result may lack lines, even if not partial.
  // The remaining members are set only if the limit has `min_lines`.
  std::map<std::string, std::uint64_t> group_lines;  // The number of lines for each listed value.
  bool too_few_lines = false;                        // True if no group has enough lines.
  bool omits_large_groups = false;  // True if unlisted groups may have enough lines.
};

// Returns `invalid` if the query failed or the limit's unit does not fit the values, and
// `corruption` if the result is malformed. REQUIRES: `limit` has passed check_limit().
result<calc_verdict> judge_calc(const calc_limit& limit, std::string_view answer);

}  // namespace oklog::standing
