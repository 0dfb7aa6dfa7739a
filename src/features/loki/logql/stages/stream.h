// What Loki's clients see of a record beside its text. All of it is derived when a question is
// answered, so it is the same wherever the record is stored.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/syntax/tree.h"
#include "oklog/query/derived_labels.h"
#include "oklog/record/record.h"

namespace oklog::logql {

inline constexpr std::string_view detected_level_label = "detected_level";

using label_list = std::vector<label>;  // ascending by name, each name once

// The millisecond, plus a fraction that the id's lowest 20 bits give. Scaling them instead would
// give every 22nd line of a burst the time of the line before it.
constexpr std::int64_t time_ns(const ulid& id) {
  constexpr std::uint64_t per_ms = 1'000'000;
  return static_cast<std::int64_t>(id.ms() * per_ms + (id.lo & 0xfffff) % per_ms);
}

using oklog::clean_name;
using oklog::service_name_label;
using oklog::service_name_sources;

// The labels with clean names, plus `topic` and `service_name`. `labels` is null if unknown.
label_list stream_of(std::string_view topic, const label_set* labels);

// A stream as the stages see it, after the selector.
struct staged_stream {
  label_list labels;
  std::vector<label> metadata;          // of each of its lines
  std::vector<std::string_view> added;  // labels that give way to a line's own field
  bool may_be_otlp = false;
};
// `stream` is stream_of() these labels, which outlive the result.
staged_stream stage_stream(label_list stream, const label_set* labels);

// Empty if there is no such label.
std::string_view value_in(const label_list& labels, std::string_view name);
// {app="shop", env="dev"}
std::string to_text(const label_list& labels);

}  // namespace oklog::logql
