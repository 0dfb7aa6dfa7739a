// The parts that the answers of Loki's read API share.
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

// The text that a client gets for an error. Grafana repeats a question if the text has "timeout" or
// "timed out" in it, so only a real timeout may have these words, whatever the query holds.
std::string error_message(const error& e);

// One sentence for each thing that an answer lacks. A degraded answer lacks nothing.
std::vector<std::string> warnings_of(const coverage& covered);
// The entry of the header X-Query-Tags by which any client accepts a partial answer.
inline constexpr std::string_view allow_partial_tag = "partial=allow";
// Fails if a warning begins with "partial: " and the asker would not see it. Error: unavailable.
result<> check_complete(const asker& by, const std::vector<std::string>& warnings);
// Appends `,"warnings":[...]`, unless there are none.
void append_warnings(std::string& out, const std::vector<std::string>& warnings);

struct answer_cost {
  query_stats stats = {};  // from shown_stats(), which hides what the asker may not know
  duration took = {};
  std::uint64_t entries = 0;  // lines or series in the answer
};

// The answer of `query` and `query_range`. `result` is the first members of "data":
// "resultType":"...","result":[...]
std::string result_answer(std::string_view result, const answer_cost& cost,
                          const std::vector<std::string>& warnings);
// The same for /api/prom/query, whose `result` is "streams":[...]
std::string legacy_answer(std::string_view result, const answer_cost& cost,
                          const std::vector<std::string>& warnings);

}  // namespace oklog::api::loki
