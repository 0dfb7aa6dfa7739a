// Each node advertises which data formats it can read and which are enabled. This allows rolling
// upgrades, because a new format is written only after no older version needs to read the data.
// Nodes also advertise their ingest ports and TLS support. These values are stored in
// member_data::extra (see member.cc), which older versions forward unchanged.
#pragma once

#include <cstdint>

#include "oklog/cluster/member.h"

namespace oklog::cluster {

// A bit set of the formats below. New versions may add bits but never remove any. A bit that is
// marked "capability only" shows that a node supports a feature, and is never set in
// `abilities::in_force`.
using formats = std::uint32_t;
// Streams can have labels. Records that arrive through acknowledged sessions can contain newlines
// and carry their source's timestamps.
inline constexpr formats labels_format = 1;
// Store segments can contain columnar blocks.
inline constexpr formats columns_format = 2;
// Alert and output queries may use search=. Capability only.
inline constexpr formats search_format = 4;
// Alerts can detect new patterns, and saved searches and dashboards have separate limits.
// Capability only.
inline constexpr formats documents_v2_format = 8;
// Retention can be set by topic, so that partitions of the same age may expire at different times.
inline constexpr formats classes_format = 16;
// Partitions can move from disk to a bucket (rules B3, B4).
inline constexpr formats bucket_format = 32;
// Lines can be erased, and every node must hide the records on erasure lists (rule E14).
inline constexpr formats erasure_format = 64;
// Queries and alerts may use list=.
inline constexpr formats lists_format = 128;
// Nodes can store cases, which preserve lines for an investigation.
inline constexpr formats cases_format = 256;
// An erasure can cover a whole topic for a time range, without listing each record (rule E18).
inline constexpr formats closed_ranges_format = 512;
// The node parses lines as required by erasures that record their parser version (rule E19) and by
// alerts that group by several fields. Capability only.
inline constexpr formats reading_format = 1024;
// Lines pushed through Loki and OTLP keep their precise timestamps, severities and OTLP scopes,
// which changes their record IDs. Every version can read these records. Capability only.
inline constexpr formats exact_pushes_format = 2048;
// Stores can write a separate file for each service (rule L3).
inline constexpr formats services_format = 4096;
// A busy hour can be split by time into several partitions, called slices (rule L9).
inline constexpr formats slices_format = 8192;
// The topic of pushed lines can be derived from their labels. Capability only.
inline constexpr formats topic_templates_format = 1U << 14;
// Drop rules are supported. An older ingester keeps every line. Capability only.
inline constexpr formats drop_format = 1U << 15;
// Replica placement takes sites into account.
inline constexpr formats sites_format = 1U << 16;
// The access file supports single sign-on, groups and the `alert` permission. Capability only.
inline constexpr formats teams_format = 1U << 17;
// Alerts can test a calculated value. Capability only.
inline constexpr formats calc_alerts_format = 1U << 18;
// Erasures and outputs may use lists. Older nodes reject such queries. Capability only.
inline constexpr formats more_lists_format = 1U << 19;
// Alerts support mutes, reminders and timed pauses. Capability only.
inline constexpr formats alert_controls_format = 1U << 20;
// Drop rules can set a rate limit for each value of a field. Capability only.
inline constexpr formats rates_by_value_format = 1U << 21;
// Managed outputs support the `labels` and `framing` settings. Capability only.
inline constexpr formats output_settings_format = 1U << 22;
// Alerts support PagerDuty, Teams and email receivers, and the settings and placeholders that were
// added with them. Capability only.
inline constexpr formats receivers_format = 1U << 23;
// Context lines can come from all streams that have the same labels. Capability only.
inline constexpr formats label_context_format = 1U << 24;
// The node serves the routes that `oklog backup` uses. Capability only.
inline constexpr formats backup_format = 1U << 25;
// A restored cluster can be put on hold until an admin resumes it. Older nodes would ignore this.
inline constexpr formats hold_format = 1U << 26;
// An admin can stop an erasure early, or shorten the time range of a whole-topic erasure.
// Capability only. An older node would keep erasing new lines.
inline constexpr formats stopped_erasures_format = 1U << 27;
// The node supports log formats in queries, alerts, drop rules and erasures. Capability only.
inline constexpr formats log_formats_format = 1U << 28;
// Queries can sort by a field and compute shares, and alerts support shares, a minimum number of
// lines and working hours. Capability only.
inline constexpr formats sorting_format = 1U << 29;
// A drop rule can record the parser version (`field_rules`) of its preview. Capability only.
inline constexpr formats drop_reading_format = 1U << 30;
// Queries and saved rules can choose a version of the label rules (rule K76). Capability only.
inline constexpr formats label_rules_format = 1U << 31;
// The node enforces sign-outs, and reads cookies that are named after their cluster (rule K79).
inline constexpr formats sign_outs_format = label_rules_format;
// A sort can rank values in natural order, as version numbers require. Capability only.
inline constexpr formats natural_sort_format = label_rules_format;
// All formats that this version can read. All 32 bits are in use.
inline constexpr formats all_formats =
    labels_format | columns_format | search_format | documents_v2_format | classes_format |
    bucket_format | erasure_format | lists_format | cases_format | closed_ranges_format |
    reading_format | exact_pushes_format | services_format | slices_format |
    topic_templates_format | drop_format | sites_format | teams_format | calc_alerts_format |
    more_lists_format | rates_by_value_format | output_settings_format | label_context_format |
    stopped_erasures_format | drop_reading_format | alert_controls_format | receivers_format |
    backup_format | hold_format | log_formats_format | sorting_format | label_rules_format;

struct abilities {
  formats reads = 0;     // 0 if the node is too old to report its formats.
  formats in_force = 0;  // The formats that may be on the node's disk. Never cleared.
  friend bool operator==(const abilities&, const abilities&) = default;
};
abilities abilities_of(const member_data& d);
void set_abilities(member_data& d, const abilities& can);

inline bool keeps_up(formats reads, formats in_force) {
  return (reads & in_force) == in_force;
}

// The node's ingest ports. A port is 0 if it is disabled or the node is too old to report it.
struct line_ports {
  std::uint16_t fast = 0;
  std::uint16_t durable = 0;
  std::uint16_t bulk = 0;
  friend bool operator==(const line_ports&, const line_ports&) = default;
};
line_ports line_ports_of(const member_data& d);
void set_line_ports(member_data& d, const line_ports& ports);

// Returns true if the node's ports accept TLS as well as plaintext connections.
bool takes_tls(const member_data& d);
void set_takes_tls(member_data& d, bool takes);

// A version number for the kinds of documents that a node can store and run. A release that adds a
// kind increases this number. Nodes without document support report 0.
inline constexpr std::uint8_t documents_known = 2;  // 1: transfer, alert; 2: marked queries
std::uint8_t documents_known_by(const member_data& d);
void set_documents_known(member_data& d, std::uint8_t number);

// Returns true if the node reports that it runs as root. Nodes before 0.8.0 never do.
bool runs_as_root(const member_data& d);
// Call this after set_documents_known(), because both share one field.
void set_runs_as_root(member_data& d);

}  // namespace oklog::cluster
