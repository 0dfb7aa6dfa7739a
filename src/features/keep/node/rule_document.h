// Converts between a topic's retention rule and its "keep" document, which looks like
// {"topic":"audit","disk":"7d","bucket":"2y"}. Without "bucket", the topic is never uploaded.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "oklog/document/document.h"
#include "oklog/store/keep_rules.h"

namespace oklog::node {

inline constexpr std::string_view keep_kind = "keep";
inline constexpr std::size_t keep_rules_max = 1000;

struct topic_rule {
  std::string topic;
  keep_time time;
};

// Each document is named after its topic. A topic name that is too long is truncated and followed
// by a dot and its hash. This cannot cause a collision, because topic names contain no dots.
document::title rule_title(std::string_view topic);
std::string rule_text(const topic_rule& rule);

// Parses the document called `name`, ignoring unknown keys, which a newer version may have added.
// Fails with errc::invalid.
result<topic_rule> parse_rule(std::string_view name, std::string_view text);
// Like parse_rule(), but rejects unknown keys. Use this for a document that is about to be written.
result<topic_rule> parse_new_rule(std::string_view name, std::string_view text);

// Returns the saved rules, whether or not they are in effect yet. Unreadable rules are skipped.
keep_rules::by_topic written_rules(const document::document_set& all);

}  // namespace oklog::node
