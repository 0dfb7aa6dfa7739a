// What the right `alert` permits (rule K40). A rule is a team's if its question names topics with
// topic=, and the team has all of them. `team` is always the topics of that right. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "features/standing/receiver.h"
#include "features/standing/standing_api.h"

namespace oklog::standing {

// These keep a team from crowding out other teams, and all of them from crowding out the admins.
inline constexpr std::size_t team_alerts_max = 100;  // that name one topic
inline constexpr std::size_t team_alert_bytes_max = std::size_t{8} * 1024;
inline constexpr std::size_t team_alert_names_max = 10'000;  // of all alerts, deleted ones too

// The topics whose rules a client may see. Whoever may read all topics sees all rules.
access::topic_limit topics_of_visible_alerts(const access::principal& who);

// These documents as a team sees them; nothing if it does not. A rule that notifies others than
// listed receivers is an admin's, so its addresses, settings and template are left out.
std::optional<std::string> alert_shown_to(const access::topic_limit& team, const receivers& listed,
                                          std::string_view text);
std::optional<std::string> receiver_shown_to(const access::topic_limit& team,
                                             std::string_view text);
// Leaves only the team's alerts in `report`.
void keep_alerts_of(const access::topic_limit& team, const document::shelf& all,
                    api::standing_report& report);

// The rule as it is saved or tested for `who`: with the addresses of the receivers that it names
// and, unless `who` is an admin, with its topics in the question. Error: invalid.
result<std::string> complete_alert(const access::principal& who, const document::shelf& all,
                                   std::string_view text);

// Whether the team may put `next`, a completed rule or a deletion, in force. `rules_max` is the
// cluster's limit. Errors: invalid, conflict.
result<> check_team_change(const access::topic_limit& team, const document::shelf& all,
                           const document::title& of, const document::edition& next,
                           std::size_t rules_max);

}  // namespace oklog::standing
