// Prints the progress and the final report of `oklog backup`.
#pragma once

#include <string>

#include "features/backup/copier/backup_run.h"

namespace oklog::cmd {

// The result shows a progress bar on a terminal, and otherwise prints a line every 30 seconds.
backup::backup_progress printed_backup_progress(const env::clock& clock);

// Formats the final report. `arguments` are appended to the commands that it suggests.
std::string backup_report_text(backup::backup_run& run, const std::string& arguments);
std::string backup_report_json(backup::backup_run& run);

}  // namespace oklog::cmd
