// Lists the document validation errors that the web UI translates. The English text may change, but
// codes and placeholder names must not. The UI tests read them from tests/data/node_codes.json.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog::document {

using refusal_values = std::map<std::string, std::string, std::less<>>;

struct refusal_template {
  std::string_view code;
  std::string_view text;  // May contain {name} placeholders.
  unsigned status = 400;

  // Returns an `errc::invalid` error. REQUIRES: `values` has a value for every placeholder.
  error with(const refusal_values& values) const;
};

inline constexpr refusal_template invalid_tag{
    "invalid_tag",
    "{member}: \"{tag}\" is not a valid tag. A tag has up to 64 letters, digits and _ . : / - and "
    "begins with a letter or digit. Use \"web+eu\" to select agents that have both tags"};
inline constexpr refusal_template invalid_host{
    "invalid_host",
    "{member}: \"{host}\" is not a valid host name. Use names such as \"web1\" or \"db*\""};
inline constexpr refusal_template search_needs_upgrade{
    "search_needs_upgrade",
    "node {node} runs an older version, which would match every line with this search. Upgrade all "
    "nodes first, or use only words and conditions, without brackets and colons"};
inline constexpr refusal_template share_cannot_grow{
    "share_cannot_grow",
    "cannot roll out to more agents, because version {version} is failing on some agents that "
    "already have it ({who}). Save a working version with the same share of agents, or remove the "
    "failing agents with `oklog agents forget`"};

inline constexpr refusal_template new_needs_upgrade{
    "new_needs_upgrade",
    "node {node} runs an older version, which cannot detect new patterns. Upgrade all nodes first"};

// These errors apply to saved searches and dashboards.
inline constexpr refusal_template invalid_title{
    "invalid_title", "a title must have 1 to {max} characters and no control characters"};
inline constexpr refusal_template query_too_long{
    "query_too_long", "the search is too long to be saved: the limit is {max} bytes"};
inline constexpr refusal_template too_many_panels{"too_many_panels",
                                                  "a dashboard can have at most {max} panels"};
inline constexpr refusal_template topic_not_allowed{
    "topic_not_allowed",
    "this search or dashboard uses the topic {topic}, which you do not have permission to read",
    403};
inline constexpr refusal_template saved_read_only{
    "saved_read_only",
    "you cannot change this search or dashboard, because it covers all topics and you can read "
    "only some of them. Save a copy instead",
    403};
inline constexpr refusal_template name_taken{
    "name_taken",
    "this name is already used by a search, dashboard or alert that you may not see. "
    "Choose another name",
    403};
inline constexpr refusal_template saved_limit{
    "saved_limit",
    "the cluster has reached its limit for saved searches and dashboards (1,000 items, 4 MiB in "
    "total, and 10,000 names including deleted ones). Delete one, and reuse its name if that is "
    "not enough",
    507};
inline constexpr refusal_template saved_needs_upgrade{
    "saved_needs_upgrade",
    "saved searches and dashboards cannot be changed, because the configuration history is full. "
    "Upgrade all nodes to change them again",
    503};

// These errors apply to alerts that teams manage.
inline constexpr refusal_template alert_of_other_topics{
    "alert_of_other_topics",
    "this alert covers topics for which you do not have the alert permission", 403};
inline constexpr refusal_template alert_needs_admin{
    "alert_needs_admin", "only an admin may use {what} in an alert", 403};
inline constexpr refusal_template receiver_not_listed{
    "receiver_not_listed",
    "the receiver {address} is not allowed for every topic of this alert (allowed receivers: "
    "{listed}). Ask an admin to add it with `oklog alert allow`"};
inline constexpr refusal_template team_alert_too_long{
    "team_alert_too_long",
    "a team's alert can be at most {max} bytes long, including its template"};
inline constexpr refusal_template topic_alerts_full{
    "topic_alerts_full",
    "the topic {topic} has reached the limit of {max} alerts. Remove one first", 507};
inline constexpr refusal_template team_alerts_full{
    "team_alerts_full",
    "the remaining capacity for alerts is reserved for admins. Remove an alert and reuse its name",
    507};

inline constexpr std::array refusal_templates{
    invalid_tag,          invalid_host,          share_cannot_grow,   invalid_title,
    query_too_long,       too_many_panels,       topic_not_allowed,   saved_read_only,
    name_taken,           saved_limit,           saved_needs_upgrade, new_needs_upgrade,
    search_needs_upgrade, alert_of_other_topics, alert_needs_admin,   receiver_not_listed,
    team_alert_too_long,  topic_alerts_full,     team_alerts_full};

struct coded_refusal {
  std::string_view code;
  refusal_values values;
  unsigned status = 400;
};
// Returns the code and values of an error that with() built. Returns nullopt for other errors.
std::optional<coded_refusal> identify_refusal(const error& e);

}  // namespace oklog::document
