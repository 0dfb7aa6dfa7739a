// Defines the manifest that lists one day's objects. A manifest is stored as JSON lines in one zstd
// frame (see "Buckets" in docs/dev/format.md). This code does no I/O.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/bucket/stored_object.h"
#include "oklog/base/topic_floors.h"

namespace oklog::bucket {

inline constexpr std::uint64_t manifest_bytes_max = 64ULL << 20;  // Compressed or uncompressed.
inline constexpr std::size_t manifest_objects_max = 100'000;
inline constexpr std::size_t manifest_replaces_max = 10'000;

// The values are in order of increasing priority, for when two manifests disagree about an object.
enum class object_state : std::uint8_t {
  merged,    // Another object contains all of this object's records (rule B9).
  live,      // Queries must read the object.
  given_up,  // The object is lost or damaged, and an operator has accepted the loss.
  erased,    // The object has erased records, and was replaced by a clean object (rule E15).
  expired,   // The object is past its retention period (rule B10).
};

struct manifest_entry {
  stored_object object;  // `listed` is false only for a non-live object with a damaged footer.
  object_state state = object_state::live;
  bool lost_records_accepted = false;
  // The name hash of the object that replaces this one, or zero if all its records were erased.
  ulid merged_into = {};
  // The time, by the bucket's clock, when the object stopped being live. The first manifest to
  // record the change omits this field, so that any two stores write identical text. Readers then
  // use that manifest's modification time.
  std::optional<wall_time> marked = {};
  // Identifies the erasures whose queries found no new matches here (see `erasure_marks::asked`).
  ulid asked = {};
  friend bool operator==(const manifest_entry&, const manifest_entry&) = default;
};

// Records where a cluster's data in the bucket begins. Every manifest repeats this information, so
// that the loss of the oldest manifests can be detected.
struct manifest_origin {
  std::uint64_t first_day = ~0ULL;   // A manifest was written for every day from this day on.
  std::uint64_t expired_before = 0;  // Manifests before this day have expired and were deleted.
  topic_floors since;                // Earlier hours were deleted from disk without being uploaded.

  // The first day that must have a manifest.
  std::uint64_t begin() const { return std::max(first_day, expired_before); }
  void add(const manifest_origin& other);
  friend bool operator==(const manifest_origin&, const manifest_origin&) = default;
};

// Records whether an earlier manifest of the day was lost, which would hide any lost objects.
enum class manifest_gap : std::uint8_t { none, open, accepted };

struct day_manifest {
  std::uint64_t day = 0;
  manifest_origin origin;
  manifest_gap gap = manifest_gap::none;
  std::vector<ulid> replaces;           // Sorted hashes of older manifests of the same day.
  std::vector<manifest_entry> entries;  // Sorted by name.

  // Returns null if there is no entry with that name.
  const manifest_entry* find(const object_name& name) const;
  // Merges another manifest of the same day into this manifest (rule B5).
  void add(const day_manifest& other);
  friend bool operator==(const day_manifest&, const day_manifest&) = default;
};
using manifest_ptr = std::shared_ptr<const day_manifest>;

struct packed_manifest {
  manifest_name name;  // Contains the hash of the uncompressed text.
  std::string bytes;
};
// Fails with `invalid` if the manifest exceeds the limits above.
result<packed_manifest> pack_manifest(const day_manifest& manifest);
// Fails with `corruption`, or with `invalid` if the manifest needs a newer version of oklog.
result<day_manifest> unpack_manifest(const ulid& cluster, const manifest_name& name,
                                     std::string_view bytes);

// Like pack_manifest() and unpack_manifest(), but without compression or the hash in the name.
std::string manifest_text(const day_manifest& manifest);
result<day_manifest> parse_manifest(const ulid& cluster, std::string_view text);

}  // namespace oklog::bucket
