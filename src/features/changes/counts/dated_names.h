// A service may be named after its file, and some programs begin a file with a new name every day.
// These functions let such files count as one service.
#pragma once

#include <string>
#include <string_view>

namespace oklog::changes {

// Replaces the dates in a file's name with '*', so that "/logs/app.2027-01-02.log" becomes
// "/logs/app.*.log". Any other name is returned unchanged.
std::string without_dates(std::string_view service);
// Returns a regex for the names of this file on all dates.
std::string regex_for_any_date(std::string_view service);

}  // namespace oklog::changes
