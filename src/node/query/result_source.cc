#include "node/query/result_source.h"

#include "node/coverage/clock_doubt.h"
#include "oklog/base/invariant.h"

namespace oklog::node {

std::size_t source_set::open_sources() const {
  const auto is_open = [](const auto& s) { return s->state() != source_state::closed; };
  return static_cast<std::size_t>(std::ranges::count_if(all, is_open));
}

result_source::result_source(source_set& set, source_target to, api::part_ask ask,
                             source_state first, bool must_filter)
    : target(std::move(to)),
      set_(set),
      ask_(std::move(ask)),
      state_(first),
      must_filter_(must_filter),
      busy_since_(set.env.clock.boot()),
      reading_(set.env.loop) {
  reading_.spawn(run());
}

void result_source::release() {
  INVARIANT(is_deferred(), "L13: only a deferred request is released");
  if (state_ == source_state::estimating) state_ = source_state::connecting;
  if (state_ == source_state::deferred) state_ = source_state::streaming;
  set_.room.notify();
}

// The bytes of an incomplete frame also show that the node is alive.
bool result_source::check_stall() {
  if (!stall_ || !is_reading()) return false;
  stall_->check(responses_ + (response_ ? response_->heard() : 0));
  return stall_->stalled();
}

void result_source::feed(answer_merge& merge, std::size_t number) {
  INVARIANT(state_ != source_state::failed,
            "K19: a source's failure is handled before the merge continues");
  if (must_filter_ || got_.terms.must_filter) merge.check(number);
  for (auto& item : buffer_) std::visit([&](auto& v) { merge.add(number, std::move(v)); }, item);
  buffer_.clear();
  bytes_in_merge_ += std::exchange(buffered_bytes_, 0);
  if (state_ == source_state::finished) state_ = source_state::closed;
  if (state_ == source_state::closed) merge.end(number);
}

void result_source::reject(error why) {
  state_ = source_state::failed;
  got_.failure = std::move(why);
  stop();
}

void result_source::close() {
  state_ = source_state::closed;
  buffer_.clear();
  buffered_bytes_ = bytes_in_merge_ = 0;
  stop();
}

env::awaitable<void> result_source::run() {
  auto reading = target.own ? read_own() : read_remote();
  const result<> read = co_await std::move(reading);
  response_.reset();
  got_.busy += set_.env.clock.boot() - busy_since_;
  if (read) set_.tally.said(target.half, target.member, got_.summary.covered);
  if (is_reading() && !reading_.stopping()) {
    state_ = read ? source_state::finished : source_state::failed;
    REACHED_IF(!read && got_.sent_blocks, "a node failed after it had sent part of a result");
    if (!read) got_.failure = read.error();
  }
  set_.note_news();
}

void result_source::note_response() {
  got_.responded = true;
  got_.estimate = got_.summary.stats;
  if (!target.own) set_.answered.insert(target.member);
  if (state_ == source_state::estimating) state_ = source_state::deferred;
  if (state_ == source_state::connecting) state_ = source_state::streaming;
  set_.note_news();
}

env::awaitable<result<>> result_source::read_own() {
  got_.summary.stats = co_await target.own->estimate(ask_);
  // Report an ingester's gaps now, because a limit may end the query before this source ends.
  if (target.half == api::half::ingest) {
    set_.tally.said(target.half, target.member, target.own->covered());
  }
  if (ask_.hashes) got_.queued = co_await target.own->queued(ask_.q);
  note_response();
  CO_TRY(co_await until_wanted());
  position_noted_ = set_.env.clock.boot();
  CO_TRY_LET(got_.summary, co_await target.own->give(ask_, *this));
  co_return result<>{};
}

env::awaitable<result<>> result_source::read_remote() {
  ask_.estimate_only = is_deferred();
  CO_TRY(co_await open_response());
  if (std::exchange(ask_.estimate_only, false)) {
    note_response();
    CO_TRY(co_await until_wanted());
    CO_TRY(co_await open_response());
  }
  if (is_deferred())
    release();  // The store is too old to wait, and is already sending its matches.
  got_.queued = response_->queued(got_.summary);
  note_response();
  while (true) {
    CO_TRY(co_await until_wanted());
    stall_.emplace();
    CO_TRY_LET(auto frame, co_await response_->next());
    stall_.reset();
    if (!frame) co_return result<>{};
    if (frame->kind == api::part_kind::end) {
      CO_TRY_LET(answer_summary all, parse_summary(frame->bytes));
      all.erased = std::move(got_.summary.erased);
      got_.summary = std::move(all);
    } else if (frame->kind == api::part_kind::unread) {
      CO_TRY_LET(auto part, api::parse_unread(frame->bytes));
      CO_TRY(co_await unread(std::move(part)));
    } else if (frame->kind == api::part_kind::sums) {
      CO_TRY(co_await put_sums(std::move(frame->bytes)));
    } else if (frame->kind == api::part_kind::block) {
      got_.sent_blocks = true;
      if (ask_.q.limit != no_limit) records_ += api::records_in_block(frame->bytes);
      const std::size_t bytes = frame->bytes.size();
      add(std::move(frame->bytes), bytes);
    } else if (const auto reached = api::parse_reached(frame->bytes)) {
      add(*reached, 0);
    }
  }
}

env::awaitable<result<>> result_source::open_response() {
  stall_.emplace();
  auto opening = connect();
  const result<> opened =
      co_await env::with_timeout(set_.env.loop, part_open_wait, "no response", std::move(opening));
  stall_.reset();
  co_return opened;
}

env::awaitable<result<>> result_source::connect() {
  CO_TRY(co_await read_first_frame());
  ask_.estimate_only = ask_.estimate_only && response_->is_estimate();
  // Read an estimate to its end, so that the connection can be used again.
  while (ask_.estimate_only) {
    CO_TRY_LET(const auto frame, co_await response_->next());
    if (!frame) co_return result<>{};
  }
  const std::string erased = erased_mark(ask_.q.erased, ask_.q.from, ask_.q.to);
  CO_TRY_LET(got_.terms, api::negotiate(ask_, got_.summary, response_->knows_table(), erased));
  if (!got_.terms.retry) co_return result<>{};
  ask_ = *std::exchange(got_.terms.retry, std::nullopt);
  co_return co_await read_first_frame();
}

env::awaitable<result<>> result_source::read_first_frame() {
  response_.reset();
  CO_TRY_LET(auto begun, co_await api::ask_part(set_.peers, target.address, target.half, ask_));
  ++responses_;
  response_.emplace(std::move(begun));
  CO_TRY_LET(const auto first, co_await response_->next());
  if (!first)
    co_return fail(errc::corruption, "its response is invalid because the beginning is missing");
  CO_TRY_LET(got_.summary, parse_summary(first->bytes));
  if (target.half != api::half::ingest) co_return result<>{};
  set_.tally.said(target.half, target.member, got_.summary.covered);
  if (got_.summary.now_ms == 0) co_return result<>{};
  const std::int64_t now = std::max<std::int64_t>(unix_ms(set_.env.clock.now()), 0);
  const std::string why = clock_doubt(set_.q, static_cast<std::uint64_t>(now), got_.summary.now_ms);
  REACHED_IF(!why.empty(), "a query found that an ingester's clock differs");
  if (!why.empty()) set_.tally.doubt(gap_kind::clock_skew, target.who + ": " + why);
  co_return result<>{};
}

// Waits while the source is deferred or its buffer is full, which also pauses the sender.
env::awaitable<result<>> result_source::until_wanted() {
  got_.busy += set_.env.clock.boot() - busy_since_;
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    busy_since_ = set_.env.clock.boot();
    if (stopped) co_return fail(errc::cancelled, "the query has ended");
    const std::size_t share = buffer_share(set_.memory, set_.open_sources());
    const bool has_room = buffered_bytes_ + bytes_in_merge_ < share || owes_only_summary();
    if (has_room && !is_deferred()) co_return result<>{};
    co_await set_.room.wait();
  }
}

void result_source::add(std::variant<std::string, batch, ulid> item, std::size_t bytes) {
  INVARIANT(got_.responded && !is_deferred(), "L13: a deferred request delivers no lines");
  buffer_.push_back(std::move(item));
  buffered_bytes_ += bytes;
  set_.note_news();
}

env::awaitable<result<>> result_source::put(batch records) {
  CO_TRY(co_await until_wanted());
  records_ += records.records();
  const std::size_t bytes = records.bytes();
  add(std::move(records), bytes);
  co_return result<>{};
}

env::awaitable<result<>> result_source::unread(api::unread_part part) {
  unread_.push_back(std::move(part));
  ++got_.unread_parts;
  set_.note_news();
  co_return result<>{};
}

// Sums remain valid even if the source fails later, because its replacement starts after them.
env::awaitable<result<>> result_source::put_sums(std::string packed) {
  if (!ask_.hashes || !owes_sums() || got_.sent_blocks || got_.unread_parts > 0) {
    co_return fail(errc::corruption,
                   "its response is invalid because it contains totals that were not requested");
  }
  time_histogram counts = set_.counts->fresh();
  const auto unpack = [&] { return counts.add_packed(packed); };
  CO_TRY(co_await env::offload(set_.env.loop, unpack));
  if (!is_reading()) co_return fail(errc::cancelled, "it was replaced by another source");
  set_.sums.push_back(std::move(counts));
  got_.summed = ulid::lowest(ask_.sums->before_ms);
  add(*got_.summed, 0);
  co_return result<>{};
}

// This node reports its position only as often as another node would.
void result_source::note_reached(const ulid& id) {
  const boot_time now = set_.env.clock.boot();
  if (now - position_noted_ < api::part_alive_every) return;
  position_noted_ = now;
  add(id, 0);
}

}  // namespace oklog::node
