#include "oklog/erasure/erasure_question.h"

#include <algorithm>
#include <array>

#include "oklog/base/shell_word.h"
#include "oklog/query/search_filter.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr std::array<std::string_view, 11> choosing_parameters{
    "q", "and", "not", "regex", "i", "invert", "topic", "where", "search", "case", "extract"};

bool has_negation(const search_node& node) {
  return node.negated || std::ranges::any_of(node.children, has_negation);
}

bool has_condition(const query& q) {
  return !q.patterns.empty() || !q.also.empty() || !q.without.empty() || !q.topics.empty() ||
         !q.where.empty();
}

// An unset shell variable must not erase a whole topic.
bool matches_any_line(const std::string& name, const std::string& value, bool regex) {
  if (name != "q" && name != "and" && name != "search") return false;
  const parameters alone{{name, value}, {"regex", regex && name != "search" ? "1" : "0"}};
  const auto q = erasure_query(alone, ulid_min, ulid_max);
  return q && q->where.empty() && q->topics.empty() && !excludes(*q) && q->match->matches("") &&
         q->match->matches("x");
}

}  // namespace

result<erasure_request> parse_erasure_request(const parameters& params, wall_time now) {
  erasure_request request;
  for (const auto& [name, value] : params) {
    if (name == "from" || name == "to") continue;
    if (std::ranges::find(choosing_parameters, name) == choosing_parameters.end()) {
      return fail(errc::invalid, "an erasure does not take '" + excerpt(name) + "'");
    }
    request.question.emplace_back(name, value);
  }
  parameters ranged = params;
  ranged.emplace_back("from", format(ulid_min));  // the first one counts
  TRY_LET(request.asked, parse_query(ranged, now));
  for (const auto& [name, value] : request.question) {
    if (!matches_any_line(name, value, request.asked.regex)) continue;
    return fail(errc::invalid, "a pattern is empty, or matches every line for another reason");
  }
  if (!has_condition(request.asked)) {
    return fail(errc::invalid,
                "say which lines to erase, with a pattern, a condition, a search or a topic");
  }
  if (request.asked.from.ms() > static_cast<std::uint64_t>(unix_ms(now))) {
    return fail(errc::invalid, "'from' is in the future, but an erasure ends when it is confirmed");
  }
  return request;
}

result<query> erasure_query(parameters question, const ulid& from, const ulid& to) {
  question.insert(question.begin(), {{"from", format(from)}, {"to", format(to)}, {"audit", "no"}});
  return parse_query(question, wall_time());
}

bool excludes(const query& q) {
  if (q.invert || !q.without.empty()) return true;
  for (std::size_t i = 0; i < q.where.size(); ++i) {
    if (q.where[i].negated()) return true;
  }
  const search_filter* const search = q.where.search();
  return search != nullptr && has_negation(search->root());
}

std::string question_flags(const parameters& question) {
  std::string text;
  for (const auto& [name, value] : question) {
    text.append(text.empty() ? "-" : " -").append(name);
    const bool is_switch = name == "regex" || name == "i" || name == "invert";
    if (!is_switch) {
      text.append(" ").append(shell_word(printable(value)));
    } else if (value != "true" && value != "1") {
      text.append("=").append(shell_word(printable(value)));
    }
  }
  return text;
}

}  // namespace oklog
