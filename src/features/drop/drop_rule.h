// Defines a drop rule and its document format (docs/dropping.md). This code does no I/O.
//
// A rule is a list of time periods, and drops only lines whose timestamps fall within one. Removing
// the rule ends its last period. The document is never deleted, so that query results can mention
// the rule for as long as the affected time range is stored.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/query.h"

namespace oklog::drop {

// Hidden from the generic document routes, because a client could otherwise delete past periods.
inline constexpr std::string_view drop_kind = "drop";
inline constexpr std::size_t rules_max = 100;  // Counts only the rules in effect.
inline constexpr std::size_t rule_topics_max = 100;
// Must fit in a document.
inline constexpr std::size_t rule_list_bytes_max = std::size_t{16} * 1024;
inline constexpr std::uint32_t million = 1'000'000;
// A rule change takes effect after this delay, so that all ingesters receive it first.
inline constexpr std::uint64_t lead_ms = 2000;
// A change whose time is further ahead than this was made through a node with a wrong clock.
inline constexpr std::uint64_t clock_error_max_ms = 600'000;
inline constexpr std::uint64_t open_end = ulid::ms_max;

// Specifies which lines a rule drops.
struct terms {
  std::vector<std::string> topics = {};  // Sorted. If empty, all topics except `audit_topic`.
  std::string search = {};               // If empty, every line matches.
  std::uint32_t keep_ppm = 0;            // The number of lines to keep per million.
  std::string by = {};                   // Sample or limit each value of this field separately.
  std::uint64_t above = 0;               // The bytes per second to keep on each ingester.
  // Additional filter parameters, as NAME=VALUE. A list is stored inline
  // (query/lists/inline_list.h).
  std::vector<std::string> more = {};
  // The version of the field parsing rules (`field_rules`) that the preview used. If it is 0, a
  // line is dropped only if it also matches under the earlier rules
  // (query/reading/earlier_rules.h).
  std::uint32_t reading = 0;
  // The definitions of the log formats that the preview used. No other format applies (rule K59).
  std::vector<std::string> formats = {};
  // The version of the label rules (query/label_rules.h), or 0 for the first version. Older nodes
  // reject a rule that has this key, and keep its lines.
  std::uint32_t label_rules = 0;
  friend bool operator==(const terms&, const terms&) = default;

  bool covers(std::string_view topic) const;
  // Returns the version of `field_rules` that names the services for this rule. A rule whose
  // preview did not know inferred services sees only their former names (rule K58).
  std::uint32_t service_rules() const {
    return reading < inferred_service_rules ? inferred_service_rules - 1 : field_rules;
  }
};

struct period {
  terms what;
  std::uint64_t from_ms = 0;
  std::uint64_t to_ms = open_end;  // exclusive
  std::string author = {};
  friend bool operator==(const period&, const period&) = default;

  bool has(std::uint64_t ms) const { return from_ms <= ms && ms < to_ms; }
  // Returns true if a node whose clock was far ahead began or ended this period.
  bool is_dated_ahead(std::uint64_t now_ms) const {
    return (to_ms == open_end ? from_ms : to_ms) > now_ms + clock_error_max_ms;
  }
};

struct rule {
  std::vector<period> periods;  // Oldest first. Periods do not overlap.
  // A trace is a summary with only the topics and times of past drops, for query results to report.
  // Traces cover periods that no longer fit, and drops by an ingester that missed a rule change.
  std::vector<period> traces = {};
  friend bool operator==(const rule&, const rule&) = default;

  // Returns the open-ended period, or null if the rule was removed.
  const period* current() const;
  // Returns the periods and traces that overlap the query's time range and topics.
  std::vector<period> bearing_on(const query& q) const;
};
using rules = std::map<std::string, rule>;  // Keyed by name.

// The amount of data that one rule has dropped on one node.
struct taken {
  std::uint64_t lines = 0;
  std::uint64_t bytes = 0;
  friend bool operator==(const taken&, const taken&) = default;
};

// Parses user input, such as "1%" for `keep` and "5MB/s" for `above`. Any argument may be empty.
// Fails with errc::invalid and a message that names the setting.
result<terms> read_terms(std::vector<std::string> topics, std::string search, std::string_view keep,
                         std::string by, std::string_view above,
                         std::vector<std::string> more = {});
std::string keep_text(std::uint32_t keep_ppm);  // "0.5%"
// Returns the query for the lines that the rule matches, before `keep` and `above` are applied.
result<query> query_of(const terms& what, wall_time now = {});
// Works like query_of() for a rule whose `formats` have not been chosen yet.
result<query> unbound_query_of(const terms& what, wall_time now = {});
// Returns the field that `by` names. REQUIRES: query_of() succeeds.
field_name grouping_field_of(const terms& what);
parameters further_parameters(const terms& what);

// Returns the rule with `what` as its current settings, or unchanged if it already has them.
rule with_terms(rule before, terms what, std::string author, std::uint64_t now_ms);
// Ends the current period. If the last period is dated ahead, all periods end now at the latest.
rule removed(rule before, std::uint64_t now_ms);
// Widens a trace so that it covers the time range and topics of `more`.
void widen(period& trace, const period& more);

std::string rule_text(const rule& r);
// Fails with errc::invalid if the text is malformed or has keys that this version does not support.
result<rule> parse_rule(std::string_view text);

}  // namespace oklog::drop
