// Gossip: drives the membership machine (cluster/swim.h) over UDP and TCP of one port.
//
// Loop thread only.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/cluster/membership.h"
#include "oklog/base/metrics.h"
#include "oklog/base/ulid.h"
#include "oklog/cluster/address.h"
#include "oklog/cluster/packet_guard.h"
#include "oklog/cluster/swim.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/node/config.h"

namespace oklog::node {

// What a node's disk says of the time before its start, for gossip, which has heard nobody yet.
class roster_keeper;

struct past {
  std::string dir;  // has the node's id
  // Nothing tells of others, who may look here for one that has lost its disk.
  bool newborn = true;
  bool others = false;  // have been known
  bool has_store = false;
  // Of the roster; without a store nothing and nobody.
  std::function<bool()> introduced = [] { return false; };
  std::function<bool(const ulid&)> is_member = [](const ulid&) { return false; };
};

// `keeper`: open, and outlives what is returned; nullptr: the node has no store.
past past_of(std::string dir, const roster_keeper* keeper);

// What a node remembers of its cluster until its next start: the cluster's id (cluster/identity.h),
// and where other members were last, to whom it makes itself known before it takes lines. On disk:
// the file `cluster.json`, in the directory that has the node's id.
//
// Loop thread only.
inline constexpr const char* cluster_memory_name = "cluster.json";
inline constexpr std::size_t members_remembered_max = 32;

class cluster_memory {
 public:
  struct contents {
    ulid cluster;                                        // 0: none yet
    std::map<ulid, cluster::remembered_member> members;  // others; at most members_remembered_max
    friend bool operator==(const contents&, const contents&) = default;
  };

  explicit cluster_memory(env::environment env) : env_(env) {}

  // What is damaged, or cannot be read, counts as forgotten, which is logged.
  env::awaitable<void> open(std::string dir);
  const contents& kept() const { return kept_; }
  // Writes it where it has changed. A failure is logged once, and the next call tries again.
  env::awaitable<void> keep(contents what);

 private:
  env::environment env_;
  std::string dir_;
  contents kept_;
  bool lacks_checksum_ = false;  // True if an older version wrote the file.
  bool failing_ = false;
};

inline constexpr std::size_t answered_max = 1024;  // addresses of peers

struct gossip_metrics {
  explicit gossip_metrics(metrics_registry& registry);
  gauge size;
  std::vector<gauge> members;  // by state
  gauge score;
  gauge news;
  counter packets_in;
  counter packets_out;
  counter bytes_in;
  counter bytes_out;
  counter not_sent;
  std::vector<counter> refused;  // by cluster::refusal
  counter malformed;
  counter refused_members;
  counter strangers;
  counter probes;
  counter probes_failed;
  counter refutes;
  counter suspicions;
  counter deaths;
  counter stalls;
  counter syncs_equal;
  counter syncs_full;
};

class gossip {
 public:
  gossip(env::environment env, const gossip_options& options, membership& members,
         metrics_registry& registry);
  ~gossip();

  // Told of the keyring each time that it was read. REQUIRES: before open().
  void on_keys(std::function<void(const cluster::keyring&)> told) { keys_read_ = std::move(told); }
  // Reads the keyring, opens the port. Errors name the flag.
  env::awaitable<result<>> open(past before);
  env::endpoint local() const { return listener_->local(); }
  // Decides the address that others are told (advertise.h), takes its place in the membership and
  // starts the loops. `self` is complete but for its gossip address.
  env::awaitable<result<>> start(cluster::member self, env::endpoint api, env::task_group& tasks);
  // Whether others may answer for the whole cluster while they do not know that this node runs.
  bool may_be_missed() const { return knows_others_ || !options_.peers.empty(); }
  // Until others know that it runs, those are not there that would, or some seconds have passed.
  env::awaitable<void> make_known(std::function<bool()> stopping);

  // Tells the others, for at most `patience`, that we go, and whether records stay behind that
  // nobody else may have.
  env::awaitable<void> leave(bool kept_records, duration patience);
  // The keyring is read again; the old one stays in force where that fails, which is logged.
  env::awaitable<void> reload();
  // Errors: not_found, conflict (it is alive).
  result<> forget(const ulid& id);
  // Told of the address that others are told from now on, where this machine has got another one.
  void on_moved(std::function<void(const cluster::address&)> told) { moved_ = std::move(told); }
  // Calls `listener` with the source and the contents of each accepted datagram.
  using packet_listener = std::function<void(const cluster::address&, std::string_view)>;
  void on_packet(packet_listener listener) { packet_listener_ = std::move(listener); }
  // Tells everybody, where it is another sixteenth than before.
  void set_free_space(env::disk_space space);
  // Once, and for ever.
  void set_met_stores();
  void set_name(const std::string& name);
  // What may lie on this node's disk from now on (cluster/abilities.h).
  void set_in_force(cluster::formats all);

  const cluster::swim& machine() const { return *swim_; }

 private:
  // gossip.cc
  env::awaitable<void> receive_loop();
  env::awaitable<void> timer_loop();
  void take(const env::packet& p);
  void carry_out();
  void send(const cluster::datagram& d);
  env::awaitable<result<cluster::keyring>> read_keyring();

  // Connections: probes when datagrams are lost, and exchanges of whole tables.
  env::awaitable<void> accept_loop();
  env::awaitable<void> serve(std::unique_ptr<env::stream> from);
  env::awaitable<void> run_exchange(cluster::exchange what);
  env::awaitable<result<std::string>> exchange(cluster::address to, std::string request);

  // The nodes of -peer, which are asked again and again.
  env::awaitable<void> seed_loop();
  env::awaitable<void> rest_from_seeds(boot_time until);
  env::awaitable<bool> ask_seed(env::address seed);
  void stop_listening();
  bool is_living(const cluster::address& at) const;
  bool was_living(const cluster::address& at) const;
  void note_answer(const cluster::address& at);

  // Changes of this node's address.
  env::awaitable<void> move_loop();
  env::awaitable<void> look_at_address();
  std::vector<env::endpoint> living_places() const;
  void settle_address(const std::vector<env::endpoint>& peers);
  void move_to(const cluster::address& at);

  // The cluster's id: drawing it, remembering it, refusing other clusters.
  void begin_identity(cluster::member_data& self) const;
  env::awaitable<void> identity_loop();
  void look_at_door();
  cluster::id_offer current_offer(const ulid& cluster) const;
  void update_offer();
  void draw_cluster_id();
  cluster_memory::contents to_remember() const;
  void take_identity(const cluster::member_data& own);
  void refuse(const ulid& id, const cluster::member_data& stranger);

  // Making this node known to others before it accepts lines.
  void call_members();
  bool is_known();
  void begin_call(const cluster::address& to);
  void end_call(const cluster::address& to, bool heard);

  // Reporting changes to the log, the metrics and the membership.
  void report(const cluster::event& e);
  void publish();
  env::awaitable<void> count_and_log();
  void say_refusals();
  void count();

  env::environment env_;
  gossip_options options_;
  membership& members_;
  gossip_metrics metrics_;
  cluster::data_pool pool_;
  std::unique_ptr<cluster::packet_guard> guard_;
  std::unique_ptr<env::listener> listener_;
  std::unique_ptr<env::datagram> socket_;
  std::unique_ptr<cluster::swim> swim_;
  cluster::swim_counts counted_;
  // Of packets that were not opened.
  std::array<std::uint64_t, cluster::refusal_count> said_refused_{};
  boot_time refusals_again_{};
  env::endpoint refused_from_;  // the last one
  cluster::member_data own_;
  env::endpoint api_;
  bool address_settled_ = false;  // a peer on another machine is known: it is no guess any more
  std::function<void(const cluster::address&)> moved_;
  packet_listener packet_listener_;
  std::function<void(const cluster::keyring&)> keys_read_;
  env::event sooner_;  // the machine wants to be woken before the time that its timer waits for
  boot_time timer_until_{};
  env::task_group connections_;
  std::size_t serving_ = 0;
  bool met_ = false;  // anybody, since the start
  boot_time patient_until_{};
  std::map<std::string, bool> seeds_failing_;   // of each that was ever asked for
  std::vector<cluster::address> living_seeds_;  // when they were asked last
  std::set<cluster::address> answered_;         // no member's own, but somebody answers there
  std::set<cluster::address> selves_;           // it is this node that answers there
  past past_;
  cluster_memory memory_;
  bool knows_others_ = false;  // since before this start
  boot_time started_{};
  std::size_t living_before_ = 0;
  boot_time settled_since_{};  // nobody has come or gone
  // While it makes itself known.
  struct calls {
    explicit calls(env::scheduler& loop) : changed(loop) {}
    std::multiset<cluster::address> waiting;
    std::set<cluster::address> heard;  // a member there knows that this node runs
    std::map<cluster::address, boot_time> next;
    std::optional<boot_time> first;
    env::event changed;
  };
  std::unique_ptr<calls> calls_;
};

}  // namespace oklog::node
