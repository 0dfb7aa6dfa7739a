#include "oklog/api/saved_question.h"

#include <algorithm>
#include <array>

#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/percent.h"
#include "oklog/base/text.h"
#include "oklog/http/url.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

// The query of a managed output or alert must not contain these parameters.
constexpr std::array<std::string_view, 10> not_lasting = {
    "from", "to", "limit", "order", "count", "before", "after", "context", "buckets", "window"};

// Keeps the position of an invalid parameter, which is more precise than the document's key.
error in_saved_query(error e) {
  const bool has_key = !error_position_of(e).key.empty();
  return has_key ? with_context("question", std::move(e)) : at_key("question", std::move(e));
}

}  // namespace

bool is_marked(std::string_view text) {
  while (!text.empty()) {
    if (take_until(text, '&') == upgraded_only) return true;
  }
  return false;
}

result<parameters> read_question(std::string_view text) {
  parameters all;
  while (!text.empty()) {
    std::string_view pair = take_until(text, '&');
    // The marker with "-2" excludes versions up to 0.6.0 (features/standing/alert_rule.h).
    const bool is_marker = pair == upgraded_only || pair == label_rules_only ||
                           pair == std::string(upgraded_only) + "-2";
    if (pair.empty() || is_marker) continue;
    TRY_LET(std::string name, http::form_decode(take_until(pair, '=')));
    TRY_LET(std::string value, http::form_decode(pair));
    all.emplace_back(std::move(name), std::move(value));
  }
  return all;
}

result<query> parse_saved_query(std::string_view text, std::shared_ptr<const entry_list> list) {
  auto asked = read_question(text);
  if (!asked) return in_saved_query(asked.error());
  for (const auto& [name, value] : *asked) {
    if (std::find(not_lasting.begin(), not_lasting.end(), name) == not_lasting.end()) continue;
    return invalid_key("question", "'" + name +
                                       "' is not allowed, because the query of a managed output or "
                                       "alert cannot set a time range or a limit");
  }
  asked->emplace_back("from", format(ulid_min));
  asked->emplace_back("to", format(ulid_max));
  asked->push_back(label_rules_mark(first_label_rules));
  auto q = parse_query(*asked, wall_time(), std::move(list));
  if (!q) return in_saved_query(q.error());
  return q;
}

std::string with_label_rules(std::string text, std::uint32_t version) {
  const auto [name, value] = label_rules_mark(version);
  return text.append(text.empty() ? "" : "&").append(name).append("=").append(value);
}

parameters parameters_of_rule(std::string_view document) {
  const json rule = parse_json(document);
  auto asked = read_question(with_label_rules(text_in(rule, "question")));
  if (!asked || !rule.contains("question")) return {};
  for (const char* key : {"by", "calc"}) asked->emplace_back(key, text_in(rule, key));
  return std::move(*asked);
}

erased_ptr erased_for(std::string_view text, erased_ptr list) {
  if (list->closed().empty()) return list;
  const result<query> q = parse_saved_query(text);
  if (!q) return list;
  const auto may_match = [&q](std::string_view topic) { return q->wants_topic(topic); };
  return std::make_shared<erased_records>(list->of_topics(may_match));
}

std::string format_saved_query(const query& q) {
  std::string text;
  for (const auto& [name, value] : to_parameters(q)) {
    if (std::find(not_lasting.begin(), not_lasting.end(), name) != not_lasting.end()) continue;
    if (name == "labels" || name == "bare" || name == label_rules_parameter) continue;
    // Field conditions are called "field" in requests between nodes, but "where" in documents.
    const std::string shown = name == "field" ? "where" : name;
    text += (text.empty() ? "" : "&") + shown + "=" + percent_encode(value);
  }
  return text;
}

}  // namespace oklog::api
