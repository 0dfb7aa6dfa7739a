// Asks a node which labels and topics exist, and how large each is (/store/labels).
#pragma once

#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/http/url.h"
#include "oklog/query/line_costs.h"

namespace oklog::cmd {

struct cost_row {
  std::string name;          // of a label, or its value
  std::uint64_t values = 0;  // distinct values of a label
  line_cost cost;
};

struct cost_table {
  std::vector<cost_row> rows;  // largest first
  line_cost unknown;
  coverage covered;
};

// `base` is "http://host:port". Lists the values of `label`, or the labels themselves if it is
// empty. Errors: as get_json(); not_found if the node is of an older version.
env::awaitable<result<cost_table>> ask_costs(env::environment env, std::string base,
                                             std::string label, std::vector<http::parameter> asked);

// For the first of `names` that no stored line has: "no line has a label "hots"; there are: env,
// host, source". Empty if all exist, or the node cannot tell.
env::awaitable<std::string> about_unknown_label(env::environment env, std::string base,
                                                std::vector<std::string> names);

}  // namespace oklog::cmd
