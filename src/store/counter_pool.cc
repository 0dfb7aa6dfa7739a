#include "store/counter_pool.h"

#include <utility>

namespace oklog {

counter_pool::lease counter_pool::borrow() {
  if (idle_.empty()) return {std::make_unique<column_counter>(total_)};
  lease next = std::move(idle_.back());
  idle_.pop_back();
  return next;
}

void counter_pool::give_back(lease used) {
  constexpr unsigned pieces_max = 64;
  constexpr std::size_t bytes_max = std::size_t{8} * 1024 * 1024;
  column_counter& counter = *used.counter;
  if (++used.pieces < pieces_max && counter.bytes() < bytes_max && !counter.counts().full()) {
    idle_.push_back(std::move(used));
  } else {
    std::move(counter).add_to(total_);
  }
}

void counter_pool::flush() {
  for (lease& one : std::exchange(idle_, {})) std::move(*one.counter).add_to(total_);
}

}  // namespace oklog
