#include "features/standing/saved_meaning.h"

#include <algorithm>

#include "features/standing/replaced_alerts.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"
#include "oklog/output/notify.h"
#include "oklog/query/label_rules.h"

namespace oklog::standing {
namespace {

bool job_depends_on_label_rules(const json& job) {
  const auto q = api::parse_saved_query(text_in(job, "question"));
  if (!q) return false;
  const auto depends = [&q](const std::string& name) { return should_save_label_rules(*q, name); };
  return should_save_label_rules(*q, text_in(job, "by"), text_in(job, "calc")) ||
         std::ranges::any_of(output::template_fields(text_in(job, "template")), depends);
}

bool only_settings_differ(const json& a, const json& b) {
  return text_in(a, "by") == text_in(b, "by") && text_in(a, "calc") == text_in(b, "calc") &&
         selects_the_same(text_in(a, "question"), text_in(b, "question"));
}

}  // namespace

std::string with_label_rules(std::string text, std::string_view before, bool all_nodes_support) {
  const json job = parse_json(text);
  std::string question = text_in(job, "question");
  const auto asked = api::read_question(question);
  if (!asked || std::ranges::any_of(*asked, is_label_rules_mark)) return text;
  if (!job_depends_on_label_rules(job)) return text;
  if (!has_current_label_rules(before)) {
    const json earlier = parse_json(before);
    const bool continues =
        job_depends_on_label_rules(earlier) && only_settings_differ(earlier, job);
    if (continues || !all_nodes_support) return text;
  }
  ordered_json marked = parse_ordered_json(text);
  marked["question"] = api::with_label_rules(std::move(question), current_label_rules);
  return json_text(marked);
}

bool has_current_label_rules(std::string_view text) {
  if (!text.contains(label_rules_parameter)) return false;  // Avoids parsing the JSON.
  const auto q = api::parse_saved_query(text_in(parse_json(text), "question"));
  return q && q->extracted.label_rules() == current_label_rules;
}

}  // namespace oklog::standing
