// Reads and writes JSON state files that have a checksum (see base/state_checksum.h). All functions
// block.
#pragma once

#include "oklog/base/state_checksum.h"
#include "oklog/env/fs.h"

namespace oklog::env {

// A damaged file gets this suffix if it must be kept for an admin.
inline constexpr const char* damaged_state_suffix = ".damaged";

// Fails like read_file(), or with `corruption` if the file is damaged.
result<state_text> read_state(filesystem& fs, const std::string& path, std::uint64_t limit);
// Replaces the file atomically, like write_file().
result<> write_state(filesystem& fs, const std::string& dir, const std::string& name,
                     std::string_view object);
// Renames a damaged file durably.
result<> set_aside_state(filesystem& fs, const std::string& dir, const std::string& name);
// Returns false only if the damaged file that was set aside from `path` certainly does not exist.
bool has_damaged_state(filesystem& fs, const std::string& path);

}  // namespace oklog::env
