// Keeps a restored cluster on hold until an admin resumes it (rule K42). The rest of the node reads
// this state from membership::hold(). Use only on the event loop.
#pragma once

#include <optional>
#include <utility>

#include "features/hold/node/old_cluster_reader.h"
#include "features/hold/resume_plan.h"
#include "node/cluster/membership.h"
#include "node/feature.h"

namespace oklog::node {

class bucket_feature;
class standing_feature;

class hold_feature final : public feature {
 public:
  // The arguments must outlive this object.
  hold_feature(const node_core& core, standing_feature& standing, const bucket_feature& bucket);
  ~hold_feature() override;

  void start(env::task_group& tasks) override;
  void add_routes(http::router& routes) override;
  void add_status(api::node_status& s) const override;

  coverage_gaps notes_for(const query& q) const { return old_cluster_.notes_for(q); }

 private:
  cluster_hold current();
  restore_hold::resume_plan summary() const;
  env::awaitable<result<std::uint64_t>> apply_old_erasures();
  env::awaitable<result<>> erase_before_resuming(bool allow_erased_lines);
  env::awaitable<result<>> show(const http::request& r, http::responder& out);
  env::awaitable<result<>> show_own(const http::request& r, http::responder& out);
  env::awaitable<result<>> resume(const http::request& r, http::responder& out);

  const node_core& core_;
  standing_feature& standing_;
  old_cluster_reader old_cluster_;
  cluster_hold hold_;
  // The versions of the documents and of the node list that `hold_` was derived from.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> versions_;
};

}  // namespace oklog::node
