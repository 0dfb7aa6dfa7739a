// Removes erased lines from bucket-cache/ (rule E10). Once any erasure exists, the cache keeps only
// data from existing objects that are known to have no erased lines. The cleaner therefore does not
// need to know which objects were deleted while this node was down. Loop thread only.
#pragma once

#include <set>
#include <string>

#include "features/bucket/node/erasure_ledger.h"
#include "node/erasures/erasure_location.h"

namespace oklog::node {

class cache_cleaner final : public erasure_location {
 public:
  // Both arguments must outlive the cleaner.
  cache_cleaner(const bucket_context& context, const erasure_ledger& ledger);

  // Call this every few seconds.
  env::awaitable<void> clean();

  std::string name() const override { return "bucket cache"; }
  erasure_remains remains_of(const erasure_in_force& e) const override;

 private:
  const bucket_context& context_;
  const erasure_ledger& ledger_;
  const boot_time started_;
  survey_ptr survey_;           // The survey from which `harmless_` was computed.
  std::set<hash128> harmless_;  // Hashes of the keys that may stay in the cache.
  erasures_ptr cleaned_for_;
  std::string failure_;
};

}  // namespace oklog::node
