// A node's display name: its machine's name, or its -name. Names need not be unique; ids are.
// Stored in member_data::extra (member.cc), which older versions pass on unread. Pure.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/cluster/member.h"

namespace oklog::cluster {

std::string node_name_of(const member_data& d);  // empty: it is of an older version
void set_node_name(member_data& d, std::string_view name);
// Error: it is empty, too long together with the cluster's name, or not a printable ASCII word.
result<> check_node_name(std::string_view name, std::string_view cluster_name);
// A machine's name, shortened if it is too long; empty: it cannot be used.
std::string node_name_from(std::string_view machine, std::string_view cluster_name);

// "01H... (attic) at 10.0.0.3:7650". The id comes first, where older commands look for it.
std::string describe_member(const member& m);
// Replaces the ids of members in a sentence by their names. An id stays if its member has no name
// of its own, and within a `command`.
std::string with_node_names(std::string sentence, std::span<const member> members);

}  // namespace oklog::cluster
