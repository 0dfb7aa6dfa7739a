#include "features/keep/node/rule_document.h"

#include "features/keep/keep_api.h"
#include "oklog/base/json.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

constexpr std::size_t long_topic_shown = 31;  // Leaves room for a dot and a 32-digit hash.

}  // namespace

document::title rule_title(std::string_view topic) {
  std::string name(topic);
  if (!document::valid_name(name)) {
    name = name.substr(0, long_topic_shown) + "." + to_hex(xxh3_128(topic));
  }
  return {std::string(keep_kind), std::move(name)};
}

std::string rule_text(const topic_rule& rule) {
  ordered_json j{{"topic", rule.topic}, {"disk", format_long_duration(rule.time.disk)}};
  if (rule.time.bucket > duration::zero()) j["bucket"] = format_long_duration(rule.time.bucket);
  return json_text(j);
}

result<topic_rule> parse_rule(std::string_view name, std::string_view text) {
  const json j = parse_json(text);
  const std::string disk = text_in(j, "disk");
  const std::string bucket = text_in(j, "bucket");
  if (disk.empty() || (j.contains("bucket") && bucket.empty())) {
    return fail(errc::invalid,
                R"(a rule looks like {"topic":"audit","disk":"7d","bucket":"2y"}, where "bucket" )"
                "may be left out");
  }
  TRY_LET(api::keep_change read, api::read_keep_change(text_in(j, "topic"), disk, bucket));
  const std::string right = rule_title(read.topic).name;
  if (name != right) {
    return fail(errc::invalid,
                "the retention rule for the topic " + read.topic + " must be named " + right);
  }
  return topic_rule{std::move(read.topic), read.rule.value_or(keep_time{})};
}

result<topic_rule> parse_new_rule(std::string_view name, std::string_view text) {
  TRY_LET(topic_rule rule, parse_rule(name, text));
  const json j = parse_json(text);
  for (const auto& member : j.items()) {
    if (member.key() == "topic" || member.key() == "disk" || member.key() == "bucket") continue;
    return fail(errc::invalid,
                excerpt(member.key()) +
                    ": unknown key. A retention rule accepts only topic, disk and bucket");
  }
  return rule;
}

keep_rules::by_topic written_rules(const document::document_set& all) {
  keep_rules::by_topic rules;
  for (const auto& [name, is] : all.all(keep_kind)) {
    if (const auto rule = parse_rule(name, is->text)) rules.emplace(rule->topic, rule->time);
  }
  return rules;
}

}  // namespace oklog::node
