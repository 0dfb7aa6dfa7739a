// Makes one part of a week. The objects' filters have to be read object by object, and the part
// written row by row, so the pages that it needs are first copied into a file. Blocking.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "features/bucket/weeks/source_reader.h"
#include "features/bucket/weeks/week_layout.h"
#include "oklog/env/fs.h"

namespace oklog::bucket {

class week_part_maker {
 public:
  // Both are borrowed. `rows_bytes`: how much is put together in memory at once.
  week_part_maker(const week_layout& layout, const std::vector<filter_source>& sources,
                  std::uint64_t part, std::uint64_t rows_bytes);

  // What the file must hold, one behind the other.
  std::vector<source_range> ranges() const;
  std::uint64_t copy_bytes() const;

  // Appends the next rows to `part`. Errors: those of the files.
  result<> add_rows(env::file& copy, env::file& part);
  // Those with a damaged page. Its bits were set, so that they hide no line.
  const std::set<std::uint32_t>& damaged_objects() const { return damaged_; }

 private:
  struct filter_extent {
    source_range bytes;
    std::uint64_t copy_offset;
  };
  // Some rows of one stripe of a group, in its object's filters.
  struct source_rows {
    std::uint64_t first_bit;
    std::uint64_t count;  // fewer than were asked for if the filters are repeated
    std::uint64_t first_page;
    std::uint64_t last_page;
  };
  source_rows locate(const column_group& group, std::uint64_t stripe, std::uint64_t first_row,
                     std::uint64_t rows) const;
  void add_extent(std::uint32_t object, const source_rows& rows);
  result<std::vector<std::uint64_t>> read_words(env::file& copy, std::uint32_t object,
                                                const source_rows& rows);

  const week_layout& layout_;
  const std::vector<filter_source>& sources_;
  std::vector<filter_extent> extents_;
  std::uint64_t next_row_;
  std::uint64_t rows_at_once_;
  page_writer pages_;
  std::set<std::uint32_t> damaged_;
};

}  // namespace oklog::bucket
