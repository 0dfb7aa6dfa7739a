// Keeps the cluster's plan of slices (rule L9), which is a document. Every store writes by it, and
// the running store with the lowest id adjusts it for coming hours. Loop thread only.
#pragma once

#include "node/feature.h"
#include "oklog/store/slices.h"

namespace oklog::node {

class slice_keeper {
 public:
  // REQUIRES: the node has a store.
  explicit slice_keeper(node_core core) : core_(std::move(core)) {}

  // Gives the store the plan for its next merge.
  void apply();
  // Until its task is stopped.
  env::awaitable<void> run();

 private:
  bool applies() const;
  void read_plan();
  env::awaitable<void> adjust();
  env::awaitable<unsigned> bits_wanted(std::vector<cluster::member> others, std::uint64_t window);

  const node_core core_;
  std::string text_;  // of the document that was read last
  std::shared_ptr<const slice_plan> plan_;
};

}  // namespace oklog::node
