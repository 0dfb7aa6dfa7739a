#include "node/query/context_fetcher.h"

#include <algorithm>

namespace oklog::node {
namespace {

constexpr std::size_t near_records_at_once = 8192;  // This limit applies to each source.
// A store gets a shorter timeout if other stores have replicas of its data.
constexpr duration near_wait = std::chrono::seconds(30);
constexpr duration near_wait_replaceable = std::chrono::seconds(5);

// Returns the range of IDs that can contain the requested context lines.
std::pair<ulid, ulid> span_of(const query& q, const std::vector<neighbour_ask>& asks) {
  const auto reach = static_cast<std::uint64_t>(context_reach.count());
  const auto [least, most] = context_range(q);
  std::uint64_t from = most.ms();
  std::uint64_t to = least.ms();
  for (const neighbour_ask& a : asks) {
    const std::uint64_t back = reach * std::max<std::uint64_t>(a.before, 1);
    from = std::min(from, a.id.ms() > back ? a.id.ms() - back : 0);
    to = std::max(to,
                  std::min(a.id.ms() + reach * std::max<std::uint64_t>(a.after, 1), ulid::ms_max));
  }
  return {std::max(least, ulid::lowest(from)), std::min(most, ulid::highest(to))};
}

}  // namespace

class context_fetcher::round final : part_round {
 public:
  round(context_fetcher& of, api::part_ask what, std::vector<neighbour_ask> asks, bool may_ask_less)
      : part_round(of.in_, std::move(what), of.q_.needs_labels(), &of.first_),
        of_(of),
        asks_(std::move(asks)),
        may_ask_less_(may_ask_less) {}

  env::awaitable<void> run();
  // True if a response was truncated and a smaller request is possible. Otherwise, a truncated
  // response makes the result partial.
  bool abandoned() const override { return too_much_; }

 private:
  env::awaitable<bool> ask(const holder& who, api::part_ask what) override;
  void note_missing_stores();
  bool take(const holder& who, const api::near_answer& got);
  duration patience_with(const holder& who) const;

  context_fetcher& of_;
  const std::vector<neighbour_ask> asks_;
  const bool may_ask_less_;
  bool too_much_ = false;
};

env::awaitable<void> context_fetcher::round::run() {
  of_.found_.begin_round(asks_);
  const std::pair<ulid, ulid> span = span_of(what_.q, asks_);
  co_await take_snapshots(span.first, span.second, of_.ingesters());
  if (abandoned()) co_return;
  note_missing_stores();
  (void)co_await ask_stores(stores_.plan().reading());
}

env::awaitable<bool> context_fetcher::round::ask(const holder& who, api::part_ask what) {
  if (who.own != nullptr) {
    auto finding = who.own->give_near(std::move(what), asks_);
    const api::near_answer own = co_await std::move(finding);
    co_return take(who, own);
  }
  auto asked = api::ask_near(in_.peers, who.address, who.half, std::move(what), asks_);
  const auto got =
      co_await env::with_timeout(loop(), patience_with(who), "no response", std::move(asked));
  if (got) co_return take(who, *got);
  const std::string why = "context: " + got.error().what;
  note_failure(who, why);
  if (got.error().code == errc::cancelled) co_return false;
  // Later rounds skip the node, unless it is a store that holds the only replica of some data.
  if (who.half == api::half::ingest) in_.silent.emplace(who.member, got.error().what);
  if (who.replaceable) in_.silent.emplace(who.member, why);
  co_return false;
}

duration context_fetcher::round::patience_with(const holder& who) const {
  if (who.half == api::half::ingest && in_.silent.contains(who.member)) return part_open_wait;
  return who.replaceable ? near_wait_replaceable : near_wait;
}

bool context_fetcher::round::take(const holder& who, const api::near_answer& got) {
  if (got.cut && may_ask_less_) {
    too_much_ = true;
    return true;
  }
  for (const coverage_gap& gap : got.covered.missing) note_failure(who, gap.text, gap.kind);
  of_.found_.learn(got.records, got.stops);
  return got.covered.missing.empty();
}

// The context may be incomplete if a store that sent matches has since left the cluster. The same
// applies to a store that has joined and left since then, because lines may have moved to it.
void context_fetcher::round::note_missing_stores() {
  const std::set<std::string> pinned = stores_.pinned_ids();
  const auto require = [&](const ulid& member, const std::string& name) {
    const std::string id = format(member);
    if (pinned.contains(id) || in_.tally.has_store_failed(id)) return;
    in_.tally.expect_store(id, name);
    in_.tally.store_failed(id, "it left the cluster before the lines around the matches were read");
  };
  for (const store_round::store& s : of_.first_.stores()) {
    if (!s.bucket) require(s.member, s.who);
  }
  for (const cluster::store_entry* e : stores_.roster().counted()) {
    if (!of_.first_.roster().counts(e->id)) require(e->id, "store " + format(e->id));
  }
}

// Returns only ingesters that were queried for matches. An ingester may still respond even if the
// store on the same node does not.
std::vector<cluster::member> context_fetcher::ingesters() const {
  std::vector<cluster::member> some;
  for (const cluster::member& m : in_.members.others()) {
    const bool silent = in_.tally.has_ingester_failed(format(m.id)) && in_.silent.contains(m.id);
    if (has_ingest(m.data.role) && answered_.contains(m.id) && !silent) some.push_back(m);
  }
  return some;
}

env::awaitable<void> context_fetcher::fetch(context_writer& writer) {
  const std::size_t least = writer.least_records();
  const std::size_t most = std::max(near_records_at_once, least);
  if (at_once_ == 0) at_once_ = most;
  api::part_ask what;
  what.q = q_;
  while (true) {
    round next(*this, what, writer.asks(at_once_), at_once_ > least);
    co_await next.run();
    if (!next.abandoned()) break;
    at_once_ = std::max(at_once_ / 2, least);
  }
  at_once_ = std::min(at_once_ + at_once_ / 8 + 1, most);
}

}  // namespace oklog::node
