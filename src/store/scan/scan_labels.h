// Selects the records of a block by topic and labels, before any text is read. It uses the block's
// columns and the labels in its file's index.
#pragma once

#include <memory>
#include <vector>

#include "store/scan/label_classifier.h"

namespace oklog {

using labels_table = std::shared_ptr<const stream_labels>;

struct block_choice {
  std::vector<bool> runs;  // For each ID run, whether its topic and labels allow a match.
  // For each run, the conditions that depend on its text. This is empty if no run has any.
  std::vector<where_clause::choice> asked;
  // The conditions that only the text can meet. This is 0 if any record's labels are unknown.
  where_clause::condition_bits by_text = 0;
  search_state tests;            // The search test results that all wanted runs share.
  bool any = false;              // At least one run is wanted.
  bool unlabelled = false;       // Some runs were skipped because their labels are unknown.
  bool has_csv_columns = false;  // The loaded labels of a wanted run define CSV columns.
  // If a wanted stream's log format can set the levels that the query reads, one of these is true.
  // The second one means that it gives every line its stored level (rule L14).
  bool has_format_levels = false;
  bool formats_agree = false;
  // Every line that meets the conditions matches this. It is set only if `by_text` is not enough.
  const matcher* format_words = nullptr;
  labels_table labels;  // If labels are shown, the set that matched for each wanted stream.

  // `columns` must be the ones that were passed to stream_chooser::choose().
  record_origin origin_of(const block_columns& columns, std::size_t run) const;
  // Returns true if only the stream's log format knows the field. `stream` may be null.
  bool needs_format(const field_name& name, const label_set* stream) const {
    return !(formats_agree && name.is_level()) && name.format_for(stream) != nullptr;
  }
};

// Within a block, runs with the same key have the same topic and stream.
inline std::uint64_t origin_key(const id_run& run) {
  constexpr unsigned stream_bits = 40;
  return std::uint64_t{run.topic} << stream_bits | run.stream;
}

// Returns true if a stream's fields may come from CSV columns. `labels` may be null.
bool has_csv_columns(const label_set* labels);

// Each thread needs its own chooser.
class stream_chooser {
 public:
  explicit stream_chooser(const scan_plan& plan) : plan_(plan), q_(plan.q), streams_(plan) {}

  // Fails with `io` or `corruption` if the query needs the file's labels and they cannot be read.
  result<block_choice> choose(const block_ref& ref, const block_columns& columns);
  // Returns, for each stream, the index of the first stream that the query treats the same way.
  // REQUIRES: `streams` has one topic and one run per stream, and choose() has accepted it.
  std::vector<std::uint32_t> find_alike(const block_ref& ref, const block_columns& streams);

 private:
  result<> load_labels(const block_ref& ref, const block_columns& columns);
  where_clause::choice decide(const block_ref& ref, const block_columns& columns,
                              const id_run& run);
  labels_table shown(const block_choice& choice, const block_columns& columns);
  // Returns true if `streams_` alone describes the current block's streams.
  bool has_plain_streams() const { return classified_ && !streams_.topic().any_opaque; }

  const scan_plan& plan_;
  const query& q_;
  file_streams streams_;
  // The blocks of ingesters carry their own labels, so they are evaluated without `streams_`.
  bool classified_ = false;
  labels_table file_;  // The labels of the block's file, if they are needed as a table.
};

// Returns the readable labels of a block's streams for display, or null if none are known.
labels_table labels_of(const block_ref& ref, const stream_labels& own);

// Returns the IDs, topics and labels of a block, without its text.
result<block_columns> ids_of_block(const block_ref& block, std::string& buffer);

}  // namespace oklog
