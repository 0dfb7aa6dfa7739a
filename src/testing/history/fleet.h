// The nodes of a history: whole processes (node::process), each on a machine of its own, which
// start, die and come back.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/caller.h"
#include "oklog/env/task_group.h"
#include "oklog/env/tls_authority.h"
#include "oklog/http/client.h"
#include "oklog/node/config.h"
#include "server/node.h"
#include "testing/history/plan.h"
#include "testing/sim/s3_server.h"
#include "testing/sim/world.h"

namespace oklog::history {

// What a closed cluster goes by: a keyring and an access file on every machine, and maybe
// certificates, so that nodes speak TLS to each other. People and programs prove themselves by a
// token where they can, and else by where they are.
class admission final : public env::caller {
 public:
  admission(std::uint64_t seed, bool tls);

  // Puts the files on the machine's disk, and into its next process's flags.
  void equip(sim::host& machine, node::config& c);

  std::optional<env::tls_start> tls(const env::address& to) override;
  std::optional<env::proof_header> prove(const env::address& to, const env::stream& over,
                                         const env::outgoing_request& what) override;
  std::string token(const env::address& to, const env::stream& over) override;

 private:
  void certify(sim::host& machine, node::config& c);

  std::string keyring_;
  std::string token_;
  std::optional<env::tls_pair> authority_;
  std::map<std::string, env::tls_pair> certified_;  // machines, by name
};

inline constexpr std::string_view bucket_prefix = "prod";

// What came back of a question over HTTP.
struct reply {
  unsigned status = 0;  // 0: none came, or not to its end
  std::string body;
  http::header_list trailers;
  http::header_list headers;
};

class fleet {
 public:
  fleet(sim::world& world, const plan& p);
  // Before its judges go: whoever still runs is ended. Nothing else may be called after it.
  void shut_down();

  // One more machine, switched off; its number. The first ones are there from the beginning.
  std::size_t add(cluster::role role);
  std::size_t size() const { return machines_.size(); }
  sim::host& host(std::size_t i) const { return *machines_[i].host; }
  cluster::role role(std::size_t i) const { return machines_[i].role; }
  // The copies that its next or present process is set to.
  unsigned factor(std::size_t i) const;
  // Of its machine; empty if the plan has none.
  std::string site(std::size_t i) const;
  // Its last process was of an older version (plan::older).
  bool older(std::size_t i) const { return plan_.older.contains(i) && machines_[i].starts <= 1; }
  // Whether any store has been started with -store.columns on.
  bool columns_asked_for() const { return columns_asked_for_; }
  // Returns true if any store has been started with -store.columns all.
  bool templates_asked_for() const { return templates_asked_for_; }
  // Its process runs and is ready.
  bool serves(std::size_t i) const;
  // Returns a random store that serves, if there is one.
  std::optional<std::size_t> some_store(prng& random) const;
  bool gone(std::size_t i) const { return machines_[i].gone; }
  // It was once asked to stop: who has not heard of it since takes it for one that owes nothing.
  bool has_left(std::size_t i) const { return machines_[i].has_left; }
  // Its process was asked to stop, and has not ended.
  bool stopping(std::size_t i) const { return machines_[i].now && machines_[i].away; }
  // Of its processes, so far.
  unsigned starts(std::size_t i) const { return machines_[i].starts; }
  // How often it has died while it was stopping.
  unsigned broken_stops(std::size_t i) const { return machines_[i].broken_stops; }

  void start(std::size_t i);
  // The power goes, or the process dies, or it is asked to stop. Until start() it stays away.
  void crash(std::size_t i);
  void kill(std::size_t i);
  void stop(std::size_t i);
  // Whether the host has lost its power by itself (sim::host::crash_before_operation); told once.
  bool has_crashed(std::size_t i);
  // For good. REQUIRES: its host is not alive.
  void give_up(std::size_t i) { machines_[i].gone = true; }
  // Starts again what has ended by itself, as a service manager does.
  void tend();
  // Machines that are to be started by now, whatever has happened to them.
  void start_all();
  // Stops all processes in order. False where one of them does not end, or fails.
  bool stop_all();

  // Ends the first node's time alone (plan::grows). Every node has peers from its next start on.
  void grow();

  // All disks are lost. Machines that were gone are there again for the next start.
  void burn();

  // REQUIRES: the plan has one.
  sim::s3_server& bucket() { return *bucket_; }
  // The right time. Only in histories with rules or a bucket.
  wall_time now() const { return client_->env().clock.now() + plan_.wall_begins; }
  // All machines were suspended for so long.
  void leap(duration d);
  // Whether that hour has been over for longer than `d`, and nodes have had an hour to notice.
  bool overdue(std::uint64_t window, duration d) const;
  // The same for the list of its day.
  bool list_overdue(std::uint64_t window) const;

  std::string url(std::size_t i, const std::string& target) const;
  // Asks from the client's machine, for at most `limit`.
  env::awaitable<reply> ask(http::method how, std::string url, duration limit);
  env::awaitable<reply> ask(http::client_request what, duration limit);
  env::awaitable<reply> ask_from(sim::host& client, http::client_request request, duration limit);
  // Sends a GET request, and pauses after the response's headers. The client's buffers are so small
  // that the node has to wait for it. REQUIRES: plan::demanding.
  env::awaitable<reply> ask_slowly(std::string url, duration pause, duration limit);
  // Of who asks and sends: of a machine beside the cluster, and with a token where it is closed.
  env::environment person();
  // Of who asks. Where lines are erased, no fault cuts that machine off.
  env::environment asker() { return person(*asker_); }
  // The same on another machine.
  env::environment person(sim::host& at);

  // Called whenever a machine's disk begins another life.
  std::function<void(std::size_t)> on_start;
  // Called just before time leaps, so that the other machines can leap too.
  std::function<void(duration)> on_leap;

 private:
  struct life {
    std::unique_ptr<node::process> process;
    std::optional<int> code;
  };
  struct machine {
    sim::host* host;
    cluster::role role;
    std::shared_ptr<life> now;  // null while it is away
    bool away = true;           // on purpose
    bool gone = false;
    unsigned starts = 0;
    unsigned broken_stops = 0;
    bool has_left = false;
  };
  static env::awaitable<void> live(std::shared_ptr<life> l);
  node::config config_of(std::size_t i);
  std::optional<bool> columns_flag(std::size_t i) const;
  void end_life(machine& m);

  sim::world& world_;
  const plan& plan_;
  sim::host* client_;
  sim::host* asker_;
  sim::host* slow_reader_ = nullptr;
  bool alone_;  // True while the first node has no peers, and the other machines count as gone.
  std::vector<machine> machines_;
  std::optional<admission> admission_;  // where the cluster is closed
  std::optional<sim::s3_server> bucket_;
  duration leapt_{};
  bool columns_asked_for_ = false;
  bool templates_asked_for_ = false;
  env::task_group living_;
};

}  // namespace oklog::history
