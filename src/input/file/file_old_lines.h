// Dates the lines of a followed file that are older than the stores keep. They get the date of the
// file's first line that is kept, so that the file stays in order, within the sink's date_limits.
#pragma once

#include <cstdint>
#include <string>

#include "input/file/file_reader.h"
#include "oklog/env/env.h"

namespace oklog::input {

// One for each file. It is not saved: after a restart the first kept line is looked for again.
class file_old_lines {
 public:
  // Changes the dates in `reading`, the outcome of `order`, and logs how many they were. `topic` as
  // in origin. Await it at once.
  env::awaitable<void> redate(const env::environment& env, sink& to, std::string topic,
                              const read_order& order, file_reading& reading);

 private:
  // Returns how many lines got another date.
  std::uint64_t apply(const date_limits& limits, file_reading& reading);
  void log(const env::environment& env, const std::string& file);

  std::uint64_t date_ = 0;      // for the next old line; 0: it has to be looked for
  std::uint64_t unlogged_ = 0;  // lines
  boot_time log_again_{};
};

}  // namespace oklog::input
