// Reads standard input, a fifo or a device. Blocking.
#pragma once

#include <memory>
#include <string>

#include "oklog/env/clock.h"
#include "oklog/grep/text_source.h"

namespace oklog::cmd {

// Wakes all threads that wait for a pipe, once nothing more is wanted.
class reading_end {
 public:
  reading_end();
  ~reading_end();
  reading_end(const reading_end&) = delete;
  reading_end& operator=(const reading_end&) = delete;

  void set();
  int descriptor() const { return fd_; }  // readable once it is set

 private:
  int fd_;
};

// An empty path is standard input. The input ends with its writer, when `end` is set (which must
// outlive it), or when nobody reads our output any more.
result<std::unique_ptr<grep::byte_input>> open_pipe(const std::string& path,
                                                    const env::clock& clock,
                                                    const reading_end& end);

}  // namespace oklog::cmd
