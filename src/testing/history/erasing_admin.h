// Simulates an admin who finds and erases lines through the routes that `oklog erase` uses. It then
// queries every store for those lines, and compares the erasure receipts with the disks.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "features/erase/erase_api.h"
#include "testing/history/erased_remains.h"
#include "testing/history/questions.h"

namespace oklog::history {

class erasing_admin {
 public:
  erasing_admin(sim::world& world, fleet& nodes, bucket_judge& objects, questions& asker,
                erasure_judge& erasures, erased_remains& remains, const plan& p,
                erasing_figures& figures, std::function<void(std::string)> wrong);

  // Runs an erasure at the event's time. The event's random numbers select the node and the query.
  env::awaitable<void> erase(fault_event e);
  // Reads and checks receipts until the task is cancelled.
  env::awaitable<void> read_receipts_for_ever();
  // Describes the work that remains in an idle cluster. Returns "" once no file has an erased line,
  // every node has all erasures, and every store's receipts confirm this.
  env::awaitable<std::string> unfinished(bool with_bucket);

 private:
  wall_time earliest_clock() const;
  question draw_topic(const fault_event& e) const;
  question draw_wish(const fault_event& e);
  api::erase_client client_of(std::size_t node);
  env::awaitable<std::size_t> living_nodes(std::size_t seen_by);
  std::string missing_quorum(std::size_t node, const ulid& erasure) const;
  env::awaitable<result<>> find_and_confirm(std::size_t node, question wish, duration thinks);
  env::awaitable<result<api::erase_receipt>> read_receipt(std::size_t node, ulid id);
  void check_receipt(const api::erase_receipt& r, std::size_t asked, std::size_t node,
                     const erased_remains::files& had);
  void remove_obstacles(const api::erase_receipt& r);
  std::optional<std::size_t> node_of(const api::location_receipt& place) const;
  bool is_running_store(std::size_t i) const;

  sim::world& world_;
  fleet& nodes_;
  bucket_judge& objects_;
  questions& asker_;
  erasure_judge& erasures_;
  erased_remains& remains_;
  const plan& plan_;
  erasing_figures& figures_;
  std::function<void(std::string)> wrong_;
  prng random_;
  std::uint64_t words_ = 0;  // The number of words that erasure queries have used.
};

}  // namespace oklog::history
