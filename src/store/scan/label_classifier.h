// Evaluates a query once for each distinct combination of a topic and a label set.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "oklog/env/guarded.h"
#include "oklog/segment/block_ref.h"
#include "oklog/segment/stream_origins.h"
#include "oklog/store/scan_plan.h"

namespace oklog {

// Describes streams whose topics and labels have the same effect on the query.
struct stream_kind {
  where_clause::choice of;  // `of.by` is the label set of one of the streams.
  bool opaque = false;      // Every line must be read, for example because of CSV columns.
  std::uint32_t number = 0;
  // For each grouping field, the value that the topic and labels supply, encoded by
  // append_values(). If the field's bit in `from_text` is set, this value is used only for lines
  // that lack the field.
  std::vector<std::string> groups = {};
  std::uint32_t from_text = 0;
  // The result of each condition, then of each search test, for lines that lack its field.
  std::vector<truth> if_lacking = {};
  labels_ptr labels = {};  // This owns `of.by`.
  const log_format* format = nullptr;  // This is set if it provides a field that the scan reads.
};

// This class is thread-safe. The kinds stay valid for its lifetime.
class label_classifier {
 public:
  explicit label_classifier(const scan_plan& plan) : state_(plan) {}

  std::vector<const stream_kind*> classify(const file_origins& file, const topic_streams& streams);
  const stream_kind& classify_unknown_labels(const std::string& topic);
  // Adds the number of label sets that were evaluated since the last call.
  void report(query_profile& profile);

 private:
  struct state {
    explicit state(const scan_plan& of);
    const stream_kind& evaluate(const stream_origin& origin);
    void describe(const stream_origin& origin, stream_kind& kind);
    const log_format* used_format(const label_set* labels) const;
    void evaluate_lacking(stream_kind& kind);

    const query& q;
    const grouping* const by;
    const std::vector<const field_condition*> conditions;
    std::vector<field_name> fields;  // These are all the fields that the scan reads.
    // The kinds of the dictionary's origins. Only the pages that the query uses are allocated.
    std::shared_ptr<const origin_dictionary> dictionary;
    std::vector<std::unique_ptr<std::array<const stream_kind*, 512>>> pages;
    value_dictionary keys;
    std::deque<stream_kind> kinds;  // There is one for each key.
    std::string key;
    std::vector<std::size_t> group_bounds;  // These are offsets in `key`.
    field_reader reader;
  };

  env::guarded<state> state_;
  // The event loop reads these, so they must not need the lock.
  std::atomic<std::uint64_t> evaluated_ = 0;
  std::atomic<std::uint64_t> matched_ = 0;
};

// The kinds of the streams of one topic.
struct classified_streams {
  std::shared_ptr<const origin_dictionary> dictionary;
  std::shared_ptr<const topic_streams> streams;  // This is null if no labels are known.
  std::vector<const stream_kind*> kinds;         // These are distinct, and there is at least one.
  std::vector<std::uint32_t> kind_numbers;       // For each stream, an index into `kinds`.
  bool any_opaque = false;
  std::vector<std::uint32_t> slots = {};  // A hash table from stream ID to index.
};

// Looks up the kinds of streams, in one topic of one file at a time. Each thread needs its own.
class file_streams {
 public:
  explicit file_streams(const scan_plan& plan) : plan_(plan) {}

  // Loads the file's labels if the query needs them. `labels` may be null. Fails with `io` or
  // `corruption`, and is_classified() is then false.
  result<> set_file(const std::shared_ptr<const file_labels>& labels);
  // Returns false if the file's labels are unreadable or exist only as a `stream_labels` table.
  bool is_classified() const { return classified_; }
  // `number` is the topic's index in the footer, if the caller knows it.
  void set_topic(const std::string& topic, std::optional<std::size_t> number = {});

  const classified_streams& topic() const { return *topic_; }
  std::span<const std::uint32_t> records() const { return records_; }  // For each stream.
  // These return the stream's origin, which is null if it is not listed, and its kind.
  const stream_origin* origin_of(std::uint64_t stream);
  const stream_kind& kind_of(std::uint64_t stream);
  // Returns the distinct kinds of these streams.
  std::span<const stream_kind* const> kinds_of(const stream_list& streams);
  // Returns the first label set of each stream in `runs`, or null if the topic has no labels.
  std::shared_ptr<const stream_labels> labels_of(std::span<const id_run> runs);

 private:
  classified_streams classify(const std::shared_ptr<const topic_streams>& streams);
  std::optional<std::size_t> index_of(std::uint64_t stream);

  const scan_plan& plan_;
  std::shared_ptr<const file_labels> labels_;
  std::shared_ptr<const file_origins> file_;
  bool classified_ = true;
  classified_streams* topic_ = nullptr;
  std::span<const std::uint32_t> records_;
  std::unordered_map<const topic_streams*, classified_streams> known_;
  std::size_t known_streams_ = 0;
  std::map<std::string, classified_streams, std::less<>> without_labels_;  // By topic.
  std::vector<const stream_kind*> of_list_;
  std::vector<std::uint8_t> seen_;  // By kind.
  std::vector<bool> listed_;        // By stream.
};

}  // namespace oklog
