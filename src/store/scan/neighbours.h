// Finds the record before or behind an id among blocks: of one topic and stream, or of all. Reads
// columns first, and a block's text only for a record that is shown; of a columnar block, the first
// few lines one by one. Blocking; one thread.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/segment/block_reader.h"
#include "oklog/store/neighbour_finder.h"
#include "store/scan/columns/columnar_block.h"
#include "store/scan/scan_labels.h"

namespace oklog {

class neighbours final : public neighbour_finder {
 public:
  // `q` outlives it. At most `reaches` times context_reach away.
  neighbours(const query& q, std::vector<block_ref> blocks, std::uint64_t reaches,
             std::size_t blocks_max);

  // Of the `blocks_max` nearest blocks that may have the stream; nothing if another block may have
  // a nearer record. One that cannot be read is passed over and noted; record_place::block is an
  // index into the blocks given.
  std::optional<record_place> next(const neighbourhood& of, const ulid& id) override;
  std::optional<record_place> previous(const neighbourhood& of, const ulid& id) override;
  std::optional<ulid> stopped_at() const override { return stopped_at_; }
  std::optional<record_view> view(const neighbourhood& of, const record_place& at) override;
  std::vector<std::string> take_failures() override { return std::exchange(failures_, {}); }

 private:
  // Blocks in an order in which the nearest come first, once the first that reaches is found.
  struct row {
    std::vector<std::size_t> by_min;
    std::vector<ulid> highest;  // of by_min[0..i]: ascends
    std::vector<std::size_t> by_max;
    std::vector<ulid> lowest;  // of by_max[i..]: ascends
  };
  struct placed_run {
    std::uint32_t run = 0;     // an index into block_columns::runs
    std::uint32_t first = 0;   // the number of its first record
    std::uint64_t source = 0;  // as neighbourhood::stream
  };
  struct open_block {
    block_columns columns;
    std::vector<bool> erased;  // for each run; empty: none is
    // The runs that are not erased, by time, and by stream or process and time. Each is made
    // when it is needed.
    std::vector<placed_run> by_time;
    std::vector<placed_run> by_stream;
    std::vector<placed_run> by_process;
    labels_table labels;                // null: none are known, or asked for
    std::string text;                   // empty: not decoded
    std::vector<std::uint32_t> begins;  // of its records
    unsigned line_costs = 0;            // of the single lines that were assembled
  };
  struct examined_blocks {
    std::size_t all = 0;
    std::size_t searched = 0;
  };
  enum class block_use { search, skip, stop };
  // Decides what to do with the next block in a search from `id`, and counts it.
  block_use plan_use(const neighbourhood& source, std::size_t block, const ulid& id,
                     examined_blocks& examined);
  bool has_source(const neighbourhood& source, std::size_t block);
  void add_row(const std::string& topic, std::vector<std::size_t> blocks);
  const row& row_of(const neighbourhood& of) const;
  open_block* open(std::size_t block);
  result<> load_columns(const block_ref& ref, open_block& b);
  result<> load_text(const block_ref& ref, open_block& b);
  result<std::string_view> text_of(const record_place& at, open_block& b);
  result<std::string_view> single_line(const block_ref& ref, std::uint32_t record);
  bool may_hold(const neighbourhood& of, const block_ref& ref);
  void note_failure(std::size_t block, const error& why);
  const std::vector<placed_run>& ordered_runs(open_block& b, const neighbourhood& of);
  // Calls context_source(), but only once for each set of labels.
  std::uint64_t source_of(std::string_view topic, std::uint64_t stream, const labels_table& known);
  template <class Better>
  void look_into(const neighbourhood& of, std::size_t block, std::uint64_t ms, bool forwards,
                 Better&& better);

  const query& q_;
  const std::uint64_t reach_ms_;
  const std::size_t blocks_max_;
  std::optional<ulid> stopped_at_;
  std::vector<block_ref> blocks_;
  std::map<std::string, row, std::less<>> rows_;
  // The ascending sources of each list of streams, for the topic that was asked for.
  std::map<std::pair<const stream_list*, std::string>, std::vector<std::uint64_t>> sources_;
  // The sorted streams and sources of blocks that have no list of streams.
  std::unordered_map<std::size_t, std::vector<std::uint64_t>> block_sources_;
  std::unordered_map<labels_ptr, std::uint64_t> source_of_labels_;  // 0: the stream itself
  std::unordered_map<std::size_t, std::list<std::pair<std::size_t, open_block>>::iterator> where_;
  std::list<std::pair<std::size_t, open_block>> open_;  // the last used one first
  std::size_t text_bytes_ = 0;
  std::vector<bool> failed_;
  std::vector<std::string> failures_;
  block_reader texts_;
  std::unique_ptr<columnar_block> columnar_;  // the last one of which a line was assembled
  std::string line_;
  std::string buffer_;
};

}  // namespace oklog
