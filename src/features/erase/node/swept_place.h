// A place whose files are looked through in passes, and lose their listed records once erasures
// have been gathered for a while (rule E10). The receipt gets what the last pass left behind. Loop
// thread only.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/erasures/erasure_place.h"
#include "node/erasures/erasure_source.h"
#include "oklog/env/env.h"
#include "oklog/store/erased_findings.h"

namespace oklog::node {

// A file that a pass could not clear.
struct leftover {
  enum class state { unchecked, holding, unreadable };
  state is = state::unchecked;
  erased_ptr held = nullptr;  // if holding
  ulid min = ulid_min;        // otherwise: the ids that may lie there
  ulid max = ulid_max;
  std::string obstacle = {};       // for people; empty if it is only waiting
  std::set<ulid> matched_by = {};  // erasures whose matches it holds, although no list has them

  bool concerns(const erasure_in_force& e) const;
};

class swept_place : public erasure_place {
 public:
  // `erasures` outlives it. `delay`: -store.erase-delay.
  swept_place(env::environment env, erasure_source& erasures, duration delay, duration idle_pause)
      : env_(env), erasures_(erasures), delay_(delay), idle_pause_(idle_pause) {}

  env::awaitable<void> run();
  erasure_remains remains_of(const erasure_in_force& in_force) const final;

 protected:
  // What is known of one file.
  struct file_memory {
    erasures_ptr compared_with;  // null: with none yet
    erased_findings found;
  };

  // One pass. `due`: files are to be rewritten now.
  virtual env::awaitable<std::vector<leftover>> sweep(erasures_ptr erasures, bool due) = 0;
  // The erasures that passes apply. Each change makes a new value.
  virtual erasures_ptr applied() const { return erasures_.in_force(); }
  // Changes whenever files have come in that the receipt must not overlook.
  virtual std::uint64_t arrivals() const { return 0; }
  // Where files come in all the time: those since the last pass that concern this erasure.
  virtual std::uint64_t new_files(const erasure_in_force& /*e*/) const { return 0; }

  // All lists, but only the questions that the file was not asked yet.
  static erasures_in_force news_for(const file_memory& file, const erasures_in_force& erasures);
  // Puts what the questions have matched on their lists (rule E2), and then remembers the result.
  env::awaitable<result<>> remember(file_memory& file, erasures_ptr compared_with,
                                    erased_findings found);

  env::environment env_;
  erasure_source& erasures_;

 private:
  env::awaitable<void> tick();
  bool rewriting_is_due() const;

  duration delay_;
  duration idle_pause_;
  erasures_ptr swept_with_;  // at the last pass
  std::uint64_t swept_arrivals_ = 0;
  std::vector<leftover> left_;
  boot_time next_pass_{};
  boot_time changed_{};  // when the erasures did
  std::optional<boot_time> waiting_since_;
};

}  // namespace oklog::node
