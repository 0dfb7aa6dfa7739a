// What an agent keeps of a pod.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "oklog/base/json.h"

namespace oklog::input {

struct pod_facts {
  std::map<std::string, std::string> labels;  // by their stored names, with `workload`
  std::vector<std::string> ids;               // of the pod and its containers, as in paths of logs
  std::uint64_t deleted_ms = 0;               // unix; 0: it exists
  friend bool operator==(const pod_facts&, const pod_facts&) = default;
};

// From the API server's object. It keeps the latest ids of `before`, since a pod names only the
// last two runs of a container.
pod_facts read_pod(const json& pod, const pod_facts& before);

// As the spool has them.
std::string pod_state(const pod_facts& pod);
pod_facts read_pod_state(std::string_view state);

}  // namespace oklog::input
