// The condition of an alert on a number that is calculated from its lines, such as a p95, and how
// an answer of /store/calc is held against it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::standing {

struct calc_limit {
  std::string function;  // "calc": one of query/calculation.h; empty in other rules
  std::string above;     // one of these two is set: 800, 250ms or 3MB
  std::string below;
};

// Error: invalid, beginning with the member of the document that is wrong.
result<> check_limit(const calc_limit& limit);

struct calc_breach {
  std::string value;   // of the rule's "by"; empty if it has none
  std::string amount;  // for people: 4210, 1.5s
  std::uint64_t lines = 0;
};

struct calc_verdict {
  std::vector<calc_breach> breaches;
  bool values_left_out = false;  // and they may be beyond the limit, too
  bool lacks_fields = false;     // there are lines, but none has what is needed
  std::string missing;           // why the answer is partial; usually empty
};

// Errors: corruption; invalid, if the node gave up, or the limit's unit does not fit the values.
// REQUIRES: check_limit().
result<calc_verdict> judge_calc(const calc_limit& limit, std::string_view answer);

}  // namespace oklog::standing
