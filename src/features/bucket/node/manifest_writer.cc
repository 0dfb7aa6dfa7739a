#include "features/bucket/node/manifest_writer.h"

#include <algorithm>

#include "features/bucket/manifests/garbage.h"
#include "features/bucket/search/footer.h"
#include "oklog/base/invariant.h"
#include "oklog/loss/report.h"

namespace oklog::node {
namespace {

constexpr std::size_t manifests_a_round = 1000;
// If more days than this are due, it is cheaper to list everything than to list each day.
constexpr std::size_t days_listed_singly = 8;

std::uint64_t day_at(wall_time time) {
  return bucket::day_of(static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(time), 0)) /
                        window_ms);
}

std::string manifest_job(const ulid& cluster, std::uint64_t day) {
  return bucket::folder_of(cluster) + bucket::format_day(day);
}

std::string gap_job(const ulid& cluster, std::uint64_t day) {
  return manifest_job(cluster, day) + " gap";
}

// Returns true if an erased object waits for a manifest that the bucket dated in the future. The
// wait before its deletion cannot begin until there is a manifest with a correct timestamp.
bool delays_erasure(const bucket::stored_day& day, const bucket_context& context) {
  const std::optional<wall_time> now = context.client.clock();
  if (!now || !day.named) return false;
  const wall_time future = *now + context.options.timing.hold;
  const auto is_misdated = [&](const bucket::seen_manifest& manifest) {
    return !manifest.replaced() && manifest.modified > future;
  };
  const auto is_waiting = [&](const bucket::manifest_entry& entry) {
    return entry.state == bucket::object_state::erased && entry.marked > future &&
           day.seen(entry.object.name) != nullptr;
  };
  return std::ranges::any_of(day.manifests, is_misdated) &&
         std::ranges::any_of(day.named->entries, is_waiting);
}

// A manifest must not be replaced if it has a newer format or if access to it is denied.
bool is_off_limits(const bucket::stored_day& day) {
  return std::any_of(day.manifests.begin(), day.manifests.end(),
                     [](const bucket::seen_manifest& manifest) {
                       return manifest.unreadable && manifest.unreadable->code == errc::invalid;
                     });
}

topic_floors of_bucket_topics(topic_floors floors, const keep_rules& rules) {
  for (const auto& [topic, time] : rules.topics()) {
    if (time.bucket == duration()) floors.forget(topic);
  }
  return floors;
}

// Returns the first day after all partitions that have moved from the disks to the bucket.
std::uint64_t first_day_on_disks(const removal_floors& removed, const topic_floors& since) {
  std::uint64_t day = 0;
  const auto add = [&](std::string_view topic) {
    const std::uint64_t window = removed.off_disk.of(topic);
    if (window <= std::max(removed.discarded.of(topic), since.of(topic))) return;
    day = std::max(day, bucket::day_of(window - 1) + 1);
  };
  add("");  // The empty name stands for all topics without a rule.
  for (const auto& [topic, window] : removed.off_disk.named()) add(topic);
  return day;
}

bool ends_the_round(const error& why) {
  return why.code == errc::unavailable || why.code == errc::cancelled;
}

}  // namespace

manifest_writer::manifest_writer(const bucket_context& context, const merge_prover& prover,
                                 erasure_ledger& erased)
    : context_(context),
      prover_(prover),
      erased_(erased),
      due_(context.env.clock),
      written_(context.registry.make_counter(
          "oklog_bucket_day_lists_written_total",
          "Day lists (daily indexes of the bucket's objects) that this store has written.")) {}

std::set<std::uint64_t> manifest_writer::days_with_uploads(const bucket::contents& known,
                                                           wall_time now) const {
  const store_log& log = context_.store.log();
  std::set<std::uint64_t> days;
  for (const segment_ptr& segment : log.live()) {
    const partition& where = segment->footer.partition;
    const std::uint64_t day = bucket::day_of(where.window);
    if (known.has_manifest(day) || days.contains(day) || !known.objects_of(where).empty()) continue;
    const duration in_bucket = log.rules().longest_of(segment->footer.topics).bucket;
    const bool wanted =
        in_bucket > duration() && now - in_bucket < bucket::start_of_window(where.window + 1);
    if (wanted && !log.describe(where)->damaged) days.insert(day);
  }
  return days;
}

manifest_writer::cluster_plan manifest_writer::plan_for(const bucket::stored_cluster& cluster,
                                                        const age_judge& ages) const {
  cluster_plan plan;
  plan.id = cluster.id;
  plan.own = cluster.id == context_.index.cluster();
  plan.ages = &ages;
  plan.origin = cluster.origin();
  plan.origin.expired_before = bucket::first_needed_day(cluster, ages.first_kept_day(cluster.id));
  const bool first_manifest = plan.origin.first_day == bucket::manifest_origin().first_day;
  const auto last_listed = cluster.last_listed_day();
  plan.last_listed = last_listed;
  if (plan.own) {
    removal_floors removed = context_.store.roster().roster().floors();
    removed.raise(context_.store.log().removed());
    const keep_rules& rules = context_.store.log().rules();
    if (first_manifest) plan.origin.since = of_bucket_topics(removed.off_disk, rules);
    plan.discarded = of_bucket_topics(removed.discarded, rules);
    plan.left_before = first_day_on_disks(removed, plan.origin.since);
    plan.due_before = day_at(ages.time_for_manifests() - context_.options.timing.list_after);
    plan.uploading = days_with_uploads(*context_.index.current(), ages.time_for_manifests());
    if (context_.lost_records) plan.lost_records = context_.lost_records();
  } else if (const auto newest = cluster.newest_window()) {
    plan.due_before = std::min(bucket::day_of(*newest), day_at(ages.time_for_manifests())) + 1;
    plan.left_before = last_listed ? *last_listed + 1 : 0;
  }
  plan.due_before = std::max(plan.due_before, last_listed ? *last_listed + 1 : 0);
  const std::uint64_t oldest = cluster.days.empty() ? ~0ULL : cluster.days.begin()->first;
  const std::uint64_t last_due = std::max<std::uint64_t>(plan.due_before, 1) - 1;
  plan.gapless_from =
      std::max(std::min(last_due, std::max(oldest, ages.first_day_worth_a_manifest(cluster.id))),
               plan.origin.expired_before);
  return plan;
}

bool manifest_writer::is_damaged(const ulid& cluster, const bucket::seen_object& object) const {
  const auto at = damaged_.find(bucket::key_of(cluster, object.name));
  return at != damaged_.end() && at->second == object.modified;
}

bucket::manifest_news manifest_writer::news_for(const cluster_plan& plan,
                                                const bucket::stored_day& day) const {
  bucket::manifest_news news{plan.id, plan.origin};
  if (day.day >= plan.gapless_from)
    news.origin.first_day = std::min(plan.origin.first_day, day.day);
  // Record the hours that expired without an upload because the nodes had no bucket at the time.
  if (!day.named && day.day * bucket::windows_in_day < plan.discarded.highest()) {
    news.origin.since.raise(plan.discarded);
  }
  // If the manifest is lost and the disks no longer have the day, objects may be missing unnoticed.
  const bool had_manifest = !day.manifests.empty() || day.day >= plan.origin.begin();
  news.gap = !day.named && had_manifest && day.day < plan.left_before;
  for (const bucket::seen_object& object : bucket::unread_objects(day)) {
    if (is_damaged(plan.id, object)) news.damaged.insert(object.name);
  }
  news.lost_records = plan.lost_records;
  if (plan.own) news.contained = prover_.contained(day);
  erased_.add_news(day, news);
  news.age = [ages = plan.ages](const bucket::stored_object& object) {
    return ages->age_of(object);
  };
  return news;
}

// The newest manifest must record the first day, so that the loss of old manifests is detected.
bool manifest_writer::is_worth_writing(const cluster_plan& plan, const bucket::stored_day& day,
                                       const bucket::day_manifest& next) {
  if (bucket::is_worth_writing(day, next)) return true;
  const bucket::manifest_origin& said = day.named->origin;
  return day.day == plan.last_listed &&
         (said.first_day != next.origin.first_day || said.since != next.origin.since);
}

bool manifest_writer::has_news(const cluster_plan& plan, const bucket::stored_day& day) const {
  const bucket::manifest_news news = news_for(plan, day);
  return bucket::unread_objects(day).size() > news.damaged.size() ||
         delays_erasure(day, context_) ||
         is_worth_writing(plan, day, bucket::next_manifest(day, news));
}

bool manifest_writer::is_due(const cluster_plan& plan, const bucket::stored_day& day) {
  const bool expired =
      day.day < plan.origin.expired_before && day.objects.empty() && !day.has_manifest();
  if (expired || is_off_limits(day) || !has_news(plan, day)) return false;
  // Write erasure findings immediately, because only this store has them and a receipt is waiting.
  bucket::manifest_news findings{plan.id};
  if (day.has_manifest() && erased_.add_news(day, findings)) return true;
  const bucket::timing& times = context_.options.timing;
  const wall_time now = context_.client.clock().value_or(wall_time());
  // Use the absolute age, because a wrong clock may have given a manifest a future timestamp.
  const auto is_recent = [&](const bucket::seen_manifest& manifest) {
    return std::chrono::abs(now - manifest.modified) < times.hold;
  };
  if (std::any_of(day.manifests.begin(), day.manifests.end(), is_recent)) return false;
  duration patience = context_.turn_for("day lists");
  // Wait for uploads, because direct readers of the bucket treat a day with a manifest as complete.
  if (!day.named && plan.uploading.contains(day.day)) patience = times.day();
  // Wait before recording a gap, as the listing may be stale or another store may have the entries.
  // This wait begins when the gap is first seen, even if the day was already due without one.
  if (news_for(plan, day).gap) {
    return due_.waited(gap_job(plan.id, day.day)) >= patience + 2 * times.hold;
  }
  return due_.waited(manifest_job(plan.id, day.day)) >= patience;
}

// Returns the days whose manifest is due, ordered so that the days with manifests stay consecutive.
std::vector<std::uint64_t> manifest_writer::due_days(const bucket::stored_cluster& cluster,
                                                     const cluster_plan& plan) {
  std::vector<std::uint64_t> due;
  bool blocked = false;
  const auto consider = [&](std::uint64_t number, bool extends) {
    const bucket::day_ptr day = day_now(cluster.id, number);
    const bool ready = is_due(plan, *day);
    if (extends && !ready && !day->has_manifest()) blocked = true;
    if (ready && !(extends && blocked) && due.size() < manifests_a_round) due.push_back(number);
  };
  const std::uint64_t begin = std::min(plan.origin.begin(), plan.due_before);
  const std::uint64_t listed_before = cluster.last_listed_day().value_or(0) + 1;
  for (std::uint64_t day = begin; day < plan.due_before; ++day) consider(day, day >= listed_before);
  blocked = false;
  for (std::uint64_t day = begin; day-- > plan.gapless_from;) consider(day, true);
  if (plan.origin.first_day == bucket::manifest_origin().first_day) return due;
  for (const auto& [number, day] : cluster.days) {
    if (number < std::min(begin, plan.gapless_from)) consider(number, false);
  }
  return due;
}

bucket::day_ptr manifest_writer::day_now(const ulid& cluster, std::uint64_t day) const {
  const bucket::contents_ptr known = context_.index.current();
  const bucket::stored_cluster* stored = known ? known->cluster(cluster) : nullptr;
  if (bucket::day_ptr found = stored != nullptr ? stored->day(day) : nullptr) return found;
  auto empty = std::make_shared<bucket::stored_day>();
  empty->day = day;
  return empty;
}

env::awaitable<result<>> manifest_writer::read_footers(const bucket::stored_day& day,
                                                       bucket::manifest_news& news) {
  const std::vector<bucket::seen_object> unread = bucket::unread_objects(day);
  for (const bucket::seen_object& object : unread) {
    if (news.damaged.contains(object.name)) continue;
    const std::string key = bucket::key_of(news.cluster, object.name);
    auto read = co_await bucket::read_footer(context_.env, context_.client, news.cluster,
                                             object.name, object.bytes);
    if (read) {
      news.footers[object.name] = std::move(*read);
      damaged_.erase(key);
    } else if (read.error().code == errc::corruption) {
      REACHED("the writer of a day list found a damaged object");
      context_.env.log.warn("an object in the bucket is damaged",
                            {{"object", key}, {"err", read.error().what}});
      news.damaged.insert(object.name);
      damaged_[key] = object.modified;
    } else if (read.error().code != errc::not_found) {
      co_return with_context(key, read.error());
    }
  }
  co_return result<>();
}

env::awaitable<result<>> manifest_writer::write(const cluster_plan& plan, std::uint64_t number,
                                                api::bucket_losses* accepted) {
  const bucket::day_ptr day = day_now(plan.id, number);
  if (is_off_limits(*day)) co_return result<>();
  bucket::manifest_news news = news_for(plan, *day);
  news.accept_loss = accepted != nullptr;
  CO_TRY(co_await read_footers(*day, news));
  const bucket::day_manifest next = bucket::next_manifest(*day, news);
  if (!is_worth_writing(plan, *day, next) && !delays_erasure(*day, context_)) co_return result<>();
  INVARIANT(next.day == number && next.replaces.size() == day->manifests.size(),
            "B5: a day list replaces all earlier lists of its day");
  const auto pack = [&] { return bucket::pack_manifest(next); };
  CO_TRY_LET(bucket::packed_manifest packed, co_await env::offload(context_.env.loop, pack));
  const bucket::contents_ptr known = context_.index.current();
  if (!context_.may_write() || !known || known->cluster(plan.id) == nullptr) {
    co_return fail(errc::unavailable, "this store is currently not allowed to modify the bucket");
  }
  CO_TRY(
      co_await context_.client.put(bucket::key_of(plan.id, packed.name), std::move(packed.bytes)));
  REACHED_IF(news.gap, "a day list was written in place of a lost one");
  REACHED_IF(accepted != nullptr, "an operator accepted a loss in the bucket");
  written_.add();
  erased_.note_written(news);
  due_.done(manifest_job(plan.id, number));
  due_.done(gap_job(plan.id, number));
  if (accepted != nullptr) add_losses(plan.id, *day, *accepted);
  if (accepted != nullptr && news.gap) accepted->days.add(bucket::format_day(number));
  co_return result<>();
}

env::awaitable<result<>> manifest_writer::write_due(ulid id, const age_judge& ages) {
  cluster_plan plan;
  std::vector<std::uint64_t> due;
  const auto find_due = [&] {
    const bucket::contents_ptr known = context_.index.current();
    const bucket::stored_cluster* cluster = known ? known->cluster(id) : nullptr;
    if (cluster != nullptr) plan = plan_for(*cluster, ages);
    return cluster != nullptr ? due_days(*cluster, plan) : std::vector<std::uint64_t>();
  };
  const std::vector<std::uint64_t> stale = find_due();
  if (stale.empty()) co_return result<>();
  // List again, as another store may have written first, and old days may have unseen objects.
  for (std::size_t i = 0; stale.size() <= days_listed_singly && i < stale.size(); ++i) {
    CO_TRY(co_await context_.index.refresh_day(id, stale[i]));
  }
  if (stale.size() > days_listed_singly) {
    CO_TRY(co_await context_.index.refresh_all());
  }
  due = find_due();
  result<> outcome;
  for (const std::uint64_t day : due) {
    const bool is_new = !day_now(id, day)->named;
    const result<> written = co_await write(plan, day, nullptr);
    if (written) continue;
    REACHED("a day list could not be written");
    if (outcome)
      outcome =
          with_context("the daily object list for " + bucket::format_day(day), written.error());
    if (is_new || ends_the_round(written.error())) break;
  }
  const result<> listed = co_await context_.index.refresh();
  co_return outcome ? listed : outcome;
}

env::awaitable<result<>> manifest_writer::round(std::vector<ulid> clusters, const age_judge& ages) {
  result<> outcome;
  for (const ulid& id : clusters) {
    const result<> written = co_await write_due(id, ages);
    if (outcome) outcome = written;
  }
  due_.end_round();
  co_return outcome;
}

env::awaitable<result<>> manifest_writer::accept_losses(ulid id, const age_judge& ages,
                                                        api::bucket_losses& accepted) {
  const bucket::contents_ptr known = context_.index.current();
  const bucket::stored_cluster* cluster = known ? known->cluster(id) : nullptr;
  if (cluster == nullptr) co_return result<>();
  const cluster_plan plan = plan_for(*cluster, ages);
  const std::uint64_t oldest = cluster->days.empty() ? ~0ULL : cluster->days.begin()->first;
  for (std::uint64_t number = std::min(oldest, plan.origin.begin()); number < plan.due_before;
       ++number) {
    const bucket::day_ptr day = day_now(id, number);
    api::bucket_losses losses;
    add_losses(id, *day, losses);
    const bool resized = day->named && !bucket::unread_objects(*day).empty();
    const bool has_gap = news_for(plan, *day).gap;
    if (losses.empty() && !resized && !has_gap) continue;
    CO_TRY(co_await write(plan, number, &accepted));
    if (losses.empty() && !has_gap) continue;
    const wall_time begin = wall_time() + std::chrono::days(number);
    loss::report(context_.env, "bucket_lines_lost",
                 {.from = begin, .to = begin + std::chrono::days(1)});
  }
  co_return result<>();
}

void manifest_writer::add_losses(const ulid& cluster, const bucket::stored_day& day,
                                 api::bucket_losses& losses) const {
  for (const bucket::seen_object& object : bucket::unread_objects(day)) {
    if (is_damaged(cluster, object)) losses.damaged.add(bucket::key_of(cluster, object.name));
  }
  if (!day.named) return;
  if (day.named->gap == bucket::manifest_gap::open) losses.days.add(bucket::format_day(day.day));
  for (const bucket::manifest_entry& entry : day.named->entries) {
    if (entry.state != bucket::object_state::live) continue;
    if (day.seen(entry.object.name) == nullptr) {
      losses.lost.add(entry.object.key());
    } else if (entry.object.lost_records > 0 && !entry.lost_records_accepted) {
      losses.incomplete.add(entry.object.key());
    }
  }
}

void manifest_writer::add_losses(const bucket::stored_cluster& cluster,
                                 api::bucket_losses& losses) const {
  for (const auto& [number, day] : cluster.days) add_losses(cluster.id, *day, losses);
}

}  // namespace oklog::node
