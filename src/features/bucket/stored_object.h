// One partition in the bucket, as its line in a manifest describes it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "features/bucket/names.h"
#include "features/bucket/shared_topics.h"

namespace oklog::bucket {

struct stored_object {
  ulid cluster;  // that wrote it: this one, or one that it continues
  object_name name;
  // Both may be out of date: the same lines may be uploaded again with other cuts (rule B13).
  std::uint64_t bytes = 0;
  std::uint32_t footer_bytes = 0;  // the last so many bytes are enough to open it
  std::uint64_t raw_bytes = 0;
  std::uint64_t blocks = 0;
  set_digest digest;
  set_digest labels;
  ulid min;
  ulid max;
  shared_topics topics;            // sorted
  std::uint64_t lost_records = 0;  // that were damaged on every disk before the upload
  ulid free_of = {};  // the erasure_marks::free_of of listed records of which it has none
  // False: only a listing has shown it, and nothing is known but cluster, name and bytes.
  bool listed = false;
  wall_time modified{};  // by the bucket's clock; only from contents::object() and objects_of()

  std::string key() const { return key_of(cluster, name); }
  friend bool operator==(const stored_object&, const stored_object&) = default;
};
using object_ptr = std::shared_ptr<const stored_object>;

// A week whose head was seen.
struct stored_week {
  ulid cluster;
  week_name name;
  std::uint64_t head_bytes = 0;
  std::uint64_t bytes = 0;  // of all its objects
  wall_time modified{};     // of its head
};

}  // namespace oklog::bucket
