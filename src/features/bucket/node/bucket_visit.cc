#include "features/bucket/node/bucket_visit.h"

#include <utility>

#include "features/bucket/node/bucket_part.h"

namespace oklog::node {
namespace {

// The most days that one query lists again to check whether missing objects have expired. Objects
// expire one hour at a time, so expiry cannot explain missing objects on more days than this.
constexpr std::size_t days_listed_again_max = 4;
// This timeout is needed because another listing may be in progress and hang.
constexpr duration day_listing_wait = std::chrono::seconds(4);

}  // namespace

bucket_visit::bucket_visit(const bucket_holder& holder, const query& q, bool may_end_early)
    : holder_(holder),
      q_(q),
      may_end_early_(may_end_early),
      fetcher_(context().env.loop, context().client, context().cache,
               context().options.query_bytes_max) {
  fetcher_.hurry();
}

env::awaitable<std::shared_ptr<own_part>> bucket_visit::pin(
    ulid from, ulid to, const cluster::roster& roster, std::vector<const store_catalogue*> disks,
    std::size_t memory) {
  const bool for_matches = !std::exchange(pinned_, true);
  if (for_matches) {
    from = q_.from;
    to = q_.to;
  }
  const bucket_search_request what{&q_, window_of(from), window_of(to), roster, std::move(disks)};
  const bool later = for_matches && may_end_early_;
  const std::uint64_t first_needed = later ? what.to : what.from;
  co_await holder_.await_first_listing(q_, first_needed, roster);
  bucket_findings found = holder_.find(what);
  if (for_matches) {
    consulted_ = found.consulted;
    covered_.add(found.span);
  }
  if (!found.consulted) co_return nullptr;
  if (later && found.gaps_before <= what.to) {
    gate_ = ulid::highest(found.gaps_before * window_ms - 1);
    behind_gate_ = std::move(found.gaps);
  } else {
    covered_.add(found.gaps);
  }
  co_return std::make_shared<bucket_part>(*this, std::move(found.objects), found.contents,
                                          what.disks, memory);
}

void bucket_visit::arrive_at(const ulid& id) {
  if (!gate_ || *gate_ < id) return;
  gate_.reset();
  covered_.add(std::exchange(behind_gate_, {}));
}

env::awaitable<void> bucket_visit::excuse_expired(bucket::object_search& search) {
  bucket::index& index = context().index;
  const std::vector<bucket::object_ptr> gone = search.gone();
  for (const bucket::object_ptr& object : gone) {
    const std::uint64_t window = object->name.where.window;
    const std::uint64_t day = bucket::day_of(window);
    if (days_listed_.size() < days_listed_again_max &&
        days_listed_.emplace(object->cluster, day).second) {
      // If this listing fails, the object is reported as lost.
      auto listing = index.refresh_day(object->cluster, day);
      const result<> listed = co_await env::with_timeout(context().env.loop, day_listing_wait,
                                                         "the bucket", std::move(listing));
      if (!listed && listed.error().code == errc::timeout) break;
    }
    if (holder_.was_erased_whole(*object)) search.excuse(object);
    if (!holder_.has_expired(*object)) continue;
    search.excuse(object);
    covered_.since = std::max(covered_.since, std::optional(bucket::start_of_window(window + 1)));
  }
}

void bucket_visit::add_to(accounting& who) const {
  who.bucket_answered = consulted_;
  who.of_bucket = shown_gaps(&q_, covered_);
  const std::optional<error>& ended = fetcher_.ended();
  if (q_.without_totals && ended && ended->code == errc::no_space) {
    who.of_bucket.missing = {
        {gap_kind::bucket_limit,
         "the search reached the limit on how much data it may read from the bucket. Use a shorter "
         "time range"}};
  }
}

void bucket_visit::add_to(query_stats& stats) const {
  stats.bucket_requests = fetcher_.used().requests;
  stats.bucket_bytes = fetcher_.used().bytes_read;
}

}  // namespace oklog::node
