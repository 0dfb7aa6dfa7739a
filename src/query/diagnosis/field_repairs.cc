// Suggests corrections for a term without matches, based on the fields and labels of sample lines.
#include <algorithm>
#include <array>
#include <cstdio>
#include <map>
#include <tuple>

#include "oklog/base/ascii.h"
#include "oklog/base/edit_distance.h"
#include "oklog/base/text.h"
#include "oklog/query/field_sample.h"
#include "oklog/record/pushed_labels.h"
#include "query/diagnosis/evidence.h"
#include "query/fields/quantity.h"
#include "query/search/syntax.h"

namespace oklog::no_match {
namespace {

constexpr std::size_t near_names_max = 3;
constexpr std::size_t misspelt_bytes_min = 4;

std::string with_field_name(const search_term& condition, const std::string& name) {
  grammar::cursor in{condition.spelled};
  if (in.at_quote()) {
    (void)in.take_quoted();
  } else {
    (void)in.take_name();
  }
  return grammar::spell_name(name).append(in.rest());
}

// Splits a name into words, so that http.statusCode becomes "_http_status_code_".
std::string words_of_name(std::string_view name) {
  std::string words = "_";
  bool after_small = false;
  for (const char c : name) {
    const bool between = !is_alphanumeric(c) && (c & 0x80) == 0;
    if ((between || (after_small && c >= 'A' && c <= 'Z')) && words.back() != '_') words += '_';
    if (!between) words += c;
    after_small = c >= 'a' && c <= 'z';
  }
  return fold_ascii(words.back() == '_' ? words : words + "_");
}

enum class nearness : std::uint8_t { same_words, misspelt, shares_words, has_value, far };

nearness nearness_of(std::string_view typed, std::string_view name) {
  const std::string a = words_of_name(typed);
  const std::string b = words_of_name(name);
  if (a == b) return nearness::same_words;
  if (is_misspelt(trim(a, "_"), trim(b, "_"))) return nearness::misspelt;
  const std::size_t shorter = std::min(typed.size(), name.size());
  const bool shares = shorter > 1 && (a.find(b) != a.npos || b.find(a) != b.npos);
  return shares ? nearness::shares_words : nearness::far;
}

// Returns the other names that occur, with the most similar first.
std::multimap<nearness, std::string> names_near(const search_term& condition, some_lines lines,
                                                const std::vector<std::string>& label_names) {
  const std::string typed = field_name(condition.name).name();
  const std::string wanted = value_list(condition);
  // Ignore numbers and booleans, because finding one in another field is usually a coincidence.
  const bool telling =
      wanted.size() > 2 && !quantity_of(wanted) && wanted != "true" && wanted != "false";
  std::map<std::string, nearness, std::less<>> names;
  const bool wants_internal = typed.starts_with("oklog");
  const auto add = [&](std::string_view name, std::string_view value) {
    if (is_internal_label(name) && !wants_internal) return;
    auto at = names.find(name);
    if (at == names.end()) {
      if (names.size() == sampled_names_max) return;
      at = names.emplace(name, nearness_of(typed, name)).first;
    }
    if (telling && value == wanted) at->second = std::min(at->second, nearness::has_value);
  };
  for (const std::string& name : label_names) add(name, "");
  field_reader reader;
  const field_name service = field_in(lines, std::string(service_field));
  for (const probed_line& line : lines) {
    if (!line.topic.empty()) add("topic", line.topic);
    for (const std::string_view value :
         reader.find(service, {line.topic, line.labels.get()}, line.text).values) {
      add(service_field, value);
    }
    // A line with many fields, such as a settings dump, must leave room for other lines' names.
    const std::size_t its_limit = (names.size() + sampled_names_max) / 2;
    for (const text_field& f : reader.all(line.text, line.labels.get(), line.formats)) {
      if (names.size() <= its_limit) add(f.name, f.value);
    }
    if (!line.labels) continue;
    for (const label& l : line.labels->all()) add(l.name, l.value);
  }
  std::multimap<nearness, std::string> near;
  for (const auto& [name, how] : names) {
    if (name != condition.name) near.emplace(how, name);
  }
  return near;
}

// Converts a duration to the unit that ends a name such as took_ms. Returns "" if there is no unit.
std::string in_unit_of_name(const std::string& name, double seconds) {
  constexpr std::array<std::pair<std::string_view, double>, 4> units{{
      {"_s_sec_secs_seconds_", 1},
      {"_ms_msec_millis_milliseconds_", 1e3},
      {"_us_usec_micros_microseconds_", 1e6},
      {"_ns_nanos_nanoseconds_", 1e9},
  }};
  const std::string words = words_of_name(name);
  if (words.size() < 2) return "";
  const std::string last = words.substr(words.rfind('_', words.size() - 2));
  for (const auto& [names, in_a_second] : units) {
    if (names.find(last) == names.npos) continue;
    std::array<char, 32> text{};
    (void)std::snprintf(text.data(), text.size(), "%.15g", seconds * in_a_second);
    return text.data();
  }
  return "";
}

struct compared_values {
  std::size_t comparable = 0;
  std::vector<std::string> others;

  bool all_are(quantity_kind kind) const {
    return comparable == 0 && std::ranges::all_of(others, [kind](const std::string& value) {
             const auto q = quantity_of(value);
             return q && q->kind == kind;
           });
  }
};

compared_values compare_values(const std::string& name, const condition_text& asked,
                               some_lines lines) {
  const bool network = asked.op == "<<";
  const auto below = field_condition::make(network ? "x<<::/0" : "x<" + asked.value, false);
  const auto above = field_condition::make("x>=" + asked.value, false);
  const field_name field = field_in(lines, name);
  field_reader reader;
  compared_values out;
  for (const probed_line& line : lines) {
    for (const std::string_view value :
         reader.find(field, {line.topic, line.labels.get()}, line.text).values) {
      if ((below && below->fits(value)) || (above && above->fits(value))) {
        ++out.comparable;
      } else if (!value.empty() && value != "-" && value != "null") {
        out.others.emplace_back(value);
      }
    }
  }
  return out;
}

// Suggests a fix if a comparison's bound has a different type than the values of the field `name`.
std::optional<repair> repair_of_bound(const search_term& condition, const std::string& name,
                                      some_lines lines) {
  const condition_text asked = split_condition(condition.conditions.front());
  if (!grammar::contains_any(asked.op, "<>")) return std::nullopt;
  const compared_values values = compare_values(name, asked, lines);
  if (values.others.empty()) return std::nullopt;
  parameters told{{"name", name}, {"value", values.others.front()}};
  const auto bound = quantity_of(asked.value);
  std::string_view code = "incomparable";
  std::string better;
  if (bound && bound->kind == quantity_kind::number && values.all_are(quantity_kind::duration)) {
    code = "durations";
    better = asked.value + (bound->amount < 10 ? "s" : "ms");
  } else if (bound && bound->kind == quantity_kind::duration &&
             values.all_are(quantity_kind::number)) {
    code = "numbers";
    better = in_unit_of_name(name, bound->amount);
  } else {
    told.emplace_back("n", std::to_string(values.others.size()) + "/" +
                               std::to_string(values.others.size() + values.comparable));
  }
  const bool has_offer = !better.empty() && condition.conditions.size() == 1;
  return repair{{reason(code, std::move(told))},
                has_offer ? term_of_condition({name, asked.op, better}) : "",
                likelihood::certain};
}

bool has_as_label(const probed_line& line, const std::string& name) {
  return name == "topic" || (line.labels && line.labels->find(name) != nullptr &&
                             !is_yielding_label(*line.labels, name));
}

}  // namespace

bool is_misspelt(std::string_view a, std::string_view b) {
  const std::size_t longer = std::max(a.size(), b.size());
  return longer >= misspelt_bytes_min && longer <= misspelt_bytes_max &&
         edit_distance(a, b) <= (std::min(a.size(), b.size()) < 7 ? 1U : 2U);
}

repairs repairs_of_field(const search_term& condition, some_lines lines) {
  repairs out;
  const std::string& name = condition.name;
  if (std::ranges::any_of(lines, [&](const probed_line& l) { return has_as_label(l, name); })) {
    out.push_back(
        {{reason("hidden", {{"name", name}})}, with_field_name(condition, "text." + name)});
  }
  if (auto one = repair_of_bound(condition, name, lines)) out.push_back(std::move(*one));
  return out;
}

repairs repairs_of_name(const search_term& condition, const no_match_reason& missing,
                        some_lines lines, const std::vector<std::string>& label_names) {
  // A term such as "error: disk full" is more often pasted text than a condition.
  const bool prose = condition.op == ":" && condition.spelled.find(": ") != std::string::npos;
  const likelihood is = prose ? likelihood::probable : likelihood::certain;
  repairs out;
  for (const auto& [how, name] : names_near(condition, lines, label_names)) {
    if (out.size() == near_names_max || how == nearness::far) break;
    const char* const code = how == nearness::has_value ? "elsewhere" : "near";
    repair one{{missing, reason(code, {{"name", name}})}, with_field_name(condition, name), is};
    if (const auto bound = repair_of_bound(condition, name, lines); bound && !bound->text.empty()) {
      one.text = bound->text;
    }
    out.push_back(std::move(one));
  }
  out.push_back({{missing}, "", is});
  return out;
}

std::vector<std::string> similar_names(const std::string& typed, some_lines lines) {
  search_term term;
  term.name = typed;
  const std::string folded = fold_ascii(field_name(typed).name());
  std::vector<std::tuple<nearness, std::size_t, std::string>> ranked;
  for (const auto& [how, name] : names_near(term, lines, {std::string(service_name_label)})) {
    const std::string other = fold_ascii(name);
    const bool shares_start = std::min(folded.size(), other.size()) > 2 &&
                              (other.starts_with(folded) || folded.starts_with(other));
    if (how != nearness::far || shares_start) ranked.emplace_back(how, name.size(), name);
  }
  std::ranges::sort(ranked);
  std::vector<std::string> names;
  for (const auto& [how, size, name] : ranked) {
    if (how == std::get<0>(ranked[0]) && names.size() < near_names_max) names.push_back(name);
  }
  return names;
}

repairs repairs_by_label(const std::string& word, const probed_line& line) {
  std::vector<label> all;
  if (line.labels) all = line.labels->all();
  all.push_back({"topic", line.topic});
  repairs out;
  for (label& l : all) {
    if (l.name == inferred_service_label) l.name = service_field;
    if (is_internal_label(l.name) || fold_ascii(l.value) != fold_ascii(word)) continue;
    out.push_back({{reason("label_value", {{"value", l.value}, {"name", l.name}})},
                   term_of_condition({l.name, "=", l.value})});
  }
  return out;
}

}  // namespace oklog::no_match
