// Turns counts into ranked findings in several steps, between which the caller runs probes. No I/O.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "features/changes/counts/tables.h"
#include "features/changes/report.h"

namespace oklog::changes {

struct candidates {
  std::vector<probe> wanted;
  // If true, the probes look for stack traces, and their results go to narrow_candidates().
  bool is_preliminary = false;
  struct notes;
  std::shared_ptr<notes> kept;  // Holds pointers into the overview.
};

// `earlier` covers the same time on an earlier day. If null, the baseline is the preceding period.
candidates find_candidates(const overview& now, const overview* earlier);
// REQUIRES: `found.is_preliminary`. The result may be preliminary again, up to a few times.
candidates narrow_candidates(const candidates& found, std::span<const probe_counts> seen);
// `seen` holds the results of the probes in `found.wanted`. If a result is missing, the overview's
// counts are used. Fills in the whole report except for its coverage and statistics.
report judge(const overview& now, const overview* earlier, const candidates& found,
             std::span<const probe_counts> seen);

}  // namespace oklog::changes
