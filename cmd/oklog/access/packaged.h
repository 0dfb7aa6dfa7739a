// Files below /etc/oklog, which the Debian package's node reads as the user oklog.
#pragma once

#include <string>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::cmd {

// What root must type to let that node read a secret.
inline constexpr const char* how_to_give = "chown root:oklog FILE; chmod 640 FILE";

// If we run as root, gives those of `paths` that are below /etc/oklog to root:oklog and closes them
// to everybody else. Returns the paths that it changed.
result<std::vector<std::string>> give_to_service(const std::vector<std::string>& paths);

}  // namespace oklog::cmd
