// Looks for the value that a condition was meant to have, and for other spellings of a text.
#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "oklog/base/ascii.h"
#include "oklog/base/edit_distance.h"
#include "oklog/base/text.h"
#include "oklog/query/spellings.h"
#include "oklog/query/terminal.h"
#include "query/diagnosis/evidence.h"
#include "query/fields/quantity.h"
#include "query/match/simple_case.h"
#include "query/search/syntax.h"

namespace oklog::no_match {
namespace {

constexpr std::size_t partial_bytes_min = 3;  // Shorter texts are part of too many values.

// Returns the values of the field `name` in the newest lines in which it matches the regex.
std::set<std::string> values_matching(evidence& known, const std::string& name,
                                      const std::string& regex) {
  field_reader reader;
  std::set<std::string> all;
  const some_lines lines = regex.empty() ? known.lines_with(name).lines
                                         : known.sample(term_of_condition({name, "~", regex}));
  const field_name field = field_in(lines, name);
  for (const probed_line& line : lines) {
    for (const auto value : reader.find(field, {line.topic, line.labels.get()}, line.text).values) {
      all.emplace(value);
    }
  }
  return all;
}

// Maps each character to one byte, so that a wrong letter counts as one typo in any alphabet.
std::string byte_per_character(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); at += character_at(text, at).size()) {
    bytes += fold_ascii(character_at(text, at).back());
  }
  return bytes;
}

// Values that differ only in their digits or in a prefix, such as web1 and web2 or healthy and
// unhealthy, name different things. In a word of three letters, only a swap counts as a typo.
bool is_typo_of(const std::string& typed, const std::string& value) {
  std::string a = byte_per_character(typed);
  std::string b = byte_per_character(value);
  const bool swapped =
      a.size() == 3 && std::ranges::is_permutation(a, b) && edit_distance(a, b) == 1;
  if (!swapped && !is_misspelt(a, b)) return false;
  if (a.size() < b.size()) a.swap(b);
  if (a.substr(2) == b) return false;
  std::erase_if(a, is_digit);
  std::erase_if(b, is_digit);
  return a != b;
}

// Returns a regex for the text with one character wrong, missing, added or swapped with the next.
std::string regex_of_typos(std::string_view text) {
  std::string any;
  for (std::size_t at = 0; at < text.size(); at += character_at(text, at).size()) {
    const std::string head = "|" + escape_regex(text.substr(0, at));
    const std::string_view one = character_at(text, at);
    const std::string_view tail = text.substr(at + one.size());
    any.append(head).append(".?.?").append(escape_regex(tail));
    if (tail.empty()) break;
    const std::string_view next = character_at(tail, 0);
    any.append(head).append(escape_regex(next)).append(escape_regex(one));
    any.append(escape_regex(tail.substr(next.size())));
  }
  return "(?i)^(?:" + any.substr(1) + ")";
}

// Removes the type and the instance from a systemd unit's name, so getty@tty1.service is getty.
std::string unit_stem(std::string name) {
  static const re2::RE2 ending(R"((@.*)?\.(service|socket|timer|scope|mount|target|path)$|@$)");
  re2::RE2::Replace(&name, ending, "");
  return name;
}

repair with_value(const char* code, const std::string& name, const std::string& typed,
                  const std::string& value) {
  return {{reason(code, {{"name", name}, {"text", typed}, {"value", value}})},
          term_of_condition({name, "=", value})};
}

std::optional<std::string> closest_to(const std::string& typed, std::set<std::string> values) {
  // A value with control characters could not be copied from a terminal.
  std::erase_if(values, [](const std::string& value) { return printable(value) != value; });
  const auto distance = [&](const std::string& value) { return edit_distance(typed, value); };
  if (values.empty()) return std::nullopt;
  return *std::ranges::min_element(values, {}, distance);
}

// The agent stores a system unit's name in the label `unit`, and a user unit's name in `source`.
std::optional<repair> similar_unit(const char* code, const std::string& typed, evidence& known) {
  const std::string stem = unit_stem(typed);
  if (stem.empty() || typed.size() > misspelt_bytes_max) return std::nullopt;
  const std::string regex = regex_of_typos(stem) + R"((?:@.*)?\.\w+$|)" + escape_regex(stem);
  for (const std::string name : {"unit", "source"}) {
    std::set<std::string> units = values_matching(known, name, regex);
    std::erase_if(units, [&](const std::string& unit) {
      const std::string other = fold_ascii(unit_stem(unit));
      if (other.size() == unit.size() || other.size() > misspelt_bytes_max) return true;
      const bool part = stem.size() >= partial_bytes_min && !is_digit(stem.back()) &&
                        other.find(fold_ascii(stem)) != other.npos;
      return other != fold_ascii(stem) && !part && !is_typo_of(stem, other);
    });
    const auto unit = closest_to(typed == stem ? stem + ".service" : typed, std::move(units));
    if (!unit) continue;
    repair one = with_value(code, name, typed, *unit);
    // A template without an instance stands for all of its instances.
    const std::string all = name + "=" + unit_stem(*unit) + "@*";
    const bool is_template = typed.find('@') == typed.npos || typed.find("@.") != typed.npos;
    if (is_template && known.has_seen(all)) one.text = all;
    return one;
  }
  return std::nullopt;
}

std::optional<repair> other_value(const std::string& name, const std::string& typed,
                                  evidence& known) {
  if (known.lines_with(name).lines.empty()) return std::nullopt;
  const std::string boundary = is_digit(typed.back()) ? R"(\b)" : "";
  const std::string spellings = regex_of_any_spelling(typed) + boundary;
  std::optional<repair> containing;
  for (const std::string& value : values_matching(known, name, spellings)) {
    const std::string part = first_match(spellings, value);
    if (part.empty() || printable(part) != part) continue;
    if (part == value) return with_value("escaped", name, typed, value);
    if (containing || typed.size() < partial_bytes_min) continue;
    containing = {{reason("contains", {{"name", name}, {"text", typed}})},
                  term_of_condition({name, "~", escape_regex(part) + boundary})};
  }
  if (typed.size() > misspelt_bytes_max) return containing;
  // The regex finds a rare value with one typo. A value with two must be among the newest lines.
  std::set<std::string> values = values_matching(known, name, regex_of_typos(typed) + "$");
  values.merge(values_matching(known, name, ""));
  std::erase_if(values, [&](const std::string& value) { return !is_typo_of(typed, value); });
  const auto value = closest_to(typed, std::move(values));
  return value ? with_value("similar", name, typed, *value) : containing;
}

std::optional<repair> repair_of_one_value(const std::string& name, const std::string& typed,
                                          evidence& known) {
  const std::string stem = unit_stem(typed);
  if (name == "unit" && stem != typed) {
    const repair topic = with_value("topic_name", "topic", typed, stem);
    return known.finds(topic.text) ? topic : similar_unit("similar", typed, known);
  }
  if (name != "topic") return other_value(name, typed, known);
  std::optional<repair> unit = similar_unit("unit_name", typed, known);
  const bool same = unit && unit->text.ends_with("=" + stem + ".service");
  const std::optional<repair> topic = same ? std::nullopt : other_value(name, typed, known);
  return topic ? topic : unit;
}

}  // namespace

std::string regex_of_any_spelling(const std::string& text) {
  std::string regex = regex_of_spellings({text}, {.any_case = true, .encoded = true});
  re2::RE2::GlobalReplace(&regex, " ", R"(\\x20)");  // A space could end a term of a search.
  return regex;
}

std::string first_match(const std::string& regex, const std::string& text) {
  std::string match;
  re2::RE2::PartialMatch(text, re2::RE2("(" + regex + ")", re2::RE2::Quiet), &match);
  return match;
}

std::optional<repair> repair_by_values(const search_term& condition, evidence& known) {
  if (condition.spelled.starts_with("unit") && condition.name == "unit") {
    const std::string source = "source" + condition.spelled.substr(condition.name.size());
    if (condition.op != "exists" && known.finds(source)) return {{{reason("user_unit")}, source}};
  }
  if (condition.op != "=" && condition.op != ":") return std::nullopt;
  for (const std::string& typed : condition.values) {
    if (typed.empty() || quantity_of(typed) || grammar::contains_any(typed, "*")) continue;
    if (auto one = repair_of_one_value(condition.name, typed, known)) return one;
  }
  return std::nullopt;
}

}  // namespace oklog::no_match
