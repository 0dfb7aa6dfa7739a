// Lists the streams that have lines in a query's time range, with their line and byte counts per
// time bucket. Duplicates in unmerged segments are counted twice. This code does blocking I/O.
//
// A segment within one time bucket is counted from its stream table. For other segments, times come
// from the record IDs, and all lines of a stream are assumed to have the same length. Once the
// limit on reading IDs is reached, a stream's distribution over time is estimated from its topic's.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/query/stream_costs.h"
#include "oklog/segment/store_segment.h"
#include "oklog/store/compact.h"

namespace oklog {

class erased_shares;

// Limits how much data one `stream_finder` reads before it switches to estimates.
struct stream_reading_limits {
  std::uint64_t edge_ids = 16'000'000;  // IDs in segments at the ends of the time range.
  std::uint64_t inner_ids = 8'000'000;  // IDs in all other segments.
  std::uint64_t overlap_ids = 250'000;  // Stored IDs that are compared with queued blocks.
  // Limits the text read from queued blocks, whose index has no byte counts per stream.
  std::uint64_t text_bytes = std::uint64_t{64} * 1024 * 1024;
  // If false, stream tables are not read, and each topic in a segment is counted as one stream.
  bool stream_tables = true;
};

// Applies the query's time range, topics and labels, but ignores its text patterns. Streams with
// unknown labels are included unless the query excludes their topic.
class stream_finder {
 public:
  // `q` must outlive this object. REQUIRES: the axis begins at or before `q.from`.
  stream_finder(const query& q, const histogram_axis& axis, stream_reading_limits limits = {})
      : q_(q), axis_(axis), left_(limits) {}

  void add(const store_segment& segment);
  // A block stays in the queue for a moment after it was stored, so lines in `stored` are omitted.
  void add(const block_ref& unconsumed, std::span<const segment_ptr> stored = {});

  stream_costs take();
  // Returns one message for each index or block that could not be read.
  const std::vector<std::string>& failures() const { return failures_; }

 private:
  struct wanted_stream {
    stream_costs::name_view name;
    line_cost whole;  // The stream's total in the segment or block.
    stream_costs::spans spans = {};
  };
  using wanted_streams = std::map<std::uint64_t, wanted_stream>;  // One topic's streams, by ID.

  struct recent_stream {
    stream_costs::name name;
    stream_costs::spans spans;
  };

  // Summarizes the blocks of one topic in a segment.
  struct topic_blocks {
    line_cost whole;
    std::uint64_t first_ms = ulid::ms_max;
    std::uint64_t last_ms = 0;
    std::vector<std::size_t> meeting;  // The blocks that overlap the query's time range.
  };

  bool in_range(std::uint64_t ms) const { return q_.from.ms() <= ms && ms <= q_.to.ms(); }
  std::optional<stream_costs::name_view> choose(std::string_view topic, std::uint64_t stream,
                                                const stream_labels* some,
                                                const stream_labels* others) const;
  // Omits erased records, and sets `rest` to the lines and bytes that remain in the block.
  result<block_columns> read_columns(const block_ref& block, line_cost& rest);
  topic_blocks blocks_of(const store_segment& segment, std::uint32_t topic,
                         const erased_shares& erased) const;
  wanted_streams streams_of(std::string_view topic_name, std::uint32_t topic,
                            const stream_table* table, const line_cost& whole,
                            const erased_shares& erased) const;
  void add_topic(const store_segment& segment, std::uint32_t topic, const stream_table* table,
                 const erased_shares& erased);
  void add_recent(std::uint64_t id, const wanted_stream& stream);
  void flush_recent();
  void count_ids(const block_ref& block, bool as_one_stream, wanted_streams& streams);
  std::map<std::uint32_t, double> lines_by_span(const store_footer& footer,
                                                const topic_blocks& blocks) const;
  void estimate(const store_footer& footer, const topic_blocks& blocks,
                wanted_streams& streams) const;
  std::vector<std::uint64_t> bytes_of_runs(const block_ref& block, const std::vector<id_run>& runs,
                                           const line_cost& rest);
  std::vector<id_run> stored_runs(const block_ref& unconsumed, const block_columns& queued,
                                  std::span<const segment_ptr> stored);

  const query& q_;
  histogram_axis axis_;
  stream_reading_limits left_;
  stream_costs found_;
  // A stream usually occurs in many consecutive segments. Its counts are collected here by ID,
  // because looking up its labels in `found_` is slow.
  std::unordered_map<std::uint64_t, recent_stream> recent_;
  std::size_t recent_spans_ = 0;
  std::vector<std::string> failures_;
  std::string buffer_;
};

}  // namespace oklog
