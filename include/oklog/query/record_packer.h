// Turns records into the bytes of an answer: lines (record_writer.h) or another format. Each thread
// of a search has its own.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "oklog/record/record.h"

namespace oklog {

class record_packer {
 public:
  virtual ~record_packer() = default;

  // Appends a record to `out`, or buffers it to append it later with others. Returns the size of
  // `out` plus what is buffered.
  virtual std::size_t pack(std::string& out, const record_view& r) = 0;
  // Appends what is buffered.
  virtual void finish(std::string&) {}

  // Whether it takes encoded blocks as they are (segment/block.h), with their labels.
  virtual bool takes_blocks() const { return false; }
  // REQUIRES: takes_blocks(), and nothing is buffered.
  virtual void pack_block(std::string&, std::string_view) {}
};

using packer_maker = std::function<std::unique_ptr<record_packer>()>;

}  // namespace oklog
