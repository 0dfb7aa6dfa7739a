// What a query makes of the blocks of one file by service, without opening them: the labels of
// their streams decide first, and then their summaries (rule L7). What cannot be read counts as not
// known; its file is doubted, and the blocks answer for themselves.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "oklog/query/grouping.h"
#include "oklog/query/query.h"
#include "oklog/segment/summaries.h"

namespace oklog {

// Whether the summary says that no line of the block has the name in its text. Blocking.
bool lacks_field(const block_ref& ref, const field_name& name);

// Streams that the question treats alike.
struct stream_kind {
  where_clause::choice of;
  bool opaque = false;  // CSV columns, or several sets of labels: summaries do not apply
  // For each field of the grouping, as append_values() encodes it: what topic and labels give a
  // line. If its bit in `from_text` is set, only a line that lacks the field.
  std::vector<std::string> groups = {};
  std::uint32_t from_text = 0;
  std::vector<truth> if_lacking = {};  // for each condition, then for each test of the search
};

// All lines of a block, or those that have one value on one page.
struct judged_lines {
  static constexpr std::uint32_t lacking = UINT32_MAX;  // in place of a value

  std::size_t block = 0;
  std::uint32_t records = 0;  // of the whole block
  const summary_page* page = nullptr;
  std::uint32_t value = lacking;

  // The value that all of them have on a page, which may be null. Nothing if they may differ.
  std::optional<std::uint32_t> value_on(const summary_page* asked) const;
};

// For one thread. Blocking.
class summary_judge {
 public:
  // `q` and `by` outlive it; `by` may be null.
  summary_judge(const query& q, const grouping* by);

  // Turns to the file of this block; precedes all else. What it has decided about sets of labels
  // carries over, since files share them.
  void set_file(const block_ref& any);

  // Precedes the next two. It forgets the streams of the topic before.
  void set_topic(const std::string& topic);
  const stream_kind& kind_of(std::uint64_t stream);
  // Each once. The list stays valid until the next file.
  const std::vector<const stream_kind*>& kinds_of(const stream_list& streams);

  // Yes: all of these lines that are of this kind meet the conditions. No: none does.
  truth holds(const stream_kind& kind, const judged_lines& lines);

  // Null if nothing is known of it.
  const summary_page* page_of(const field_name& name);
  const summary_page* page_of(std::string_view name);
  // Those that were needed so far.
  const std::vector<const summary_page*>& pages() const { return pages_; }

 private:
  struct test {
    const field_condition* condition;  // null: it looks for a text
    std::optional<const summary_page*> page = {};
    std::vector<truth> of_values = {};  // unknown: not tried yet

    truth of_value(std::uint32_t value);
  };

  const stream_kind& classify(std::uint64_t stream, bool several_sets);
  void find_groups(stream_kind& kind, const label_set* labels);
  void judge_lacking(stream_kind& kind);
  truth judge(std::size_t number, const stream_kind& kind, const judged_lines& lines);

  const query& q_;
  const grouping* by_;
  std::shared_ptr<const file_summaries> summaries_;
  result<std::shared_ptr<const stream_labels>> labels_;
  std::vector<test> tests_;  // the conditions, then those of the search
  std::map<std::string, summary_page_ptr, std::less<>> by_name_;
  std::vector<const summary_page*> pages_;
  std::string topic_;
  std::unordered_map<std::string, stream_kind> kinds_;
  std::unordered_map<labels_ptr, const stream_kind*> of_labels_;
  std::unordered_map<const stream_list*, std::vector<const stream_kind*>> of_lists_;
  field_reader reader_;
};

}  // namespace oklog
