#include "features/standing/own_lines.h"

#include <algorithm>
#include <array>

#include "oklog/api/saved_question.h"
#include "oklog/base/percent.h"
#include "oklog/query/pattern_list.h"

namespace oklog::standing {
namespace {

// Lists every log message that names a rule, up to the point where the name begins.
constexpr auto messages_about_rules = std::to_array<std::string_view>({
    R"(this node runs a standing query" kind=alert name=)",
    R"(a standing query ended unexpectedly: restarting it" kind=alert name=)",
    R"(the clock has been set, so a standing query continues from the new time" kind=alert name=)",
    R"(cannot read the state of a standing query from another store" name=)",
    R"(cannot remove the state of a deleted standing query" name=)",
    R"(cannot send a notification: trying again" alert=)",
    R"(cannot send a notification: giving up" alert=)",
    R"(cannot finish notifying the receivers of a replaced alert rule" alert=)",
    R"(part of an alert's saved state cannot be read: notifications may be sent again" alert=)",
    "the alert ",  // The loss log's sentences continue after the name.
    R"(cannot save the state of an alert: after a restart notifications may be sent again" alert=)",
});

std::string own_line_pattern(const std::string& name) {
  std::string messages;
  for (const std::string_view one : messages_about_rules) {
    messages.append(messages.empty() ? "" : "|").append(one);
  }
  return R"((?-i)^((\w{3} +\d+ [\d:]{8}|[\dT:.+Z-]+) \S+ oklog\[\d+\]: )?)"
         R"(ts=[\dT:.-]+Z level=(info|warning|error) msg="()" +
         messages + ")" + escape_regex(name) +
         R"(( (version=|step=|store=|err=|ignored |gave up |may have missed )[^\n]*)?$)";
}

}  // namespace

bool own_lines::contains(std::string_view text) {
  if (!text.contains("Z level=") || !text.contains(name_)) return false;
  if (!matcher_) matcher_.emplace(matcher::make(own_line_pattern(name_), true).value());
  const bool is_own = matcher_->matches(text);
  found_ = found_ || is_own;
  return is_own;
}

alert_rule own_lines::excluded_from(alert_rule rule) const {
  const auto q = api::parse_saved_query(rule.question);
  if (!q) return rule;
  const bool has_patterns = !q->match->everything() || q->where.search() != nullptr;
  const auto is_matched = [&](std::string_view message) {
    return q->match->matches("level=info msg=\"" + std::string(message) + name_ + " version=");
  };
  if (!found_ && !(has_patterns && std::ranges::any_of(messages_about_rules, is_matched))) {
    return rule;
  }
  std::string question = "search=" + percent_encode("-/" + own_line_pattern(name_) + "/");
  if (!rule.question.empty()) question += "&" + rule.question;
  if (api::parse_saved_query(question)) rule.question = question;  // The query may be too complex.
  return rule;
}

}  // namespace oklog::standing
