#include "features/fleet/node/reach_overlaps.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "features/fleet/object_reader.h"
#include "oklog/input/file_overlaps.h"

namespace oklog::node {
namespace {

using overlap = fleet::input_preview::overlap;
// This map is sorted by input name, which is the order in which an agent tries the inputs.
using rules_by_name = std::map<std::string, input::file_rule>;
using running_rules = std::map<std::string, const input::file_rule*>;

input::file_rule file_rule_of(const std::string& settings) {
  const ordered_json all = parse_ordered_json(settings);
  fleet::object_reader from(all, "");
  input::file_rule rule;
  rule.paths = from.words(from.find("path") != nullptr ? "path" : "paths");
  rule.exclude = from.words("exclude");
  return rule;
}

bool is_local(const fleet::input_report& report) {
  return report.version.empty() && report.refused_version.empty();
}

struct known_file {
  std::string path;
  const fleet::input_report* read_by = nullptr;  // Null if `path` is a glob pattern.
};

std::vector<known_file> files_known_at(const api::seen_agent& agent, const running_rules& running) {
  std::vector<known_file> files;
  for (const fleet::input_report& report : agent.said.inputs) {
    for (const fleet::source_report& source : report.sources) {
      if (source.name.starts_with('/')) files.push_back({source.name, &report});
    }
  }
  for (const auto& [name, rule] : running) {
    for (const std::string& pattern : rule->paths) {
      if (std::ranges::count(files, pattern, &known_file::path) == 0) files.push_back({pattern});
    }
  }
  return files;
}

// Returns an entry for each other input that matches the same files as the input `name`. `begins`
// is true if `name` does not run on the agent yet.
std::vector<overlap> overlaps_at(const std::vector<known_file>& files, const running_rules& running,
                                 const std::string& name, bool begins) {
  std::map<std::pair<std::string, std::string>, overlap> found;
  for (const known_file& file : files) {
    if (!input::would_find(*running.at(name), file.path)) continue;
    std::vector<std::string> matching;
    // A local input takes precedence, unless the fleet has an input with the same name.
    if (file.read_by != nullptr && is_local(*file.read_by) &&
        !running.contains(file.read_by->name)) {
      matching.push_back(file.read_by->name);
    }
    for (const auto& [one, rule] : running) {
      if (input::would_find(*rule, file.path)) matching.push_back(one);
    }
    for (std::size_t i = 1; i < matching.size(); ++i) {
      if (matching.front() != name && matching[i] != name) continue;
      const bool moves = file.read_by != nullptr ? file.read_by->name == matching[i]
                                                 : begins && i == 1 && matching.front() == name;
      overlap& known = found[{matching.front(), matching[i]}];
      if (known.agents == 0 || (moves && !known.moves)) {
        known = {file.path, matching.front(), matching[i], moves, 1};
      }
    }
  }
  std::vector<overlap> all;
  all.reserve(found.size());
  for (auto& [both, one] : found) all.push_back(std::move(one));
  return all;
}

void merge_overlap(std::vector<overlap>& all, overlap one) {
  const auto known = std::ranges::find_if(
      all, [&one](const overlap& o) { return o.reader == one.reader && o.other == one.other; });
  if (known == all.end()) {
    all.push_back(std::move(one));
    return;
  }
  ++known->agents;
  if (one.moves && !std::exchange(known->moves, true)) known->path = std::move(one.path);
}

}  // namespace

void add_overlaps(fleet::fleet_preview& reach, const fleet::proposal& change,
                  const document::document_set& in_force,
                  const std::vector<api::seen_agent>& agents, const std::atomic<bool>& cancelled) {
  // Maps each agent's ID to the states that its inputs will have after the change.
  std::map<std::string, std::vector<std::pair<fleet::input_preview*, fleet::wanted>>> effects;
  for (fleet::input_preview& of_input : reach) {
    for (const auto& agent : of_input.affected) {
      effects[agent.id].emplace_back(&of_input, agent.state);
    }
  }
  if (effects.empty()) return;
  rules_by_name rules;
  for (const auto& [name, edition] : in_force.all(fleet::input_kind)) {
    const auto document = fleet::parse_input_document(edition->text);
    if (document) rules[name] = file_rule_of(document->input);
  }
  for (const auto& [name, document] : change.inputs) {
    if (document.has_value()) rules[name] = file_rule_of(document.value().input);
  }
  const fleet::order_maker orders(in_force);
  for (const api::seen_agent& agent : agents) {
    if (cancelled.load(std::memory_order_relaxed)) return;
    const auto affected = effects.find(agent.said.id);
    if (affected == effects.end()) continue;
    running_rules running;
    const fleet::orders now = orders.make(agent.said.id, agent.said.host, agent.said.tags, {});
    for (const fleet::order& order : now.inputs) {
      if (order.state == fleet::wanted::running) running[order.name] = &rules[order.name];
    }
    const running_rules before = running;
    for (const auto& [of_input, state] : affected->second) {
      running[of_input->name] = &rules[of_input->name];
      if (state != fleet::wanted::running) running.erase(of_input->name);
    }
    const std::vector<known_file> files = files_known_at(agent, running);
    for (const auto& [of_input, state] : affected->second) {
      if (state != fleet::wanted::running) continue;
      const bool begins = !before.contains(of_input->name);
      for (overlap& one : overlaps_at(files, running, of_input->name, begins)) {
        merge_overlap(of_input->overlaps, std::move(one));
      }
    }
  }
}

}  // namespace oklog::node
