#include "node/query/store_round.h"

#include <algorithm>
#include <deque>

#include "node/coverage/verdict.h"
#include "node/query/old_hours.h"
#include "oklog/api/part_api.h"
#include "oklog/base/invariant.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

constexpr int rounds_max = 3;
// Whom others cannot reach either is not waited for as long.
constexpr duration suspect_wait = std::chrono::seconds(1);
// More answers than that are waited for one after the other in large clusters alone.
constexpr std::size_t resting_connections_max = 64;

bool is_silent(const store_round::store& s) {
  return !s.settled && s.stall.stalled();
}

}  // namespace

std::string kind(cluster::role r) {
  if (r == cluster::role::ingeststore) return "ingeststore ";
  return has_store(r) ? "store " : "ingester ";
}

http::client client_for_query(env::environment env) {
  http::client_options options;
  options.kept_max = resting_connections_max;
  return http::client(env, options);
}

env::awaitable<void> store_round::ask(ulid from, ulid to, own_parts& own, std::size_t memory,
                                      std::size_t stores_max, response_tally& roll,
                                      silent_members& silent) {
  from_ = from;
  to_ = to;
  cache_ = own.remote_days();
  std::set<ulid> answered;
  for (int n = 0; n < rounds_max; ++n) {
    const boot_time begun = env_.clock.boot();
    for (const store& s : stores_) answered.insert(s.member);
    stores_.clear();
    roster_hash_ = own.roster_hash();
    auto mine = own.pin(api::half::store, from, to, memory);
    if (mine) {
      const ulid self = members_.self().id;
      roll.expect_store(format(self), "");
      roll.store_said(format(self), mine->covered());
      stores_.push_back({format(self), self, "", "", std::move(mine), std::nullopt, true});
    }
    co_await ask_all(from, to, stores_max, own.roster(), roll, silent);
    if (env_.clock.boot() - begun <= own.round_max()) break;
    if (n + 1 == rounds_max)
      roll.doubt(gap_kind::node_failed,
                 "the stores were changing too quickly to read a consistent list of segments");
  }
  // Of those that have left between two tries nothing is pinned any more.
  for (const store& s : stores_) answered.erase(s.member);
  for (const ulid& id : answered) {
    const auto called = roll.stores().find(format(id));
    if (called == roll.stores().end() || !called->second.fully()) continue;
    roll.store_failed(format(id), "it left the cluster while the query was starting");
  }
  roster_ = own.roster();
  for (const store& s : stores_) {
    // Of its own store this node knows best.
    if (s.pin && (*s.pin)->roster) roster_.merge(*(*s.pin)->roster, members_.self().id);
  }
  if (bucket_ != nullptr) co_await pin_bucket(from, to, memory);
  std::vector<listed_store> listed;
  for (const store& s : stores_) listed.push_back({s.id, s.days(), s.own != nullptr, s.bucket});
  INVARIANT(
      std::ranges::all_of(
          stores_, [&roll](const store& s) { return s.bucket || roll.stores().contains(s.id); }),
      "K19: every store that a query reads is accounted for in its coverage");
  plan_ = query_plan(listed, labels_);
}

std::set<std::string> store_round::pinned_ids() const {
  std::set<std::string> ids;
  for (const store& s : stores_) ids.insert(format(s.member));
  return ids;
}

void store_round::add_differing(const erased_ptr& list, differing_nodes& to) const {
  const std::string ours = erased_mark(list, from_, to_);
  for (const store& s : stores_) {
    if (s.pin && (*s.pin)->said.erased != ours) to[s.member] = s.address;
  }
}

// In the tally it has the id 0. No roster counts that, so if it fails the answer is partial.
env::awaitable<void> store_round::pin_bucket(ulid from, ulid to, std::size_t memory) {
  INVARIANT(std::ranges::all_of(stores_, &store::settled),
            "B6: the stores are pinned before the bucket is read");
  std::deque<store_catalogue> held;
  std::vector<const store_catalogue*> disks;
  for (const store& s : stores_) disks.push_back(&held.emplace_back(s.held()));
  store pinned;
  pinned.own = co_await bucket_->pin(from, to, roster_, std::move(disks), memory);
  if (!pinned.own) co_return;
  pinned.id = pinned.own->held().store_id;
  pinned.who = "the bucket";
  pinned.settled = pinned.bucket = true;
  stores_.push_back(std::move(pinned));
}

env::awaitable<void> store_round::ask_all(ulid from, ulid to, std::size_t stores_max,
                                          const cluster::roster& own, response_tally& roll,
                                          silent_members& silent) {
  env::task_group asking(env_.loop);
  std::vector<store> asked;
  asked.reserve(members_.all().size());  // so that they stay where they are
  for (const cluster::member& m : members_.others()) {
    if (!serves_store(m)) continue;
    const std::string id = format(m.id);
    const auto known = silent.find(m.id);
    if (known != silent.end()) {
      roll.expect_store(id, kind(m.data.role) + describe_member(m));
      roll.store_failed(id, known->second);
    } else if (asked.size() >= stores_max) {
      roll.expect_store(id, kind(m.data.role) + describe_member(m));
      roll.store_failed(id, not_asked().what);
    } else {
      roll.expect_store(id, "store " + describe_member(m));
      asked.push_back(
          {id, m.id, "store " + describe_member(m), format(m.data.api()), nullptr, std::nullopt});
      asking.spawn(pin_one(m, from, to, asked.back(), roll, silent));
    }
  }
  co_await wait_for(asked, asking, own, roll);
  for (store& s : asked) {
    if (s.pin) stores_.push_back(std::move(s));
  }
}

env::awaitable<void> store_round::wait_for(std::vector<store>& asked, env::task_group& asking,
                                           const cluster::roster& own, const response_tally& roll) {
  const auto settled = [](const store& s) { return s.settled; };
  env::task_group looking(env_.loop);
  looking.spawn(look_at(asked));
  while (!std::all_of(asked.begin(), asked.end(), settled)) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped || may_go_without_silent(asked, own, roll)) break;
    co_await news_.wait();
  }
  looking.stop();
  asking.stop();
  co_await looking.join();
  co_await asking.join();
}

env::awaitable<void> store_round::look_at(std::vector<store>& asked) {
  while (true) {
    co_await env_.loop.sleep(stall_check_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    for (store& s : asked) s.stall.check(s.heard);
    news_.notify();
  }
}

// Whether all others have answered, and the answer is complete by what they hold.
bool store_round::may_go_without_silent(const std::vector<store>& asked, const cluster::roster& own,
                                        const response_tally& roll) const {
  cluster::roster known = own;
  for (const store& s : asked) {
    const cluster::store_entry* e = own.store(s.member);
    if (!s.settled && (!is_silent(s) || e == nullptr)) return false;
    if (s.pin && (*s.pin)->roster) known.merge(*(*s.pin)->roster, members_.self().id);
  }
  std::vector<ulid> missing;
  for (const cluster::store_entry* e : known.counted()) {
    const auto called = roll.stores().find(format(e->id));
    const auto is = [e](const store& s) { return s.member == e->id && !s.settled; };
    const bool waited_for = std::any_of(asked.begin(), asked.end(), is);
    const bool answered = called != roll.stores().end() && called->second.fully() && !waited_for;
    if (!answered) missing.push_back(e->id);
  }
  return complete_without(missing, roll, known);
}

// Of the pin that the first round has at that store; empty: of none.
std::string store_round::token_of(const std::string& id) const {
  if (first_ == nullptr) return "";
  const auto is = [&id](const store& s) { return s.id == id && s.pin; };
  const auto at = std::find_if(first_->stores_.begin(), first_->stores_.end(), is);
  return at == first_->stores_.end() ? "" : (*at->pin)->token;
}

env::awaitable<void> store_round::pin_one(cluster::member m, ulid from, ulid to, store& into,
                                          response_tally& roll, silent_members& silent) {
  api::pin_ask what{from, to, roster_hash_, token_of(into.id)};
  auto asking = api::ask_pin(peers_, into.address, into.id, std::move(what), into.heard, cache_);
  const duration wait = m.state == cluster::state::suspect ? suspect_wait : part_open_wait;
  auto got = co_await env::with_timeout(env_.loop, wait, "no response", std::move(asking));
  const bool given_up = !got && got.error().code == errc::cancelled;
  if (given_up && !is_silent(into)) co_return;
  into.settled = true;
  news_.notify();
  if (got) {
    roll.store_said(into.id, (*got)->said.covered);
    into.pin.emplace(std::move(*got));
    co_return;
  }
  const std::string why = given_up ? was_silent : got.error().what;
  silent.emplace(m.id, why);
  roll.expect_store(into.id, kind(m.data.role) + describe_member(m));
  roll.store_failed(into.id, why);
  env_.log.warn("ran a query without one of its sources", {{"source", into.who}, {"err", why}});
}

}  // namespace oklog::node
