// Implements the find_patterns tool on top of /store/patterns.
#include <algorithm>
#include <utility>

#include "features/mcp/tools/responses.h"
#include "features/mcp/tools/suggestions.h"
#include "features/mcp/tools/tool.h"
#include "features/mcp/tools/untrusted_text.h"
#include "oklog/query/level.h"

namespace oklog::mcp {
namespace {

constexpr std::size_t pattern_bytes_max = 240;

result<http::target> ask_for_patterns(const tool_call& call) {
  http::target asked{"/store/patterns", call.lines.as_parameters()};
  if (call.given.has("new_since")) {
    if (call.given.has("from")) {
      return fail(errc::invalid,
                  "'new_since' sets the start of the range, so it cannot be combined with 'from'");
    }
    std::erase_if(asked.query, [](const http::parameter& p) { return p.name == "from"; });
    asked.query.push_back({"new_since", call.given.text("new_since")});
  }
  asked.query.push_back({"sort", call.given.text("sort")});
  asked.query.push_back({"limit", std::to_string(call.given.number("limit"))});
  return asked;
}

bool add_pattern_rows(const json& p, tool_response& out) {
  std::string facts =
      "_pattern=" + text_in(p, "id") + " lines=" + std::to_string(count_in(p, "lines"));
  for (const char* name : {"level", "first", "last", "first_id", "last_id"}) {
    const std::string value = text_in(p, name);
    if (!value.empty()) facts.append(" ").append(name).append("=").append(value);
  }
  const char* before = " service_name=";
  for (const json& service : list_in(p, "services")) {
    facts.append(std::exchange(before, ",")).append(quoted_value(text_in(service, "name")));
  }
  const std::string pattern = text_in(p, "pattern");
  const std::string example = text_in(p, "example");
  return out.add_row(facts) &&
         out.add_row("  pattern: " + shortened(pattern, pattern_bytes_max).text) &&
         (example == pattern ||
          out.add_row("  last line: " + shortened(example, pattern_bytes_max).text));
}

void note_certainty(const json& novelty, tool_response& out) {
  if (flag_in(novelty, "certain")) {
    out.note(
        "These patterns are definitely new, because no earlier matching line in storage has any of "
        "them.");
    return;
  }
  const std::string reason = text_in(novelty, "reason");
  const char* const why = reason == "partial"      ? "some of them cannot be read at the moment"
                          : reason == "disks_only" ? "older lines are in the bucket"
                          : reason == "too_many_shapes" ? "they have too many patterns"
                                                        : "the time limit was reached";
  out.note("These patterns are probably new. Earlier lines were checked only back to " +
           time_text(count_in(novelty, "checked_from_ms")) + ", because " + why + ".");
}

// Returns the first of the patterns that have the most severe level.
const json& most_severe(const json& patterns) {
  return *std::max_element(patterns.begin(), patterns.end(), [](const json& a, const json& b) {
    return level_of_word(text_in(a, "level")) < level_of_word(text_in(b, "level"));
  });
}

void suggest_after_patterns(const selection& lines, const json& pattern, tool_response& out) {
  const selection its_lines = lines.with_term("_pattern=" + text_in(pattern, "id"));
  out.suggest("Show the context of the first line of the most severe pattern", "show_context",
              {{"id", text_in(pattern, "first_id")}});
  out.suggest("Show the lines of that pattern", "search_lines", its_lines.as_arguments());
  out.suggest("Count that pattern by host over time", "count_lines",
              its_lines.as_arguments({{"by", "host"}, {"every", step_for(lines)}}));
}

result<> tell_patterns(const tool_call& call, const http::held_response& response,
                       tool_response& out) {
  TRY_LET(const found_object found, read_object(response, "answer"));
  out.set_coverage(found.covered);
  const json& patterns = list_in(found.object, "patterns");
  const json& novelty = member_in(found.object, "new");
  const bool only_new = novelty.is_object();
  const selection lines =
      only_new ? call.lines.starting_at(ulid::lowest(count_in(novelty, "since_ms"))) : call.lines;
  std::size_t shown = 0;
  while (shown < patterns.size() && add_pattern_rows(patterns[shown], out)) ++shown;
  out.set_summary("Matching lines " + lines.range_text() + ": " +
                  std::to_string(count_in(found.object, "total")) +
                  (only_new ? ". New patterns: " : ". Patterns: ") +
                  std::to_string(count_in(found.object, "distinct")) + ", of which " +
                  std::to_string(shown) + " are shown. <*> stands for a variable part.");
  if (const std::uint64_t ungrouped = count_in(found.object, "ungrouped"); ungrouped > 0) {
    out.note("Lines left ungrouped because there are too many patterns: " +
             std::to_string(ungrouped) + ". Narrow the search.");
  }
  if (!patterns.empty()) {
    if (only_new) note_certainty(novelty, out);
    suggest_after_patterns(lines, most_severe(patterns), out);
  } else if (count_in(found.object, "total") > 0) {
    out.suggest("Find existing patterns that have become more frequent", "find_patterns",
                lines.as_arguments({{"sort", "growth"}}));
  } else {
    suggest_wider_search(lines, out);
  }
  return {};
}

}  // namespace

tool find_patterns_tool() {
  return {
      "find_patterns",
      "Find patterns and new messages",
      "Groups matching log lines by message, ignoring variable parts, so that a million lines "
      "become a short list. With `new_since`, it shows only messages that never occurred before. "
      "In any search, `_pattern=ID` selects the lines of a pattern and `_pattern!=ID` hides them.",
      selection_parameters(
          {{"new_since",
            "Use instead of `from` to show only patterns that first occurred after this time. "
            "Accepts the same formats as `from`, or a condition such as `version=1.4.2`, meaning "
            "the time of its first match."},
           {"sort",
            "The sort order. `growth` compares the second half of the range with the first.",
            {"frequent", "rare", "growth"}},
           {"limit", "The number of patterns.", {}, number_range{1, 100, 15}}}),
      ask_for_patterns,
      tell_patterns};
}

}  // namespace oklog::mcp
