#include "features/mcp/tools/suggestions.h"

#include "features/mcp/tools/untrusted_text.h"

namespace oklog::mcp {
namespace {

constexpr std::uint64_t steps_suggested_max = 40;
constexpr std::uint64_t whole_day_ms = std::uint64_t{24} * 3600 * 1000;

struct round_step {
  const char* text;
  std::uint64_t seconds;
};
constexpr round_step round_steps[] = {{"1s", 1},     {"10s", 10},   {"30s", 30},  {"1m", 60},
                                      {"2m", 120},   {"5m", 300},   {"15m", 900}, {"1h", 3600},
                                      {"3h", 10800}, {"6h", 21600}, {"1d", 86400}};

}  // namespace

std::string step_for(const selection& lines) {
  const std::uint64_t least_ms = lines.length_ms() / steps_suggested_max;
  for (const round_step& step : round_steps) {
    if (step.seconds * 1000 >= least_ms) return step.text;
  }
  return std::to_string(least_ms / whole_day_ms + 1) + "d";
}

void suggest_count_over_time(std::string_view purpose, const selection& lines, tool_response& out) {
  out.suggest(purpose, "count_lines", lines.as_arguments({{"every", step_for(lines)}}));
}

void suggest_lines_with(const selection& lines, std::string_view field, std::string_view value,
                        tool_response& out) {
  if (!is_plain_word(field) || !is_plain_word(value)) return;
  const std::string term = std::string(field).append("=").append(value);
  out.suggest("Show lines with the first value", "search_lines",
              lines.with_term(term).as_arguments());
}

void suggest_wider_search(const selection& lines, tool_response& out) {
  out.set_no_match();
  const std::uint64_t end_ms = lines.to().ms();
  const std::uint64_t length_ms = std::max(whole_day_ms, 7 * lines.length_ms());
  const selection wider = lines.starting_at(ulid::lowest(end_ms - std::min(end_ms, length_ms)));
  suggest_count_over_time("Check for earlier matches", wider, out);
  out.suggest("List the available fields and values", "list_fields",
              lines.without_search().as_arguments());
}

}  // namespace oklog::mcp
