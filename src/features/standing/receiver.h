// Defines the document of kind "receiver", a destination that teams may use for their alerts. Only
// admins can write these documents. This code does no I/O.
//
//   {"notify":["https://hook..."], "settings":{"token.file":"/etc/hook"}, "topics":["shop"]}
//
// A receiver without topics is available to every alert. When an alert is saved, the receiver's
// addresses and settings are copied into it, so that older nodes can run the alert.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "features/standing/alert_rule.h"
#include "oklog/access/principal.h"
#include "oklog/document/document.h"

namespace oklog::standing {

struct receiver {
  std::vector<std::string> notify;
  std::map<std::string, std::string> settings;
  access::topic_limit topics = access::topic_limit::all();
};
using receivers = std::map<std::string, receiver>;  // Keyed by name.

// Error: invalid. The addresses are validated by output/notify.h, not here.
result<receiver> parse_receiver(std::string_view text);
std::string to_json(const receiver& r);
receivers receivers_in(const document::document_set& all);

// Replaces receiver names in `rule.notify` with their addresses and adds their settings. Returns
// true if there were any names. Returns `invalid` if one receiver's setting would also apply to
// another receiver that does not have that setting.
result<bool> resolve_receivers(alert_rule& rule, const receivers& listed);

// Rejects addresses and settings that do not belong to a receiver in `listed`, except that a rule
// may add labels. The `invalid` error includes an error code.
result<> check_listed(const alert_rule& rule, const receivers& listed);

}  // namespace oklog::standing
