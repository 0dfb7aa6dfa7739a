// Describes one reason why lines may be missing from a result. The sentence is only for people, so
// code must base its decisions on the other fields.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace oklog {

// Nodes send both the names and the numbers of these kinds, so add new ones only at the end.
enum class gap_kind : std::uint8_t {
  other,           // The kind is unknown, for example because an older node reported the gap.
  node_down,       // The node is down, or has not been seen for a long time.
  node_left,       // The node was stopped, or was removed from the cluster.
  node_replaced,   // The node is down, and one with another data directory has its address.
  node_failed,     // The node is believed to be up, but did not return its part of the result.
  unknown_nodes,   // The cluster may have nodes or data that this node does not know about.
  unreadable,      // Files or objects are damaged, missing or inaccessible.
  clock_skew,      // A node's clock is wrong, so its lines may have other timestamps.
  old_version,     // A node's version does not support a part of the query.
  unknown_labels,  // The query filters by label, but the labels of some lines are unknown.
  erasure,         // An erasure took effect during the query.
  context_limit,   // The lines around the matches are too large.
  bucket_limit,    // The query has read as much from the bucket as it may.
  late_lines,      // Lines arrived too late for a live query.
  cut_off,         // The response, or the last run of a backup, ended early.
  lost,            // The lines are permanently lost.
  drop_rule,       // A drop rule may have discarded lines.
  // The node may still be running and receiving lines. This kind does not make a result partial.
  ingester_unreachable,
};

struct coverage_gap {
  gap_kind kind = gap_kind::other;
  std::string text;
  // Only lines in this range are affected. Times are Unix times, and 0 means that there is no
  // limit.
  std::uint64_t from_ms = 0;
  std::uint64_t to_ms = 0;
  // The remaining fields are empty or 0 if they are unknown or do not apply.
  std::string node = {};     // The node's ID.
  std::string address = {};  // The node's API address.
  std::string role = {};     // "store" or "ingester"
  std::uint64_t down_since_ms = 0;

  // A gap can be used wherever its sentence is shown.
  operator const std::string&() const { return text; }  // NOLINT(google-explicit-constructor)
  bool operator==(const coverage_gap&) const = default;
};
using coverage_gaps = std::vector<coverage_gap>;

std::vector<std::string> gap_sentences(const coverage_gaps& gaps);
coverage_gaps gaps_of_kind(gap_kind kind, const std::vector<std::string>& sentences);

// Returns a phrase such as "has been down since 2026-01-02T03:04:05Z".
// REQUIRES: the kind is `node_down` or `node_left`.
std::string absence_text(const coverage_gap& gap);
// Formats a time of a gap as RFC 3339, in whole seconds.
std::string gap_time_text(std::uint64_t ms);

}  // namespace oklog
