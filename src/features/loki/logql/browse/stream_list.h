// The streams that selectors admit, as Loki's clients see them, and what these ask about their
// labels.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/stages/pipeline.h"
#include "oklog/query/stream_costs.h"

namespace oklog::logql {

struct label_cardinality {
  std::string_view name;
  std::size_t values = 0;
  friend bool operator==(const label_cardinality&, const label_cardinality&) = default;
};

// The views that it returns are valid as long as it is. Names and values are sorted.
class stream_list {
 public:
  // Has the streams that any of the selectors admits.
  stream_list(const stream_costs& found, std::span<const pipeline> selectors);

  const std::map<label_list, stream_costs::spans>& all() const { return streams_; }
  line_cost total() const;
  // Lines whose labels are unknown (rule K28): the selectors may have missed them.
  std::uint64_t unknown_lines() const { return unknown_lines_; }

  std::vector<std::string_view> label_names() const;  // of series()
  std::vector<std::string_view> label_values(std::string_view name) const;
  // Leaves out labels that only have numbers or UUIDs as values, since nobody browses by those.
  std::vector<label_cardinality> detected_labels() const;
  // Without the labels of scopes, since Grafana selects a context by all that are listed.
  std::set<label_list> series() const;

 private:
  std::map<label_list, stream_costs::spans> streams_;
  std::uint64_t unknown_lines_ = 0;
};

}  // namespace oklog::logql
