// Restores a backup into an empty data directory. This blocks.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "features/backup/manifest.h"
#include "oklog/env/env.h"

namespace oklog::backup {

struct restore_options {
  std::string backup;
  std::string target;
  std::string erasures;  // Optional path of a directory with erasures newer than the backup.
  bool allow_partial = false;
  std::function<void(std::uint64_t done_bytes, std::uint64_t total_bytes)> on_progress;
};

struct restore_outcome {
  manifest contents;
  ulid cluster;
  std::uint64_t bytes = 0;
  std::size_t newer_erasures = 0;    // Erasures added or changed since the backup.
  std::vector<std::string> damaged;  // Damaged files that -allow-partial accepted.
  std::string manifest_damage;       // See contents.
  bool rebuilt = false;
  gap_list gaps;  // The time ranges in which the restored cluster may lack lines.
};

// Describes what a restored cluster lacks without this file of the backup.
std::string loss_of_file(const std::string& path);

// A node cannot start from the target directory until this function has succeeded. After a failure,
// calling it again resumes the restore.
result<restore_outcome> fill_directory(env::environment env, const restore_options& options);

}  // namespace oklog::backup
