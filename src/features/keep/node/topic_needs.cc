#include "features/keep/node/topic_needs.h"

#include <algorithm>

#include "features/keep/node/keep_notices.h"
#include "features/standing/alert_rule.h"
#include "features/standing/transfer_rule.h"
#include "node/notices.h"
#include "oklog/api/saved_question.h"

namespace oklog::node {
namespace {

// A query that this version cannot parse is assumed to read every topic.
bool question_reads_topic(const std::string& question, const std::string& topic) {
  const auto q = api::parse_saved_query(question);
  return !q || standing::without_own_audit(*q).wants_topic(topic);
}

}  // namespace

std::vector<api::notice> alerts_needing(const std::string& topic, duration kept,
                                        const document::document_set& all) {
  std::vector<api::notice> found;
  for (const auto& [name, is] : all.all("alert")) {
    const auto rule = standing::parse_alert(is->text);
    if (!rule) continue;
    const duration needed = rule->of_shapes() ? rule->new_within : rule->over;
    if (needed <= kept || !question_reads_topic(rule->question, topic)) continue;
    found.push_back(
        make_notice("keep_alert_needs", {{"name", name}, {"time", format_long_duration(needed)}}));
  }
  return found;
}

std::vector<api::notice> transfers_needing(const std::string& topic, duration kept,
                                           const document::document_set& all,
                                           const api::standing_report& states) {
  std::vector<api::notice> found;
  for (const api::standing_status& state : states.standing) {
    const document::edition* const is = all.find({state.kind, state.name});
    if (state.kind != "transfer" || is == nullptr) continue;
    const auto rule = standing::parse_transfer(is->text);
    if (!rule || !question_reads_topic(rule->question, topic)) continue;
    if (state.state == "paused" || state.state == "waiting") {
      found.push_back(make_notice("keep_transfer_stopped", {{"name", state.name}}));
    } else if (state.behind > kept) {
      found.push_back(make_notice("keep_transfer_behind",
                                  {{"name", state.name}, {"time", rough_time(state.behind)}}));
    }
  }
  return found;
}

std::vector<api::notice> agents_needing(duration kept, std::vector<source_coverage::holder> hosts,
                                        wall_time now) {
  std::erase_if(hosts, [&](const auto& h) { return !h.until || now - *h.until <= kept; });
  std::ranges::sort(hosts, {}, &source_coverage::holder::until);
  std::vector<api::notice> found;
  for (const source_coverage::holder& h : hosts) {
    if (found.size() == source_coverage::named_max) {
      const std::string more = std::to_string(hosts.size() - found.size());
      found.push_back(make_notice("keep_more_agents_behind", {{"n", more}}));
      break;
    }
    const duration behind = now - h.until.value_or(now);
    found.push_back(
        make_notice("keep_agent_behind", {{"host", h.host}, {"time", rough_time(behind)}}));
  }
  return found;
}

}  // namespace oklog::node
