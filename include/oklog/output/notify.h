// Sends notifications that an alert is firing or resolved. The receiver can be a webhook (which
// most chat services offer), PagerDuty, Microsoft Teams, Alertmanager or e-mail. Loop thread only.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "oklog/output/output.h"

namespace oklog::output {

struct notice {
  std::string rule;       // The name of the rule.
  bool fires = true;      // False if the alert is resolved.
  std::string problem;    // Empty, "unjudged" or "excess" (see features/standing/alert_state.h).
  std::string field;      // The field that the rule groups by, if any.
  std::string value;      // The value of `field` for this alert.
  std::string condition;  // For example, "more than 3 in 5m".
  // If true, `count` and `lines` describe new patterns. Such an alert is never sent as resolved.
  bool of_shapes = false;
  std::uint64_t count = 0;
  std::vector<std::string> lines;    // A few of the matching lines, shortened.
  std::vector<std::string> missing;  // For "unjudged", the nodes that did not respond.
  wall_time since;
  wall_time until;    // Set only if the alert is resolved.
  std::string link;   // A link to the matching lines in a node's web UI.
  std::string entry;  // The entry of the rule's list that matched, if there is a list.
  std::string id;     // The message ID, which stays the same on a retry.
  // Changes in the logs around the time of the alert. Each entry may have several lines.
  std::vector<std::string> changes;
  bool replaced = false;  // True if the alert ended only because its rule was replaced.
  bool test = false;      // True if `oklog alert test` sent this notice.
  bool reminder = false;  // True if the receiver was already notified of this alert.
  // The values that the newest matching line has for the fields from template_fields().
  std::map<std::string, std::string> fields;
  // Explains why the alert was resolved although its condition may still hold. Usually empty.
  std::string reason = {};
  // The versions of `lines` that people read, by index. If a quote is missing or empty, the line
  // itself is shown. A `match_mark` in a quote precedes the text that shortening must keep.
  std::vector<std::string> quotes = {};
};
inline constexpr char match_mark = '\0';

// Returns the names of the fields that a template uses as {{field.NAME}}.
std::vector<std::string> template_fields(const std::string& body_template);

// headline() returns one sentence. full_text() adds the lines and the link, for chat messages.
std::string headline(const notice& n);
std::string full_text(const notice& n);

class notifier {
 public:
  virtual ~notifier() = default;
  // Sends at most at_once() notices, and returns the receiver's response if it accepts all of them.
  // Fails with the same errors as output::give().
  virtual env::awaitable<result<std::string>> send(std::vector<notice> all) = 0;
  virtual std::size_t at_once() const = 0;
  // Returns true if the receiver resolves any alert that is not resent regularly.
  virtual bool needs_repeats() const = 0;
  // Closes connections so that thousands of rules do not each hold one open. send() reconnects.
  virtual void close_connections() = 0;
};

// Opens one of a rule's receivers and passes it only the settings that it uses. notify.cc lists the
// address formats. `body_template` replaces a webhook's default body (notify_template.h).
result<std::unique_ptr<notifier>> open_notifier(env::environment env, const std::string& address,
                                                const settings& how,
                                                const std::string& body_template);
// Validates a rule's receivers without opening them, because another node may run the rule. Fails
// with `invalid`.
result<> check_notifiers(const std::vector<std::string>& addresses, const settings& how,
                         const std::string& body_template);
// Returns true if the receiver at `address` uses the setting `name`.
bool uses_setting(const std::string& address, const std::string& name);
// Describes a requested feature that version 0.4.0 does not support, or returns an empty string.
std::string newer_receiver_feature(const std::vector<std::string>& addresses, const settings& how,
                                   const std::string& body_template);

}  // namespace oklog::output
