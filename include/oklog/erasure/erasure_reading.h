// By which rules the question of an erasure reads lines (rule E19). Pure.
#pragma once

#include "oklog/erasure/erasure.h"

namespace oklog {

// Adds the mark of this version's rules, unless all versions take the same lines for the question.
parameters with_reading_mark(parameters question);
parameters without_reading_mark(parameters question);
bool has_reading_mark(const parameters& question);

// Whether the question means here what it meant for its preview.
bool reads_as_previewed(const parameters& question);
// Whether it would take further lines, but must not, because its question may now mean more.
bool is_stopped_by_reading(const erasure& e);

}  // namespace oklog
