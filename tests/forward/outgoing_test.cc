#include "oklog/forward/outgoing.h"

#include <catch2/catch.hpp>

#include "oklog/forward/home.h"
#include "oklog/forward/restamp.h"
#include "oklog/forward/split_block.h"
#include "oklog/segment/block.h"

using namespace oklog;
using namespace std::chrono_literals;

namespace {

constexpr std::uint64_t now = 1'800'000'000'000;

std::uint64_t put_one(spool& s, batcher& from, std::uint64_t stream, std::uint64_t ms) {
  from.begin(stream, 2, ms, {now, 0});
  from.add_lines("x\n", 1, ms);
  const auto job = s.begin_write(from.take());
  job->run();
  return s.end_write(*job)->front();
}

}  // namespace

TEST_CASE(
    "outgoing: the read position advances past a block only when it and all earlier blocks are "
    "acknowledged",
    "[forward]") {
  prng random(1);
  spool s;
  batcher from(random);
  const std::uint64_t stream = from.open("t", nullptr, false);
  outgoing out(s);
  std::vector<std::uint64_t> numbers;
  for (std::uint64_t mark = 1; mark <= 4; ++mark) {
    numbers.push_back(put_one(s, from, stream, 0));
    out.add(mark, {numbers.back()});
  }
  out.add(5, {});  // This write has a position but no blocks.
  for (int i = 0; i < 4; ++i) CHECK(out.next(false, now) == numbers[static_cast<std::size_t>(i)]);
  CHECK_FALSE(out.next(false, now));
  out.acknowledged(numbers[1]);
  out.acknowledged(numbers[2]);
  CHECK(out.safe() == 0);
  out.acknowledged(numbers[0]);
  CHECK(out.safe() == 3);
  out.unanswered(numbers[3]);
  CHECK(s.find(numbers[3])->again);
  CHECK(out.next(false, now) == numbers[3]);
  out.acknowledged(numbers[3]);
  CHECK(out.safe() == 5);
  CHECK(out.acknowledged_records() == 4);
  CHECK(s.blocks().empty());
}

TEST_CASE(
    "outgoing: if a block is replaced, the read position does not advance until the replacement is "
    "acknowledged",
    "[forward]") {
  prng random(1);
  spool s;
  batcher from(random);
  const std::uint64_t stream = from.open("t", nullptr, false);
  outgoing out(s);
  const std::uint64_t old = put_one(s, from, stream, 0);
  out.add(1, {old});
  REQUIRE(out.next(false, now) == old);
  const std::uint64_t instead = put_one(s, from, stream, 0);
  out.add_instead(instead, old);
  out.add(1, {});
  CHECK(out.safe() == 0);
  REQUIRE(out.next(false, now) == instead);
  out.acknowledged(instead);
  CHECK(out.safe() == 1);
}

TEST_CASE(
    "K27: a block that has waited for over a minute is treated as backlog and sent separately from "
    "new lines",
    "[forward]") {
  prng random(1);
  spool s;
  batcher from(random);
  const std::uint64_t stream = from.open("t", nullptr, false);
  outgoing out(s);
  const std::uint64_t first = put_one(s, from, stream, 0);
  out.add(1, {first});
  CHECK(out.has_next(false, now + 1000));
  CHECK_FALSE(out.next(false, now + 61'000));
  CHECK(out.next(true, now + 61'000) == first);
}

TEST_CASE("K5: a resent block gets new timestamps only if it is certain that no ingester stored it",
          "[forward]") {
  constexpr std::uint64_t hour = 3'600'000;
  spooled_block b;
  b.oldest_ms = now;
  CHECK(may_restamp(b, now + 1, 0s));  // No other ingester has received the block.
  b.again = true;
  CHECK_FALSE(may_restamp(b, now + 1, 0s));
  CHECK_FALSE(may_restamp(b, now + hour, 4min));
  CHECK(may_restamp(b, now + 1, 5min));
  CHECK(may_restamp(b, now + 2 * hour, 0s));  // Clocks cannot differ by this much.
  CHECK_FALSE(may_restamp(b, 0, 0s));         // The block is ahead of the ingester's clock.

  prng random(1);
  spool s;
  batcher from(random);
  const std::uint64_t stream = from.open("t", nullptr, false);
  outgoing out(s);
  const std::uint64_t number = put_one(s, from, stream, 0);
  out.add(1, {number});
  REQUIRE(out.next(false, now) == number);
  const boot_time begun{1h};
  CHECK(out.refused_for(number, begun) == 0s);
  out.unanswered(number);
  CHECK(out.refused_for(number, begun + 10s) == 10s);
  out.settled(number);
  CHECK(out.refused_for(number, begun + 20s) == 0s);
}

TEST_CASE("K5: only records whose timestamps are out of range are given a new timestamp and ID",
          "[forward]") {
  prng random(9);
  batcher from(random);
  const std::uint64_t a = from.open("a", nullptr, false);
  const std::uint64_t b = from.open("b", nullptr, false);
  const std::uint64_t dated[] = {now - 5000, now - 50, now - 9000};
  std::size_t i = 0;
  for (const std::uint64_t stream : {a, b, a}) {
    from.begin(stream, 2, dated[i], {now, 0});
    from.add_record(std::to_string(i), dated[i], false);
    ++i;
  }
  const gathered all = from.take();
  REQUIRE(all.blocks.size() == 1);
  const open_block& block = all.blocks.front();
  const std::string bytes = encode_block(block.records, 1, {}).bytes;
  const auto fresh = restamp(bytes, block.streams, {now + 10, now - 6000}, random);
  REQUIRE(fresh);
  CHECK(fresh->records.text() == block.records.text());
  std::vector<ulid> ids;
  fresh->records.for_each([&](const record_view& r) { ids.push_back(r.id); });
  CHECK(ids[0].ms() == now - 5000);
  CHECK(ids[1].ms() == now - 50);
  CHECK(ids[2].ms() == now + 10);
  std::vector<ulid> before;
  block.records.for_each([&](const record_view& r) { before.push_back(r.id); });
  CHECK(ids[0] == before[0]);
  CHECK(ids[1] == before[1]);
  CHECK(ids[2].stream() != before[2].stream());
  CHECK(ids[2].seq() == 1);
  CHECK(fresh->again);
  REQUIRE(fresh->streams.size() == 3);
  for (const sent_stream_ptr& s : fresh->streams) {
    CHECK(s->topic == (s->id == ids[1].stream() ? "b" : "a"));
  }
}

TEST_CASE("home: an agent still accepts a known node after that node's cluster ID changes",
          "[forward]") {
  const ulid one = ulid::make(1, 1, 1);
  const ulid two = ulid::make(1, 1, 2);
  const ulid stranger = ulid::make(1, 1, 3);
  home_cluster first("", {"n2:7651", "n1:7651"});
  CHECK(first.admits("A", one));
  CHECK(first.learn("A", one, {two}));
  CHECK_FALSE(first.learn("A", one, {two}));
  const home_cluster later(first.text(), {"n1:7651", "n2:7651"});
  CHECK(later.admits("A", stranger));
  CHECK_FALSE(later.admits("B", stranger));
  CHECK(later.admits("B", two));  // Two parts of the cluster have merged.
  const home_cluster elsewhere(first.text(), {"m1:7651"});
  CHECK(elsewhere.admits("B", stranger));
}

TEST_CASE("K85: an agent accepts the cluster that its new node has founded or joined",
          "[forward]") {
  const ulid old_node = ulid::make(1, 1, 1);
  const ulid new_node = ulid::make(1, 1, 2);
  const ulid other = ulid::make(1, 1, 3);
  const std::string older = format(ulid::make(4000, 1, 1));
  const std::string newer = format(ulid::make(6000, 1, 1));
  home_cluster home("", {"n1:7651"});
  home.learn("A", old_node, {});
  CHECK_FALSE(home.admits(newer, other));
  CHECK(home.admits("", new_node));
  CHECK_FALSE(home.recognizes("", new_node));
  CHECK(home.learn("", new_node, {}, from_unix_ms(5000)));
  home = home_cluster(home.text(), {"n1:7651"});
  REQUIRE(home.moved() == from_unix_ms(5000));
  CHECK(home.former_id() == "A");
  CHECK(home.admits("A", other));
  CHECK(home.admits(older, new_node));
  CHECK(home.admits(older, other, {new_node}));
  CHECK(home.admits(newer, other));
  CHECK_FALSE(home.admits(older, other));

  SECTION("the node founds a cluster, which later takes another ID") {
    home.learn("B", new_node, {});
    home.learn("C", new_node, {});
    home = home_cluster(home.text(), {"n1:7651"});
    for (const char* id : {"A", "B", "C"}) CHECK(home.admits(id, other));
    CHECK_FALSE(home.admits(newer, other));
    CHECK(home.moved());
  }
  SECTION("the node joins the former cluster, so the agent has not moved after all") {
    home.learn("A", new_node, {});
    CHECK_FALSE(home.moved());
    CHECK_FALSE(home.admits(newer, other));
  }
}

TEST_CASE(
    "home: an agent remembers the ingesters that it has discovered until its configured addresses "
    "change",
    "[forward]") {
  const ulid one = ulid::make(1, 1, 1);
  const std::map<ulid, home_cluster::ingester> all{{one, {"n1:7652", false}},
                                                   {ulid::make(1, 1, 2), {"[::1]:7652", true}}};
  home_cluster first("", {"n1:7652"});
  CHECK(first.learn("A", one, {}));
  CHECK(first.set_ingesters(all));
  CHECK_FALSE(first.set_ingesters(all));
  CHECK(home_cluster(first.text(), {"n1:7652"}).ingesters() == all);
  CHECK(home_cluster(first.text(), {"m1:7652"}).ingesters().empty());
}

TEST_CASE(
    "K35: a block that is split by topic counts as delivered once all of its parts are "
    "acknowledged",
    "[forward]") {
  prng random(1);
  spool s;
  batcher from(random);
  outgoing out(s);
  from.begin(from.open("a", nullptr, false), 4, 0, {now, 0});
  from.add_lines("1\n2\n", 2, 0);
  const spooled_block whole = *s.find(put_one(s, from, from.open("b", nullptr, false), 0));
  out.add(1, {whole.number});
  CHECK(only_topic_of(whole) == nullptr);
  const auto job = s.begin_write({split_by_topic(whole, *whole.data).value(), {}});
  job->run();
  const std::vector<std::uint64_t> parts = s.end_write(*job).value();
  REQUIRE(parts.size() == 2);
  CHECK(s.find(whole.number) == nullptr);
  const auto records_of = [](const spooled_block& block) {
    std::string all;
    decode_block(*block.data).value().for_each([&all](const record_view& r) {
      all.append(format(r.id)).append(r.topic).append(r.text);
    });
    return all;
  };
  CHECK(records_of(*s.find(parts[0])) + records_of(*s.find(parts[1])) == records_of(whole));
  CHECK(*only_topic_of(*s.find(parts[1])) == "b");
  out.add_instead(parts[0], whole.number);
  out.add_beside(parts[1], parts[0]);
  out.acknowledged(parts[0]);
  CHECK(out.safe() == 0);
  out.acknowledged(parts[1]);
  CHECK(out.safe() == 1);
}
