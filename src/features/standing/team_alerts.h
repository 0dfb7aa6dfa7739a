// Enforces the `alert` permission (rule K40). A rule belongs to a team if its query names topics
// with topic= and the team has access to all of them. In this file, `team` is always the set of
// topics that the permission covers. This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "features/standing/receiver.h"
#include "features/standing/standing_api.h"

namespace oklog::standing {

// These limits stop a team from using up the capacity that other teams and admins need.
inline constexpr std::size_t team_alerts_max = 100;  // Rules per topic.
inline constexpr std::size_t team_alert_bytes_max = std::size_t{8} * 1024;
inline constexpr std::size_t team_alert_names_max = 10'000;  // Includes deleted alerts.

// Returns the topics whose rules a client may see. Access to all topics makes all rules visible.
access::topic_limit topics_of_visible_alerts(const access::principal& who);

// Return the document as a team sees it, or nullopt if it is hidden. Only an admin can use an
// address that is not in `listed`, so such a rule's addresses, settings and template are omitted.
std::optional<std::string> alert_shown_to(const access::topic_limit& team, const receivers& listed,
                                          std::string_view text);
std::optional<std::string> receiver_shown_to(const access::topic_limit& team,
                                             std::string_view text);
// Removes everything except the team's alerts from `report`.
void keep_alerts_of(const access::topic_limit& team, const document::document_set& all,
                    api::standing_report& report);

// Returns the rule as it will be saved or tested for `who`. Receiver names become addresses and,
// unless `who` is an admin, the query is restricted to the team's topics. Error: invalid.
result<std::string> complete_alert(const access::principal& who, const document::document_set& all,
                                   std::string_view text);

// Checks that the team may save `next`, which is a completed rule or a deletion. `rules_max` is the
// cluster's limit on the number of rules. Errors: invalid, conflict.
result<> check_team_change(const access::topic_limit& team, const document::document_set& all,
                           const document::title& of, const document::edition& next,
                           std::size_t rules_max);

}  // namespace oklog::standing
