#include "store/scan/columns/column_search.h"

#include <algorithm>

#include "oklog/base/find_bytes.h"
#include "store/scan/scan_task.h"

namespace oklog {

column_search& column_search::of_this_thread() {
  thread_local column_search search;
  return search;
}

result<line_selection> column_search::select(const block_ref& ref, const block_columns& ids,
                                             const block_choice& choice, const scan_task& task,
                                             const key_range& wanted, const erased_lines& erased) {
  by_words_ = !task.q.match->everything() || task.q.where.search() != nullptr;
  return selector_.select(block_, ref, ids.runs, choice, task, wanted, erased);
}

result<std::string_view> column_search::assemble(std::span<const std::uint32_t> lines,
                                                 std::span<const std::uint32_t> unknown) {
  assembled_.resize(lines.size() + unknown.size());
  std::ranges::merge(lines, unknown, assembled_.begin());
  const block_ref& ref = block_.ref();
  // Caching most of a block would double the cost of a search that is never repeated.
  const bool is_cached = by_words_ && assembled_.size() <= ref.records / 2;
  file_texts* const cache = is_cached ? ref.file->texts.get() : nullptr;
  std::string question = "lines";
  if (cache != nullptr) {
    question.append(reinterpret_cast<const char*>(assembled_.data()),
                    std::span(assembled_).size_bytes());
    cached_ = cache->find_answer(ref.offset, question);
    if (cached_) return std::string_view(cached_->text);
  }
  TRY_LET(columns::reader* const reader, block_.open());
  TRY(reader->some_lines(assembled_, text_));
  if (count_line_feeds(text_) != assembled_.size() || !text_.ends_with('\n')) {
    return fail(errc::corruption, "a block's number of lines differs from its number of records");
  }
  if (cache != nullptr) cache->keep_answer(ref.offset, question, text_);
  return std::string_view(text_);
}

void column_search::renumber(std::vector<text_hit>& hits) const {
  for (text_hit& hit : hits) hit.record = assembled_[hit.record];
}

}  // namespace oklog
