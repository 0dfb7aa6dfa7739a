// Identifies the cluster that a node belongs to. This prevents two clusters from merging by
// accident when an address or host name is reused by a node of another cluster.
//
// Nodes generate a cluster ID once they have found each other, and save it to disk. A node without
// an ID adopts the ID of its cluster. An operator can also name the cluster. Both values are stored
// in member_data::extra (see member.cc), which older versions forward unchanged.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/cluster/member.h"

namespace oklog::cluster {

inline constexpr std::size_t cluster_name_bytes_max = 48;

struct identity {
  ulid cluster;      // 0 if the node has no cluster ID yet.
  std::string name;  // Empty if the cluster has no name.
  friend bool operator==(const identity&, const identity&) = default;
};

identity identity_of(const member_data& d);
void set_identity(member_data& d, const identity& who);
// Formats an identity for display, as in "01ARZ3NDEKTSV4RRFFQ69G5FAV (prod)".
std::string format(const identity& who);
// Fails if the name is too long, or contains spaces or characters other than printable ASCII.
result<> check_cluster_name(std::string_view name);

// What a node tells the others so that they do not generate a cluster ID too early (rule K47).
struct id_offer {
  ulid lone_id;               // The cluster ID that the node had while it ran alone, or 0.
  bool awaits_peers = false;  // True if the node has no ID and has not reached every -peer yet.
};
id_offer id_offer_of(const member_data& d);
// The offer always fits while the node has no cluster ID. Later, very long names may displace it.
void set_id_offer(member_data& d, const id_offer& offer);
// Returns the oldest ID that one of the members offers, or 0.
ulid oldest_lone_id(std::span<const member> members);

enum class cluster_relation : std::uint8_t {
  same,     // The nodes appear to belong to the same cluster.
  joins,    // This node adopts the peer's cluster ID, because it has none or a newer one.
  foreign,  // The peer belongs to a different cluster.
};
// `remembered` is true if either node knows the other as a member of its cluster. In that case, two
// parts of one cluster generated their IDs separately, and the older ID wins.
cluster_relation compare(const identity& ours, const identity& theirs, bool remembered);

}  // namespace oklog::cluster
