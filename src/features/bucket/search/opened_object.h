// An object whose footer a search has read, and the bytes of its blocks.
//
// Rule B13: a block must have the hash that the footer names. If it has not, the same lines may
// have been uploaded again with other cuts. Then the footer is read once more, and each block that
// is still wanted is put together from the new ones that hold its ids. So whoever has planned with
// the old footer goes on as if nothing had happened, and neither loses nor doubles a line. Only if
// late lines of a stream lay in a block beside its others, the two cannot be told apart: a gap.
//
// Loop thread only.
#pragma once

#include <optional>
#include <vector>

#include "features/bucket/search/object_reader.h"

namespace oklog::bucket {

class opened_object {
 public:
  // `reader` outlives it.
  opened_object(object_reader& reader, object_ptr object, segment_ptr segment)
      : reader_(reader), object_(std::move(object)), segment_(std::move(segment)) {}

  const store_segment& segment() const { return *segment_; }
  // As block_supply::fetch(), for blocks of segment(). One call at a time.
  env::awaitable<void> fetch(std::vector<block_ref*> blocks);
  // Fetches the blocks among whose ids some are listed, and notes their erased lines in `memo`.
  // Returns whether there are any; with `until_first` it stops there. What cannot be read is a gap.
  env::awaitable<bool> find_erased(erased_ptr listed, erased_memo& memo, bool until_first);

 private:
  using files = std::vector<result<std::shared_ptr<data_file>>>;
  env::awaitable<files> read_blocks(const store_segment& from,
                                    const std::vector<std::size_t>& which);
  env::awaitable<std::vector<block_ref*>> fetch_as_planned(const std::vector<block_ref*>& blocks);
  env::awaitable<void> fetch_anew(const std::vector<block_ref*>& blocks);
  void give_up(block_ref& block, const error& why);

  object_reader& reader_;
  const object_ptr object_;
  const segment_ptr segment_;
  std::optional<result<segment_ptr>> reopened_;
};

}  // namespace oklog::bucket
