// Merges the blocks of one topic of many segments: the inner loop of compaction.
#pragma once

#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "oklog/record/batch.h"
#include "store/write/input_indexes.h"
#include "store/write/piece_writer.h"

namespace oklog {

// Walks one decoded block record by record. Owns the block.
class record_cursor {
 public:
  // REQUIRES: not empty.
  explicit record_cursor(batch records) : batch_(std::make_unique<batch>(std::move(records))) {
    read();
  }

  // Borrowed from the block.
  const record_view& get() const { return at_; }
  // False at the end.
  bool next() {
    position_ += at_.text.size() + 1;
    if (++record_ == batch_->records()) return false;
    if (++in_run_ == batch_->runs()[run_].count) {
      in_run_ = 0;
      ++run_;
    }
    read();
    return true;
  }

 private:
  void read() {
    const id_run& run = batch_->runs()[run_];
    const std::string& text = batch_->text();
    const std::size_t size = batch_->lengths().empty() ? line_size() : batch_->lengths()[record_];
    const auto& continued = batch_->continuations();
    at_.id = ulid::make(run.ms, run.stream, run.seq + in_run_);
    at_.topic = batch_->topics()[run.topic];
    at_.text = std::string_view(text).substr(position_, size);
    at_.continuation = continued_ < continued.size() && continued[continued_] == record_;
    if (at_.continuation) ++continued_;
    if (!batch_->added().empty()) at_.added = batch_->added().of(record_, size);
  }
  std::size_t line_size() const {
    const char* from = batch_->text().data() + position_;
    const void* end = std::memchr(from, '\n', batch_->bytes() - position_);
    return static_cast<std::size_t>(static_cast<const char*>(end) - from);
  }

  std::unique_ptr<batch> batch_;  // its address stays, and with it the views, when this is moved
  record_view at_;
  std::size_t position_ = 0;
  std::size_t run_ = 0;
  std::size_t continued_ = 0;
  std::uint32_t in_run_ = 0;
  std::uint32_t record_ = 0;
};

struct topic_block {
  const store_segment* segment;
  const store_block* block;

  std::size_t number() const {
    return static_cast<std::size_t>(block - segment->footer.blocks.data());
  }
  block_ref ref() const { return segment->block(number()); }
  std::string name() const {
    return segment->name + ": block at offset " + std::to_string(block->offset);
  }
};

// The part of a block that is in memory.
struct merge_cursor {
  record_cursor records;
  const topic_block* from;
  std::uint32_t part;
};

// Where merged records go: those below `seam` to `main`, the rest to `tail`.
struct merge_target {
  partition where;
  ulid seam;
  piece_writer* main;
  piece_writer* tail;
  const erased_records* listed = nullptr;  // these are left out (rule E6)
  input_indexes* indexes = nullptr;        // If null, copied blocks are indexed again.
  // If the blocks that overlap at one id take more memory, each is decoded several times, and only
  // a part of it is kept.
  std::uint64_t decoded_bytes_max = std::uint64_t{192} * 1024 * 1024;
};

struct merge_counts {
  set_digest dropped;  // each equal to the record just written
  set_digest erased;   // listed; one that came twice counts twice
  std::uint64_t conflicts = 0;
  const store_segment* damaged = nullptr;  // whose block could not be read
};

class topic_merge {
 public:
  // `blocks` ascending by their lowest id. Those of one file may overlap, too.
  topic_merge(std::string topic, std::vector<topic_block> blocks, const merge_target& target,
              merge_counts& counts)
      : topic_(std::move(topic)), blocks_(std::move(blocks)), target_(&target), counts_(&counts) {}

  // Errors: corruption or io of a block (counts.damaged names it), or of writing.
  result<> run();

 private:
  result<decoded_block> load(const topic_block& at);
  // Copies the next block if that is allowed and possible; otherwise it joins the active ones.
  result<> take_next();
  result<bool> can_copy(const topic_block& at) const;
  bool is_alone(const topic_block& at) const;
  result<bool> can_copy_by_service(const topic_block& at, const service_sizes& sizes) const;
  result<bool> copy(const topic_block& at, decoded_block& l);
  // The first part from `part` on that has records. `records`: all of the block that are not
  // listed.
  void activate(const topic_block& at, batch records, std::uint32_t part);
  // Replaces the last of the active ones, which is at its end, by the next part of its block.
  result<> refill();
  result<> emit(const record_view& r);
  // Writes from the lowest active block up to where another takes over.
  result<> drain();
  piece_writer& writer(const ulid& id) const {
    return id < target_->seam ? *target_->main : *target_->tail;
  }

  std::string topic_;
  std::vector<topic_block> blocks_;
  const merge_target* target_;
  merge_counts* counts_;
  std::size_t next_ = 0;
  std::uint32_t parts_ = 1;           // of each block
  std::vector<merge_cursor> active_;  // a heap, lowest first
  bool keeps_time_order_ = false;     // This is true for a topic with one service.
  bool any_ = false;
  ulid last_;  // the record just written
  std::string last_text_;
};

}  // namespace oklog
