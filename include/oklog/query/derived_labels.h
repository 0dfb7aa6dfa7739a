// Presents a stream's labels as Loki clients see them. Conditions refer to them as _stream.NAME.
//
// The names contain only letters, digits and underscores. Every stream has `topic` and
// `service_name`, which are derived unless the stream has real labels with these names.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "oklog/record/labels.h"

namespace oklog {

inline constexpr std::string_view derived_scope = "_stream.";
inline constexpr std::string_view service_name_label = "service_name";
// The name that users type. On a line without such a field or label, it stands for `service_name`.
inline constexpr std::string_view service_field = "service";
// The first version of `field_rules` in which an agent's inferred name can be the `service_name`.
inline constexpr std::uint32_t inferred_service_rules = 6;

// Replaces invalid bytes with '_', and prepends '_' if the name starts with a digit.
std::string clean_name(std::string_view name);
// Returns the labels from which `service_name` is derived, in order of preference.
std::span<const std::string_view> service_name_sources();

// Returns the value of the label with this clean_name(), or "" if there is none. If several labels
// have that cleaned name, an exact match wins, and otherwise the first label. Null `labels` are
// treated as empty. Returns nullopt if the value depends on the topic and `topic` is empty.
std::optional<std::string_view> derived_label(std::string_view name, std::string_view topic,
                                              const label_set* labels);

// Returns the `service_name` that a stream would have without `inferred_service_label`, or "" if
// that label does not name its service. Conditions match this name too (rule K58).
std::string_view former_service_name(std::string_view topic, const label_set* labels);

// Identifies the program that writes a stream. All replicas of a program are one service, but a
// sidecar or another log file of the same program is a separate service.
struct stream_service {
  std::string space;  // The namespace, which may be empty.
  std::string name;   // service_name
  std::string part;   // The container, or else the source with numbers replaced by '#'.
  friend auto operator<=>(const stream_service&, const stream_service&) = default;
};
// All streams of a topic whose labels are unknown (null) count as one service.
stream_service service_of(std::string_view topic, const label_set* labels);

}  // namespace oklog
