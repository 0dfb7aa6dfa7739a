// Determines from a stream's labels which of them oklog added when the stream was pushed, and which
// belong to one logger (scope) of an OpenTelemetry process.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/record/labels.h"

namespace oklog {

inline constexpr std::string_view tenant_label = "tenant";
inline constexpr std::string_view iostream_label = "stream";  // Either stdout or stderr.
inline constexpr std::string_view scope_name_label = "otel.scope.name";
inline constexpr std::string_view scope_version_label = "otel.scope.version";
// These two labels hold comma-separated label names. The first lists the scope's attributes. The
// second lists labels that the sender set, but that could be mistaken for labels that oklog added.
inline constexpr std::string_view scope_attributes_label = "otel.scope.attributes";
inline constexpr std::string_view sent_names_label = "oklog.sent";
// This label lists the labels that an agent obtained from Docker or Kubernetes, or inferred itself.
inline constexpr std::string_view yielding_names_label = "oklog.added";
// The name that an agent inferred for the service of a file or a systemd unit (rule K58). It is not
// called `service`, because existing topic templates and drop rules may refer to that label.
inline constexpr std::string_view inferred_service_label = "oklog.service";

inline constexpr std::array addable_labels{host_label, source_label, sender_label, tenant_label,
                                           iostream_label};

// Returns true if oklog, rather than the sender, added this label to the stream.
bool is_added_label(std::span<const label> labels, std::string_view name);
// Returns true if the label applies only to lines that have no field with the same name.
bool is_yielding_label(const label_set& labels, std::string_view name);
// Appends a label which declares that a line's own fields may override all of the given labels.
void mark_as_yielding(std::vector<label>& labels);
// Appends `inferred_service_label` unless `service` is empty, and lists it in `oklog.added`. If you
// also call mark_as_yielding(), call that first. The name replaces a `service_name` that would
// otherwise come from `app` or `source`, so do not add it if the user has set `app`.
void add_inferred_service(std::vector<label>& labels, std::string_view service);

// The source and the service that a node infers for the lines of an Elasticsearch or Fluent client.
// Only these streams list `source` in `oklog.added` (rule K75).
struct pushed_origin {
  std::string source;   // If this is empty, no label is added.
  std::string service;  // May be empty.
};
// Returns true if with_origin() may add a label with this name.
bool is_origin_name(std::string_view name);
// Adds the origin's labels, unless the set has one of them already or they would exceed a limit.
label_set with_origin(label_set labels, const pushed_origin& origin);

bool is_scope_label(std::span<const label> labels, std::string_view name);
// Returns true if any label name follows OpenTelemetry's naming conventions.
bool has_otlp_labels(std::span<const label> labels);

}  // namespace oklog
