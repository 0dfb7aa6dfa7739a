// Fetches the list of labels and topics, with their log volume, from a node's /store/labels.
#pragma once

#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/http/url.h"
#include "oklog/query/line_costs.h"

namespace oklog::cmd {

struct cost_row {
  std::string name;          // A label's name or value.
  std::uint64_t values = 0;  // The number of distinct values of the label.
  line_cost cost;
  bool exact = true;  // If false, `values` is a lower bound.
};

struct cost_table {
  std::vector<cost_row> rows;  // Sorted by size, largest first.
  line_cost unknown;
  coverage covered;
};

// Lists the values of `label`, or all labels if `label` is empty. `base` is "http://host:port".
// Fails like get_json(), or with `not_found` if the node runs an older version.
env::awaitable<result<cost_table>> ask_costs(env::environment env, std::string base,
                                             std::string label, std::vector<http::parameter> asked);

// Returns a hint about the first label in `names` that no stored line has, listing the available
// labels. Returns an empty string if all the labels exist or the node's result is incomplete.
env::awaitable<std::string> about_unknown_label(env::environment env, std::string base,
                                                std::vector<std::string> names);

}  // namespace oklog::cmd
