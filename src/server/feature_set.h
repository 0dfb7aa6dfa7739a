// All features of a node. No other file of the server knows which there are.
#pragma once

#include <memory>
#include <vector>

#include "node/feature.h"
#include "oklog/api/part_api.h"

namespace oklog::node {

class feature_set {
 public:
  explicit feature_set(node_core core);
  ~feature_set();

  // Each comes after those that it uses.
  auto begin() const { return all_.begin(); }
  auto end() const { return all_.end(); }

  // Reads the metric queries for which other nodes ask this one to find samples.
  static api::series_parser series_parser();
  // The same for the tables of other features.
  static api::table_parser table_parser();

 private:
  template <class Feature, class... Arguments>
  Feature& add(Arguments&... arguments);

  const node_core core_;
  std::vector<std::unique_ptr<feature>> all_;
};

}  // namespace oklog::node
