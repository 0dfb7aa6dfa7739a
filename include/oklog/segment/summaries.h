// Summaries list the values of each field in each block, so that a query can avoid opening the
// block (rule L7 and docs/dev/format.md, "Summaries"). A higher layer builds them per block,
// but they are stored per field, so that a query reads only the fields that it uses.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "oklog/segment/store_segment.h"

namespace oklog {

enum class summary_kind : std::uint8_t {
  unknown = 0,  // The field may have any value.
  listed = 1,   // Each line has one of the listed values or lacks the field.
  numbers = 2,  // Each line has one plain number within the bounds or lacks the field.
};

struct number_bounds {
  std::int64_t lowest = 0;
  std::int64_t highest = 0;
  friend bool operator==(const number_bounds&, const number_bounds&) = default;
};

struct field_summary {
  std::string name;
  summary_kind kind = summary_kind::unknown;
  std::vector<std::pair<std::string, std::uint32_t>> values = {};  // Values with line counts.
  number_bounds bounds = {};
  friend bool operator==(const field_summary&, const field_summary&) = default;
};

// A default-constructed summary treats every field of the block as unknown.
struct block_summary {
  std::uint32_t rules = 0;                 // The version of the field parsing rules.
  bool every_name = false;                 // If false, lines may have fields that are not listed.
  std::vector<field_summary> fields = {};  // Names are unique.
  friend bool operator==(const block_summary&, const block_summary&) = default;
};

// Builds the frame that holds one file's summaries. It omits data that exceeds the frame's limits,
// and any summary that was built with different parsing rules than the first one.
class summary_frame {
 public:
  // REQUIRES: blocks are added in ascending order.
  void add(std::size_t block, const block_summary& summary);
  // Returns the frame, which is empty if there are no summaries, and sets `footer.summaries`.
  // REQUIRES: the footer's blocks and filters have been filled in.
  std::string finish(store_footer& footer) const;

 private:
  struct page {
    std::unordered_map<std::string, std::size_t> numbers;
    std::string values;
    std::string entries;
    std::size_t next_block = 0;

    void add(std::size_t block, const field_summary& field);
    std::size_t bytes() const { return values.size() + entries.size(); }
  };

  std::uint32_t rules_ = 0;
  std::string every_name_;  // One byte per block.
  std::map<std::string, page> pages_;
  std::size_t bytes_ = 0;
};

// Holds the summaries of one field for all blocks of a file. A page is immutable.
class summary_page {
 public:
  struct share {
    std::uint32_t value;  // An index into values().
    std::uint32_t lines;
  };
  struct entry {
    std::uint32_t block = 0;
    summary_kind kind = summary_kind::unknown;
    std::span<const share> shares = {};
    std::uint64_t lines = 0;  // The total of the line counts in `shares`.
    number_bounds bounds = {};
  };

  // If no line of the block has the field, the entry's kind is `listed` but it lists no values.
  const entry& of(std::size_t block) const;
  const std::vector<std::string_view>& values() const { return values_; }

 private:
  friend class file_summaries;
  result<> read(std::string table);

  std::shared_ptr<const std::string> every_name_;
  std::shared_ptr<const summary_page> original_;  // Owns the data of a page without a table.
  std::string table_;
  std::vector<std::string_view> values_;
  std::vector<share> shares_;
  std::vector<entry> entries_;
};
using summary_page_ptr = std::shared_ptr<const summary_page>;

// Holds all summaries of a file, for copying or verification. It is empty by default.
struct loaded_summaries {
  std::uint32_t rules = 0;
  std::string every_name;
  std::vector<std::pair<std::string, summary_page_ptr>> pages;

  block_summary of(std::size_t block) const;
};

// Loads a file's summaries on demand. This class is thread-safe and does blocking I/O. An `io` or
// `corruption` error marks the file as possibly damaged.
class file_summaries {
 public:
  // REQUIRES: the footer has summaries.
  file_summaries(std::shared_ptr<data_file> file, const store_footer& footer);

  std::uint32_t rules() const { return index_.rules; }
  // Never returns null.
  result<summary_page_ptr> find(std::string_view name) const;
  // Returns the page of `level`, in which a block is unknown if a request's status may decide a
  // level. This is so if a record has no level, or if any record in the block has a `status`.
  result<summary_page_ptr> find_stated_levels() const;
  result<loaded_summaries> load() const;

 private:
  struct place;
  struct directory;
  result<std::string> read(std::uint64_t at, std::uint64_t bytes) const;
  result<std::shared_ptr<const directory>> read_directory() const;
  result<summary_page_ptr> read_page(const directory& names, const place& where) const;
  template <class T>
  result<T> noted(result<T> outcome) const;

  std::shared_ptr<data_file> file_;
  summary_index index_;
  std::size_t blocks_;
  std::vector<std::uint32_t> records_;  // The number of records in each block.
  remembered<directory> directory_;
  remembered<summary_page> stated_levels_;
};

// Reads the summaries from the file, bypassing the cache. Fails like `file_summaries`.
result<loaded_summaries> load_summaries(const store_segment& segment);

}  // namespace oklog
