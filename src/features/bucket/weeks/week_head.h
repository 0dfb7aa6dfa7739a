// Defines the head object of a weekly index, which maps the index's columns to blocks (see
// docs/dev/format.md). This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "features/bucket/weeks/week_plan.h"

namespace oklog::bucket {

inline constexpr std::uint64_t week_head_bytes_max = std::uint64_t{32} << 20;
inline constexpr std::size_t week_objects_max = 1 << 14;
inline constexpr std::uint64_t week_blocks_max = 1 << 22;
inline constexpr std::size_t week_runs_max = 1 << 20;
inline constexpr std::size_t week_label_names_bytes_max = 1024;
inline constexpr unsigned week_log2_rows_min = 6;
inline constexpr unsigned week_log2_rows_max = 20;
inline constexpr unsigned week_log2_parts_max = 6;
inline constexpr unsigned week_log2_stripes_max = 8;

// A run of consecutive blocks in an object whose filters have the same size and properties.
struct block_run {
  std::uint32_t blocks = 0;
  std::uint8_t log2_bits = 0;  // Log2 of the filter size, or 0 if the filters are not indexed.
  bool ascii = false;
  id_shapes ids = {};
  friend bool operator==(const block_run&, const block_run&) = default;
};

struct week_object {
  object_name name;
  hash128 file_hash;
  bool ids_listed = false;    // True if the ID table has all IDs in the object's blocks.
  bool labels_known = false;  // True if `label_names` covers all of the object's records.
  std::string label_names;    // Separated by spaces.
  std::vector<block_run> runs;

  std::uint64_t blocks() const;
  bool may_have_label(std::string_view label_name) const;
  friend bool operator==(const week_object&, const week_object&) = default;
};

struct week_head {
  std::uint64_t week = 0;
  retention_class of_class = 0;
  std::uint8_t log2_rows = week_log2_rows_min;
  std::uint8_t log2_parts = 0;
  std::uint8_t log2_id_slots = 0;
  std::vector<std::uint32_t> ids_in_part;  // The size is a power of two, or 0 without an ID table.
  std::vector<week_object> objects;        // Sorted by name.
  friend bool operator==(const week_head&, const week_head&) = default;
};

struct encoded_head {
  week_name name;  // Includes the head's hash, so it identifies the index's contents.
  std::string bytes;
};
encoded_head encode_week_head(const week_head& head);
// Fails with `corruption` if the head is damaged or does not match `name`, or with `conflict` if
// its format is newer.
result<week_head> parse_week_head(std::string_view bytes, const week_name& name);

// These functions omit the head's version, hash and compression. Parsing fails with `corruption`.
std::string encode_week_table(const week_head& head);
result<week_head> parse_week_table(std::string_view table);

std::string week_head_key(const ulid& cluster, const week_name& name);
std::string week_part_key(const ulid& cluster, const week_name& name, std::uint64_t part);
std::string week_ids_key(const ulid& cluster, const week_name& name, std::uint64_t part);

}  // namespace oklog::bucket
