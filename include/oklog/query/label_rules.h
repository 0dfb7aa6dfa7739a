// Keeps the meaning of saved rules when a release changes what the name of a label means (rule
// K76). See extraction.h for the versions.
//
// A query chooses a version with the parameter `label_rules`. Without it, a client's request uses
// the current version. Alerts, outputs, drop rules, erasures and requests from other nodes use the
// first version instead, because an earlier release may have written them. A node therefore adds
// the parameter when it saves a new rule for which depends_on_label_rules() is true.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/query.h"

namespace oklog {

inline constexpr std::string_view label_rules_parameter = "label_rules";
// A node sends this header if it has applied the current version to a query that depends on it.
inline constexpr std::string_view label_rules_header = "X-Oklog-Label-Rules";

parameters::value_type label_rules_mark(std::uint32_t version);
bool is_label_rules_mark(const parameters::value_type& parameter);

// Returns true if the version can change the query's matches, its groups for the fields in `by`, or
// the result of the functions in `calc`. The version that `q` itself uses does not matter.
bool depends_on_label_rules(const query& q, const std::string& by = {}, std::string_view calc = {});
// Like depends_on_label_rules(), but also returns true if the query reads the origin that nodes add
// to pushes. Only a saved rule must record the version for this, because no origin is added while
// the cluster has an older node (rule K75).
bool should_save_label_rules(const query& q, const std::string& by = {},
                             std::string_view calc = {});
// Returns the fields that the query's conditions, `by` and `calc` read.
std::vector<field_name> fields_read_by(const query& q, const std::string& by,
                                       std::string_view calc);
// Returns true if a node that knows only the first version may find different matches for `q`.
bool needs_label_rules(const query& q);

}  // namespace oklog
