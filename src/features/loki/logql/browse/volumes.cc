#include "features/loki/logql/browse/volumes.h"

#include <algorithm>
#include <map>

namespace oklog::logql {
namespace {

// Approximates Loki's volume, which is the text size plus 8 bytes per line for detected_level.
// These bytes are added only for short lines, because longer lines are within 20% without them.
std::uint64_t volume_bytes(const line_cost& cost) {
  constexpr std::uint64_t level_bytes = 8;
  constexpr std::uint64_t short_line_bytes = 32;
  return std::clamp(cost.lines * short_line_bytes, cost.bytes,
                    cost.bytes + cost.lines * level_bytes);
}

struct volume_group {
  std::uint64_t bytes = 0;
  std::map<std::uint32_t, std::uint64_t> by_span;
};
using volume_groups = std::map<label_list, volume_group>;

bool selector_names(const volume_request& q, std::string_view name) {
  return std::ranges::any_of(q.selector, [name](const label_matcher& m) { return m.name == name; });
}

bool has_volume_targets(const label_list& stream, const volume_request& q) {
  return std::ranges::all_of(q.targets, [&](const std::string& name) {
    return selector_names(q, name) || !value_in(stream, name).empty();
  });
}

bool groups_volume_by(const volume_request& q, std::string_view name) {
  if (!q.targets.empty()) return std::ranges::find(q.targets, name) != q.targets.end();
  return q.by_names || q.selector.empty() || selector_names(q, name);
}

volume_groups group_volumes(const stream_list& streams, const volume_request& q) {
  volume_groups groups;
  const auto add = [&groups](label_list key, const stream_costs::spans& spans) {
    volume_group& group = groups[std::move(key)];
    for (const auto& [span, cost] : spans) {
      const std::uint64_t bytes = volume_bytes(cost);
      group.bytes += bytes;
      group.by_span[span] += bytes;
    }
  };
  for (const auto& [labels, spans] : streams.all()) {
    if (!has_volume_targets(labels, q)) continue;
    label_list key = labels;
    std::erase_if(key, [&q](const label& l) { return !groups_volume_by(q, l.name); });
    if (!q.by_names) {
      add(std::move(key), spans);
      continue;
    }
    for (const label& l : key) add({label{l.name, ""}}, spans);
  }
  return groups;
}

std::int64_t volume_time(const volume_request& q, std::uint32_t span) {
  if (span + 1 >= q.axis.buckets) return q.end_ms;
  return static_cast<std::int64_t>(q.axis.begin_ms + (span + 1ULL) * q.axis.width_ms - 1);
}

}  // namespace

metric_result volumes_of(const stream_list& streams, const volume_request& q) {
  const volume_groups groups = group_volumes(streams, q);
  std::vector<const volume_groups::value_type*> largest;
  largest.reserve(groups.size());
  for (const auto& group : groups) largest.push_back(&group);
  std::ranges::stable_sort(largest, std::greater<>(), [](auto* g) { return g->second.bytes; });
  largest.resize(std::min(largest.size(), q.limit));

  metric_result found{metric_result::kind::vector};
  found.cut = largest.size() < groups.size();
  found.all.reserve(largest.size());
  for (const auto* group : largest) {
    series& s = found.all.emplace_back(series{group->first, {}});
    s.points.reserve(group->second.by_span.size());
    for (const auto& [span, bytes] : group->second.by_span) {
      s.points.push_back({volume_time(q, span), static_cast<double>(bytes)});
    }
    if (s.points.size() > 1) found.is = metric_result::kind::matrix;
  }
  return found;
}

}  // namespace oklog::logql
