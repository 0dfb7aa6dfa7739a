// Remembers the node addresses that an agent has refused to use, so that it logs each of them
// although it may come across them every second.
#pragma once

#include <chrono>
#include <cstddef>
#include <set>
#include <string>

#include "oklog/base/time.h"

namespace oklog::node {

class rejected_addresses {
 public:
  // Returns true if the rejection should be logged, which it is once an hour for each address.
  bool note(const std::string& address, boot_time now) {
    if (now - since_ >= repeat_every) clear();
    if (logged_.empty()) since_ = now;
    return logged_.size() < logged_max && logged_.insert(address).second;
  }
  void clear() { logged_.clear(); }

 private:
  static constexpr duration repeat_every = std::chrono::hours(1);
  static constexpr std::size_t logged_max = 100;

  std::set<std::string> logged_;
  boot_time since_{};
};

}  // namespace oklog::node
