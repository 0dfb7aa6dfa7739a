// The segments in a directory, found without the files that describe it: those may be damaged.
#pragma once

#include <string>
#include <vector>

#include "oklog/env/fs.h"

namespace oklog::cmd {

struct segment_files {
  std::vector<std::string> paths;  // those of stores by their hours, then those of ingesters
  std::vector<std::string> troubles;
};

// Also in the directories below it, such as `quarantine`. A file counts if it has the name or the
// first bytes of a segment. Left out are the trash, and unfinished copies of other segments.
segment_files find_segment_files(env::filesystem& fs, const std::string& directory);

}  // namespace oklog::cmd
