// Helpers that build the responses of Loki's read API.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/routes/loki_question.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/query/coverage.h"

namespace oklog::api::loki {

// Returns the error message for the client. Grafana retries a query if the message contains
// "timeout" or "timed out", so all other errors have these words altered, even in a quoted query.
std::string error_message(const error& e);

// A warning in a response.
struct result_warning {
  // NOLINTNEXTLINE(google-explicit-constructor): most warnings are plain sentences.
  result_warning(std::string message) : sentence(std::move(message)) {}

  std::string text() const { return is_partial ? "partial: " + sentence : sentence; }
  bool operator==(const result_warning&) const = default;

  std::string sentence;
  bool is_partial = false;  // True if the warning explains why the result is partial.
};
using warning_list = std::vector<result_warning>;

// Returns one warning for each gap in the result. A degraded result has no gaps, so it gets none.
warning_list warnings_of(const coverage& covered);
// A client accepts partial results by including this tag in the X-Query-Tags header.
inline constexpr std::string_view allow_partial_tag = "partial=allow";
// Grafana's users set this header to "refuse". A tag would not work for them, because a data
// source's own X-Query-Tags header replaces the tags that identify Logs Drilldown.
inline constexpr std::string_view partial_header = "X-Oklog-Partial";
// Fails with errc::unavailable if the result is partial and the client does not accept that.
result<> check_complete(const asker& by, const warning_list& warnings);
// Marks a warning as a reason why the result is partial, which check_complete() may then refuse.
result_warning partial_warning(const std::string& sentence);
// Appends `,"warnings":[...]` if there are any warnings.
void append_warnings(std::string& out, const warning_list& warnings);

struct response_cost {
  query_stats stats = {};  // From shown_stats(), which hides details the client may not see.
  duration took = {};
  std::uint64_t entries = 0;  // The number of lines or series in the result.
};

// Builds the response for `query` and `query_range`. `result` holds the first members of "data",
// which are "resultType":"...","result":[...].
std::string result_answer(std::string_view result, const response_cost& cost,
                          const warning_list& warnings);
// Builds the response for /api/prom/query, where `result` is "streams":[...].
std::string legacy_answer(std::string_view result, const response_cost& cost,
                          const warning_list& warnings);

}  // namespace oklog::api::loki
