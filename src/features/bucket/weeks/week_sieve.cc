#include "features/bucket/weeks/week_sieve.h"

#include "features/bucket/manifests/cluster_lister.h"
#include "features/bucket/weeks/read_week_head.h"
#include "features/bucket/weeks/week_filters.h"
#include "features/bucket/weeks/week_index_query.h"
#include "oklog/query/csv_columns.h"
#include "oklog/record/unknown_labels.h"

namespace oklog::bucket {
namespace {

// A larger slot means that one ID is in very many blocks, so reading filter rows is cheaper.
constexpr std::uint64_t slot_entries_max = 1 << 16;

// The filters of blocks that contain no text.
class empty_filters final : public filter_lookup {
 public:
  void keep_ascii_blocks(block_set&) const override {}
  void keep_blocks_with_ids(const shapes_test&, block_set& candidates) const override {
    candidates = block_set(candidates.blocks());
  }

 private:
  result<> keep_blocks_with_bits(const std::vector<std::uint64_t>&,
                                 block_set& candidates) override {
    candidates = block_set(candidates.blocks());
    return {};
  }
};

// Runs a query on one weekly index. It reads rows in batches, each chosen from the results so far.
class week_search {
 public:
  week_search(env::environment env, fetcher& from, const stored_week& week, const week_head& head,
              const query& q)
      : env_(env),
        from_(from),
        week_(week),
        q_(q),
        layout_(head, week.name),
        ids_(head, week.name, layout_.columns()),
        filters_(layout_, ids_),
        question_(q, filters_,
                  [this](const std::string& name, block_set& of) { keep_unlabelled(name, of); }),
        left_(columns_of([this](const week_object& object) { return in_time(object); })) {}

  env::awaitable<result<std::map<object_name, sieved_object>>> run() {
    while (true) {
      CO_TRY(co_await env::offload(
          env_.loop, [this] { return plan_reads(); }, env::lane::search));
      if (reads_.size() == 0) break;
      const auto read_one = [this](std::size_t i) { return read(i); };
      CO_TRY(co_await for_each_at_once(env_.loop, reads_.size(), read_one));
    }
    co_return co_await env::offload(
        env_.loop, [this] { return blocks_left(); }, env::lane::search);
  }

 private:
  bool in_time(const week_object& object) const {
    const std::uint64_t window = object.name.where.window;
    return window_of(q_.from) <= window && window <= window_of(q_.to);
  }

  block_set columns_of(const std::function<bool(const week_object&)>& wanted) const {
    block_set columns(layout_.columns());
    for (const column_group& group : layout_.groups()) {
      if (!wanted(layout_.head().objects[group.object])) continue;
      set_bits(columns.words().data(), group.first_column, group.blocks);
    }
    return columns;
  }

  void keep_unlabelled(const std::string& name, block_set& columns) const {
    columns -= columns_of([&name](const week_object& object) {
      return object.may_have_label(name) || object.may_have_label(columns_label) ||
             object.may_have_label(unknown_names_label);
    });
  }

  result<> plan_reads() {
    TRY(question_.narrow(left_));
    reads_ = filters_.plan(left_);
    return {};
  }

  env::awaitable<result<>> read(std::size_t index) {
    if (filters_.full()) co_return result<>();
    std::string key;
    result<> done;
    if (index < reads_.ids.size()) {
      const std::uint64_t id = reads_.ids[index];
      key = week_ids_key(week_.cluster, week_.name, ids_.part_of(id));
      done = co_await read_id(key, id);
    } else {
      const std::uint64_t hash = reads_.rows[index - reads_.ids.size()];
      key = week_part_key(week_.cluster, week_.name, filters_.part_of(hash));
      done = co_await read_row(key, hash);
    }
    if (done || done.error().code != errc::corruption) co_return done;
    co_await from_.forget(key);
    co_return with_context(key, done.error());
  }

  env::awaitable<result<>> read_row(const std::string& key, std::uint64_t hash) {
    const byte_range range = filters_.range_of(hash);
    CO_TRY_LET(const fetched_range got, co_await from_.get(key, range));
    co_return filters_.take(hash, got.bytes);
  }

  env::awaitable<result<>> read_id(const std::string& key, std::uint64_t id) {
    byte_range range = ids_.directory_range(id);
    CO_TRY_LET(const fetched_range directory, co_await from_.get(key, range));
    CO_TRY_LET(const entry_range span, ids_.span_of(id, directory.bytes));
    if (span.end - span.begin > slot_entries_max) co_return result<>();
    std::vector<std::uint32_t> columns;
    if (span.begin < span.end) {
      range = ids_.entries_range(id, span);
      CO_TRY_LET(const fetched_range entries, co_await from_.get(key, range));
      CO_TRY_LET(columns, ids_.columns_with(id, span, entries.bytes));
    }
    filters_.take_id(id, columns);
    co_return result<>();
  }

  std::map<object_name, sieved_object> blocks_left() const {
    std::map<object_name, sieved_object> found;
    for (const week_object& object : layout_.head().objects) {
      if (!in_time(object)) continue;
      sieved_object sieved{object.file_hash, block_set(object.blocks())};
      std::uint64_t block = 0;
      for (const block_run& run : object.runs) {
        if (run.log2_bits == 0) set_bits(sieved.blocks.words().data(), block, run.blocks);
        block += run.blocks;
      }
      found.emplace_hint(found.end(), object.name, std::move(sieved));
    }
    for (const column_group& group : layout_.groups()) {
      const auto at = found.find(layout_.head().objects[group.object].name);
      if (at == found.end()) continue;
      std::uint64_t* const blocks = at->second.blocks.words().data();
      layout_.for_each_run(group,
                           [&](const block_run& run, std::uint64_t block, std::uint64_t column) {
                             add_bits(blocks, block, left_.words().data(), column, run.blocks);
                           });
    }
    return found;
  }

  env::environment env_;
  fetcher& from_;
  const stored_week& week_;
  const query& q_;
  week_layout layout_;
  week_id_table ids_;
  week_filters filters_;
  week_index_query question_;
  block_set left_;             // The columns that may still match.
  week_filters::reads reads_;  // The reads in progress.
};

}  // namespace

bool weeks_can_help(const query& q) {
  empty_filters filters;
  block_set one = block_set::all(1);
  const result<> asked =
      week_index_query(q, filters, [](const std::string&, block_set&) {}).narrow(one);
  return asked && one.empty();
}

env::awaitable<result<std::map<object_name, sieved_object>>> sieve_week(env::environment env,
                                                                        fetcher& from,
                                                                        stored_week week,
                                                                        const query& q) {
  CO_TRY_LET(const week_head head, co_await read_week_head(env, from, week));
  const std::unique_ptr<week_search> search = co_await env::offload(
      env.loop, [&] { return std::make_unique<week_search>(env, from, week, head, q); },
      env::lane::search);
  co_return co_await search->run();
}

}  // namespace oklog::bucket
