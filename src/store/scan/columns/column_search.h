// Selects lines from a columnar block and rebuilds the text of only those lines.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "store/scan/columns/columnar_block.h"
#include "store/scan/columns/line_selector.h"

namespace oklog {

// Results are valid until the next select().
class column_search {
 public:
  // The buffers are too large to allocate for each task, so each thread reuses one instance.
  static column_search& of_this_thread();

  // See line_selector. REQUIRES: block() uses `ref`.
  result<line_selection> select(const block_ref& ref, const block_columns& ids,
                                const block_choice& choice, const scan_task& task,
                                const key_range& wanted, const erased_lines& erased);
  columnar_block& block() { return block_; }

  // Rebuilds the text of `lines` and `unknown`, which come from the selection. For a word search,
  // the file's cache stores this text instead of the whole block's.
  result<std::string_view> assemble(std::span<const std::uint32_t> lines,
                                    std::span<const std::uint32_t> unknown);
  // Converts the hits' line numbers in the assembled text to line numbers in the block.
  void renumber(std::vector<text_hit>& hits) const;

 private:
  columnar_block block_;
  line_selector selector_;
  std::vector<std::uint32_t> assembled_;
  std::string text_;
  bool by_words_ = false;                     // The query searches for words.
  std::shared_ptr<const block_text> cached_;  // This replaces text_ after a cache hit.
};

}  // namespace oklog
