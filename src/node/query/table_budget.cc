#include "node/query/table_budget.h"

#include <utility>

namespace oklog::node {
namespace {

constexpr duration table_start_wait = std::chrono::seconds(5);

// Charges twice the size, to cover spare vector capacity and the copy used to format the result.
std::size_t bytes_to_charge(const time_histogram& counts) {
  if (counts.charges_itself()) return 0;
  const std::size_t spans = counts.by_topic().size() * counts.axis().buckets;
  return 2 * (counts.bytes() + spans * sizeof(std::uint64_t));
}

}  // namespace

bool table_charge::set(const time_histogram& counts, const time_histogram* pending) {
  if (!memory_) return true;
  const std::size_t bytes =
      kept_ + bytes_to_charge(counts) + (pending != nullptr ? bytes_to_charge(*pending) : 0);
  return memory_->recharge(std::exchange(charged_, bytes), bytes);
}

bool table_charge::reserve() {
  if (!memory_) return true;
  return memory_->recharge(std::exchange(charged_, table_start_bytes), table_start_bytes);
}

void table_charge::clear() {
  kept_ = 0;
  if (memory_) memory_->recharge(std::exchange(charged_, 0), 0);
}

count_question query_reservation::charged(count_question asked) const {
  asked.memory = all_.memory_;
  return asked;
}

env::awaitable<bool> query_reservation::start() {
  if (start_.try_take()) co_return true;
  auto waiting = start_.wait();
  const result<> waited = co_await env::with_timeout(all_.loop_, table_start_wait,
                                                     "waiting for memory", std::move(waiting));
  co_return waited.has_value();
}

bool query_reservation::fits(const time_histogram& counts, const time_histogram* pending) {
  const bool room = charge_.set(counts, pending) || beyond_.try_take();
  if (room) start_.give_back();
  return room;
}

env::awaitable<result<>> query_reservation::wait() {
  charge_.clear();
  start_.give_back();
  auto waiting = beyond_.wait();
  result<> waited =
      co_await env::with_timeout(all_.loop_, table_room_wait, "memory", std::move(waiting));
  if (waited || waited.error().code != errc::timeout) co_return waited;
  co_return fail(errc::busy,
                 "other queries are using all of this node's available memory. Try again later, or "
                 "use a shorter time range or fewer groups");
}

}  // namespace oklog::node
