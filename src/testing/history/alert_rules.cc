#include "testing/history/alert_rules.h"

#include "testing/history/load.h"

namespace oklog::history {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t new_patterns_max = 8;

simulated_rule make_rule(prng& random, const std::string& name, rule_kind kind, std::int64_t limit,
                         json condition) {
  simulated_rule rule;
  rule_history& model = rule.history;
  model = {.name = name, .kind = kind, .limit = limit};
  rule.document = std::move(condition);
  rule.document["question"] = "q=rule-" + name;
  rule.document["notify"] = json::array({"http://pager/first", "http://pager/second"});
  rule.change = random.chance(1, 2) ? rule_change::none : rule_change(1 + random.below(5));
  if (kind == rule_kind::new_patterns) return rule;
  model.over_ms = 1000 * static_cast<std::int64_t>(6 + random.below(10));
  model.delay_ms = 1000 * static_cast<std::int64_t>(3 + random.below(4));
  if (random.chance(1, 4)) model.for_ms = 1000 * static_cast<std::int64_t>(2 + random.below(10));
  if (random.chance(1, 4)) model.repeat = 15s;
  const auto seconds = [](std::int64_t ms) { return std::to_string(ms / 1000) + "s"; };
  rule.document["over"] = seconds(model.over_ms);
  rule.document["delay"] = seconds(model.delay_ms);
  rule.document["for"] = seconds(model.for_ms);
  if (model.repeat > 0s) rule.document["repeat"] = format_duration(model.repeat);
  if (rule.document.contains("list")) {
    model.groups = {"apple", "pear"};
  } else if (random.chance(1, 2)) {
    model.groups = {"east", "west"};
    rule.document["by"] = "zone";
    if (kind == rule_kind::fewer_than) rule.document["expect"] = model.groups;
  }
  return rule;
}

void add_hours(prng& random, simulated_rule& rule, wall_time now) {
  const wall_time boundary = std::chrono::ceil<std::chrono::minutes>(now + 20s);
  const bool opens = random.chance(1, 2);
  const wall_time begin = opens ? boundary : boundary - 8h;
  const wall_time end = opens ? boundary + 8h : boundary;
  const auto time_of_day = [](wall_time at) { return format_rfc3339(at).substr(11, 5); };
  rule.document["during"] = {time_of_day(begin) + "-" + time_of_day(end)};
  rule.history.hours = {unix_ms(begin), unix_ms(end)};
}

}  // namespace

std::vector<simulated_rule> draw_rules(prng& random, const std::string& list_name, wall_time now) {
  using enum rule_kind;
  std::vector<simulated_rule> rules;
  const auto add = [&](const char* name, rule_kind kind, std::int64_t limit, json condition) {
    rules.push_back(make_rule(random, name, kind, limit, std::move(condition)));
    if (kind != new_patterns && random.chance(1, 8)) add_hours(random, rules.back(), now);
  };
  add("crash", more_than, 0, {{"more_than", 0}});
  add("panic", more_than, 0, {{"more_than", 0}});
  add("burst", more_than, 4, {{"more_than", 4}});
  add("listed", more_than, 0, {{"each_more_than", 0}, {"list", list_name}});
  add("silence", fewer_than, 2, {{"fewer_than", 2}});
  add("share", average_above, 30, {{"calc", "percent(took>=100)"}, {"above", "30%"}});
  add("slow", average_above, 60, {{"calc", "avg(took)"}, {"above", "60"}});
  add("volume", sum_below, 300, {{"calc", "sum(took)"}, {"below", "300"}});
  add("novel", new_patterns, 0, {{"new", std::to_string(pattern_look_back.count()) + "d"}});
  return rules;
}

simulated_rule::line_content simulated_rule::line_of(const std::string& group,
                                                     std::int64_t value) const {
  const std::string zone = group.empty() ? "none" : group;
  return {" kind=rule-" + history.name + " zone=" + zone + " took=" + std::to_string(value), group,
          value};
}

std::vector<simulated_rule::line_content> simulated_rule::healthy_lines() const {
  std::vector<line_content> lines;
  if (history.kind == rule_kind::new_patterns) return {{" rule-novel is as usual", "", 0}};
  if (history.kind == rule_kind::more_than) return lines;
  const std::int64_t value = history.kind == rule_kind::sum_below ? 100 : 0;
  for (const std::string& group : history.groups) lines.push_back(line_of(group, value));
  return lines;
}

std::vector<simulated_rule::line_content> simulated_rule::next_lines(prng& random) {
  if (steps_left_-- == 0) {
    is_incident_ = !is_incident_ && random.chance(2, 3);
    steps_left_ = 10 + random.below(70);
  }
  const std::string& group = history.groups[random.below(history.groups.size())];
  switch (history.kind) {
    case rule_kind::more_than: {
      const bool is_due = history.limit == 0 ? random.chance(1, 30) : is_incident_;
      return is_due ? std::vector{line_of(group, 1)} : healthy_lines();
    }
    case rule_kind::average_above:
      // Outside an incident, a partial result can still have too many slow lines.
      return {line_of(group, random.chance(is_incident_ ? 9 : 1, 10) ? 100 : 0)};
    case rule_kind::new_patterns: {
      if (new_patterns_ == new_patterns_max || !random.chance(1, 40)) return {};
      // The lines have different lengths, so that their patterns cannot be merged.
      const std::string& word = load::word(new_patterns_++);
      std::string text = " rule-novel";
      for (std::size_t i = 0; i < 4 + 2 * new_patterns_; ++i) text += " " + word;
      return {{text, word, 0}};
    }
    default:
      return is_incident_ ? std::vector<line_content>() : healthy_lines();
  }
}

}  // namespace oklog::history
