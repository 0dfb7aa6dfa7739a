// The ingester's half of a node: its log, and what the loops around it share.
//
//   receive.cc   connections -> the log's inbox
//   session.cc   the same, acknowledged
//   ingester.cc  inbox -> active segment -> flushed segment -> consumers (api/ingest_api.h)
//
// Loop thread only.
#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/access/line_sender.h"
#include "node/cluster/membership.h"
#include "node/disk/disk_watch.h"
#include "node/ingest/connection_slots.h"
#include "node/ingest/holdings_table.h"
#include "node/ingest/input_stats.h"
#include "node/ingest/isolation_watch.h"
#include "node/ingest/live.h"
#include "node/ingest/low_marks.h"
#include "oklog/api/ingest_api.h"
#include "oklog/base/metrics.h"
#include "oklog/base/seldom.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/ingest/ingest_log.h"
#include "oklog/ingest/line_source.h"
#include "oklog/node/config.h"
#include "oklog/session/greeting.h"

namespace oklog::node {

class label_gate;
class session_updates;

// Whether this ingester has ever seen two live stores at once. From then on it hands nothing to a
// single store (rule K8), even if it finds only one after a restart, such as the first node of a
// cluster that has lost its disk and knows nobody. Recorded in the file `met-stores` in
// -ingest.path.
//
// Loop thread only.
inline constexpr const char* met_stores_name = "met-stores";

class stores_met {
 public:
  explicit stores_met(env::environment env) : env_(env) {}

  // At start-up. If the file cannot be read, that is logged and several() is true.
  env::awaitable<void> open(std::string dir);
  // Writes the file once two stores are seen. A failure is logged and retried after a minute.
  env::awaitable<void> look(const membership& members);
  // As it is on disk.
  bool several() const { return several_; }

 private:
  env::environment env_;
  std::string dir_;
  boot_time again_{};
  bool several_ = false;
};

struct session_metrics {
  explicit session_metrics(metrics_registry& r)
      : open(
            r.make_gauge("oklog_ingest_sessions",
                         "Number of open sessions (connections on which lines are acknowledged).")),
        blocks(r.make_counter("oklog_ingest_session_blocks_total",
                              "Blocks received on sessions, including refused ones.")),
        replays(r.make_counter("oklog_ingest_session_replayed_blocks_total",
                               "Blocks that a sender resent.")),
        refused(r.make_counter("oklog_ingest_session_refused_blocks_total",
                               "Blocks that were refused. The node's log gives the reasons.")),
        broken(r.make_counter(
            "oklog_ingest_session_errors_total",
            "Sessions that were closed with an ERR reply. The node's log gives the reasons.")),
        held_up(r.make_counter("oklog_ingest_session_busy_total",
                               "Number of times that a sender was redirected to other nodes "
                               "because this node was busy.")),
        answer_seconds(r.make_histogram(
            "oklog_ingest_session_answer_seconds",
            "Time from receiving a block or lines to acknowledging them.",
            {0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 30})) {}

  gauge open;
  counter blocks;
  counter replays;
  counter refused;
  counter broken;
  counter held_up;
  histogram answer_seconds;
};

// Delays the acknowledgement of old records, such as those of a file written days ago, until every
// store knows that answers for their time would be incomplete if this ingester died (low_marks.h).
// Loop thread only.
class old_records {
 public:
  // `members` outlives it.
  old_records(env::environment env, const membership& members);

  // Waits for that, for queued records back to `oldest_ms` (unix). No wait for records of the last
  // minute, about a second for the first older one, at most mark_forgotten. Error: cancelled.
  env::awaitable<result<>> until_told(std::uint64_t oldest_ms);

  // See low_marks::tell() and low_marks::release().
  cluster::low_water tell(const api::store_process& by, const cluster::low_water& heard,
                          const cluster::low_water& is);
  void release(const api::store_process& by);

 private:
  void expect_stores();
  std::uint64_t recent_ms() const;

  env::environment env_;
  const membership& members_;
  low_marks marks_;
  boot_time since_;
  std::uint64_t told_before_ms_;  // no mark of an earlier process was later
  env::event told_;
};

class ingester final : public api::ingest_service {
 public:
  // All outlive it. `members`: what copies they want made of what is here (rule K8).
  ingester(env::environment env, const ingest_options& options, metrics_registry& registry,
           disk_watch& disk, live_feed& live, const membership& members);
  ~ingester() override;

  // Who may send; before the ports are open. Without it everybody may.
  void guard(authorizer& door) { authorizer_ = &door; }
  // Calls `told` with each batch of lines that has arrived.
  void on_batch(std::function<void(const batch&)> told) { on_batch_.push_back(std::move(told)); }
  label_gate& labels() const { return *labels_; }
  session_updates& updates() const { return *updates_; }
  // Opens and recovers the directory.
  env::awaitable<result<>> open();
  // Listens. Errors name the flag and the address.
  result<> listen();
  env::endpoint fast_address() const { return fast_->local(); }
  env::endpoint durable_address() const { return durable_->local(); }
  std::optional<env::endpoint> bulk_address() const;  // nothing: there is no such port
  // Connections are refused until open_ports(). (A port that the system has chosen stays: nobody
  // knows it yet.) REQUIRES: listen().
  void close_ports();
  // Takes lines from here on. Errors: as of listen().
  result<> open_ports();
  // Starts the loops that write them.
  void start(env::task_group& tasks);

  // Stops accepting, tells every sender so by a half-close, and ends the connections once nothing
  // has come for `quiet`, or after `longest`. Everything that was received is in the log then.
  env::awaitable<void> drain(duration quiet, duration longest);

  ingest::ingest_log& log() { return *log_; }
  ingest::ingest_metrics& metrics() { return metrics_; }
  disk_watch& disk() { return disk_; }
  // Whether it has ever known two stores at once.
  bool met_stores() const { return met_.several(); }
  const env::environment& environment() const { return env_; }

  // --- for receive.cc and session.cc
  // Neither the inbox nor the disk is full.
  bool may_read() const { return !disk_.full() && log_->inbox().may_read(); }
  // Waits for that; errc::cancelled when stopped.
  env::awaitable<result<>> until_may_read();
  void received();
  // Whether the batches in (after, serial] are where it was promised: with the kernel, on disk, or
  // with the stores. REQUIRES: a promise, not `of_the_port`.
  bool is_kept(std::uint64_t after, std::uint64_t serial, session::promise as) const;
  // Until they are. Errors: cancelled; unavailable: of those behind `after` some went to fewer
  // stores than there should be copies, and nobody will know when that changes.
  env::awaitable<result<>> until_kept(std::uint64_t after, std::uint64_t serial,
                                      session::promise as);
  // Why nothing can be promised that needs all copies; empty: it can be.
  std::string lacks_stores() const;
  bool is_isolated() const { return isolation_.is_isolated(); }
  // Await this before acknowledging records this old (see old_records).
  env::awaitable<result<>> until_told(std::uint64_t oldest_ms) {
    return old_records_.until_told(oldest_ms);
  }
  // Authorizes a connection that presents `token`.
  std::variant<line_sender, http::refusal> admit(const env::stream& from, std::string_view token);
  // One of this node's own lines for audit_topic. False: there is no room.
  bool write_audit(const std::string& line);
  // Of the ports for lines.
  connection_slots& places() { return places_; }
  // Also reports on, and sweeps, the connections of another port. `of` must outlive this node's
  // requests.
  void watch(connection_slots& of) { watched_.push_back(&of); }
  // Why senders are refused now, in a sentence; empty: they are not.
  std::string refusals() const;
  // A sender was refused because the ports are full.
  void note_refused(const env::endpoint& sender, session::promise port);
  std::string& read_buffer() { return read_buffer_; }
  // Connections with nothing left to read. They are kept in order of arrival, since a simulation
  // must not depend on memory addresses.
  struct idle_sender {
    std::function<void()> begin_close;  // when this node begins to stop
    std::function<bool()> answered;     // whether nothing is owed to it
  };
  std::list<idle_sender>& senders() { return senders_; }
  bool draining() const { return draining_; }
  session_metrics& sessions() { return sessions_; }
  // Statistics of inputs and their senders.
  input_stats& book() { return book_; }
  // What agents have reported here about the lines that they still hold.
  holdings_table& holdings() { return holdings_; }
  void hear(session::holdings said) {
    holdings_.hear({std::move(said), member(), env_.clock.boot()});
  }
  // The name of a port in the statistics: "lines :7651".
  std::string input_name(std::string_view kind, session::promise port) const;
  // `change`: +1 or -1.
  void note_session(int change);
  std::uint64_t open_sessions() const { return open_sessions_; }
  // Logs a fault of a sender, at a limited rate.
  void note_fault(const env::endpoint& sender, std::string_view what, std::string_view why);
  const ingest::receiver_options& receive_options() const { return log_->inbox().options(); }
  // What is to be stored of text; null: all as it came.
  const text_filter* filter() const { return receive_options().filter.get(); }
  bool labels_in_force() const { return log_->directory().labels_in_force(); }

  const membership& members() const { return members_; }

  // --- for the loops that write and flush
  env::event& arrived() { return arrived_; }
  env::event& progress() { return progress_; }
  env::event& flushed() { return flushed_; }

  // --- api::ingest_service
  env::awaitable<result<ingest::claim>> next(std::optional<std::uint32_t> shard,
                                             duration wait) override;
  env::awaitable<bool> waiting(duration wait) override;
  env::awaitable<result<content>> read(std::string id) override;
  env::awaitable<result<std::string>> read_piece(const ingest::segment_content& of,
                                                 std::uint64_t offset) override;
  void keep_reading(const std::string& id, bool done) override;
  env::awaitable<result<ingest::decision>> commit(std::string id, hash128 hash,
                                                  std::vector<ulid> stores, bool damaged) override;
  cluster::low_water low_water(const api::store_process& by,
                               const cluster::low_water& heard) override;
  void release(const api::store_process& by) override { old_records_.release(by); }
  std::uint64_t unclaimed_segments() const override;
  result<> may_claim(cluster::formats reads) const override;
  bool renew(const std::string& id) override;
  ulid member() const override;
  env::awaitable<result<ingest::decision>> failed(std::string id) override;
  std::string segment_state() override;

 private:
  env::awaitable<void> tidy();
  env::awaitable<void> look_aside();
  result<> enough_copies(const std::vector<ulid>& stores) const;
  cluster::low_water oldest() const;

  env::environment env_;
  ingest_options options_;
  ingest::ingest_metrics metrics_;
  session_metrics sessions_;
  input_stats book_;
  holdings_table holdings_;
  connection_slots places_;
  std::vector<connection_slots*> watched_;
  counter refused_senders_;
  seldom refusals_;  // that were logged
  seldom faults_;    // likewise
  std::uint64_t open_sessions_ = 0;
  disk_watch& disk_;
  live_feed& live_;
  std::vector<std::function<void(const batch&)>> on_batch_;
  const membership& members_;
  authorizer* authorizer_ = nullptr;
  std::unique_ptr<label_gate> labels_;
  std::unique_ptr<session_updates> updates_;
  std::unique_ptr<ingest::line_source> audit_;  // from the first line on
  stores_met met_;
  old_records old_records_;
  isolation_watch isolation_;
  env::event arrived_;   // the inbox has news for the writer
  env::event progress_;  // something was written or synced: room, and acknowledgements
  env::event flushed_;   // a segment can be claimed
  env::event committed_;  // the stores have committed a segment
  std::unique_ptr<ingest::ingest_log> log_;
  std::unique_ptr<env::listener> fast_;
  std::unique_ptr<env::listener> durable_;
  std::unique_ptr<env::listener> bulk_;
  env::task_group accepting_;
  env::task_group connections_;
  std::list<idle_sender> senders_;
  boot_time next_turn_;  // of a consumer that waits
  std::string read_buffer_;
  bool draining_ = false;
  double surplus_reported_ = 0;  // The last value of metrics_.surplus_topics that was reported.
  boot_time looked_aside_at_;
  boot_time since_;
  boot_time arrived_at_;  // the last bytes of any sender
};

// Accepts and serves the senders of one listener until its task is stopped. `port`: what it
// promises where a session does not ask for something else.
env::awaitable<void> accept_senders(ingester& in, env::listener& from, session::promise port,
                                    env::task_group& connections);
// A connection that has begun with the greeting of a session; `begun`: what was read of it. True:
// close it in order.
env::awaitable<bool> serve_session(ingester& in, env::stream& peer, session::promise port,
                                   std::string begun);
// Sends a last message, half-closes, and discards input for a moment: closing with unread bytes is
// a reset, which could destroy the message. `message` must outlive the call.
env::awaitable<void> graceful_close(ingester& in, env::stream& to, std::string_view message);
// Until nothing is in memory alone; gives up after errors in a row.
env::awaitable<result<>> write_everything(ingester& in);

}  // namespace oklog::node
