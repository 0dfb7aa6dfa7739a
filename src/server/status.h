// Collects this node's status (api/status_api.h), and logs an error while nothing is consumed. Loop
// thread only.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "node/access/authorizer.h"
#include "node/access/tls_files.h"
#include "node/cluster/ask_members.h"
#include "node/cluster/membership.h"
#include "node/cluster/new_formats.h"
#include "node/coverage/verdict.h"
#include "node/disk/disk_watch.h"
#include "node/ingest/ingester.h"
#include "node/ingest/shortage.h"
#include "node/store/storer.h"
#include "node/upkeep/deleted_files.h"
#include "node/upkeep/repair.h"
#include "oklog/api/status_api.h"
#include "oklog/base/metrics.h"
#include "oklog/base/time.h"
#include "server/config_state.h"
#include "server/denied_files.h"

namespace oklog::node {

class document_keeper;
class feature_set;
class label_topics;
class link_watch;
class old_hours;
class own_agent;

// How much a counter has grown in the last minute, from samples ten seconds apart.
class recent_growth {
 public:
  void note(double total, boot_time at) {
    samples_.push_back({total, at});
    if (samples_.size() > samples_max) samples_.pop_front();
  }
  // Since the oldest sample.
  double all(double total) const { return samples_.empty() ? 0 : total - samples_.front().total; }
  double a_second(double total, boot_time now) const {
    if (samples_.empty()) return 0;
    const double over = std::chrono::duration<double>(now - samples_.front().at).count();
    return over < 1 ? 0 : all(total) / over;
  }

 private:
  struct sample {
    double total;
    boot_time at;
  };
  static constexpr std::size_t samples_max = 6;
  std::deque<sample> samples_;
};

class status_reporter final : public api::status_service {
 public:
  // Parts that the node does not have are null. All must outlive the reporter.
  struct parts {
    const membership* members = nullptr;
    const link_watch* links = nullptr;
    const disk_watch* disk = nullptr;
    const tls_files* tls = nullptr;
    const peer_clocks* clocks = nullptr;
    ingester* in = nullptr;
    const label_topics* topics = nullptr;
    storer* st = nullptr;
    const repairer* repair = nullptr;
    const deleted_files* deleted = nullptr;
    const new_formats* formats = nullptr;
    const old_hours* bucket = nullptr;
    const authorizer* auth = nullptr;
    const config_state* config = nullptr;
    std::optional<api::notice> open_to_others;
    std::string ingest_path;
    denied_files denied;
    unsigned factor = 1;  // as configured
    std::function<std::string()> not_ready;
    std::function<std::vector<api::notice>()> columns;  // null without a store
    const own_agent* local = nullptr;                   // the built-in agent
    const feature_set* features = nullptr;
    const document_keeper* documents = nullptr;
  };
  status_reporter(env::environment env, parts of, metrics_registry& registry);

  api::node_status now() const override;
  // Sorted by id, without members that left and kept no records. However many clients ask, the
  // other members are asked at most once in two seconds.
  env::awaitable<std::vector<api::member_status>> all() override;
  // Concurrent callers share one round of requests.
  env::awaitable<std::vector<api::member_status>> all_fresh() override;
  // Returns the merged loss logs of all running nodes. It also refreshes the result of all().
  env::awaitable<std::vector<loss::entry>> current_losses();
  // Counts this node's current warnings for /metrics.
  void count_warnings();
  // Updates the rates and the coverage gauge. While nothing is consumed, logs every ten minutes
  // how much is waiting, and how long the disk will last.
  env::awaitable<void> run();

 private:
  api::ingest_status ingest_now() const;
  api::store_status store_now() const;
  store_shortage shortage() const;
  accounting accounts() const;
  coverage coverage_now(const accounting& who) const;
  void log_shortage() const;
  double sender_errors() const;
  void note_rates();
  void note_queue();
  void add_stalled_queue(api::node_status& s) const;
  void add_shortage(api::node_status& s) const;
  void add_deleted_files(api::node_status& s) const;
  void add_differences(api::node_status& s) const;
  void add_reports_of_parts(api::node_status& s) const;
  env::awaitable<void> check();
  env::awaitable<void> ask_all_members();

  env::environment env_;
  parts of_;
  boot_time since_;
  gauge coverage_;
  metrics_registry& registry_;
  // Every code that has had a warning keeps its gauge. One is preset so that the metric exists.
  std::map<std::string, unsigned> warnings_{{"not_ready", 0}};
  recent_growth received_;
  recent_growth taken_over_;
  recent_growth refused_;
  std::size_t damaged_in_queue_ = 0;  // The number of segments at the last check.
  unsigned checks_without_documents_ = 0;
  double committed_ = 0;   // segments, at the last check
  boot_time queue_moved_;  // when the queue was last seen empty, or with a new commit
  std::optional<boot_time> log_shortage_at_;
  std::vector<api::member_status> of_members_;
  shared_round round_;
  shared_round fresh_round_;
};

}  // namespace oklog::node
