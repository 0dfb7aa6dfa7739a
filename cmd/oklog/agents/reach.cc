#include "cmd/oklog/agents/reach.h"

#include <algorithm>

#include "cmd/oklog/human.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t reached_shown = 8;

// Falls back to the ID if the agent appeared after `all` was fetched.
std::string name_by_id(const std::string& id, const api::fleet_view& all) {
  const auto is_it = [&id](const api::seen_agent& a) { return a.said.id == id; };
  const auto found = std::ranges::find_if(all.agents, is_it);
  return found == all.agents.end() ? printable(id) : name_of(*found, all);
}

std::string away_text(const api::seen_agent& a) {
  const auto since = std::chrono::floor<std::chrono::seconds>(a.heard_ago).count();
  const std::string what = a.state == api::agent_state::stopped ? "stopped" : "silent";
  return what + " for " + age_text(since) + "; it will apply the change when it reconnects";
}

std::string with_reason(std::string what, const std::string& why) {
  return why.empty() ? what : std::move(what) + ": " + printable(why);
}

}  // namespace

const fleet::input_report* report_on(const api::seen_agent& a, const std::string& name) {
  for (const fleet::input_report& i : a.said.inputs) {
    const bool its_own = i.version.empty() && i.refused_version.empty() && i.state != "paused";
    if (i.name == name && !its_own) return &i;
  }
  return nullptr;
}

fleet::agent_facts facts_of(const api::seen_agent& a) {
  return {a.said.id, a.said.host, a.tags};
}

std::string name_of(const api::seen_agent& a, const api::fleet_view& among) {
  const auto same =
      std::count_if(among.agents.begin(), among.agents.end(),
                    [&a](const api::seen_agent& b) { return b.said.host == a.said.host; });
  return printable(same > 1 || a.said.host.empty() ? a.said.id : a.said.host);
}

std::string reach_text(const fleet::input_preview& reach, const api::fleet_view& all) {
  const std::size_t n = reach.reached.size();
  std::string out = "applies to " + std::to_string(n) + (n == 1 ? " agent" : " agents");
  for (std::size_t i = 0; i < std::min(n, reached_shown); ++i) {
    out += i == 0 ? ": " : ", ";
    out += name_by_id(reach.reached[i], all);
  }
  if (n > reached_shown) out += " and " + std::to_string(n - reached_shown) + " more";
  if (n > 0 || all.agents.empty()) return out;
  if (reach.later.empty()) return "applies to no known agents";
  // In a small fleet, the rollout may include no agent, so name the agent that would be first.
  const auto first =
      std::ranges::min_element(reach.later, {}, &fleet::input_preview::later_agent::percent);
  return out + ": " + name_by_id(first->id, all) + " will be the first to receive it, at " +
         std::to_string(first->percent) + "%";
}

std::string overlaps_text(const fleet::input_preview& reach) {
  std::string out;
  for (const fleet::input_preview::overlap& o : reach.overlaps) {
    const std::string reader = o.reader.empty() ? "a local input" : printable(o.reader);
    out += "! " + reader + " and " + printable(o.other) + " both match " + printable(o.path) +
           " on " + std::to_string(o.agents) + (o.agents == 1 ? " agent. " : " agents. ");
    out += "Only " + reader + " will read it";
    out += o.moves ? ", so " + printable(o.other) + " will stop reading this file.\n" : ".\n";
  }
  if (out.empty()) return out;
  return out +
         "  Local inputs take precedence, then fleet inputs in name order. Use `exclude` to "
         "override this.\n";
}

std::vector<orphaned_input> orphaned_inputs(const std::vector<api::named_edition>& inputs,
                                            const fleet::fleet_preview& before,
                                            const fleet::fleet_preview& after) {
  std::vector<orphaned_input> out;
  for (const api::named_edition& input : inputs) {
    const auto was = std::ranges::find(before, input.name, &fleet::input_preview::name);
    const auto is = std::ranges::find(after, input.name, &fleet::input_preview::name);
    if (was == before.end() || is == after.end()) continue;
    if (was->selects_nobody() || !is->selects_nobody()) continue;
    auto d = fleet::parse_input_document(input.is.text);
    if (d) out.push_back({input.name, std::move(*d)});
  }
  return out;
}

follower follows_version(const api::seen_agent& a, const std::string& name,
                         const document::version& at, const fleet::input_document& d) {
  const fleet::input_report* said = report_on(a, name);
  const fleet::agent_facts facts = facts_of(a);
  const bool tried = fleet::in_share(a.said.id, name, d.percent);
  const bool left_out = fleet::selects(d.except, facts);
  const bool stopped = said != nullptr && said->state == "paused";
  if (!tried && !left_out) {
    // The agent is outside the rollout, but a stop applies to every version of the input.
    if (said == nullptr || fleet::paused_for(d, facts) == stopped) return {follows::yes, ""};
  } else if (!fleet::meant_for(d, facts)) {
    if (said == nullptr) return {follows::yes, ""};
  } else if (fleet::paused_for(d, facts)) {
    // The input is stopped, so its version does not matter.
    if (stopped) return {follows::yes, ""};
  } else if (said != nullptr && said->refused_version == format(at)) {
    const char* const what = said->state == "refused" ? "not allowed on this machine"
                                                      : "reverted to the previous version";
    return {follows::no, with_reason(what, said->error)};
  } else if (said != nullptr && said->version == format(at)) {
    if (said->state == "running") return {follows::yes, ""};
    return {follows::no, with_reason(printable(said->state), said->error)};
  }
  if (a.state != api::agent_state::ok) return {follows::away, away_text(a)};
  return {follows::not_yet, with_reason("has not applied the change yet", a.said.error)};
}

follower follows_deletion(const api::seen_agent& a, const std::string& name) {
  if (report_on(a, name) == nullptr) return {follows::yes, ""};
  if (a.state != api::agent_state::ok) return {follows::away, away_text(a)};
  return {follows::not_yet, with_reason("has not applied the change yet", a.said.error)};
}

}  // namespace oklog::cmd
