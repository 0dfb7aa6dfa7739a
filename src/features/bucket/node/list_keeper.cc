#include "features/bucket/node/list_keeper.h"

#include "features/bucket/node/shorter_times.h"
#include "node/notices.h"
#include "oklog/env/repeat.h"

namespace oklog::node {
namespace {

constexpr duration report_patience = std::chrono::seconds(8);
constexpr std::size_t names_in_a_notice = 3;

std::string first_names(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), names_in_a_notice); ++i) {
    text.append(i == 0 ? "" : ", ").append(names[i]);
  }
  return names.size() > names_in_a_notice ? text + ", ..." : text;
}

api::bucket_life life_of(const bucket::stored_cluster& cluster) {
  const bucket::content_totals totals = bucket::contents({cluster}, false).totals();
  api::bucket_life life;
  life.id = cluster.id;
  life.objects = totals.objects;
  life.bytes = totals.bytes;
  if (totals.oldest_window) life.from = bucket::start_of_window(*totals.oldest_window);
  if (totals.newest_window) life.to = bucket::start_of_window(*totals.newest_window + 1);
  if (const auto day = cluster.last_listed_day()) {
    life.listed_until = bucket::start_of_window((*day + 1) * bucket::windows_in_day);
  }
  return life;
}

// A refusal by the bucket is not the fault of whoever asks the node.
error as_answer(error why) {
  if (why.code != errc::conflict && why.code != errc::not_found) why.code = errc::unavailable;
  return why;
}

}  // namespace

list_keeper::list_keeper(const bucket_parts& parts, erasure_ledger& erased)
    : parts_(parts),
      lives_(parts),
      times_(parts),
      prover_(parts),
      writer_(parts, prover_, erased),
      sweeper_(parts, erased) {}

env::awaitable<void> list_keeper::run() {
  return env::every(parts_.env.loop, parts_.options.timing.listing_every(),
                    [this] { return round(); });
}

env::awaitable<void> list_keeper::round() {
  lives_.watch_id();
  const bucket::contents_ptr known = parts_.index.fresh();
  if (!known || !parts_.may_write()) co_return;
  const result<> done = co_await work(known);
  // That the bucket is away is reported by others.
  const bool passing =
      done || done.error().code == errc::unavailable || done.error().code == errc::cancelled;
  const std::string failure = passing ? "" : done.error().what;
  if (!failure.empty() && failure != failure_) {
    parts_.env.log.warn("the bucket's day lists could not be brought up to date",
                        {{"err", failure}});
  }
  failure_ = failure;
}

// No step needs the success of another: without times, for example, nothing expires.
env::awaitable<result<>> list_keeper::work(bucket::contents_ptr known) {
  result<> outcome = co_await lives_.round(known);
  if (!outcome && outcome.error().code != errc::invalid) co_return outcome;
  const result<> times = co_await times_.update(known);
  look_at_coming_times(*known);
  const age_judge ages(parts_, times_);
  const std::vector<ulid> clusters = lives_.changeable(*known);
  const result<> lists = co_await writer_.round(clusters, ages);
  const result<> deletions = co_await sweeper_.round(clusters, ages);
  const result<> proofs = co_await prover_.round(known);
  for (const result<>& step : {lists, times, deletions, proofs}) {
    if (outcome) outcome = step;
  }
  co_return outcome;
}

void list_keeper::look_at_coming_times(const bucket::contents& known) {
  if (!times_.in_force()) return;
  const bool warned = !shorter_times_.empty();
  shorter_times_.clear();
  if (!times_.coming()) return;
  const times_ledger::change& coming = *times_.coming();
  shorter_times_ = shorter_time_notices(known.find({.to = ~0ULL}).objects, *times_.in_force(),
                                        coming.times, coming.at, parts_.store.log().rules());
  if (warned) return;
  for (const api::notice& n : shorter_times_) parts_.env.log.warn(n.text);
}

api::bucket_losses list_keeper::losses(const bucket::contents& known) const {
  api::bucket_losses all;
  for (const bucket::stored_cluster& cluster : known.clusters()) writer_.add_losses(cluster, all);
  return all;
}

void list_keeper::add_losses(const bucket::contents& known, api::node_status& s) const {
  const auto add = [&](notice_code code, const api::named_losses& some) {
    if (some.count == 0) return;
    s.attention.push_back(
        make_notice(code, {{"n", std::to_string(some.count)}, {"names", first_names(some.names)}}));
  };
  const api::bucket_losses all = losses(known);
  add("bucket_objects_lost", all.lost);
  add("bucket_objects_changed", all.damaged);
  add("bucket_objects_incomplete", all.incomplete);
  add("bucket_lists_lost", all.days);
  for (const bucket::stored_cluster& cluster : known.clusters()) {
    for (const auto& [number, day] : cluster.days) {
      for (const bucket::seen_list& list : day->lists) {
        if (!list.unreadable || list.unreadable->code != errc::invalid) continue;
        s.attention.push_back(
            make_notice("bucket_list_unreadable",
                        {{"day", bucket::format_day(number)}, {"reason", list.unreadable->what}}));
        return;
      }
    }
  }
}

void list_keeper::add_status(api::node_status& s) const {
  const bucket::contents_ptr known = parts_.index.current();
  if (!known) return;
  add_losses(*known, s);
  s.attention.insert(s.attention.end(), shorter_times_.begin(), shorter_times_.end());
  if (!failure_.empty()) {
    s.attention.push_back(make_notice("bucket_lists_failing", {{"reason", failure_}}));
  }
  if (const auto& refused = sweeper_.refused(); !refused.empty()) {
    s.attention.push_back(
        make_notice("bucket_deletions_refused", {{"n", std::to_string(refused.size())},
                                                 {"name", refused.begin()->first},
                                                 {"reason", refused.begin()->second.why}}));
  }
  for (const ulid& id : lives_.still_running()) {
    s.attention.push_back(
        make_notice("bucket_adopted_cluster_runs",
                    {{"id", format(id)},
                     {"key", bucket::key_of(parts_.index.cluster(), bucket::earlier_life{id})}}));
  }
  std::vector<std::string> others;
  for (const ulid& id : known->strangers()) others.push_back(format(id));
  if (others.empty()) return;
  s.notes.push_back(make_notice("bucket_has_other_clusters", {{"n", std::to_string(others.size())},
                                                              {"ids", first_names(others)}}));
}

env::awaitable<result<>> list_keeper::look_again(api::bucket_report& report) {
  result<> listed;
  if (parts_.index.cluster() != ulid()) listed = co_await parts_.index.refresh();
  CO_TRY(listed);
  CO_TRY_LET(report.others, co_await lives_.neighbours());
  co_return result<>();
}

env::awaitable<api::bucket_report> list_keeper::report() {
  api::bucket_report report;
  report.where = format(parts_.client.where());
  const result<> looked = co_await env::with_timeout(parts_.env.loop, report_patience,
                                                     "listing the bucket", look_again(report));
  if (!looked) report.problem = looked.error().what;
  const bucket::contents_ptr known = parts_.index.current();
  if (!known) co_return report;
  for (const bucket::stored_cluster& cluster : known->clusters()) {
    report.lives.push_back(life_of(cluster));
  }
  report.losses = losses(*known);
  co_return report;
}

result<> list_keeper::check_may_write() const {
  if (parts_.may_write()) return {};
  return fail(errc::unavailable,
              "this store may not change the bucket yet: its cluster has no id so far, or not all "
              "nodes know about buckets; see `oklog status`, and try again");
}

env::awaitable<result<>> list_keeper::adopt(ulid old) {
  CO_TRY(check_may_write());
  const result<> adopted = co_await lives_.adopt(old);
  if (!adopted) co_return as_answer(adopted.error());
  co_return adopted;
}

env::awaitable<result<api::bucket_losses>> list_keeper::accept_losses() {
  CO_TRY(check_may_write());
  result<> done = co_await parts_.index.refresh_all();
  const bucket::contents_ptr known = parts_.index.current();
  const age_judge ages(parts_, times_);
  api::bucket_losses accepted;
  std::vector<ulid> clusters;
  if (known) clusters = lives_.changeable(*known);
  for (const ulid& id : clusters) {
    if (done) done = co_await writer_.accept_losses(id, ages, accepted);
  }
  if (done) done = co_await parts_.index.refresh_all();
  if (!done) co_return as_answer(done.error());
  co_return accepted;
}

}  // namespace oklog::node
