// A stream's labels as Loki's clients see them. Conditions ask for them as _stream.NAME.
//
// Names have only letters, digits and underscores. Every stream has `topic` and `service_name`,
// which are derived unless it has labels with these names.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "oklog/record/labels.h"

namespace oklog {

inline constexpr std::string_view derived_scope = "_stream.";
inline constexpr std::string_view service_name_label = "service_name";

// Other bytes become '_', and a leading digit gets one in front.
std::string clean_name(std::string_view name);
// The labels from which service_name is taken, the preferred one first.
std::span<const std::string_view> service_name_sources();

// The value under a clean name; empty if there is none. Of labels with the same clean name, the one
// that needs no cleaning counts, or else the first. Null `labels` count as none. Returns nothing if
// the value depends on the topic and `topic` is empty.
std::optional<std::string_view> derived_label(std::string_view name, std::string_view topic,
                                              const label_set* labels);

// The program that writes a stream. Its replicas are one service; a sidecar, or
// another file of the same program, is one of its own.
struct stream_service {
  std::string space;  // its namespace; may be empty
  std::string name;   // service_name
  std::string part;   // its container, or else its source with '#' for each number
  friend auto operator<=>(const stream_service&, const stream_service&) = default;
};
// The streams of a topic whose labels are unknown (null) are one service.
stream_service service_of(std::string_view topic, const label_set* labels);

}  // namespace oklog
