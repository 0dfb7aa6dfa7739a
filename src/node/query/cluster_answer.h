// The matches of a whole cluster: asks every ingester, then has every store pin what it holds (rule
// K17), reads one copy of each partition (K18), and merges the results. This node's own ingester
// and store take part like the others. Loop thread only.
//
// A store that breaks off, or is silent for part_quiet while we wait for it, is replaced by others
// that hold the same, from the point that it had reached. The same happens for a single copy with a
// block that cannot be read (K20). A source without a replacement is waited for up to part_gap, and
// then counts as missing. Nothing here fails as a whole: the roll call records who answered in
// full, and why the others did not.
//
// For a count, a store counts by itself those records that nobody else gives (query_plan.h).
//
// The bucket is one more store, for old hours. Its sources are dormant until the first step, so an
// estimate costs no request. If the newest lines come first and may be enough, they stay so until
// the merge has given out everything newer.
//
// Every node says which erased records it knows in the range (E5). Where that differs, this node
// learns the other's erasures before it gives anything out, and begins again if there were new
// ones. The records of a node that knows fewer are filtered here.
//
// Each source may have only its share of the memory waiting here, but at least one block. The rest
// waits at the source.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "node/cluster/membership.h"
#include "node/coverage/response_tally.h"
#include "node/coverage/verdict.h"
#include "node/query/context_fetcher.h"
#include "node/query/match_source.h"
#include "node/query/own_part.h"
#include "node/query/store_round.h"
#include "oklog/env/task_group.h"
#include "oklog/store/answer_merge.h"
#include "oklog/store/context.h"
#include "oklog/store/scan.h"

namespace oklog::node {

// One request to one ingester or store. Its reading task fills it, and the answer empties it into
// the merge.
struct answer_source {
  explicit answer_source(env::scheduler& loop) : reading(loop) {}

  // Who is asked, and for what.
  std::string who;  // "store 01H... at 10.0.0.3:7650"
  ulid member;
  std::string address;            // empty: this node
  std::shared_ptr<own_part> own;  // set for this node
  api::half half = api::half::ingest;
  api::part_ask ask;
  ulid start;  // it sends nothing before this id, in the query's order
  // Of a store: its number in the round, and the copies of the plan that it is to give.
  std::size_t store = 0;
  std::vector<std::size_t> copies;
  bool dormant = false;  // it reads nothing until the merge needs it

  // What it has sent.
  answer_summary summary;  // the newest
  bool begun = false;
  bool outdated = false;  // the node is too old to understand all of the query (rule K32)
  bool recheck = false;   // it may send records that do not match, so the merge has to filter them
  bool lacks_added = false;  // and too old to give the added parts that were asked for
  bool gave = false;         // it has sent a block
  bool ended = false;
  std::optional<error> lost;                                  // it failed before its end
  std::deque<std::variant<std::string, batch, ulid>> blocks;  // a ulid says how far it is
  id_stretches queued;         // of an ingester, for a count: covers all that it gives
  std::optional<ulid> summed;  // the answer has the sums of all its matches before this id
  std::vector<api::unread_part> unread;
  std::size_t unread_parts = 0;  // so far
  std::size_t bytes = 0;         // in `blocks`
  std::size_t merged = 0;        // bytes that wait in the merge

  // Whether we are waiting for it, and for how many checks nothing has arrived.
  bool owes = false;
  const api::part_answer* answer = nullptr;  // that is being waited for
  std::uint64_t heard = 0;
  std::uint64_t heard_before = 0;
  unsigned quiet = 0;
  bool silent = false;  // others should take over what they can

  bool settled = false;  // the merge knows that nothing more comes from it
  env::task_group reading;
};

// The most requests that one query makes, replacements included; more make it partial.
inline constexpr std::size_t questions_max = 1024;

class cluster_answer final : public match_source {
 public:
  // Half of `memory` is for the blocks that wait here, and half for this node's own searches.
  cluster_answer(env::environment env, const membership& members, query q, match_form form,
                 std::size_t memory, own_parts& own);
  ~cluster_answer() override;

  env::awaitable<void> open() override;
  env::awaitable<query_stats> estimate() override { co_return stats(); }
  bool done() const override;
  env::awaitable<result<std::string>> step(const taker& take, env::lane on) override;
  env::awaitable<void> finish() override;
  std::string take_output() override;
  void take_records(const std::function<bool(const record_view&)>& fn) override {
    merge_->take_records(fn);
  }
  const time_histogram* pending_counts() const override {
    return finished_ ? nullptr : &merge_->counts();
  }
  query_stats stats() const override;
  coverage answered() const override;
  coverage covered() const override;

 private:
  class own_sink;
  using source_ptr = std::shared_ptr<answer_source>;

  env::awaitable<void> ask_ingesters();
  env::awaitable<void> pin_stores();
  env::awaitable<bool> learn_erasures();
  env::awaitable<void> drop_sources();
  env::awaitable<void> ask_stores();
  void obey_new_erasures();
  env::awaitable<void> until_begun();
  ulid first_id() const;
  query question() const;
  api::part_ask request(query q) const;
  void begin_merge();
  env::awaitable<void> feed_merge(bool wait);
  void settle();
  bool context_waits() const { return context_ && context_->waits(); }
  bool unlabelled() const;
  void wake_dormant();

  void start(source_ptr s);
  env::awaitable<void> run(source_ptr s);
  env::awaitable<result<>> read_own(answer_source& s);
  env::awaitable<result<>> read_remote(answer_source& s);
  env::awaitable<result<>> connect(answer_source& s, std::optional<api::part_answer>& answer);
  env::awaitable<result<>> read_first_frame(answer_source& s,
                                            std::optional<api::part_answer>& answer);
  void doubt_clock(const answer_source& s);
  env::awaitable<result<std::optional<api::part_frame>>> next_frame(answer_source& s,
                                                                    api::part_answer& answer);
  env::awaitable<result<>> until_room(answer_source& s);
  void note_news();

  void start_shares(const query_plan::shares& shares, const ulid& start);
  void start_share(std::size_t store, std::vector<std::size_t> copies, const ulid& start,
                   bool sums = false);
  void plan_sums();
  env::awaitable<result<>> take_sums(answer_source& s, std::string packed);
  env::awaitable<void> watch();
  void look_at(std::size_t number);
  void tend();
  void tend_lost(std::size_t number);
  void tend_silent(std::size_t number);
  void tend_unread(std::size_t number);
  // Other stores take over as much of its share as they can. True if that is all of it.
  bool hand_over(std::size_t number, trouble what);
  ulid reached(std::size_t number) const;
  void drop(std::size_t number);
  std::vector<std::size_t> needed(const std::vector<std::size_t>& copies, const ulid& from) const;
  query narrowed(const ulid& start) const;
  ulid begin_of(const std::vector<std::size_t>& copies, const ulid& start) const;

  env::environment env_;
  http::client peers_;
  const membership& members_;
  query q_;
  const match_form form_;
  std::size_t memory_;
  own_parts& own_;
  erased_ptr listed_;  // the newest list that q_.erased was compared with
  std::optional<source_coverage> written_;
  response_tally roll_;
  silent_members silent_;
  std::set<ulid> answered_;
  std::unique_ptr<old_hours_visit> bucket_;  // null if the node has none
  store_round round_;
  std::vector<source_ptr> sources_;  // numbers as in the merge
  std::optional<answer_merge> merge_;
  std::vector<time_histogram> sums_;  // on their way into the merge
  bool idle_ = false;                 // the last step took nothing, so the next one waits for news
  bool finished_ = false;
  context_fetcher near_;
  std::optional<context_writer> context_;
  bool context_busy_ = false;  // it has more to write, even without new matches
  env::event news_;
  env::event room_;
  bool fresh_ = false;
  env::task_group tasks_;
};

}  // namespace oklog::node
