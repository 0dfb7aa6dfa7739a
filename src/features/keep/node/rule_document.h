// A topic's rule as a document of the cluster, of the kind "keep". Pure.
//
//   {"topic":"audit","disk":"7d","bucket":"2y"}      without "bucket": never in the bucket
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

// A document is named after its topic. A topic that is too long for that is cut, and followed by a
// dot and its hash; no topic has a dot.
document::title rule_title(std::string_view topic);
std::string rule_text(const topic_rule& rule);

// Reads the document of that name. A newer version may have added members, which are ignored.
// Error: invalid.
result<topic_rule> parse_rule(std::string_view name, std::string_view text);
// The same for a document that is about to be written: unknown members are refused.
result<topic_rule> parse_new_rule(std::string_view name, std::string_view text);

// The rules as they are written, whether in force yet or not; without unreadable ones.
keep_rules::by_topic written_rules(const document::shelf& all);

}  // namespace oklog::node
