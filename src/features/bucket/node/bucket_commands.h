// Runs an admin's bucket commands, then makes other stores list the bucket. Loop thread only.
#pragma once

#include "features/bucket/node/bucket_watch.h"
#include "features/bucket/node/manifest_keeper.h"
#include "features/bucket/node/version_eraser.h"

namespace oklog::node {

class bucket_commands final : public api::bucket_admin {
 public:
  // The arguments must outlive this object.
  bucket_commands(const bucket_context& context, bucket_watch& watch, manifest_keeper& manifests,
                  version_eraser& versions, former_ids& former)
      : context_(context),
        watch_(watch),
        manifests_(manifests),
        versions_(versions),
        former_(former) {}

  env::awaitable<api::bucket_report> report() override { return manifests_.report(); }
  env::awaitable<result<api::bucket_report>> adopt(ulid old, bool is_former) override;
  env::awaitable<result<api::bucket_losses>> accept_losses() override;
  env::awaitable<result<api::erased_versions>> erase_versions() override;
  env::awaitable<result<>> list_now() override;

 private:
  // Makes the other stores list the bucket, and returns the addresses of any that fail or time out.
  env::awaitable<std::vector<std::string>> tell_stores();

  const bucket_context& context_;
  bucket_watch& watch_;
  manifest_keeper& manifests_;
  version_eraser& versions_;
  former_ids& former_;
};

}  // namespace oklog::node
