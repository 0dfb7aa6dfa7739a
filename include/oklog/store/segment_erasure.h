// The listed records in one store segment: finding them, finding more by the questions of erasures,
// and writing the segment again without them. For any segment, live or not. All of it blocks.
#pragma once

#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "oklog/erasure/erasures_in_force.h"
#include "oklog/segment/stream_table.h"
#include "oklog/store/compact.h"

namespace oklog {

// The erased records that a file still holds.
struct erased_holding {
  erased_records which;               // their keys, and the closed ranges that the others are in
  set_digest records;                 // their share of store_footer::digest
  set_digest labels;                  // their share of stream_index::labels
  std::vector<stream_share> shares;   // their share of the table of streams, in its order
  std::vector<std::uint32_t> blocks;  // indexes into store_footer::blocks, ascending

  bool empty() const { return records.count == 0; }
  // REQUIRES: `more` is of the same file, and has none of these records.
  void add(const erased_holding& more);
};
using holding_ptr = std::shared_ptr<const erased_holding>;

// Streams without records are left out. Error: corruption, if `all` lacks some of `some`.
result<std::vector<stream_share>> shares_without(std::vector<stream_share> all,
                                                 const std::vector<stream_share>& some);

// Whether the block lies wholly in a closed range.
bool is_closed_block(const store_footer& footer, const store_block& block,
                     const erased_records& listed);
// The numbers of the topics that have only such blocks.
std::set<std::uint32_t> closed_topics_of(const store_footer& footer, const erased_records& listed);
// The size on disk of all such blocks.
std::uint64_t closed_bytes_of(const store_footer& footer, const erased_records& listed);

// Reads the ids of the blocks whose range has an erased id, and the text only of those that have
// the id itself. Where closed blocks are most of the file it reads all others instead, and
// subtracts what stays from the totals. Errors: io, corruption.
result<erased_holding> find_erased_holding(const store_segment& segment,
                                           const erased_records& listed);

// Whether the erasure has a question for records with such ids.
bool asks_about(const erasure_in_force& e, const ulid& min, const ulid& max);

// Rule E2: adds to `found` what the questions match and `listed` lacks. Filters are asked first. A
// condition on labels does not match where the labels are unknown. Error: corruption, if a block
// cannot be read; the matches in all other blocks are added all the same.
result<> ask_questions(const segment_ptr& segment, std::span<const erasure_in_force> erasures,
                       const erased_records& listed, late_records& found);
// The same for blocks anywhere, such as in memory.
result<> ask_questions(const std::vector<block_ref>& blocks,
                       std::span<const erasure_in_force> erasures, const erased_records& listed,
                       late_records& found);

}  // namespace oklog
