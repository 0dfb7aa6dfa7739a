// Reads the objects of a week that is being built: from this store's disk if it has the same file,
// otherwise from the bucket, a few megabytes at a time. Loop thread only.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "features/bucket/weeks/week_builder.h"
#include "features/bucket/weeks/week_sources.h"

namespace oklog::bucket {

inline constexpr std::uint64_t source_range_bytes = std::uint64_t{1} << 20;
// Reading over a gap of this size is cheaper than another request.
inline constexpr std::uint64_t source_gap_max = std::uint64_t{32} * 1024;

struct source_range {
  std::uint32_t object = 0;  // index into the week's
  std::uint64_t offset = 0;
  std::uint64_t size = 0;

  std::uint64_t end() const { return offset + size; }
};

class source_reader {
 public:
  using taker = std::function<result<>(const source_range&, std::string_view bytes)>;

  // All outlive it.
  source_reader(env::environment env, client& from, const week_sources& sources,
                const week_build_options& options);

  // Errors: those of open_object().
  env::awaitable<result<segment_ptr>> open(const stored_object& object);
  // Errors, here and below: also conflict, if the object is no longer the file that it was (B13).
  env::awaitable<result<segment_ptr>> open_again(std::uint32_t object);
  // Calls `take` on the pool, for each range in their order, until it fails.
  env::awaitable<result<>> read(const std::vector<source_range>& ranges, const taker& take);

 private:
  env::awaitable<result<>> fetch(const source_range& range, std::string& out);
  segment_ptr local_copy(std::uint32_t object) const;
  error changed(std::uint32_t object) const;

  env::environment env_;
  const week_sources& sources_;
  const week_build_options& options_;
  cache no_cache_;
  fetcher fetcher_;
};

}  // namespace oklog::bucket
