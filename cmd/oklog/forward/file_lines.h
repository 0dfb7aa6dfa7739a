// Presents the lines of several files as one stream, for `oklog forward FILE...`.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "cmd/oklog/query/file_set.h"
#include "oklog/env/env.h"

namespace oklog::cmd {

// Counts bytes on disk, so compressed files count with their compressed size.
struct files_progress {
  std::uint64_t total = 0;
  std::atomic<std::uint64_t> read = 0;
  // The absolute path of the file that the last read came from. Use it only between reads.
  std::string current_file;
};

// Reads the files in order, decompresses them if needed, and ends every line with a line feed.
// Errors name the file. A non-blocking read, which happens on shutdown, fails because the rest was
// not read. REQUIRES: the files are regular files, and `progress` outlives the stream.
std::unique_ptr<env::stream> make_file_lines(env::environment env, std::vector<named_file> files,
                                             files_progress& progress);

}  // namespace oklog::cmd
