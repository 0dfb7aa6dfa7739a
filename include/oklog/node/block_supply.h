// Where a scan gets blocks that are on no disk of this machine. Loop thread only.
#pragma once

#include <cstdint>
#include <vector>

#include "oklog/env/scheduler.h"
#include "oklog/segment/block_ref.h"

namespace oklog::node {

class block_supply {
 public:
  virtual ~block_supply() = default;
  // How many bytes of blocks the next fetch() should ask for.
  virtual std::uint64_t batch_bytes() const = 0;
  // Replaces each block by one that can be read without waiting. One that cannot be fetched is left
  // with 0 records, and the supply reports the gap.
  virtual env::awaitable<void> fetch(std::vector<block_ref*> blocks) = 0;
};

}  // namespace oklog::node
