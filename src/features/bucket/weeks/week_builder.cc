#include "features/bucket/weeks/week_builder.h"

#include <algorithm>
#include <limits>

#include "features/bucket/nameless_file.h"
#include "features/bucket/weeks/id_collector.h"
#include "features/bucket/weeks/id_part_writer.h"
#include "features/bucket/weeks/read_week_head.h"
#include "features/bucket/weeks/week_part_maker.h"
#include "oklog/base/invariant.h"

namespace oklog::bucket {
namespace {

// The index is rebuilt once one object in this many is missing from it. Searching a missing object
// takes as many requests as searching the whole index, but a rebuild takes a thousand times more.
constexpr std::size_t objects_for_each_late_one = 20;
constexpr std::uint64_t week_ids_max = std::numeric_limits<std::uint32_t>::max();
constexpr std::uint64_t temporary_bytes_of_id = 12;  // An 8-byte key and a 4-byte entry.

class week_build {
 public:
  week_build(env::environment env, client& to, const ulid& cluster, const week_job& job,
             const week_build_options& options)
      : env_(env),
        client_(to),
        cluster_(cluster),
        options_(options),
        sources_(job.week, job.of_class),
        reader_(env, to, sources_, options) {}

  env::awaitable<result<built_week>> run(const std::vector<object_ptr>& objects) {
    for (const object_ptr& object : objects) {
      CO_TRY(co_await add_object(object));
    }
    week_head& head = sources_.head();
    built_.objects = head.objects.size();
    choose_week_sizes(head, options_.part_bytes);
    const week_layout unnamed(head, week_name());
    if (unnamed.columns() == 0 || !has_new_object()) co_return built_;
    CO_TRY(co_await renew(input_));
    CO_TRY(co_await renew(output_));
    CO_TRY(co_await name_and_upload_ids(unnamed));
    const week_layout layout(head, built_.name);
    for (std::uint64_t part = 0; part < layout.parts(); ++part) {
      CO_TRY(co_await upload_rows(layout, part));
    }
    // Fail if an object was re-uploaded, because its new filters may describe other blocks (rule
    // B13).
    for (std::uint32_t object = 0; object < head.objects.size(); ++object) {
      CO_TRY(co_await reader_.open_again(object));
    }
    built_.bytes += head_bytes_.size();
    CO_TRY(co_await client_.put(week_head_key(cluster_, built_.name), std::move(head_bytes_)));
    co_return built_;
  }

  // Closing the files frees their space, which may be slow.
  env::awaitable<void> close_files() {
    co_await env::offload(env_.loop, [this] {
      input_.reset();
      output_.reset();
    });
  }

 private:
  env::awaitable<result<>> add_object(object_ptr object) {
    const result<segment_ptr> opened = co_await reader_.open(*object);
    if (!opened) {
      const errc code = opened.error().code;
      if (code != errc::not_found && code != errc::corruption) co_return opened.error();
      note_flaw(*object, "is not indexed: " + opened.error().what);
      co_return result<>();
    }
    const bool added =
        co_await env::offload(env_.loop, [&] { return sources_.add(object, **opened); });
    if (!added) note_flaw(*object, "is not indexed because the week has too many blocks");
    co_return result<>();
  }

  void note_flaw(const stored_object& object, const std::string& what) {
    built_.flaws.push_back(object.key() + " " + what);
  }

  bool has_new_object() const {
    return std::ranges::any_of(sources_.head().objects, [this](const week_object& object) {
      return !std::ranges::binary_search(options_.covered, object.name);
    });
  }

  env::awaitable<result<>> renew(std::unique_ptr<env::file>& file) {
    co_return co_await env::offload(env_.loop, [&]() -> result<> {
      file.reset();
      TRY_LET(file, make_nameless_file(env_.fs, options_.dir, "week.tmp"));
      return {};
    });
  }

  // Collects the IDs first, because the index's name is a hash of its head, which has their count.
  env::awaitable<result<>> name_and_upload_ids(const week_layout& layout) {
    week_head& head = sources_.head();
    key_sorter keys(*input_, options_.sort_bytes);
    for (std::uint32_t object = 0; object < head.objects.size(); ++object) {
      CO_TRY(co_await collect_ids(layout, object, keys));
    }
    const auto finish = [&]() -> result<encoded_head> {
      TRY(keys.finish());
      choose_id_table_sizes(head, keys.counts(), layout.columns(), options_.part_bytes);
      return encode_week_head(head);
    };
    CO_TRY_LET(encoded_head encoded, co_await env::offload(env_.loop, finish, env::lane::upkeep));
    built_.name = encoded.name;
    head_bytes_ = std::move(encoded.bytes);
    const week_id_table table(head, built_.name, layout.columns());
    for (std::uint64_t part = 0; part < table.parts(); ++part) {
      id_part_writer writer(table, keys, part);
      const std::function<result<>()> step = [&] { return writer.append_some(*output_); };
      CO_TRY(
          co_await upload(week_ids_key(cluster_, built_.name, part), table.bytes_of(part), step));
    }
    co_return result<>();
  }

  env::awaitable<result<>> collect_ids(const week_layout& layout, std::uint32_t object,
                                       key_sorter& keys) {
    week_object& described = sources_.head().objects[object];
    const auto has_ids = [](const block_run& run) { return run.log2_bits != 0 && run.ids.any(); };
    if (std::ranges::none_of(described.runs, has_ids)) co_return result<>();
    CO_TRY_LET(const segment_ptr segment, co_await reader_.open_again(object));
    const stored_object& source = *sources_.sources()[object].object;
    const std::uint64_t ids_at_most = segment->footer.raw_bytes / columns::id_bytes_min;
    if (keys.size() + ids_at_most >
        std::min(week_ids_max, options_.room_bytes / temporary_bytes_of_id)) {
      note_flaw(source, "is not in the ID table because the table or the disk is full");
      co_return result<>();
    }
    id_collector collector(layout, object, segment->footer, keys);
    std::optional<error> damage;
    const source_reader::taker take = [&](const source_range& range, std::string_view bytes) {
      result<> taken = collector.take(range, bytes);
      const bool of_block =
          !taken && (taken.error().code == errc::corruption || taken.error().code == errc::invalid);
      if (of_block) damage = taken.error();
      return taken;
    };
    const result<> read = co_await reader_.read(collector.ranges(), take);
    described.ids_listed = read.has_value() && keys.size() > 0;
    if (!damage) co_return read;
    note_flaw(source, "is not in the ID table: " + damage->what);
    co_return result<>();
  }

  env::awaitable<result<>> upload_rows(const week_layout& layout, std::uint64_t part) {
    week_part_maker maker(layout, sources_.sources(), part, options_.rows_bytes);
    const std::uint64_t bytes = layout.pages_of(part).bytes();
    if (maker.copy_bytes() + bytes > options_.room_bytes) {
      co_return fail(errc::no_space, "there is not enough free disk space for temporary files of " +
                                         std::to_string(((maker.copy_bytes() + bytes) >> 20) + 1) +
                                         " MiB");
    }
    CO_TRY(co_await renew(input_));
    const std::vector<source_range> ranges = maker.ranges();
    const source_reader::taker copy = [this](const source_range&, std::string_view some) {
      return input_->append(some);
    };
    CO_TRY(co_await reader_.read(ranges, copy));
    const std::function<result<>()> step = [&] { return maker.add_rows(*input_, *output_); };
    CO_TRY(co_await upload(week_part_key(cluster_, built_.name, part), bytes, step));
    for (const std::uint32_t object : maker.damaged_objects()) {
      note_flaw(*sources_.sources()[object].object, "has damaged filters");
    }
    co_return result<>();
  }

  // `step` runs repeatedly on the thread pool and appends to the output until its size is `bytes`.
  env::awaitable<result<>> upload(std::string key, std::uint64_t bytes,
                                  const std::function<result<>()>& step) {
    const auto next_size = [&]() -> result<std::uint64_t> {
      TRY(step());
      return output_->size();
    };
    for (std::uint64_t size = 0; size < bytes;) {
      const bool cancelled = co_await env::is_cancelled();
      if (cancelled) co_return fail(errc::cancelled, "building the weekly index was cancelled");
      CO_TRY_LET(size, co_await env::offload(env_.loop, next_size, env::lane::upkeep));
    }
    CO_TRY(co_await client_.put(std::move(key), *output_, bytes));
    built_.bytes += bytes;
    co_return co_await renew(output_);
  }

  env::environment env_;
  client& client_;
  ulid cluster_;
  const week_build_options& options_;
  week_sources sources_;
  source_reader reader_;
  std::unique_ptr<env::file> input_;   // Sorted runs of IDs, and later a part's source pages.
  std::unique_ptr<env::file> output_;  // The part that is being built.
  std::string head_bytes_;
  built_week built_;
};

}  // namespace

env::awaitable<result<built_week>> build_week(env::environment env, client& to, ulid cluster,
                                              week_job job, week_build_options options) {
  week_build build(env, to, cluster, job, options);
  result<built_week> built = co_await build.run(job.objects);
  co_await build.close_files();
  co_return built;
}

env::awaitable<result<std::vector<object_name>>> objects_of_week(env::environment env,
                                                                 fetcher& from, stored_week week) {
  CO_TRY_LET(const week_head head, co_await read_week_head(env, from, week));
  std::vector<object_name> names;
  names.reserve(head.objects.size());
  for (const week_object& object : head.objects) names.push_back(object.name);
  co_return names;
}

std::vector<std::string> keys_of_week(const stored_week& week) {
  std::vector<std::string> keys(1, week_head_key(week.cluster, week.name));
  for (std::uint64_t part = 0; part < std::uint64_t{1} << week_log2_parts_max; ++part) {
    keys.push_back(week_part_key(week.cluster, week.name, part));
    keys.push_back(week_ids_key(week.cluster, week.name, part));
  }
  return keys;
}

env::awaitable<result<checked_week>> check_week(env::environment env, fetcher& from, week_job job) {
  INVARIANT(job.stored.has_value(), "only a weekly index that exists is checked");
  const stored_week week = job.stored.value_or(stored_week());
  const result<week_head> head = co_await read_week_head(env, from, week);
  if (!head) {
    const errc code = head.error().code;
    if (code == errc::corruption || code == errc::not_found) co_return checked_week{true};
    if (code == errc::conflict) co_return checked_week{false};
    co_return head.error();
  }
  const week_layout layout(*head, week.name);
  const week_id_table ids(*head, week.name, layout.columns());
  if (week.bytes < week.head_bytes + layout.bytes() + ids.bytes()) co_return checked_week{true};
  checked_week checked;
  for (const week_object& object : head->objects) checked.covered.push_back(object.name);
  std::size_t late = 0;
  for (const object_ptr& object : job.objects) {
    if (!std::ranges::binary_search(checked.covered, object->name)) ++late;
  }
  checked.build_again = late * objects_for_each_late_one >= job.objects.size();
  co_return checked;
}

}  // namespace oklog::bucket
