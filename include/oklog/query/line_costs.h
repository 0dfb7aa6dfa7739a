// The labels and topics that exist, with the lines and bytes of each value, so that people can see
// which source costs how much. It comes from indexes alone, and so covers whole hours.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/query/coverage.h"

namespace oklog {

class stream_costs;

inline constexpr std::string_view topic_label = "topic";  // the lines' topic, asked like a label
// Memory limit: further values of a label are counted together.
inline constexpr std::size_t cost_values_max = 100'000;
inline constexpr std::string_view other_values;  // no label has this value

struct line_cost {
  std::uint64_t lines = 0;
  std::uint64_t bytes = 0;  // of text
  void add(const line_cost& o) {
    lines += o.lines;
    bytes += o.bytes;
  }
  friend bool operator==(const line_cost&, const line_cost&) = default;
};

class line_costs {
 public:
  using values = std::map<std::string, line_cost, std::less<>>;

  // For this label alone, which may be `topic`; if empty, for all labels.
  explicit line_costs(std::string name = "") : name_(std::move(name)) {}
  const std::string& name() const { return name_; }
  bool wants(std::string_view label) const {
    return name_.empty() ? label != topic_label : label == name_;
  }

  // REQUIRES: wants(label).
  void add(std::string_view label, std::string_view value, const line_cost& cost);
  void add(const line_costs& other);

  const std::map<std::string, values, std::less<>>& by_label() const { return labels_; }
  line_cost all;
  line_cost unknown;  // lines whose labels are unknown

 private:
  std::string name_;
  std::map<std::string, values, std::less<>> labels_;
  std::size_t values_ = 0;
};

// For clients, the most expensive first. For one label {"name":"host","values":[
// {"value":"web1","lines":N,"bytes":N}, ...]}, for all {"labels":[{"name":"host","values":N,
// "lines":N,"bytes":N}, ...]}; then "all", "unknown", and the summary as "answer".
std::string to_json(const line_costs& costs, const coverage& c);

// For other nodes: everything, in no particular order. `streams` may be null.
std::string pack_costs(const line_costs& costs, const coverage& c,
                       const stream_costs* streams = nullptr, const std::string& erased = {});
struct said_costs {
  line_costs costs;
  coverage covered;
  // In place of `costs`, if whole streams were asked for. An older node leaves it null.
  std::shared_ptr<stream_costs> streams = {};
  std::string erased = {};  // as in answer_summary
};
// Error: corruption.
result<said_costs> parse_costs(std::string_view json, const std::string& name);

}  // namespace oklog
