// Compaction: what to merge (plan, pure) and the merge itself (job, on the pool).
//
// At rest a partition is a row of segments whose id ranges are disjoint within each topic (K11).
// While it is still being written to, small segments are only collected, and merged once when they
// make a full one; the last few seconds of that merge stay in a small segment of their own, so that
// the records which come next do not overlap the full one. So each byte is rewritten about once.
//
// While more comes in than is merged at once (a claim was full a moment ago), merging the small
// waits until there is eight times as much of them: what ingesters hold on one disk alone goes
// first.
//
//   open     (its window lasts, no higher shard of the window is known, or a segment came in
//   lately):
//            merge the small when together they reach the target, or are too many files
//   at rest  (otherwise): merge what overlaps whatever its size, and small neighbours
//
// Blocks that are full and overlap no other are copied as they are (decoded to check them), unless
// they are to change between text and columns; the rest is decoded, merged, coalesced and encoded
// anew. Memory: the decoded blocks that overlap at one point, up to a limit, and the output blocks.
//
// A copied block keeps its filter and its summary (K60).
//
// By service (L2, L5), long blocks are copied even if they overlap, as long as they share no id.
// Files with little text have short blocks, so an open partition merges them once 64 MiB have
// gathered.
//
// Inputs are removed only after rule C1 for every output (C2), and only when
// sum(inputs) - sum(dropped) = sum(outputs), digests and counts (K11, R7). A crash in between
// leaves both: queries drop the equal records, and the overlap brings the next compaction.
//
// Records on the list of an erasure are dropped too (E6). The inputs of such a merge are left for
// the store to delete, once its list of segments names them no more.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/env/work_queue.h"
#include "oklog/query/shortcuts.h"
#include "oklog/record/erased_records.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

class column_maker;
class data_directory;

using segment_ptr = std::shared_ptr<const store_segment>;

// Of their files.
std::uint64_t sum_bytes(const std::vector<segment_ptr>& segments);

// The settings for building blocks, both in merges and when consuming.
struct write_options {
  env::job_helpers helpers = {};
  shortcut_set disabled = {};
};

struct compact_config {
  std::uint64_t target_bytes = 128ULL * 1024 * 1024;  // of file: -store.segment-target-size
  std::uint64_t gather_bytes = 0;            // of small segments, that are merged; 0: target_bytes
  std::size_t inputs_max = 256;              // files in one merge, and small files at once
  duration seam = std::chrono::seconds(10);  // of ULID time that stays out of a full segment
  duration quiet = std::chrono::minutes(2);  // without a new segment: at rest
  std::uint64_t room_bytes = ~0ULL;          // on disk: a merge that needs more waits
  bool keep_shapes = false;                  // in the footers of the outputs
  write_options writing = {};
};

// The sizes of text in rules L2 and L5. They shrink with a target below 4 MiB.
struct service_sizes {
  explicit service_sizes(const compact_config& config)
      : own_block(std::clamp<std::uint64_t>(config.target_bytes / 32, 1, block_bytes_target / 2)) {}

  std::size_t own_block;  // 128 KiB: a service with less shares a block with others
  std::size_t copied_block() const { return own_block * 3 / 2; }
  std::size_t long_block() const { return own_block * 4; }  // columns, copied even if not ripe
  // It was sorted from so much text that its blocks are long enough to stay.
  bool is_ripe(const store_footer& file) const {
    return file.by_service && file.raw_bytes >= own_block * 128;
  }
  std::uint64_t gathered() const { return own_block * 512; }  // in unripe files: they are merged
};

enum class compact_kind { none, sequential, overlapping };

struct compact_plan {
  compact_kind kind = compact_kind::none;
  std::vector<segment_ptr> inputs;
  // Records from here on go to outputs of their own; ulid_max: none do.
  ulid seam = ulid_max;
};

// Which merge at rest a segment came of, by name.
using merge_numbers = std::map<std::string, std::uint64_t>;

// The next merge of one partition; none where it is as it should be. Pure. REQUIRES: one partition.
// Small neighbours that came of one merge are as small as that could make them.
compact_plan plan_compaction(const std::vector<segment_ptr>& segments, bool at_rest,
                             const compact_config& config, const merge_numbers& merged = {});

struct compacted {
  compact_kind kind = compact_kind::none;
  std::vector<segment_ptr> inputs;   // gone from disk, unless `erased`
  std::vector<segment_ptr> outputs;  // on disk
  std::uint64_t dropped = 0;
  std::uint64_t erased = 0;  // listed records that were left out
  std::uint64_t conflicts = 0;
  std::uint64_t label_conflicts = 0;  // streams with a further set of labels: all are kept (K3)
  std::uint64_t written_bytes = 0;
  std::uint64_t copied_blocks = 0;  // not encoded again
  std::uint64_t reused_indexes = 0;  // The copied blocks that were not indexed again either.
  std::uint64_t encoded_blocks = 0;
  std::vector<error> unremoved;  // of inputs whose removal failed: duplicates after a restart
};

class compact_job {
 public:
  compact_job(env::filesystem& fs, std::string dir, ulid unique, compact_config config,
              std::vector<segment_ptr> segments, bool at_rest, merge_numbers merged);
  // Blocking: plans, merges, publishes, removes the inputs. On an error the inputs are as they
  // were.
  void run();

 private:
  friend class store_log;
  void remove_inputs(compacted& done) const;
  void note_damage(const compact_plan& plan, const store_segment* bad, const error& why);

  env::filesystem* fs_;
  std::string dir_;
  ulid unique_;
  compact_config config_;
  std::vector<segment_ptr> segments_;
  bool at_rest_ = false;
  merge_numbers merged_;
  std::shared_ptr<column_maker> maker_;  // null: text
  data_directory* sorts_in_ = nullptr;   // null: not by service
  erased_ptr listed_;                    // may be null
  result<compacted> done_ = fail(errc::cancelled, "compact: not run");
  std::vector<std::string> damaged_;
  compact_kind kind_ = compact_kind::none;
  std::size_t inputs_ = 0;
  boot_time begun_;
};

}  // namespace oklog
