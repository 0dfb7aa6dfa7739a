// From counts to ranked findings, in two steps with a look at some lines between them. Pure.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "features/changes/counts/tables.h"
#include "features/changes/report.h"

namespace oklog::changes {

struct candidates {
  std::vector<probe> wanted;
  struct notes;
  std::shared_ptr<const notes> kept;  // they point into the overview
};

// `earlier` has the same time of another day, or is null to compare with the time before.
candidates find_candidates(const overview& now, const overview* earlier);
// `seen` answers `found.wanted`; where it does not, figures stay those of the overview. Fills all
// of the report but its coverage and statistics.
report judge(const overview& now, const overview* earlier, const candidates& found,
             std::span<const probe_counts> seen);

}  // namespace oklog::changes
