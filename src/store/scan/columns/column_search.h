// The part of a search that a columnar block can do without its whole text: it selects lines, and
// assembles only those.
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
  // Its buffers are too large to make them for each piece of work.
  static column_search& of_this_thread();

  // See line_selector. REQUIRES: block() uses `ref`.
  result<line_selection> select(const block_ref& ref, const block_columns& ids,
                                const block_choice& choice, const query& q, const key_range& wanted,
                                const erased_lines& erased);
  columnar_block& block() { return block_; }

  // Assembles these lines, and those of unknown labels, which the selection has. Those of a search
  // for words stay in the file's cache, in place of the whole text.
  result<std::string_view> assemble(std::span<const std::uint32_t> lines,
                                    std::span<const std::uint32_t> unknown);
  // For hits that are numbered within the assembled text: gives them their numbers in the block.
  void renumber(std::vector<text_hit>& hits) const;

 private:
  columnar_block block_;
  line_selector selector_;
  std::vector<std::uint32_t> assembled_;
  std::string text_;
  bool by_words_ = false;                     // the query has some
  std::shared_ptr<const block_text> cached_;  // in place of text_
};

}  // namespace oklog
