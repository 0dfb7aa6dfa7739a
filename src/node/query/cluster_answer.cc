#include "node/query/cluster_answer.h"

#include "node/coverage/accounts.h"
#include "node/query/old_hours.h"
#include "oklog/base/invariant.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/node_name.h"
#include "oklog/query/series_question.h"
#include "oklog/query/tables/block_table.h"

namespace oklog::node {
namespace {

constexpr int attempts_max = 3;  // A query starts again whenever it learns of new erasures.
constexpr std::size_t sources_max = 1024;    // This includes the replacements of failed sources.
constexpr std::size_t unread_parts_max = 8;  // Beyond this, others read all of a store's share.
// This limits the delay that deferred requests can add to a query that needs them after all.
constexpr duration deferral_max = std::chrono::milliseconds(150);
constexpr duration summary_wait = std::chrono::milliseconds(50);

query query_for_cluster(query q, const match_form& form, const membership& members) {
  if (form.counts != nullptr) {
    q.order = output_order::ascending;
    q.limit = no_limit;
  }
  q.context.by_labels = std::ranges::all_of(members.others(), [](const cluster::member& m) {
    return m.state == cluster::state::left ||
           cluster::keeps_up(cluster::abilities_of(m.data).reads, cluster::label_context_format);
  });
  return q;
}

std::unique_ptr<old_hours_visit> visit_for(const own_parts& own, const query& q,
                                           const match_form& form) {
  if (own.bucket() == nullptr) return nullptr;
  // A caller that takes records may stop whenever it has enough.
  const bool may_stop = q.limit != no_limit || form.as_records();
  return own.bucket()->visit(q, may_stop && q.order == output_order::descending);
}

}  // namespace

cluster_answer::cluster_answer(env::environment env, const membership& members, query q,
                               match_form form, std::size_t memory, own_parts& own)
    : env_(env),
      members_(members),
      form_(std::move(form)),
      q_(query_for_cluster(std::move(q), form_, members)),
      own_(own),
      bucket_(visit_for(own, q_, form_)),
      sources_{env, client_for_query(env), q_, form_.counts, memory / 2, tally_},
      round_(sources_.peers, members, q_.needs_labels(), bucket_.get()),
      planner_(round_.plan(), q_),
      near_({sources_.peers, members, own, memory / 4, tally_, silent_, bucket_.get()}, q_, round_,
            sources_.answered),
      tasks_(env.loop) {
  if (!members_.doubt().empty()) tally_.doubt(gap_kind::unknown_nodes, members_.doubt());
}
cluster_answer::~cluster_answer() = default;

// The ingesters are asked before the stores, so that a record that moves to a store in the meantime
// is found in at least one of them (rule K17).
env::awaitable<void> cluster_answer::open() {
  written_ = co_await own_.sources(q_);
  tasks_.spawn(watch());
  const boot_time begun = env_.clock.boot();
  accounting start;
  for (int attempt = 1;; ++attempt) {
    start = account_now(env_, members_, {}, q_);
    (void)erasures_.update(own_.erasures(), q_);
    q_.erased = erasures_.listed();
    co_await ask_ingesters();
    INVARIANT(attempt > 1 || round_.stores().empty(),
              "K17: the ingesters are pinned before the stores");
    co_await pin_stores();
    const bool learned = co_await learn_erasures();
    if (!learned) break;
    REACHED("E5: a query started again because it learned of an erasure");
    if (attempt == attempts_max) {
      tally_.doubt(gap_kind::erasure,
                   "new erasures kept arriving while the query was starting. Run the query again");
      break;
    }
    for (const auto& s : sources_.all) s->close();
    for (const auto& s : sources_.all) co_await s->join();
    sources_.all.clear();
  }
  snapshot_time_ = env_.clock.boot() - begun;
  for (const auto& [id, reason] : silent_) members_.report_failed_request(id);
  decide_coverage(std::move(start));
  co_await ask_stores();
  // If another node has responded, its erasures have been compared with this node's.
  const std::string doubt = own_.erasures().doubt();
  if (nodes_queried() == 1 && !doubt.empty()) tally_.doubt(gap_kind::node_failed, doubt);
  if (form_.counts != nullptr) {
    merge_.emplace(q_, 0, *form_.counts);
  } else {
    merge_.emplace(q_, 0, form_.packer);
  }
  for (const auto& s : sources_.all) (void)merge_->add_source(s->target.request.start);
  if (form_.packer && q_.context.wanted()) context_.emplace(q_, near_.found());
  if (context_) context_->set_tap(form_.context_tap);
  sources_.note_news();
}

env::awaitable<void> cluster_answer::ask_ingesters() {
  if (auto mine = own_.pin(api::half::ingest, q_.from, q_.to, sources_.memory / 2)) {
    tally_.expect_ingester(format(members_.self().id), "");
    ask_ingester({api::half::ingest, members_.self().id, "", "", std::move(mine), {}});
  }
  std::size_t asked = 0;
  for (const cluster::member& m : members_.others(serves_ingest)) {
    // Skip an ingester that did not respond in an earlier attempt.
    if (tally_.has_ingester_failed(format(m.id)) && silent_.contains(m.id)) continue;
    const std::string who = "ingester " + describe_member(m);
    tally_.expect_ingester(format(m.id), who);
    if (++asked > members_asked_max) {
      tally_.ingester_failed(format(m.id), not_asked().what);
    } else {
      ask_ingester({api::half::ingest, m.id, who, format(m.data.api()), nullptr, {}});
    }
  }
  co_await until_started();
}

env::awaitable<void> cluster_answer::pin_stores() {
  const auto [from, to] = context_range(q_);
  const std::size_t most = members_asked_max - std::min(sources_.all.size(), members_asked_max);
  co_await round_.ask(from, to, own_, sources_.memory / 2, most, tally_, silent_);
}

// Returns true if there are new erasures in the range, which the ingesters' matches may ignore.
env::awaitable<bool> cluster_answer::learn_erasures() {
  differing_nodes others;
  const std::string ours = erased_mark(q_.erased, q_.from, q_.to);
  for (const auto& s : sources_.all) {
    const bool differs = s->progress().responded && s->progress().summary.erased != ours;
    if (differs && !s->target.own) others[s->target.member] = s->target.address;
  }
  round_.add_differing(q_.erased, others);
  if (others.empty()) co_return false;
  const known_erasures known = own_.erasures();
  std::vector<std::string> failures = co_await known.learn(env_.loop, std::move(others));
  for (std::string& why : failures) tally_.doubt(gap_kind::node_failed, std::move(why));
  // This updates a copy, so that step() still hides the new records after the last attempt.
  co_return erasure_barrier(erasures_).update(known, q_);
}

// At this point, the only sources are the ingesters of the last attempt.
void cluster_answer::decide_coverage(accounting start) {
  note_departures(start, members_);
  snapshot_holders holders{{}, round_.pinned_ids()};
  for (const auto& s : sources_.all) holders.ingesters.insert(format(s->target.member));
  coverage_.emplace(std::move(start), round_.roster(), std::move(holders), tally_, bucket_.get());
}

env::awaitable<void> cluster_answer::ask_stores() {
  for (const store_round::store& s : round_.stores()) {
    if (!s.bucket) sources_.answered.insert(s.member);
  }
  if (form_.counts != nullptr && !own_.disabled().has(shortcut::store_totals)) {
    id_stretches queued;
    for (const auto& s : sources_.all)
      std::ranges::copy(s->progress().queued, std::back_inserter(queued));
    round_.plan().plan_sums({q_.from, q_.to}, std::move(queued));
  }
  const bool may_defer = q_.limit != no_limit && !own_.disabled().has(shortcut::deferred_requests);
  release_at_ = env_.clock.boot() + deferral_max;
  for (store_request& r : planner_.first_requests(may_defer)) ask_store(std::move(r));
  // An empty source stops the merge where the bucket's gaps begin to matter.
  if (const auto gate = bucket_ ? bucket_->gate() : std::nullopt) {
    ask_store({round_.stores().size() - 1, {}, planner_.range_from(*gate), *gate});
  }
  co_await until_started();
}

env::awaitable<void> cluster_answer::until_started() {
  while (true) {
    handle_failures();
    const bool starting = std::ranges::any_of(sources_.all, &result_source::is_starting);
    const bool stopped = co_await env::is_cancelled();
    if (!starting || stopped) co_return;
    co_await sources_.news.wait();
  }
}

api::part_ask cluster_answer::request(const id_stretch& range) const {
  api::part_ask ask;
  ask.shape_services = true;
  ask.q = q_;
  ask.q.from = range.min;
  ask.q.to = range.max;
  ask.q.labels = q_.needs_labels();      // The merge evaluates the labels again (rule K28).
  ask.hashes = form_.counts != nullptr;  // A count needs only hashes to recognize duplicates.
  if (!ask.hashes) return ask;
  const count_question& counted = form_.counts->question();
  ask.by = counted.fields;
  ask.table = counted.series;
  if (counted.of_blocks) ask.table = counted.of_blocks;
  ask.memory = counted.memory;
  return ask;
}

void cluster_answer::ask_ingester(source_target to) {
  INVARIANT(!coverage_, "K43: no ingester is pinned after the coverage has been decided");
  api::part_ask ask = request({q_.from, q_.to});
  if (!to.own) ask.node = format(to.member);
  to.request.start = planner_.first_id();
  sources_.all.push_back(std::make_unique<result_source>(sources_, std::move(to), std::move(ask),
                                                         source_state::connecting, false));
}

void cluster_answer::ask_store(store_request r) {
  INVARIANT(coverage_.has_value(), "K43: the coverage is decided before a store is read");
  const store_round::store& store = round_.stores()[r.store];
  if (sources_.open_sources() >= 2 * members_asked_max || sources_.all.size() >= sources_max) {
    // Nobody will read these copies, so the result is partial however many replicas exist.
    tally_.doubt(gap_kind::node_failed, store.who + ": the query would need too many requests");
    return;
  }
  api::part_ask ask = request(r.range);
  if (r.sums) ask.sums = {ulid::ms_max, form_.counts->axis(), form_.counts->question().calc};
  // Only the merge sees the labels of all replicas together, so it needs all their records. A hash
  // has no fields, however, so a store must evaluate a count's conditions on the text by itself.
  const bool unfiltered = r.undecided && !(ask.hashes && q_.where.asks_text());
  if (unfiltered) {
    ask.q.where = {};
    ask.q.limit = no_limit;
  }
  if (store.pin) ask.pin = (*store.pin)->token;
  for (const std::size_t n : r.copies) ask.partitions.push_back(round_.plan().copies()[n].where);
  std::sort(ask.partitions.begin(), ask.partitions.end());
  if (merge_) (void)merge_->add_source(r.start);
  const auto first =
      store.bucket || r.deferred ? source_state::estimating : source_state::connecting;
  source_target to{api::half::store, store.member, store.who,   store.address,
                   store.own,        std::move(r), store.bucket};
  sources_.all.push_back(std::make_unique<result_source>(
      sources_, std::move(to), std::move(ask), first, unfiltered && q_.where.asks_text()));
}

// --- Merging

bool cluster_answer::done() const {
  return merge_->done() && sources_.sums.empty() && !context_busy_ && !context_waits();
}

env::awaitable<result<std::string>> cluster_answer::step(const taker& take, env::lane on) {
  if (context_waits()) {
    co_await near_.fetch(*context_);
  } else if (!context_busy_) {
    co_await feed_merge();
  }
  // A client may take hours to read its lines. A count uses the erasures from its start.
  if (form_.counts == nullptr && erasures_.update(own_.erasures(), q_)) {
    q_.erased = erasures_.listed();
    merge_->hide(q_.erased);
    if (context_) context_->hide(q_.erased);
  }
  const std::uint64_t before = merge_->records();
  std::string piece = co_await env::offload(env_.loop, take, on);
  for (auto& [number, why] : merge_->take_failed()) {
    sources_.all[number]->reject(std::move(why));
    sources_.note_news();  // The merge must continue even if there is no replacement.
  }
  handle_failures();
  for (std::size_t n = 0; n < sources_.all.size(); ++n) {
    sources_.all[n]->set_bytes_in_merge(merge_->waiting_bytes(n));
  }
  sources_.room.notify();
  const bool took = form_.as_records() ? merge_->records() > before : !piece.empty();
  idle_ = !took && !context_busy_ && !context_waits();
  if (!merge_->done()) release_deferred();
  co_return std::move(piece);
}

env::awaitable<void> cluster_answer::feed_merge() {
  while (idle_ && !sources_.has_news) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    co_await sources_.news.wait();
  }
  sources_.has_news = false;
  handle_failures();
  for (time_histogram& sums : std::exchange(sources_.sums, {}))
    merge_->add_counted(std::move(sums));
  for (std::size_t n = 0; n < sources_.all.size(); ++n) sources_.all[n]->feed(*merge_, n);
}

void cluster_answer::release_deferred() {
  std::optional<ulid> frontier;  // The merge has returned everything before this ID.
  for (std::size_t n = 0; idle_ && n < sources_.all.size(); ++n) {
    if (sources_.all[n]->state() == source_state::closed) continue;
    if (!frontier || planner_.later(*frontier, reached(n)) == *frontier) frontier = reached(n);
  }
  for (const auto& s : sources_.all) {
    if (!s->is_deferred()) continue;
    const ulid& start = s->target.request.start;
    if (!s->target.bucket) {
      if (frontier == start) release_stores();
    } else if (frontier == start || !bucket_->may_end_early()) {
      bucket_->arrive_at(start);
      s->release();
    }
  }
}

void cluster_answer::release_stores() {
  for (const auto& s : sources_.all) {
    if (s->is_deferred() && !s->target.bucket) s->release();
  }
}

std::string cluster_answer::take_output() {
  if (!context_) return merge_->take_output();
  std::string piece;
  context_busy_ = context_->take_from(*merge_, piece);
  return piece;
}

env::awaitable<void> cluster_answer::finish() {
  REACHED_IF(coverage_ && std::ranges::any_of(members_.others(serves_store),
                                              [this](const cluster::member& m) {
                                                return !tally_.stores().contains(format(m.id));
                                              }),
             "K43: a store returned during a query");
  tasks_.stop();
  // A source's statistics are in its summary, so wait briefly for summaries that are on their way.
  const auto is_awaited = [this](const auto& s) {
    return merge_ && merge_->done() && s->owes_only_summary();
  };
  for (const auto& s : sources_.all) {
    if (!is_awaited(s)) s->stop();
  }
  const boot_time until = env_.clock.boot() + summary_wait;
  for (bool in_time = true; in_time && std::ranges::any_of(sources_.all, is_awaited);) {
    in_time = co_await sources_.news.wait_for(std::max(until - env_.clock.boot(), duration()));
  }
  for (const auto& s : sources_.all) s->stop();
  for (const auto& s : sources_.all) co_await s->join();
  co_await tasks_.join();
  if (form_.counts != nullptr) form_.counts->add(merge_->take_counts());
  finished_ = true;
}

coverage cluster_answer::answered() const {
  if (coverage_) return coverage_->current();
  coverage unread;
  unread.add_missing(gap_kind::cut_off, "the query ended before it read any data");
  return unread;
}

bool cluster_answer::unlabelled() const {
  const auto reported = [](const auto& s) { return s->progress().summary.stats.unlabelled; };
  return (merge_ && merge_->unlabelled()) || std::ranges::any_of(sources_.all, reported);
}

coverage cluster_answer::covered() const {
  coverage c = answered();
  c.sources = written_;
  own_.add_notes(q_, c);
  for (const auto& s : sources_.all) {
    const bool used = s->progress().sent_blocks || q_.context.wanted();
    if (used && s->progress().terms.lacks_added) c.add_without_added_parts(s->target.who);
  }
  if (q_.limit != no_limit && merge_ && merge_->hidden() > 0) {
    c.add_missing(
        gap_kind::erasure,
        "lines were erased during the query, so other matching lines may be missing. Run the query "
        "again");
  }
  if (!unlabelled()) return c;
  for (const auto& s : sources_.all) {
    if (!s->progress().terms.outdated || !s->progress().sent_blocks) continue;
    c.add_missing(gap_kind::old_version, s->target.who +
                                             " runs a version that does not support labels, so its "
                                             "lines cannot be filtered by label");
  }
  c.add_unlabelled();
  return c;
}

query_profile cluster_answer::profile() const {
  query_profile p;
  p.planned.add(shortcut::cached_catalogs);
  if (form_.counts != nullptr) p.planned.add(shortcut::store_totals);
  if (q_.limit != no_limit) p.planned.add(shortcut::deferred_requests);
  p.disabled = own_.disabled();
  for (const shortcut s : p.disabled.list()) p.planned.remove(s);
  p.snapshot_time = snapshot_time_;
  p.failovers = failovers_;
  for (const store_round::store& s : round_.stores()) {
    if (s.pin) p.note(shortcut::cached_catalogs, (*s.pin)->cached_days);
  }
  const result_source* slowest = nullptr;
  for (const auto& s : sources_.all) {
    if (s->progress().summed) p.note(shortcut::store_totals, 1);
    if (s->target.bucket) continue;
    if (s->state() == source_state::deferred) p.note(shortcut::deferred_requests, 1);
    if (slowest == nullptr || s->progress().busy > slowest->progress().busy) slowest = s.get();
  }
  if (slowest == nullptr || nodes_queried() == 1) return p;
  p.slowest_node = cluster::with_node_names(format(slowest->target.member), members_.all());
  p.slowest_time = slowest->progress().busy;
  return p;
}

std::size_t cluster_answer::nodes_queried() const {
  return sources_.answered.size() + (sources_.answered.contains(members_.self().id) ? 0 : 1);
}

// A source that has already reached its limit reports only the data that it has looked at.
env::awaitable<query_stats> cluster_answer::estimate() {
  query_stats expected;
  for (const auto& s : sources_.all) expected.add(s->progress().estimate);
  query_stats all = stats();
  all.segments_queried = expected.segments_queried;
  all.max_data_set_bytes = expected.max_data_set_bytes;
  co_return all;
}

query_stats cluster_answer::stats() const {
  query_stats all;
  all.profile = profile();
  for (const auto& s : sources_.all) all.add(s->progress().summary.stats);
  all.records_matched = finished_ ? merge_->records() : 0;
  all.unlabelled = unlabelled();
  if (bucket_) bucket_->add_to(all);
  all.nodes_queried = nodes_queried();
  return all;
}

// --- Failover (rules K18, K20)

// The merge may be running on the thread pool, so this task must not touch it.
env::awaitable<void> cluster_answer::watch() {
  while (true) {
    co_await env_.loop.sleep(stall_check_every);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    if (env_.clock.boot() >= release_at_) release_stores();
    for (std::size_t n = 0; n < sources_.all.size(); ++n) {
      const source_target& to = sources_.all[n]->target;
      if (to.half != api::half::store || !sources_.all[n]->check_stall()) continue;
      if (!round_.plan().replaceable(to.request.store, to.request.copies)) continue;
      if (stalled_.insert(n).second) sources_.note_news();
    }
  }
}

// This runs between two steps of the merge, so that a replacement can start where the merge is.
void cluster_answer::handle_failures() {
  for (std::size_t n = 0; n < sources_.all.size(); ++n) {
    result_source& s = *sources_.all[n];
    if (const auto parts = s.take_unread(); !parts.empty()) replace_unread(n, parts);
    if (s.state() == source_state::failed) replace_failed(n);
    if (stalled_.erase(n) > 0 && s.state() != source_state::closed) replace_stalled(n);
  }
}

void cluster_answer::replace_failed(std::size_t number) {
  const source_target& to = sources_.all[number]->target;
  const source_progress& got = sources_.all[number]->progress();
  const ulid at = reached(number);
  drop(number);
  if (got.failure->code == errc::cancelled) return;
  const std::string why = got.failure->what;
  env_.log.warn("ran a query without one of its sources", {{"source", to.who}, {"err", why}});
  tally_.failed(to.half, to.member, why);
  if (to.half == api::half::store) {
    (void)take_over(to.request.store, trouble::failed, to.request.copies, at);
  } else if (!got.responded) {
    // The node's store will not be asked either, so the message names the whole node.
    silent_.emplace(to.member, why);
    for (const cluster::member& m : members_.all()) {
      if (m.id != to.member) continue;
      tally_.expect_ingester(format(m.id), kind(m.data.role) + describe_member(m));
    }
  }
}

void cluster_answer::replace_stalled(std::size_t number) {
  const result_source& s = *sources_.all[number];
  const store_request& r = s.target.request;
  // Sums that are still to come would include every copy, so others must take over all or nothing.
  const auto replaceable = [&](std::size_t n) { return round_.plan().replaceable(r.store, {n}); };
  if (s.owes_sums() && !std::ranges::all_of(r.copies, replaceable)) return;
  if (hand_over(number, trouble::slow)) tally_.store_failed(format(s.target.member), was_silent);
}

// Another store reads the rest of each damaged copy, while this source sends what it can read.
void cluster_answer::replace_unread(std::size_t number,
                                    const std::vector<api::unread_part>& parts) {
  const source_target& to = sources_.all[number]->target;
  const std::size_t total = sources_.all[number]->progress().unread_parts;
  if (to.half == api::half::ingest) {  // No other node has an ingester's or the bucket's data.
    for (const api::unread_part& part : parts)
      tally_.ingester_failed(format(to.member), part.why, part.kind);
  } else if (to.bucket) {
    // The summary has all reasons, but a limit may end the query before it arrives.
    if (total == parts.size()) bucket_->note_missing({parts.front().kind, parts.front().why});
  } else if (total > unread_parts_max) {
    // The disk is probably failing, so avoid a separate request for each of its partitions.
    tally_.store_failed(format(to.member), parts.front().why, gap_kind::unreadable);
    (void)hand_over(number, trouble::failed);
  } else {
    const auto partition_of = [this](std::size_t n) { return round_.plan().copies()[n].where; };
    for (const api::unread_part& part : parts) {
      const auto copy = std::ranges::find(to.request.copies, part.where, partition_of);
      if (copy == to.request.copies.end()) continue;
      tally_.store_failed(format(to.member), part.why, gap_kind::unreadable);
      REACHED("K20: a query read a damaged partition from another store");
      const ulid at = planner_.later(part.from, reached(number));
      (void)take_over(to.request.store, trouble::failed, {*copy}, at);
    }
  }
}

// Returns true if other stores take over all of the source's copies. Otherwise the query keeps
// waiting for the remaining ones, because a slow store may still respond.
bool cluster_answer::hand_over(std::size_t number, trouble what) {
  store_request& r = sources_.all[number]->target.request;
  r.copies = take_over(r.store, what, r.copies, reached(number));
  if (r.copies.empty()) drop(number);
  return r.copies.empty();
}

// Returns the copies that no other store can read.
std::vector<std::size_t> cluster_answer::take_over(std::size_t store, trouble what,
                                                   std::vector<std::size_t> copies,
                                                   const ulid& from) {
  request_planner::takeover instead = planner_.replace(store, what, std::move(copies), from);
  if (!instead.requests.empty()) ++failovers_;
  for (store_request& r : instead.requests) ask_store(std::move(r));
  return std::move(instead.left);
}

void cluster_answer::drop(std::size_t number) {
  if (merge_) (void)merge_->drop(number);
  sources_.all[number]->close();
}

// Returns the ID before which the merge has all of the source's matches.
ulid cluster_answer::reached(std::size_t number) const {
  const result_source& s = *sources_.all[number];
  const ulid merged = merge_ ? merge_->reached(number) : s.target.request.start;
  return planner_.later(merged, s.progress().summed.value_or(merged));
}

}  // namespace oklog::node
