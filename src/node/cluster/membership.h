// Who is in the cluster, for the loops of this node: written by gossip, read by everybody else.
// Loop thread only.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "oklog/cluster/abilities.h"
#include "oklog/cluster/heard_marks.h"
#include "oklog/cluster/identity.h"
#include "oklog/cluster/member.h"
#include "oklog/cluster/roster.h"
#include "oklog/env/event.h"

namespace oklog::node {

// Whether it is queried and consumed from. A suspect may well be alive.
inline bool in_service(const cluster::member& m) {
  return m.state == cluster::state::alive || m.state == cluster::state::suspect;
}

// It is away and still holds records, which every answer lacks (rule K19).
inline bool took_records(const cluster::member& m) {
  return m.state == cluster::state::dead ||
         (m.state == cluster::state::left && m.data.kept_records);
}

// Whether it can read all that may lie on the disks of this cluster by now (rule K30).
inline bool keeps_up(const cluster::member& m, cluster::formats in_force) {
  return cluster::keeps_up(abilities_of(m.data).reads, in_force);
}

// Whether its store may ever hold what is consumed here (rule K30). `all` begins with this node.
inline bool may_take_pieces(const cluster::member& m, const std::vector<cluster::member>& all) {
  return has_store(m.data.role) && keeps_up(m, abilities_of(all.front().data).in_force);
}

// The number of such stores, in any state.
inline std::size_t count_stores(const std::vector<cluster::member>& all) {
  const auto is_store = [&all](const cluster::member& m) { return may_take_pieces(m, all); };
  return static_cast<std::size_t>(std::count_if(all.begin(), all.end(), is_store));
}

// Whether some ingester has ever seen two stores at once. Outdated nodes are ignored: they may have
// counted their own store, which takes no pieces here.
inline bool others_remembered(const std::vector<cluster::member>& all) {
  return std::any_of(all.begin(), all.end(), [&all](const cluster::member& m) {
    return m.data.met_stores && keeps_up(m, abilities_of(all.front().data).in_force);
  });
}

// How long a new store waits for peers that do not answer before it starts without them.
inline constexpr duration newcomer_patience = std::chrono::seconds(30);

// A node of another cluster that was refused.
struct stranger {
  ulid id;
  cluster::member_data data;
  boot_time last{};
  boot_time said{};  // when it was last logged
};

// A restored cluster is on hold until an admin resumes it. Until then it must not delete lines or
// act on the outside world. This changes only together with the members or the documents.
struct cluster_hold {
  bool on = false;
  bool restored_here = false;  // The backup was restored into this node's directory.
  std::int64_t ended_ms = 0;   // This is 0 unless the cluster was resumed.
  ulid id_for_agents;          // If this is not 0, agents are given it instead of the cluster's id.
  ulid old_cluster;            // The cluster that was backed up. This is 0 if it is unknown.
  std::int64_t backup_ms = 0;  // The backup was complete up to this time. This is 0 if unknown.
};

class membership {
 public:
  explicit membership(env::scheduler& loop) : changed_(loop) {}

  // This node itself first; then all others that are known, in any state.
  const std::vector<cluster::member>& all() const { return all_; }
  const cluster::member& self() const { return all_.front(); }
  // All members but this node; or those of them that `wanted` accepts.
  std::span<const cluster::member> others() const {
    return std::span(all_).subspan(all_.empty() ? 0 : 1);
  }
  template <class Predicate>
  std::vector<cluster::member> others(Predicate wanted) const {
    std::vector<cluster::member> some;
    for (const cluster::member& m : others()) {
      if (wanted(m)) some.push_back(m);
    }
    return some;
  }
  // nullptr where it is not known.
  const cluster::member* find(const ulid& id) const {
    for (const cluster::member& m : all_) {
      if (m.id == id) return &m;
    }
    return nullptr;
  }
  void set(std::vector<cluster::member> all) {
    all_ = std::move(all);
    ++version_;
    changed_.notify();
  }
  // Where the API of that store answers ("host:port"); nothing where it is not in service.
  std::optional<std::string> api_of_store(const std::string& id) const {
    for (const cluster::member& m : all_) {
      const bool serves = in_service(m) && has_store(m.data.role);
      if (serves && format(m.id) == id) return format(m.data.api());
    }
    return std::nullopt;
  }
  // Why there may be members that this node has never heard of; empty: it knows what others know.
  const std::string& doubt() const { return doubt_; }
  void set_doubt(std::string sentence) { doubt_ = std::move(sentence); }
  // Whether another live node with our id was heard recently. Only one of the two gets queries.
  bool shares_id(boot_time now) const { return twin_heard_ && now - *twin_heard_ < twin_memory; }
  void note_twin(boot_time now) { twin_heard_ = now; }
  // Foreign nodes that were refused recently (see strangers.h).
  std::vector<stranger> strangers(boot_time now) const {
    std::vector<stranger> late;
    for (const stranger& s : strangers_) {
      if (now - s.last < stranger_memory) late.push_back(s);
    }
    return late;
  }
  // Returns whether to log it: it is new, or was last logged at least `again_after` ago.
  bool note_stranger(stranger who, duration again_after) {
    const auto same = [&who](const stranger& s) { return s.id == who.id; };
    const auto at = std::find_if(strangers_.begin(), strangers_.end(), same);
    const bool say = at == strangers_.end() || who.last - at->said >= again_after;
    who.said = say ? who.last : at->said;
    if (at != strangers_.end()) strangers_.erase(at);
    if (strangers_.size() == strangers_max) strangers_.erase(strangers_.begin());
    strangers_.push_back(std::move(who));
    return say;
  }
  // The nodes of -peer that have never answered.
  const std::vector<std::string>& unmet_peers() const { return unmet_peers_; }
  void set_unmet_peers(std::vector<std::string> peers) {
    if (peers == unmet_peers_) return;
    unmet_peers_ = std::move(peers);
    ++version_;
    changed_.notify();
  }
  // What is in force here, as this node tells the others.
  cluster::formats in_force() const {
    return all_.empty() ? 0 : abilities_of(self().data).in_force;
  }
  // The ingesters' low-water marks.
  cluster::heard_marks& marks() { return marks_; }
  const cluster::heard_marks& marks() const { return marks_; }
  // What is older may be past the retention of some store, or is within an hour: unix ms, by the
  // stores' newest floor (rule K5). Nothing: no store was heard yet.
  std::optional<std::uint64_t> since_ms() const { return since_ms_; }
  // Returns the cluster's time when since_ms() was computed.
  std::uint64_t since_computed_ms() const { return since_computed_ms_; }
  // No store has a copy that counts of older records. 0 while since_ms() is unknown.
  std::uint64_t copies_since_ms() const { return copies_since_ms_; }
  void set_since(const cluster::roster& who, std::uint64_t now_ms) {
    since_ms_ = who.kept_since(now_ms);
    since_computed_ms_ = now_ms;
    copies_since_ms_ = who.copies_since(now_ms);
  }
  // Of the stores that have one, by the roster.
  const std::map<ulid, std::string>& sites() const { return sites_; }
  void set_sites(const cluster::roster& who) {
    sites_.clear();
    for (const auto& [id, e] : who.stores()) {
      if (!e.site.empty()) sites_[id] = e.site;
    }
  }
  bool in_other_site(const ulid& id) const {
    const auto own = sites_.find(self().id);
    const auto other = sites_.find(id);
    return own != sites_.end() && other != sites_.end() && own->second != other->second;
  }
  // Whether lines of this node's queue may be stored in its site alone, while other sites do not
  // know that. They must go on missing its ingester for these lines (rule K38).
  bool stores_unannounced() const { return stores_unannounced_; }
  void set_stores_unannounced(bool is) { stores_unannounced_ = is; }
  // Whether this node's clock is known to be wrong: senders had better go to others.
  bool clock_wrong() const { return clock_wrong_; }
  void set_clock_wrong(bool is) { clock_wrong_ = is; }
  // Reports that a request to another node failed, so that the link to that node gets checked.
  void report_failed_request(const ulid& id) const {
    if (on_failed_request_) on_failed_request_(id);
  }
  void on_failed_request(std::function<void(const ulid&)> listener) {
    on_failed_request_ = std::move(listener);
  }
  cluster_hold hold() const { return hold_ ? hold_() : cluster_hold(); }
  void follow_hold(std::function<cluster_hold()> source) { hold_ = std::move(source); }
  // Returns the id by which agents recognise this cluster, or 0 if there is none yet.
  ulid id_for_agents() const {
    const ulid inherited = hold().id_for_agents;
    return inherited != ulid{} || all_.empty() ? inherited : identity_of(self().data).cluster;
  }
  // The cluster ID that this node had alone before it was started with -peer, or 0. The node keeps
  // using this ID unless it joins a cluster that has another one (rule K47).
  const ulid& lone_id() const { return lone_id_; }
  void set_lone_id(const ulid& id) { lone_id_ = id; }
  // Goes up with each change.
  std::uint64_t version() const { return version_; }
  env::event& changed() { return changed_; }

 private:
  std::vector<cluster::member> all_;
  std::string doubt_;
  ulid lone_id_;
  // Two live twins hear of each other every few seconds.
  static constexpr duration twin_memory = std::chrono::minutes(2);
  std::optional<boot_time> twin_heard_;
  static constexpr duration stranger_memory = std::chrono::minutes(10);
  static constexpr std::size_t strangers_max = 16;
  std::vector<stranger> strangers_;  // the latest last
  std::vector<std::string> unmet_peers_;
  cluster::heard_marks marks_;
  std::optional<std::uint64_t> since_ms_;
  std::uint64_t since_computed_ms_ = 0;
  std::uint64_t copies_since_ms_ = 0;
  bool clock_wrong_ = false;
  std::uint64_t version_ = 0;
  env::event changed_;
  std::map<ulid, std::string> sites_;
  bool stores_unannounced_ = false;
  std::function<cluster_hold()> hold_;
  std::function<void(const ulid&)> on_failed_request_;
};

}  // namespace oklog::node
