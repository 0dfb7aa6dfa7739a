// Lists the streams that have lines in a time range, with each stream's topic and labels and its
// lines and bytes per time bucket. Streams with the same topic and labels are merged. The byte
// counts exclude line feeds.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/json.h"
#include "oklog/query/line_costs.h"
#include "oklog/record/labels.h"

namespace oklog {

inline constexpr std::size_t listed_streams_max = 100'000;
inline constexpr std::size_t stream_costs_bytes_max = std::size_t{64} * 1024 * 1024;  // Of memory.
inline constexpr std::uint32_t stream_spans_max = 12'000;

class stream_costs {
 public:
  struct name_view {
    std::string_view topic;
    const label_set* labels = nullptr;  // Null if the labels are unknown (rule K28).
  };
  struct name {
    std::string topic;
    std::optional<label_set> labels;
    operator name_view() const { return {topic, labels ? &*labels : nullptr}; }
  };
  struct name_order {
    using is_transparent = void;
    bool operator()(const name_view& a, const name_view& b) const;
  };
  using spans = std::map<std::uint32_t, line_cost>;  // Omits empty time buckets.

  explicit stream_costs(std::size_t streams_max = listed_streams_max) : streams_max_(streams_max) {}

  void add(const name_view& stream, const spans& costs);
  void add(const stream_costs& other);
  // Adds only the streams and time buckets that are not listed yet. Use it if `other` mostly counts
  // the same lines.
  void add_missing(const stream_costs& other);

  const std::map<name, spans, name_order>& all() const { return streams_; }
  // Returns true if some streams or time buckets were omitted because of a limit.
  bool cut() const { return cut_; }

  // Serializes as {"list":[[TOPIC,{LABELS} or null,[SPAN,LINES,BYTES,...]],...],"cut":false}.
  json pack() const;
  // Adds the output of another instance's pack(). Returns false if the data is invalid.
  bool unpack(const json& packed);

 private:
  std::size_t streams_max_;
  std::map<name, spans, name_order> streams_;
  std::size_t bytes_ = 0;
  bool cut_ = false;
};

}  // namespace oklog
