#include "oklog/cluster/identity.h"

#include <catch2/catch.hpp>

#include "cluster/lone_swim.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/bucket_choice.h"
#include "oklog/cluster/node_name.h"

namespace oklog::cluster {
namespace {

const ulid older{1, 1};
const ulid newer{2, 1};

member_data in_cluster(unsigned k, const ulid& cluster, const std::string& name = "") {
  member_data d = data_of(k);
  set_identity(d, {cluster, name});
  return d;
}

// Makes `s` node 1 of the given cluster, which consists of nodes 1 to 3.
void belong(lone_swim& s, const ulid& cluster) {
  s->update(s.now(), in_cluster(1, cluster));
  s->out.clear();
}

std::string joining(unsigned k, const ulid& cluster) {
  std::string request = encode(msg::alive{id_of(k), inc, in_cluster(k, cluster)});
  put(request, msg::sync{});
  return request;
}

template <class M>
std::vector<M> all_of(std::string_view packet) {
  std::vector<M> found;
  REQUIRE(for_each_message(packet, [&found](const message& m) {
    if (const auto* of = std::get_if<M>(&m)) found.push_back(*of);
  }));
  return found;
}

std::size_t events(lone_swim& s, change what) {
  return static_cast<std::size_t>(std::count_if(s->out.events.begin(), s->out.events.end(),
                                                [&](const event& e) { return e.what == what; }));
}

ulid cluster_of(lone_swim& s) {
  return identity_of(s->members().front().data).cluster;
}

}  // namespace

TEST_CASE(
    "identity: a node announces its cluster's ID and name in gossip that other versions can still "
    "parse",
    "[cluster]") {
  member_data d = data_of(1);
  const std::string other("\x07\x02xy", 4);
  d.extra = other;
  CHECK(identity_of(d) == identity{});
  const identity who{{0x0123456789abcdefULL, 0xfedcba9876543210ULL}, "prod"};
  set_identity(d, who);
  CHECK(identity_of(d) == who);
  CHECK(d.extra.ends_with(other));
  CHECK(d.extra.size() <= extra_bytes_max);
  const std::size_t size = d.extra.size();
  set_identity(d, {newer, "prod"});
  CHECK(identity_of(d) == identity{newer, "prod"});
  CHECK(d.extra.size() == size);
  // Fields that are truncated or have the wrong length are ignored.
  d.extra = std::string(
      "\x01\x03"
      "abc"
      "\x02\x09"
      "abc");
  CHECK(identity_of(d) == identity{});
  set_identity(d, {newer, std::string(cluster_name_bytes_max, 'n')});
  CHECK(d.extra.size() <= extra_bytes_max);
}

TEST_CASE("K47: the offer of an ID never makes a node's gossip data too large", "[cluster]") {
  member_data d = data_of(1);
  set_abilities(d, {all_formats, all_formats});
  set_line_ports(d, {1, 2, 3});
  set_takes_tls(d, true);
  set_documents_known(d, 1);
  set_bucket_choice(d, {1, 1});
  const std::string name(cluster_name_bytes_max, 'c');
  set_node_name(d, node_name_from(std::string(100, 'n'), name));
  set_identity(d, {ulid{}, name});
  set_id_offer(d, {older, true});
  CHECK(id_offer_of(d).lone_id == older);
  CHECK(id_offer_of(d).awaits_peers);
  set_identity(d, {newer, name});
  CHECK(identity_of(d) == identity{newer, name});
  CHECK(d.extra.size() <= extra_bytes_max);
  CHECK(id_offer_of(d).lone_id == ulid{});
}

TEST_CASE("identity: a cluster name must be a single printable word", "[cluster]") {
  CHECK(check_cluster_name(""));
  CHECK(check_cluster_name("prod-eu.1"));
  CHECK_FALSE(check_cluster_name("two words"));
  CHECK_FALSE(check_cluster_name("\x1b[2J"));
  CHECK_FALSE(check_cluster_name(std::string(cluster_name_bytes_max + 1, 'n')));
}

TEST_CASE(
    "identity: two nodes compare cluster IDs and names to decide whether they belong to the same "
    "cluster",
    "[cluster]") {
  const identity none;
  const identity a{older, ""};
  const identity b{newer, ""};
  CHECK(compare(a, a, false) == cluster_relation::same);
  CHECK(compare(a, none, false) == cluster_relation::same);
  CHECK(compare(none, a, false) == cluster_relation::joins);
  CHECK(compare(a, b, false) == cluster_relation::foreign);
  CHECK(compare(b, a, false) == cluster_relation::foreign);
  // The two parts of a partitioned cluster have each generated an ID.
  CHECK(compare(a, b, true) == cluster_relation::same);
  CHECK(compare(b, a, true) == cluster_relation::joins);
  // A cluster name set by an operator takes precedence over the ID.
  const identity prod{older, "prod"};
  const identity test{older, "test"};
  CHECK(compare(prod, test, true) == cluster_relation::foreign);
  CHECK(compare(prod, a, false) == cluster_relation::same);
  CHECK(compare({ulid{}, "prod"}, {ulid{}, "test"}, false) == cluster_relation::foreign);
}

TEST_CASE("identity: a node does not reveal its peers to a node from another cluster",
          "[cluster]") {
  lone_swim s(3);
  belong(s, older);
  const std::string reply = s->answer(s.now(), joining(9, newer));
  CHECK_FALSE(s.knows(9));
  CHECK(events(s, change::stranger) == 1);
  CHECK(s->counts().strangers == 1);
  CHECK(all_of<msg::table>(reply).empty());
  const auto said = all_of<msg::alive>(reply);
  REQUIRE(said.size() == 1);
  CHECK(identity_of(said.front().data).cluster == older);
  // The joining node neither adds the nodes in that response nor contacts them.
  lone_swim other(3, {}, 3);
  other->update(other.now(), in_cluster(3, newer));
  other->out.clear();
  other->join(other.now(), address_of(1));
  REQUIRE(other->out.exchanges.size() == 1);
  const std::uint64_t id = other->out.exchanges.front().id;
  std::string whole = encode(msg::alive{id_of(8), inc, in_cluster(8, older)});
  put(whole, msg::table{{{state::alive, 0, {id_of(7), inc, data_of(7)}}}});
  other->out.clear();
  CHECK_FALSE(other->exchanged(other.now(), id, swim::failure::none, whole));
  CHECK_FALSE(other.knows(7));
  CHECK_FALSE(other.knows(8));
  CHECK(events(other, change::stranger) == 1);
}

TEST_CASE("identity: gossip about nodes of another cluster is ignored", "[cluster]") {
  lone_swim s(3);
  belong(s, older);
  // A node running an older version is unaware of cluster IDs, so its table may mix clusters.
  std::string request = encode(msg::alive{id_of(4), inc, data_of(4)});
  put(request, msg::table{{{state::alive, 0, {id_of(9), inc, in_cluster(9, newer)}},
                           {state::dead, 1, {id_of(8), inc, in_cluster(8, newer)}},
                           {state::alive, 0, {id_of(5), inc, in_cluster(5, older)}}}});
  CHECK_FALSE(s->answer(s.now(), request).empty());
  CHECK(s.knows(4));
  CHECK(s.knows(5));
  CHECK_FALSE(s.knows(8));
  CHECK_FALSE(s.knows(9));
  s.receive(2, msg::alive{id_of(9), inc + 1, in_cluster(9, newer)});
  CHECK_FALSE(s.knows(9));
}

TEST_CASE("identity: a node without a cluster ID adopts the ID of the cluster that it joins",
          "[cluster]") {
  lone_swim s(3);
  const std::uint64_t before = s->incarnation();
  s.receive(2, msg::alive{id_of(2), inc + 1, in_cluster(2, newer)});
  CHECK(cluster_of(s) == newer);
  CHECK(s->incarnation() > before);
  CHECK(s.count(change::adopted, 1) == 1);
  // If two nodes have each generated an ID, the older ID wins regardless of arrival order.
  s.receive(3, msg::alive{id_of(3), inc + 1, in_cluster(3, older)});
  CHECK(cluster_of(s) == older);
  s.receive(2, msg::alive{id_of(2), inc + 2, in_cluster(2, newer)});
  CHECK(cluster_of(s) == older);
  CHECK(s.incarnation_of(2) == inc + 2);
}

TEST_CASE("identity: a split cluster is reunited if a node remembers a peer on the other side",
          "[cluster]") {
  lone_swim s(1);
  belong(s, newer);
  s->remember([](const ulid& id) { return id == id_of(9); });
  CHECK_FALSE(s->answer(s.now(), joining(8, older)).empty());
  CHECK(cluster_of(s) == newer);
  CHECK_FALSE(s->answer(s.now(), joining(9, older)).empty());
  CHECK(cluster_of(s) == older);
  CHECK(s.knows(9));
  // The parts also merge if the joining node is the one that remembers its peer.
  lone_swim t(1);
  belong(t, newer);
  CHECK_FALSE(
      t->answer(t.now(), encode(msg::intro{id_of(9), id_of(1)}) + joining(9, older)).empty());
  CHECK(cluster_of(t) == older);
}

TEST_CASE("identity: a new node ignores other clusters until it has contacted its configured peers",
          "[cluster]") {
  lone_swim s(1);
  s->set_closed(true);
  CHECK(s->answer(s.now(), joining(9, newer)).empty());
  CHECK_FALSE(s.knows(9));
  // The node also ignores messages that are addressed to the previous node at its address.
  s.receive(9, encode(msg::intro{id_of(9), id_of(8)}) +
                   encode(msg::alive{id_of(9), inc, in_cluster(9, newer)}));
  CHECK_FALSE(s.knows(9));
  // Another new node, which has no cluster ID yet, is accepted.
  CHECK_FALSE(s->answer(s.now(), joining(7, ulid{})).empty());
  CHECK(s.knows(7));
  s->set_closed(false);
  CHECK_FALSE(s->answer(s.now(), joining(9, newer)).empty());
  CHECK(cluster_of(s) == newer);
}

}  // namespace oklog::cluster
