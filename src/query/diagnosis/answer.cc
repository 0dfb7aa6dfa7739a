// Produces the sentences and the JSON for a `no_match_answer`.
#include <algorithm>
#include <array>

#include "oklog/base/assert.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"
#include "query/diagnosis/repair.h"

namespace oklog {
namespace {

constexpr std::size_t reason_value_bytes_max = 80;

struct reason_wording {
  std::string_view code;
  std::string_view text;
};
// The web UI translates these messages by their codes (ui/src/words/said_zh.ts).
constexpr std::array<reason_wording, 22> reason_wordings{{
    {"no_field", "none of the searched lines has the field {name}"},
    {"no_field_seen", "none of the sampled lines has the field {name}"},
    {"no_group", "none of the matching lines has a value for the field {name}"},
    {"near", "a field or label with a similar name exists: {name}"},
    {"elsewhere", "this value occurs in the field {name}"},
    {"hidden",
     "the label {name} hides a field with the same name; use text.{name} to match the field"},
    {"durations",
     "the sampled values of {name} are durations such as {value}, so add a unit to your value"},
    {"numbers", "the sampled values of {name} are numbers without a unit, such as {value}"},
    {"incomparable",
     "{n} sampled values of {name}, such as {value}, cannot be compared with your value"},
    {"label_value",
     "{value} is a value of the label {name}, but search words match only the text of a line"},
    {"as_text", "{text} was interpreted as plain text"},
    {"as_condition", "{text} was interpreted as a condition on a field"},
    {"network", "{text} was interpreted as plain text; to match a network, write {name}<<{text}"},
    {"keeps_case", "{text} is matched case-sensitively"},
    {"any_case", "a case-insensitive search would find matches"},
    {"escaped", "{text} occurs in escaped form, as {value}"},
    {"similar", "{name} has a similar value: {value}"},
    {"contains", "{text} is only part of a value of {name}, but = and : compare the whole value"},
    {"user_unit", "this name occurs in the label source, which is where user units are named"},
    {"unit_name", "no lines were found in the topic {text}, but there is a systemd unit {value}"},
    {"topic_name", "no lines were found for the systemd unit {text}, but there is a topic {value}"},
    {"older", "older lines match this query"},
}};

}  // namespace

no_match_reason no_match::reason(std::string_view code, parameters values) {
  const auto* const wording = std::ranges::find(reason_wordings, code, &reason_wording::code);
  ASSERT(wording != reason_wordings.end(), "a reason has a sentence");
  for (auto& named : values) named.second = excerpt(named.second, reason_value_bytes_max);
  std::string text;
  for (std::string_view rest = wording->text; !rest.empty();) {
    text += take_until(rest, '{');
    const std::string_view wanted = take_until(rest, '}');
    for (const auto& [name, value] : values) {
      if (name == wanted) text += value;
    }
  }
  return {std::string(code), std::move(values), std::move(text)};
}

no_match_reason no_match::read_as_text(std::string_view text) {
  return reason("as_text", {{"text", std::string("\"").append(text).append("\"")}});
}

std::string no_match_answer::sentence() const {
  std::string all;
  for (const no_match_reason& one : reasons) all.append(all.empty() ? "" : "; ").append(one.text);
  return all;
}

std::string to_json(const no_match_answer& answer) {
  ordered_json reasons = ordered_json::array();
  for (const no_match_reason& one : answer.reasons) {
    ordered_json values = ordered_json::object();
    for (const auto& [name, value] : one.values) values[name] = value;
    reasons.push_back({{"code", one.code}, {"values", std::move(values)}, {"text", one.text}});
  }
  return json_text(ordered_json{{"reasons", std::move(reasons)},
                                {"search", answer.search},
                                {"changed", answer.changed},
                                {"has_words", answer.has_words},
                                {"matches", answer.matches},
                                {"has_topics", answer.has_topics},
                                {"from", answer.from},
                                {"none_older", answer.none_older}});
}

no_match_answer read_no_match(std::string_view text) {
  const ordered_json j = parse_ordered_json(text);
  no_match_answer answer{{},
                         text_in(j, "search"),
                         text_in(j, "changed"),
                         flag_in(j, "has_words"),
                         flag_in(j, "matches"),
                         flag_in(j, "has_topics"),
                         text_in(j, "from"),
                         flag_in(j, "none_older")};
  for (const ordered_json& one : list_in(j, "reasons")) {
    answer.reasons.push_back({text_in(one, "code"), {}, printable(text_in(one, "text"))});
  }
  return answer;
}

}  // namespace oklog
