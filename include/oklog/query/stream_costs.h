// The streams that have lines in a range of time, each with its topic and its whole set of labels,
// and their lines and bytes in each span of that time. Streams with equal topics and labels count
// as one. Bytes do not include line feeds.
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
inline constexpr std::size_t stream_costs_bytes_max = std::size_t{64} * 1024 * 1024;  // of memory
inline constexpr std::uint32_t stream_spans_max = 12'000;

class stream_costs {
 public:
  struct name_view {
    std::string_view topic;
    const label_set* labels = nullptr;  // null: unknown (rule K28)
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
  using spans = std::map<std::uint32_t, line_cost>;  // only those with lines

  explicit stream_costs(std::size_t streams_max = listed_streams_max) : streams_max_(streams_max) {}

  void add(const name_view& stream, const spans& costs);
  void add(const stream_costs& other);

  const std::map<name, spans, name_order>& all() const { return streams_; }
  // It has reached a limit, and lacks some streams or spans.
  bool cut() const { return cut_; }

  // For another node: {"list":[[TOPIC,{LABELS} or null,[SPAN,LINES,BYTES,...]],...],"cut":false}.
  json pack() const;
  // Adds what another one has packed. False if that is invalid.
  bool unpack(const json& packed);

 private:
  std::size_t streams_max_;
  std::map<name, spans, name_order> streams_;
  std::size_t bytes_ = 0;
  bool cut_ = false;
};

}  // namespace oklog
