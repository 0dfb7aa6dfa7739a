#include "features/fleet/input_document.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "features/fleet/object_reader.h"
#include "oklog/base/ascii.h"
#include "oklog/base/error_cause.h"
#include "oklog/document/document.h"
#include "oklog/query/terminal.h"

namespace oklog::fleet {
namespace {

// These keys control how the fleet distributes the input, and are not settings of the input.
constexpr std::array<std::string_view, 7> fleet_members{"tags",     "hosts",   "except", "paused",
                                                        "switched", "percent", "resets"};

// A likely misspelling of a fleet key, which agents would otherwise receive as an unknown setting.
struct slip {
  std::string_view typed;
  std::string_view meant;
};
constexpr slip slips[] = {{"tag", "tags"},           {"host", "hosts"},    {"pause", "paused"},
                          {"percentage", "percent"}, {"share", "percent"}, {"reset", "resets"},
                          {"switch", "switched"},    {"stopped", "paused"}};

bool is_fleet_member(std::string_view name) {
  return std::find(fleet_members.begin(), fleet_members.end(), name) != fleet_members.end();
}

result<> check_spelling(std::string_view name) {
  const std::string folded = fold_ascii(name);
  std::string_view meant;
  if (is_fleet_member(folded)) meant = folded;
  for (const slip& s : slips) {
    if (folded == s.typed) meant = s.meant;
  }
  if (meant.empty()) return {};
  return invalid_key(excerpt(name, 64),
                     "unknown key. Did you mean \"" + std::string(meant) + "\"?");
}

selection read_selection(object_reader& from) {
  selection s{from.words("tags"), from.words("hosts")};
  from.take(check_selection(s));
  return s;
}

selection read_inner_selection(object_reader& from, const char* name) {
  selection s;
  from.object(name, [&s](object_reader& inner) {
    inner.only({"tags", "hosts"});
    s = read_selection(inner);
  });
  return s;
}

pause_switch read_switch(object_reader& from) {
  from.only({"paused", "tags", "hosts"});
  pause_switch s;
  s.paused = from.flag("paused", true);
  s.on = read_selection(from);
  if (s.on.empty())
    from.refuse("", "tags or hosts are required. To pause the input on all agents, use \"paused\"");
  return s;
}

reset_command read_reset(object_reader& from) {
  from.only({"id", "tags", "hosts"});
  reset_command r;
  const auto id = parse_ulid(from.text("id", 64));
  if (!id) from.refuse("id", "expected a new ULID of 26 characters");
  if (id) r.id = *id;
  r.on = read_selection(from);
  return r;
}

// Sorts the resets by ID. If several have the same ID, keeps the first.
void put_in_order(std::vector<reset_command>& resets) {
  const auto by_id = [](const reset_command& a, const reset_command& b) { return a.id < b.id; };
  const auto same_id = [](const reset_command& a, const reset_command& b) { return a.id == b.id; };
  std::stable_sort(resets.begin(), resets.end(), by_id);
  resets.erase(std::unique(resets.begin(), resets.end(), same_id), resets.end());
  if (resets.size() > resets_max) resets.erase(resets.begin(), resets.end() - resets_max);
}

void put_selection(ordered_json& to, const selection& s) {
  if (!s.tags.empty()) to["tags"] = s.tags;
  if (!s.hosts.empty()) to["hosts"] = s.hosts;
}

std::string text_of_input(const ordered_json& whole) {
  ordered_json input = ordered_json::object();
  for (const auto& [name, value] : whole.items()) {
    if (!is_fleet_member(name)) input[name] = value;
  }
  return json_text(input);
}

constexpr std::size_t changed_tags_max = 100;

std::vector<std::string> read_tags(object_reader& from, const char* name) {
  std::vector<std::string> tags = from.words(name);
  if (tags.size() > changed_tags_max) {
    from.refuse(name, "at most " + std::to_string(changed_tags_max) + " are allowed");
  }
  for (const std::string& tag : tags) {
    if (valid_tag(tag)) continue;
    from.refuse(name, "\"" + excerpt(tag, 64) +
                          "\" is not a valid tag. A tag must begin with a letter or digit, and may "
                          "contain up to 64 letters, digits and the characters _ . : / -");
  }
  return tags;
}

}  // namespace

result<input_document> parse_input_document(std::string_view json) {
  if (json.size() > document::text_bytes_max) {
    return fail(errc::invalid, "an input must not be larger than " +
                                   std::to_string(document::text_bytes_max) + " bytes");
  }
  TRY(document::check_object(json));
  const ordered_json whole = parse_ordered_json(json);
  object_reader from(whole, "");
  TRY(from.done());
  for (const auto& [name, value] : whole.items()) {
    if (is_fleet_member(name)) continue;
    // Nodes of release 0.4.0 reject the key "host", so they could not distribute such an input.
    if (name == "host" && value.is_object()) {
      return invalid_key("host",
                         "a fleet input cannot collect host metrics. Put this input in the agent's "
                         "own configuration file");
    }
    TRY(check_spelling(name));
  }
  input_document d;
  d.on = read_selection(from);
  d.except = read_inner_selection(from, "except");
  d.paused = from.flag("paused");
  from.each("switched", switches_max,
            [&d](object_reader& one) { d.switched.push_back(read_switch(one)); });
  d.percent = static_cast<unsigned>(from.number("percent", 100, 100));
  from.each("resets", 50 * resets_max,
            [&d](object_reader& one) { d.resets.push_back(read_reset(one)); });
  TRY(from.done());
  put_in_order(d.resets);
  d.input = text_of_input(whole);
  return d;
}

std::string to_json(const input_document& d) {
  ordered_json j = parse_ordered_json(d.input);
  if (!j.is_object()) j = ordered_json::object();
  put_selection(j, d.on);
  if (!d.except.empty()) put_selection(j["except"], d.except);
  if (d.paused) j["paused"] = true;
  for (const pause_switch& s : d.switched) {
    ordered_json one{{"paused", s.paused}};
    put_selection(one, s.on);
    j["switched"].push_back(std::move(one));
  }
  if (d.percent != 100) j["percent"] = d.percent;
  for (const reset_command& r : d.resets) {
    ordered_json one{{"id", format(r.id)}};
    put_selection(one, r.on);
    j["resets"].push_back(std::move(one));
  }
  return json_text(j);
}

bool meant_for(const input_document& d, const agent_facts& agent) {
  return (d.on.empty() || selects(d.on, agent)) && !selects(d.except, agent);
}

bool paused_for(const input_document& d, const agent_facts& agent) {
  const auto last = std::find_if(d.switched.rbegin(), d.switched.rend(),
                                 [&agent](const pause_switch& s) { return selects(s.on, agent); });
  return last == d.switched.rend() ? d.paused : last->paused;
}

// Uses FNV-1a followed by the MurmurHash3 finalizer, which spreads out IDs that differ only at the
// end. The hash must never change, because all versions must pick the same agents for a rollout.
unsigned first_percent(std::string_view agent_id, std::string_view name) {
  std::uint32_t h = 2'166'136'261U;
  for (const char c : std::string(agent_id) + "/" + std::string(name)) {
    h = (h ^ static_cast<unsigned char>(c)) * 16'777'619U;
  }
  h = (h ^ (h >> 16)) * 0x85ebca6bU;
  h = (h ^ (h >> 13)) * 0xc2b2ae35U;
  return (h ^ (h >> 16)) % 100 + 1;
}

bool in_share(std::string_view agent_id, std::string_view name, unsigned percent) {
  return first_percent(agent_id, name) <= percent;
}

result<agent_document> parse_agent_document(std::string_view json) {
  TRY(document::check_object(json));
  const ordered_json whole = parse_ordered_json(json);
  object_reader from(whole, "");
  from.only({"add", "remove"});
  agent_document d;
  d.add = read_tags(from, "add");
  d.remove = read_tags(from, "remove");
  TRY(from.done());
  return d;
}

std::string to_json(const agent_document& d) {
  return json_text(ordered_json{{"add", d.add}, {"remove", d.remove}});
}

std::vector<std::string> tags_in_force(std::vector<std::string> own, const agent_document& d) {
  for (std::string& tag : own) tag = fold_ascii(tag);
  for (const std::string& tag : d.remove) std::erase(own, fold_ascii(tag));
  for (const std::string& tag : d.add) own.push_back(fold_ascii(tag));
  std::sort(own.begin(), own.end());
  own.erase(std::unique(own.begin(), own.end()), own.end());
  return own;
}

}  // namespace oklog::fleet
