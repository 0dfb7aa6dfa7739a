#include "features/bucket/search/object_search.h"

#include <algorithm>
#include <map>

#include "features/bucket/at_once.h"
#include "features/bucket/search/cost_search.h"
#include "features/bucket/search/near_search.h"
#include "features/bucket/search/range_planner.h"
#include "oklog/query/sort/id_set.h"

namespace oklog::bucket {
namespace {

constexpr std::uint64_t first_batch_with_limit = std::uint64_t{128} * 1024;
constexpr std::uint64_t first_batch_without_limit = std::uint64_t{2} * 1024 * 1024;
constexpr std::uint64_t batch_growth = 4;

// Returns the objects that may contain the query's topics, sorted by name.
std::vector<object_ptr> objects_of_topics(const query& q, std::vector<object_ptr> objects) {
  const auto wanted = [&q](const std::string& topic) { return q.wants_topic(topic); };
  std::erase_if(objects, [&](const object_ptr& object) {
    return object->listed && std::none_of(object->topics.begin(), object->topics.end(), wanted);
  });
  std::stable_sort(objects.begin(), objects.end(),
                   [](const object_ptr& a, const object_ptr& b) { return a->name < b->name; });
  return objects;
}

std::vector<object_ptr> objects_of_time(const query& q, std::vector<object_ptr> objects) {
  std::erase_if(objects, [&q](const object_ptr& object) {
    const id_range ids = ids_of(*object);
    if (q.only_ids && q.only_ids->within(ids.min, ids.max).empty()) return true;
    return ids.max < q.from || q.to < ids.min;
  });
  return objects;
}

}  // namespace

class object_search::impl {
 public:
  impl(env::environment env, fetcher& from, query q, std::vector<object_ptr> objects,
       std::vector<stored_week> weeks, std::size_t memory)
      : q_(std::move(q)),
        of_topics_(objects_of_topics(q_, std::move(objects))),
        in_question_(objects_of_time(q_, of_topics_)),
        used_before_(from.used()),
        gaps_(q_),
        reader_(env, from, gaps_, memory),
        picker_(reader_, q_),
        planner_(reader_, picker_, q_, in_question_, std::move(weeks)),
        near_(reader_, q_, of_topics_),
        costs_(reader_, q_, in_question_),
        batch_bytes_(q_.limit == no_limit ? first_batch_without_limit : first_batch_with_limit) {}

  env::awaitable<std::optional<search_range>> next_span() {
    open_.clear();
    if (gaps_.stopped() && !planner_.has_ready()) {
      if (const auto rest = planner_.rest()) gaps_.add_stop(*rest, *reader_.from().ended());
      co_return std::nullopt;
    }
    std::optional<planned_range> planned = co_await planner_.next();
    const bool cancelled = co_await env::is_cancelled();
    if (!planned || cancelled) co_return std::nullopt;
    search_range span{q_, {}};
    span.q.from = planned->ids.min;
    span.q.to = planned->ids.max;
    const auto list = [&] {
      for (const picked_object& picked : planned->objects) picked.append_refs(span.blocks);
    };
    co_await env::offload(reader_.env().loop, list, env::lane::search);
    for (picked_object& picked : planned->objects) {
      stats_.add(picked.stats);
      if (!picked.opened) continue;
      const data_file* const file = picked.opened->segment().file.get();
      open_[file] = std::move(picked.opened);
    }
    co_return std::move(span);
  }

  // Memory must hold the batch being searched, the next batch, and the gaps between its blocks.
  std::uint64_t batch_bytes() const {
    return std::min(batch_bytes_, std::max<std::uint64_t>(reader_.memory() / 3, 1));
  }

  env::awaitable<void> fetch(std::vector<block_ref*> blocks) {
    batch_bytes_ = batch_bytes() * batch_growth;
    const std::vector<object_job> jobs = jobs_for(blocks);
    std::vector<std::uint64_t> sizes;
    sizes.reserve(jobs.size());
    for (const object_job& job : jobs) {
      sizes.push_back(total_bytes(join_ranges(job.ranges, reader_.block_limits())));
    }
    const numbered_task task = [&](std::size_t i) { return jobs[i].object->fetch(jobs[i].blocks); };
    co_await run_at_once(reader_.env().loop, sizes, reader_.memory() / 2, task);
    for (block_ref* const block : blocks) {
      if (open_.contains(block->file.get())) block->records = 0;  // Cancelled before its fetch.
    }
  }

  near_search& near() { return near_; }
  cost_search& costs() { return costs_; }
  search_gaps& gaps() { return gaps_; }

  coverage covered() { return gaps_.covered(in_question_, used(), reader_.from().bytes_max()); }

  query_stats stats() {
    query_stats all = stats_;
    all.error_count += gaps_.errors();
    all.bucket_requests = used().requests;
    all.bucket_bytes = used().bytes_read;
    return all;
  }

 private:
  struct object_job {
    opened_object* object = nullptr;
    std::vector<block_ref*> blocks = {};
    std::vector<byte_range> ranges = {};
  };

  // Groups the blocks by object, in the order in which the scan needs them.
  std::vector<object_job> jobs_for(const std::vector<block_ref*>& blocks) {
    std::vector<object_job> jobs;
    std::map<const data_file*, std::size_t> places;
    for (block_ref* const block : blocks) {
      const auto [at, fresh] = places.try_emplace(block->file.get(), jobs.size());
      if (fresh) jobs.push_back({open_.at(block->file.get()).get()});
      object_job& job = jobs[at->second];
      job.blocks.push_back(block);
      job.ranges.push_back(range_of(*block));
      const store_footer& footer = job.object->segment().footer;
      if (picker_.seeks_part_of(footer.blocks[block->number].ids)) {
        ++stats_.id_part_blocks;
      }
    }
    return jobs;
  }

  traffic used() {
    traffic since;
    since.requests = reader_.from().used().requests - used_before_.requests;
    since.bytes_read = reader_.from().used().bytes_read - used_before_.bytes_read;
    return since;
  }

  const query q_;
  const std::vector<object_ptr> of_topics_;
  const std::vector<object_ptr> in_question_;  // Objects in the query's topics and time range.
  const traffic used_before_;
  search_gaps gaps_;
  object_reader reader_;
  block_picker picker_;
  range_planner planner_;
  near_search near_;
  cost_search costs_;
  std::map<const data_file*, std::unique_ptr<opened_object>> open_;  // For the current span.
  std::uint64_t batch_bytes_;
  query_stats stats_;
};

object_search::object_search(env::environment env, fetcher& from, query q,
                             std::vector<object_ptr> objects, std::vector<stored_week> weeks,
                             std::size_t memory)
    : impl_(std::make_unique<impl>(env, from, std::move(q), std::move(objects), std::move(weeks),
                                   memory)) {}
object_search::~object_search() = default;

env::awaitable<std::optional<search_range>> object_search::next_span() {
  return impl_->next_span();
}

std::uint64_t object_search::batch_bytes() const {
  return impl_->batch_bytes();
}

env::awaitable<void> object_search::fetch(std::vector<block_ref*> blocks) {
  return impl_->fetch(std::move(blocks));
}

env::awaitable<found_neighbours> object_search::find_near(std::vector<neighbour_ask> asks,
                                                          std::size_t bytes_max) {
  return impl_->near().find(std::move(asks), bytes_max);
}

env::awaitable<line_costs> object_search::find_costs(std::string name) {
  co_return co_await impl_->costs().find_costs(name);
}

env::awaitable<stream_costs> object_search::find_streams(histogram_axis axis) {
  co_return co_await impl_->costs().find_streams(axis);
}

std::vector<object_ptr> object_search::gone() const {
  return impl_->gaps().gone();
}

void object_search::excuse(const object_ptr& object) {
  impl_->gaps().excuse(object);
}

coverage object_search::covered() const {
  return impl_->covered();
}

query_stats object_search::stats() const {
  return impl_->stats();
}

}  // namespace oklog::bucket
