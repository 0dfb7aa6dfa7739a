// The base class for a directory or queue that is scanned repeatedly to remove erased records (rule
// E10). Files are rewritten after a delay, so that one rewrite serves several erasures. The receipt
// reports the files that the last pass could not clean. Loop thread only.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/erasures/erasure_location.h"
#include "node/erasures/erasure_source.h"
#include "oklog/env/env.h"
#include "oklog/store/erased_findings.h"

namespace oklog::node {

// A file that a pass could not clean.
struct leftover {
  enum class state { unchecked, holding, unreadable };
  state is = state::unchecked;
  erased_ptr held = nullptr;  // The erased records in the file, if the state is `holding`.
  ulid min = ulid_min;        // In other states, the range of IDs that the file may contain.
  ulid max = ulid_max;
  std::string obstacle = {};       // A message for the user. Empty if the file is only waiting.
  std::set<ulid> matched_by = {};  // Erasures that match lines in the file but do not list them.

  bool concerns(const erasure_in_force& e) const;
};

class swept_location : public erasure_location {
 public:
  // `erasures` must outlive this object. `delay` is the value of -store.erase-delay.
  swept_location(env::environment env, erasure_source& erasures, duration delay,
                 duration idle_pause)
      : env_(env), erasures_(erasures), delay_(delay), idle_pause_(idle_pause) {}

  env::awaitable<void> run();
  erasure_remains remains_of(const erasure_in_force& in_force) const final;

 protected:
  // The cached result of checking one file.
  struct file_memory {
    erasures_ptr compared_with;  // Null if the file has not been checked yet.
    erased_findings found;
  };

  // Runs one pass over the files. If `due` is true, they must be rewritten now.
  virtual env::awaitable<std::vector<leftover>> sweep(erasures_ptr erasures, bool due) = 0;
  // Returns the erasures that each pass applies. Each change yields a new pointer.
  virtual erasures_ptr applied() const { return erasures_.in_force(); }
  // Returns a number that changes whenever files arrive that the receipt must account for.
  virtual std::uint64_t arrivals() const { return 0; }
  // Returns the number of files that arrived since the last pass and may contain lines of `e`.
  virtual std::uint64_t new_files(const erasure_in_force& /*e*/) const { return 0; }

  // Returns `erasures`, omitting the queries that have already been run on the file.
  static erasures_in_force news_for(const file_memory& file, const erasures_in_force& erasures);
  // Adds the queries' new matches to the erasures' lists (rule E2), and then caches the result.
  env::awaitable<result<>> remember(file_memory& file, erasures_ptr compared_with,
                                    erased_findings found);

  env::environment env_;
  erasure_source& erasures_;

 private:
  env::awaitable<void> tick();
  bool rewriting_is_due() const;

  duration delay_;
  duration idle_pause_;
  erasures_ptr swept_with_;  // The erasures that the last pass applied.
  std::uint64_t swept_arrivals_ = 0;
  std::vector<leftover> left_;
  boot_time next_pass_{};
  boot_time changed_{};  // When the erasures last changed.
  std::optional<boot_time> waiting_since_;
};

}  // namespace oklog::node
