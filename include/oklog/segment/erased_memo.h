// What is known about the erased records in one file, so that searches need not look again (rule
// E5). Each fact holds only while the list is the same for the ids that it is about. Any thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "oklog/env/guarded.h"
#include "oklog/record/erased_records.h"

namespace oklog {

// A listed record that is still in a block.
struct erased_line {
  ulid id;
  std::uint32_t number = 0;  // in its block
  std::uint32_t bytes = 0;   // without its line feed
};
using erased_lines = std::vector<erased_line>;  // by number

class erased_memo {
 public:
  // The whole file, whose ids are from `min` to `max`, was compared with `list`. Only the blocks at
  // the offsets `holding` have any of its records.
  void note_file(const erased_ptr& list, const ulid& min, const ulid& max,
                 std::vector<std::uint64_t> holding);
  // The same for the block at `offset`.
  void note_block(const erased_ptr& list, const ulid& min, const ulid& max, std::uint64_t offset,
                  erased_lines lines);

  // Whether the file is known to have no record of `list`.
  bool is_clean(const erased_ptr& list);
  // Nothing if that is not known.
  std::optional<erased_lines> find(const erased_ptr& list, std::uint64_t offset);

 private:
  // The part of a list that something was compared with.
  class basis {
   public:
    basis(const erased_ptr& list, const ulid& min, const ulid& max)
        : asked_(list), min_(min), max_(max), digest_(list->digest(min, max)) {}
    bool holds_for(const erased_ptr& list);

   private:
    std::weak_ptr<const erased_records> asked_;  // last,
    bool held_ = true;                           // and the answer
    ulid min_;
    ulid max_;
    set_digest digest_;
  };
  struct block_facts {
    basis of;
    erased_lines lines;
  };
  struct facts {
    std::optional<basis> file;
    std::vector<std::uint64_t> holding;  // ascending
    std::map<std::uint64_t, block_facts> blocks;
  };

  env::guarded<facts> known_{facts()};
};

}  // namespace oklog
