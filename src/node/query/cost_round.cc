#include "node/query/cost_round.h"

#include <algorithm>

#include "node/coverage/accounts.h"
#include "node/query/data_searcher.h"
#include "node/query/old_hours.h"
#include "node/query/part_round.h"
#include "node/query/snapshot_coverage.h"
#include "oklog/cluster/node_name.h"
#include "oklog/query/stream_costs.h"

namespace oklog::node {
namespace {

constexpr duration cost_wait = std::chrono::seconds(30);
// Totals cannot be filtered here, so a node with different erasures is excluded (rule E5).
constexpr const char* has_other_erasures =
    "it has not synchronized its erasures with this node yet";

class cost_round final : part_round {
 public:
  // Nodes whose erasures differ from this node's are added to `differing`.
  cost_round(const round_setting& in, api::part_ask what, std::string name,
             differing_nodes& differing)
      : part_round(in, std::move(what), true, nullptr),
        differing_(differing),
        costs_(std::move(name)) {}

  env::awaitable<said_costs> run();

 private:
  env::awaitable<bool> ask(const holder& who, api::part_ask what) override;
  env::awaitable<void> read_replicas();
  query_plan::shares shares_for(const std::set<std::size_t>& copies) const;
  void add(const holder& who, const said_costs& said);
  bool agrees(const holder& who, const said_costs& said);

  differing_nodes& differing_;
  bool compared_ = false;  // At least one other node has reported its erasures.
  line_costs costs_;
  // If true, responses cover partitions that are already counted, and only add missing values.
  bool supplementing_ = false;
  // Each of these lists has one element for each response.
  std::vector<std::shared_ptr<stream_costs>> streams_;
  std::vector<std::shared_ptr<stream_costs>> supplements_;
};

env::awaitable<said_costs> cost_round::run() {
  if (!in_.members.doubt().empty()) in_.tally.doubt(gap_kind::unknown_nodes, in_.members.doubt());
  accounting start = account_now(in_.peers.environment(), in_.members, {}, what_.q);
  std::vector<cluster::member> ingesters = in_.members.others(serves_ingest);
  snapshot_holders holders{{format(in_.members.self().id)}, {}};
  for (const cluster::member& m : ingesters) {
    in_.tally.expect_ingester(format(m.id), "ingester " + describe_member(m));
    holders.ingesters.insert(format(m.id));
  }
  co_await take_snapshots(what_.q.from, what_.q.to, std::move(ingesters));
  note_departures(start, in_.members);
  holders.stores = stores_.pinned_ids();
  const snapshot_coverage covered(std::move(start), stores_.roster(), std::move(holders), in_.tally,
                                  in_.bucket);
  co_await read_replicas();
  stores_.add_differing(what_.q.erased, differing_);
  const std::string doubt = in_.own.erasures().doubt();
  if (!compared_ && !doubt.empty()) in_.tally.doubt(gap_kind::node_failed, doubt);
  said_costs all{std::move(costs_), covered.current()};
  in_.own.add_notes(what_.q, all.covered);
  if (what_.streams) {
    all.streams = std::make_shared<stream_costs>();
    const auto merge = [&] {
      for (auto& some : streams_) all.streams->add(*std::exchange(some, nullptr));
      for (auto& some : supplements_) all.streams->add_missing(*std::exchange(some, nullptr));
    };
    co_await env::offload(loop(), merge);
  }
  co_return std::move(all);
}

env::awaitable<bool> cost_round::ask(const holder& who, api::part_ask what) {
  if (who.own != nullptr) {
    if (who.half == api::half::ingest) in_.tally.expect_ingester(format(who.member), "");
    auto finding = who.own->give_costs(std::move(what), costs_.name());
    const said_costs own = co_await std::move(finding);
    add(who, own);
    co_return true;
  }
  if (const auto failed = in_.silent.find(who.member); failed != in_.silent.end()) {
    note_failure(who, failed->second);
    co_return false;
  }
  // An older store sends nothing until it has finished, so wait for it if it has the only replica.
  const bool is_last_replica = who.half == api::half::store && !who.replaceable;
  const duration silence = is_last_replica ? cost_wait : api::part_head_wait;
  auto asked =
      api::ask_costs(in_.peers, who.address, who.half, std::move(what), costs_.name(), silence);
  const auto said = co_await env::with_timeout(loop(), cost_wait, "no response", std::move(asked));
  if (said && agrees(who, *said)) {
    add(who, *said);
    co_return true;
  }
  if (!said) in_.silent.emplace(who.member, said.error().what);  // Do not wait for the node twice.
  note_failure(who, said ? has_other_erasures : said.error().what);
  co_return false;
}

void cost_round::add(const holder& who, const said_costs& said) {
  in_.tally.said(who.half, who.member, said.covered);
  if (supplementing_) {
    costs_.add_missing(said.costs);
  } else {
    costs_.add(said.costs);
  }
  if (said.streams) (supplementing_ ? supplements_ : streams_).push_back(said.streams);
}

bool cost_round::agrees(const holder& who, const said_costs& said) {
  compared_ = true;
  if (said.erased == erased_mark(what_.q.erased, what_.q.from, what_.q.to)) return true;
  differing_[who.member] = who.address;
  return false;
}

// Counts each partition on the fullest replica that can be read. Replicas that differ from it may
// have other values, so they are read too, but must not count the same lines again (rule K18).
env::awaitable<void> cost_round::read_replicas() {
  const std::vector<plan_copy>& copies = stores_.plan().copies();
  const auto fill = [&copies](std::size_t n) {
    return std::pair(copies[n].digest.count, copies[n].labelled);
  };
  std::map<partition, std::vector<std::size_t>> waiting;  // The fullest copy comes first.
  for (std::size_t n = 0; n < copies.size(); ++n) waiting[copies[n].where].push_back(n);
  std::set<std::size_t> next;
  const auto choose_fullest = [&next](std::vector<std::size_t>& versions) {
    if (versions.empty()) return;
    next.insert(versions.front());
    versions.erase(versions.begin());
  };
  for (auto& entry : waiting) {
    std::ranges::stable_sort(entry.second, std::greater<>(), fill);
    choose_fullest(entry.second);
  }
  while (!next.empty()) {
    const std::vector<std::size_t> unread = co_await ask_stores(shares_for(next));
    next.clear();
    for (const std::size_t n : unread) choose_fullest(waiting[copies[n].where]);
  }
  for (const auto& entry : waiting) next.insert(entry.second.begin(), entry.second.end());
  supplementing_ = true;
  (void)co_await ask_stores(shares_for(next));
}

query_plan::shares cost_round::shares_for(const std::set<std::size_t>& copies) const {
  query_plan::shares shares;
  for (const std::size_t n : copies) shares[stores_.plan().copies()[n].reader].push_back(n);
  return shares;
}

env::awaitable<said_costs> ask_costs_once(env::environment env, const membership& members,
                                          own_parts& own, api::part_ask what, std::string name,
                                          std::size_t memory, differing_nodes& differing) {
  query& q = what.q;
  q.fold_case = false;  // Patterns are unused here, and older nodes would apply it to conditions.
  q.erased = own.erasures().listed();
  response_tally responses;
  silent_members silent;
  std::unique_ptr<old_hours_visit> visit;
  if (own.bucket() != nullptr) visit = own.bucket()->visit(q, false);
  const round_setting in{
      client_for_query(env), members, own, memory, responses, silent, visit.get()};
  cost_round round(in, what, std::move(name), differing);
  co_return co_await round.run();
}

env::awaitable<said_costs> gather_any_costs(env::environment env, const membership& members,
                                            local_data& local, api::part_ask what, std::string name,
                                            std::size_t memory) {
  const bool needs_bucket = local.bucket() != nullptr && local.bucket()->is_needed_for(what.q);
  if (local.alone() && !needs_bucket) {  // There are no replicas to choose from.
    what.q.erased = local.erasures().listed();
    const pinned_data all = local.pin_all(what.q, api::breadth::cluster);
    co_return co_await local.searcher().find_costs(what, all, std::move(name));
  }
  differing_nodes others;
  {
    said_costs first = co_await ask_costs_once(env, members, local, what, name, memory, others);
    if (others.empty()) co_return std::move(first);
  }
  const known_erasures known = local.erasures();
  std::vector<std::string> failures = co_await known.learn(env.loop, others);
  said_costs said = co_await ask_costs_once(env, members, local, what, name, memory, others);
  for (std::string& why : failures) said.covered.add_missing(gap_kind::node_failed, std::move(why));
  co_return std::move(said);
}

}  // namespace

env::awaitable<said_costs> gather_costs(env::environment env, const membership& members,
                                        local_data& local, query q, std::string name,
                                        std::size_t memory) {
  api::part_ask what;
  what.q = std::move(q);
  return gather_any_costs(env, members, local, std::move(what), std::move(name), memory);
}

env::awaitable<said_costs> gather_streams(env::environment env, const membership& members,
                                          local_data& local, query q, histogram_axis axis,
                                          std::size_t memory) {
  api::part_ask what;
  what.q = std::move(q);
  what.streams = std::move(axis);
  return gather_any_costs(env, members, local, std::move(what), "", memory);
}

}  // namespace oklog::node
