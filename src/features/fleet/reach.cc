#include "features/fleet/reach.h"

#include <algorithm>
#include <array>

#include "oklog/base/json_fields.h"
#include "oklog/query/terminal.h"

namespace oklog::fleet {
namespace {

using optional_input = std::optional<input_document>;

// A proposed change to one input.
class input_change {
 public:
  input_change(std::string name, optional_input before, optional_input after)
      : name_(std::move(name)), before_(std::move(before)), after_(std::move(after)) {
    if (!before_ || !after_) return;
    settings_differ_ = parse_json(before_->input) != parse_json(after_->input);
    for (const reset_command& r : after_->resets) {
      const auto known = std::ranges::find(before_->resets, r.id, &reset_command::id);
      if (known == before_->resets.end()) new_resets_.push_back(r.on);
    }
  }

  // `next` describes the agent with its proposed tags.
  void add_to(input_preview& reach, const known_agent& agent, const agent_facts& next) const {
    if (after_ && reaches(*after_, name_, next)) {
      reach.reached.push_back(next.id);
    } else if (after_ && meant_for(*after_, next)) {
      reach.later.push_back({next.id, first_percent(next.id, name_)});
    }
    const bool had_newest = before_ && in_share(next.id, name_, before_->percent);
    const bool had = had_newest || std::ranges::count(agent.inputs, name_) > 0;
    const bool gets_newest = after_ && in_share(next.id, name_, after_->percent);
    const wanted was = had ? state_of(before_, before_, agent.facts) : wanted::gone;
    const wanted is =
        gets_newest || had ? state_of(after_, gets_newest ? after_ : before_, next) : wanted::gone;
    if (was != is) {
      if (const auto what = transition(was, is)) reach.affected.push_back({next.id, *what, is});
    } else if (is == wanted::running && is_reset(next)) {
      reach.affected.push_back({next.id, effect::again, is});
    } else if (is != wanted::gone && gets_newest && (settings_differ_ || !had_newest)) {
      reach.affected.push_back({next.id, effect::changes, is});
    }
  }

 private:
  // `own` is the version that the agent runs, but exclusions and pauses are taken from `newest`.
  static wanted state_of(const optional_input& newest, const optional_input& own,
                         const agent_facts& agent) {
    if (!newest || !own || !meant_for(*own, agent) || selects(newest->except, agent)) {
      return wanted::gone;
    }
    return paused_for(*newest, agent) ? wanted::paused : wanted::running;
  }

  // Adding an input that is already paused has no effect.
  static std::optional<effect> transition(wanted was, wanted is) {
    if (is == wanted::gone) return effect::ends;
    if (was != wanted::gone) return is == wanted::paused ? effect::pauses : effect::resumes;
    if (is == wanted::running) return effect::begins;
    return std::nullopt;
  }

  bool is_reset(const agent_facts& agent) const {
    return std::ranges::any_of(
        new_resets_, [&agent](const selection& on) { return on.empty() || selects(on, agent); });
  }

  std::string name_;
  optional_input before_;
  optional_input after_;
  bool settings_differ_ = true;
  std::vector<selection> new_resets_;
};

// Returns nullopt if `e` is null, or if a newer oklog wrote the input in an unknown format.
optional_input input_in(const document::edition* e) {
  if (e == nullptr) return std::nullopt;
  auto d = parse_input_document(e->text);
  return d ? optional_input(std::move(*d)) : std::nullopt;
}

std::map<std::string, optional_input> inputs_in(const document::document_set& in_force) {
  std::map<std::string, optional_input> all;
  for (const auto& [name, e] : in_force.all(input_kind)) all.emplace(name, input_in(e));
  return all;
}

std::vector<agent_facts> with_proposed_tags(const std::vector<known_agent>& agents,
                                            const proposal& p) {
  std::vector<agent_facts> all;
  all.reserve(agents.size());
  for (const known_agent& a : agents) {
    all.push_back(a.facts);
    const auto changed = p.agents.find(a.facts.id);
    if (changed != p.agents.end()) all.back().tags = tags_in_force(a.own_tags, changed->second);
  }
  return all;
}

// Encodes an enum as a string. `words` must be in the order of the enum's values.
template <std::size_t N>
struct enum_words {
  std::array<std::string_view, N> words;

  template <class Enum>
  ordered_json write(Enum value) const {
    return words.at(static_cast<std::size_t>(value));
  }
  template <class Enum>
  bool read(const json& from, Enum& to) const {
    if (!from.is_string()) return false;
    const auto at = std::ranges::find(words, from.get_ref<const std::string&>());
    if (at != words.end()) to = static_cast<Enum>(at - words.begin());
    return at != words.end();
  }
};
constexpr enum_words<6> effect_words{{"begins", "resumes", "pauses", "ends", "changes", "again"}};

constexpr json_struct later_json([](auto& f, auto& a) {
  f("id", a.id);
  f("percent", a.percent);
});
constexpr json_struct affected_json([](auto& f, auto& a) {
  f("id", a.id);
  f("effect", a.what, effect_words);
  f("state", a.state, enum_words<3>{wanted_words});
});
constexpr json_struct overlap_json([](auto& f, auto& o) {
  f("path", o.path);
  f("reader", o.reader);
  f("other", o.other);
  f("moves", o.moves);
  f("agents", o.agents);
});
constexpr json_struct input_reach_json([](auto& f, auto& r) {
  f("name", r.name);
  f("reached", r.reached);
  f("later", r.later, later_json);
  f("affected", r.affected, affected_json);
  f.optional("overlaps", r.overlaps, overlap_json);
});
constexpr json_struct reach_json([](auto& f, auto& all) { f("inputs", all, input_reach_json); });

result<> read_proposed(const std::string& kind, const std::string& name, const json& text,
                       proposal& into) {
  if (kind == "agents") {
    TRY_LET(into.agents[name], parse_agent_document(json_text(text)));
  } else if (text.is_null()) {
    into.inputs[name] = std::nullopt;
  } else {
    TRY_LET(into.inputs[name], parse_input_document(json_text(text)));
  }
  return {};
}

}  // namespace

bool reaches(const input_document& d, std::string_view name, const agent_facts& agent) {
  return meant_for(d, agent) && in_share(agent.id, name, d.percent);
}

result<fleet_preview> reach_of(const proposal& p, const document::document_set& in_force,
                               const std::vector<known_agent>& agents,
                               const std::atomic<bool>& cancelled) {
  const std::vector<agent_facts> next = with_proposed_tags(agents, p);
  const auto inputs = p.inputs.empty() ? inputs_in(in_force) : p.inputs;
  fleet_preview all;
  std::size_t entries = 0;
  for (const auto& [name, after] : inputs) {
    if (cancelled.load(std::memory_order_relaxed)) return fail(errc::cancelled, "stopped");
    const input_change change(name, input_in(in_force.find({std::string(input_kind), name})),
                              after);
    input_preview& reach = all.emplace_back();
    reach.name = name;
    for (std::size_t i = 0; i < agents.size(); ++i) change.add_to(reach, agents[i], next[i]);
    entries += reach.reached.size() + reach.later.size() + reach.affected.size();
    if (entries > reach_entries_max) {
      return fail(errc::invalid, "the response would list more than " +
                                     std::to_string(reach_entries_max) +
                                     " agents. Request fewer inputs at a time");
    }
  }
  return all;
}

std::string to_json(const proposal& p) {
  json whole{{"inputs", json::object()}, {"agents", json::object()}};
  for (const auto& [name, d] : p.inputs)
    whole["inputs"][name] = d ? parse_json(to_json(*d)) : json();
  for (const auto& [id, d] : p.agents) whole["agents"][id] = parse_json(to_json(d));
  return json_text(whole);
}

result<proposal> parse_proposal(std::string_view text) {
  TRY(document::check_object(text));
  const json whole = parse_json(text);
  proposal p;
  for (const auto& [kind, documents] : whole.items()) {
    if (kind != "inputs" && kind != "agents") {
      return fail(errc::invalid,
                  excerpt(kind, 64) + ": unknown key. The valid keys are: inputs, agents");
    }
    if (!documents.is_object() || documents.size() > document::documents_max) {
      return fail(errc::invalid, kind + ": expected an object with up to " +
                                     std::to_string(document::documents_max) + " documents");
    }
    for (const auto& [name, one] : documents.items()) {
      const auto read = read_proposed(kind, name, one, p);
      if (!read) return with_context(excerpt(name, 64), read.error());
    }
  }
  return p;
}

std::string to_json(const fleet_preview& all) {
  return json_text(reach_json.write(all)) + "\n";
}

result<fleet_preview> parse_reach(std::string_view text) {
  fleet_preview all;
  if (reach_json.read(parse_json(text), all)) return all;
  return fail(errc::corruption, "the node sent an unexpected response");
}

}  // namespace oklog::fleet
