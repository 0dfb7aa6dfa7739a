// Assigns new timestamps to a file's lines that predate the retention cutoff. To keep the file in
// order, they get the timestamp of its first unexpired line, clamped to the sink's date_limits.
#pragma once

#include <cstdint>
#include <string>

#include "input/file/file_reader.h"
#include "oklog/env/env.h"

namespace oklog::input {

// Each file has one instance. Its state is not saved, so the search for the first unexpired line is
// repeated after a restart.
class file_old_lines {
 public:
  // Replaces expired timestamps in `reading`, which is the result of `order`, and reports how
  // many changed. `topic` is as in `origin`. The caller must await the result immediately.
  env::awaitable<void> redate(const env::environment& env, sink& to, std::string topic,
                              const read_order& order, file_reading& reading);

 private:
  // Returns the number of lines whose timestamp was changed.
  std::uint64_t apply(const date_limits& limits, file_reading& reading);

  std::uint64_t date_ = 0;  // The timestamp for the next expired line, or 0 if not yet known.
};

}  // namespace oklog::input
