// A cache of decoded blocks. One view of the page sends several queries for the same time range,
// and users refine their queries. Thread-safe.
//
// Blocks that were used only once are evicted first, so that one large search does not push out
// those that are used often (segment/s3_fifo.h).
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "oklog/base/metrics.h"
#include "oklog/segment/block.h"

namespace oklog {

// All that a search needs of a block.
struct block_text {
  block_header header;
  std::string head;  // the header frame, for decode_columns() and records_are_lines()
  std::string text;
};

struct text_cache_metrics {
  text_cache_metrics() = default;
  explicit text_cache_metrics(metrics_registry& registry);
  counter hits;
  counter misses;
  gauge bytes;
};

class file_texts;

class text_cache {
 public:
  explicit text_cache(std::size_t bytes_max, text_cache_metrics metrics = {});
  ~text_cache();

  // Sets the limit, and evicts at once what exceeds it.
  void limit(std::size_t bytes_max);
  std::size_t bytes_max() const { return bytes_max_; }
  std::size_t bytes() const { return bytes_; }

 private:
  friend class file_texts;
  struct state;
  template <class Change>
  void change(Change&& change);

  std::unique_ptr<state> state_;
  text_cache_metrics metrics_;
  std::atomic<std::size_t> bytes_max_;
  std::atomic<std::size_t> bytes_ = 0;
};

// One file's entries in the cache; its destructor removes them. Thread-safe.
class file_texts {
 public:
  explicit file_texts(std::shared_ptr<text_cache> cache) : cache_(std::move(cache)) {}
  ~file_texts() { forget(); }
  file_texts(const file_texts&) = delete;
  file_texts& operator=(const file_texts&) = delete;

  // Null if it is not cached.
  std::shared_ptr<const block_text> find(std::uint64_t offset);
  bool has(std::uint64_t offset) { return look_up(offset) != nullptr; }
  void keep(std::uint64_t offset, std::shared_ptr<const block_text> what);
  // The same for a block's column of values (block_values.h), which the block itself may lack.
  // Empty if it is not cached.
  std::string find_values(std::uint64_t offset);
  void keep_values(std::uint64_t offset, std::string column);
  // The same for the shapes of a block's lines, in `text`. Null if they are not cached.
  std::shared_ptr<const block_text> find_shapes(std::uint64_t offset);
  void keep_shapes(std::uint64_t offset, std::string shapes);
  // The same for their levels.
  std::shared_ptr<const block_text> find_levels(std::uint64_t offset);
  void keep_levels(std::uint64_t offset, std::string levels);
  // The same for their ids, in `head` and `text`.
  std::shared_ptr<const block_text> find_ids(std::uint64_t offset);
  void keep_ids(std::uint64_t offset, std::shared_ptr<const block_text> ids);
  // The same for what was found in a block, in `text`. `question` says all that this depends on.
  std::shared_ptr<const block_text> find_answer(std::uint64_t offset, std::string_view question);
  void keep_answer(std::uint64_t offset, std::string_view question, std::string answer);
  // For a damaged or removed file: drops its entries, and caches nothing until trust().
  void distrust();
  void trust() { trusted_ = true; }

 private:
  std::shared_ptr<const block_text> look_up(std::uint64_t offset);
  void keep_derived(std::uint64_t offset, std::string bytes);
  void forget();

  const std::shared_ptr<text_cache> cache_;
  std::atomic<bool> trusted_ = true;
};

}  // namespace oklog
