#include "oklog/erasure/erasure_question.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "oklog/base/error_cause.h"
#include "oklog/base/percent.h"
#include "oklog/base/shell_word.h"
#include "oklog/erasure/erasure_reading.h"
#include "oklog/query/formats/definitions.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/record_writer.h"
#include "oklog/query/search_filter.h"
#include "oklog/query/spellings.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog {
namespace {

constexpr std::array<std::string_view, 13> choosing_parameters{
    "q",     "and",    "not",  "regex",   "i",    "invert",        "topic",
    "where", "search", "case", "extract", "list", format_parameter};

bool has_negation(const search_node& node) {
  return node.negated || std::ranges::any_of(node.children, has_negation);
}

bool asks_more_than_topics(const query& q) {
  return !q.patterns.empty() || !q.also.empty() || !q.without.empty() || !q.where.empty() || q.list;
}

// Detects a pattern that matches every line, so that an unset shell variable cannot erase a topic.
bool matches_any_line(const std::string& name, const std::string& value, bool regex) {
  if (name != "q" && name != "and" && name != "search") return false;
  const parameters alone{{name, value}, {"regex", regex && name != "search" ? "1" : "0"}};
  const auto q = erasure_query(alone, ulid_min, ulid_max);
  return q && q->where.empty() && q->topics.empty() && !excludes(*q) && q->match->matches("") &&
         q->match->matches("x");
}

// Returns true for a condition such as `user!=`, which is what "user!=$UNSET" becomes.
bool lacks_value(const std::string& condition) {
  const condition_text parts = split_condition(condition);
  return !parts.op.empty() && parts.value.empty();
}

// The parser treats `user:` as plain text, which would match the lines of every user.
bool term_lacks_value(const search_term& term, std::string_view search) {
  if (term.kind == term_kind::text && search.substr(0, term.end).ends_with(':')) return true;
  const auto child_lacks_value = [search](const search_term& child) {
    return term_lacks_value(child, search);
  };
  return std::ranges::any_of(term.conditions, lacks_value) ||
         std::ranges::any_of(term.children, child_lacks_value);
}

// Queries ignore some empty values, but ignoring them here would erase more lines than intended.
result<> check_not_empty(const std::string& name, const std::string& value) {
  const std::string hint = " Check whether a shell variable is unset.";
  if (value.empty() && name != "q" && name != "and") {  // See matches_any_line().
    return fail(errc::invalid, "the value of '" + name + "' is empty." + hint);
  }
  bool lacking = name == "where" && lacks_value(value);
  if (name == "search") {
    const auto terms = parse_search(value);
    lacking = terms && term_lacks_value(*terms, value);
  }
  if (!lacking) return {};
  return fail(errc::invalid, "a value is missing in " + shell_word(excerpt(value)) + "." + hint +
                                 " To select an empty field, use -where 'NAME~^$', and to match "
                                 "this exact text, use -q.");
}

// Returns text such as "user=1042" if the condition matches exactly one value, and "" otherwise.
std::string condition_as_text(const std::string& condition, bool with_name = true) {
  const auto made = field_condition::make(condition, false);
  if (!made || made->name().is_topic()) return {};
  const std::string* const value = made->only_value();
  if (value == nullptr || value->empty()) return {};
  return with_name ? made->name().name() + "=" + *value : *value;
}

// Moves single-value conditions from `search` to `texts`, and returns the rest of the search.
std::string take_texts_of_search(const std::string& search, std::vector<std::string>& texts) {
  auto terms = parse_search(search);
  if (!terms) return search;
  std::erase_if(terms->children, [&texts](const search_term& term) {
    if (term.kind != term_kind::condition || term.conditions.size() != 1) return false;
    std::string text = condition_as_text(term.conditions.front());
    if (text.empty()) return false;
    texts.push_back(std::move(text));
    return true;
  });
  return search_text(*terms);
}

// Replaces terms such as `user=a` and `user:(a OR b)` with text searches for their values. Returns
// true if any term was replaced.
bool replace_fields_with_values(search_term& term) {
  bool replaced = false;
  for (search_term& child : term.children) replaced = replace_fields_with_values(child) || replaced;
  if ((term.op != "=" && term.op != ":") || term.conditions.empty()) return replaced;
  const auto condition = field_condition::make(term.conditions.front(), false);
  if (!condition || condition->name().is_topic()) return false;
  std::string alternatives;
  for (const std::string& value : term.values) {
    if (value.empty() || value.find_first_of("\"\\*") != std::string::npos) return false;
    alternatives.append(alternatives.empty() ? "\"" : " OR \"").append(value).append("\"");
  }
  term.spelled = term.values.size() == 1 ? alternatives : "(" + alternatives + ")";
  return true;
}

bool may_have_letters(const std::string& text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c >= 'A'; });
}

std::string regex_of_text(std::string_view text) {
  std::string pattern;
  for (const char c : text) {
    if (std::ispunct(static_cast<unsigned char>(c)) != 0) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

parameters with_range_of(const query& q, parameters question) {
  if (q.from.ms() > 0) question.emplace_back("from", format_ulid_time(q.from));
  if (q.ahead_ms == 0) question.emplace_back("to", format_ulid_time(q.to));
  return question;
}

// Returns a query for the lines that contain all of `texts` and match `rest`, in the range of `q`.
parameters with_texts(const query& q, const std::vector<std::string>& texts,
                      const parameters& rest) {
  // Several `q` parameters would be combined with OR, so additional texts use `and`.
  const bool has_pattern = std::ranges::any_of(rest, [](const auto& p) { return p.first == "q"; });
  const bool regex =
      q.regex && std::ranges::any_of(rest, [](const auto& p) { return p.first == "regex"; });
  parameters all;
  for (const std::string& text : texts) {
    all.emplace_back(all.empty() && !has_pattern ? "q" : "and", regex ? regex_of_text(text) : text);
  }
  all.insert(all.end(), rest.begin(), rest.end());
  return with_range_of(q, std::move(all));
}

bool has_other_spellings(const std::string& text) {
  return percent_encode(text) != text || text.find('~') != text.npos;
}

bool term_has_other_spellings(const search_term& term) {
  const auto has = [](const text_parts& p) { return std::ranges::any_of(p, has_other_spellings); };
  return std::ranges::any_of(term.texts, has) ||
         std::ranges::any_of(term.children, term_has_other_spellings);
}

// Returns a regex for all escaped forms of a text term, a wildcard or an OR of them, or else "".
std::string spellings_of_term(const search_term& term, bool any_case) {
  if (term.negated || term.kind == term_kind::all || !term.conditions.empty()) return {};
  if (!term.texts.empty()) return regex_of_spellings(term.texts.front(), {any_case, true});
  std::string any;
  for (const search_term& child : term.children) {
    const std::string one = spellings_of_term(child, any_case);
    if (one.empty()) return {};
    any.append(any.empty() ? "" : "|").append(one);
  }
  return any;
}

// Adds the search to `out`. Returns true if any term had other spellings and became a regex.
bool add_spelled_search(const std::string& search, bool any_case, parameters& out) {
  auto terms = parse_search(search);
  if (!terms) return false;
  const std::size_t moved = std::erase_if(terms->children, [&](const search_term& term) {
    const std::string regex =
        term_has_other_spellings(term) ? spellings_of_term(term, any_case) : "";
    if (!regex.empty()) out.emplace_back("and", regex);
    return !regex.empty();
  });
  if (!terms->children.empty()) out.emplace_back("search", search_text(*terms));
  return moved > 0;
}

}  // namespace

bool chooses_lines(std::string_view parameter) {
  return std::ranges::count(choosing_parameters, parameter) > 0;
}

result<erasure_request> parse_erasure_request(const parameters& params, wall_time now) {
  erasure_request request;
  for (const auto& [name, value] : params) {
    TRY(check_not_empty(name, value));
    if (name == "from" || name == "to") continue;
    if (name == "once") {
      if (value != "1") return fail(errc::invalid, "'once' must be 1 or omitted");
      request.once = true;
      continue;
    }
    if (!chooses_lines(name)) {
      return with_cause(fail(errc::invalid, "an erasure does not take '" + excerpt(name) + "'"),
                        {causes::unknown_parameter, {{"name", excerpt(name)}}});
    }
    request.question.emplace_back(name, value);
  }
  parameters ranged = params;
  ranged.emplace_back("from", format(ulid_min));  // Used only if `params` has no `from`.
  TRY_LET(request.asked, parse_with_inline_list(ranged, now));
  for (const auto& [name, value] : request.question) {
    if (!matches_any_line(name, value, request.asked.regex)) continue;
    return fail(errc::invalid, "a pattern is empty or would otherwise match every line");
  }
  if (request.asked.topics.empty() && !asks_more_than_topics(request.asked)) {
    return fail(
        errc::invalid,
        "specify which lines to erase with a pattern, a condition, a search, a list or a topic");
  }
  if (request.asked.from.ms() > static_cast<std::uint64_t>(unix_ms(now))) {
    return fail(errc::invalid,
                "'from' is in the future, but an erasure covers only lines up to the time when it "
                "is confirmed");
  }
  return request;
}

result<query> erasure_query(parameters question, const ulid& from, const ulid& to) {
  question.insert(question.begin(), {{"from", format(from)}, {"to", format(to)}, {"audit", "no"}});
  question = without_reading_mark(std::move(question));
  question.push_back(label_rules_mark(first_label_rules));  // Used only if `question` has none.
  TRY_LET(query q, parse_with_inline_list(question, wall_time()));
  TRY(bind_definitions(q, definitions_in(question)));
  return q;
}

bool excludes(const query& q) {
  if (q.invert || !q.without.empty()) return true;
  for (std::size_t i = 0; i < q.where.size(); ++i) {
    if (q.where[i].negated()) return true;
  }
  const search_filter* const search = q.where.search();
  return search != nullptr && has_negation(search->root());
}

std::vector<std::string> whole_topics_of(const query& q) {
  if (q.invert || asks_more_than_topics(q)) return {};
  std::vector<std::string> topics = q.topics;
  std::erase(topics, audit_topic);
  return topics;
}

std::shared_ptr<const query> once_question(const erasure& e) {
  if (e.facts.found.takes_late_lines || e.question.empty()) return nullptr;
  if (!reads_as_previewed(e.question)) return nullptr;
  auto q = erasure_query(e.question, e.facts.from, e.facts.to);
  return q && !excludes(*q) ? std::make_shared<const query>(std::move(*q)) : nullptr;
}

parameters question_as_text(const erasure_request& request) {
  const query& q = request.asked;
  if (excludes(q)) return {};
  std::vector<std::string> texts;
  parameters rest;
  for (const auto& [name, value] : request.question) {
    if (name == "search") {
      std::string left = take_texts_of_search(value, texts);
      if (!left.empty()) rest.emplace_back(name, std::move(left));
    } else if (name == "where" && !condition_as_text(value).empty()) {
      texts.push_back(condition_as_text(value));
    } else {
      rest.emplace_back(name, value);
    }
  }
  if (texts.empty()) return {};
  return with_texts(q, texts, rest);
}

parameters question_as_values(const erasure_request& request) {
  if (excludes(request.asked)) return {};
  std::vector<std::string> values;
  parameters rest;
  bool replaced = false;
  for (const auto& [name, value] : request.question) {
    if (name == "where" && !condition_as_text(value).empty()) {
      values.push_back(condition_as_text(value, false));
      continue;
    }
    rest.emplace_back(name, value);
    if (name != "search") continue;
    auto terms = parse_search(value);
    if (!terms || !replace_fields_with_values(*terms)) continue;
    rest.back().second = search_text(*terms);
    replaced = true;
  }
  if (values.empty() && !replaced) return {};
  // Names and addresses often appear in another case. A search ignores case by default.
  std::erase_if(rest, [](const auto& p) { return p.first == "case"; });
  if (std::ranges::any_of(values, may_have_letters)) {
    std::erase_if(rest, [](const auto& p) { return p.first == "i"; });
    rest.emplace_back("i", "1");
  }
  return with_texts(request.asked, values, rest);
}

parameters question_without_formats(const erasure_request& request) {
  if (request.definitions.empty() || excludes(request.asked)) return {};
  parameters question = request.question;
  std::erase_if(question, [](const auto& p) { return p.first == format_parameter; });
  question.emplace_back(format_parameter, no_format);
  return with_range_of(request.asked, std::move(question));
}

parameters question_to_save(const erasure_request& request) {
  parameters question = request.question;
  for (const std::string& one : request.definitions)
    question.emplace_back(definition_parameter, one);
  const bool reads_origins = request.may_have_origins && should_save_label_rules(request.asked);
  if (reads_origins || needs_label_rules(request.asked))
    question.push_back(label_rules_mark(current_label_rules));
  return with_reading_mark(std::move(question));
}

parameters question_in_any_spelling(const erasure_request& request) {
  if (request.asked.invert) return {};
  // Parse the flags again without the search, which may have set patterns and flags in `asked`.
  parameters flags = request.question;
  std::erase_if(flags,
                [](const auto& p) { return p.first == "search" || p.first == format_parameter; });
  const auto own = erasure_query(flags, ulid_min, ulid_max);
  const bool literal = own && !own->regex;
  const bool ignore_case = request.asked.ignore_case;
  const bool exact = std::ranges::count(flags, parameters::value_type("case", "exact")) > 0;
  parameters all{{"regex", "1"}};
  bool widened = false;
  for (const auto& [name, value] : request.question) {
    if (name == "search") {
      widened = add_spelled_search(value, ignore_case || !exact, all) || widened;
    } else if (literal && (name == "q" || name == "and")) {
      widened = widened || has_other_spellings(value);
      all.emplace_back(name, regex_of_spellings({value}, {ignore_case || own->fold_case, true}));
    } else if (name != "regex") {
      all.emplace_back(name, literal && name == "not" ? regex_of_text(value) : value);
    }
  }
  return widened ? with_range_of(request.asked, std::move(all)) : parameters();
}

std::string question_flags(const parameters& question) {
  std::string text;
  for (const auto& [name, value] : without_reading_mark(question)) {
    if (name == definition_parameter || name == label_rules_parameter) continue;
    text.append(text.empty() ? "-" : " -").append(name == format_parameter ? "format" : name);
    const bool is_switch = name == "regex" || name == "i" || name == "invert";
    if (!is_switch) {
      text.append(" ").append(
          shell_word(printable(name == "list" ? shown_list_parameter(value) : value)));
    } else if (value != "true" && value != "1") {
      text.append("=").append(shell_word(printable(value)));
    }
  }
  return text;
}

}  // namespace oklog
