#include "node/cluster/strangers.h"

namespace oklog::node {

std::vector<std::string> refusals_of(const membership& members, boot_time now) {
  std::vector<std::string> sentences;
  for (const stranger& s : members.strangers(now)) {
    // This node may have joined that cluster since.
    if (identity_of(s.data) == identity_of(members.self().data)) continue;
    // Or the refused node may have joined this cluster.
    const cluster::member* const joined = members.find(s.id);
    if (joined != nullptr && in_service(*joined) &&
        identity_of(joined->data) == identity_of(members.self().data)) {
      continue;
    }
    sentences.push_back("refused the node at " + format(s.data.gossip) +
                        ", because it belongs to " + "cluster " + format(identity_of(s.data)) +
                        ", not to " + format(identity_of(members.self().data)) + ": " +
                        stranger_advice);
  }
  return sentences;
}

}  // namespace oklog::node
