// Whether all that this store holds is on as many stores as copies are wanted (rule K15): one clean
// pass after the other, each announced in the roster when it is done.
//
// What is in doubt is counted as under-replicated until it is proved: after a start, once a store
// that counts is away or has found damage at its own start, and while fewer copies were proved than
// are wanted. Where digests cannot show it, since more comes in or copies are not merged yet, the
// records themselves are asked about. Loop thread only.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "node/cluster/membership.h"
#include "node/cluster/roster_keeper.h"
#include "node/upkeep/record_question.h"
#include "node/upkeep/repair_plan.h"
#include "oklog/cluster/roster.h"
#include "oklog/store/catalogue.h"

namespace oklog::node {

// One look at everything that a store held at some moment: is each of its partitions on as many
// stores as there are copies, none of them gone (rule K15)? It may take many rounds: a partition
// that is being written to differs from its copies until all have what one has, at the latest when
// its hour is over. What comes in after the beginning is not looked at: it is written to stores
// that are not gone. Pure.
class clean_pass {
 public:
  // `gone`: whom the store holds for lost now; `saw`: roster::damaged_starts() of now.
  clean_pass(const store_catalogue& own, std::vector<cluster::store_life> gone,
             std::map<ulid, std::uint64_t> saw, unsigned copies);

  // What it and the others hold now. `others`: only stores that are not gone. Unless `apart` is
  // null, one copy must be on a store that it accepts (rule K38).
  void look(const store_catalogue& own, const std::vector<const store_catalogue*>& others,
            const std::function<bool(const store_catalogue&)>& apart = nullptr);

  // That one was found often enough, record by record.
  void found(const partition& where) { open_.erase(where); }

  bool done() const { return open_.empty(); }
  const std::set<partition>& open() const { return open_; }
  unsigned copies() const { return copies_; }
  const std::vector<cluster::store_life>& gone() const { return gone_; }
  const std::map<ulid, std::uint64_t>& saw() const { return saw_; }

 private:
  std::vector<cluster::store_life> gone_;
  std::map<ulid, std::uint64_t> saw_;
  unsigned copies_;
  std::set<partition> open_;  // not found often enough yet
};

class copy_proof {
 public:
  // All outlive it.
  copy_proof(env::environment env, const store_options& options, store_log& log,
             roster_keeper& roster, const membership& members);

  // `own`: the catalogue of this moment. Goes on with the pass that there is, unless that rests on
  // a store that is away by now. `by_site`: one copy must be in another site.
  void begin(const store_catalogue& own, unsigned copies, bool by_site);
  // Of the pass, from 1: goes up whenever one is begun.
  std::uint64_t number() const { return passes_; }
  // Compares digests. REQUIRES: begun before the others said what they hold.
  void look(const repair_view& view);
  // Asks about the records of what digests did not show, while it is in doubt, or a store that is
  // gone waits to be retired.
  env::awaitable<void> ask(const std::vector<store_view>& others);
  // Where it is done: how many copies were found, in the roster.
  env::awaitable<void> announce();

  // Returns the stores that count and are not in service.
  std::set<cluster::store_life> away() const;
  // Since begin() a store that counts has gone away, or has found damage at a start.
  bool shaken() const;
  bool in_doubt() const;
  // What is held here, may have lost copies, and was not found often enough since.
  std::set<partition> doubtful() const;
  // Others are held for gone than at begin().
  bool stale() const;
  // A proof is wanted and may be had soon: enough stores list what is not proved, or what it has to
  // show has just changed.
  bool near() const;

 private:
  bool gone_unproved() const;
  bool may_count(const store_catalogue& held) const;
  bool in_other_site(const store_catalogue& held) const;
  env::awaitable<bool> often_enough(partition where, const std::vector<store_view>& others);
  // `records`: those of the segment that are not listed.
  env::awaitable<bool> holds(const store_view& other, const segment_ptr& segment,
                             std::uint64_t records);

  env::environment env_;
  store_log& log_;
  roster_keeper& roster_;
  const membership& members_;
  record_question question_;
  std::optional<clean_pass> pass_;
  std::uint64_t passes_ = 0;
  std::set<cluster::store_life> away_;     // when it began
  std::vector<cluster::store_life> gone_;  // likewise: roster_keeper::lost()
  std::map<ulid, std::uint64_t> saw_;      // likewise: roster::damaged_starts()
  boot_time changed_;                      // when either did
  bool in_doubt_ = true;
  bool listed_ = false;
  bool by_site_ = false;  // of the pass
};

}  // namespace oklog::node
