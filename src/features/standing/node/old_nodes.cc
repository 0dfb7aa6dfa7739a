#include "features/standing/node/old_nodes.h"

#include <algorithm>

#include "features/standing/alert_rule.h"
#include "features/standing/saved_meaning.h"
#include "features/standing/transfer_rule.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"
#include "oklog/cluster/abilities.h"
#include "oklog/output/notify.h"
#include "oklog/query/fields.h"

namespace oklog::node {
namespace {

constexpr std::uint8_t marks_known_from = 2;  // cluster::documents_known

bool member_reads(const cluster::member& m, cluster::formats what) {
  return cluster::keeps_up(cluster::abilities_of(m.data).reads, what);
}

bool is_marked_job(std::string_view text) {
  if (text.find(api::upgraded_only) == text.npos) return false;  // Avoids parsing the JSON.
  return api::is_marked(text_in(parse_json(text), "question"));
}

bool is_alert_on_shapes(const document::title& of, std::string_view text) {
  return of.kind == "alert" && !text_in(parse_json(text), "new").empty();
}

bool is_alert_with_calc(const document::title& of, std::string_view text) {
  return of.kind == "alert" && !text_in(parse_json(text), "calc").empty();
}

bool is_alert_with_list(const document::title& of, std::string_view text) {
  return of.kind == "alert" && !standing::list_of_job(text).empty();
}

bool is_transfer_with_list(const document::title& of, std::string_view text) {
  return of.kind == "transfer" && !standing::list_of_job(text).empty();
}

bool names_log_format(std::string_view text) {
  const auto asked = api::read_question(text_in(parse_json(text), "question"));
  return asked && std::ranges::count(*asked, format_parameter, &parameters::value_type::first) > 0;
}

std::string newer_feature_of_job(std::string_view text) {
  const json job = parse_json(text);
  output::settings how;
  for (const auto& one : member_in(job, "settings").items()) {
    if (one.value().is_string()) how[one.key()] = one.value().get<std::string>();
  }
  return output::newer_receiver_feature(texts_in(job, "notify"), how, text_in(job, "template"));
}

std::optional<std::string> marked_job(const document::title& of, std::string_view text) {
  if (is_marked_job(text) || !is_misread_by_old_nodes(of, text)) return std::nullopt;
  ordered_json job = parse_ordered_json(text);
  job["question"] = text_in(job, "question") + "&" + std::string(api::upgraded_only);
  return json_text(job);
}

// Such a job was saved while all nodes were upgraded, so this applies only after a downgrade.
std::optional<std::string> marked_for_label_rules(const document::title&, std::string_view text) {
  if (!standing::has_current_label_rules(text) || text.find(api::label_rules_only) != text.npos)
    return std::nullopt;
  ordered_json job = parse_ordered_json(text);
  job["question"] = text_in(job, "question") + "&" + std::string(api::label_rules_only);
  return json_text(job);
}

bool has_store_without(const membership& members, cluster::formats capability) {
  return std::ranges::any_of(members.others(), [capability](const cluster::member& m) {
    return in_service(m) && has_store(m.data.role) && cluster::documents_known_by(m.data) > 0 &&
           !member_reads(m, capability);
  });
}

}  // namespace

// Old nodes already reject alerts on new patterns and alerts with a list, so these need no marker.
bool is_misread_by_old_nodes(const document::title& of, std::string_view text) {
  if (of.kind != "alert" && of.kind != "transfer") return false;
  if (is_alert_on_shapes(of, text) || is_alert_with_list(of, text)) return false;
  const json job = parse_json(text);
  const auto q = api::parse_saved_query(text_in(job, "question"));
  if (!q) return false;
  const field_name by(text_in(job, "by"));
  return q->has_search || q->where.asks_patterns() || q->where.asks_derived() ||
         !q->extracted.patterns().empty() || (q->fold_case && !q->where.empty()) ||
         by.is_derived() || by.is_pattern();
}

std::string_view newer_output_setting(std::string_view transfer) {
  const auto rule = standing::parse_transfer(transfer);
  for (const char* name : {"labels", "framing"}) {
    if (rule && rule->settings.contains(name)) return name;
  }
  return {};
}

result<> check_nodes_notify(std::string_view text, const new_formats& formats) {
  const std::vector<ulid> older = formats.outdated(cluster::receivers_format);
  if (older.empty() || document::is_paused(text)) return {};
  const std::string feature = newer_feature_of_job(text);
  if (feature.empty()) return {};
  return fail(errc::invalid, "node " + formats.name_of(older.front()) +
                                 " runs an older version that does not support " + feature +
                                 ". Upgrade all nodes first");
}

bool understands_job(const cluster::member& m, const document::title& of, std::string_view text) {
  if (!knows_old_nodes(m) && is_marked_job(text)) return false;
  if (!member_reads(m, cluster::calc_alerts_format) && is_alert_with_calc(of, text)) return false;
  if (!member_reads(m, cluster::lists_format) && is_alert_with_list(of, text)) return false;
  if (!member_reads(m, cluster::more_lists_format) && is_transfer_with_list(of, text)) return false;
  if (!member_reads(m, cluster::output_settings_format) && of.kind == "transfer" &&
      !newer_output_setting(text).empty()) {
    return false;
  }
  if (!member_reads(m, cluster::receivers_format) && !newer_feature_of_job(text).empty()) {
    return false;
  }
  if (!member_reads(m, cluster::sorting_format) && of.kind == "alert" &&
      standing::needs_shares_or_hours(text)) {
    return false;
  }
  if (!member_reads(m, cluster::label_rules_format) && standing::has_current_label_rules(text))
    return false;
  if (!member_reads(m, cluster::log_formats_format) && names_log_format(text)) return false;
  if (!member_reads(m, cluster::documents_v2_format) && is_alert_on_shapes(of, text)) return false;
  return member_reads(m, cluster::search_format) || !is_misread_by_old_nodes(of, text);
}

bool knows_old_nodes(const cluster::member& m) {
  return cluster::documents_known_by(m.data) >= marks_known_from;
}

bool has_misreading_store(const membership& members) {
  return has_store_without(members, cluster::label_rules_format);
}

env::awaitable<result<>> mark_misread_jobs(document_keeper& documents, const membership& members) {
  for (const char* kind : {"alert", "transfer"}) {
    if (has_store_without(members, cluster::search_format)) {
      CO_TRY(co_await documents.amend(kind, marked_job));
    }
    CO_TRY(co_await documents.amend(kind, marked_for_label_rules));
  }
  co_return result<>{};
}

}  // namespace oklog::node
