// What an agent knows about its topics: which ones its token may not write, which ones lack a
// label, and how many it has made from labels (rule K35). No I/O.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "oklog/input/input.h"

namespace oklog::node {

class agent_topics {
 public:
  static constexpr std::size_t made_an_hour_max = 10'000;

  // Counts a topic that was made from labels. False: there are too many, and its lines must wait.
  bool admit(const std::string& topic, boot_time now);
  void add_status(std::vector<input::source_status>& all) const;

  // Those that an ingester has refused, each with its newest block that was set aside, or 0.
  std::map<std::string, std::uint64_t, std::less<>> forbidden;

 private:
  std::set<std::string> made_;
  boot_time hour_ends_{};
  std::string beyond_;      // a topic that found no room in this hour
  std::string unlabelled_;  // the last one for which a label was missing
};

}  // namespace oklog::node
