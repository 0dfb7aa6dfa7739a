#include "input/kubernetes/pod_facts.h"

#include <algorithm>

#include "oklog/base/text.h"

namespace oklog::input {
namespace {

constexpr std::size_t earlier_containers_max = 8;

// A CronJob appends the scheduled time, in minutes since 1970. The range is from 2017 to 2065, and
// so leaves out dates such as 20261228.
std::string without_schedule(const std::string& job) {
  const std::size_t dash = job.rfind('-');
  const auto minutes = parse_number<std::uint64_t>(job.substr(dash + 1)).value_or(0);
  return minutes >= 25'000'000 && minutes < 50'000'000 ? job.substr(0, dash) : job;
}

std::string without_part(const std::string& name, const std::string& last) {
  return name.ends_with("-" + last) ? name.substr(0, name.size() - last.size() - 1) : name;
}

// It goes by the names that controllers give, so the agent needs no right to read owners.
std::string workload_of(const json& metadata) {
  for (const json& owner : list_in(metadata, "ownerReferences")) {
    if (!flag_in(owner, "controller")) continue;
    const std::string kind = text_in(owner, "kind");
    const std::string name = text_in(owner, "name");
    if (kind == "Job") return without_schedule(name);
    if (kind == "Node") return without_part(text_in(metadata, "name"), name);  // a static pod
    const std::string hash = text_in(member_in(metadata, "labels"), "pod-template-hash");
    return kind == "ReplicaSet" ? without_part(name, hash) : name;
  }
  return text_in(metadata, "name");
}

std::map<std::string, std::string> pod_labels_in(const json& object) {
  std::map<std::string, std::string> labels;
  for (const auto& one : member_in(object, "labels").items()) {
    std::string name = one.key();
    std::replace(name.begin(), name.end(), '/', '_');
    if (one.value().is_string()) labels[name] = one.value().get<std::string>();
  }
  return labels;
}

}  // namespace

pod_facts read_pod(const json& pod, const pod_facts& before) {
  const json& metadata = member_in(pod, "metadata");
  pod_facts facts;
  facts.labels = pod_labels_in(metadata);
  facts.labels["workload"] = workload_of(metadata);
  const auto add = [&ids = facts.ids](const std::string& text) {
    const std::string id = text.substr(text.rfind('/') + 1);  // containerd://ID
    if (!id.empty() && std::find(ids.begin(), ids.end(), id) == ids.end()) ids.push_back(id);
  };
  add(text_in(metadata, "uid"));
  // The kubelet's own id of a static pod.
  add(text_in(member_in(metadata, "annotations"), "kubernetes.io/config.mirror"));
  for (const char* kind :
       {"containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"}) {
    for (const json& container : list_in(member_in(pod, "status"), kind)) {
      add(text_in(container, "containerID"));
      add(text_in(member_in(member_in(container, "lastState"), "terminated"), "containerID"));
    }
  }
  const std::size_t most = facts.ids.size() + earlier_containers_max;
  for (const std::string& id : before.ids) add(id);
  facts.ids.resize(std::min(facts.ids.size(), most));
  return facts;
}

std::string pod_state(const pod_facts& pod) {
  return json_text(json{{"labels", pod.labels}, {"ids", pod.ids}, {"deleted", pod.deleted_ms}});
}

pod_facts read_pod_state(std::string_view state) {
  const json saved = parse_json(state);
  return {pod_labels_in(saved), texts_in(saved, "ids"), count_in(saved, "deleted")};
}

}  // namespace oklog::input
