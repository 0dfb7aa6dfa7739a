// The store segment: an immutable file of blocks of one partition, ordered by topic, then ULID,
// each block of one topic, with a footer index in one last skippable frame. In a file *by service*
// the blocks of a topic are in any order, and may overlap in time (rule L1).
//
//   file header | block ... | filters | summaries | footer
//
// Its name says window and shard for people; the truth is in the footer (rule C8).
#pragma once

#include <compare>
#include <memory>
#include <string>
#include <vector>

#include "oklog/base/window.h"
#include "oklog/segment/block_ref.h"
#include "oklog/segment/filter.h"
#include "oklog/segment/stream_table.h"

namespace oklog {

// The unit of placement, merging, retention and repair.
struct partition {
  std::uint64_t window = 0;  // hours since 1970
  std::uint32_t shard = 0;
  friend auto operator<=>(const partition&, const partition&) = default;
};
std::string format(const partition& p);  // "2026-11-21T03Z-s000"

struct store_block {
  std::uint64_t offset = 0;
  block_header header;
  std::uint32_t topic = 0;       // index into store_footer::topics
  std::uint8_t filter_log2 = 0;  // of the bits of its filter; 0: it has none
  id_shapes ids = {};            // that have no grams in it
  stream_list_ptr streams = {};  // only in a file by service
};

// What a footer says of the file's filters. They are read by filter_reader, not with the footer.
struct filter_index {
  std::uint16_t version = 0;  // 0: the file has none
  std::uint8_t gram_bytes = 0;
  std::uint8_t hash = 0;
  std::uint64_t frame_bytes = 0;  // right behind the last block
  // Filters of another version, gram or hash are passed over: every block is read then.
  bool readable() const;
};

// Where the optional table of a file's shapes lies. A higher layer makes it, and knows its content.
struct shape_index {
  std::uint32_t rules = 0;  // by which the shapes were made; 0: the file has no table
  std::uint32_t bytes = 0;
  std::uint64_t offset = 0;  // in the file
  std::uint64_t hash = 0;    // XXH3-64 of the bytes
};

// Where the summaries of a file's blocks lie (rule L7).
struct summary_index {
  std::uint32_t rules = 0;   // by which fields were read
  std::uint32_t bytes = 0;   // 0: the file has none
  std::uint64_t offset = 0;  // in the file
  std::uint64_t hash = 0;    // XXH3-64 of their directory, which has those of the rest
};

struct store_footer {
  oklog::partition partition;
  std::vector<std::string> write_set;  // store ids (K7); one while the replication factor is 1
  set_digest digest;                   // of all records (K2)
  std::uint64_t raw_bytes = 0;
  ulid min = ulid_max;
  ulid max = ulid_min;
  std::vector<std::string> topics;  // sorted
  std::vector<store_block> blocks;  // in file order
  filter_index filters;
  stream_index streams;
  shape_index shapes;
  summary_index summaries;
  bool by_service = false;
  hash128 file_hash;  // XXH3-128 of every byte before the footer's frame

  // What tells this piece from others (R4): file_hash, and the digest of its labels where it has
  // any, since these stand behind what file_hash covers.
  hash128 piece_hash() const;
  bool has_columnar_blocks() const;
  // Where the footer begins in its file.
  std::uint64_t offset() const;
};

class share_list;
class summary_frame;
struct block_summary;

// Writes one store segment under a temporary name and publishes it by rule C1. Blocking.
class store_segment_writer {
 public:
  static result<std::unique_ptr<store_segment_writer>> create(env::filesystem& fs, std::string dir,
                                                              oklog::partition where,
                                                              std::vector<std::string> write_set,
                                                              const std::string& unique);
  ~store_segment_writer();  // removes the temporary file where publish() was not reached

  // Makes it a file by service. append() packs ids for such a file, and unpacks them for any other.
  // REQUIRES: no block was appended yet, and no record will be appended twice.
  void set_by_service() { footer_.by_service = true; }

  // A copied block (its bytes read from another file) is stamped anew like a fresh one.
  // REQUIRES: after the block before by topic and, unless by service, by ULID; one topic; all ids
  // in the partition's window. `digest` is of the block's records, `filter` of its text (empty: it
  // gets none), `shares` of its streams: needed where the segment has labels. After an error only
  // the destructor may follow.
  result<> append(encoded_block block, const std::string& topic, const set_digest& digest,
                  block_filter filter = {}, const std::vector<stream_share>& shares = {});
  // Of the block that was appended last; it need not get one. Only files by service keep them.
  void keep_summary(const block_summary& summary);
  // After the last block, for a caller that copied blocks without decoding them: the digest and the
  // shares of the whole file. These ascend, and index `topics`. Error: corruption, if they do not
  // fit the blocks.
  result<> set_totals(const set_digest& digest, const std::vector<std::string>& topics,
                      const std::vector<stream_share>& shares);
  // What is known of streams, these and others; looked at when the segment is complete, and
  // outlives that. Their labels stand in the footer, and nowhere else in the file.
  void label(const stream_labels& known) { known_ = &known; }
  // The shapes of all its lines. They are left out if they would take too much room.
  void keep_shapes(std::uint32_t rules, std::string_view table);
  // Success: on disk under its final name, which is returned with the footer.
  struct published {
    std::string name;
    std::uint64_t file_bytes;
    store_footer footer;
  };
  result<published> publish();
  // The same under the name of another file in its directory, which it replaces in one step.
  result<published> replace(std::string name);
  // Complete, but under its temporary name and not synced: for others to copy. The next start
  // removes it, and whoever asked for it before.
  result<published> stage();

  // With the filters that wait for publish() in memory.
  std::uint64_t file_bytes() const { return size_ + filter_bytes_; }
  bool empty() const { return footer_.blocks.empty(); }

 private:
  store_segment_writer();
  result<> complete();
  result<> write_filters();
  result<> write_footer();
  result<> put(std::string_view bytes);
  result<> write_out();
  env::filesystem* fs_ = nullptr;
  std::string dir_;
  std::string temporary_;
  std::string final_;
  std::unique_ptr<env::file> file_;
  std::string buffer_;  // appended in pieces of 1 MiB
  hash128_stream hash_;
  std::uint64_t size_ = 0;
  store_footer footer_;
  std::vector<block_filter> filters_;  // one a block
  std::uint64_t filter_bytes_ = 0;
  std::unique_ptr<share_list> shares_;
  const stream_labels* known_ = nullptr;
  std::string shapes_;  // packed
  bool published_ = false;
  bool replaces_ = false;
  bool failed_ = false;
  std::unique_ptr<summary_frame> summaries_;
};

// An open store segment: its footer, and its file kept open for readers.
struct store_segment {
  std::string name;
  std::uint64_t file_bytes = 0;
  store_footer footer;
  std::shared_ptr<data_file> file;
  std::shared_ptr<const segment_streams> streams;        // null: the file has no table of them
  std::shared_ptr<const file_summaries> summaries = {};  // null: none, or not on a disk

  block_ref block(std::size_t i) const;
  // Blocks that meet [min, max], as refs.
  std::vector<block_ref> blocks(const ulid& min, const ulid& max) const;
  // What keep_shapes() was given. REQUIRES: the footer has it. Errors: io, corruption.
  result<std::string> read_shapes() const;
};

// Reads and checks the footer; corruption where it is torn, lies about offsets or sizes, or is not
// ours; invalid where the file is of a newer version. Does not read the blocks.
result<store_segment> open_store_segment(env::filesystem& fs, const std::string& dir,
                                         const std::string& name);
// Reads everything (segment_check.h does it in pieces, and says what `filters_every` is). Returns a
// sentence for each thing that is wrong; empty where all is well. Error: io.
result<std::vector<std::string>> find_damage(const store_segment& segment,
                                             std::size_t filters_every = 1);
// The same as one result: corruption, with the first sentence.
result<> verify_store_segment(const store_segment& segment, std::size_t filters_every = 1);

}  // namespace oklog
