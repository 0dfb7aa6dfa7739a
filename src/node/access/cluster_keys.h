// Derives the keys for node signatures and web UI sessions from the cluster's keyring. Without a
// keyring, a random per-process key is used so that the node can still authenticate to itself. Use
// only on the event loop thread.
#pragma once

#include <algorithm>
#include <vector>

#include "oklog/access/node_proof.h"
#include "oklog/access/page_session.h"
#include "oklog/cluster/keyring.h"

namespace oklog::node {

class cluster_keys {
 public:
  // `own` is the random key to use if there is no keyring.
  explicit cluster_keys(const access::bytes32& own) : own_(own) { set({}); }

  // Call this each time the keyring is loaded.
  void set(const cluster::keyring& ring) {
    std::vector<access::bytes32> all;
    for (const cluster::secret& key : ring.keys()) {
      std::copy_n(key.data(), cluster::secret::size, all.emplace_back().begin());
    }
    shared_ = !all.empty();
    if (!shared_) all.push_back(own_);
    proofs_ = access::request_signing_keys(all);
    secrets_ = all;
    pages_ = access::page_keys(std::move(all));
  }

  // Returns false without a keyring. Other nodes then reject this node's signatures and sessions.
  bool shared() const { return shared_; }
  const access::request_signing_keys& proofs() const { return proofs_; }
  const access::page_keys& pages() const { return pages_; }
  // Returns the keys from which a feature derives its own. The first is the current one.
  const std::vector<access::bytes32>& secrets() const { return secrets_; }

 private:
  access::bytes32 own_;
  bool shared_ = false;
  access::request_signing_keys proofs_;
  access::page_keys pages_;
  std::vector<access::bytes32> secrets_;
};

}  // namespace oklog::node
