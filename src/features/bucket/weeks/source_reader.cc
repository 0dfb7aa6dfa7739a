#include "features/bucket/weeks/source_reader.h"

#include <limits>

#include "features/bucket/manifests/cluster_lister.h"
#include "features/bucket/search/footer.h"

namespace oklog::bucket {
namespace {

constexpr std::size_t source_ranges_at_once = 16;
constexpr std::uint64_t source_bytes_at_once = 4 * source_range_bytes;

}  // namespace

source_reader::source_reader(env::environment env, client& from, const week_sources& sources,
                             const week_build_options& options)
    : env_(env),
      sources_(sources),
      options_(options),
      no_cache_(env, "", 0),
      fetcher_(env.loop, from, no_cache_, std::numeric_limits<std::uint64_t>::max()) {}

env::awaitable<result<segment_ptr>> source_reader::open(const stored_object& object) {
  return open_object(env_, fetcher_, object);
}

env::awaitable<result<segment_ptr>> source_reader::open_again(std::uint32_t object) {
  CO_TRY_LET(segment_ptr now, co_await open(*sources_.sources()[object].object));
  if (now->footer.file_hash != sources_.head().objects[object].file_hash) co_return changed(object);
  co_return now;
}

env::awaitable<result<>> source_reader::read(const std::vector<source_range>& ranges,
                                             const taker& take) {
  for (std::size_t first = 0; first < ranges.size();) {
    std::vector<std::string> bytes;
    for (std::uint64_t size = 0; first + bytes.size() < ranges.size() &&
                                 bytes.size() < source_ranges_at_once &&
                                 size < source_bytes_at_once;) {
      size += ranges[first + bytes.size()].size;
      bytes.emplace_back();
    }
    const auto fetch_one = [&](std::size_t i) { return fetch(ranges[first + i], bytes[i]); };
    CO_TRY(co_await for_each_at_once(env_.loop, bytes.size(), fetch_one));
    const auto take_all = [&]() -> result<> {
      for (std::size_t i = 0; i < bytes.size(); ++i) {
        TRY(take(ranges[first + i], bytes[i]));
      }
      return {};
    };
    CO_TRY(co_await env::offload(env_.loop, take_all, env::lane::upkeep));
    first += bytes.size();
  }
  co_return result<>();
}

env::awaitable<result<>> source_reader::fetch(const source_range& range, std::string& out) {
  if (const segment_ptr local = local_copy(range.object)) {
    out.resize(range.size);
    const auto read = [&] {
      return local->file->file->read_at(range.offset, out.data(), out.size());
    };
    const result<std::size_t> got = co_await env::offload(env_.loop, read, env::lane::upkeep);
    if (got && *got == range.size) co_return result<>();
    local->file->doubt(got ? "the file is shorter than expected" : got.error().what);
  }
  const filter_source& source = sources_.sources()[range.object];
  const byte_range bytes{range.offset, range.size};
  CO_TRY_LET(fetched_range got, co_await fetcher_.get(source.object->key(), bytes));
  if (got.object_bytes != source.file_bytes || got.bytes.size() != range.size) {
    co_return changed(range.object);
  }
  out = std::move(got.bytes);
  co_return result<>();
}

segment_ptr source_reader::local_copy(std::uint32_t object) const {
  if (!options_.on_disk) return nullptr;
  const week_object& wanted = sources_.head().objects[object];
  for (const segment_ptr& segment : options_.on_disk(wanted.name.where)) {
    if (segment->footer.file_hash == wanted.file_hash) return segment;
  }
  return nullptr;
}

error source_reader::changed(std::uint32_t object) const {
  return fail(errc::conflict, sources_.sources()[object].object->key() +
                                  " was uploaded again while it was being read");
}

}  // namespace oklog::bucket
