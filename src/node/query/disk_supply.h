// The blocks of pinned data that its indexes and filters do not rule out. Loop thread only.
#pragma once

#include <functional>
#include <vector>

#include "node/query/own_part.h"
#include "node/query/pinned_data.h"
#include "node/query/span_supply.h"
#include "oklog/store/time_parts.h"

namespace oklog::node {

class disk_supply final : public span_supply {
 public:
  using damage_report = std::function<void(const error&)>;

  // `q`, `p` and `sink` outlive it. `sink` is told of progress, and may be null.
  disk_supply(env::environment env, const query& q, const pinned_data& p,
              std::size_t blocks_at_once, batch_sink* sink, damage_report on_damaged_filters);

  bool done() const override { return next_ == parts_.size(); }
  env::awaitable<std::optional<span>> next() override;
  std::unique_ptr<scan_driver> drive(scan& s) override;
  query_stats stats() const override { return stats_; }

 private:
  env::environment env_;
  const query& q_;
  const pinned_data& pinned_;
  batch_sink* const sink_;
  const damage_report on_damaged_filters_;
  const std::vector<time_part> parts_;
  std::size_t next_ = 0;
  query_stats stats_;
};

}  // namespace oklog::node
