// Formats the output of `oklog bucket`. This code does no I/O.
#pragma once

#include <string>

#include "features/bucket/bucket_api.h"

namespace oklog::cmd {

// Returns true if the cluster has adopted `id` as an earlier ID of its own nodes.
bool is_former_id(const api::bucket_report& report, const ulid& id);

std::string bucket_text(const api::bucket_report& report);
std::string adoption_text(const api::bucket_report& report, const ulid& old);
std::string accepted_losses_text(const api::bucket_losses& losses);
std::string erased_versions_text(const api::erased_versions& done);

}  // namespace oklog::cmd
