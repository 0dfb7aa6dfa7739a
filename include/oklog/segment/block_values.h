// This optional column (docs/dev/format.md, "Values") lists the values of each field in a
// block with their line counts. It lets a query count lines by status or level, or rule out
// `status=502`, without reading the text.
//
// The column covers fields in the text but not labels, and `level` is inferred if no field provides
// it. A higher layer computes the column.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/segment/block.h"

namespace oklog {

inline constexpr std::size_t block_values_max = 64;        // Distinct values per field.
inline constexpr std::size_t block_value_bytes_max = 128;  // Applies to names and to values.

struct value_lines {
  std::string_view value;
  std::uint32_t lines;  // A line with several values is counted once for each value.
};

struct name_values {
  std::string_view name;
  std::uint32_t lines;  // The number of lines that have any value for this field.
  // Sorted in ascending order. If this is empty although `lines` is nonzero, there were too many
  // values to list, and the text must be read.
  std::vector<value_lines> values;
};

class block_values {
 public:
  // Parses the column, keeping only the names in `only` if given. Fails with `errc::corruption`.
  static result<block_values> read(std::string_view column,
                                   std::span<const std::string_view> only = {});

  // Returns the version of the field parsing rules. Other versions may extract different values.
  std::uint32_t rules() const { return rules_; }
  // Returns false if the lines may have fields that are not listed.
  bool every_name() const { return every_name_; }
  const std::vector<name_values>& names() const { return names_; }  // ascending
  const name_values* find(std::string_view name) const;             // Returns null if not listed.

  // Returns true if some line of the block may have this value for this field.
  bool may_hold(std::string_view name, std::string_view value) const;

 private:
  std::unique_ptr<const std::string> bytes_;  // The names and values point into this buffer.
  std::uint32_t rules_ = 0;
  bool every_name_ = false;
  std::vector<name_values> names_;
};

// Encodes the column. REQUIRES: names and values are sorted, unique and within the limits above.
std::string put_block_values(std::uint32_t rules, bool every_name,
                             const std::vector<name_values>& names);

// Reads the column from a block or its header frame, or returns nullopt if there is no such column.
// Fails with `errc::corruption`. REQUIRES: the header has been verified.
result<std::optional<block_values>> decode_values(std::string_view bytes,
                                                  std::span<const std::string_view> only = {});
// Adds the column to the block, replacing any existing values column.
void set_values(encoded_block& block, std::string_view column);

// These functions read and write the optional column that holds each line's level
// (docs/dev/format.md, "Levels").
std::optional<std::string_view> find_levels_column(std::string_view bytes);
void set_levels_column(encoded_block& block, std::string_view column);

}  // namespace oklog
