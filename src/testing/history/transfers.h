// The standing queries of a history, and the webhook outside the cluster that they deliver to. It
// refuses, is slow, and sometimes accepts a request without answering. In the end it must have
// every record that the cluster has, and none in two versions.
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

struct giving_figures {
  std::uint64_t given = 0;  // records delivered by all queries
  std::uint64_t again = 0;  // duplicates among them
  std::uint64_t moves = 0;  // times that another node took over
};

class transfers {
 public:
  transfers(sim::world& world, fleet& nodes, const plan& p, ledger& book,
            std::function<void(std::string)> wrong);

  // All three run until their task is stopped.
  env::awaitable<void> serve();
  env::awaitable<void> write_documents();
  env::awaitable<void> look_for_ever(duration every);

  // The faults are over: everything must now arrive within a bounded time.
  void heal() { healed_ = true; }
  // Discards the result of earlier checks.
  void begin_again();
  bool all_given() const { return why_not_.empty(); }
  const std::string& why_not() const { return why_not_; }
  const giving_figures& figures() const { return figures_; }

 private:
  struct standing_query {
    std::string name;
    std::string word;  // empty: everything
    std::set<ulid> taken;
    std::set<ulid> unsaid;  // accepted, but the answer was lost
    std::string sender;     // the node that delivered last
  };

  env::awaitable<result<>> take(standing_query& q, const http::request& r, http::responder& out);
  void note_sender(standing_query& q, const std::string& who);
  // The error describes a violation.
  result<> note(standing_query& q, std::string_view body, bool answered);
  result<> note_record(standing_query& q, const ulid& id, std::string_view text, bool answered);
  env::awaitable<std::string> look();
  std::optional<std::size_t> some_node();

  sim::world& world_;
  fleet& nodes_;
  const plan& plan_;
  ledger& book_;
  std::function<void(std::string)> wrong_;
  prng random_;
  sim::host* host_ = nullptr;  // where there are queries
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
