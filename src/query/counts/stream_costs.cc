#include "oklog/query/stream_costs.h"

#include <algorithm>
#include <vector>

namespace oklog {
namespace {

// The approximate memory use of one stream and of one of its time buckets.
constexpr std::size_t listed_stream_bytes = 160;
constexpr std::size_t listed_span_bytes = 64;

std::size_t memory_of_stream(const stream_costs::name_view& stream) {
  std::size_t bytes = listed_stream_bytes + stream.topic.size();
  if (stream.labels == nullptr) return bytes;
  for (const label& l : stream.labels->all()) bytes += sizeof l + l.name.size() + l.value.size();
  return bytes;
}

json pack_stream_labels(const std::optional<label_set>& labels) {
  if (!labels) return nullptr;
  json object = json::object();
  for (const label& l : labels->all()) object[l.name] = l.value;
  return object;
}

bool unpack_stream_labels(const json& packed, std::optional<label_set>& into) {
  if (!packed.is_object()) return packed.is_null();
  std::vector<label> labels;
  labels.reserve(packed.size());
  for (const auto& [name, value] : packed.items()) {
    if (!value.is_string()) return false;
    labels.push_back({name, value.get<std::string>()});
  }
  into.emplace(std::move(labels));
  return true;
}

bool unpack_stream_spans(const json& packed, stream_costs::spans& into) {
  const auto is_count = [](const json& j) { return j.is_number_unsigned(); };
  if (!packed.is_array() || packed.size() % 3 != 0) return false;
  if (!std::all_of(packed.begin(), packed.end(), is_count)) return false;
  for (std::size_t i = 0; i < packed.size(); i += 3) {
    if (packed[i].get<std::uint64_t>() >= stream_spans_max) return false;
    into[packed[i].get<std::uint32_t>()].add(
        {packed[i + 1].get<std::uint64_t>(), packed[i + 2].get<std::uint64_t>()});
  }
  return true;
}

}  // namespace

bool stream_costs::name_order::operator()(const name_view& a, const name_view& b) const {
  if (a.topic != b.topic) return a.topic < b.topic;
  if (a.labels == nullptr || b.labels == nullptr) return b.labels != nullptr;
  return *a.labels < *b.labels;
}

void stream_costs::add(const name_view& stream, const spans& costs) {
  if (costs.empty()) return;
  auto at = streams_.find(stream);
  if (at == streams_.end()) {
    if (streams_.size() >= streams_max_ || bytes_ >= stream_costs_bytes_max) {
      cut_ = true;
      return;
    }
    name copy{std::string(stream.topic), std::nullopt};
    if (stream.labels != nullptr) copy.labels = *stream.labels;
    at = streams_.emplace(std::move(copy), spans()).first;
    bytes_ += memory_of_stream(stream);
  }
  spans& known = at->second;
  for (const auto& [span, cost] : costs) {
    if (!known.contains(span)) {
      if (bytes_ >= stream_costs_bytes_max && !known.empty()) {
        cut_ = true;
        continue;
      }
      bytes_ += listed_span_bytes;
    }
    known[span].add(cost);
  }
}

void stream_costs::add(const stream_costs& other) {
  for (const auto& [stream, costs] : other.streams_) add(stream, costs);
  cut_ = cut_ || other.cut_;
}

void stream_costs::add_missing(const stream_costs& other) {
  for (const auto& [stream, costs] : other.streams_) {
    // Streams with unknown labels sort first in their topic. Their lines are probably listed with
    // labels here, unless the whole topic is missing.
    const auto listed = streams_.lower_bound(name_view(stream));
    const bool has_topic = listed != streams_.end() && listed->first.topic == stream.topic;
    if (!stream.labels && has_topic) continue;
    spans missing = costs;
    if (has_topic && listed->first.labels == stream.labels) {
      for (const auto& entry : listed->second) missing.erase(entry.first);
    }
    add(stream, missing);
  }
  cut_ = cut_ || other.cut_;
}

json stream_costs::pack() const {
  json list = json::array();
  for (const auto& [stream, costs] : streams_) {
    json numbers = json::array();
    for (const auto& [span, cost] : costs) {
      for (const std::uint64_t n : {std::uint64_t{span}, cost.lines, cost.bytes}) {
        numbers.push_back(n);
      }
    }
    list.push_back(
        json::array({stream.topic, pack_stream_labels(stream.labels), std::move(numbers)}));
  }
  json packed;
  packed["list"] = std::move(list);
  packed["cut"] = cut_;
  return packed;
}

bool stream_costs::unpack(const json& packed) {
  const json& list = member_in(packed, "list");
  if (!list.is_array()) return false;
  for (const json& one : list) {
    if (!one.is_array() || one.size() != 3 || !one[0].is_string()) return false;
    name stream{one[0].get<std::string>(), std::nullopt};
    spans costs;
    if (!unpack_stream_labels(one[1], stream.labels) || !unpack_stream_spans(one[2], costs)) {
      return false;
    }
    add(stream, costs);
  }
  cut_ = cut_ || flag_in(packed, "cut");
  return true;
}

}  // namespace oklog
