// From the text of a LogQL query to its tree, and back.
#pragma once

#include <string>
#include <string_view>

#include "features/loki/logql/syntax/tree.h"
#include "oklog/base/result.h"

namespace oklog::logql {

inline constexpr std::size_t query_bytes_max = std::size_t{128} * 1024;
// Of a metric's tree and, separately, of a condition's, so both can be walked recursively. Each
// operator in a chain such as `a + b + c` adds a level; a chain of conditions is one level.
inline constexpr int query_depth_max = 200;

// Checks all that the tree alone can tell, and that regular expressions of labels compile. Stages
// are checked when a pipeline is made. Error: invalid, with the text that clients expect.
result<expression> parse(std::string_view text);
// A selector without stages. `{}` and an empty text give no matchers.
result<std::vector<label_matcher>> parse_selector(std::string_view text);
// Fails unless a matcher rejects the empty value. parse() checks this; parse_selector() does not.
result<> require_narrowing(const std::vector<label_matcher>& selector);

// parse() of the result gives the same tree, unless escapes make the text too long.
std::string to_text(const expression& e);
std::string stage_text(const stage& s);

// "parse error : REASON", for a fault that has no place in the text.
error query_error(std::string_view reason);
// "parse error : stage '| TEXT' : REASON"
error stage_error(const stage& s, std::string_view reason);

}  // namespace oklog::logql
