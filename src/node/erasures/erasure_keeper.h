// This node's copy of the cluster's erasures, and the places where it keeps lines. Nodes of every
// role have all erasures, and exchange them like documents (exchanged_file.h), but only once some
// member has enabled their format.
//
// Loop thread only.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/exchanged_file.h"
#include "node/cluster/membership.h"
#include "node/erasures/erasure_place.h"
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
  // `members` outlives it.
  erasure_keeper(env::environment env, membership& members, metrics_registry& registry);

  // Reads the erasures in the data directory `home`, and writes nothing. After an error the node
  // must not start.
  env::awaitable<result<>> open(std::string home);
  // Once the directory is locked, and before the first change. `formats` outlives all calls.
  // `had_peers`: other nodes may know of erasures that this one has missed.
  env::awaitable<void> begin(ulid own, new_formats& formats, bool had_peers);
  // Exchanges them until its task is stopped.
  env::awaitable<void> run();

  // `place` must live as long as the node answers requests.
  void add_place(const erasure_place& place) { places_.push_back(&place); }
  const std::vector<const erasure_place*>& places() const { return places_; }

  const std::map<ulid, erasure_ptr>& all() const { return kept_->all(); }
  // Merges whole erasures, known or not (rule E3). Success: on this disk and in force.
  env::awaitable<result<>> merge(std::vector<erasure> more);
  // Tells all members in service, and returns those that have not confirmed it after `patience`.
  // Error: timeout, if too few disks have them (rule E4).
  env::awaitable<result<std::vector<ulid>>> spread(duration patience);
  // The files that are damaged, and that no other node has replaced yet.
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
  // The pulls from one peer, of which one runs at a time.
  struct pulls {
    std::size_t callers = 0;
    bool running = false;
    std::uint64_t begun = 0;
    std::uint64_t ended = 0;  // the number of the last one that was not cancelled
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
  std::optional<erasure_files> files_;  // once open
  new_formats* formats_ = nullptr;      // once begun
  ulid own_;
  std::shared_ptr<const erasure_set> kept_ = std::make_shared<erasure_set>();
  std::set<ulid> damaged_;
  exchanged_file file_;  // a peer is confirmed if it had the same erasures since our last change
  std::map<ulid, pulls> pulls_;
  env::event pulled_;
  env::event changed_;
  env::event news_;  // for the exchange: the erasures or the members have changed
  bool heard_ = false;
  boot_time peers_expected_until_{};
  std::vector<const erasure_place*> places_;
  gauge erasures_;
  gauge records_;
  counter late_records_;
};

}  // namespace oklog::node
