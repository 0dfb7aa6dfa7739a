// Switches a store between the text and columnar formats (rule K33). The store's choice (see
// cluster/column_choice.h) is saved in a separate file, which older versions do not overwrite. The
// store publishes its choice in the roster and follows the choices of the other stores.
//
// Use only on the event loop thread.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/new_formats.h"
#include "node/store/storer.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

class column_switch {
 public:
  // All arguments must outlive this object.
  column_switch(env::environment env, const membership& members, storer& store,
                new_formats& formats, metrics_registry& registry);

  // Loads the saved choice of format. Call this before writing the roster. Errors are only logged.
  env::awaitable<void> open();
  // Updates the choice between text and columns from the cluster, saves it, and switches the
  // store's format. After a disk error, the next call retries.
  env::awaitable<void> look();
  // A new store without peers may be the replacement for an existing cluster's seed node. It
  // therefore waits until its first segment merge before it assumes that the cluster is new.
  env::awaitable<void> before_merge();
  // Calls look() periodically until the task is stopped.
  env::awaitable<void> run();

  // Returns notes about the stores that prevent this store from writing columns or templates.
  // Stores that cannot read columns are reported by `new_formats` instead.
  std::vector<api::notice> notes() const;

 private:
  using choice = cluster::column_choice;

  env::awaitable<void> read_saved();
  choice choice_without_file() const;
  void apply_flag(bool columns);
  void choose();
  env::awaitable<void> save();
  void switch_store();
  void switch_templates();
  void warn_of_conflict();
  std::vector<api::notice> turned_off_by() const;

  env::environment env_;
  const membership& members_;
  storer& store_;
  new_formats& formats_;
  choice choice_ = choice::none;
  choice saved_ = choice::none;      // `none` if there is no valid file.
  choice templates_ = choice::none;  // Never `none` after `choice_` has been made.
  choice saved_templates_ = choice::none;
  bool declines_templates_ = false;  // True if this process was started with -store.columns on.
  bool merges_ = false;
  bool looking_ = false;
  bool warned_ = false;
  std::optional<boot_time> failure_logged_;
  gauge writing_;
  gauge writing_templates_;
};

}  // namespace oklog::node
