// Numbers different integers from 0 up, in the order in which they first appear.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace oklog {

class key_numbers {
 public:
  // Forgets all keys, and makes room for that many.
  void reset(std::size_t keys_max) {
    keys_.clear();
    slots_.assign(std::bit_ceil(2 * keys_max + 2), 0);
    shift_ = 64 - std::countr_zero(slots_.size());
  }

  // A new key gets the number of keys before it. REQUIRES: there is room for it.
  std::uint32_t add(std::uint64_t key) {
    std::size_t at = key * 0x9e3779b97f4a7c15 >> shift_;
    for (; slots_[at] != 0; at = (at + 1) & (slots_.size() - 1)) {
      if (keys_[slots_[at] - 1] == key) return slots_[at] - 1;
    }
    keys_.push_back(key);
    slots_[at] = static_cast<std::uint32_t>(keys_.size());
    return slots_[at] - 1;
  }

 private:
  std::vector<std::uint64_t> keys_;
  std::vector<std::uint32_t> slots_;  // a key's number + 1; 0: free
  int shift_ = 0;
};

}  // namespace oklog
