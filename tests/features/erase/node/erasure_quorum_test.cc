// Tests which nodes must have saved an erasure for it to be confirmed.
#include "features/erase/node/erasure_quorum.h"

#include <catch2/catch.hpp>

namespace oklog::node {
namespace {

ulid quorum_node(std::uint64_t number) {
  return ulid::make(1, 1, number);
}

// Each character of `sites` adds an admitted store in that site, or without a site if it is '-'.
// The stores are numbered from 0.
struct quorum_roster {
  quorum_roster(std::string_view sites, std::uint8_t factor, bool introduced = true) {
    for (std::size_t i = 0; i < sites.size(); ++i) {
      cluster::store_entry store;
      store.id = quorum_node(i);
      store.factor = factor;
      store.admitted = true;
      store.introduced = introduced;
      if (sites[i] != '-') store.site = std::string(1, sites[i]);
      REQUIRE(roster.put(store));
    }
  }

  // The nodes in `saved` and `unsaved` are running, and all others are down.
  erasure_quorum count(const std::vector<std::uint64_t>& saved,
                       const std::vector<std::uint64_t>& unsaved = {}) const {
    std::set<ulid> saving;
    for (const std::uint64_t number : saved) saving.insert(quorum_node(number));
    std::set<ulid> running = saving;
    for (const std::uint64_t number : unsaved) running.insert(quorum_node(number));
    return count_erasure_quorum(roster, saving, running);
  }

  cluster::roster roster;
};

TEST_CASE("E20: an erasure needs as many stores as the replication factor, not a majority",
          "[node]") {
  const quorum_roster five("-----", 2);
  CHECK(five.count({0}).shortfall == "it has been saved on only 1 of 2 required stores");
  CHECK(five.count({0, 1}).reached());
  CHECK(five.count({0, 3}).lacking == std::vector{quorum_node(1), quorum_node(2), quorum_node(4)});
  CHECK(quorum_roster("---", 1).count({0}).reached());
  CHECK_FALSE(quorum_roster("---", 3).count({0, 1}).reached());
}

TEST_CASE("E20: if there are fewer stores than replicas, all stores must save an erasure",
          "[node]") {
  CHECK(quorum_roster("-", 2).count({0}).reached());
  CHECK(quorum_roster("--", 3).count({0, 1}).reached());
  CHECK_FALSE(quorum_roster("--", 3).count({0}).reached());
  // A node that has not reached its peers does not know that there are so few stores.
  CHECK_FALSE(quorum_roster("-", 2, false).count({0}).reached());
  CHECK_FALSE(quorum_roster("", 2).count({0}).reached());
}

TEST_CASE("E20: ingesters, retired stores and stores that are not admitted do not count",
          "[node]") {
  quorum_roster two("--", 2);
  cluster::store_entry newcomer;
  newcomer.id = quorum_node(2);
  REQUIRE(two.roster.put(newcomer));
  CHECK_FALSE(two.count({0, 2, 8, 9}).reached());
  REQUIRE(two.roster.retire(quorum_node(1), {.epoch = 1}));
  CHECK(two.count({0}).reached());
}

TEST_CASE("E20: if the stores are in several sites, two sites must save an erasure", "[node]") {
  const quorum_roster three_sites("aabbc", 2);
  CHECK(three_sites.count({0, 1}).shortfall == "it has been saved in only 1 of 2 required sites");
  CHECK(three_sites.count({0, 4}).reached());
  CHECK(quorum_roster("aaa", 2).count({0, 1}).reached());
  CHECK_FALSE(quorum_roster("aa-", 2).count({0, 1}).reached());
}

TEST_CASE("E4: three running nodes must save an erasure even if fewer stores are required",
          "[node]") {
  const quorum_roster four("----", 2);
  CHECK(four.count({0, 1}, {2, 3}).shortfall == "it has been saved on only 2 of 3 required nodes");
  CHECK(four.count({0, 1, 9}, {2, 3}).reached());
}

}  // namespace
}  // namespace oklog::node
