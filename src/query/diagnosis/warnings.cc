#include "oklog/query/warnings.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/json.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/level.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"
#include "query/diagnosis/repair.h"
#include "query/fields/network_set.h"
#include "query/fields/quantity.h"
#include "query/search/offers.h"
#include "query/search/syntax.h"

namespace oklog {
namespace {

// The web UI translates these messages by their codes (ui/src/words/said_zh.ts).
constexpr std::array<std::pair<std::string_view, std::string_view>, 24> warning_wordings{{
    {"final_break",
     "{text} ends with a line break, so it cannot match the end of a line. In YAML, use >- or |- "
     "instead of > or |"},
    {"inner_break",
     "{text} contains a line break, so it can match only multi-line records. For several values, "
     "repeat the flag or use a YAML list"},
    {"split_list",
     "{text} is treated as the name of a field that must exist. Several values require a search, "
     "as in -search status=500,502"},
    {"invisible",
     "{text} contains a non-breaking space or an invisible character, which must occur in the line "
     "too. If you pasted this text, retype it"},
    {"typographic",
     "{text} contains a typographic quotation mark or dash, which does not match the plain "
     "character. If you pasted this text, retype it"},
    {"logql",
     "{text} is treated as text to search for. Instead of a LogQL selector, use -where, as in "
     "-where app=web"},
    {"condition",
     "{text} is treated as text to search for. To filter by a field or label, use -where {other}"},
    {"search_syntax",
     "{text} is treated as text to search for. For operators, conditions and wildcards, use "
     "-search {other}"},
    {"regex", "{text} is treated as text to search for. For a regular expression, add -regex"},
    {"quoted", "the quotation marks in {text} are treated as part of the text to search for"},
    {"phrase",
     "{text} is treated as a phrase. To match its words in any order, use -search {other}"},
    {"foreign_syntax", "{text} is treated as text to search for. Did you mean {other}?"},
    {"regex_word",
     "{text} is treated as text to search for. Use OR between alternatives, or put a regular "
     "expression between slashes"},
    {"regex_value",
     "{text} is treated as one literal value. To match a regular expression, use ~ instead of ="},
    {"word_boundary",
     "{text} may miss lines, because \\b treats only ASCII letters as parts of a word. To match "
     "whole words in any language, remove \\b and use -w"},
    {"status_class",
     "{text} is treated as one literal value. To match a range, use comparisons such as "
     "status>=500"},
    {"time", "{text} does not set a time range. It is treated as text to search for"},
    {"no_such_level",
     "{text} is not a standard log level (trace, debug, info, warn, error or fatal), so only lines "
     "with exactly this level match"},
    {"no_such_topic",
     "{text} can never match, because topic names consist of letters, digits, _ and -"},
    {"no_such_label", "{text} can never match, because no label can have this name and value"},
    {"contradiction", "{text} contradicts {other}, and a line must match both"},
    {"nothing_to_invert", "-invert without -q excludes every line"},
    {"earlier_service",
     "in this rule, {text} means only a field or label with that name, because the rule was first "
     "saved while a node ran oklog 0.7.0 or earlier. To include the services that oklog derives, "
     "use service_name instead"},
    {"earlier_origin",
     "this rule does not see the source and service that oklog adds to lines from Filebeat, "
     "Logstash and Fluentd, because it was first saved while a node ran oklog 0.7.0 or earlier. If "
     "it should, remove it and add it again once all nodes are upgraded"},
}};

// The kinds of text in a query. Each check applies to some of them.
enum text_role : std::uint8_t {
  literal_text = 1,  // The value of `q`, `and` or `not`, without `regex`.
  search_word = 2,   // A word in a search that is not in quotes.
  field_value = 4,   // A value that a field must equal.
  other_text = 8,
  any_text = 15,
};

struct text_check {
  int roles;
  warning_level level;
  const char* code;
  re2::RE2 pattern;
};

// Only the first check that matches a text is reported.
std::span<const text_check> text_checks() {
  static const std::array<text_check, 19> all{{
      {any_text, warning_level::certain, "final_break", {R"(.[\r\n]$)"}},
      {any_text, warning_level::probable, "inner_break", {R"(.[\r\n])"}},
      {any_text,
       warning_level::probable,
       "invisible",
       {R"([\x{a0}\x{ad}\x{2007}\x{200b}\x{202f}\x{2060}\x{feff}])"}},
      {any_text,
       warning_level::probable,
       "typographic",
       {R"(^[„‘]|^[[:ascii:]]*[“”]|\w’[st]\b|^[–—−]\pL)"}},
      {literal_text, warning_level::probable, "logql", {R"(^\{\w+[=!]~?")"}},
      {literal_text, warning_level::probable, "condition", {R"(^\pL[\w.]*(!=|[<>]=?)\d[\w.]*$)"}},
      {literal_text,
       warning_level::probable,
       "search_syntax",
       {R"(\S (OR|AND|\|\|) \S|^NOT \p{Ll}|^\*\pL|^\w+\*\w*$)"}},
      {literal_text,
       warning_level::probable,
       "regex",
       {R"(^[^|:]*\w(\|\w[^|]*)+$|\.[*+]|\\[dsw][+*{]|\\\.\w|^\^\w|\(\?i\)|\[0-9)"}},
      {literal_text, warning_level::probable, "quoted", {R"(^["']\w+( \w+)+["']$)"}},
      {literal_text, warning_level::hint, "condition", {R"(^\pL[\w.]*(!?[=~]|[<>]=?)[^\s=~]\S*$)"}},
      {literal_text, warning_level::hint, "regex", {R"(^[^|]+(\|[^|]+)+$|\\|^\^|\$$)"}},
      {literal_text, warning_level::hint, "quoted", {R"(^".+"$)"}},
      {literal_text,
       warning_level::hint,
       "search_syntax",
       {R"((?i)(^| )(\pL[\w.]*(:[^/: ]|[=<>~]+[^= ])|(and|or|not|&&) \S)|\*)"}},
      {literal_text, warning_level::hint, "phrase", {R"(\S \S)"}},
      {search_word,
       warning_level::probable,
       "regex_word",
       {R"(\w\|\w|(^|\pL)\.[*+]\pL|\\[dsw][+*{]|^\^\w)"}},
      {field_value,
       warning_level::probable,
       "regex_value",
       {R"(^\(?\w+(\|\w+)+\)?$|^\.[*+]|\\[dsw][+*{]|^\^.|^\d\.\.$)"}},
      {field_value, warning_level::probable, "status_class", {R"(^[1-5](xx|XX)$)"}},
      {other_text,
       warning_level::probable,
       "word_boundary",
       {R"(\\[b<](\(\?[:i]\)?|[(\[])*[^\PL[:ascii:]]|[^\PL[:ascii:]][)\]+*?]*\\[b>])"}},
      {other_text,
       warning_level::hint,
       "word_boundary",
       {R"(\\[b<>].*([^\PL[:ascii:]]|\\p)|([^\PL[:ascii:]]|\\p).*\\[b<>])"}},
  }};
  return all;
}

std::string flag_with_value(const char* flag, const std::string& value) {
  return std::string(flag).append(" ").append(shell_word(excerpt(value)));
}

bool has_only_conditions(const search_term& term) {
  return term.is_group() ? std::ranges::all_of(term.children, has_only_conditions)
                         : !term.name.empty();
}

// Returns true if the text, parsed as a search, has only conditions and differs from `condition`.
bool differs_as_search(const std::string& text, const condition_text& condition) {
  if (condition.name.starts_with('@')) return false;  // Only a search strips the @.
  const auto search = parse_search(text);
  const auto same = parse_search(no_match::term_of_condition(condition));
  return search && same && has_only_conditions(*search) &&
         search_text(*search) != search_text(*same);
}

// In where=, a second operator character, as in `==` or `=~`, becomes part of the value.
std::string about_second_sign(const std::string& value) {
  if (value.starts_with('~'))
    return "to match a regular expression, use ~ without =, or use -search";
  if (value.starts_with('=')) return "to compare a value, use a single =, or use -search";
  if (value.empty() || !quantity_of(trim(std::string_view(value).substr(1)))) return "";
  if (value.starts_with('>')) return "for \"at least\", use >=";
  return value.starts_with('<') ? "for \"at most\", use <=" : "";
}

// Converts "500, 502" to "500,502". Returns "" unless the value is a list of single words.
std::string tight_value_list(std::string_view value) {
  std::string list;
  for (const std::string_view item : split(value, ',')) {
    if (item == value || trim(item).empty() || grammar::contains_any(trim(item), " ")) return "";
    list.append(list.empty() ? "" : ",").append(trim(item));
  }
  return list;
}

// Returns the warning text that follows the condition, or "" if no warning is needed.
std::string about_where(const std::string& text) {
  const condition_text c = split_condition(text);
  if (c.name == pattern_field) return "";
  const std::string head = grammar::spell_name(c.name) + (c.negated ? "!" : "");
  const std::string compares =
      " treats " + shell_word(excerpt(c.value)) + " as one literal value; ";
  if (c.op == "=") {
    if (names_networks(c.value)) {
      return compares + "to match a network, use " +
             flag_with_value("-where", head + "<<" + c.value);
    }
    if (const std::string sign = about_second_sign(c.value); !sign.empty()) return compares + sign;
    if (const std::string list = tight_value_list(c.value); !list.empty()) {
      return compares + "to match several values, use " +
             flag_with_value("-search", head + "=" + list);
    }
  }
  if (differs_as_search(text, c)) {
    const char* const takes = c.op.empty() ? " treats the whole text as a field name; "
                                           : " treats everything after the operator as one value; ";
    return (c.op == "=" ? compares : takes) + "did you mean " + flag_with_value("-search", text) +
           "?";
  }
  const bool star = c.op == "=" && grammar::contains_any(c.value, "*");
  return star ? compares + "* is a wildcard only in -search" : "";
}

// Like no_match::without_habits(), but ignores phrases that are common in log messages, such as
// "could not", "not found", "file or directory" and "user 'root'". A marker hides them meanwhile.
no_match::repair without_foreign_syntax(std::string search) {
  static const re2::RE2 prose(
      R"((?i)\b(?:((?:could|can|is|are|was|were|do|does|did|has|have|will|would|should|must|may))"
      R"( )(not )|(not (?:found|ready|set|valid|enough|yet|an?|\w+(?:ed|ing|ble))\b)|)"
      R"((file )(or dir)|( )('\S+')))");
  re2::RE2::GlobalReplace(&search, prose, "\\1\\4\\6\x01\\2\\3\\5\\7");
  no_match::repair fixed = no_match::without_habits(search, no_match::likelihood::probable);
  std::erase(fixed.text, '\x01');
  return fixed;
}

// Returns true if no value can meet both conditions. Fields with plural names are assumed to be
// lists, whose elements can meet different conditions.
bool contradicts(const std::string& first, const std::string& second, const query& q) {
  static const re2::RE2 list_or_special(R"([^us]s$|^_)");
  const condition_text a = split_condition(first);
  const condition_text b = split_condition(second);
  if (a.negated || a.name != b.name || re2::RE2::PartialMatch(a.name, list_or_special))
    return false;
  if (b.op.empty()) return b.negated;
  const auto one = field_condition::make(first, false, q.extracted);
  const auto other = field_condition::make(second, q.ignore_case, q.extracted);
  if (!one || !other) return false;
  if (const std::string* const value = one->only_value()) return other->fits(*value) == b.negated;
  return a.op.starts_with('>') && b.op.starts_with('<') && other->compares() &&
         !(one->fits(b.value) && other->fits(a.value));
}

// Returns true if YAML has probably split a list of values, as in `where: [status=500,502]`.
bool continues_value_list(const condition_text& before, const condition_text& c) {
  static const re2::RE2 same_kind(R"(\d+,\d+|[A-Z]+,[A-Z]+)");
  if (before.op != "=" || !c.op.empty() || c.negated) return false;
  return before.name == "level" ? level_of_word(c.name) != line_level::none
                                : re2::RE2::FullMatch(before.value + "," + c.name, same_kind);
}

class query_checker {
 public:
  explicit query_checker(parameters asked) {
    std::erase_if(asked, [](const auto& p) { return p.first == "list"; });
    const auto q = parse_query(asked, wall_time());
    if (q) extracted_ = q->extracted;
    const auto is_set = [&](const char* name) {
      return std::ranges::count(asked, name, &parameters::value_type::first) > 0;
    };
    // A stored query has the words of its search in `q`, `and` and `not`, with i=fold.
    const bool from_search = std::ranges::count(asked, parameters::value_type("i", "fold")) > 0;
    const bool is_literal = !is_set("regex") || (q && !q->regex);
    std::string words;
    for (const auto& [name, value] : asked) {
      parameter_ = name;
      const bool is_pattern = name == "q" || name == "and" || name == "not";
      if (name == "search") {
        check_search(value);
      } else if (name == "where" || name == "field") {
        check_where(value);
      } else if (is_pattern && is_literal && from_search && name != "not" &&
                 !grammar::contains_any(value, " \"\r\n")) {
        words.append(words.empty() ? "" : " ").append(value);
      } else if (is_pattern || name == "extract" || name == "only") {
        check_text(value, is_pattern && is_literal && !from_search ? literal_text : other_text);
      }
    }
    parameter_ = "q";
    check_search(words);
    const auto is_hint = [](const query_warning& w) { return w.level == warning_level::hint; };
    if (q && std::ranges::all_of(found, is_hint)) check_contradictions(*q);
    if (q && q->extracted.label_rules() == first_label_rules) check_label_rules(*q, asked);
  }

  std::vector<query_warning> found;

 private:
  void add(std::string_view code, const std::string& argument, const std::string& other = "",
           warning_level level = warning_level::probable) {
    query_warning w{std::string(code),          level, parameter_, "\"" + excerpt(argument) + "\"",
                    shell_word(excerpt(other)), ""};
    const auto is_it = [code](const auto& wording) { return wording.first == code; };
    for (auto rest = std::ranges::find_if(warning_wordings, is_it)->second; !rest.empty();) {
      w.text += take_until(rest, '{');
      if (!rest.empty()) w.text += take_until(rest, '}') == "text" ? w.argument : w.other;
    }
    found.push_back(std::move(w));
  }

  void check_label_rules(const query& q, const parameters& asked) {
    const auto value_of = [&asked](const char* name) {
      const auto found = std::ranges::find(asked, name, &parameters::value_type::first);
      return found == asked.end() ? std::string() : found->second;
    };
    parameter_ = "where";
    if (depends_on_label_rules(q, value_of("by"), value_of("calc"))) {
      add("earlier_service", std::string(service_field));
    } else if (should_save_label_rules(q, value_of("by"), value_of("calc"))) {
      add("earlier_origin", "");
    }
  }

  void check_text(const std::string& text, text_role role) {
    for (const text_check& check : text_checks()) {
      if ((check.roles & role) == 0 || !re2::RE2::PartialMatch(text, check.pattern)) continue;
      return add(check.code, text, text, check.level);
    }
  }

  void check_value(const std::string& name, const std::string& value) {
    const std::size_t before = found.size();
    check_text(value, field_value);
    if (found.size() > before || grammar::contains_any(value, "*")) return;
    const field_name field(name, extracted_);
    const bool is_label = name.starts_with("label.") || name == host_label;
    if (field.is_topic() && !valid_topic(value)) {
      add("no_such_topic", name + "=" + value);
    } else if (name == "level" && field.is_level() && level_of_word(value) == line_level::none) {
      add("no_such_level", value);
    } else if (is_label && (value.empty() || value.size() > label_value_bytes_max ||
                            !valid_label_name(field.name()))) {
      add("no_such_label", name + "=" + value);
    }
  }

  void check_where(const std::string& text) {
    const condition_text c = split_condition(text);
    if (continues_value_list(std::exchange(previous_, c), c)) return add("split_list", text);
    const std::string about = grammar::contains_any(text, "\r\n") ? "" : about_where(text);
    if (!about.empty()) {
      found.push_back({"where_syntax", warning_level::certain, parameter_, excerpt(text), "",
                       flag_with_value("-where", text) + about});
    } else if (c.op == "=") {
      check_value(c.name, c.value);
    } else {
      check_text(text, other_text);
    }
  }

  void check_search(const std::string& typed) {
    const auto search = parse_search_leniently(typed);
    if (!search || find_noted(*search) != nullptr) return;
    const no_match::repair fixed = without_foreign_syntax(typed);
    if (fixed.reasons.empty() || !parse_search(fixed.text)) return check_term(*search, typed);
    const std::string& quoted = fixed.reasons.front().values.front().second;
    add("foreign_syntax", quoted.substr(1, quoted.size() - 2), std::string(trim(fixed.text)));
  }

  void check_term(const search_term& term, const std::string& typed) {
    for (const search_term& child : term.children) check_term(child, typed);
    const std::string list = no_match::value_list(term);
    const bool equals = term.op == "=" || term.op == ":";
    const std::string_view spelled =
        std::string_view(typed).substr(term.begin, term.end - term.begin);
    const bool is_quoted = grammar::contains_any(spelled, "\"");
    if (equals && names_networks(list)) {
      const std::string meant = no_match::term_of_condition({term.name, "<<", list, term.negated});
      const std::string text = excerpt(term_text(term));
      found.push_back({"network_as_text", warning_level::certain, parameter_, text, excerpt(meant),
                       text + " is compared as text; to match a network, use " +
                           flag_with_value("-search", meant)});
      return;
    }
    for (const grammar::offer& offer : grammar::offers_for(term)) {
      if (offer.code == "time") add("time", term.spelled);
    }
    const bool is_word = term.kind == term_kind::text || term.kind == term_kind::wildcard;
    for (const std::string& value : term.values) {
      if (is_quoted || !equals) {
        check_text(value, is_word && !is_quoted ? search_word : other_text);
      } else {
        check_value(term.name, value);
      }
    }
  }

  void check_contradictions(const query& q) {
    std::vector<std::string> required = q.also;
    if (q.patterns.size() == 1 && !q.invert) required.push_back(q.patterns.front());
    if (q.invert && q.patterns.empty()) return add("nothing_to_invert", "");
    const auto folded = [&q](const std::string& text) {
      return q.ignore_case || q.fold_case ? fold_ascii(text) : text;
    };
    for (const std::string& text : required) {
      for (const std::string& excluded : q.without) {
        const bool within = !q.regex && folded(text).find(folded(excluded)) != std::string::npos;
        if (excluded.empty() || (!within && text != excluded)) continue;
        return add("contradiction", text, "NOT " + excluded);
      }
    }
    parameter_ = "where";
    std::vector<std::string> conditions = q.where.texts();
    if (q.topics.size() == 1) conditions.push_back("topic=" + q.topics.front());
    for (const std::string& first : conditions) {
      for (const std::string& second : conditions) {
        if (first != second && contradicts(first, second, q))
          return add("contradiction", first, second);
      }
    }
  }

  extraction extracted_;
  condition_text previous_;  // The most recent `where` condition.
  std::string parameter_;    // The parameter that is being checked.
};

}  // namespace

std::vector<query_warning> query_warnings(const parameters& asked, warning_level least) {
  std::vector<query_warning> all = query_checker(asked).found;
  std::erase_if(all, [least](const query_warning& w) { return w.level < least; });
  return all;
}

std::string with_warnings(std::string response, const parameters& asked) {
  const std::vector<query_warning> all = query_warnings(asked);
  if (all.empty()) return response;
  ordered_json object = parse_ordered_json(response);
  for (const query_warning& w : all) {
    const ordered_json values{{"text", w.argument}, {"other", w.other}};
    object["warnings"].push_back({{"code", w.code}, {"values", values}, {"text", w.text}});
  }
  return json_text(object) + "\n";
}

}  // namespace oklog
