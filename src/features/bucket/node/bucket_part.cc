#include "features/bucket/node/bucket_part.h"

#include <algorithm>

#include "features/bucket/node/bucket_supply.h"
#include "node/query/match_sender.h"

namespace oklog::node {
namespace {

// If no manifest lists the object, its digests can come from a replica with the same name hash.
catalogue_partition as_partition(const bucket::stored_object& object,
                                 const std::vector<const store_catalogue*>& disks) {
  catalogue_partition p;
  p.where = object.name.where;
  p.bytes = object.bytes;
  p.digest = object.digest;
  p.labels = object.labels;
  if (object.listed) return p;
  p.digest = {1, {object.name.hash.hi, object.name.hash.lo}};
  for (const store_catalogue* held : disks) {
    const catalogue_partition* const same = held->find(p.where);
    if (same == nullptr || !is_copy_of(object, *same)) continue;
    p.digest = same->digest;
    p.labels = same->labels;
  }
  return p;
}

// The objects may overlap, so the largest record count is the only safe lower bound.
void add_object(catalogue_partition& all, const catalogue_partition& one) {
  const bool labelled =
      all.labels->count == all.digest.count && one.labels->count == one.digest.count;
  const std::uint64_t records = std::max(all.digest.count, one.digest.count);
  all.bytes += one.bytes;
  all.digest.add(one.digest);
  all.digest.count = records;
  all.labels->add(*one.labels);
  all.labels->count = labelled ? records : std::min(all.labels->count, records - 1);
}

// Fails only with `cancelled`, in which case `said` holds the results found so far.
env::awaitable<result<>> costs_of_objects(bucket::object_search& search,
                                          std::optional<histogram_axis> streams, std::string name,
                                          said_costs& said) {
  if (streams) {
    stream_costs found = co_await search.find_streams(*streams);
    said.streams = std::make_shared<stream_costs>(std::move(found));
  } else {
    said.costs = co_await search.find_costs(std::move(name));
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return fail(errc::cancelled, "the search was stopped");
  co_return result<>{};
}

}  // namespace

bucket_part::bucket_part(bucket_visit& visit, std::vector<bucket::object_ptr> objects,
                         bucket::contents_ptr contents,
                         const std::vector<const store_catalogue*>& disks, std::size_t memory)
    : visit_(visit), objects_(std::move(objects)), contents_(std::move(contents)), memory_(memory) {
  held_.store_id = "bucket";
  std::vector<catalogue_partition>& all = held_.partitions;
  for (const bucket::object_ptr& object : objects_) {
    catalogue_partition one = as_partition(*object, disks);
    if (!all.empty() && all.back().where == one.where) {
      add_object(all.back(), one);
    } else {
      all.push_back(std::move(one));
    }
  }
}

std::vector<bucket::object_ptr> bucket_part::objects_of(const std::vector<partition>& which) const {
  std::vector<bucket::object_ptr> some;
  for (const bucket::object_ptr& object : objects_) {
    if (std::binary_search(which.begin(), which.end(), object->name.where)) some.push_back(object);
  }
  return some;
}

std::unique_ptr<bucket::object_search> bucket_part::search(
    const query& q, std::vector<bucket::object_ptr> objects) const {
  return std::make_unique<bucket::object_search>(visit_.context().env, visit_.fetcher(), q,
                                                 std::move(objects), contents_->weeks(),
                                                 std::min(memory_, bucket::search_memory_default));
}

// Hides recently erased records. This node may have learned of an erasure from the bucket after the
// query began, so the query's own list of erased records may be stale (rule E12).
void bucket_part::hide_erased(query& q) const {
  const erased_ptr listed = visit_.context().erasures.in_force()->listed;
  if (!listed->empty()) q.erased = listed;
}

// Computes the estimate from the manifests, so it needs no request to the bucket.
env::awaitable<query_stats> bucket_part::estimate(api::part_ask what) const {
  query_stats stats;
  for (const bucket::object_ptr& object : objects_of(what.partitions)) {
    if (object->listed && (object->max < what.q.from || what.q.to < object->min)) continue;
    ++stats.segments_queried;
    stats.max_data_set_bytes += object->listed ? object->raw_bytes : object->bytes;
  }
  co_return stats;
}

env::awaitable<result<answer_summary>> bucket_part::give(api::part_ask what, batch_sink& to) {
  if (what.partitions.empty()) co_return answer_summary();
  hide_erased(what.q);
  const env::environment env = visit_.context().env;
  std::vector<std::unique_ptr<bucket::object_search>> searches;
  const supply_maker supply = [&](const query& q) {
    searches.push_back(search(q, objects_of(what.partitions)));
    return std::make_unique<bucket_supply>(visit_, *searches.back());
  };
  scan_options options;
  options.pending_bytes_max = memory_;
  options.clock = &env.clock;
  options.disabled = visit_.context().store.options().disabled_shortcuts;
  match_sender sender(env, what, supply, std::move(options), nullptr, to);
  result<answer_summary> sent = co_await sender.send();
  // Report gaps even if a limit stopped the search, because they may lie between returned records.
  for (const auto& one : searches) visit_.note(one->covered());
  if (sent) visit_.note(std::exchange(sent->covered, {}));
  co_return std::move(sent);
}

env::awaitable<api::near_answer> bucket_part::give_near(api::part_ask what,
                                                        std::vector<neighbour_ask> asks) {
  hide_erased(what.q);
  const auto around = search(what.q, objects_of(what.partitions));
  auto finding = around->find_near(std::move(asks), api::near_bytes_max);
  bucket::found_neighbours found = co_await std::move(finding);
  co_await visit_.excuse_expired(*around);
  visit_.note(around->covered());
  api::near_answer got{std::move(found.records), {}, found.cut, std::move(found.stops)};
  if (got.cut) got.covered.add_missing(gap_kind::context_limit, std::string(api::near_cut));
  co_return std::move(got);
}

void bucket_part::keep_newest(std::vector<bucket::object_ptr>& objects) {
  if (objects.size() <= objects_for_costs_max) return;
  const std::uint64_t last_left_out =
      objects[objects.size() - objects_for_costs_max - 1]->name.where.window;
  std::erase_if(objects, [&](const auto& o) { return o->name.where.window <= last_left_out; });
  visit_.note_missing({gap_kind::bucket_limit,
                       "lines before " +
                           format_rfc3339(bucket::start_of_window(last_left_out + 1)) +
                           " are not counted, because one request reads labels from at most " +
                           std::to_string(objects_for_costs_max) +
                           " objects in the bucket. Use a shorter time range"});
}

env::awaitable<said_costs> bucket_part::give_costs(api::part_ask what, std::string name) {
  std::vector<bucket::object_ptr> objects = objects_of(what.partitions);
  keep_newest(objects);
  hide_erased(what.q);
  const auto counted = search(what.q, std::move(objects));
  said_costs said;
  auto finding = costs_of_objects(*counted, what.streams, std::move(name), said);
  const result<> found = co_await env::with_timeout(visit_.context().env.loop, bucket_costs_wait,
                                                    "the bucket", std::move(finding));
  if (!found)
    visit_.note_missing(
        {gap_kind::unreadable, "the labels of older lines may be missing: " + found.error().what});
  co_await visit_.excuse_expired(*counted);
  visit_.note(counted->covered());
  co_return std::move(said);
}

}  // namespace oklog::node
