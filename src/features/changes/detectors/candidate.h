// Defines a candidate, which is a potential finding that is still being evaluated.
#pragma once

#include <string>
#include <vector>

#include "features/changes/detectors/scene.h"
#include "features/changes/finding.h"

namespace oklog::changes {

// Determines when a candidate is shown to the user.
enum class merit : std::uint8_t {
  faint,    // Shown only alongside a simultaneous problem, because it also occurs on normal days.
  passing,  // Shown alongside a problem, or if nothing else stands out.
  solid,    // Always shown.
};

// Describes whether a candidate is an error that its service has not logged before.
enum class novelty : std::uint8_t {
  known,
  listed,  // It is listed below the findings unless it is shown for another reason.
  rare,    // It is always shown, because its service rarely has new errors.
};

struct candidate {
  finding facts;
  shift change;
  const service_scene* service = nullptr;  // Null if several services are affected.
  merit worth = merit::solid;
  line_level gravity = line_level::none;  // The log level, or the level that the text implies.
  // True if the lines only reflect a failure elsewhere, as in an access log.
  bool is_relay = false;
  novelty newness = novelty::known;
  bool is_reworded = false;  // True if a rollout seems to have replaced another message with this.
  bool is_in_trace = false;  // True if one of its lines was found inside a stack trace.
  std::vector<std::size_t> shapes;  // Set by choose_pattern(). Indexes into the service's `shapes`.
  double slowing = 1;               // The factor by which the typical duration increased.
  std::string words;                // The text and field values that most of the lines share.

  double excess() const { return change.lines - change.expected; }
  // Returns true if the candidate indicates a problem rather than just different lines.
  bool is_trouble() const {
    return gravity >= line_level::warn || facts.kind == finding_kind::silent ||
           facts.kind == finding_kind::slower;
  }
  bool is_about_all_errors() const {
    return facts.kind == finding_kind::more && shapes.empty() && facts.level == line_level::error;
  }
  void demote(merit to) { worth = std::min(worth, to); }

  // Each of these methods narrows the set of lines that the candidate covers.
  void choose_value(const field_counts& value);
  void choose_shape(const pattern_interval_counts& shape, const std::string& further_ids = {});
  void choose_pattern(const pattern_lines& pattern);
  void choose_errors();
};

candidate make_candidate(finding_kind kind, const scene& all, const service_scene* service,
                         const shift& change, const prefix_sums& lines);

line_level gravity_of(const pattern_interval_counts& shape);
// Returns true for an access log line that has no error or exception of its own.
bool is_plain_request(const pattern_interval_counts& shape);
// Returns true if both changes may have started together. Rarer lines are allowed a longer delay.
bool begin_together(const candidate& a, const candidate& b);
// Returns true if the change has ended and lasted at most a few minutes.
bool is_brief(const shift& change, const prefix_sums& lines, const scene& all);

// Returns true if a rollout reworded a message, so that another one lost about as many lines.
bool is_reworded(const service_scene& s, line_level level, const shift& rise);
// Returns true if debug lines account for most of the change, as when debug logging is turned on.
bool is_due_to_debug(const shift& change, const prefix_sums& debug, const prefix_sums& chances);

// Selects the service's lines in these time buckets, or all lines if `service` is null.
line_choice choice_of(const scene& all, const service_scene* service, index_interval spans);
std::string condition_of(const field_counts& value);
probe probe_of(const line_choice& choice);

}  // namespace oklog::changes
