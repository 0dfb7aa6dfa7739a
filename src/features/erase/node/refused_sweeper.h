// Runs the erasures' queries on the lines that outputs' destinations have rejected (rule E10).
// These lines can outlive their segments, so they may be on no erasure's list. Matches are removed
// from the files but are not added to a list. Loop thread only.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "features/erase/node/one_time_queries.h"
#include "features/erase/node/swept_location.h"

namespace oklog::node {

class refused_sweeper final : public swept_location {
 public:
  using questions = std::vector<std::shared_ptr<const query>>;
  // Removes the rejected lines that match any of the queries.
  using dropper = std::function<env::awaitable<result<>>(questions)>;

  // `erasures` must outlive the sweeper.
  refused_sweeper(env::environment env, erasure_keeper& erasures, dropper drop);

  std::string name() const override { return "refused lines"; }

 private:
  env::awaitable<std::vector<leftover>> sweep(erasures_ptr erasures, bool due) override;
  erasures_ptr applied() const override { return once_.added_to_those_in_force(); }

  const erasure_keeper& keeper_;
  dropper drop_;
  mutable one_time_queries once_;
  std::set<ulid> asked_;
  bool failing_ = false;  // True if the last attempt failed, which has been logged.
};

}  // namespace oklog::node
