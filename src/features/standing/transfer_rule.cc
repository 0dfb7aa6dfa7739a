#include "features/standing/transfer_rule.h"

#include <algorithm>

#include "features/standing/rule_reader.h"
#include "oklog/api/hashed_files_api.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::standing {
namespace {

constexpr std::string_view transfer_parts[] = {"question", "list",     "from",
                                               "to",       "settings", "paused"};

result<> check_names(const ordered_json& from) {
  for (const auto& [name, value] : from.items()) {
    const auto* const known = std::find(std::begin(transfer_parts), std::end(transfer_parts), name);
    if (known == std::end(transfer_parts)) {
      return invalid_key(
          excerpt(name),
          "unknown key. The valid keys are question, list, from, to, settings and paused");
    }
  }
  return {};
}

}  // namespace

result<transfer_rule> parse_transfer(std::string_view text) {
  const ordered_json from = parse_ordered_json(text);
  if (!from.is_object()) return fail(errc::invalid, "a managed output must be a JSON object");
  TRY(check_names(from));
  transfer_rule rule;
  std::string begin;
  rule_reader read(from);
  read.text("question", rule.question);
  read.text("list", rule.list);
  read.text("to", rule.to);
  read.text("from", begin);
  read.settings("settings", rule.settings);
  read.yes_or_no("paused", rule.paused);
  if (read.wrong()) return *read.wrong();
  TRY(api::parse_saved_query(rule.question));
  if (from.contains("list") && !api::is_hashed_name(rule.list)) {
    return invalid_key("list", "expected the SHA-256 hash of a list");
  }
  if (rule.to.empty()) return invalid_key("to", "the destination is missing");
  const auto time = parse_rfc3339(begin);
  if (!time || *time < wall_time()) {
    return invalid_key("from", "expected a time, such as 2026-12-20T21:00:00Z");
  }
  rule.from = *time;
  return rule;
}

std::string to_json(const transfer_rule& rule) {
  ordered_json j;
  j["question"] = rule.question;
  if (!rule.list.empty()) j["list"] = rule.list;
  j["from"] = format_rfc3339(rule.from);
  j["to"] = rule.to;
  j["settings"] = rule.settings;
  j["paused"] = rule.paused;
  return json_text(j);
}

query without_own_audit(query q) {
  q.without_audit = !std::binary_search(q.topics.begin(), q.topics.end(), audit_topic);
  return q;
}

}  // namespace oklog::standing
