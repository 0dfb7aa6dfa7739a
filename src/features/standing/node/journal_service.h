// Manages the state journals in this store's "standing" directory, both for local jobs and as
// replicas for other stores (journal_api.h). The store offers every journal that it holds to the
// stores that are most likely to run its job, even if the job is paused or runs elsewhere (rule
// A6). Use this code only on the event loop thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "features/standing/journal_api.h"
#include "features/standing/node/replicated_journal.h"
#include "features/standing/node/state_journal.h"
#include "node/cluster/membership.h"
#include "node/erasures/erasure_source.h"
#include "node/turns.h"
#include "oklog/env/task_group.h"

namespace oklog::node {

// The journal of a deleted or recreated job is kept this long, in case the change loses a conflict.
inline constexpr duration journal_retention = std::chrono::hours(24);
// Returns true if the document that this journal belongs to is permanently gone.
bool is_gone(const document::document_set& all, const api::journal_id& which, wall_time now);

class journal_service final : public api::journal_host {
 public:
  // Returns true if node `a` ranks higher than node `b` for this job (job_scheduler.h).
  using before = std::function<bool(const document::title& of, const ulid& a, const ulid& b)>;
  // Returns the text of the current document that uses this journal, or "" if there is none.
  using reader = std::function<std::string(const api::journal_id& which)>;
  using gone = std::function<bool(const api::journal_id& which)>;

  // `members` must outlive this object.
  journal_service(env::environment env, const membership& members,
                  const std::string& store_directory, before rank, gone is_gone);

  // Opens the journal of a job that is about to run on this node.
  std::unique_ptr<state_journal> open(const document::title& of, const ulid& born);
  // Keeps replicas up to date and removes obsolete journals until the task is cancelled.
  env::awaitable<void> run();
  // Offers the latest entries to the other stores before this one stops, for at most `longest`.
  env::awaitable<void> hand_over(duration longest);

  // Keeps erased lines out of future writes to alert journals. `source` must outlive this object.
  void use_erasures(const erasure_source& source) { erasures_ = &source; }
  // Sets how rules are read. Without this, erasing a topic removes the sample lines of all alerts.
  void use_documents(reader text_of) { text_of_ = std::move(text_of); }
  // Sets how to find out whether a store is being drained. Without this, no store is.
  void use_drains(std::function<bool(const ulid& store)> test) { is_draining_ = std::move(test); }
  // Returns the number of journals that this store has yet to hand over, or 0 unless it is
  // draining.
  std::size_t pending_journals() const;
  // Removes erased lines from all alert journals, even replicas. Errors: io, no_space, cancelled.
  env::awaitable<result<>> scrub();

  // --- api::journal_host
  ulid store() const override { return members_.self().id; }
  env::awaitable<result<>> take_pieces(api::journal_id which, std::string pieces) override;
  env::awaitable<result<>> fetch_pieces(api::journal_id which, ulid from) override;
  env::awaitable<result<std::string>> pieces_except(api::journal_id which,
                                                    std::string known) override;

 private:
  // Tracks which journals another store has fetched since it last joined or this store's drain
  // began.
  struct peer_progress {
    std::map<api::journal_id, std::uint64_t> writes;  // The number of writes that it has fetched.
    bool busy = false;
    bool failed = false;
  };
  struct journal_exchange {
    api::journal_id which;
    journal_peer peer;
    bool fetch = false;  // If true, the running job fetches the peer's entries instead.
  };

  result<std::shared_ptr<journal_disk>> disk_of(const api::journal_id& which);
  checkpoint_filter filter_for_alert(const api::journal_id& which) const;
  std::shared_ptr<journal_disk> make_disk(const api::journal_id& which);
  env::awaitable<result<std::set<api::journal_id>>> list_journals();
  std::vector<journal_peer> others(const document::title& of) const;
  std::vector<journal_peer> holders(const document::title& of) const;
  bool has_entries(const api::journal_id& which, const journal_disk& disk) const;
  std::shared_ptr<replicated_journal> running(const api::journal_id& which) const;
  env::awaitable<void> find_journals();
  env::awaitable<void> maintain();
  void note_member_changes();
  std::map<ulid, std::vector<journal_exchange>> due_exchanges();
  env::awaitable<void> exchange(std::shared_ptr<peer_progress> progress,
                                std::vector<journal_exchange> all);
  env::awaitable<void> remove_gone();

  env::environment env_;
  const membership& members_;
  std::string directory_;
  before rank_;
  gone is_gone_;
  reader text_of_;
  const erasure_source* erasures_ = nullptr;
  api::journal_client client_;
  std::map<api::journal_id, std::shared_ptr<journal_disk>> disks_;
  std::multimap<api::journal_id, std::weak_ptr<replicated_journal>> running_;
  std::optional<std::set<api::journal_id>> found_;  // The journals that were on disk at startup.
  std::function<bool(const ulid&)> is_draining_ = [](const ulid&) { return false; };
  // The incarnation of each store that is in service, including this one, and whether it drains.
  std::map<ulid, std::pair<std::uint64_t, bool>> stores_;
  std::map<ulid, std::shared_ptr<peer_progress>> peers_;
  unsigned changed_round_ = 0;  // The round in which `stores_` last changed.
  bool leaving_ = false;
  env::task_group exchanges_;
  turns reads_;
  turns writes_;
  unsigned round_ = 0;
};

}  // namespace oklog::node
