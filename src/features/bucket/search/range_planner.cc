#include "features/bucket/search/range_planner.h"

#include <algorithm>
#include <map>
#include <set>

#include "features/bucket/at_once.h"
#include "oklog/store/keep_rules.h"

namespace oklog::bucket {
namespace {

constexpr std::size_t round_growth = 4;
constexpr std::size_t first_round_without_limit = 16;  // Weeks or objects read at once.
constexpr std::size_t round_objects_max = 512;
constexpr std::uint64_t listed_block_memory = 1024;  // Memory per block in a span and its scan.

std::uint64_t week_of_window(std::uint64_t window) {
  return week_of(day_of(window));
}

// Estimates the memory to search a weekly index, of whose 2^17 rows a search holds a few dozen.
std::uint64_t sieve_memory(const stored_week& week) {
  return week.head_bytes * 8 + week.bytes / 2048;
}

query_stats stats_of_excluded(const stored_object& object) {
  query_stats stats;
  stats.segments_queried = 1;
  stats.blocks = stats.blocks_skipped_filter = object.blocks;
  stats.max_data_set_bytes = object.raw_bytes;
  return stats;
}

}  // namespace

range_planner::range_planner(object_reader& reader, block_picker& picker, const query& q,
                             const std::vector<object_ptr>& objects, std::vector<stored_week> weeks)
    : reader_(reader),
      picker_(picker),
      q_(q),
      rest_{q.from, q.to},
      weeks_at_once_(q.limit == no_limit ? first_round_without_limit : 1),
      objects_at_once_(weeks_at_once_) {
  for (const object_ptr& object : objects) waiting_.push_back({object});
  if (q.order == output_order::descending) std::reverse(waiting_.begin(), waiting_.end());
  if (!weeks.empty() && weeks_can_help(q)) weeks_ = std::move(weeks);
}

env::awaitable<std::optional<planned_range>> range_planner::next() {
  if (ready_.empty()) {
    if (waiting_.empty()) co_return std::nullopt;
    if (sieved_ == 0) co_await sieve_more();
    co_await pick_more();
  }
  co_return take_span();
}

env::awaitable<void> range_planner::sieve_more() {
  if (weeks_.empty()) {
    sieved_ = waiting_.size();
    co_return;
  }
  struct prefilter_job {
    stored_week week;
    std::size_t begin;  // The index in `waiting_` of the week's first object.
    std::size_t end;
  };
  std::vector<prefilter_job> jobs;
  for (std::size_t n = 0; n < weeks_at_once_ && sieved_ < waiting_.size(); ++n) {
    const std::size_t begin = sieved_;
    const std::uint64_t week = week_of_window(waiting_[begin].window());
    while (sieved_ < waiting_.size() && week_of_window(waiting_[sieved_].window()) == week) {
      ++sieved_;
    }
    for (const stored_week& w : weeks_of(begin, sieved_)) jobs.push_back({w, begin, sieved_});
  }
  weeks_at_once_ = std::min(weeks_at_once_ * round_growth, tasks_at_once_max);
  std::vector<std::uint64_t> sizes;
  sizes.reserve(jobs.size());
  for (const prefilter_job& job : jobs) sizes.push_back(sieve_memory(job.week));
  const numbered_task task = [&](std::size_t i) {
    return sieve(jobs[i].week, jobs[i].begin, jobs[i].end);
  };
  co_await run_at_once(reader_.env().loop, sizes, reader_.memory(), task);
}

// Returns the newest weekly index of each cluster and retention class for these objects.
std::vector<stored_week> range_planner::weeks_of(std::size_t begin, std::size_t end) const {
  const std::uint64_t number = week_of_window(waiting_[begin].window());
  std::set<retention_class> classes;
  for (std::size_t i = begin; i < end; ++i) {
    classes.insert(class_of(waiting_[i].object->name.where));
  }
  std::map<std::pair<ulid, retention_class>, const stored_week*> newest;
  for (const stored_week& week : weeks_) {
    if (week.name.week != number || !classes.contains(week.name.of_class)) continue;
    const stored_week*& best = newest[{week.cluster, week.name.of_class}];
    if (best == nullptr || best->modified < week.modified) best = &week;
  }
  std::vector<stored_week> found;
  found.reserve(newest.size());
  for (const auto& [key, week] : newest) found.push_back(*week);
  return found;
}

env::awaitable<void> range_planner::sieve(const stored_week& week, std::size_t begin,
                                          std::size_t end) {
  const auto found = co_await sieve_week(reader_.env(), reader_.from(), week, q_);
  if (!found) {
    // Fall back on the objects' own filters. Other errors will recur when the objects are read.
    if (found.error().code != errc::corruption) co_return;
    reader_.env().log.warn(
        "cannot use a weekly index; checking each object of that week instead",
        {{"week", folder_of(week.cluster, week.name)}, {"err", found.error().what}});
    co_return;
  }
  for (std::size_t i = begin; i < end; ++i) {
    const auto at = found->find(waiting_[i].object->name);
    if (at != found->end()) waiting_[i].sieved = at->second;
  }
}

// Always picks whole hours, because the objects of an hour must be merged (rule B2).
env::awaitable<void> range_planner::pick_more() {
  std::vector<std::size_t> to_open;
  std::vector<std::uint64_t> sizes;
  std::uint64_t bytes = 0;
  std::size_t taken = 0;
  for (; taken < sieved_; ++taken) {
    const waiting_object& w = waiting_[taken];
    const bool full = to_open.size() >= objects_at_once_ || bytes > reader_.memory() / 2;
    if (full && w.window() != waiting_[taken - 1].window()) break;
    ready_.push_back({w.window()});
    if (w.excluded()) {
      ready_.back().picked.stats = stats_of_excluded(*w.object);
      continue;
    }
    to_open.push_back(taken);
    sizes.push_back(object_reader::open_bytes(*w.object));
    bytes += sizes.back();
  }
  if (!to_open.empty()) {
    objects_at_once_ = std::min(objects_at_once_ * round_growth, round_objects_max);
  }
  const numbered_task task = [&](std::size_t i) {
    return pick(waiting_[to_open[i]], ready_[to_open[i]].picked);
  };
  co_await run_at_once(reader_.env().loop, sizes, reader_.memory() / 2, task);
  waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(taken));
  sieved_ -= taken;
}

env::awaitable<void> range_planner::pick(const waiting_object& from, picked_object& out) {
  const sieved_object* const sieved = from.sieved ? &*from.sieved : nullptr;
  out = co_await picker_.pick(from.object, sieved);
}

planned_range range_planner::take_span() {
  planned_range span{rest_, {}};
  std::uint64_t bytes = 0;
  std::uint64_t window = ready_.front().window;
  while (!ready_.empty() && (ready_.front().window == window || bytes < reader_.memory())) {
    window = ready_.front().window;
    bytes += ready_.front().picked.blocks.size() * listed_block_memory;
    span.objects.push_back(std::move(ready_.front().picked));
    ready_.pop_front();
  }
  if (ready_.empty() && waiting_.empty()) return span;
  if (q_.order == output_order::descending) {
    span.ids.min = ulid::lowest(window * window_ms);
    rest_.max = ulid::highest(window * window_ms - 1);
  } else {
    span.ids.max = ulid::highest((window + 1) * window_ms - 1);
    rest_.min = ulid::lowest((window + 1) * window_ms);
  }
  return span;
}

}  // namespace oklog::bucket
