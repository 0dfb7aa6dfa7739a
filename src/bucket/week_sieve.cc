#include "oklog/bucket/week_sieve.h"

#include "bucket/read_week_head.h"
#include "bucket/week_filters.h"
#include "bucket/week_question.h"
#include "oklog/env/task_group.h"
#include "oklog/query/csv_columns.h"

namespace oklog::bucket {
namespace {

constexpr std::size_t week_rows_at_once = 16;

// Of blocks without any text.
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

// One query in one week. The rows that are read at once are chosen by what the last ones have left.
class week_search {
 public:
  week_search(env::environment env, fetcher& from, const stored_week& week, const week_head& head,
              const query& q)
      : env_(env),
        from_(from),
        week_(week),
        q_(q),
        layout_(head, week.name),
        filters_(layout_),
        question_(q, filters_,
                  [this](const std::string& name, block_set& of) { keep_unlabelled(name, of); }),
        left_(columns_of([this](const week_object& object) { return in_time(object); })) {}

  env::awaitable<result<std::map<object_name, sieved_object>>> run() {
    while (true) {
      CO_TRY(co_await env::offload(
          env_.loop, [this] { return plan_rows(); }, env::lane::search));
      if (rows_.empty()) break;
      std::vector<env::awaitable<void>> readers;
      while (readers.size() < std::min(rows_.size(), week_rows_at_once)) {
        readers.push_back(read_rows());
      }
      co_await env::all(env_.loop, std::move(readers));
      if (failure_) co_return *failure_;
      const bool cancelled = co_await env::is_cancelled();
      if (cancelled) co_return fail(errc::cancelled, "the search of a week was stopped");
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
      return object.may_have_label(name) || object.may_have_label(columns_label);
    });
  }

  result<> plan_rows() {
    TRY(question_.narrow(left_));
    rows_ = filters_.plan(left_);
    next_row_ = 0;
    return {};
  }

  env::awaitable<void> read_rows() {
    while (next_row_ < rows_.size() && !failure_ && !filters_.full()) {
      const result<> read = co_await read_row(rows_[next_row_++]);
      if (!read && !failure_) failure_ = read.error();
    }
  }

  env::awaitable<result<>> read_row(std::uint64_t hash) {
    const std::string key = week_part_key(week_.cluster, week_.name, filters_.part_of(hash));
    const byte_range range = filters_.range_of(hash);
    CO_TRY_LET(const fetched_range got, co_await from_.get(key, range));
    const result<> taken = filters_.take(hash, got.bytes);
    if (taken) co_return taken;
    co_await from_.forget(key);
    co_return with_context(key, taken.error());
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
  week_filters filters_;
  week_question question_;
  block_set left_;                   // the columns that may match
  std::vector<std::uint64_t> rows_;  // the hashes of those that are being read
  std::size_t next_row_ = 0;
  std::optional<error> failure_;
};

}  // namespace

bool weeks_can_help(const query& q) {
  empty_filters filters;
  block_set one = block_set::all(1);
  const result<> asked =
      week_question(q, filters, [](const std::string&, block_set&) {}).narrow(one);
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
