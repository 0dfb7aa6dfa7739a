#include "features/standing/node/match_reader.h"

#include <algorithm>
#include <utility>

namespace oklog::node {
namespace {

// A response stays open this long while the output is blocked. After that, the reader closes it and
// later requests the remaining records.
constexpr duration answer_patience = std::chrono::seconds(30);

ulid after(const ulid& id) {
  return id.lo == ~0ULL ? ulid{id.hi + 1, 0} : ulid{id.hi, id.lo + 1};
}

}  // namespace

match_reader::match_reader(env::environment env, std::string node, query question,
                           transfer_progress& progress, output::batch_sender& to)
    : env_(env),
      node_(std::move(node)),
      question_(std::move(question)),
      progress_(progress),
      to_(to),
      client_(env) {}

env::awaitable<bool> match_reader::hand_on(batch records, duration patience) {
  while (true) {
    const bool open = co_await progress_.open();
    if (!open) co_return false;
    const bool room = co_await to_.has_room(patience);
    if (!room) co_return false;
    if (progress_.is_open()) break;
  }
  to_.add(progress_.accept(std::move(records)));
  co_return true;
}

env::awaitable<result<match_reader::found>> match_reader::read(std::uint64_t from_ms,
                                                               std::uint64_t to_ms) {
  next_ = ulid::lowest(from_ms);
  const ulid to = ulid::highest(to_ms);
  found all;
  while (true) {
    bool room = co_await to_.has_room(answer_patience);
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "stopped");
    if (!room) continue;
    const ulid before = next_;
    const auto ended = co_await read_answer(to, all);
    if (ended && *ended) co_return std::move(all);
    if (!ended && next_ == before) co_return ended.error();
    all.at_once = false;
    if (to < next_) co_return std::move(all);
  }
}

// Returns false if the response was abandoned because the output's queue stayed full.
env::awaitable<result<bool>> match_reader::read_answer(ulid to, found& all) {
  query q = question_;
  q.from = next_;
  q.to = to;
  CO_TRY_LET(api::records_response answer, co_await api::ask_records(client_, node_, std::move(q)));
  coverage said;
  while (true) {
    CO_TRY_LET(std::optional<api::response_chunk> piece, co_await answer.next());
    if (!piece) break;
    if (piece->said) said = std::move(piece->said->covered);
    if (!piece->records) continue;
    all.any = true;
    const ulid last = piece->records->max();
    const bool taken = co_await hand_on(std::move(*piece->records), answer_patience);
    if (!taken) co_return false;
    next_ = std::max(next_, after(last));
  }
  all.covered.add(said);
  co_return true;
}

}  // namespace oklog::node
