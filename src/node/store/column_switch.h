// Switches a store between text and columns (rule K33). It keeps the store's choice
// (cluster/column_choice.h) in a file of its own, which older versions do not rewrite, tells the
// other stores through the roster, and follows them.
//
// Loop thread only.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/new_formats.h"
#include "node/store/storer.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

class column_switch {
 public:
  // All outlive it.
  column_switch(env::environment env, const membership& members, storer& store,
                new_formats& formats, metrics_registry& registry);

  // Before the roster is written. Problems with the file are logged, and do not stop the node.
  env::awaitable<void> open();
  // Follows the cluster, saves the choice, and switches the store. After a disk error the next
  // call tries again.
  env::awaitable<void> look();
  // A new store without peers may be the replaced seed of a cluster that is about to find it. So
  // it waits until its first merge before it takes itself for a new cluster.
  env::awaitable<void> before_merge();
  // Until its task is stopped.
  env::awaitable<void> run();

  // The stores that keep this one from writing the columns that it wants. Older versions are
  // named by new_formats.
  std::vector<api::notice> notes() const;

 private:
  using choice = cluster::column_choice;

  env::awaitable<choice> read_saved();
  choice choice_without_file() const;
  choice next_choice() const;
  env::awaitable<void> save();
  void switch_store();
  void warn_of_conflict();
  std::vector<api::notice> turned_off_by() const;

  env::environment env_;
  const membership& members_;
  storer& store_;
  new_formats& formats_;
  choice choice_ = choice::none;
  choice saved_ = choice::none;  // none: there is no valid file
  bool merges_ = false;
  bool looking_ = false;
  bool warned_ = false;
  std::optional<boot_time> failure_logged_;
  gauge writing_;
};

}  // namespace oklog::node
