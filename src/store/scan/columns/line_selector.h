// Finds the lines of a columnar block that may match a query without rebuilding their text. It
// filters by topic, labels, time, field conditions, words, regular expressions and parts of IDs.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/segment/erased_memo.h"
#include "store/scan/columns/column_condition.h"
#include "store/scan/columns/columnar_block.h"
#include "store/scan/columns/line_verdicts.h"
#include "store/scan/scan_labels.h"
#include "store/scan/scan_run.h"

namespace oklog {

struct scan_task;
struct search_node;

struct line_selection {
  std::span<const line_verdict> verdicts;  // There is one for each line of the block.
  std::span<const std::uint32_t> lines;    // The lines whose verdict is `yes`, in order.
  std::span<const std::uint32_t> unknown;  // The lines that depend on unknown labels (K28).
  bool exact = true;                       // If false, some conditions need the text.
  bool matched = true;                     // If false, the matcher must check the text.
  bool used_regex = false;                 // A regular expression was evaluated on the templates.

  bool is_final() const { return exact && matched; }
  // For so few lines, assembling their text is faster than processing whole columns.
  bool is_sparse() const { return lines.size() <= verdicts.size() / 32; }
};

// Returns true if the columns cannot supply this field in a stream with `labels` (may be null).
bool needs_text(const field_name& name, const label_set* labels, const block_choice& choice);

// This class reuses its buffers and is not thread-safe.
class line_selector {
 public:
  // Considers only lines within `ids` that are not `erased`. The result is valid until the next
  // call. Fails if the block cannot be read.
  result<line_selection> select(columnar_block& block, const block_ref& ref,
                                const std::vector<id_run>& runs, const block_choice& choice,
                                const scan_task& task, const key_range& ids,
                                const erased_lines& erased);

 private:
  // Consecutive lines whose labels leave the same conditions undecided.
  struct open_lines {
    std::uint32_t begin;
    std::uint32_t end;
    where_clause::condition_bits open;
    where_clause::condition_bits unwritten;
    const label_set* labels;
    search_state tests = {};
    bool searched = false;                    // The labels have not decided the search.
    std::array<line_verdict, 3> by_fit = {};  // The current condition's verdict for each fit.
  };

  void choose_runs(const std::vector<id_run>& runs, const block_choice& choice);
  void keep_range(const std::vector<id_run>& runs, const key_range& ids);
  result<> keep_id_parts(columnar_block& block, const std::vector<std::string>& parts);
  result<bool> can_test(columnar_block& block, const field_condition& condition);
  result<std::span<const field_fit>> fits_of(columnar_block& block,
                                             const field_condition& condition,
                                             bool absence_matters);
  result<bool> keep_meeting(columnar_block& block, const where_clause& where, std::size_t number);
  result<> keep_patterns(columnar_block& block, const where_clause& where, std::size_t number);
  result<std::vector<line_verdict>> judge_formula(columnar_block& block,
                                                  const word_formula& formula);
  result<bool> keep_matching(columnar_block& block, const scan_task& task);
  result<> match_undecided(columnar_block& block, const scan_task& task,
                           std::vector<line_verdict>& found);
  result<test_bits> judge_texts(columnar_block& block, const search_filter& search);
  result<> find_untestable(columnar_block& block, const search_filter& search);
  result<bool> keep_searched(columnar_block& block, const search_filter& search);
  result<> judge(columnar_block& block, const search_filter& search, const search_node& node,
                 std::vector<line_verdict>& out);
  result<> judge_test(columnar_block& block, const search_filter& search, std::size_t test,
                      std::vector<line_verdict>& out);
  std::array<line_verdict, 3> verdicts_for(const field_condition& condition,
                                           const label_set* labels, bool unwritten);
  std::span<const std::uint32_t> lines_with(line_verdict verdict, std::vector<std::uint32_t>& out);
  bool has(line_verdict verdict) const { return has_verdict(verdicts_, verdict); }
  bool has_any() const { return has(line_verdict::yes) || has(line_verdict::unknown); }

  const block_choice* choice_ = nullptr;  // This is valid only during select().
  std::vector<line_verdict> verdicts_;
  std::vector<open_lines> open_;
  std::vector<std::uint32_t> lines_;
  std::vector<std::uint32_t> unknown_;
  std::vector<std::uint32_t> all_lines_;  // 0, 1, 2, ...
  column_condition conditions_;
  field_reader reader_;
  std::vector<line_level> levels_;  // This is empty unless a template block's levels were read.
  std::vector<field_fit> level_fits_;
  bool allows_regex_ = false;
  bool lists_matches_ = false;
  bool used_regex_ = false;
  test_bits untestable_ = 0;  // The search's conditions for which the block has no columns.
  std::vector<std::vector<line_verdict>> by_words_;  // Each search test's verdicts, if known.
};

}  // namespace oklog
