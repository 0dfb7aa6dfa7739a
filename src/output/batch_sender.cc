#include "oklog/output/batch_sender.h"

#include <algorithm>
#include <utility>

#include "oklog/base/backoff.h"

namespace oklog::output {
namespace {

constexpr duration try_again_min = std::chrono::milliseconds(200);
constexpr duration try_again_max = std::chrono::seconds(30);
constexpr unsigned lanes_max = 16;
// After this much idle time, the sender calls the output's finish() to finalize a compressed file.
constexpr duration complete_after = std::chrono::seconds(30);
constexpr duration complete_wait = std::chrono::minutes(1);
constexpr duration complete_at_end = std::chrono::seconds(3);

// Batches of at least this size are reused, because allocating one costs as much as copying it.
constexpr std::size_t spare_bytes_min = std::size_t{1} << 20;

// Smaller requests grow again after this long, even if the destination is still slow.
constexpr duration grow_after = std::chrono::minutes(10);

// Returns the records from index `begin` up to, but not including, index `end`.
batch part_of_batch(const batch& records, std::uint32_t begin, std::uint32_t end) {
  batch part;
  std::uint32_t index = 0;
  records.for_each([&](const record_view& r) {
    if (index >= begin && index < end) part.add(r);
    ++index;
  });
  return part;
}

// Returns the batch's size in memory.
std::size_t weight(const batch& b) {
  return b.bytes() + b.runs().size() * sizeof(id_run);
}

}  // namespace

batch_sender::batch_sender(env::environment env, output& to, batch_sender_hooks hooks)
    : env_(env),
      to_(to),
      hooks_(std::move(hooks)),
      terms_(to.wants()),
      news_(env.loop),
      stopped_(env.loop),
      lanes_(env.loop) {
  terms_.at_once = std::clamp(terms_.at_once, 1U, lanes_max);
  terms_.records_max = std::max(terms_.records_max, 1U);
}

env::awaitable<void> batch_sender::run() {
  while (!stopping_) {
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
    start_sending();
    if (idle() && rest_max() == duration{}) {
      co_await complete(complete_wait);
    } else {
      (void)co_await news_.wait_for(rest_max());
    }
  }
  co_await shut_down();
  ended_ = true;
  news_.notify();
}

void batch_sender::stop(duration patience) {
  stopping_ = true;
  end_by_ = env_.clock.boot() + patience;
  stopped_.notify();
  news_.notify();
}

env::awaitable<void> batch_sender::shut_down() {
  stopping_ = true;
  while (busy_ > 0 && env_.clock.boot() < end_by_) {
    (void)co_await news_.wait_for(end_by_ - env_.clock.boot());
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) break;
  }
  lanes_.stop();
  co_await lanes_.join();
  if (begun_) co_await complete(complete_at_end);
}

bool batch_sender::idle() const {
  return open_.empty() && sealed_.empty() && in_flight_.empty();
}

// Returns how long run() may sleep if nothing wakes it.
duration batch_sender::rest_max() const {
  const boot_time now = env_.clock.boot();
  const bool lane_free = busy_ < terms_.at_once;
  if (!open_.empty() && lane_free) {
    return std::max(duration{}, opened_ + terms_.wait_max - now);
  }
  if (idle() && completion_wanted_) return {};
  if (idle() && begun_) return std::max(duration{}, last_taken_ + complete_after - now);
  return std::chrono::hours(1);
}

env::awaitable<void> batch_sender::complete(duration limit) {
  begun_ = false;
  spare_ = batch();
  const boot_time attempted = env_.clock.boot();
  auto done = co_await env::with_timeout(env_.loop, limit, "completing the output", to_.finish());
  if (!done) note_failure(done.error(), attempted);
  completed_ = std::move(done);
  completion_wanted_ = false;
  news_.notify();
}

env::awaitable<result<>> batch_sender::finish() {
  if (!open_.empty()) seal();  // No more records will arrive to fill the batch.
  news_.notify();
  const bool all = co_await wait_until_passed(mark());
  if (!all) co_return fail(errc::cancelled, "stopped before the destination accepted all lines");
  completion_wanted_ = true;
  news_.notify();
  while (completion_wanted_ && !ended_) {
    co_await news_.wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "stopped before the output was completed");
  }
  co_return completed_;
}

env::awaitable<bool> batch_sender::has_room(duration limit) {
  const boot_time until = env_.clock.boot() + limit;
  while (state_.waiting_bytes >= queued_bytes_max) {
    const duration left = until - env_.clock.boot();
    if (stopping_ || left <= duration{}) co_return false;
    (void)co_await news_.wait_for(left);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return false;
  }
  co_return !stopping_;
}

bool batch_sender::fits(const batch& more) const {
  return open_.bytes() + more.bytes() <= terms_.bytes_max &&
         open_.records() + more.records() <= terms_.records_max;
}

void batch_sender::add(batch records) {
  if (records.empty()) return;
  if (!open_.empty() && !fits(records)) seal();
  if (open_.empty()) opened_ = env_.clock.boot();
  const std::size_t before = weight(open_);
  if (open_.empty() && fits(records) && 2 * records.bytes() >= terms_.bytes_max) {
    open_ = std::move(records);
    state_.waiting_bytes += weight(open_);
  } else if (fits(records)) {
    open_.label(records.labels());
    records.for_each([this](const record_view& r) {
      open_.add(r.id, open_.topic_index(r.topic), r.text, r.continuation, r.added);
    });
    state_.waiting_bytes += weight(open_) - before;
  } else {
    append(records);
  }
  if (open_.bytes() >= terms_.bytes_max || open_.records() >= terms_.records_max) seal();
  news_.notify();
}

// Splits `records` over several batches. REQUIRES: no batch is open.
void batch_sender::append(const batch& records) {
  records.for_each([this](const record_view& r) {
    const bool over = open_.bytes() + r.text.size() >= terms_.bytes_max;
    if (!open_.empty() && (over || open_.records() >= terms_.records_max)) {
      state_.waiting_bytes += weight(open_);
      seal();
      opened_ = env_.clock.boot();
    }
    open_.add(r);
  });
  state_.waiting_bytes += weight(open_);
}

void batch_sender::seal() {
  sealed_.push_back(std::make_shared<numbered_batch>(numbered_batch{
      next_number_++, std::exchange(open_, std::exchange(spare_, batch())), opened_}));
}

void batch_sender::start_sending() {
  while (busy_ < terms_.at_once) {
    const bool due = !open_.empty() && env_.clock.boot() - opened_ >= terms_.wait_max;
    if (sealed_.empty() && due) seal();
    if (sealed_.empty()) return;
    const numbered_batch_ptr next = std::move(sealed_.front());
    sealed_.pop_front();
    in_flight_.emplace(next->number, next);
    ++busy_;
    lanes_.spawn(give(next));
  }
}

env::awaitable<void> batch_sender::give(numbered_batch_ptr what) {
  backoff retry(try_again_min, try_again_max);
  while (true) {
    const bool taken = co_await give_once(*what);
    if (taken || stopping_) break;
    (void)co_await stopped_.wait_for(retry.next(env_.random));
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled || stopping_) break;
  }
  // A batch that was not accepted stays in `in_flight_`, so passed() stays false for later marks.
  --busy_;
  news_.notify();
}

std::size_t batch_sender::count_erased(const ulid& min, const ulid& max) const {
  const erased_ptr list = hooks_.erased ? hooks_.erased() : nullptr;
  return list ? list->digest(min, max).count : 0;
}

std::string batch_sender::last_error() const {
  if (count_erased(failed_min_, failed_max_) == failed_erased_) return state_.last_error;
  return "the destination rejected lines that have since been erased";
}

void batch_sender::drop_erased(batch& records) {
  const erased_ptr list = hooks_.erased ? hooks_.erased() : nullptr;
  if (!list || records.empty() || !list->meets(records.min(), records.max())) return;
  batch left;
  records.for_each([&](const record_view& r) {
    if (!list->has(r)) left.add(r);
  });
  if (left.records() == records.records()) return;
  state_.waiting_bytes = state_.waiting_bytes - weight(records) + weight(left);
  records = std::move(left);
}

// Returns false if a request failed. The batch then keeps only the records that were not accepted.
env::awaitable<bool> batch_sender::give_once(numbered_batch& what) {
  for (drop_erased(what.records); !what.records.empty(); drop_erased(what.records)) {
    const std::uint32_t count = std::min(what.records.records(), part_records_);
    const bool whole = count == what.records.records();
    const batch part = whole ? batch() : part_of_batch(what.records, 0, count);
    const batch& records = whole ? what.records : part;
    begun_ = true;
    const std::size_t erased = count_erased(records.min(), records.max());
    const boot_time sent = env_.clock.boot();
    auto taken = co_await to_.give(records);
    if (!taken) {
      if (taken.error().code == errc::cancelled) co_return false;
      if (taken.error().code == errc::timeout) shrink_requests(count, env_.clock.boot() - sent);
      note_failure(taken.error(), sent);
      failed_min_ = records.min();
      failed_max_ = records.max();
      failed_erased_ = erased;
      co_return false;
    }
    if (count == part_records_) grow_requests(env_.clock.boot() - sent);
    if (!taken->empty()) co_await keep_refused(records, std::move(*taken));
    note_taken(records);
    batch rest = whole ? batch() : part_of_batch(what.records, count, what.records.records());
    state_.waiting_bytes = state_.waiting_bytes - weight(what.records) + weight(rest);
    std::swap(rest, what.records);
    if (rest.bytes() >= spare_bytes_min) {
      spare_ = std::move(rest);
      spare_.clear();
    }
    if (stopping_ && !whole) co_return false;
  }
  in_flight_.erase(what.number);
  if (idle()) state_.trouble.reset();  // There are no records left that could fail.
  co_return true;
}

// Each timeout may take a minute and repeat lines, so the size falls faster than it grows.
void batch_sender::shrink_requests(std::uint32_t records, duration waited) {
  part_records_ = std::clamp(records / 4, 1U, part_records_);
  timeout_ = waited;
  resized_ = env_.clock.boot();
}

// Doubles the size of requests if the destination is likely to accept them in time.
void batch_sender::grow_requests(duration waited) {
  if (3 * waited >= timeout_ && env_.clock.boot() - resized_ < grow_after) return;
  part_records_ = part_records_ > terms_.records_max / 2 ? ~0U : 2 * part_records_;
  resized_ = env_.clock.boot();
}

env::awaitable<void> batch_sender::keep_refused(const batch& from,
                                                std::vector<refused_record> which) {
  state_.refused += which.size();
  const std::string why = which.front().why;
  result<> kept;
  if (hooks_.keep) kept = co_await hooks_.keep(from, which);
  const auto times = refusals_.note(env_.clock.boot());
  if (times == 0) co_return;
  env_.log.warn("the destination permanently rejected some lines",
                {{"refused", state_.refused}, {"why", why}});
  if (!kept) env_.log.error("cannot save the rejected lines", {{"err", kept.error().what}});
}

void batch_sender::note_failure(const error& e, boot_time attempted) {
  ++state_.failures;
  if (!state_.trouble) state_.trouble_since = std::max(attempted, last_taken_);
  state_.trouble = e;
  state_.last_error = e.what;
  failed_min_ = failed_max_ = ulid();
  failed_erased_ = 0;
  state_.last_error_at = env_.clock.boot();
  const auto times = complaints_.note(env_.clock.boot());
  if (times == 0) return;
  env_.log.warn("cannot send lines to the destination; retrying",
                {{"err", e.what}, {"times", times}});
}

void batch_sender::note_taken(const batch& records) {
  if (state_.trouble) env_.log.info("the destination is accepting lines again");
  state_.trouble.reset();
  state_.given += records.records();
  state_.given_bytes += records.bytes();
  last_taken_ = env_.clock.boot();
  hooks_.taken(records);
}

std::uint64_t batch_sender::outstanding() const {
  if (!in_flight_.empty()) return in_flight_.begin()->first;
  return sealed_.empty() ? next_number_ : sealed_.front()->number;
}

env::awaitable<bool> batch_sender::wait_until_passed(std::uint64_t mark) {
  while (!passed(mark)) {
    if (ended_) co_return false;
    co_await news_.wait();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return passed(mark);
  }
  co_return true;
}

duration batch_sender::behind() const {
  const boot_time now = env_.clock.boot();
  if (!in_flight_.empty()) return now - in_flight_.begin()->second->since;
  if (!sealed_.empty()) return now - sealed_.front()->since;
  return open_.empty() ? duration{} : now - opened_;
}

}  // namespace oklog::output
