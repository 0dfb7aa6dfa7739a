// Handles the keys of an alert's document that version 0.4.0 does not support: "repeat", "mutes"
// and "paused_until". This code does no I/O.
//
//   {..., "repeat":"4h", "paused":true, "paused_until":"2026-12-30T22:00:00Z",
//    "mutes":[{"only":"web1", "until":"2026-12-30T22:00:00Z", "who":"ana"}]}
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "features/standing/standing_api.h"
#include "oklog/base/json_fields.h"

namespace oklog::standing {

inline constexpr duration mute_or_pause_max = std::chrono::hours(24 * 90);

inline constexpr json_struct alert_mute_json([](auto& f, auto& m) {
  f.optional("only", m.only);
  f("until", m.until);
  f.optional("who", m.who);
});

// Returns the document to save when `author` replaces `before` (empty for a new rule) with `text`.
// Older clients omit "repeat" and "mutes", so these keep their values unless they are set to null.
// An end time may be given as a duration from `now`. Expired mutes are removed, and new mutes get
// the author's name. Error: invalid.
result<std::string> complete_controls(std::string_view text, std::string_view before,
                                      const std::string& author, wall_time now);

// Returns true if a node without cluster::alert_controls_format would mishandle the document.
bool needs_controls(std::string_view text);

// Returns the time at which a paused rule resumes automatically, if one is set.
std::optional<wall_time> pause_end(std::string_view text);
// Returns the document with its pause removed if the pause has ended by `now`.
std::optional<std::string> resumed_if_due(std::string_view text, wall_time now);

// Adds the pause and the current mutes of an alert's document to its status.
void describe_controls(const document::document_set& all, wall_time now,
                       api::standing_status& status);

}  // namespace oklog::standing
