// Simulates admins who change agents' inputs by writing documents to random nodes during faults. It
// checks that no agent ever uses a configuration that was never written, that all nodes end up with
// the same documents, and that every agent finally applies them.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "features/fleet/input_document.h"
#include "features/fleet/orders.h"
#include "oklog/api/document_api.h"
#include "testing/history/agents.h"
#include "testing/history/fleet.h"

namespace oklog::history {

struct managing_figures {
  std::uint64_t written = 0;   // The number of versions that were acknowledged.
  std::uint64_t followed = 0;  // The number of versions that some agent has used.
};

class managers {
 public:
  managers(sim::world& world, fleet& nodes, agents& followers, const plan& p,
           std::function<void(std::string)> wrong);

  // Both functions run until their task is cancelled.
  env::awaitable<void> write_for_ever();
  env::awaitable<void> watch_for_ever(duration every);

  // Called when the faults end. If `disks_lost` is true, some document versions may have been lost.
  void heal(bool disks_lost);
  // Returns true if all nodes have the same documents and all agents have applied them.
  bool settled() const { return why_not_.empty(); }
  const std::string& why_not() const { return why_not_; }
  const managing_figures& figures() const { return figures_; }

 private:
  struct known_agent {  // The agent's state as saved on its disk.
    std::string id;
    oklog::fleet::orders known;
  };
  using change = std::function<void(oklog::fleet::input_document&)>;
  struct seen {  // One node's version of a document, if it has the document.
    std::string node;
    std::optional<api::named_edition> now;
  };

  std::optional<std::size_t> some_node();
  // Reads from a random node, which must also receive the update. Returns nullopt on failure.
  env::awaitable<std::optional<seen>> read(document::title of);
  env::awaitable<bool> write(document::title of, seen from, std::string text);
  // Returns false if no node accepted the change. A missing document is initialized by fresh().
  env::awaitable<bool> rewrite(std::string name, change how);
  env::awaitable<bool> remove(std::string name);
  env::awaitable<bool> tag(std::string id);
  env::awaitable<void> change_something();
  env::awaitable<void> finish();
  env::awaitable<bool> outdo(document::title of, document::version known);
  oklog::fleet::input_document fresh(const std::string& name);
  void change_text(const std::string& name, oklog::fleet::input_document& d);
  void change_for_some(oklog::fleet::input_document& d);

  std::optional<known_agent> read_memory(std::size_t i) const;
  std::optional<document::document_set> read_documents(std::size_t node) const;
  void judge_texts(const known_agent& a);
  env::awaitable<std::string> look();
  env::awaitable<std::string> look_at(std::size_t i, const document::document_set& all);

  sim::world& world_;
  fleet& nodes_;
  agents& agents_;
  const plan& plan_;
  std::function<void(std::string)> wrong_;
  prng random_;
  std::map<std::string, std::set<std::string>> texts_;  // Every text ever sent, keyed by input.
  std::set<std::pair<std::string, document::version>> followed_;
  std::uint64_t drafts_ = 0;
  managing_figures figures_;
  bool healed_ = false;
  bool finished_ = false;
  bool disks_lost_ = false;
  std::string why_not_ = "nobody has looked yet";
};

}  // namespace oklog::history
