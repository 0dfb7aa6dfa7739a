// Supplies the blocks of a snapshot that its indexes can neither rule out nor count.
#pragma once

#include <functional>
#include <vector>

#include "node/query/block_supplier.h"
#include "node/query/own_part.h"
#include "node/query/pinned_data.h"
#include "oklog/store/select.h"

namespace oklog::node {

class disk_supply final : public block_supplier {
 public:
  using damage_report = std::function<void(const error&)>;

  // `q`, `p` and `sink` must outlive this object. `sink` is notified of progress, and may be null.
  disk_supply(env::environment env, const query& q, const pinned_data& p,
              std::size_t blocks_at_once, batch_sink* sink, damage_report on_damaged_filters);

  bool done() const override { return next_ > 0 && next_ == parts_.size(); }
  env::awaitable<std::optional<span>> next(const scan_plan& plan) override;
  std::unique_ptr<scan_driver> drive(scan& s) override;
  query_stats stats() const override { return stats_; }

 private:
  env::environment env_;
  const needed literals_;
  const std::size_t blocks_at_once_;
  const pinned_data& pinned_;
  batch_sink* const sink_;
  const damage_report on_damaged_filters_;
  std::vector<time_part> parts_;
  std::size_t next_ = 0;
  query_stats stats_;
};

}  // namespace oklog::node
