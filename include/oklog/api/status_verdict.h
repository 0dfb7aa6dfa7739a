// Decides whether a cluster is healthy, from the statuses of its nodes. Both `oklog status` and
// GET /-/status?nodes=1 use it, so they always agree. It also works with older nodes' statuses.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/api/status_api.h"

namespace oklog::api {

// One node of the cluster, which may or may not be running.
struct node_report {
  std::string id;
  std::string name;   // Empty if the node runs an older version.
  std::string state;  // "alive", "suspect", "dead" or "left"
  bool has_store = true;
  bool kept_records = false;  // The node left before its queue had been moved to the stores.
  std::optional<node_status> status = {};
  std::string failure = {};  // Why the status could not be fetched, with a suggested remedy.
};

// The code is empty unless a node reported the problem as a warning.
struct status_problem : notice {
  std::vector<std::string> details = {};  // Describes the data that this problem makes unavailable.
};

// All sentences and labels are safe to print on a terminal, but `losses` and notices' values are
// not.
struct status_verdict {
  struct node {
    std::string label;  // The node's name, with the start of its ID if the name is not unique.
    // "up", "unreachable", "down" or "stopped". It is empty if the node has left permanently.
    std::string condition;
  };

  std::string state;           // "ok", "problem", or "unknown" if the caller may not see warnings
  std::string summary;         // One or two sentences.
  std::string coverage;        // "full", "degraded", "partial" or "unknown"
  std::vector<node> nodes;     // One entry per `node_report`, in the same order.
  std::uint64_t replicas = 0;  // The replication factor in effect, or 0 if no store reports it.
  std::uint64_t partitions = 0;
  std::uint64_t under_replicated = 0;
  bool verifying = false;                // True if those partitions only await verification.
  std::uint64_t missing_stores = 0;      // The number of stores with data that are unavailable.
  bool may_lack_all_replicas = false;    // True if some lines may exist only on missing stores.
  std::vector<status_problem> problems;  // The most urgent problem comes first.
  std::vector<notice> notes;             // These do not include `loss_notes`.
  std::vector<loss::entry> losses;       // The merged loss logs of all nodes.
  std::vector<notice> loss_notes;
  // These warnings repeat the facts in `problems` under other codes, and are only for programs.
  std::vector<notice> covered_warnings;
};

status_verdict verdict_of(std::vector<node_report> reports);
// Returns each problem and each of its details as a separate sentence.
std::vector<std::string> sentences_of(const status_verdict& v);
ordered_json verdict_json(const status_verdict& v);

}  // namespace oklog::api
