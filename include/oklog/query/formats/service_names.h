// Relates log files and systemd units to the names that people use for their programs (rule K58).
// These functions do no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace oklog {

class log_format;

// Returns the program that a file's format, directory or undated name suggests, or "" if they
// suggest none. `format` may be null.
std::string service_of_file(std::string_view path, const log_format* format);

// Returns the names that the files of a unit's program may have as their service. `unit` is the
// unit's name without its instance and its type, such as "redis-server".
std::vector<std::string> file_services_of_unit(std::string_view unit);

}  // namespace oklog
