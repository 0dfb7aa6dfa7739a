// Finds the ID runs whose time and stream allow them to have samples. The class is not thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "oklog/query/interval_cursor.h"
#include "store/scan/scan_labels.h"
#include "store/scan/scan_run.h"
#include "store/scan/series/key_numbers.h"
#include "store/scan/series/stream_classes.h"

namespace oklog {

class wanted_runs {
 public:
  struct run {
    std::uint32_t first_line;
    std::uint32_t count;
    std::uint32_t span;
    std::uint32_t stream;  // The index in streams() of its stream, or of an equivalent one.
  };
  struct stream {
    std::string_view topic;
    const labels_ptr* labels = nullptr;
    std::optional<stream_class> kind = {};  // This is always set for a stream that a run refers to.
  };

  // `axis` must outlive this object.
  explicit wanted_runs(const series_axis& axis) : axis_(axis), spans_(axis) {}

  // Finds the runs within `range` and a time bucket. Returns false if a boundary splits a run.
  bool find(const block_columns& ids, const key_range& range);
  // Like find(), for a block with packed IDs that is entirely in range. Returns false if IDs must
  // be decoded because a line is in the last millisecond of a bucket, and may fail with
  // `corruption`. `head` is the verified header frame, and must stay valid.
  result<bool> find_packed(std::string_view head, const block_ref& ref);
  // Returns one run for each stream, to be passed to a stream_chooser.
  const block_columns& examples() const { return examples_; }
  // Drops the runs of unselected streams. Returns false if a stream with unknown labels needs its
  // text checked (rule K28), and may fail with `corruption`. `choice` must stay valid.
  result<bool> keep_chosen(const block_choice& choice, stream_classes& classes);

  std::span<const run> runs() const { return {runs_.data(), size_}; }
  std::span<const stream> streams() const { return streams_; }
  std::size_t lines() const { return lines_; }  // The total over all runs.
  // These return a record with no text. Only the second one has an ID.
  record_view record_of(const run& r) const;
  record_view record_of(const run& r, const ulid& id) const;

 private:
  result<> split_by_stream();

  const series_axis& axis_;
  interval_cursor spans_;
  std::string_view packed_head_;  // If this is not empty, a run may mix lines of several streams.
  const stream_labels* labels_ = nullptr;
  key_numbers numbers_;
  block_columns examples_;
  std::vector<run> runs_;  // Only the first size_ entries are in use.
  std::size_t size_ = 0;
  std::vector<stream> streams_;
  std::size_t lines_ = 0;
};

}  // namespace oklog
