// Manages this node's replica of the cluster's erasures, and tracks where the node stores lines.
// Every node holds all erasures, regardless of its role. Once any node has enabled the erasure
// format, nodes exchange erasures in the same way as documents (see exchanged_file.h).
//
// Use only on the event loop thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/exchanged_file.h"
#include "node/cluster/membership.h"
#include "node/erasures/erasure_location.h"
#include "node/erasures/erasure_source.h"
#include "oklog/api/erasure_exchange_api.h"
#include "oklog/base/metrics.h"
#include "oklog/store/erasure_files.h"

namespace oklog::node {

class new_formats;

class erasure_keeper final : public erasure_source,
                             public api::erasure_exchange,
                             private exchange_protocol {
 public:
  // `members` must outlive this object.
  erasure_keeper(env::environment env, membership& members, metrics_registry& registry);

  // Loads the erasures from the data directory `home` without writing to it. The node must not
  // start if this fails.
  env::awaitable<result<>> open(std::string home);
  // Call this after locking the directory and before the first change. `formats` must outlive all
  // calls. `had_peers` is true if other nodes may have erasures that this node has missed.
  env::awaitable<void> begin(ulid own, new_formats& formats, bool had_peers);
  // Exchanges erasures with other nodes until the task is stopped.
  env::awaitable<void> run();

  // `place` must stay alive for as long as the node serves requests.
  void add_place(const erasure_location& place) { places_.push_back(&place); }
  const std::vector<const erasure_location*>& places() const { return places_; }

  const std::map<ulid, erasure_ptr>& all() const { return kept_->all(); }
  // Merges new or updated erasures (rule E3). On success, they are on disk and in effect.
  env::awaitable<result<>> merge(std::vector<erasure> more);
  // Pushes the erasures to all live nodes, and to nodes that return, until `suffices` accepts the
  // peers that have saved them. Gives up after `patience`.
  env::awaitable<exchanged_file::spread_outcome> spread(
      duration patience, std::function<bool(const std::set<ulid>&)> suffices);
  // Pushes the erasures only to the given nodes. Gives up after `patience`.
  env::awaitable<void> spread_to(std::set<ulid> nodes, duration patience);
  // Returns the damaged erasure files that have not yet been replaced from another node.
  std::vector<std::string> damaged_files() const;

  // --- erasure_source
  erasures_ptr in_force() const override { return kept_->in_force(); }
  env::event& changed() override { return changed_; }
  bool caught_up() const override;
  env::awaitable<result<>> add(late_records found) override;
  env::awaitable<result<>> learn_from(ulid peer, std::string api) override;

  // --- api::erasure_exchange
  ulid node() const override { return own_; }
  std::shared_ptr<const erasure_set> written() const override { return kept_; }
  env::awaitable<result<>> fetch_from(ulid from) override;

 private:
  // Tracks the pulls from one peer. Only one pull runs at a time.
  struct pulls {
    std::size_t callers = 0;
    bool running = false;
    std::uint64_t begun = 0;
    std::uint64_t ended = 0;  // The number of the last pull that was not cancelled.
    result<bool> outcome = false;
  };

  env::awaitable<result<>> allow_files(bool with_closed_ranges);
  void put_in_force(std::shared_ptr<const erasure_set> next);
  std::vector<cluster::member> peers() const;
  env::awaitable<void> exchange();
  env::awaitable<void> watch_members();
  env::awaitable<result<bool>> pull_now(ulid peer, std::string api);
  env::awaitable<result<bool>> pull(ulid peer, std::string api) override;
  env::awaitable<result<>> push(ulid peer, std::string api) override;
  void report_failure(const ulid& peer, const std::string& api, const error& why) override;

  env::environment env_;
  membership& members_;
  api::erasure_peer_client client_;
  std::optional<erasure_files> files_;  // Set by open().
  new_formats* formats_ = nullptr;      // Set by begin().
  ulid own_;
  std::shared_ptr<const erasure_set> kept_ = std::make_shared<erasure_set>();
  std::set<ulid> damaged_;
  exchanged_file file_;  // file_.confirmed() lists the peers that have the same erasures.
  std::map<ulid, pulls> pulls_;
  env::event pulled_;
  env::event changed_;
  env::event news_;  // Wakes the exchange loop when the erasures or the peers change.
  bool heard_ = false;
  boot_time peers_expected_until_{};
  std::vector<const erasure_location*> places_;
  gauge erasures_;
  gauge records_;
  counter late_records_;
};

}  // namespace oklog::node
