// Supplies a scan with the blocks that the objects' filters do not rule out, and fetches them on
// demand. Loop thread only.
#pragma once

#include "features/bucket/node/bucket_visit.h"
#include "features/bucket/search/object_search.h"
#include "node/query/block_supplier.h"

namespace oklog::node {

class bucket_supply final : public block_supplier {
 public:
  // Both arguments must outlive this object.
  bucket_supply(bucket_visit& visit, bucket::object_search& search)
      : visit_(visit), search_(search) {}

  bool done() const override { return done_; }
  env::awaitable<std::optional<span>> next(const scan_plan& plan) override;
  std::unique_ptr<scan_driver> drive(scan& s) override;
  query_stats stats() const override { return search_.stats(); }

 private:
  bucket_visit& visit_;
  bucket::object_search& search_;
  bool done_ = false;
};

}  // namespace oklog::node
