#include "features/bucket/node/manifest_keeper.h"

#include <algorithm>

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

api::cluster_usage life_of(const bucket::stored_cluster& cluster) {
  const bucket::content_totals totals = bucket::contents({cluster}, false).totals();
  api::cluster_usage life;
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

bool is_former_id(const bucket::contents& known, const ulid& id) {
  return std::ranges::any_of(known.clusters().front().lives, [&id](const auto& life) {
    return life.cluster == id && !life.restored;
  });
}

// Maps S3 errors to `unavailable`, because the request to this node did not cause them.
error as_answer(error why) {
  if (why.code != errc::conflict && why.code != errc::not_found) why.code = errc::unavailable;
  return why;
}

}  // namespace

manifest_keeper::manifest_keeper(const bucket_context& context, erasure_ledger& erased,
                                 const former_ids& former)
    : context_(context),
      former_(former),
      lives_(context, former),
      times_(context),
      prover_(context),
      writer_(context, prover_, erased),
      sweeper_(context, erased) {}

env::awaitable<void> manifest_keeper::run() {
  return env::every(context_.env.loop, context_.options.timing.listing_every(),
                    [this] { return round(); });
}

env::awaitable<void> manifest_keeper::round() {
  lives_.watch_id();
  const bucket::contents_ptr known = context_.index.fresh();
  if (!known || !context_.may_write()) co_return;
  const result<> done = co_await work(known);
  // An unreachable bucket is reported elsewhere.
  const bool passing =
      done || done.error().code == errc::unavailable || done.error().code == errc::cancelled;
  const std::string failure = passing ? "" : done.error().what;
  if (!failure.empty() && failure != failure_) {
    context_.env.log.warn("cannot update the bucket's daily object lists", {{"err", failure}});
  }
  failure_ = failure;
}

// Runs later steps even if one fails. If the retention periods cannot be read, nothing expires.
env::awaitable<result<>> manifest_keeper::work(bucket::contents_ptr known) {
  result<> outcome = co_await lives_.round(known);
  if (!outcome && outcome.error().code != errc::invalid) co_return outcome;
  const result<> times = co_await times_.update(known);
  look_at_coming_times(*known);
  const age_judge ages(context_, times_);
  const std::vector<ulid> clusters = lives_.changeable(*known);
  const result<> manifests = co_await writer_.round(clusters, ages);
  const result<> deletions = co_await sweeper_.round(clusters, ages);
  const result<> proofs = co_await prover_.round(known);
  for (const result<>& step : {manifests, times, deletions, proofs}) {
    if (outcome) outcome = step;
  }
  co_return outcome;
}

void manifest_keeper::look_at_coming_times(const bucket::contents& known) {
  if (!times_.in_force()) return;
  const bool warned = !shorter_times_.empty();
  shorter_times_.clear();
  if (!times_.coming()) return;
  const times_ledger::change& coming = *times_.coming();
  shorter_times_ = shorter_time_notices(known.find({.to = ~0ULL}).objects, *times_.in_force(),
                                        coming.times, coming.at, context_.store.log().rules());
  if (warned) return;
  for (const api::notice& n : shorter_times_) context_.env.log.warn(n.text);
}

api::bucket_losses manifest_keeper::losses(const bucket::contents& known) const {
  api::bucket_losses all;
  for (const bucket::stored_cluster& cluster : known.clusters()) writer_.add_losses(cluster, all);
  for (const unadopted_objects& objects : former_.unadopted()) {
    if (!objects.declined) all.former_ids.push_back(objects.cluster);
  }
  return all;
}

void manifest_keeper::add_losses(const bucket::contents& known, api::node_status& s) const {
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
  for (const ulid& id : all.former_ids) {
    s.attention.push_back(make_notice("bucket_former_id", {{"id", format(id)}}));
  }
  for (const bucket::stored_cluster& cluster : known.clusters()) {
    for (const auto& [number, day] : cluster.days) {
      for (const bucket::seen_manifest& manifest : day->manifests) {
        if (!manifest.unreadable || manifest.unreadable->code != errc::invalid) continue;
        s.attention.push_back(make_notice(
            "bucket_list_unreadable",
            {{"day", bucket::format_day(number)}, {"reason", manifest.unreadable->what}}));
        return;
      }
    }
  }
}

void manifest_keeper::add_status(api::node_status& s) const {
  const bucket::contents_ptr known = context_.index.current();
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
    s.attention.push_back(make_notice(
        "bucket_adopted_cluster_runs",
        {{"id", format(id)},
         {"key", bucket::key_of(context_.index.cluster(), bucket::adopted_cluster{id})}}));
  }
  std::vector<std::string> others;
  for (const ulid& id : known->strangers()) {
    if (!former_.find(id)) others.push_back(format(id));
  }
  if (others.empty()) return;
  s.notes.push_back(make_notice("bucket_has_other_clusters", {{"n", std::to_string(others.size())},
                                                              {"ids", first_names(others)}}));
}

env::awaitable<result<>> manifest_keeper::look_again(api::bucket_report& report) {
  result<> listed;
  if (context_.index.cluster() != ulid()) listed = co_await context_.index.refresh();
  CO_TRY(listed);
  CO_TRY_LET(report.others, co_await lives_.neighbours());
  co_return result<>();
}

env::awaitable<api::bucket_report> manifest_keeper::report() {
  api::bucket_report report;
  report.where = format(context_.client.where());
  const result<> looked = co_await env::with_timeout(context_.env.loop, report_patience,
                                                     "listing the bucket", look_again(report));
  if (!looked) report.problem = looked.error().what;
  const bucket::contents_ptr known = context_.index.current();
  if (!known) co_return report;
  for (const bucket::stored_cluster& cluster : known->clusters()) {
    report.lives.push_back(life_of(cluster));
    report.lives.back().former = is_former_id(*known, cluster.id);
  }
  report.losses = losses(*known);
  co_return report;
}

result<> manifest_keeper::check_may_write() const {
  if (context_.may_write()) return {};
  if (context_.members.hold().on) {
    return fail(errc::conflict,
                "this cluster is on hold after being restored from a backup, so it does not modify "
                "the bucket. Run `oklog restore resume` first");
  }
  return fail(errc::unavailable,
              "this store cannot modify the bucket yet, because the cluster has no ID yet or some "
              "nodes do not support buckets. Check `oklog status`, then try again");
}

env::awaitable<result<>> manifest_keeper::adopt(ulid old, bool is_former) {
  CO_TRY(check_may_write());
  const result<> adopted = co_await lives_.adopt(old, is_former);
  if (!adopted) co_return as_answer(adopted.error());
  co_return adopted;
}

env::awaitable<result<api::bucket_losses>> manifest_keeper::accept_losses() {
  CO_TRY(check_may_write());
  result<> done = co_await context_.index.refresh_all();
  const bucket::contents_ptr known = context_.index.current();
  const age_judge ages(context_, times_);
  api::bucket_losses accepted;
  std::vector<ulid> clusters;
  if (known) clusters = lives_.changeable(*known);
  for (const ulid& id : clusters) {
    if (done) done = co_await writer_.accept_losses(id, ages, accepted);
  }
  if (done) done = co_await context_.index.refresh_all();
  if (!done) co_return as_answer(done.error());
  co_return accepted;
}

}  // namespace oklog::node
