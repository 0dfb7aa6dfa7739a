#include "features/loki/logql/browse/stream_list.h"

#include <algorithm>
#include <array>
#include <set>

#include "features/loki/logql/stages/otlp_names.h"
#include "features/loki/logql/syntax/quantities.h"
#include "oklog/base/ascii.h"

namespace oklog::logql {
namespace {

constexpr std::array<std::string_view, 4> always_detected{"cluster", "namespace", "instance",
                                                          "pod"};

bool is_uuid_value(std::string_view value) {
  constexpr std::string_view dashed = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
  const bool has_dashes = value.size() == dashed.size();
  if (!has_dashes && value.size() != 32) return false;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const std::string_view allowed = has_dashes && dashed[i] == '-' ? "-" : "0123456789abcdef";
    if (allowed.find(fold_ascii(value[i])) == allowed.npos) return false;
  }
  return true;
}

bool is_id_value(std::string_view value) {
  return read_number(value).has_value() || is_uuid_value(value);
}

line_cost cost_of_spans(const stream_costs::spans& spans) {
  line_cost all;
  for (const auto& [span, cost] : spans) all.add(cost);
  return all;
}

}  // namespace

stream_list::stream_list(const stream_costs& found, std::span<const pipeline> selectors) {
  for (const auto& [name, spans] : found.all()) {
    if (!name.labels) unknown_lines_ += cost_of_spans(spans).lines;
    const label_set* const stored = name.labels ? &*name.labels : nullptr;
    label_list labels = stream_of(name.topic, stored);
    const std::string_view former = former_service_name(name.topic, stored);
    const auto admits = [&](const pipeline& p) { return p.selects(labels, former); };
    if (std::ranges::none_of(selectors, admits)) continue;
    stream_costs::spans& into = streams_[std::move(labels)];
    for (const auto& [span, cost] : spans) into[span].add(cost);
  }
}

line_cost stream_list::total() const {
  line_cost all;
  for (const auto& [labels, spans] : streams_) all.add(cost_of_spans(spans));
  return all;
}

std::set<label_list> stream_list::series() const {
  std::set<label_list> all;
  for (const auto& [labels, spans] : streams_) all.insert(without_scope(labels));
  return all;
}

std::vector<std::string_view> stream_list::label_names() const {
  std::set<std::string_view> names;
  for (const auto& [labels, spans] : streams_) {
    for (const label& l : labels) {
      if (!is_of_scope(labels, l.name)) names.insert(l.name);
    }
  }
  return {names.begin(), names.end()};
}

std::vector<std::string_view> stream_list::label_values(std::string_view name) const {
  std::set<std::string_view> values;
  for (const auto& [labels, spans] : streams_) {
    const std::string_view value = value_in(labels, name);
    if (!value.empty()) values.insert(value);
  }
  return {values.begin(), values.end()};
}

std::vector<label_cardinality> stream_list::detected_labels() const {
  std::map<std::string_view, std::set<std::string_view>> by_name;
  for (const auto& [labels, spans] : streams_) {
    for (const label& l : labels) by_name[l.name].insert(l.value);
  }
  std::vector<label_cardinality> detected;
  for (const auto& [name, values] : by_name) {
    const bool always = std::ranges::find(always_detected, name) != always_detected.end();
    if (always || !std::ranges::all_of(values, is_id_value)) {
      detected.push_back({name, values.size()});
    }
  }
  return detected;
}

}  // namespace oklog::logql
