// The spool holds the blocks that an agent has read but no ingester has acknowledged yet.
//
// The spool is either in memory or a log of a few files (see docs/dev/format.md). Each write
// (`spool_write`) atomically stores blocks and the read positions of their sources. Each file
// begins with the positions of all sources, so the oldest file can be deleted once its blocks have
// been delivered or discarded.
//
//   auto job = spool.begin_write(batcher.take());  // Runs on the event loop.
//   job->run();             // Compresses, writes and syncs on the thread pool.
//   spool.end_write(*job);  // Runs on the event loop. The blocks may now be sent.
//
// Use the spool only on the event loop's thread, except for the functions that do blocking I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

#include "oklog/env/fs.h"
#include "oklog/forward/batcher.h"
#include "oklog/segment/block.h"

namespace oklog {

struct spooled_block {
  std::uint64_t number = 0;     // Always increases, even across restarts.
  std::uint64_t oldest_ms = 0;  // The oldest timestamp in the block.
  std::uint32_t records = 0;
  std::uint32_t text_bytes = 0;
  std::uint32_t bytes = 0;
  std::uint64_t hash = 0;
  bool may_drop = false;
  bool old = false;           // True if the records were already old when they were read.
  bool again = false;         // An ingester may already have this block.
  std::uint32_t redated = 0;  // How many times records were given new IDs in this run.
  bool aside = false;         // The block was set aside after ingesters refused it.
  std::vector<sent_stream_ptr> streams;
  std::shared_ptr<const std::string> data;  // Null if the block is only on disk.
  std::uint64_t file = 0;                   // 0 if the block is not in a spool file.
  std::uint64_t offset = 0;
};

// Describes the damaged data that was skipped when the spool was opened.
struct spool_damage {
  std::uint64_t blocks = 0;
  std::uint64_t records = 0;               // The number of records in damaged blocks.
  std::uint64_t bytes = 0;                 // Bytes that could not be parsed at all.
  std::uint64_t torn = 0;                  // Bytes of an incomplete write at the end.
  bool empty_file = false;                 // If true, some file had no readable entry at all.
  bool no_files = false;                   // If true, the spool is new or its files were deleted.
  std::vector<std::string> refused_files;  // Unreadable files in refused/.
};

// All sizes are in bytes.
struct spool_sizes {
  std::uint64_t file_min = std::uint64_t{4} << 20;   // A file holds at least this much.
  std::uint64_t in_memory = std::uint64_t{8} << 20;  // The most block data to cache.
  // Limits the delivered data that stays on disk because it shares a file with waiting blocks.
  std::uint64_t dead = std::uint64_t{16} << 20;
};

class spool_write;

class spool {
 public:
  // Creates a spool in memory.
  spool() = default;
  // Opens or creates `dir` with blocking I/O. Errors: busy (another agent uses it), io, no_space.
  static result<std::unique_ptr<spool>> open(env::filesystem& fs, const std::string& dir,
                                             const spool_sizes& sizes = {});

  const spool_damage& damage() const { return damage_; }
  bool on_disk() const { return fs_ != nullptr; }
  const std::string& directory() const { return dir_; }

  // Only one write may run at a time. If `what` is empty, the write only records which blocks were
  // delivered or discarded, and does not sync the file.
  std::unique_ptr<spool_write> begin_write(gathered what);
  // Prepares the job to be retried in a new file after end_write() has failed.
  void begin_again(spool_write& job);
  // Returns the numbers of the new blocks, in the order in which they were given.
  result<std::vector<std::uint64_t>> end_write(spool_write& job);
  // Returns true if a write is needed to record delivered blocks or to delete a file.
  bool has_notes() const { return !marks_.empty() || !gone_.empty() || removable(); }

  const std::map<std::uint64_t, spooled_block>& blocks() const { return blocks_; }
  const spooled_block* find(std::uint64_t number) const;
  // Removes a block that was acknowledged or discarded.
  void done(std::uint64_t number);
  void mark_sent(std::uint64_t number);
  // Returns the block's bytes, with a blocking read if necessary. Errors: corruption, io.
  result<std::shared_ptr<const std::string>> load(const spooled_block& block) const;
  // Writes a refused block to its own file in refused/, which blocks. Call set_aside() afterwards.
  result<> write_aside(const spooled_block& block) const;
  void set_aside(std::uint64_t number);

  // Returns the saved read positions of all sources.
  const std::map<std::string, std::string, std::less<>>& positions() const { return positions_; }
  std::uint64_t bytes() const { return bytes_; }          // Excludes blocks that are set aside.
  std::uint64_t old_bytes() const { return old_bytes_; }  // The part of bytes() in old blocks.
  std::uint64_t aside_bytes() const { return aside_bytes_; }
  // Returns aside_bytes() by topic. A block with several topics counts toward its first topic.
  const std::map<std::string, std::uint64_t, std::less<>>& aside_topics() const {
    return aside_topics_;
  }

 private:
  friend class spool_write;
  friend class spool_recovery;
  // The most bytes of waiting blocks that one write copies out of the oldest file.
  static constexpr std::uint64_t carried_bytes_max = std::uint64_t{4} << 20;

  struct file_facts {
    std::uint64_t number = 0;
    std::uint64_t bytes = 0;
    std::uint64_t waiting = 0;  // The number of undelivered blocks in the file.
  };

  void aim(spool_write& job);
  void plan_removals(spool_write& job);
  void plan_carrying(spool_write& job);
  bool removable() const;
  void keep(spooled_block block);
  void count_aside(const spooled_block& block, bool added);
  void leave_file(std::uint64_t number);
  void take_positions(const position_changes& changes);

  env::filesystem* fs_ = nullptr;
  std::string dir_;
  spool_sizes sizes_;
  std::unique_ptr<env::file_lock> lock_;
  spool_damage damage_;
  std::map<std::uint64_t, spooled_block> blocks_;
  std::uint64_t last_number_ = 0;
  std::uint64_t bytes_ = 0;
  std::uint64_t old_bytes_ = 0;
  std::uint64_t aside_bytes_ = 0;
  std::map<std::string, std::uint64_t, std::less<>> aside_topics_;
  std::uint64_t in_memory_ = 0;
  std::map<std::string, std::string, std::less<>> positions_;
  text_variety variety_ = text_variety::any;  // A compression hint from the last block.
  std::vector<std::uint64_t> marks_;          // Finished blocks not yet recorded on disk.
  std::vector<std::string> gone_;             // Files in refused/ that can be deleted.

  std::deque<file_facts> files_;  // Oldest first. Only the last file can be active.
  std::uint64_t last_file_ = 0;
  std::shared_ptr<env::file> active_;
  std::uint64_t active_synced_ = 0;
  std::uint64_t file_bytes_ = 0;  // A new file is started at this size.
  std::unordered_map<sent_stream_ptr, std::uint32_t> streams_;  // Streams in the active file.
  // The streams that appear only in the last entry of the active file. The next entry repeats them,
  // and also repeats the positions if the flag below is set, so that damage to one entry does not
  // make later blocks unreadable.
  std::vector<sent_stream_ptr> streams_said_once_;
  bool positions_said_once_ = false;
};

// Represents a write in progress. It owns all the data that it uses, so it can run on any thread.
class spool_write {
 public:
  // Compresses and writes the data with blocking I/O. May be called again after begin_again().
  void run();
  bool writes_blocks() const { return !fresh_.empty() || !raw_.empty(); }

 private:
  friend class spool;
  void encode();
  void load_carried();
  result<> write();
  void remove_files();
  std::string entry_bytes();

  env::filesystem* fs_ = nullptr;
  std::string dir_;
  std::vector<open_block> raw_;  // Blocks that are not yet compressed.
  text_variety variety_ = text_variety::any;
  std::uint64_t next_number_ = 0;     // The number for the first block in `raw_`.
  std::vector<spooled_block> fresh_;  // The compressed form of `raw_`.
  std::vector<spooled_block> carried_;
  position_changes positions_;  // The read positions after these blocks.
  std::vector<std::uint64_t> done_;
  std::vector<std::uint64_t> replaced_;

  // These fields describe where the entry is written.
  std::uint64_t file_number_ = 0;
  bool new_file_ = false;
  bool sync_ = false;
  std::shared_ptr<env::file> file_;
  std::uint64_t offset_ = 0;
  std::uint64_t synced_ = 0;
  std::uint64_t meta_bytes_ = 0;
  position_changes noted_;                    // The positions that are written to the entry.
  bool complete_ = false;                     // True if `noted_` covers all sources.
  std::vector<sent_stream_ptr> old_streams_;  // Repeated from the previous entry.
  std::vector<sent_stream_ptr> new_streams_;
  std::uint32_t first_stream_ = 0;  // The index of the first of these streams within the file.
  std::unordered_map<sent_stream_ptr, std::uint32_t> places_;  // Each stream's index in the file.
  std::vector<std::string> removals_;                          // Files to delete, oldest first.
  std::vector<std::string> gone_;

  std::size_t removed_ = 0;
  std::uint64_t written_ = 0;
  result<> outcome_;
};

}  // namespace oklog
