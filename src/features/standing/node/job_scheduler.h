// Decides which jobs (alerts and managed outputs) run on this node. Each job runs on the store that
// ranks first by rendezvous hash, among the stores that are in service and support the job.
//
// Before a node starts a job, and whenever another node comes into service, it requests that the
// other nodes stop that job (POST /standing/_end). The journal records everything that they have
// sent, so it is not sent again. The node does not wait for unreachable peers. During a network
// partition each side therefore runs the job, and one side stops once the network heals.
//
// Use this code only on the event loop thread.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "features/standing/node/standing_job.h"
#include "features/standing/standing_api.h"
#include "node/cluster/membership.h"
#include "node/documents/document_keeper.h"
#include "oklog/base/metrics.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/loss/report.h"

namespace oklog::node {

inline bool can_run_jobs(const cluster::member& m) {
  return in_service(m) && has_store(m.data.role) && cluster::documents_known_by(m.data) > 0;
}
// Returns true if node `a` ranks higher than node `b` for this job.
bool comes_before(const document::title& of, const ulid& a, const ulid& b);
// Returns the node that should run the job, or nullptr if no node can run it.
const cluster::member* who_runs(const document::title& of, const document::edition& is,
                                const std::vector<cluster::member>& all);

class job_runner;

class job_scheduler {
 public:
  // All arguments must outlive this object.
  job_scheduler(env::environment env, membership& members, document_keeper& documents,
                metrics_registry& registry);
  ~job_scheduler();

  void add_kind(std::string kind, job_factory make) { kinds_[std::move(kind)] = std::move(make); }
  const std::map<std::string, job_factory>& kinds() const { return kinds_; }
  // A paused or deleted document still gets a job if `test` returns true for its newest version.
  using work_test = std::function<bool(const document::title& of, const document::edition& is)>;
  void run_stopped_if(work_test test) { has_work_left_ = std::move(test); }
  void set_journals(journal_factory open) { open_journal_ = std::move(open); }
  // Restarts the running jobs, which continue from their journals.
  void restart_jobs();

  // Runs until the task is cancelled. Waits for the documents to sync before starting any job.
  env::awaitable<void> run();
  // Stops all jobs and starts no new ones, so that other nodes take them over.
  env::awaitable<void> drain(duration longest);

  std::vector<api::standing_status> now() const;
  // Returns warnings about alerts that cannot be evaluated and jobs that are stalled for a minute.
  std::vector<std::string> attention() const;
  // Stops these jobs so that the node `taker` can run them. Returns those that no longer run here.
  env::awaitable<std::vector<document::title>> hand_over(ulid taker,
                                                         std::vector<document::title> which);

 private:
  struct peer {
    std::set<document::title> ended;  // Jobs that the peer has confirmed as stopped.
    bool asked = false;               // True while a request is in flight.
    std::optional<boot_time> failed;
  };
  struct yielded {
    ulid to;
    boot_time at{};
  };

  void look();
  void find_wanted();
  void report_paused();
  void end_unwanted();
  void begin_wanted();
  bool is_yielded(const document::title& of);
  void ask_peers();
  env::awaitable<void> ask_peer(ulid node, std::string api, std::vector<document::title> which);
  bool may_run(const cluster::member& m, const document::title& of) const;
  bool would_misread(const cluster::member* m, const document::title& of) const;
  env::awaitable<void> guard_from_old_nodes();
  bool is_free(const document::title& of) const;
  duration rest() const;

  env::environment env_;
  membership& members_;
  document_keeper& documents_;
  metrics_registry& registry_;
  api::standing_peer_client client_;
  std::map<std::string, job_factory> kinds_;
  journal_factory open_journal_;
  work_test has_work_left_;

  std::map<document::title, document::edition> wanted_;  // Jobs that should run on this node.
  std::map<document::title, std::unique_ptr<job_runner>> runs_;
  std::map<ulid, peer> peers_;  // The other nodes that can run jobs.
  std::map<document::title, yielded> yielded_;
  // The last seen versions of the documents and of the cluster membership.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> seen_;
  boot_time since_{};
  boot_time jobs_due_{};  // When the running jobs are next checked.
  bool draining_ = false;
  loss::stall paused_{env_, "output_paused"};
  env::event moved_;  // Wakes up run().
  env::task_group running_;
  env::task_group asking_;
};

}  // namespace oklog::node
