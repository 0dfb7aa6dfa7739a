// Findings in English. They say what happened and when, never why. Pure.
#pragma once

#include <string>
#include <vector>

#include "features/changes/report.h"

namespace oklog::changes {

// "a new error", "slower for customer=acme"
std::string title_text(const finding& f);
// "version=2.14.0 first appeared"
std::string title_text(const earlier_event& e);
// "58 lines, usually none"
std::string figures_text(const finding& f);
// What limits the judgement, apart from its coverage.
std::vector<std::string> report_notes(const report& r);

}  // namespace oklog::changes
