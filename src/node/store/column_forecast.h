// Estimates how much space columns and templates would save, which the status shows until the
// operator chooses a format. To avoid duplicates, only the live store with the lowest ID does this.
//
// Use only on the event loop thread.
#pragma once

#include <optional>
#include <vector>

#include "node/store/storer.h"
#include "oklog/api/status_api.h"
#include "oklog/store/column_saving.h"

namespace oklog::node {

class column_forecast {
 public:
  // `members` and `store` must outlive this object.
  column_forecast(env::environment env, const membership& members, storer& store)
      : env_(env), members_(members), store_(store) {}

  // Updates the estimate periodically until the task is stopped.
  env::awaitable<void> run();
  void add_notes(std::vector<api::notice>& notes) const;

 private:
  bool is_our_turn() const;
  bool is_stale() const;
  env::awaitable<void> update();

  env::environment env_;
  const membership& members_;
  storer& store_;
  std::optional<column_saving> saving_;
  boot_time estimated_{};
};

}  // namespace oklog::node
