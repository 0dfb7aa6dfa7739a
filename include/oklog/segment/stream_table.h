// The stream table in a store segment's footer lists each stream's labels and its record and byte
// counts. See docs/dev/format.md, "Streams".
//
// A file has no stream table if it was written before labels existed, or if none of its labels are
// known. Its labels are then unknown, which is not the same as having no labels.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "oklog/record/record.h"
#include "oklog/record/stream_labels.h"
#include "oklog/segment/block_ref.h"
#include "oklog/segment/index_cache.h"

namespace oklog {

// Counts the records and bytes of one stream in one topic.
struct stream_share {
  std::uint32_t topic = 0;  // An index into the footer's topics.
  std::uint64_t stream = 0;
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;  // The size of the text, including line feeds.
  friend bool operator==(const stream_share&, const stream_share&) = default;
};

struct stream_table {
  std::vector<stream_share> shares;  // Covers all records. Sorted by topic and stream, and unique.
  stream_labels labels;              // The labels of these streams, where known.
};

// Counts the streams of a block that has a single topic. `topic` is left at 0 in the results.
std::vector<stream_share> shares_of(const batch& records);

// Locates a file's stream table and holds the data that is available without reading it.
struct stream_index {
  std::uint64_t offset = 0;  // The table's offset in the file.
  std::uint32_t bytes = 0;   // The table's size, or 0 if the file has no table.
  std::uint64_t hash = 0;    // The XXH3-64 hash of the table's bytes.
  // The number of records whose labels are known, and a digest of those labels that is used to
  // compare replicas (label_digest.h).
  set_digest labels;

  bool there() const { return bytes > 0; }
};

// Loads the stream table of one file on first use. It is thread-safe and does blocking I/O.
class segment_streams final : public file_labels {
 public:
  // `topics` is the list of topics from the footer.
  segment_streams(std::shared_ptr<data_file> file, const stream_index& index,
                  std::vector<std::string> topics)
      : file_(std::move(file)), index_(index), topics_(std::move(topics)) {}

  // Never returns null. An `io` or `corruption` error marks the file as possibly damaged.
  result<std::shared_ptr<const stream_table>> table() const;
  result<std::shared_ptr<const stream_labels>> get() const override;
  result<std::shared_ptr<const file_origins>> origins() const override;

 private:
  template <class Table, class Parse>
  result<std::shared_ptr<const Table>> load(Parse parse) const;

  std::shared_ptr<data_file> file_;
  stream_index index_;
  std::vector<std::string> topics_;
  remembered<stream_table> last_;
  remembered<file_origins> origins_;
};

}  // namespace oklog
