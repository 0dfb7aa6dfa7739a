// Passes the retention rules in effect to the store, and saves their ledger (rule_ledger.h) in
// `keep.json`. That file does not exist if there are no rules. Use only on the event loop.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "features/bucket/manifests/index.h"
#include "features/keep/node/rule_ledger.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "node/store/storer.h"

namespace oklog::node {

inline constexpr const char* rule_ledger_name = "keep.json";

// Returns true if the node is in service and has a store.
bool serves_store_now(const cluster::member& m);

class retention_rule_manager {
 public:
  // The referenced objects must outlive this object.
  retention_rule_manager(env::environment env, const membership& members, new_formats& formats,
                         document_keeper& documents, storer& store);

  // Call this before the store starts. The store then deletes nothing until this node has
  // synchronized with the other nodes, or until store_options::keep_delay has passed.
  env::awaitable<void> open();
  env::awaitable<void> run();
  // Updates the store's rules immediately. REQUIRES: this node has joined the cluster.
  void refresh();
  // Like refresh(), but also enables retention by topic if the first rule has just arrived.
  env::awaitable<void> update();

  // Returns the settings and rules, but no usage figures.
  api::store_keeping state() const;
  keep_rules coming_rules() const { return ledger_.coming(); }
  // Returns true if this store can determine the cluster's objects. `listed` may be null.
  bool knows_objects(const bucket::contents_ptr& listed) const;
  // `listed` is the bucket's contents, or null if there is no bucket or it has not been listed yet.
  void add_status(api::node_status& s, const bucket::contents_ptr& listed);

 private:
  // Counting visits every object, so the result is cached until the bucket or the rules change.
  struct shortened_objects {
    std::weak_ptr<const bucket::contents> of;
    keep_rules before;
    keep_rules after;
    std::map<std::string, std::uint64_t> by_topic;
  };

  void add_pending(api::node_status& s, const bucket::contents_ptr& listed);
  bool has_heard_others() const;
  // Returns true if neither the documents nor `keep.json` can say which rules exist.
  bool has_lost_rules() const;
  bool may_begin() const;
  void take_documents();
  void hand_over();
  env::awaitable<void> ask_another_store();
  env::awaitable<void> save();
  std::vector<std::string> outdated_nodes() const;

  env::environment env_;
  const membership& members_;
  new_formats& formats_;
  document_keeper& documents_;
  storer& store_;
  keep_time others_;
  keep_time delay_;
  rule_ledger ledger_;
  keep_rules handed_;
  std::optional<std::uint64_t> learned_;  // The version of the documents that was last read.
  boot_time counted_until_;
  std::optional<boot_time> unsure_until_;  // Set while retention is paused at startup.
  bool has_documents_ = false;             // True if any "keep" documents exist.
  std::optional<boot_time> save_at_;       // Set while `keep.json` is out of date.
  bool has_saved_rules_ = false;           // True if `keep.json` had any rules at startup.
  bool save_failing_ = false;
  boot_time ask_at_{};
  shortened_objects shortened_;
};

}  // namespace oklog::node
