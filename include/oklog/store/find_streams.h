// Lists the streams that have lines in a query's time, with their lines and bytes in each span of
// an axis. Duplicates that are not merged yet count twice. Blocking.
//
// A segment that lies within one span is counted from its table of streams. In the others the ids
// of the blocks tell each line's time, and the lines of a stream count as equally long. When too
// many ids have been read, each stream is taken to be spread over time like its topic's blocks.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/query/stream_costs.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

class erased_shares;

// How much one stream_finder reads before it estimates.
struct stream_reading_limits {
  std::uint64_t edge_ids = 16'000'000;  // of segments at the ends of the range
  std::uint64_t inner_ids = 8'000'000;  // of the other segments
  // Of unconsumed blocks, whose index does not tell how long the lines of each stream are.
  std::uint64_t text_bytes = std::uint64_t{64} * 1024 * 1024;
};

// The query's time, topics and labels count; its patterns do not. Streams whose labels are unknown
// are listed unless their topic rules them out.
class stream_finder {
 public:
  // `q` outlives it. REQUIRES: the axis does not begin after q.from.
  stream_finder(const query& q, const histogram_axis& axis, stream_reading_limits limits = {})
      : q_(q), axis_(axis), left_(limits) {}

  void add(const store_segment& segment);
  void add(const block_ref& unconsumed);

  stream_costs take() { return std::move(found_); }
  // A sentence for each index or block that could not be read.
  const std::vector<std::string>& failures() const { return failures_; }

 private:
  struct wanted_stream {
    stream_costs::name_view name;
    line_cost whole;  // in the segment or block
    stream_costs::spans spans = {};
  };
  using wanted_streams = std::map<std::uint64_t, wanted_stream>;  // of one topic, by id

  // Those of one topic in a segment.
  struct topic_blocks {
    line_cost whole;
    std::uint64_t first_ms = ulid::ms_max;
    std::uint64_t last_ms = 0;
    std::vector<std::size_t> meeting;  // the ones that meet the query's time
  };

  bool in_range(std::uint64_t ms) const { return q_.from.ms() <= ms && ms <= q_.to.ms(); }
  std::optional<stream_costs::name_view> choose(std::string_view topic, std::uint64_t stream,
                                                const stream_labels* some,
                                                const stream_labels* others) const;
  // Without erased records; `rest` gets what is left of the block.
  result<block_columns> read_columns(const block_ref& block, line_cost& rest);
  topic_blocks blocks_of(const store_segment& segment, std::uint32_t topic,
                         const erased_shares& erased) const;
  wanted_streams streams_of(std::string_view topic_name, std::uint32_t topic,
                            const stream_table* table, const line_cost& whole,
                            const erased_shares& erased) const;
  void add_topic(const store_segment& segment, std::uint32_t topic, const stream_table* table,
                 const erased_shares& erased);
  void count_ids(const block_ref& block, bool as_one_stream, wanted_streams& streams);
  std::map<std::uint32_t, double> lines_by_span(const store_footer& footer,
                                                const topic_blocks& blocks) const;
  void estimate(const store_footer& footer, const topic_blocks& blocks,
                wanted_streams& streams) const;
  std::vector<std::uint64_t> bytes_of_runs(const block_ref& block, const std::vector<id_run>& runs,
                                           const line_cost& rest);

  const query& q_;
  histogram_axis axis_;
  stream_reading_limits left_;
  stream_costs found_;
  std::vector<std::string> failures_;
  std::string buffer_;
};

}  // namespace oklog
