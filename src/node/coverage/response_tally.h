// Who answered a query in full, and who did not and why: what the verdict on an answer is made of
// (rules K19, K20). A value.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/api/part_api.h"
#include "oklog/query/coverage.h"

namespace oklog::node {

class response_tally {
 public:
  // One half of one member: a store, or an ingester.
  struct entry {
    std::string who;                 // "store 01H... at 10.0.0.3:7650"
    coverage_gaps why;               // it did not answer in full; empty: it did
    std::optional<wall_time> since;  // its part is complete from here on
    bool fully() const { return why.empty(); }
  };
  using entries = std::map<std::string, entry>;  // by store id, or by the ingester's member id

  void expect_store(const std::string& id, std::string who) { stores_[id].who = std::move(who); }
  void expect_ingester(const std::string& id, std::string who) {
    ingesters_[id].who = std::move(who);
  }
  // REQUIRES: expected.
  void store_failed(const std::string& id, std::string why, gap_kind kind = gap_kind::node_failed) {
    fail(stores_[id], {kind, std::move(why)});
  }
  void ingester_failed(const std::string& id, std::string why,
                       gap_kind kind = gap_kind::node_failed) {
    fail(ingesters_[id], {kind, std::move(why)});
  }
  // What the half says of its own part: where that is not full, it did not answer in full.
  void store_said(const std::string& id, const coverage& c) { say(stores_[id], c); }
  // These two functions do the same for either half of a node.
  void failed(api::half h, const ulid& id, std::string why, gap_kind kind = gap_kind::node_failed) {
    fail(of(h, id), {kind, std::move(why)});
  }
  void said(api::half h, const ulid& id, const coverage& c) { say(of(h, id), c); }
  // Something is doubtful that belongs to nobody.
  void doubt(gap_kind kind, std::string sentence) { doubts_.emplace(std::move(sentence), kind); }

  // Returns a copy in which only the given nodes can count as having responded. It keeps all
  // failures.
  response_tally restricted_to(const std::set<std::string>& ingesters,
                               const std::set<std::string>& stores) const {
    response_tally copy = *this;
    std::erase_if(copy.ingesters_,
                  [&](const auto& e) { return e.second.fully() && !ingesters.contains(e.first); });
    std::erase_if(copy.stores_,
                  [&](const auto& e) { return e.second.fully() && !stores.contains(e.first); });
    return copy;
  }

  bool has_store_failed(const std::string& id) const { return has_failed(stores_, id); }
  bool has_ingester_failed(const std::string& id) const { return has_failed(ingesters_, id); }
  const entries& stores() const { return stores_; }
  const entries& ingesters() const { return ingesters_; }
  const std::map<std::string, gap_kind>& doubts() const { return doubts_; }

 private:
  entry& of(api::half h, const ulid& id) {
    return (h == api::half::ingest ? ingesters_ : stores_)[format(id)];
  }
  static bool has_failed(const entries& all, const std::string& id) {
    const auto found = all.find(id);
    return found != all.end() && !found->second.fully();
  }
  static void fail(entry& e, coverage_gap why) {
    const bool known = std::ranges::count(e.why, why.text, &coverage_gap::text) > 0;
    if (!known) e.why.push_back(std::move(why));
  }
  static void say(entry& e, const coverage& c) {
    if (c.since && (!e.since || *e.since < *c.since)) e.since = c.since;
    for (const coverage_gap& gap : c.missing) fail(e, gap);
    if (c.missing.empty() && c.state != coverage_state::full)
      fail(e, {gap_kind::other, "it reported a partial result without giving a reason"});
  }

  entries stores_;
  entries ingesters_;
  std::map<std::string, gap_kind> doubts_;
};

}  // namespace oklog::node
