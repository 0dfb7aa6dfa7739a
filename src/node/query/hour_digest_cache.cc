#include "node/query/hour_digest_cache.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "node/coverage/accounts.h"
#include "node/query/old_hours.h"
#include "node/query/store_round.h"
#include "oklog/base/bytes.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {
namespace {

using held_set = std::tuple<partition, std::uint64_t, hash128, std::uint64_t, hash128>;

held_set held_set_of(const copy_digest& c) {
  return {c.where, c.records.count, c.records.sum, c.labels.count, c.labels.sum};
}

void append_set(std::string& bytes, const held_set& s) {
  const auto& [where, count, sum, labelled, labels] = s;
  for (const std::uint64_t n :
       {std::uint64_t{where.shard}, count, sum.hi, sum.lo, labelled, labels.hi, labels.lo}) {
    put_int(bytes, n);
  }
}

// Returns the cutoffs before which data is permanently gone. With retention rules or a bucket, the
// catalogues' cutoffs are unusable: they drop if retention grows, and pass over archived hours.
topic_floors final_floors(const membership& members, const cluster::roster& known,
                          const std::vector<const store_catalogue*>& stores) {
  const auto has_begun = [](const cluster::member& m) {
    return (abilities_of(m.data).in_force & (cluster::classes_format | cluster::bucket_format)) !=
           0;
  };
  if (std::ranges::any_of(members.all(), has_begun)) return known.floors().discarded;
  topic_floors floors;
  for (const store_catalogue* s : stores) floors.raise(s->floors());
  return floors;
}

api::hour_digests cut_hours(const api::hour_digests& all, std::uint64_t first, std::uint64_t last) {
  api::hour_digests some{{}, all.floor, all.covered, all.by_topic};
  for (const api::hour_digest& h : all.hours) {
    if (h.hour >= first && h.hour <= last) some.hours.push_back(h);
  }
  return some;
}

// Hashes the distinct partitions of each hour, even before the cutoffs. This runs on the pool.
std::vector<api::hour_digest> digest_hours(const std::vector<const store_catalogue*>& stores,
                                           const std::vector<copy_digest>& objects) {
  std::set<held_set> all;  // This is sorted by hour first.
  for (const store_catalogue* s : stores) {
    for (const catalogue_partition& p : s->partitions) {
      all.insert(held_set_of({p.where, p.digest, p.labels.value_or(set_digest())}));
    }
  }
  for (const copy_digest& c : objects) all.insert(held_set_of(c));
  std::vector<api::hour_digest> hours;
  std::string bytes;
  for (auto at = all.begin(); at != all.end();) {
    const std::uint64_t hour = std::get<partition>(*at).window;
    bytes.clear();
    for (; at != all.end() && std::get<partition>(*at).window == hour; ++at) {
      append_set(bytes, *at);
    }
    hours.push_back({hour, xxh3_128(bytes)});
  }
  return hours;
}

}  // namespace

// Widens the range to cover all recent requests, so that one round can serve all of them.
void hour_digest_cache::widen(std::uint64_t& first, std::uint64_t& last) {
  const boot_time now = env_.clock.boot();
  if (now < wanted_until_) {
    first = std::min(first, wanted_first_);
    last = std::max(last, wanted_last_);
  } else {
    wanted_until_ = now + hours_wanted_for;
  }
  wanted_first_ = first;
  wanted_last_ = last;
}

env::awaitable<result<api::hour_digests>> hour_digest_cache::get(std::uint64_t first,
                                                                 std::uint64_t last) {
  while (true) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the client has disconnected");
    const std::shared_ptr<round> r = newest_;
    const bool fits = r && r->first <= first && last <= r->last &&
                      env_.clock.boot() - r->begun < hour_digests_fresh_for;
    if (fits && r->done) co_return cut_hours(r->found, first, last);
    if (r && r->under_way) {
      co_await round_ended_.wait();
      if (fits && r->done) co_return cut_hours(r->found, first, last);
      continue;
    }
    std::uint64_t from = first;
    std::uint64_t to = last;
    widen(from, to);
    const auto mine = std::make_shared<round>(round{from, to, env_.clock.boot(), true, false, {}});
    newest_ = mine;
    co_await run(*mine);
    const bool given_up = co_await env::is_cancelled();
    mine->under_way = false;
    mine->done = !given_up;
    round_ended_.notify();
    if (mine->done) co_return cut_hours(mine->found, first, last);
  }
}

env::awaitable<void> hour_digest_cache::run(round& r) {
  const ulid from = ulid::lowest(r.first * window_ms);
  const ulid to = ulid::highest(std::min((r.last + 1) * window_ms - 1, ulid::ms_max));
  response_tally responses;
  if (!members_.doubt().empty()) responses.doubt(gap_kind::unknown_nodes, members_.doubt());
  std::vector<const store_catalogue*> held;
  const auto mine = own_.pin(api::half::store, from, to, 0);
  if (mine) {
    const std::string self = format(members_.self().id);
    responses.expect_store(self, "");
    responses.store_said(self, mine->covered());
    held.push_back(&mine->held());
  }
  accounting who = account_now(env_, members_, own_.roster(), from.ms(), to.ms());
  co_await ask_stores(responses, held);
  who.stores_alone = true;
  std::vector<copy_digest> objects;
  if (const old_hours* holder = own_.bucket()) objects = holder->beyond(held, who);
  r.found.covered = verdict(responses, who);
  topic_floors floors = final_floors(members_, who.roster, held);
  r.found.floor = floors.lowest();
  if (!floors.named().empty()) r.found.by_topic = std::move(floors);
  const auto digest = [&] { r.found.hours = digest_hours(held, objects); };
  co_await env::offload(env_.loop, digest);
}

env::awaitable<void> hour_digest_cache::ask_stores(response_tally& responses,
                                                   std::vector<const store_catalogue*>& held) {
  const member_question<store_catalogue> question = [this](const cluster::member& m) {
    const auto before = known_.find(m.id);
    return catalogues_.ask(format(m.data.api()), format(m.id),
                           before == known_.end() ? nullptr : &before->second);
  };
  auto answers =
      co_await ask_members(env_.loop, members_.others(serves_store), part_open_wait, question);
  std::set<ulid> asked;
  for (auto& [m, catalogue] : answers) {
    asked.insert(m.id);
    responses.expect_store(format(m.id), "store " + describe_member(m));
    if (catalogue) {
      held.push_back(&(known_[m.id] = std::move(*catalogue)));
    } else {
      responses.store_failed(format(m.id), catalogue.error().what);
    }
  }
  std::erase_if(known_, [&asked](const auto& k) { return !asked.contains(k.first); });
}

}  // namespace oklog::node
