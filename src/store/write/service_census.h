// Decides whether to group records by service. They are grouped if a topic has several services, if
// multi-line records would prevent columnar encoding, or if there is enough text for templates,
// because only grouped files have summaries. Uses blocking I/O and is not thread-safe.
#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_set>

#include "oklog/segment/directory.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

class column_maker;

// Unreadable data is skipped, because the merge that follows will report it.
class service_census {
 public:
  // `labels` and `maker` must outlive this object.
  service_census(const stream_labels& labels, column_maker& maker)
      : labels_(&labels), maker_(&maker) {}

  // This is fastest if the streams of each topic are added consecutively.
  void add_stream(std::string_view topic, std::uint64_t stream);
  // These two methods look for multi-line records and fields. REQUIRES: a verified block header.
  void add_lines(const batch& records);
  void add_encoded_lines(const std::string& topic, std::string_view block_bytes);
  // add_lines() and add_segment() call this themselves.
  void add_text_size(std::uint64_t bytes);
  void add_segment(const store_segment& segment);

  // Returns true if the records should be grouped by service, in which case the data format of
  // `home` has been upgraded (K30). Fails with `io` or `no_space`.
  result<bool> decide(data_directory& home) const;
  // Returns false if the records need no separate blocks, so that they can stay in time order.
  bool separates_records() const { return sorts_; }

 private:
  const stream_labels* labels_;
  column_maker* maker_;
  bool sorts_ = false;
  std::uint64_t text_bytes_ = 0;
  std::map<std::string, std::string> first_services_;  // The first service seen in each topic.
  std::string topic_;                          // The topic of the most recently added stream.
  std::unordered_set<std::uint64_t> streams_;  // The streams seen since `topic_` last changed.
  std::set<std::string> sampled_topics_;
};

}  // namespace oklog
