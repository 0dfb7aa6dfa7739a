#include "features/standing/node/replicated_journal.h"

#include <algorithm>
#include <utility>

#include "oklog/base/invariant.h"
#include "oklog/env/task_group.h"

namespace oklog::node {
namespace {

// The timeout for reading another store's entries. If it expires, some lines may be sent twice.
constexpr duration read_wait = std::chrono::seconds(5);
constexpr duration give_wait = std::chrono::seconds(2);

env::awaitable<void> keep_outcome(env::awaitable<result<>> op, result<>* out) {
  *out = co_await std::move(op);
}

}  // namespace

replicated_journal::replicated_journal(env::environment env, api::journal_client client,
                                       api::journal_id which, ulid self,
                                       std::shared_ptr<journal_disk> disk, peers others)
    : env_(env),
      client_(std::move(client)),
      which_(std::move(which)),
      self_(self),
      disk_(std::move(disk)),
      others_(std::move(others)),
      writer_(env.random.next() & ulid::stream_max) {}

// First copies the other stores' entries to the local disk, and then reads the journal from there.
env::awaitable<result<std::vector<std::string>>> replicated_journal::read() {
  std::vector<env::awaitable<void>> asking;
  for (journal_peer& peer : others_()) asking.push_back(ask(std::move(peer)));
  co_await env::all(env_.loop, std::move(asking));
  co_return co_await read_disk(false);
}

env::awaitable<result<std::vector<std::string>>> replicated_journal::read_disk(bool only_new) {
  const std::uint64_t peer_writes = disk_->peer_writes();
  std::set<ulid> fetched = fetched_;
  CO_TRY_LET(const std::string here, co_await disk_->known());
  CO_TRY_LET(std::vector<checkpoint_entry> pieces, co_await disk_->read());
  CO_TRY_LET(const checkpoint_id_set all, checkpoint_id_set::decode(here));
  std::vector<std::string> out;
  if (!only_new) loose_ = 0;
  for (checkpoint_entry& p : pieces) {
    const bool is_new = seen_.add(p.id) && p.id.stream() != writer_;
    if (only_new && !is_new) continue;
    if (p.holds.empty()) loose_ += p.bytes.size();
    out.push_back(std::move(p.bytes));
  }
  seen_.merge(all);
  peer_writes_ = peer_writes;
  read_ = std::move(fetched);
  co_return out;
}

env::awaitable<result<>> replicated_journal::fetch(journal_peer peer) {
  CO_TRY_LET(std::string known, co_await disk_->known());
  auto asking = client_.ask(peer.api, peer.id, which_, std::move(known));
  CO_TRY_LET(const std::string entries,
             co_await env::with_timeout(env_.loop, read_wait, "fetching the saved state",
                                        std::move(asking)));
  CO_TRY(co_await disk_->add(read_pieces(entries), true));
  fetched_.insert(peer.id);
  co_return result<>{};
}

env::awaitable<void> replicated_journal::ask(journal_peer peer) {
  const result<> taken = co_await fetch(peer);
  if (taken) co_return;
  REACHED("a job started without the journal of a store that was up");
  env_.log.warn(
      "cannot read the state of a standing query from another store",
      {{"name", which_.title.name}, {"store", format(peer.id)}, {"err", taken.error().what}});
}

std::optional<journal_peer> replicated_journal::replica() const {
  if (!replica_) return std::nullopt;
  for (journal_peer& p : others_()) {
    if (p.id == *replica_) return std::move(p);
  }
  return std::nullopt;
}

bool replicated_journal::has_replica() const {
  const std::vector<journal_peer> all = others_();
  const std::optional<journal_peer> is = replica();
  return all.empty() || (is && is->in_other_site == all.front().in_other_site);
}

env::awaitable<result<>> replicated_journal::add(std::string bytes) {
  const std::size_t size = bytes.size();
  std::vector<checkpoint_entry> one(1);
  one[0].id = piece_id(writer_, ++last_);
  one[0].bytes = std::move(bytes);
  seen_.add(one[0].id);
  std::string wire;
  put_piece(wire, one[0]);
  const std::optional<journal_peer> to = replica();
  result<> written;
  result<> given = fail(errc::unavailable, "no other store has the rest of the saved state");
  auto here = keep_outcome(disk_->add(std::move(one)), &written);
  if (to && wire.size() <= api::journal_body_max) {
    auto there = keep_outcome(give(*to, std::move(wire)), &given);
    co_await env::both(env_.loop, std::move(here), std::move(there));
  } else {
    co_await std::move(here);
  }
  CO_TRY(std::move(written));
  loose_ += size;
  if (given) co_return result<>{};
  REACHED_IF(to.has_value(), "a journal's replica failed, so another was sought");
  co_return co_await find_replica();
}

env::awaitable<result<>> replicated_journal::add_locally(std::string bytes) {
  std::vector<checkpoint_entry> one(1);
  one[0].id = piece_id(writer_, ++last_);
  one[0].bytes = std::move(bytes);
  seen_.add(one[0].id);
  loose_ += one[0].bytes.size();
  co_return co_await disk_->add(std::move(one));
}

env::awaitable<result<>> replicated_journal::replace(std::string whole, std::string replaced) {
  const std::size_t before = loose_;
  std::vector<checkpoint_entry> one(1);
  one[0].holds = std::move(replaced);
  one[0].id = piece_id(writer_, ++last_);
  one[0].bytes = std::move(whole);
  seen_.add(one[0].id);
  CO_TRY(co_await disk_->add(std::move(one)));
  INVARIANT(loose_ >= before, "a compaction replaces no more than the journal has");
  loose_ -= before;
  co_return co_await find_replica();
}

env::awaitable<result<>> replicated_journal::give(journal_peer to, std::string pieces) {
  auto giving = client_.give(to.api, to.id, which_, std::move(pieces));
  co_return co_await env::with_timeout(env_.loop, give_wait, "sending the saved state",
                                       std::move(giving));
}

env::awaitable<result<>> replicated_journal::offer(journal_peer to) {
  auto offering = client_.offer(to.api, to.id, which_, self_);
  co_return co_await env::with_timeout(env_.loop, journal_offer_wait, "offering the saved state",
                                       std::move(offering));
}

env::awaitable<result<>> replicated_journal::find_replica() {
  replica_.reset();
  result<> outcome;
  for (const journal_peer& peer : others_()) {
    const auto taken = co_await offer(peer);
    if (taken) {
      replica_ = peer.id;
      co_return taken;
    }
    // Ignore a store whose version does not support journals.
    if (taken.error().code != errc::not_found) outcome = with_context(peer.api, taken.error());
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
  }
  co_return outcome;
}

}  // namespace oklog::node
