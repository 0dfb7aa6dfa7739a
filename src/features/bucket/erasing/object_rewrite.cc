#include "features/bucket/erasing/object_rewrite.h"

#include <algorithm>

#include "features/bucket/nameless_file.h"
#include "features/bucket/search/footer.h"
#include "oklog/store/partition_file.h"
#include "oklog/store/segment_erasure.h"

namespace oklog::bucket {
namespace {

constexpr std::uint64_t download_piece_bytes = std::uint64_t{8} * 1024 * 1024;

// Downloads the object to a local segment file without verifying its contents. Returns null if
// erasures have closed all of its topics for this time (rule E18), because no records would remain.
env::awaitable<result<segment_ptr>> download_object(env::environment env, client& from,
                                                    stored_object object, erased_ptr listed,
                                                    std::string dir) {
  cache nothing_kept(env, "", 0);
  fetcher reader(env.loop, from, nothing_kept, ~0ULL);
  CO_TRY_LET(const segment_ptr opened, co_await open_object(env, reader, object));
  const store_footer& footer = opened->footer;
  if (closed_topics_of(footer, *listed).size() == footer.topics.size()) co_return segment_ptr();
  auto copy = std::make_shared<store_segment>(*opened);
  copy->file = std::make_shared<data_file>();
  copy->file->path = object.key();
  const auto create = [&] { return make_nameless_file(env.fs, dir, "object.tmp"); };
  CO_TRY_LET(copy->file->file, co_await env::offload(env.loop, create, env::lane::upkeep));
  for (std::uint64_t at = 0; at < copy->file_bytes; at += download_piece_bytes) {
    const byte_range range{at, std::min(download_piece_bytes, copy->file_bytes - at)};
    CO_TRY_LET(const fetched_range got, co_await reader.get(object.key(), range));
    if (got.object_bytes != copy->file_bytes) {
      co_return fail(errc::conflict, "the object was uploaded again while it was being read");
    }
    const auto append = [&] { return copy->file->file->append(got.bytes); };
    CO_TRY(co_await env::offload(env.loop, append, env::lane::upkeep));
  }
  co_return segment_ptr(std::move(copy));
}

}  // namespace

env::awaitable<result<std::optional<object_name>>> rewrite_object(env::environment env, client& to,
                                                                  stored_object object,
                                                                  erased_ptr listed,
                                                                  rewrite_dirs dirs,
                                                                  bool templates) {
  partition_segments source;
  source.erased = std::move(listed);
  source.templates = templates;
  CO_TRY_LET(source.sound.emplace_back(),
             co_await download_object(env, to, object, source.erased, dirs.download));
  std::optional<object_name> name;
  if (!source.sound.back()) co_return name;
  const ulid unique{env.random.next() >> 3, env.random.next()};
  const auto make = [&] {
    auto made = make_partition_file(env.fs, dirs.store, unique, source);
    source.sound.clear();  // Done here because closing a large unlinked file is slow.
    return made;
  };
  CO_TRY_LET(const partition_file file, co_await env::offload(env.loop, make, env::lane::upkeep));
  if (!file.file) co_return name;
  name = name_object(object.name.where, file.digest, file.labels);
  if (*name == object.name)
    co_return fail(errc::conflict, "the object contains none of the erased lines");
  CO_TRY(co_await to.put(key_of(object.cluster, *name), *file.file, file.bytes));
  const auto back = co_await read_footer(env, to, object.cluster, *name, file.bytes);
  if (!back) co_return with_context("verifying the replacement object", back.error());
  co_return name;
}

}  // namespace oklog::bucket
