// Rule E10: once there are erasures, bucket-cache/ keeps only ranges of what the bucket has and is
// known to be free of erased records. So it needs no memory of what was deleted while this node was
// away. Loop thread only.
#pragma once

#include <set>
#include <string>

#include "features/bucket/node/erasure_ledger.h"
#include "node/erasures/erasure_place.h"

namespace oklog::node {

class cache_cleaner final : public erasure_place {
 public:
  // Both outlive it.
  cache_cleaner(const bucket_context& context, const erasure_ledger& ledger);

  // Call it every few seconds.
  env::awaitable<void> clean();

  std::string name() const override { return "bucket cache"; }
  erasure_remains remains_of(const erasure_in_force& e) const override;

 private:
  const bucket_context& context_;
  const erasure_ledger& ledger_;
  const boot_time started_;
  survey_ptr survey_;           // from which harmless_ was made
  std::set<hash128> harmless_;  // hashes of keys
  erasures_ptr cleaned_for_;
  std::string failure_;
};

}  // namespace oklog::node
