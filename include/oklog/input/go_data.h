// Imports data directories of the original OK Log (written in Go), preserving timestamps. Its
// segments are text files, optionally compressed with gzip or zstd. Each line is one record of the
// form "ULID text", or "ULID topic text" in versions that have topics.
//
// A record's new ID is derived from its old ID, so a record is stored only once even if it is
// imported twice or from several stores.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/input/input.h"

namespace oklog::input {

struct go_data_options {
  std::vector<std::string> files;  // The paths that find_go_data() returned.
  std::string topic = {};          // If empty, the ingester's default topic is used.
  bool has_topics = false;         // If true, the first word of each record is its topic.
};

// Returns the segments below a directory, sorted by name. May block. Fails with `not_found` if
// there are none, `busy` if the original OK Log is still using the directory, or `invalid` if the
// directory is already in the current format.
result<std::vector<std::string>> find_go_data(env::filesystem& fs, const std::string& directory);

class go_data_input : public input {
 public:
  // Returns a summary of how many records were imported or skipped. Call this after run() ends.
  virtual std::string outcome() const = 0;
  // Fails if a line could not be read, unless it is only an ID that a crash cut off.
  virtual result<> check_complete() const = 0;
};
std::unique_ptr<go_data_input> make_go_data_input(env::environment env, go_data_options options);

}  // namespace oklog::input
