#include "features/fleet/node/agent_views.h"

#include <algorithm>

#include "features/fleet/input_document.h"

namespace oklog::node {
namespace {

constexpr std::string_view runs_twice =
    "two agents are reporting under this name, which can happen when a machine is cloned. Start "
    "one of them with a different -agent.id";

std::vector<std::string> tags_now(const fleet::agent_report& said,
                                  const document::document_set& all) {
  const document::edition* const is = all.find({std::string(fleet::agent_kind), said.id});
  if (is == nullptr) return fleet::tags_in_force(said.tags, {});
  const auto changed = fleet::parse_agent_document(is->text);
  return fleet::tags_in_force(said.tags, changed ? *changed : fleet::agent_document{});
}

}  // namespace

api::agent_state state_of(const heard_agent& a, boot_time now) {
  const duration silent = now - a.at;
  if (a.leaving) return api::agent_state::stopped;
  if (silent >= api::agent_lost_after) return api::agent_state::lost;
  return silent >= api::agent_late_after ? api::agent_state::late : api::agent_state::ok;
}

std::vector<api::seen_agent> as_seen(const std::vector<heard_agent>& some,
                                     const document::document_set& all, boot_time now) {
  std::vector<api::seen_agent> seen;
  seen.reserve(some.size());
  for (const heard_agent& a : some) {
    auto said = fleet::parse_agent_report(a.report);
    if (!said) continue;  // Skip a report in the format of a newer version.
    api::seen_agent s;
    s.said = std::move(*said);
    s.tags = tags_now(s.said, all);
    s.state = state_of(a, now);
    if (is_twice(a, now)) s.said.error = std::string(runs_twice);
    s.heard_ago = now - a.at;
    s.node = format(a.node);
    s.from = a.from;
    seen.push_back(std::move(s));
  }
  std::stable_sort(seen.begin(), seen.end(),
                   [](const auto& a, const auto& b) { return a.said.host < b.said.host; });
  return seen;
}

std::vector<fleet::known_agent> as_known(const std::vector<api::seen_agent>& agents) {
  std::vector<fleet::known_agent> known;
  known.reserve(agents.size());
  for (const api::seen_agent& a : agents) {
    known.push_back({{a.said.id, a.said.host, a.tags}, a.said.tags, {}});
    for (const fleet::input_report& i : a.said.inputs) known.back().inputs.push_back(i.name);
  }
  return known;
}

api::heard_agents told_of(const agent_registry& all, boot_time now,
                          const std::function<bool(const heard_agent&)>& which) {
  api::heard_agents told;
  told.at = all.number();
  for (const auto& [id, a] : all.all()) {
    if (which(a)) {
      told.agents.push_back({id, a.leaving, now - a.at, format(a.node), a.from, a.report});
    }
  }
  for (const auto& [id, at] : all.forgotten()) told.gone.push_back({id, now - at});
  return told;
}

void take_in(agent_registry& into, const api::heard_agents& told, boot_time now, duration elapsed) {
  for (const auto& one : told.gone) (void)into.forget(one.id, now - one.ago - elapsed);
  for (const auto& one : told.agents) {
    const auto node = parse_ulid(one.node);
    if (!node || !document::valid_name(one.id)) continue;
    (void)into.note(one.id, {one.report, one.leaving, *node, one.from, now - one.ago - elapsed});
  }
}

std::string without_sources(const std::string& report) {
  auto said = fleet::parse_agent_report(report);
  if (!said) return report;
  for (fleet::input_report& i : said->inputs) i.sources.clear();
  return fleet::to_json(*said);
}

}  // namespace oklog::node
