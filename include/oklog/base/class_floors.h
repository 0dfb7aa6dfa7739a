// Topics that are kept for different times lie in partitions of different classes. Each class has a
// floor of its own: the oldest window that is left of it (rule K12). Pure.
#pragma once

#include <cstdint>
#include <map>

namespace oklog {

// The top byte of a partition's shard. 0: topics without a rule, and all that was stored earlier.
using retention_class = std::uint8_t;

class class_floors {
 public:
  // 0 if nothing is known of that class.
  std::uint64_t of(retention_class c) const {
    const auto at = floors_.find(c);
    return at == floors_.end() ? 0 : at->second;
  }
  // A floor never goes down.
  void raise(retention_class c, std::uint64_t window) {
    if (window > of(c)) floors_[c] = window;
  }
  void raise(const class_floors& other) {
    for (const auto& [c, window] : other.floors_) raise(c, window);
  }
  const std::map<retention_class, std::uint64_t>& all() const { return floors_; }
  friend bool operator==(const class_floors&, const class_floors&) = default;

 private:
  std::map<retention_class, std::uint64_t> floors_;
};

}  // namespace oklog
