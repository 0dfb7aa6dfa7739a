#include "features/bucket/search/object_reader.h"

#include <algorithm>

#include "features/bucket/at_once.h"
#include "features/bucket/search/footer.h"

namespace oklog::bucket {
namespace {

// Serves a range from memory, because a small object is fetched whole along with its footer.
result<std::string> read_from_tail(const store_segment& segment, byte_range range) {
  char first = 0;
  TRY(segment.file->file->read_at(range.offset, &first, 1));
  std::string bytes(range.size, '\0');
  TRY_LET(const std::size_t got,
          segment.file->file->read_at(range.offset, bytes.data(), range.size));
  bytes.resize(got);
  return bytes;
}

}  // namespace

object_reader::object_reader(env::environment env, fetcher& from, search_gaps& gaps,
                             std::size_t memory)
    : env_(env),
      from_(from),
      gaps_(gaps),
      memory_(memory),
      tables_(std::make_shared<index_cache>(memory / 4)) {}

join_limits object_reader::block_limits() const {
  return {block_join_limits.gap,
          std::clamp(memory_ / 16, block_join_limits.gap, block_join_limits.bytes)};
}

// The estimate covers the footer in both its stored and its parsed form.
std::uint64_t object_reader::open_bytes(const stored_object& object) {
  constexpr std::uint64_t unknown = std::uint64_t{512} * 1024;
  constexpr std::uint64_t least = std::uint64_t{64} * 1024;
  if (!object.listed) return unknown;
  return std::max(least, object.footer_bytes + object.blocks * sizeof(store_block));
}

env::awaitable<result<segment_ptr>> object_reader::open(const stored_object& object) {
  return open_object(env_, from_, object, tables_);
}

env::awaitable<result<segment_ptr>> object_reader::reopen(const stored_object& object) {
  co_await from_.forget(object.key());
  co_return co_await open(object);
}

env::awaitable<std::vector<result<std::string>>> object_reader::read(
    const store_segment& segment, const std::vector<byte_range>& ranges, join_limits limits) {
  const result<std::string> not_begun = fail(errc::cancelled, "the query was cancelled");
  std::vector<result<std::string>> out(ranges.size(), not_begun);
  const std::vector<joined_range> requests = join_ranges(ranges, limits);
  std::vector<std::uint64_t> sizes;
  sizes.reserve(requests.size());
  for (const joined_range& request : requests) sizes.push_back(request.range.size);
  const numbered_task task = [&](std::size_t i) {
    return read_joined(segment, requests[i], ranges, out);
  };
  co_await run_at_once(env_.loop, sizes, memory_ / 2, task);
  co_return std::move(out);
}

env::awaitable<void> object_reader::read_joined(const store_segment& segment,
                                                const joined_range& request,
                                                const std::vector<byte_range>& ranges,
                                                std::vector<result<std::string>>& out) {
  result<std::string> bytes = read_from_tail(segment, request.range);
  if (!bytes) {
    result<fetched_range> got = co_await from_.get(segment.file->path, request.range);
    if (!got) {
      bytes = got.error();
    } else if (got->object_bytes != segment.file_bytes) {
      bytes = fail(errc::corruption, "the object's size changed while it was being read");
    } else {
      bytes = std::move(got->bytes);
    }
  }
  if (bytes && bytes->size() != request.range.size)
    bytes = fail(errc::corruption, "the data is truncated");
  for (const std::size_t i : request.parts) {
    if (bytes) {
      out[i] = bytes->substr(ranges[i].offset - request.range.offset, ranges[i].size);
    } else {
      out[i] = bytes.error();
    }
  }
}

void object_reader::note_gap(const object_ptr& object, const id_range& ids, const error& why) {
  if (why.code == errc::cancelled) return;  // The query no longer needs these lines.
  const bool ended = from_.ended() && (why.code == errc::no_space || why.code == errc::unavailable);
  if (ended) {
    gaps_.add_stop(ids, *from_.ended());
  } else {
    gaps_.add_unreadable(object, why);
    if (why.code == errc::corruption) from_.note_damage({object->key(), why});
  }
}

}  // namespace oklog::bucket
