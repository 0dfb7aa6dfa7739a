// Writes records that come in the store's order (partition, topic, ULID, text) into as many store
// segments as it takes: cuts blocks at 256 KiB of text (columnar ones at 1 MiB) and files at a
// size, and publishes each file by rule C1. It can sort them by service. Its methods block and
// belong to one thread, but helpers may build the blocks, which are still written in order (K61).
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/segment/store_segment.h"
#include "oklog/store/compact.h"
#include "store/write/block_task.h"
#include "store/write/service_sorter.h"

namespace oklog {

// Hands out ids for file names.
class id_source {
 public:
  explicit id_source(ulid first) : next_(first) {}
  std::string next() { return format(ulid{next_.hi, next_.lo++}); }

 private:
  ulid next_;
};

// A block of another file, with what it holds.
struct decoded_block {
  encoded_block encoded;
  batch records;
  columnar_details details;
  std::function<block_indexes()> find_indexes = {};  // This is called if the block is copied.
};

// Where the pieces of a partition belong.
struct piece_placement {
  std::function<std::vector<std::string>(const partition&)> write_set;
  // A store whose pieces are published; those that only others are to hold are staged. Empty: all
  // are published.
  std::string self;
};

// Where a new file begins.
struct file_cut {
  std::string topic;
  ulid id;
};

class piece_writer {
 public:
  // `labels`: of all streams that are to come, as far as they are known; outlives it. So does
  // `maker`; null: all blocks are written as text.
  piece_writer(env::filesystem& fs, std::string dir, id_source& ids, std::uint64_t file_bytes_max,
               piece_placement placement, const stream_labels& labels, column_maker* maker,
               const write_options& options = {});

  // The footers get the shapes of their lines. REQUIRES: nothing was added yet.
  void keep_shapes() { shapes_.emplace(); }
  // Files are by service from now on. They end at the `cuts`, which ascend, and not at a size: that
  // would make them overlap (L2). REQUIRES: a maker; nothing was added since the last finish().
  void sort_by_service(service_sizes sizes, std::vector<file_cut> cuts = {});
  // The files of these partitions become drafts, which have no columns or summaries (rule L5).
  // REQUIRES: the writer sorts by service, and nothing was added since the last finish().
  void write_drafts_of(std::set<partition> partitions) { drafts_ = std::move(partitions); }
  // If set, the records that were added earlier are written before a copied block even when sorting
  // by service, so that a topic with one service stays in time order (rule L2).
  void keep_time_order(bool keeps) { keeps_time_order_ = keeps; }
  const stream_labels& labels() const { return *labels_; }
  // Nothing unless it sorts by service.
  const std::optional<service_sizes>& sorting() const { return sizes_; }
  bool is_cut(std::string_view topic, const block_header& block) const;

  // REQUIRES: after the record before, in the store's order.
  result<> add(const record_view& r, const partition& where);
  // A whole block of one topic. It is copied, and its contents are taken, if it has the form that
  // is wanted. REQUIRES: as add(), for all its records; not of one ULID with the record before.
  result<> add_block(decoded_block& block, const partition& where);
  // The same, but false if it cannot be copied. By service it only REQUIRES that its first record
  // is in order, that it is not cut, and that none of its records is added again. `mixed_too`: even
  // if it has several services.
  result<bool> copy_block(decoded_block& block, const partition& where, bool mixed_too = false);
  // Text that waits for its block to fill, unless it sorts by service.
  std::size_t pending_bytes() const { return pending_.records.bytes(); }
  // Closes the blocks that are being filled.
  result<> flush_block();

  // The rest goes to disk. Success: all published() are on disk under their final names, or staged.
  result<> finish();
  const std::vector<store_segment_writer::published>& published() const { return published_; }
  std::uint64_t encoded_blocks() const { return encoded_blocks_; }
  std::uint64_t copied_blocks() const { return copied_blocks_; }
  // Returns the number of copied blocks that needed neither a new filter nor a new summary.
  std::uint64_t reused_indexes() const { return reused_indexes_; }
  std::uint64_t written_bytes() const { return written_bytes_; }

  // Removes what was published: for those who failed, because of `why`, before anybody was told.
  // What cannot be removed holds only records that are elsewhere too; `why` comes back with it.
  error abandon(error why);

 private:
  struct queued_task {
    std::unique_ptr<block_task> task;
    partition where;
    bool begins_file;
  };

  bool writes_draft() const { return drafts_.contains(*where_); }
  result<> open(const partition& where);
  result<> move_to(const partition& where, std::string_view topic, const ulid& id);
  bool keeps_form(const decoded_block& block, const std::optional<std::string>& source);
  result<> write(filling_block& block);
  result<> submit(std::unique_ptr<block_task> task);
  result<> write_oldest();
  result<> append(finished_block block, const std::string& topic, const partition& where);
  result<> publish();

  env::filesystem* fs_;
  std::string dir_;
  id_source* ids_;
  std::uint64_t file_bytes_max_;
  piece_placement placement_;
  const stream_labels* labels_;
  column_maker* maker_;
  bool staged_ = false;  // the piece that is being written
  std::unique_ptr<store_segment_writer> writer_;
  std::optional<shape_collector> shapes_;  // of that piece
  std::set<partition> drafts_;
  std::optional<partition> where_;  // The partition of the blocks that are being filled.
  bool keeps_time_order_ = false;
  bool begins_file_ = false;        // True if the next block is the first of a new file.
  std::string topic_;  // of the blocks that are being filled
  filling_block pending_;
  std::optional<service_sizes> sizes_;
  std::optional<service_sorter> sorter_;  // takes the place of pending_
  std::vector<file_cut> cuts_;            // those still to come
  std::vector<store_segment_writer::published> published_;
  std::uint64_t encoded_blocks_ = 0;
  std::uint64_t copied_blocks_ = 0;
  std::uint64_t reused_indexes_ = 0;
  std::uint64_t written_bytes_ = 0;
  shortcut_set disabled_;
  batch spare_;  // The memory of a block that has been written, for the next one.
  std::deque<queued_task> tasks_;                  // These have been submitted but not written.
  env::work_queue work_;                           // It runs `tasks_`, so it is destroyed first.
};

// Opens what was published, for the table of live segments.
result<std::vector<segment_ptr>> open_published(
    env::filesystem& fs, const std::string& dir,
    const std::vector<store_segment_writer::published>& published);

}  // namespace oklog
