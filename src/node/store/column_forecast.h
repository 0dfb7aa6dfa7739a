// What columns would save, for the status of a cluster whose owner has not chosen yet. Only one
// store estimates it, so that the status has one line: the running one with the lowest id.
//
// Loop thread only.
#pragma once

#include <optional>

#include "node/store/storer.h"
#include "oklog/api/status_api.h"
#include "oklog/store/column_saving.h"

namespace oklog::node {

class column_forecast {
 public:
  // `members` and `store` outlive it.
  column_forecast(env::environment env, const membership& members, storer& store)
      : env_(env), members_(members), store_(store) {}

  // Until its task is stopped.
  env::awaitable<void> run();
  std::optional<api::notice> note() const;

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
