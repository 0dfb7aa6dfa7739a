// Searches the lines that transfers' destinations have refused with the questions of erasures (rule
// E10): they may be kept for longer than the segments they came from, so no list has them. Matches
// leave these files, and go on no list. Loop thread only.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "features/erase/node/once_questions.h"
#include "features/erase/node/swept_place.h"

namespace oklog::node {

class refused_sweeper final : public swept_place {
 public:
  using questions = std::vector<std::shared_ptr<const query>>;
  // Removes the refused lines that any of the questions matches.
  using dropper = std::function<env::awaitable<result<>>(questions)>;

  // `erasures` outlives it.
  refused_sweeper(env::environment env, erasure_keeper& erasures, dropper drop);

  std::string name() const override { return "refused lines"; }

 private:
  env::awaitable<std::vector<leftover>> sweep(erasures_ptr erasures, bool due) override;
  erasures_ptr applied() const override { return once_.added_to_those_in_force(); }

  const erasure_keeper& keeper_;
  dropper drop_;
  mutable once_questions once_;
  std::set<ulid> asked_;
  bool failing_ = false;  // the last attempt failed, and that was logged
};

}  // namespace oklog::node
