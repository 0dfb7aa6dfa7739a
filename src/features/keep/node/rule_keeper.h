// Gives a store the rules that are in force (rule_ledger.h), and keeps the ledger in `keep.json`.
// Without any rule there is no such file. Loop thread only.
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

// Members whose store can be asked about retention.
bool serves_store_now(const cluster::member& m);

class rule_keeper {
 public:
  // All outlive it.
  rule_keeper(env::environment env, const membership& members, new_formats& formats,
              document_keeper& documents, storer& store);

  // Before the store starts. It deletes nothing until this node has heard from the
  // others, for at most store_options::keep_delay.
  env::awaitable<void> open();
  // Until its task is stopped.
  env::awaitable<void> run();
  // Brings the store's rules up to date at once. REQUIRES: this node is a member.
  void refresh();
  // The same, but first enables retention by topic if the first rule has just come.
  env::awaitable<void> update();

  // The settings and rules; nothing about usage.
  api::store_keeping state() const;
  keep_rules coming_rules() const { return ledger_.coming(); }
  // Whether this store can tell which objects its cluster has. `listed` may be null.
  bool knows_objects(const bucket::contents_ptr& listed) const;
  // `listed`: what the bucket holds; null if there is none, or it has not been listed.
  void add_status(api::node_status& s, const bucket::contents_ptr& listed);

 private:
  // A count walks through all objects, so it is kept until the bucket or the rules change.
  struct shortened_objects {
    std::weak_ptr<const bucket::contents> of;
    keep_rules before;
    keep_rules after;
    std::map<std::string, std::uint64_t> by_topic;
  };

  void add_pending(api::node_status& s, const bucket::contents_ptr& listed);
  bool has_heard_others() const;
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
  std::optional<std::uint64_t> learned_;  // the version of the documents
  boot_time counted_until_;
  std::optional<boot_time> unsure_until_;  // set while retention is held
  bool has_documents_ = false;             // of the kind "keep"
  std::optional<boot_time> save_at_;       // set while the file is behind
  bool save_failing_ = false;
  boot_time ask_at_{};
  shortened_objects shortened_;
};

}  // namespace oklog::node
