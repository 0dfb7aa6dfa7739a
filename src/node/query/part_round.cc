#include "node/query/part_round.h"

#include <algorithm>

namespace oklog::node {

env::awaitable<void> part_round::take_snapshots(ulid from, ulid to,
                                                std::vector<cluster::member> ingesters) {
  if (const auto mine = in_.own.pin(api::half::ingest, from, to, in_.memory)) {
    holder self{api::half::ingest, in_.members.self().id, "", mine.get()};
    co_await ask_ingester(std::move(self));
  }
  if (abandoned()) co_return;
  std::vector<env::awaitable<void>> asking;
  for (const cluster::member& m : ingesters) {
    holder other{api::half::ingest, m.id, format(m.data.api())};
    if (asking.size() < members_asked_max) {
      asking.push_back(ask_ingester(std::move(other)));
    } else {
      note_failure(other, not_asked().what);
    }
  }
  co_await env::all(loop(), std::move(asking));
  if (abandoned()) co_return;
  co_await stores_.ask(from, to, in_.own, in_.memory, members_asked_max, in_.tally, in_.silent);
}

env::awaitable<void> part_round::ask_ingester(holder who) {
  api::part_ask what = what_;
  if (who.own == nullptr) what.node = format(who.member);
  (void)co_await ask(who, std::move(what));  // No other node has an ingester's records.
}

std::vector<part_round::share> part_round::requests_for(const query_plan::shares& shares) {
  std::vector<share> requests;
  for (const auto& [store, copies] : shares) {
    for (std::size_t n = 0; n < copies.size(); ++n) {
      if (n % api::partitions_max == 0) requests.push_back({store, {}});
      requests.back().copies.push_back(copies[n]);
    }
  }
  return requests;
}

env::awaitable<std::vector<std::size_t>> part_round::ask_stores(query_plan::shares shares) {
  std::vector<std::size_t> unread;
  while (!shares.empty()) {
    std::vector<share> asked = requests_for(shares);
    std::vector<env::awaitable<void>> asking;
    asking.reserve(asked.size());
    for (share& s : asked) asking.push_back(ask_store(s));
    co_await env::all(loop(), std::move(asking));
    const bool stopped = co_await env::is_cancelled();
    if (stopped || abandoned()) break;
    shares = replace_failed(asked, unread);
  }
  co_return unread;
}

env::awaitable<void> part_round::ask_store(share& s) {
  const store_round::store& from = stores_.stores()[s.store];
  api::part_ask what = what_;
  for (const std::size_t n : s.copies) what.partitions.push_back(stores_.plan().copies()[n].where);
  std::sort(what.partitions.begin(), what.partitions.end());
  if (from.pin) what.pin = (*from.pin)->token;
  const holder who{api::half::store, from.member, from.address, from.own.get(),
                   stores_.plan().replaceable(s.store, s.copies)};
  s.answered = co_await ask(who, std::move(what));
}

query_plan::shares part_round::replace_failed(const std::vector<share>& asked,
                                              std::vector<std::size_t>& unread) {
  query_plan::shares instead;
  for (const share& s : asked) {
    if (s.answered) continue;
    const auto replacements = stores_.plan().replace(s.store, trouble::failed, s.copies, unread);
    for (const auto& [store, copies] : replacements) {
      instead[store].insert(instead[store].end(), copies.begin(), copies.end());
    }
  }
  return instead;
}

}  // namespace oklog::node
