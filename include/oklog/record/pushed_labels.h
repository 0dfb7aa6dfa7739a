// What a stream's labels tell about the push that brought it: which of them oklog has added, and
// which belong to one logger of an OpenTelemetry process.
#pragma once

#include <array>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/record/labels.h"

namespace oklog {

inline constexpr std::string_view tenant_label = "tenant";
inline constexpr std::string_view iostream_label = "stream";  // stdout or stderr
inline constexpr std::string_view scope_name_label = "otel.scope.name";
inline constexpr std::string_view scope_version_label = "otel.scope.version";
// These two list names of other labels, with commas: the scope's attributes, and labels that the
// sender set although they look like added ones.
inline constexpr std::string_view scope_attributes_label = "otel.scope.attributes";
inline constexpr std::string_view sent_names_label = "oklog.sent";
// Lists the labels that an agent took from Docker or Kubernetes.
inline constexpr std::string_view yielding_names_label = "oklog.added";

inline constexpr std::array addable_labels{host_label, source_label, sender_label, tenant_label,
                                           iostream_label};

// Whether the stream has this label from oklog, and not from its sender.
bool is_added_label(std::span<const label> labels, std::string_view name);
// Whether the label counts only for lines without a field of its name.
bool is_yielding_label(const label_set& labels, std::string_view name);
// Adds the label that says so of all these.
void mark_as_yielding(std::vector<label>& labels);
bool is_scope_label(std::span<const label> labels, std::string_view name);
// Whether some name follows OpenTelemetry's conventions.
bool has_otlp_labels(std::span<const label> labels);

}  // namespace oklog
