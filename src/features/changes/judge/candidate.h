// A finding while it is being judged.
#pragma once

#include <string>
#include <vector>

#include "features/changes/finding.h"
#include "features/changes/judge/scene.h"

namespace oklog::changes {

// When a candidate is worth showing.
enum class merit : std::uint8_t {
  faint,    // only beside trouble of the same time: it also happens on any good day
  passing,  // also if nothing else stands out
  solid,    // always
};

struct candidate {
  finding facts;
  shift change;
  const service_scene* service = nullptr;  // null if it concerns several
  merit worth = merit::solid;
  line_level gravity = line_level::none;  // its level, or the one that its words suggest
  bool is_relay = false;  // it passes on what went wrong elsewhere, as an access log does
  double slowing = 1;     // by which factor its typical duration grew
  std::string words;      // what most of its lines say

  double excess() const { return change.lines - change.expected; }
  // Rather than just other lines than usual.
  bool is_trouble() const {
    return gravity >= line_level::warn || facts.kind == finding_kind::silent ||
           facts.kind == finding_kind::slower;
  }
  void demote(merit to) { worth = std::min(worth, to); }

  // Each of these narrows its lines.
  void choose_value(const field_counts& value);
  void choose_shape(const shape_counts& shape, const std::string& further_ids = {});
  void choose_errors();
};

candidate make_candidate(finding_kind kind, const scene& all, const service_scene* service,
                         const shift& change, const span_sums& lines);

line_level gravity_of(const shape_counts& shape);
// Whether they may have begun together. Sparse lines show their beginning late.
bool begin_together(const candidate& a, const candidate& b);
// It is over, and took a few minutes at most.
bool is_brief(const shift& change, const span_sums& lines, const scene& all);

// All lines in these spans; of all services if it is null.
line_choice choice_of(const scene& all, const service_scene* service, stretch spans);
std::string condition_of(const field_counts& value);
probe probe_of(const line_choice& choice);

}  // namespace oklog::changes
