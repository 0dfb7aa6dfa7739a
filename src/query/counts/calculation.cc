#include "oklog/query/calculation.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/grouping.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr const char* known_functions =
    "expected count, rate, count(distinct NAME), count(CONDITION), percent(CONDITION), or one of "
    "sum, avg, min, max, p50 to p99.9 with a field, such as p95(duration_ms)";

// Rejects search syntax, which a condition would take literally, so that an alert never fired.
result<> check_single_condition(const condition_text& condition) {
  if (condition.op == "~") return {};
  for (const std::string_view word : {" AND ", " OR ", " and ", " or ", "&&", "||"}) {
    const std::size_t at = condition.value.find(word);
    if (at == std::string::npos) continue;
    if (split_condition(trim(condition.value.substr(at + word.size()))).op.empty()) continue;
    return fail(errc::invalid,
                "expected a single condition. To restrict the lines that are counted, add the "
                "other condition to the query");
  }
  const bool is_list = condition.value.find(',') != std::string::npos &&
                       condition.value.find(' ') == std::string::npos;
  if (condition.op != "=" || (!is_list && condition.value.find('*') == std::string::npos))
    return {};
  return fail(errc::invalid,
              "a condition cannot have a list of values or a wildcard. Use a regular expression, "
              "as in status~^(500|503)$ or path~^/api/");
}

// Splits at the commas that are neither in quotes nor in parentheses. The value of a condition
// may contain nested parentheses, and a backslash there escapes the next character.
std::vector<std::string_view> split_functions(std::string_view text) {
  std::vector<std::string_view> all;
  bool quoted = false;
  bool in_value = false;
  int depth = 0;
  std::size_t begin = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (in_value && text[i] == '\\') {
      ++i;
      continue;
    }
    if (text[i] == '"') quoted = !quoted;
    if (quoted) continue;
    if (text[i] == '(') ++depth;
    if (text[i] == ')') --depth;
    in_value = depth > 0 && (in_value || text[i] == '=' || text[i] == '~');
    if (text[i] != ',' || depth > 0) continue;
    all.push_back(trim(text.substr(begin, i - begin)));
    begin = i + 1;
  }
  all.push_back(trim(text.substr(begin)));
  return all;
}

// p95, p99.9
std::optional<percentile> parse_percentile(std::string_view word) {
  if (!word.starts_with('p') || word.ends_with('.')) return std::nullopt;
  word.remove_prefix(1);
  const auto whole = parse_number<std::uint8_t>(take_until(word, '.'));
  if (!whole || word.size() > 3) return std::nullopt;
  const auto thousandths =
      parse_number<std::uint32_t>(std::string(word) + std::string(3 - word.size(), '0'));
  if (!thousandths) return std::nullopt;
  const std::uint32_t parts = *whole * 1000U + *thousandths;
  if (parts == 0 || parts > percentile::whole) return std::nullopt;
  return percentile{parts};
}

std::optional<calc_kind> kind_with_field(std::string_view word) {
  constexpr std::array<std::pair<std::string_view, calc_kind>, 5> kinds{
      {{"count", calc_kind::values},
       {"sum", calc_kind::sum},
       {"avg", calc_kind::avg},
       {"min", calc_kind::min},
       {"max", calc_kind::max}}};
  for (const auto& [name, kind] : kinds) {
    if (word == name) return kind;
  }
  return parse_percentile(word) ? std::optional(calc_kind::quantile) : std::nullopt;
}

result<std::string_view> parse_argument(std::string_view text) {
  const bool quoted = text.size() >= 2 && text.front() == '"' && text.back() == '"';
  if (quoted) text = text.substr(1, text.size() - 2);
  if (text.empty()) return fail(errc::invalid, "the field name is missing");
  if (text.size() > group_name_bytes_max) return fail(errc::invalid, "the field name is too long");
  if (text.find_first_of(quoted ? "\"" : "\" ,()*") != text.npos) {
    return fail(
        errc::invalid,
        "expected a single field name. If the name contains spaces, put it in double quotes");
  }
  return text;
}

}  // namespace

result<calculation> calculation::parse(std::string_view text) {
  const std::vector<std::string_view> parts = split_functions(text);
  if (parts.size() > calc_functions_max) {
    return fail(errc::invalid, "a calculation can use at most " +
                                   std::to_string(calc_functions_max) + " functions");
  }
  calculation all;
  for (const std::string_view part : parts) {
    if (part.empty()) return fail(errc::invalid, known_functions);
    const result<> added = all.add(part);
    if (!added) return with_context(excerpt(part), added.error());
  }
  if (all.fields_.size() > measured_names_max) {
    return fail(errc::invalid, "a calculation can use at most " +
                                   std::to_string(measured_names_max) + " fields and conditions");
  }
  return all;
}

result<> calculation::add(std::string_view text) {
  calc_function f{std::string(text)};
  const std::size_t open = text.find('(');
  const std::string_view word = trim(text.substr(0, open));
  if (open != text.npos && !text.ends_with(')')) return fail(errc::invalid, known_functions);
  std::string_view inside =
      open == text.npos ? "" : trim(text.substr(open + 1, text.size() - open - 2));
  if ((word == "count" || word == "rate") && (inside.empty() || inside == "*")) {
    f.kind = word == "count" ? calc_kind::lines : calc_kind::rate;
    functions_.push_back(std::move(f));
    return {};
  }
  const bool has_operator = !split_condition(inside).op.empty();
  if (word == "percent" && !has_operator) {
    return fail(errc::invalid, "expected a condition with an operator, as in percent(status>=500)");
  }
  if (has_operator && (word == "count" || word == "percent")) {
    f.kind = word == "count" ? calc_kind::matching : calc_kind::percent;
    f.condition = inside;
    return add_condition(std::move(f));
  }
  if (word == "distinct" && !inside.empty()) {
    return fail(errc::invalid, "did you mean count(distinct " + excerpt(inside) + ")?");
  }
  const std::optional<calc_kind> kind = kind_with_field(word);
  if (!kind) return fail(errc::invalid, known_functions);
  f.kind = *kind;
  f.rank = parse_percentile(word).value_or(percentile());
  constexpr std::string_view distinct = "distinct ";
  if (f.kind == calc_kind::values && (std::string(inside) + ' ').starts_with(distinct)) {
    f.kind = calc_kind::distinct;
    inside = trim(inside.substr(distinct.size() - 1));
  }
  TRY_LET(const std::string_view name, parse_argument(inside));
  f.field = need_field(name, f);
  functions_.push_back(std::move(f));
  return {};
}

result<> calculation::add_condition(calc_function f) {
  // An unclosed parenthesis or quote would make the following functions part of the value.
  if (split_functions(f.text + ",").size() != 2) {
    return fail(errc::invalid,
                "the parentheses and quotes in a condition must be balanced. To match a single "
                "one, use a regular expression and put a backslash before the character");
  }
  TRY(check_single_condition(split_condition(f.condition)));
  TRY_LET(const field_condition condition, field_condition::make(f.condition, false));
  f.field = need_field(split_condition(f.condition).name, f);
  fields_[f.field].condition = f.condition;
  fields_[f.field].met_if_missing = condition.holds(field_values()) == truth::yes;
  functions_.push_back(std::move(f));
  return {};
}

std::size_t calculation::need_field(std::string_view name, const calc_function& f) {
  const calc_kind kind = f.kind;
  auto at = std::ranges::find_if(fields_, [&](const calc_field& field) {
    return field.name == name && field.condition == f.condition;
  });
  if (at == fields_.end()) at = fields_.insert(at, {std::string(name)});
  at->numbers = at->numbers || kind >= calc_kind::sum;
  at->sum = at->sum || kind == calc_kind::sum || kind == calc_kind::avg;
  at->quantiles = at->quantiles || kind == calc_kind::quantile;
  at->distinct = at->distinct || kind == calc_kind::distinct;
  return static_cast<std::size_t>(at - fields_.begin());
}

std::vector<std::string> calculation::field_names() const {
  std::vector<std::string> names;
  names.reserve(fields_.size());
  for (const calc_field& f : fields_) names.push_back(f.name);
  return names;
}

std::vector<std::string> calculation::conditions() const {
  std::vector<std::string> texts;
  texts.reserve(fields_.size());
  for (const calc_field& f : fields_) texts.push_back(f.condition);
  return texts;
}

bool calculation::has(calc_kind kind) const {
  return std::ranges::find(functions_, kind, &calc_function::kind) != functions_.end();
}

}  // namespace oklog
