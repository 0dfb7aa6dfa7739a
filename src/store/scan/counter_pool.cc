#include "store/scan/counter_pool.h"

#include <utility>

#include "oklog/query/table_memory.h"

namespace oklog {

counter_pool::~counter_pool() {
  if (charged_ > 0) total_.question().memory->recharge(charged_, 0);
}

bool counter_pool::recharge(lease& one, std::size_t bytes) {
  table_memory* const memory = total_.question().memory.get();
  if (memory == nullptr || total_.charges_itself()) return true;
  const std::size_t before = charged_;
  charged_ += bytes - std::exchange(one.charged, bytes);
  return memory->recharge(before, charged_);
}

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
  used.bytes = counter.bytes();
  const bool small = used.bytes < bytes_max && recharge(used, 2 * used.bytes);
  if (++used.pieces < pieces_max && small && !counter.counts().full()) {
    idle_.push_back(std::move(used));
  } else {
    (void)recharge(used, 0);
    std::move(counter).add_to(total_);
  }
}

void counter_pool::flush() {
  for (lease& one : std::exchange(idle_, {})) {
    (void)recharge(one, 0);
    std::move(*one.counter).add_to(total_);
  }
}

}  // namespace oklog
