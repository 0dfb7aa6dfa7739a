#include "node/query/cost_round.h"

#include <algorithm>

#include "node/coverage/accounts.h"
#include "node/coverage/verdict.h"
#include "node/query/data_searcher.h"
#include "node/query/old_hours.h"
#include "node/query/store_round.h"
#include "oklog/query/stream_costs.h"

namespace oklog::node {
namespace {

constexpr duration cost_wait = std::chrono::seconds(30);
// Sums cannot be filtered here, so those of such a node are left out (rule E5).
constexpr const char* has_other_erasures = "it does not know the same erasures yet";

class cost_round {
 public:
  cost_round(env::environment env, const membership& members, own_parts& own, std::size_t memory)
      : env_(env),
        peers_(client_for_query(env)),
        members_(members),
        own_(own),
        memory_(memory),
        bucket_(own.bucket() ? own.bucket()->visit(what_.q, false) : nullptr),
        stores_(peers_, members, true, bucket_.get()) {}

  env::awaitable<said_costs> ask(api::part_ask what, std::string name);
  // After ask().
  const differing_nodes& differing() const { return differing_; }

 private:
  struct share {
    std::size_t store;
    std::vector<std::size_t> copies;
    bool failed = false;
  };
  env::awaitable<void> ask_ingesters();
  env::awaitable<void> ask_stores();
  env::awaitable<void> ask_store(share& s);
  void add(const said_costs& said);
  bool agrees(const said_costs& said, const ulid& member, const std::string& address);
  std::vector<share> first_shares() const;

  env::environment env_;
  http::client peers_;
  const membership& members_;
  own_parts& own_;
  std::size_t memory_;
  api::part_ask what_;
  differing_nodes differing_;
  bool compared_ = false;  // another node has said which erasures it knows
  line_costs costs_;
  std::vector<std::shared_ptr<stream_costs>> streams_;  // of each answer
  response_tally roll_;
  silent_members silent_;
  std::unique_ptr<old_hours_visit> bucket_;  // null if the node has none
  store_round stores_;
};

env::awaitable<said_costs> cost_round::ask(api::part_ask what, std::string name) {
  what_ = std::move(what);
  query& q = what_.q;
  q.fold_case = false;  // patterns do not count here, and older nodes would apply it to conditions
  q.erased = own_.erasures().listed();
  costs_ = line_costs(std::move(name));
  if (!members_.doubt().empty()) roll_.doubt(members_.doubt());
  co_await ask_ingesters();
  co_await stores_.ask(q.from, q.to, own_, memory_, members_asked_max, roll_, silent_);
  stores_.add_differing(q.erased, differing_);
  co_await ask_stores();
  const std::string doubt = own_.erasures().doubt();
  if (!compared_ && !doubt.empty()) roll_.doubt(doubt);
  said_costs all{std::move(costs_), {}};
  accounting who = account_now(env_, members_, stores_.roster(), q);
  if (bucket_) bucket_->add_to(who);
  all.covered = verdict(roll_, who);
  if (what_.streams) {
    all.streams = std::make_shared<stream_costs>();
    const auto merge = [&] {
      for (auto& some : streams_) all.streams->add(*std::exchange(some, nullptr));
    };
    co_await env::offload(env_.loop, merge);
  }
  co_return std::move(all);
}

void cost_round::add(const said_costs& said) {
  costs_.add(said.costs);
  if (said.streams) streams_.push_back(said.streams);
}

bool cost_round::agrees(const said_costs& said, const ulid& member, const std::string& address) {
  compared_ = true;
  if (said.erased == erased_mark(what_.q.erased, what_.q.from, what_.q.to)) return true;
  differing_[member] = address;
  return false;
}

env::awaitable<void> cost_round::ask_ingesters() {
  const std::string self = format(members_.self().id);
  if (const auto mine = own_.pin(api::half::ingest, what_.q.from, what_.q.to, memory_)) {
    roll_.expect_ingester(self, "");
    api::part_ask what = what_;
    auto finding = mine->give_costs(std::move(what), costs_.name());
    const said_costs said = co_await std::move(finding);
    roll_.ingester_said(self, said.covered);
    add(said);
  }
  const member_question<said_costs> question = [this](const cluster::member& m) {
    api::part_ask what = what_;
    what.node = format(m.id);
    return api::ask_costs(peers_, format(m.data.api()), api::half::ingest, std::move(what),
                          costs_.name());
  };
  const auto answers =
      co_await ask_members(env_.loop, members_.others(serves_ingest), cost_wait, question);
  for (const auto& [m, said] : answers) {
    roll_.expect_ingester(format(m.id), "ingester " + where(m));
    if (said && agrees(*said, m.id, format(m.data.api()))) {
      roll_.ingester_said(format(m.id), said->covered);
      add(*said);
    } else {
      roll_.ingester_failed(format(m.id), said ? has_other_erasures : said.error().what);
    }
  }
}

std::vector<cost_round::share> cost_round::first_shares() const {
  const std::vector<plan_copy>& copies = stores_.plan().copies();
  std::map<partition, std::size_t> fullest;
  for (std::size_t n = 0; n < copies.size(); ++n) {
    const auto [at, fresh] = fullest.try_emplace(copies[n].where, n);
    const auto fill = [&copies](std::size_t i) {
      return std::pair(copies[i].digest.count, copies[i].labelled);
    };
    if (!fresh && fill(at->second) < fill(n)) at->second = n;
  }
  std::vector<share> shares;
  for (const auto& [store, some] : stores_.plan().reading()) {
    share s{store, {}};
    for (const std::size_t n : some) {
      if (fullest.at(copies[n].where) != n) continue;
      if (s.copies.size() == api::partitions_max) shares.push_back(std::exchange(s, {store, {}}));
      s.copies.push_back(n);
    }
    if (!s.copies.empty()) shares.push_back(std::move(s));
  }
  return shares;
}

env::awaitable<void> cost_round::ask_stores() {
  std::vector<share> shares = first_shares();
  while (!shares.empty()) {
    std::vector<env::awaitable<void>> asking;
    asking.reserve(shares.size());
    for (share& s : shares) asking.push_back(ask_store(s));
    co_await env::all(env_.loop, std::move(asking));
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    std::vector<share> instead;
    for (const share& s : shares) {
      if (!s.failed) continue;
      std::vector<std::size_t> left;
      for (auto& [store, copies] :
           stores_.plan().replace(s.store, trouble::failed, s.copies, left)) {
        instead.push_back({store, std::move(copies)});
      }
    }
    shares = std::move(instead);
  }
}

env::awaitable<void> cost_round::ask_store(share& s) {
  const store_round::store& from = stores_.stores()[s.store];
  const std::string id = format(from.member);
  api::part_ask what = what_;
  for (const std::size_t n : s.copies) {
    what.partitions.push_back(stores_.plan().copies()[n].where);
  }
  std::sort(what.partitions.begin(), what.partitions.end());
  if (from.own) {
    auto finding = from.own->give_costs(std::move(what), costs_.name());
    const said_costs said = co_await std::move(finding);
    roll_.store_said(id, said.covered);
    add(said);
    co_return;
  }
  what.pin = (*from.pin)->token;
  auto asked =
      api::ask_costs(peers_, from.address, api::half::store, std::move(what), costs_.name());
  const auto said =
      co_await env::with_timeout(env_.loop, cost_wait, "its answer", std::move(asked));
  if (said && agrees(*said, from.member, from.address)) {
    roll_.store_said(id, said->covered);
    add(*said);
    co_return;
  }
  s.failed = true;
  roll_.store_failed(id, said ? has_other_erasures : said.error().what);
}

env::awaitable<said_costs> gather_any_costs(env::environment env, const membership& members,
                                            local_data& local, api::part_ask what, std::string name,
                                            std::size_t memory) {
  const bool needs_bucket = local.bucket() != nullptr && local.bucket()->is_needed_for(what.q);
  if (local.alone() && !needs_bucket) {  // there are no copies to choose from
    what.q.erased = local.erasures().listed();
    const pinned_data all = local.pin_all(what.q, api::breadth::cluster);
    co_return co_await local.searcher().find_costs(what, all, std::move(name));
  }
  differing_nodes others;
  {
    cost_round first(env, members, local, memory);
    said_costs said = co_await first.ask(what, name);
    others = first.differing();
    if (others.empty()) co_return std::move(said);
  }
  const known_erasures known = local.erasures();
  std::vector<std::string> failures = co_await known.learn(env.loop, std::move(others));
  cost_round again(env, members, local, memory);
  said_costs said = co_await again.ask(std::move(what), std::move(name));
  for (std::string& why : failures) said.covered.add_missing(std::move(why));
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
  what.streams = axis;
  return gather_any_costs(env, members, local, std::move(what), "", memory);
}

}  // namespace oklog::node
