#include "features/fleet/fleet_api.h"

#include <algorithm>

#include "api/json_codecs.h"

namespace oklog::api {
namespace {

// Includes milliseconds, because report ages decide which of two nodes has an agent's later report.
struct fractional_seconds {
  static ordered_json write(duration d) {
    return static_cast<double>(std::chrono::round<std::chrono::milliseconds>(d).count()) / 1000;
  }
  static bool read(const json& from, duration& to) { return in_whole_seconds.read(from, to); }
};

// Reads an unknown state as `lost`.
struct agent_state_codec {
  static ordered_json write(agent_state s) { return name(s); }
  static bool read(const json& from, agent_state& to) {
    to = agent_state::lost;
    for (const auto s : {agent_state::ok, agent_state::late, agent_state::stopped}) {
      if (from.is_string() && from.get_ref<const std::string&>() == name(s)) to = s;
    }
    return true;
  }
};

// The fields that a node adds to an agent's report.
constexpr json_struct sighting_json([](auto& f, auto& a) {
  f("own_tags", a.said.tags);
  f("state", a.state, agent_state_codec{});
  f("heard_s", a.heard_ago, fractional_seconds{});
  f("node", a.node);
  f("from", a.from);
});

// Covers all fields except the orders, which are handled separately.
constexpr json_struct agent_answer_json([](auto& f, auto& a) {
  f("node", a.node);
  f("cluster", a.cluster);
  f("nodes", a.nodes);
  f("ingesters", a.ingesters);
  f("digest", a.digest);
});

std::string agents_json(const std::vector<seen_agent>& all, bool brief) {
  std::string text = "[";
  for (const seen_agent& a : all) {
    if (text.size() > 1) text += ',';
    text += to_json(a, brief);
  }
  return text + "]";
}

std::optional<seen_agent> read_known_agent(json j) {
  if (!j.is_object()) return std::nullopt;
  seen_agent a;
  (void)sighting_json.read(j, a);
  a.tags = texts_in(j, "tags");
  j["tags"] = a.said.tags;
  auto report = fleet::parse_agent_report(json_text(j));
  if (!report) return std::nullopt;
  a.said = std::move(*report);
  return a;
}

std::string in_ms(duration d) {
  return std::to_string(std::chrono::round<std::chrono::milliseconds>(d).count());
}

std::optional<duration> ms_of(std::string_view word) {
  constexpr std::uint64_t longest = std::uint64_t{100} * 365 * 24 * 3600 * 1000;
  const auto ms = parse_number<std::uint64_t>(word);
  if (!ms || *ms > longest) return std::nullopt;
  return std::chrono::milliseconds(*ms);
}

// Adds one line to `into`. Returns false if the line is invalid.
bool read_heard_line(std::string_view line, heard_agents& into) {
  const std::string_view kind = take_until(line, ' ');
  if (kind == "at") {
    const auto n = parse_number<std::uint64_t>(line);
    into.at = n.value_or(0);
    return n.has_value();
  }
  const bool left = kind == "left";
  if (!left && kind != "heard" && kind != "forgotten") return true;  // A newer kind of line.
  const std::string id(take_until(line, ' '));
  const auto ago = ms_of(take_until(line, ' '));
  if (id.empty() || !ago) return false;
  if (kind == "forgotten") {
    into.gone.push_back({id, *ago});
    return true;
  }
  heard_agents::heard h{id, left, *ago, {}, {}, {}};
  h.node = take_until(line, ' ');
  h.from = take_until(line, ' ');
  h.report = line;
  const bool whole = h.report.starts_with('{') && h.report.ends_with('}');
  into.agents.push_back(std::move(h));
  return whole;
}

}  // namespace

std::string_view name(agent_state s) {
  switch (s) {
    case agent_state::ok:
      return "ok";
    case agent_state::late:
      return "late";
    case agent_state::lost:
      return "lost";
    case agent_state::stopped:
      return "stopped";
  }
  return "";
}

std::string to_json(const seen_agent& a, bool brief) {
  fleet::agent_report said = a.said;
  said.tags = a.tags;
  if (brief) {
    for (fleet::input_report& i : said.inputs) i.sources.clear();
  }
  // Merge the two JSON objects into one.
  std::string text = fleet::to_json(said);
  text.erase(text.rfind('}'));
  return text + "," + json_text(sighting_json.write(a)).substr(1);
}

std::string to_json(const fleet_view& v, bool brief) {
  const std::string missing = json_text(json(v.missing));
  return "{\"agents\":" + agents_json(v.agents, brief) + ",\"missing\":" + missing + "}\n";
}

result<fleet_view> parse_fleet_view(std::string_view text) {
  json j = parse_json(text);
  if (!member_in(j, "agents").is_array()) {
    return fail(errc::corruption, "the node sent an unexpected response");
  }
  fleet_view v;
  for (json& one : j["agents"]) {
    // Skip an agent that this version cannot parse, so that the other agents are still listed.
    if (auto a = read_known_agent(std::move(one))) v.agents.push_back(std::move(*a));
  }
  v.missing = texts_in(j, "missing");
  return v;
}

result<seen_agent> parse_seen_agent(std::string_view text) {
  auto a = read_known_agent(parse_json(text));
  if (!a) return fail(errc::corruption, "the node sent an unexpected response");
  return std::move(*a);
}

std::string to_json(const agent_report_response& a) {
  std::string text = json_text(agent_answer_json.write(a));
  if (a.orders) text = with_raw_member(std::move(text), "orders", fleet::to_json(*a.orders));
  return text + "\n";
}

result<agent_report_response> parse_agent_answer(std::string_view text) {
  const json j = parse_json(text);
  agent_report_response a;
  (void)agent_answer_json.read(j, a);
  if (a.digest.empty()) return fail(errc::corruption, "the node sent an unexpected response");
  if (j.contains("orders")) {
    // Parse the text again, because the keys of each input must keep their order.
    TRY_LET(a.orders, fleet::parse_orders(json_text(parse_ordered_json(text)["orders"])));
  }
  return a;
}

std::string to_text(const heard_agents& h) {
  std::string text = "at " + std::to_string(h.at) + "\n";
  for (const heard_agents::heard& a : h.agents) {
    text += a.leaving ? "left " : "heard ";
    text += a.id + " " + in_ms(a.ago) + " " + a.node + " " + a.from + " ";
    text += a.report;
    text += '\n';
  }
  for (const auto& one : h.gone) text += "forgotten " + one.id + " " + in_ms(one.ago) + "\n";
  return text;
}

result<heard_agents> parse_heard_agents(std::string_view text) {
  const error wrong = fail(errc::corruption, "the list of agents is invalid");
  if (!text.starts_with("at ") || !text.ends_with('\n')) return wrong;
  heard_agents h;
  while (!text.empty()) {
    if (!read_heard_line(take_until(text, '\n'), h)) return wrong;
  }
  return h;
}

}  // namespace oklog::api
