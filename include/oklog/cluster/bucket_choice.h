// Which bucket a store was started with, so that the others notice if it differs from theirs.
// Stored in member_data::extra (member.cc), which has room for hashes only. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "oklog/cluster/member.h"

namespace oklog::cluster {

struct bucket_choice {
  std::uint32_t place = 0;  // a hash of -bucket
  std::uint16_t times = 0;  // a hash of -bucket.keep and -bucket.hold
};

// Nothing if it has no bucket, or is of an older version.
std::optional<bucket_choice> bucket_choice_of(const member_data& d);
void set_bucket_choice(member_data& d, const bucket_choice& choice);

}  // namespace oklog::cluster
