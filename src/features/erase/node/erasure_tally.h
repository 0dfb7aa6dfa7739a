// Collects the keys of an erasure's matches, and the summary that is shown to the admin. Only one
// thread may use a tally at a time.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/document/document.h"
#include "oklog/erasure/erasure.h"
#include "oklog/query/histogram.h"

namespace oklog::node {

inline constexpr std::uint64_t tally_day_ms = 86'400'000;
inline constexpr std::size_t tally_samples_max = 3;

class erasure_tally {
 public:
  // The outputs and alerts in `documents` are checked to see if they may have sent the matches.
  explicit erasure_tally(const document::document_set& documents, const format_set& formats = {});

  // Returns false once there are more matches than one erasure can hold.
  bool add(const record_view& r);
  // Adds a record that does not match itself, but is part of a long line that matches.
  void add_part(const record_key& key, const std::string& topic);
  // Removes matches from the tally. `topics` maps each record to its topic.
  void remove(const std::map<record_key, std::string>& topics);
  // Replaces the counts of the matches with those of `by_day`. The samples are kept.
  void use_counts(const time_histogram& by_day);
  bool overflows() const { return keys_.size() > erasure_records_max; }
  const std::vector<record_key>& keys() const { return keys_; }
  std::vector<record_key> take_keys() { return std::move(keys_); }
  // Returns the findings that can be derived from the matches alone.
  erasure_findings findings() const;
  std::vector<std::string> samples() const;
  std::uint64_t parts() const { return parts_; }

 private:
  struct output {
    std::string name;
    std::optional<query> asks;  // Nullopt if the query cannot be parsed and may match anything.
    bool matched = false;
  };

  void add_output(std::string name, const std::string& question, std::uint64_t from_ms);

  std::vector<record_key> keys_;
  std::map<std::string, std::map<std::uint64_t, std::uint64_t>, std::less<>> by_topic_and_day_;
  std::set<std::string> hosts_;
  std::map<record_key, std::string> samples_;
  std::uint64_t parts_ = 0;
  std::uint64_t audit_lines_ = 0;
  std::vector<output> outputs_;
};

}  // namespace oklog::node
