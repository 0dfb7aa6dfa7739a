// What the erased records that are still in a segment add to the figures of its index, so that
// costs and streams can be counted without them (rule E5). Blocking.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "oklog/query/line_costs.h"
#include "oklog/query/query.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

// Bytes include line feeds, as in the index.
class erased_shares {
 public:
  // Looks at the topics of `q`. Adds a sentence to `failures` for each block that cannot be read.
  erased_shares(const query& q, const store_segment& segment, std::vector<std::string>& failures);

  // What is left of the block with that number, and of a stream.
  line_cost rest_of(std::size_t block, const block_header& header) const;
  line_cost rest_of(const stream_share& share) const;

 private:
  std::set<std::uint32_t> closed_topics_;
  std::map<std::size_t, line_cost> by_block_;
  std::map<std::pair<std::uint32_t, std::uint64_t>, line_cost> by_stream_;  // topic and stream
};

// Removes the erased records from the runs of a block, and returns what is left of it. Errors: io,
// corruption.
result<line_cost> drop_erased_runs(const query& q, const block_ref& ref, std::vector<id_run>& runs);

}  // namespace oklog
