// Counts different values, given their 64-bit hashes. It keeps the hashes until limit() finds too
// many, and from then on estimates with HyperLogLog, whose standard error is 0.8 % here. The result
// does not depend on the order of adding and merging.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "oklog/base/bytes.h"

namespace oklog {

// Up to so many hashes take no more memory than an estimate would.
inline constexpr std::size_t distinct_few_values = 1024;

class distinct_sketch {
 public:
  void add(std::uint64_t hash);
  void add(const distinct_sketch& other);
  // For another node. unpack() REQUIRES an empty one, and returns false if the bytes are invalid.
  void pack(std::string& out) const;
  bool unpack(bytes_reader& in);
  // Changes to an estimate if it has more than `most` hashes.
  void limit(std::size_t most) {
    if (size_ > most) use_registers();
  }

  bool exact() const { return registers_.empty(); }
  std::uint64_t count() const { return exact() ? size_ : estimate(); }

  // Its memory after limit(distinct_few_values), roughly. Never shrinks.
  std::size_t bytes() const {
    return exact() ? std::min(size_, distinct_few_values) * 2 * sizeof(std::uint64_t)
                   : registers_.size();
  }

 private:
  void insert(std::uint64_t hash);
  void use_registers();
  std::uint64_t estimate() const;

  std::vector<std::uint64_t> slots_;  // a hash table, in which 0 is a free slot
  std::size_t size_ = 0;
  std::vector<std::uint8_t> registers_;
};

}  // namespace oklog
