// Creates a simulation's managed outputs and runs the external webhook that they deliver to. The
// webhook sometimes rejects requests, responds slowly, or accepts a request without responding. In
// the end it must have every record that the cluster has, and never two versions of one record. The
// only exception is a period that an output has reported as missed after a disk was lost (rule A5).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/http/server.h"
#include "testing/history/fleet.h"
#include "testing/history/ledger.h"

namespace oklog::history {

class erasure_judge;
class trouble;

struct giving_figures {
  std::uint64_t given = 0;  // The number of records that all outputs have delivered.
  std::uint64_t again = 0;  // How many of those records were duplicates.
  std::uint64_t moves = 0;  // The number of times that an output moved to another node.
};

class transfers {
 public:
  transfers(sim::world& world, fleet& nodes, const plan& p, ledger& book,
            const erasure_judge& erasures, const trouble& faults,
            std::function<void(std::string)> wrong);

  // All three functions run until their task is cancelled.
  env::awaitable<void> serve();
  env::awaitable<void> write_documents();
  env::awaitable<void> look_for_ever(duration every);

  // Called when the faults end, after which all records must arrive within a bounded time.
  void heal() { healed_ = true; }
  // Discards the result of earlier checks.
  void begin_again();
  bool all_given() const { return why_not_.empty(); }
  const std::string& why_not() const { return why_not_; }
  const giving_figures& figures() const { return figures_; }

 private:
  struct standing_query {
    std::string name;
    std::string word;  // If empty, the output matches every line.
    std::set<ulid> taken;
    std::set<ulid> unsaid;    // Records that were accepted, but whose response was lost.
    std::string sender;       // The node that made the most recent delivery.
    wall_time missed_before;  // The end of the period that was reported as `output_position_lost`.
  };

  env::awaitable<result<>> take(standing_query& q, const http::request& r, http::responder& out);
  void note_sender(standing_query& q, const std::string& who);
  // Records a delivery. Returns an error if the delivery violates a guarantee.
  result<> note(standing_query& q, std::string_view body, bool answered);
  result<> note_record(standing_query& q, const ulid& id, std::string_view text, bool answered);
  result<> check_not_erased(const standing_query& q, const ulid& id, std::string_view text) const;
  void note_lost_positions();
  env::awaitable<std::string> look();
  std::optional<std::size_t> some_node();

  sim::world& world_;
  fleet& nodes_;
  const plan& plan_;
  ledger& book_;
  const erasure_judge& erasures_;
  const trouble& faults_;
  std::function<void(std::string)> wrong_;
  prng random_;
  sim::host* host_ = nullptr;  // Null if the simulation has no managed outputs.
  std::vector<std::unique_ptr<standing_query>> queries_;
  giving_figures figures_;
  bool healed_ = false;
  std::uint64_t looks_ = 0;
  std::string why_not_ = "nobody has looked yet";

  metrics_registry registry_;
  http::server_metrics metrics_;
  http::server_limits limits_;
  http::router routes_;
};

}  // namespace oklog::history
