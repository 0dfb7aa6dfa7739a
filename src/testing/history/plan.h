// What a seed means: the cluster, its timeouts, who sends and asks how much, and what goes wrong
// when. A value; equal seeds and faults, equal plans. A kind of fault that is left out changes
// nothing about the others.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/cluster/member.h"
#include "oklog/node/config.h"
#include "testing/history/faults.h"
#include "testing/history/features.h"

namespace oklog::history {

struct plan {
  std::uint64_t seed = 0;
  fault_set faults;
  std::vector<cluster::role> roles;  // of the nodes at the beginning
  unsigned factor = 2;               // the largest that any is set to: it holds
  // All but the first node are set to other factors, drawn at each start; the first one never loses
  // its disk.
  bool factors_differ = false;
  // The first node is the only peer of all, its own, too; else all are. It is never gone for good.
  bool one_peer = false;
  node::config settings;  // of every node
  // Nodes prove themselves by a keyring, people by tokens, and nobody else comes in.
  bool closed = false;
  bool tls = false;      // nodes speak it to each other
  duration trouble;      // so long things go wrong
  duration wall_begins;  // how far the wall clocks are when it begins
  // Of the network, all the time: one in a million.
  std::uint64_t loss = 0;
  std::uint64_t duplication = 0;
  std::uint64_t reordering = 0;
  std::vector<duration> skews;  // by node, in turn
  // Senders write JSON and logfmt, and stores are started with -store.columns on, off, or neither.
  bool columns = false;
  // Senders mostly write free text, and stores are also started with -store.columns all.
  bool templates = false;
  bool services = false;  // many write into one topic, some lines with stack traces
  // Nodes that cannot read columns until their second start; with `keeps`, that know neither rules
  // nor buckets until then.
  std::set<std::size_t> older;
  // Topics are kept for different times, or in a bucket; time leaps, and lines are up to weeks old.
  bool keeps = false;
  bool bucket = false;
  bool bucket_returns_last = false;  // it is away until the disks have come to rest
  bool fire = false;                 // in the end all nodes burn, and new ones adopt the bucket
  // An admin erases lines. They have fields and labels, and some are sent twice with the same ids.
  bool erases = false;
  bool loses_last_copy = false;  // after the trouble, the bucket loses lines that no disk has
  bool drops = false;            // an admin changes rules that drop lines
  // If true, clients also pause while they read, and keep streams open throughout the faults.
  bool demanding = false;
  bool grows = false;  // If true, the first node runs alone with a bucket before the others join.
  // If true, the seed has chosen a random subset of the features, and the status has an oracle.
  bool combined = false;
  feature_set features;        // This is empty unless `combined` is true.
  bool cases = false;          // If true, an investigator preserves lines in cases.
  bool log_formats = false;    // If true, the agents' files are in PostgreSQL's format.
  bool runs_remedies = false;  // If true, an operator runs commands that the status suggests.
  bool changes_rules = false;  // If true, the cluster's rules are changed, damaged and restored.
  // Load
  unsigned senders = 4;
  unsigned records_per_second = 20;
  bool topics = false;              // three of them; else one
  unsigned agents = 0;              // forwarders that follow files
  bool managed = false;             // people tell them by documents which
  bool damages_spools = false;      // If true, each agent's spool is damaged once.
  bool late = false;                // some lines are days older than their arrival
  unsigned standing = 0;            // queries that give all they find to a webhook
  bool calm = false;                // no fault may have them give anything twice
  bool alerts = false;              // If true, alert rules are checked against an oracle.
  bool outputs = false;             // If true, the history is one of output_history.h.
  duration ask_every;               // on average
  std::vector<fault_event> events;  // ascending
  unsigned sites = 0;               // nodes are dealt to them in turn

  bool has(fault f) const;  // among its events
  // Returns the query engine's shortcuts that are switched off on a node. The node may also be one
  // that joins later.
  shortcut_set disabled_shortcuts(std::size_t node) const;
};

struct plan_options {
  std::uint64_t seed = 1;
  fault_set faults = every_fault();
  std::vector<std::size_t> without;  // numbers of events that do not happen
  unsigned nodes = 0;                // 0: drawn
  unsigned factor = 0;               // 0: drawn
  duration trouble{};                // 0: drawn
  // These two apply only from `first_combined_seed` on. If `features` is unset, the seed chooses.
  std::optional<feature_set> features;
  feature_set without_features;
};

// Returns the features and shrunk limits of the history that these options describe.
feature_set chosen_features(const plan_options& o);
plan draw_plan(const plan_options& o);
// For people; several lines.
std::string describe(const plan& p);

}  // namespace oklog::history
