// Sends a request for context or costs to all holders of a time range: first the ingesters, then
// one store per replica (rule K17). Other stores take over from a store that fails (K18). Unlike
// matches (cluster_answer.h), these responses are not streamed. Loop thread only.
#pragma once

#include <string>
#include <vector>

#include "node/query/store_round.h"

namespace oklog::node {

// The state that all rounds of one query share. The referenced objects must outlive the rounds.
struct round_setting {
  http::client peers;
  const membership& members;
  own_parts& own;
  std::size_t memory;  // The memory limit of each search on this node.
  response_tally& tally;
  silent_members& silent;
  old_hours_visit* bucket;  // This is null if the node has no bucket.
};

class part_round {
 public:
  virtual ~part_round() = default;

 protected:
  struct holder {
    api::half half;
    ulid member;
    std::string address = {};
    own_part* own = nullptr;   // This is set only for the local node.
    bool replaceable = false;  // Other stores have replicas of its data.
  };

  // For `labels` and `first`, see store_round.
  part_round(const round_setting& in, api::part_ask what, bool labels, const store_round* first)
      : in_(in), what_(std::move(what)), stores_(in.peers, in.members, labels, in.bucket, first) {}

  // Queries this node's ingester and `ingesters`, and then pins the stores, unless the round is
  // abandoned first.
  env::awaitable<void> take_snapshots(ulid from, ulid to, std::vector<cluster::member> ingesters);
  // Queries the pinned stores. Returns the copies that no store could read.
  env::awaitable<std::vector<std::size_t>> ask_stores(query_plan::shares shares);

  // Queries one holder and keeps its response. Returns false if other stores should take over.
  virtual env::awaitable<bool> ask(const holder& who, api::part_ask what) = 0;
  virtual bool abandoned() const { return false; }

  void note_failure(const holder& who, std::string why, gap_kind kind = gap_kind::node_failed) {
    in_.tally.failed(who.half, who.member, std::move(why), kind);
  }
  env::scheduler& loop() const { return in_.peers.environment().loop; }

  round_setting in_;
  const api::part_ask what_;
  store_round stores_;

 private:
  struct share {
    std::size_t store;
    std::vector<std::size_t> copies;
    bool answered = false;
  };
  static std::vector<share> requests_for(const query_plan::shares& shares);
  env::awaitable<void> ask_ingester(holder who);
  env::awaitable<void> ask_store(share& s);
  query_plan::shares replace_failed(const std::vector<share>& asked,
                                    std::vector<std::size_t>& unread);
};

}  // namespace oklog::node
