// Adds lines to cases, searches the cases and closes them during the faults. It checks these
// promises of docs/investigating.md:
//
// * An addition that reports a complete search has every matching line that was acknowledged.
// * A case has only lines that somebody added, and none that had already been erased by then.
// * A case keeps its lines until it is closed, even if they expire or are erased elsewhere.
// * The cluster replaces lost replicas of a case, and deletes the files of a closed case.
#pragma once

#include <list>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/prng.h"
#include "testing/history/answers.h"
#include "testing/history/fleet.h"
#include "testing/history/participants.h"

namespace oklog::history {

class investigator {
 public:
  explicit investigator(participants parts);

  // Works with cases until heal() is called.
  env::awaitable<void> run();
  void heal() { is_healed_ = true; }
  // Checks every case on every store, and then closes it. Call this once the cluster is idle.
  env::awaitable<void> settle();

 private:
  struct addition {
    question query;
    duration started{};
    answer_claim claim;       // This is complete only if the addition is safe.
    std::uint64_t found = 0;  // This is 0 unless the addition is safe.
  };
  // An addition is safe if it was acknowledged with all of its replicas and without a warning.
  struct known_case {
    std::string name;
    std::vector<addition> additions;  // These are all additions that may have taken effect.
    std::set<ulid> preserved;         // Results showed these lines while all additions were safe.
    std::uint64_t losses_before = 0;
    bool is_safe = true;
    bool is_closing = false;
  };

  std::string url(std::size_t node, const known_case& c, const std::string& suffix = "") const;
  std::uint64_t count_losses() const;
  bool may_be_lost(const known_case& c) const;
  env::awaitable<void> add(std::size_t node, known_case& c);
  // Returns the reason why the result is not complete, or an empty string if it is.
  env::awaitable<std::string> search(std::size_t node, known_case& c);
  result<> check_origin(const known_case& c, const std::vector<answer_line>& lines) const;
  result<> check_contents(known_case& c, const std::vector<answer_line>& lines);
  // Returns true if the node no longer has the case.
  env::awaitable<bool> close(std::size_t node, known_case& c);
  // Each of these two functions describes some unfinished work, or returns an empty string.
  env::awaitable<std::string> find_incomplete_case();
  env::awaitable<std::string> close_all();

  participants parts_;
  prng random_;
  std::list<known_case> cases_;
  bool is_healed_ = false;
  bool may_have_orphans_ = false;  // A failed addition's files may stay for an hour.
};

}  // namespace oklog::history
