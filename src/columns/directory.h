// The directory of a block, parsed and checked: its streams and its columns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/columns/column.h"
#include "oklog/columns/integer_form.h"

namespace oklog::columns {

struct stream_entry {
  std::uint32_t raw_bytes = 0;
  bool large = false;
  std::uint32_t offset = 0;  // among the packed large streams, or the unpacked small ones
  std::uint32_t packed_bytes = 0;
  std::uint32_t hash = 0;
};

// How a column is stored. Which members count depends on its type.
struct column_layout {
  std::uint32_t first_stream = 0;
  std::uint32_t streams = 0;

  std::uint32_t entries = 0;
  bool entries_apart = false;  // in the first stream instead of `listed`
  std::string_view listed;

  integer_form form;
  bool differences = false;
  std::int64_t first = 0;  // where differences start

  std::uint32_t hex_size = 0;  // characters of a value
};

struct directory {
  std::uint32_t rules = 0;
  std::uint32_t raw_bytes = 0;
  std::uint32_t lines = 0;
  std::uint32_t pieces = 0;
  std::vector<stream_entry> streams;
  std::size_t small_raw_bytes = 0;
  std::size_t large_packed_bytes = 0;
  std::vector<column_info> columns;
  std::vector<column_layout> layouts;   // one for each column
  std::size_t values = 0;               // of all columns but the level
  std::vector<std::uint32_t> optional;  // the numbers of the last streams
};

// `out` points into `bytes`.
result<> parse_directory(std::string_view bytes, directory& out);

}  // namespace oklog::columns
