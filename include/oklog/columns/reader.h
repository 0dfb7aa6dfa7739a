// Reads the columns of one block at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/columns/text_span.h"

namespace oklog::columns {

// For one thread at a time; keeps its buffers. It trusts nothing that it reads. Errors: corruption;
// invalid for a newer version.
class reader {
 public:
  reader();
  ~reader();

  // `frames`: all that follows a block's header frame. Borrowed until the next open().
  result<> open(std::string_view frames);

  // All that follows requires a successful open().
  std::uint32_t lines() const;
  std::uint32_t raw_bytes() const;
  // The version of the rules by which fields were read.
  std::uint32_t rules() const;

  // Replaces `out` by the whole text, and `ids` by where the ids are in it, ascending.
  result<> text(std::string& out, std::vector<text_span>* ids = nullptr);

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::columns
