// Decides whether records are written by service: if a topic has several services, or if records
// with line feeds would keep lines with fields from becoming columns. Blocking; one thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <unordered_set>

#include "oklog/segment/directory.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

class column_maker;

// What cannot be read is passed over: the merge that follows reports it.
class service_census {
 public:
  // Both outlive it.
  service_census(const stream_labels& labels, column_maker& maker)
      : labels_(&labels), maker_(&maker) {}

  // Fastest if the streams of a topic come together.
  void add_stream(std::string_view topic, std::uint64_t stream);
  // These two look for line feeds and fields, not for streams. REQUIRES: a checked header.
  void add_lines(const batch& records);
  void add_encoded_lines(const std::string& topic, std::string_view block_bytes);
  void add_segment(const store_segment& segment);

  // True if they are to be sorted. The format of `home` has risen then (K30). Errors: io, no_space.
  result<bool> decide(data_directory& home) const;

 private:
  const stream_labels* labels_;
  column_maker* maker_;
  bool sorts_ = false;
  std::map<std::string, std::string> first_services_;  // by topic
  std::string topic_;                                  // of the last stream
  std::unordered_set<std::uint64_t> streams_;          // since the topic changed
  std::set<std::string> sampled_topics_;
};

}  // namespace oklog
