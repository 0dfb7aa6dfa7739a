// Chooses the node that an agent talks to: first a configured one, then any that those name, so
// that agents spread over all nodes. Moves on when one fails.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "oklog/base/backoff.h"
#include "oklog/base/prng.h"
#include "oklog/base/time.h"
#include "oklog/env/address.h"

namespace oklog::node {

class fleet_nodes {
 public:
  // REQUIRES: `named` is not empty. `random` outlives it.
  fleet_nodes(std::vector<env::address> named, prng& random);

  // The URL that requests to the present node begin with.
  std::string url() const;
  const env::address& now() const { return now_; }

  // The current node has answered, and named `others`.
  void answered(const std::vector<std::string>& others, boot_time at);
  // The current node has failed. Moves on, and returns how long to wait before the next request.
  duration failed(boot_time at);
  // Replaces the learned nodes. The configured ones stay.
  void learn(const std::vector<std::string>& others);
  void forget_learned() { learned_.clear(); }

 private:
  void move(boot_time at);

  prng& random_;
  std::vector<env::address> named_;
  std::vector<env::address> learned_;
  env::address now_;
  std::map<std::string, boot_time> failed_at_;
  backoff retry_{std::chrono::milliseconds(500), std::chrono::seconds(5)};
  bool settled_ = false;
  boot_time until_{};  // then another one has its turn
};

}  // namespace oklog::node
