#include "features/bucket/manifests/index.h"

#include <algorithm>
#include <set>

#include "features/bucket/manifests/cluster_lister.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"

namespace oklog::bucket {
namespace {

// If more old days than this have changed, it is cheaper to list all partitions at once.
constexpr std::size_t days_one_by_one = 8;

bool lacks_objects(const stored_day& day) {
  if (!day.named) return false;
  return std::any_of(day.named->entries.begin(), day.named->entries.end(),
                     [&](const manifest_entry& e) {
                       return e.state == object_state::live && day.seen(e.object.name) == nullptr;
                     });
}

// Chooses the days to list again: recent days, days whose manifests have changed, and a few days
// with lost objects, because a store may have uploaded those objects again.
std::vector<day_bounds> hours_to_list(const stored_cluster& cluster,
                                      const std::vector<std::uint64_t>& changed) {
  const std::uint64_t recent =
      std::max<std::uint64_t>(cluster.last_listed_day().value_or(0), 1) - 1;
  std::set<std::uint64_t> older;
  for (const std::uint64_t day : changed) {
    if (day < recent) older.insert(day);
  }
  if (older.size() > days_one_by_one) return {day_bounds()};
  for (auto at = cluster.days.rbegin(); at != cluster.days.rend(); ++at) {
    if (older.size() >= days_one_by_one) break;
    if (at->first < recent && lacks_objects(*at->second)) older.insert(at->first);
  }
  std::vector<day_bounds> spans{{.from = recent}};
  for (const std::uint64_t day : older) spans.push_back({day, day});
  return spans;
}

// Removes expired days, so that their deleted manifests are not reported as lost.
void forget_expired_days(stored_cluster& cluster) {
  const std::uint64_t before = cluster.origin().expired_before;
  std::erase_if(cluster.days, [&](const auto& day) {
    return day.first < before && day.second->manifests.empty() && day.second->objects.empty();
  });
}

using partial_listing = std::function<env::awaitable<result<>>(cluster_lister&)>;

env::awaitable<result<>> list_one_day(cluster_lister& lister, std::uint64_t day) {
  CO_TRY_LET(const auto changed, co_await lister.list_days(day));
  CO_TRY(co_await lister.read_manifests(changed));
  const day_bounds that_day{day, day};
  co_return co_await lister.list_hours(that_day);
}

}  // namespace

class index::impl {
 public:
  impl(env::environment env, client& from, cache& kept, const timing& times)
      : env_(env), client_(from), cache_(kept), times_(times), idle_(env.loop) {}

  void set_cluster(const ulid& id) {
    if (id == cluster_) return;
    cluster_ = id;
    current_.reset();
  }
  const ulid& cluster() const { return cluster_; }
  void before_use(cluster_step step) { before_use_ = std::move(step); }
  contents_ptr current() const { return current_; }
  contents_ptr fresh() const {
    return env_.clock.boot() - listed_at_ <= times_.listing_age_max() ? current_ : nullptr;
  }

  env::awaitable<result<>> refresh(bool everything) {
    const std::uint64_t finished_before = finished_;
    CO_TRY(co_await wait_until_idle());
    if (!everything && finished_ != finished_before && outcome_of_ == cluster_) co_return outcome_;
    const ulid id = cluster_;
    busy_ = true;
    const result<> listed = co_await list_clusters_again(everything);
    // If this caller was cancelled, do not share the outcome, so that waiting callers list again.
    if (listed || listed.error().code != errc::cancelled) {
      outcome_ = listed;
      outcome_of_ = id;
      ++finished_;
    }
    become_idle();
    co_return listed;
  }

  env::awaitable<result<>> refresh_part(ulid id, partial_listing list) {
    if (!current_) {
      CO_TRY(co_await refresh(false));
    }
    CO_TRY(co_await wait_until_idle());
    busy_ = true;
    const result<> listed = co_await list_part_again(id, list);
    become_idle();
    co_return listed;
  }

 private:
  env::awaitable<result<>> wait_until_idle() {
    while (busy_) {
      co_await idle_.wait();
      const bool stopped = co_await env::is_cancelled();
      if (stopped) co_return fail(errc::cancelled, "listing the bucket was cancelled");
    }
    co_return result<>();
  }

  void become_idle() {
    busy_ = false;
    idle_.notify();
  }

  static error other_cluster() {
    return fail(errc::unavailable, "the cluster ID is not known yet or has just changed");
  }

  env::awaitable<result<>> list_clusters_again(bool everything) {
    const boot_time began = env_.clock.boot();
    const contents_ptr before = current_;
    if (cluster_ == ulid()) co_return other_cluster();
    everything = everything || !before || began - all_listed_at_ >= times_.day();
    std::vector<ulid> strangers;
    if (everything) {
      CO_TRY_LET(strangers, co_await list_clusters(client_, nullptr));
    } else {
      strangers = before->strangers();
    }
    std::vector<ulid> ids{cluster_};
    std::vector<stored_cluster> clusters;
    for (std::size_t i = 0; i < ids.size() && i < clusters_max; ++i) {
      const stored_cluster* known = before ? before->cluster(ids[i]) : nullptr;
      stored_cluster next;
      if (known != nullptr) next = *known;
      next.id = ids[i];
      const bool all_of_it = everything || known == nullptr;
      CO_TRY(co_await list_cluster_again(next, i == 0, all_of_it));
      if (all_of_it && before_use_) {
        CO_TRY(co_await before_use_(next.id));
      }
      for (const adopted_cluster& life : next.lives) {
        if (std::find(ids.begin(), ids.end(), life.cluster) == ids.end())
          ids.push_back(life.cluster);
      }
      std::erase(strangers, next.id);
      clusters.push_back(std::move(next));
    }
    if (ids.front() != cluster_) co_return other_cluster();
    current_ = std::make_shared<const contents>(std::move(clusters), true, std::move(strangers));
    listed_at_ = began;
    if (everything) all_listed_at_ = began;
    co_return result<>();
  }

  env::awaitable<result<>> list_cluster_again(stored_cluster& known, bool own, bool everything) {
    cluster_lister lister(env_, client_, &cache_, nullptr, known);
    CO_TRY_LET(const auto changed, co_await lister.list_days(std::nullopt));
    CO_TRY(co_await lister.read_manifests(changed));
    std::vector<day_bounds> spans(1);
    if (!everything) spans = hours_to_list(known, changed);
    CO_TRY(co_await lister.list_hours(std::move(spans)));
    forget_expired_days(known);
    if (everything) {
      CO_TRY(co_await lister.list_weeks(""));
    } else {
      CO_TRY(co_await lister.list_new_weeks());
    }
    if (!own && !everything) co_return result<>();
    co_return co_await lister.list_lives();
  }

  env::awaitable<result<>> list_part_again(ulid id, const partial_listing& list) {
    const contents_ptr before = current_;
    if (!before || before->cluster(id) == nullptr) co_return other_cluster();
    stored_cluster known = *before->cluster(id);
    cluster_lister lister(env_, client_, &cache_, nullptr, known);
    CO_TRY(co_await list(lister));
    if (current_ != before) co_return other_cluster();
    forget_expired_days(known);
    std::vector<stored_cluster> clusters;
    for (const stored_cluster& c : before->clusters()) clusters.push_back(c.id == id ? known : c);
    current_ = std::make_shared<const contents>(std::move(clusters), true, before->strangers());
    co_return result<>();
  }

  env::environment env_;
  client& client_;
  cache& cache_;
  const timing& times_;
  cluster_step before_use_;
  ulid cluster_;
  contents_ptr current_;
  boot_time listed_at_{};  // When the listing for `current_` began.
  boot_time all_listed_at_{};
  bool busy_ = false;  // Serializes listings, so that an old one never overwrites a newer one.
  env::event idle_;
  std::uint64_t finished_ = 0;  // The number of finished refreshes.
  result<> outcome_;            // The result of the last refresh.
  ulid outcome_of_;
};

index::index(env::environment env, client& from, cache& kept, const timing& times)
    : impl_(std::make_unique<impl>(env, from, kept, times)) {}
index::~index() = default;

void index::set_cluster(const ulid& id) {
  impl_->set_cluster(id);
}
void index::before_use(cluster_step step) {
  impl_->before_use(std::move(step));
}
const ulid& index::cluster() const {
  return impl_->cluster();
}
env::awaitable<result<>> index::refresh() {
  return impl_->refresh(false);
}
env::awaitable<result<>> index::refresh_all() {
  return impl_->refresh(true);
}
env::awaitable<result<>> index::refresh_day(std::uint64_t day) {
  return refresh_day(cluster(), day);
}
env::awaitable<result<>> index::refresh_day(ulid cluster, std::uint64_t day) {
  return impl_->refresh_part(cluster, [day](cluster_lister& l) { return list_one_day(l, day); });
}
env::awaitable<result<>> index::refresh_week(ulid cluster, std::uint64_t week) {
  return impl_->refresh_part(
      cluster, [week](cluster_lister& l) { return l.list_weeks(std::to_string(week) + "-"); });
}
contents_ptr index::current() const {
  return impl_->current();
}
contents_ptr index::fresh() const {
  return impl_->fresh();
}

}  // namespace oklog::bucket
