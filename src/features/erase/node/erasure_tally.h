// Collects the matches of an erasure's search: their keys, and what the admin is shown. Used by one
// thread at a time.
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
  // The transfers and alerts of `documents` are checked against the matches.
  explicit erasure_tally(const document::shelf& documents);

  // False once there are more matches than one erasure can take.
  bool add(const record_view& r);
  // A record that does not match, but belongs to a long line that does.
  void add_part(const record_key& key, const std::string& topic);
  // Takes matches back. `topics` has the topic of each.
  void remove(const std::map<record_key, std::string>& topics);
  // Takes the figures of a count by day in place of those of the matches, which stay as samples.
  void use_counts(const time_histogram& by_day);
  bool overflows() const { return keys_.size() > erasure_records_max; }
  const std::vector<record_key>& keys() const { return keys_; }
  std::vector<record_key> take_keys() { return std::move(keys_); }
  // All that the matches themselves tell.
  erasure_findings findings() const;
  std::vector<std::string> samples() const;
  std::uint64_t parts() const { return parts_; }

 private:
  struct output {
    std::string name;
    std::optional<query> asks;  // nothing: it cannot be read here, and may match any line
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
