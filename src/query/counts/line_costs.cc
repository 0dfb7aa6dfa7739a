#include "oklog/query/line_costs.h"

#include <algorithm>
#include <vector>
#include "oklog/base/json.h"
#include "oklog/query/stream_costs.h"

namespace oklog {
namespace {

ordered_json cost_json(const line_cost& c) {
  return {{"lines", c.lines}, {"bytes", c.bytes}};
}

struct row {
  std::string_view name;
  line_cost cost;
  std::size_t values = 0;
  bool exact = true;  // If false, `values` is a lower bound.
};

// Sorts the largest rows first. Equal rows stay sorted by name.
void sort_rows(std::vector<row>& rows) {
  std::stable_sort(rows.begin(), rows.end(), [](const row& a, const row& b) {
    return a.cost.bytes != b.cost.bytes ? a.cost.bytes > b.cost.bytes : a.cost.lines > b.cost.lines;
  });
}

ordered_json values_json(const line_costs& costs) {
  std::vector<row> rows;
  const auto found = costs.by_label().find(costs.name());
  if (found != costs.by_label().end()) {
    for (const auto& [value, cost] : found->second) rows.push_back({value, cost});
  }
  sort_rows(rows);
  ordered_json all = ordered_json::array();
  for (const row& r : rows) {
    ordered_json one;
    one["value"] = r.name;
    one.update(cost_json(r.cost));
    all.push_back(std::move(one));
  }
  return all;
}

ordered_json labels_json(const line_costs& costs) {
  std::vector<row> rows;
  for (const auto& [label, values] : costs.by_label()) {
    // The combined row is not a further value, because another node may have listed its values.
    const std::size_t combined = values.count(other_values);
    rows.push_back({label, {}, std::max<std::size_t>(values.size() - combined, 1), combined == 0});
    for (const auto& [value, cost] : values) rows.back().cost.add(cost);
  }
  sort_rows(rows);
  ordered_json all = ordered_json::array();
  for (const row& r : rows) {
    ordered_json one;
    one["name"] = r.name;
    one["values"] = r.values;
    if (!r.exact) one["exact"] = false;
    one.update(cost_json(r.cost));
    all.push_back(std::move(one));
  }
  return all;
}

bool read_cost(const json& j, line_cost& into) {
  const bool two =
      j.is_array() && j.size() == 2 && j[0].is_number_unsigned() && j[1].is_number_unsigned();
  if (two) into = {j[0].get<std::uint64_t>(), j[1].get<std::uint64_t>()};
  return two;
}

bool read_labels(const json& j, line_costs& into) {
  if (!j.is_object()) return false;
  for (const auto& [label, values] : j.items()) {
    if (!values.is_object() || !into.wants(label)) return false;
    for (const auto& [value, cost] : values.items()) {
      line_cost read;
      if (!read_cost(cost, read)) return false;
      into.add(label, value, read);
    }
  }
  return true;
}

}  // namespace

void line_costs::add(std::string_view label, std::string_view value, const line_cost& cost) {
  auto at = labels_.find(label);
  if (at == labels_.end()) at = labels_.emplace(label, values()).first;
  auto known = at->second.find(value);
  if (known == at->second.end()) {
    const bool full = values_ >= cost_values_max;
    known = at->second.try_emplace(std::string(full ? other_values : value)).first;
    ++values_;
  }
  known->second.add(cost);
}

void line_costs::add(const line_costs& other) {
  for (const auto& [label, values] : other.labels_) {
    for (const auto& [value, cost] : values) add(label, value, cost);
  }
  all.add(other.all);
  unknown.add(other.unknown);
}

void line_costs::add_missing(const line_costs& other) {
  line_cost added;  // A line has several labels, so this is the most that any one label gains.
  for (const auto& [label, costs] : other.labels_) {
    line_cost gained;
    for (const auto& [value, cost] : costs) {
      const auto listed = labels_.find(label);
      if (listed != labels_.end() && listed->second.contains(value)) continue;
      add(label, value, cost);
      gained.add(cost);
    }
    added = {std::max(added.lines, gained.lines), std::max(added.bytes, gained.bytes)};
  }
  // The lines may already be counted as lines with unknown labels.
  const line_cost identified{std::min(added.lines, unknown.lines),
                             std::min(added.bytes, unknown.bytes)};
  all.add({added.lines - identified.lines, added.bytes - identified.bytes});
}

std::string to_json(const line_costs& costs, const coverage& c) {
  ordered_json j;
  if (costs.name().empty()) {
    j["labels"] = labels_json(costs);
  } else {
    j["name"] = costs.name();
    j["values"] = values_json(costs);
  }
  j["all"] = cost_json(costs.all);
  j["unknown"] = cost_json(costs.unknown);
  j["answer"] = parse_ordered_json(to_json(c, query_stats()));
  return json_text(j) + "\n";
}

std::string pack_costs(const line_costs& costs, const coverage& c, const stream_costs* streams,
                       const std::string& erased) {
  // Avoid `ordered_json` here, because it compares each new key with all existing keys.
  json labels = json::object();
  for (const auto& [label, values] : costs.by_label()) {
    json& one = labels[label] = json::object();
    for (const auto& [value, cost] : values) one[value] = {cost.lines, cost.bytes};
  }
  json j;
  j["labels"] = std::move(labels);
  j["all"] = {costs.all.lines, costs.all.bytes};
  j["unknown"] = {costs.unknown.lines, costs.unknown.bytes};
  if (streams != nullptr) j["streams"] = streams->pack();
  answer_summary summary{c, {}};
  summary.erased = erased;
  j["answer"] = parse_json(to_json(summary));
  return json_text(j) + "\n";
}

result<said_costs> parse_costs(std::string_view text, const std::string& name) {
  const error wrong = fail(errc::corruption, "the list of labels in the response is invalid");
  const json j = parse_json(text);
  said_costs said{line_costs(name), {}};
  if (!read_labels(member_in(j, "labels"), said.costs) || !j.contains("answer") ||
      !read_cost(member_in(j, "all"), said.costs.all) ||
      !read_cost(member_in(j, "unknown"), said.costs.unknown)) {
    return wrong;
  }
  if (j.contains("streams")) {
    said.streams = std::make_shared<stream_costs>();
    if (!said.streams->unpack(j["streams"])) return wrong;
  }
  TRY_LET(const answer_summary summary, parse_summary(json_text(j["answer"])));
  said.covered = summary.covered;
  said.erased = summary.erased;
  return said;
}

}  // namespace oklog
