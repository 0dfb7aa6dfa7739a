// Maps a whole ID to the columns of a weekly index that may contain it (see
// docs/dev/format.md). Filters alone are not enough, because the eight bits that an ID sets
// would match a thousand blocks in a year of data. This code does no I/O.
//
// The ID's hash selects a *slot*, and one word in the directory locates the slot's entries.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "features/bucket/s3/client.h"
#include "features/bucket/weeks/week_head.h"
#include "oklog/segment/checked_pages.h"

namespace oklog::bucket {

// Combines an ID's hash and its column into one key. The table is sorted by these keys.
class id_key_maker {
 public:
  explicit id_key_maker(std::uint64_t columns);
  std::uint64_t key(std::string_view id, std::uint64_t column) const;
  unsigned column_bits() const { return column_bits_; }

 private:
  unsigned column_bits_;
};

// A range of entries within one part.
struct entry_range {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

class week_id_table {
 public:
  // `head` must outlive the table.
  week_id_table(const week_head& head, const week_name& name, std::uint64_t columns);

  std::uint64_t parts() const { return head_.ids_in_part.size(); }  // 0 if there is no table.
  std::uint64_t ids_in(std::uint64_t part) const { return head_.ids_in_part[part]; }
  std::uint64_t bytes_of(std::uint64_t part) const;
  std::uint64_t bytes() const;
  checked_pages entries_of(std::uint64_t part) const;
  checked_pages directory_of(std::uint64_t part) const;

  // All of the functions below require that the index has an ID table.
  std::uint64_t key_of(std::string_view id) const { return keys_.key(id, 0); }
  std::uint64_t part_of(std::uint64_t key) const { return slot_of(key) / slots_in_part(); }
  std::uint64_t slot_in_part(std::uint64_t key) const { return slot_of(key) % slots_in_part(); }
  std::uint64_t slots_in_part() const;
  std::uint32_t entry_of(std::uint64_t key) const;

  // A lookup has two steps, each of which computes a byte range in the key's part and parses it.
  // Parsing fails with `corruption`. The second step requires a non-empty `span`.
  byte_range directory_range(std::uint64_t key) const;
  result<entry_range> span_of(std::uint64_t key, std::string_view bytes) const;
  byte_range entries_range(std::uint64_t key, const entry_range& span) const;
  result<std::vector<std::uint32_t>> columns_with(std::uint64_t key, const entry_range& span,
                                                  std::string_view bytes) const;

 private:
  std::uint64_t slot_of(std::uint64_t key) const { return key >> 32 >> (32 - head_.log2_id_slots); }

  const week_head& head_;
  std::uint64_t seed_;
  std::uint64_t columns_;
  id_key_maker keys_;
};

// The number of keys for each value of a key's top bits.
using id_key_counts = std::array<std::uint64_t, std::size_t{1} << week_log2_parts_max>;
// Sets the numbers of parts and slots.
void choose_id_table_sizes(week_head& head, const id_key_counts& counts, std::uint64_t columns,
                           std::uint64_t part_bytes_max);

}  // namespace oklog::bucket
