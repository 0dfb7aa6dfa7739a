// The refusals of documents that the page translates. Codes and the names of values never change;
// the English may be reworded. tests/data/node_codes.json lists them for the page's tests.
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
  std::string_view text;  // {name} stands for a value; it ends with words
  unsigned status = 400;

  // An error of errc::invalid. REQUIRES: a value for each name.
  error with(const refusal_values& values) const;
};

inline constexpr refusal_template invalid_tag{"invalid_tag",
                                              "{member}: \"{tag}\" is no tag; it has up to 64 "
                                              "letters, digits and _ . : / - and begins with a "
                                              "letter or digit; \"web+eu\" are those with both"};
inline constexpr refusal_template invalid_host{
    "invalid_host", "{member}: \"{host}\" is no host; expected names such as \"web1\" or \"db*\""};
inline constexpr refusal_template search_needs_upgrade{
    "search_needs_upgrade",
    "node {node} runs an older version, which would take this search for every line: upgrade all "
    "nodes first, or use only words and conditions, without brackets and colons"};
inline constexpr refusal_template share_cannot_grow{
    "share_cannot_grow",
    "the share of agents cannot grow while version {version} does not work on some of those that "
    "have it ({who}): write a version that does, with the same share, or forget these agents"};

inline constexpr refusal_template new_needs_upgrade{
    "new_needs_upgrade",
    "node {node} runs an older version, which cannot look for new patterns: upgrade all nodes "
    "first"};

// Of saved searches and boards.
inline constexpr refusal_template invalid_title{
    "invalid_title", "a title has 1 to {max} characters, and no control characters"};
inline constexpr refusal_template query_too_long{
    "query_too_long", "the search is too long to be saved: the limit is {max} bytes"};
inline constexpr refusal_template too_many_panels{"too_many_panels",
                                                  "a board has at most {max} panels"};
inline constexpr refusal_template topic_not_allowed{
    "topic_not_allowed", "it names the topic {topic}, which you may not read", 403};
inline constexpr refusal_template saved_read_only{
    "saved_read_only", "it searches all topics, and you may read only some: save a copy instead",
    403};
inline constexpr refusal_template name_taken{
    "name_taken", "this name belongs to a document that you may not see: choose another one", 403};
inline constexpr refusal_template saved_limit{
    "saved_limit",
    "saved searches and boards are limited to 1,000, 4 MiB together, and 10,000 names including "
    "deleted ones: delete one, and reuse its name if that is not enough",
    507};
inline constexpr refusal_template saved_needs_upgrade{
    "saved_needs_upgrade",
    "the history of documents is full: searches and boards can be changed again once all nodes are "
    "upgraded",
    503};

// Of the alerts of teams.
inline constexpr refusal_template alert_of_other_topics{
    "alert_of_other_topics", "this alert is about topics for which you do not have the right alert",
    403};
inline constexpr refusal_template alert_needs_admin{
    "alert_needs_admin", "only an admin may use {what} in an alert", 403};
inline constexpr refusal_template receiver_not_listed{
    "receiver_not_listed",
    "the receiver {address} is not listed for every topic of this alert (listed: {listed}): an "
    "admin adds one with oklog alert allow"};
inline constexpr refusal_template team_alert_too_long{
    "team_alert_too_long", "a team's alert may have {max} bytes, including its template"};
inline constexpr refusal_template topic_alerts_full{
    "topic_alerts_full", "the topic {topic} has {max} alerts, which is the limit: remove one first",
    507};
inline constexpr refusal_template team_alerts_full{
    "team_alerts_full",
    "the remaining room for alerts is kept for admins: remove an alert, and reuse its name", 507};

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
// The inverse of with(), since an error carries only its sentence. Empty for all other errors.
std::optional<coded_refusal> identify_refusal(const error& e);

}  // namespace oklog::document
