// The answers of all stores about retention, added up. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "features/keep/keep_api.h"

namespace oklog::node {

class cluster_keeping {
 public:
  // The rules in force are those of the first store. `missing`: a sentence for each store that did
  // not answer. REQUIRES: `stores` is not empty.
  cluster_keeping(const std::vector<api::store_keeping>& stores, std::vector<std::string> missing,
                  wall_time now);

  // If stores differ in a setting, this has the longest time. Its `usage` is empty, and its
  // outlasting lines count once, however many copies they have.
  const api::store_keeping& all() const { return all_; }
  const std::vector<std::string>& missing() const { return missing_; }
  bool has_bucket() const { return !all_.bucket.empty(); }
  bool has_lines(const std::string& topic) const { return usage_.contains(topic); }
  keep_time in_force(const std::string& topic) const;
  std::vector<api::pending_time> pending(const std::string& topic) const;

  // On the disks, all copies, and over how long that was measured.
  std::uint64_t bytes_a_day(const std::string& topic) const;
  duration measured(const std::string& topic) const;
  // What the topic takes in the long run if its lines go on coming as they have recently.
  api::keep_cost cost_of(const std::string& topic, const keep_time& time) const;
  // The same on the disks for all other topics, with the times in force.
  std::uint64_t disk_bytes_without(const std::string& topic) const;

  // Each topic that has lines or a rule.
  api::keep_list list(const keep_rules::by_topic& written) const;

 private:
  void add_settings(const api::store_keeping& store);
  void add_usage(const api::store_keeping& store);
  api::kept_topic describe(const std::string& topic) const;

  api::store_keeping all_;
  std::map<std::string, api::rule_state> rules_;
  std::map<std::string, api::topic_usage> usage_;
  std::vector<std::string> missing_;
  wall_time now_;
};

}  // namespace oklog::node
