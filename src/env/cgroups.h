// Reads the kernel's files about this process and its cgroups (a container or a service).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/env/fs.h"

namespace oklog::env {

// Reads a fixed amount, because kernel files report a size of 0. Returns "" if the file is missing.
std::string facts_in(filesystem& fs, const std::string& path);

// Returns the number after `word` at the start of a line. Pass "" if the file holds only a number.
std::optional<std::uint64_t> number_of(std::string_view text, std::string_view word);

// Returns the directories of the process's cgroup and of its parents, whose limits all apply.
// `groups` is the text of /proc/self/cgroup. `controller` is empty for cgroup v2.
std::vector<std::string> cgroup_directories(std::string_view groups, std::string_view controller);

}  // namespace oklog::env
