#include "api/forbidden_topics.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <vector>

#include "oklog/base/text.h"
#include "oklog/query/derived_labels.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/search_filter.h"
#include "oklog/record/topic.h"

namespace oklog::api {
namespace {

constexpr std::size_t forbidden_names_max = 8;

// Removes the anchors, flags and opening brackets at the start of a regex.
std::string_view without_regex_opening(std::string_view regex) {
  while (regex.starts_with('^') || regex.starts_with('(')) {
    const std::size_t last = regex.starts_with("(?") ? regex.find_first_of(":)") : 0;
    if (last == std::string_view::npos) break;
    regex.remove_prefix(last + 1);
  }
  return regex;
}

class forbidden_topic_finder {
 public:
  forbidden_topic_finder(const access::principal& who, const query& q) : who_(who), query_(q) {
    for (const std::string& topic : q.topics) check_name(topic);
    for (std::size_t i = 0; i < q.where.size(); ++i) check_condition(q.where[i], false);
    if (q.where.search() != nullptr) check_search(q.where.search()->root(), false);
    // Negated conditions name no topic, but they may exclude all of the client's topics.
    const auto is_wanted = [&q](const std::string& topic) { return q.where.wants_topic(topic); };
    const bool is_unexplained =
        names.empty() && q.topics.empty() && q.where.asks_topics() && !who.topics.every();
    if (is_unexplained && std::ranges::none_of(who.topics.names(), is_wanted)) has_others = true;
  }

  std::vector<std::string> names;
  bool has_others = false;  // True if the query also selects forbidden topics that `names` omits.

 private:
  void check_name(const std::string& topic) {
    const bool may_read =
        who_.topics.allows(topic) && (topic != audit_topic || who_.role == access::role::admin);
    if (may_read || !valid_topic(topic) || std::ranges::count(names, topic) > 0) return;
    if (names.size() < forbidden_names_max) {
      names.push_back(topic);
    } else {
      has_others = true;
    }
  }

  void check_search(const search_node& node, bool negated) {
    negated = negated != node.negated;
    for (const search_node& child : node.children) check_search(child, negated);
    if (node.is != search_node::kind::test) return;
    const field_condition* const condition = query_.where.search()->condition(node.test);
    if (condition != nullptr) check_condition(*condition, negated);
  }

  // A search turns a list of topics into a regex, so each of its alternatives is checked alone.
  void check_condition(const field_condition& condition, bool negated) {
    const condition_text parts = split_condition(condition.text());
    // LogQL selects topics through a derived label.
    const bool is_topic =
        condition.name().is_topic() || parts.name == std::string(derived_scope) + "topic";
    if (!is_topic || condition.negated() != negated) return;
    const std::string_view rest = without_regex_opening(parts.value);
    const std::string_view alternatives = trim_right(rest, ")$");
    if (parts.op != "~" || alternatives.find_first_of("()[") != std::string_view::npos) {
      check_alternative(condition, parts.op == "=" ? parts.value : "");
      return;
    }
    const std::string prefix = parts.value.substr(0, parts.value.size() - rest.size());
    const std::string suffix(rest.substr(alternatives.size()));
    const bool is_anchored = prefix.contains('^') && suffix.ends_with('$');
    for (const std::string_view alternative : split(alternatives, '|')) {
      const std::string text = std::string("topic~").append(prefix).append(alternative) + suffix;
      const auto one = field_condition::make(text, query_.ignore_case);
      if (one) check_alternative(*one, std::string(is_anchored ? alternative : ""));
    }
  }

  // `name` is a valid topic name only if the condition selects exactly that topic.
  void check_alternative(const field_condition& condition, const std::string& name) {
    const auto fits = [&condition](const std::string& topic) { return condition.fits(topic); };
    if (name != audit_topic && std::ranges::any_of(who_.topics.names(), fits)) return;
    check_name(name);
    if (!valid_topic(name) && !who_.topics.every()) has_others = true;
  }

  const access::principal& who_;
  const query& query_;
};

}  // namespace

std::string forbidden_topics_warning(const access::principal& who, const query& q) {
  const bool is_privileged = who.role == access::role::admin || who.role == access::role::node;
  if (is_privileged && who.topics.every()) return "";
  const forbidden_topic_finder found(who, q);
  if (found.names.empty() && !found.has_others) return "";
  const std::string start = "your permissions do not include ";
  if (found.names.size() == 1 && !found.has_others) {
    return start + "the topic " + found.names.front() + ", so it was not searched";
  }
  const std::string topics = found.names.empty() ? "some topics that this query selects"
                                                 : "the topics " + join_with(found.names, ", ") +
                                                       (found.has_others ? " and others" : "");
  return start + topics + ", so they were not searched";
}

}  // namespace oklog::api
