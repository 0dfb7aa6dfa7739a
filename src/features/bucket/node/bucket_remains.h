// Reports the bucket's progress for the receipt of an erasure. Loop thread only.
#pragma once

#include <string>

#include "features/bucket/node/bucket_eraser.h"
#include "features/bucket/node/erasure_archive.h"
#include "features/bucket/node/version_eraser.h"
#include "node/erasures/erasure_location.h"

namespace oklog::node {

class bucket_remains final : public erasure_location {
 public:
  // The arguments must outlive this object.
  bucket_remains(const bucket_context& context, const erasure_ledger& ledger,
                 const bucket_eraser& eraser, const erasure_archive& archive,
                 const manifest_keeper& manifests, const version_eraser& versions)
      : context_(context),
        ledger_(ledger),
        eraser_(eraser),
        archive_(archive),
        manifests_(manifests),
        versions_(versions) {}

  std::string name() const override { return "bucket"; }
  erasure_remains remains_of(const erasure_in_force& e) const override;

 private:
  void add_object(const suspect_object& suspect, erasure_remains& left) const;
  void add_failures(const std::string& key, erasure_remains& left) const;

  const bucket_context& context_;
  const erasure_ledger& ledger_;
  const bucket_eraser& eraser_;
  const erasure_archive& archive_;
  const manifest_keeper& manifests_;
  const version_eraser& versions_;
};

}  // namespace oklog::node
