// The search of one block, on the pool: from its place to its matches.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "oklog/env/clock.h"
#include "oklog/query/histogram.h"
#include "oklog/segment/block_reader.h"
#include "oklog/segment/block_ref.h"
#include "store/scan/block_order.h"
#include "store/scan/columns/column_counter.h"
#include "store/scan/columns/column_search.h"
#include "store/scan/scan_labels.h"
#include "store/scan/scan_run.h"
#include "store/scan/scan_sinks.h"
#include "store/scan/value_summary.h"

namespace oklog {

// Adds the time until its end to a sum; nothing without a clock.
class scan_timer {
 public:
  scan_timer(const env::clock* clock, duration& sum) : clock_(clock), sum_(sum) {
    if (clock_ != nullptr) begun_ = clock_->boot();
  }
  ~scan_timer() {
    if (clock_ != nullptr) sum_ += clock_->boot() - begun_;
  }
  scan_timer(const scan_timer&) = delete;
  scan_timer& operator=(const scan_timer&) = delete;

 private:
  const env::clock* clock_;
  duration& sum_;
  boot_time begun_;
};

// What a whole scan is asked. Shared, immutable but for `stop`.
struct scan_task {
  query q;
  scan_order order;
  bool as_records = false;  // never format where they are found
  bool counting = false;    // counts over time are wanted, not records
  time_histogram counts;    // of that kind; empty
  const env::clock* clock = nullptr;
  packer_maker packer;            // null: lines
  std::atomic<bool> stop{false};  // nobody wants the rest

  // Whether matches of the block lie in one span of the axis, all of them within `wanted`, of one
  // topic that is wanted, and nowhere else.
  bool lies_in_one_span(const scan_block& block, const key_range& wanted) const;
  // Then their number is all that has to be known, but where they are counted by fields.
  bool only_number_matters(const scan_block& block, const key_range& wanted) const;
  // Whether it may be counted without its true ids (coarse_runs.h).
  bool may_use_coarse_runs(const scan_block& block, const key_range& wanted) const;
  // Whether the block's columns may spare us its whole text.
  bool may_use_columns(const scan_block& block, const key_range& wanted) const;
  // Whether the cached shapes of its lines may (block_shapes.h).
  bool may_use_shapes(const scan_block& block, const key_range& wanted) const;
  // Whether its ids and columns may be enough for a metric query (series/series_counter.h).
  bool may_sample_without_text(const scan_block& block) const;
  // How much work the block is, in bytes of text that are searched in the same time.
  std::size_t work_bytes(const scan_block& block) const;
};

struct scan_found {
  scan_run run;             // empty where the matches were counted
  bool counted = false;     // into the searcher's histogram, or not wanted: no later pass needs it
  bool unlabelled = false;  // records were passed over, since nobody knows their labels
};

// Searches blocks one after the other; keeps its buffers.
class block_searcher {
 public:
  // `counter` outlives it, and gets what is counted.
  block_searcher(const scan_task& task, const key_range& wanted, erased_ptr erased,
                 column_counter& counter)
      : task_(task),
        q_(task.q),
        wanted_(wanted),
        erased_(std::move(erased)),
        counter_(counter),
        counts_(counter.counts()),
        packer_(make_packer(task.packer, task.q)),
        chooser_(task.q, task.q.shows_labels()) {}

  // Errors: io, corruption (also where the block holds ids outside what its ref says), invalid,
  // cancelled (the task was stopped).
  result<scan_found> search(const scan_block& block);

  const query_stats& stats() const { return stats_; }

 private:
  struct found_text {
    ulid id;
    std::uint32_t topic;
    std::string_view text;
  };

  result<scan_found> search_stored(const scan_block& block);
  result<scan_found> search_memory(const scan_block& block);
  result<scan_found> search_file(const scan_block& block);
  result<std::optional<scan_found>> search_columnar(const scan_block& block);
  result<std::optional<scan_found>> search_without_ids(const scan_block& block,
                                                       column_search& search);
  result<> read_head(const block_ref& ref);
  result<line_selection> select_lines(const block_ref& ref, column_search& search);
  result<bool> count_selected(column_search& search, const line_selection& selected);
  result<std::optional<scan_found>> search_selected(const scan_block& block, column_search& search);
  result<scan_found> search_some_lines(const scan_block& block, column_search& search,
                                       const line_selection& selected);
  result<bool> read_runs(const scan_block& block);
  result<std::optional<scan_found>> count_without_text(const scan_block& block);
  result<bool> count_by_shapes(const block_ref& ref);
  result<std::string> find_shapes(const block_ref& ref);
  result<bool> count_selected_shapes(column_search& search, const line_selection& selected);
  result<std::optional<scan_found>> sample_without_text(const scan_block& block);
  result<bool> find_sampled_runs(const scan_block& block);
  result<bool> sample_runs(const block_ref& ref, column_search* search);
  result<bool> find_levels(const block_ref& ref, std::vector<line_level>& out);
  bool may_cache_table(const scan_block& block) const;
  std::string table_key(const scan_block& block) const;
  result<scan_found> count_cached_table(const scan_block& block);
  result<std::string> make_packed_table(const scan_block& block);
  result<scan_found> fill_table(const scan_block& block);
  result<bool> add_whole_to_table(const block_ref& ref, column_search& search);
  result<bool> add_selected_to_table(column_search& search, const line_selection& selected);
  bool add_texts_to_table(const block_ref& ref, std::string_view all,
                          std::span<const found_text> found);
  std::optional<where_clause::condition_bits> open_for_all_runs() const;
  result<bool> count_streams(const block_ref& ref);
  bool count_values(const scan_block& block);
  bool may_pass_whole(const scan_block& block) const;
  result<std::optional<scan_found>> pass_whole(const scan_block& block);
  result<> read_text(const block_ref& ref);
  result<> read_columns(const block_ref& ref);
  result<bool> choose(const block_ref& ref);
  bool summary_allows() const;
  bool summary_allows_search() const;
  void choose_finder();
  result<> find_lines(std::string_view text);
  result<> find_records(const batch& records);
  result<> find_in_file();

  // From hits_ (or everything) to what is wanted of them.
  // REQUIRES: choice_.
  scan_found collect(const scan_block& block, std::string_view text, const block_columns& columns);
  scan_found not_wanted();
  scan_found ruled_out();
  scan_found unread();
  scan_found count_number(const scan_block& block, std::uint64_t matches);
  bool count_records(const scan_block& block, std::string_view text, const block_columns& columns);
  scan_run make_run(std::string_view text, const block_columns& columns);
  template <class Fn>
  void for_wanted(std::string_view text, const block_columns& columns, Fn&& fn);
  bool wants_text(std::size_t run, std::uint32_t record, std::string_view text);
  bool takes_all() const { return find_->everything() && hits_.empty(); }

  const scan_task& task_;
  const query& q_;
  const key_range wanted_;
  const erased_ptr erased_;
  // Of the block. choose() leaves them out; a shortcut that ignores its runs must do so itself.
  erased_lines hidden_;
  column_counter& counter_;
  time_histogram& counts_;
  std::unique_ptr<record_packer> packer_;
  stream_chooser chooser_;
  query_stats stats_;
  block_reader block_;
  value_summaries summaries_;
  std::string buffer_;                         // for a header frame alone
  std::string_view head_;                      // that frame
  std::optional<block_columns> columns_;       // of the block, where they were decoded
  std::optional<block_choice> choice_;         // of them
  std::optional<line_selection> selected_;     // of a columnar block
  std::span<const line_verdict> verdicts_;     // on its records, if columns have decided `where`
  const matcher* find_ = nullptr;              // what its records are searched for
  std::optional<matcher> words_;               // what conditions need in a line,
  where_clause::condition_bits words_of_ = 0;  // these
  std::optional<matcher> search_words_;        // what the search needs in a line,
  std::optional<search_state> search_known_;   // if this is known of its tests
  std::vector<line_hit> lines_;                // matches of a text whose records are lines
  std::vector<text_hit> hits_;                 // the same with record numbers, or of other texts
};

}  // namespace oklog
