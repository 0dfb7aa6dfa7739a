// Lists the labels and topics with the lines and bytes for each value, so that users can see which
// sources log the most. The figures come only from indexes, so they cover whole partitions.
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

inline constexpr std::string_view topic_label = "topic";  // Used like a label name.
// To limit memory, label values beyond this number are counted together.
inline constexpr std::size_t cost_values_max = 100'000;
inline constexpr std::string_view other_values;  // No real label has this value.

struct line_cost {
  std::uint64_t lines = 0;
  std::uint64_t bytes = 0;  // The size of the text.
  void add(const line_cost& o) {
    lines += o.lines;
    bytes += o.bytes;
  }
  friend bool operator==(const line_cost&, const line_cost&) = default;
};

class line_costs {
 public:
  using values = std::map<std::string, line_cost, std::less<>>;

  // Counts only the label `name`, which may be "topic". If `name` is empty, counts all labels.
  explicit line_costs(std::string name = "") : name_(std::move(name)) {}
  const std::string& name() const { return name_; }
  bool wants(std::string_view label) const {
    return name_.empty() ? label != topic_label : label == name_;
  }

  // REQUIRES: wants(label).
  void add(std::string_view label, std::string_view value, const line_cost& cost);
  void add(const line_costs& other);
  // Adds only the values that are not listed yet. Use it if `other` mostly counts the same lines.
  void add_missing(const line_costs& other);

  const std::map<std::string, values, std::less<>>& by_label() const { return labels_; }
  line_cost all;
  line_cost unknown;  // The lines whose labels are unknown.

 private:
  std::string name_;
  std::map<std::string, values, std::less<>> labels_;
  std::size_t values_ = 0;
};

// Formats the costs for clients, largest first, as {"name":"host","values":[
// {"value":"web1","lines":N,"bytes":N}, ...]} for one label, or {"labels":[{"name":"host",
// "values":N,"lines":N,"bytes":N}, ...]} for all. Both add "all", "unknown" and "answer" (the
// summary).
std::string to_json(const line_costs& costs, const coverage& c);

// Serializes all costs for another node, in no particular order. `streams` may be null.
std::string pack_costs(const line_costs& costs, const coverage& c,
                       const stream_costs* streams = nullptr, const std::string& erased = {});
struct said_costs {
  line_costs costs;
  coverage covered;
  // Replaces `costs` if the request was for costs by stream. Null in an older node's response.
  std::shared_ptr<stream_costs> streams = {};
  std::string erased = {};  // See `answer_summary`.
};
// Fails with `corruption` if the JSON is invalid.
result<said_costs> parse_costs(std::string_view json, const std::string& name);

}  // namespace oklog
