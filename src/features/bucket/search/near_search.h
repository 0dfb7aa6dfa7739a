// Finds the lines around matches in objects.
//
// It searches as on a disk, among blocks of which only some are here; an object that is not open
// yet stands in as one block. The failed reads tell what the search wanted to see. The nearest of
// these are fetched, twice as many in each round, until no read fails. Loop thread only.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "features/bucket/search/object_search.h"
#include "features/bucket/search/opened_object.h"

namespace oklog::bucket {

class near_search {
 public:
  // All outlive it.
  near_search(object_reader& reader, const query& q, const std::vector<object_ptr>& objects)
      : reader_(reader), q_(q), objects_(objects) {}

  // One call at a time. What was fetched is kept for the next, as far as the memory allows.
  env::awaitable<found_neighbours> find(std::vector<neighbour_ask> asks, std::size_t bytes_max);

 private:
  struct held_object {
    std::unique_ptr<opened_object> opened;    // null: it cannot be read
    std::map<std::size_t, block_ref> blocks;  // by their index; without records: cannot be read
  };
  // A block that is not here, or an object that is not open.
  struct absent {
    std::size_t object = 0;
    std::size_t block = 0;
    id_range ids;
    const std::string* topic = nullptr;  // null: the whole object
  };
  struct attempt {
    found_neighbours found;
    std::vector<absent> wanted;  // none: `found` is the answer
    std::vector<std::string> failures;
  };
  using asks_type = std::vector<neighbour_ask>;

  env::awaitable<std::optional<found_neighbours>> find_some(const asks_type& asks,
                                                            std::size_t bytes_max);
  attempt try_with_held(const asks_type& asks, std::size_t bytes_max, std::size_t width) const;
  std::vector<block_ref> list_blocks(const id_range& ids, const std::shared_ptr<data_file>& probe,
                                     std::vector<absent>& absents) const;
  static std::vector<absent> nearest(const asks_type& asks, const std::vector<absent>& missed,
                                     std::size_t width);
  env::awaitable<void> fetch(const std::vector<absent>& wanted);
  env::awaitable<void> fetch_of_object(std::size_t object, const std::vector<std::size_t>& blocks);

  object_reader& reader_;
  const query& q_;
  const std::vector<object_ptr>& objects_;
  std::map<std::size_t, held_object> held_;  // by their index
  std::uint64_t held_bytes_ = 0;
};

}  // namespace oklog::bucket
