// Finds out whether data files were unreadable at startup because of their permissions, as happens
// after they were restored by root. Such files need a different remedy from a failing disk.
#pragma once

#include <cstddef>
#include <string>

#include "oklog/api/status_api.h"
#include "oklog/env/fs.h"

namespace oklog::node {

// Holds the number of files in each data directory that this process is not allowed to read.
struct denied_files {
  std::size_t in_store = 0;
  std::size_t in_queue = 0;
};

// This function blocks. It returns 0 if the directory cannot be listed.
std::size_t count_denied_files(env::filesystem& fs, const std::string& dir);

// Rewords the status's warnings about unreadable files, but keeps their codes and values.
void explain_denied_files(const denied_files& denied, api::node_status& s);

}  // namespace oklog::node
