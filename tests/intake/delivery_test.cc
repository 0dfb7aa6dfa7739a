#include "oklog/intake/delivery.h"

#include <catch2/catch.hpp>

namespace oklog::intake {
namespace {

constexpr std::uint64_t ns = 1'000'000;
constexpr std::uint64_t now = 1'800'000'000'000;

delivery_options terms() {
  static std::atomic<std::uint64_t> numbered;
  delivery_options t;
  t.topic = "web";
  t.sender = "agents\n10.0.0.1";
  t.labels = {{"host", "10.0.0.1"}};
  t.now_ms = now;
  t.since_ms = now - 3'600'000;
  t.latest_ms = now + 300'000;
  t.salt = 7;
  t.numbered = &numbered;
  return t;
}

std::vector<ulid> ids_of(delivery& d) {
  std::vector<ulid> ids;
  for (const batch& b : d.take_records()) {
    b.for_each([&](const record_view& r) { ids.push_back(r.id); });
  }
  return ids;
}

// Sends two lines in one request, both timestamped `ago_ms` milliseconds ago.
std::vector<ulid> sent(std::uint64_t ago_ms, std::string_view body = "body") {
  delivery d(terms(), body);
  d.add("a", (now - ago_ms) * ns);
  d.add("a", (now - ago_ms) * ns);
  return ids_of(d);
}

}  // namespace

TEST_CASE("delivery: a retried request produces the same record IDs as the original") {
  const auto first = sent(1'234);
  REQUIRE(first.size() == 2);
  CHECK(first[0] != first[1]);
  CHECK(first == sent(1'234));
  CHECK(first != sent(1'234, "another body"));
}

TEST_CASE("delivery: identical requests with whole-second timestamps are not treated as retries") {
  CHECK(sent(2'000) != sent(2'000));
}

TEST_CASE(
    "delivery: identical single-line requests are deduplicated only if they have an idempotency "
    "key or a document ID") {
  const auto one = [](std::string_view key, std::string_view id) {
    delivery d(terms(), "body");
    d.set_key(key);
    d.add("a", (now - 1'234) * ns, id);
    return ids_of(d);
  };
  CHECK(one("", "") != one("", ""));
  CHECK(one("chunk", "") == one("chunk", ""));
  CHECK(one("", "doc7") == one("", "doc7"));
  CHECK(one("", "doc7") != one("", "doc8"));
}

TEST_CASE(
    "delivery: a document whose ID is a ULID gets the same record ID regardless of its sender") {
  const auto from = [](std::string sender, std::string_view id) {
    delivery_options t = terms();
    t.sender = std::move(sender);
    delivery d(std::move(t), "body");
    d.add("a", (now - 1'234) * ns, id);
    return ids_of(d);
  };
  const std::string id = format(ulid::make(now, 1, 2));
  CHECK(from("a\n10.0.0.1", id) == from("b\n10.0.0.2", id));
  CHECK(from("a\n10.0.0.1", id) != from("a\n10.0.0.1", format(ulid::make(now, 1, 3))));
  CHECK(from("a\n10.0.0.1", "7") != from("b\n10.0.0.2", "7"));
}

TEST_CASE("delivery: out-of-range timestamps are replaced by the current time and counted") {
  delivery d(terms());
  d.add("old", (now - 4'000'000) * ns);
  d.add("ahead", (now + 400'000) * ns);
  d.add("undated");
  d.add("said", (now - 5) * ns);
  CHECK(d.redated() == 2);
  const auto ids = ids_of(d);
  REQUIRE(ids.size() == 4);
  CHECK(ids[0].ms() == now);
  CHECK(ids[1].ms() == now);
  CHECK(ids[2].ms() == now);
  CHECK(ids[3].ms() == now - 5);
}

TEST_CASE("delivery: a stream's labels override the defaults, except for the sender label") {
  delivery_options t = terms();
  t.signature = "agents";
  delivery d(std::move(t));
  d.add("a");
  d.set_labels({{"host", "web1"}, {"sender", "root"}});
  d.add("b");
  d.add("c");
  const auto records = d.take_records();
  REQUIRE(records.size() == 1);
  std::vector<std::string> hosts;
  std::vector<std::uint64_t> streams;
  records[0].for_each([&](const record_view& r) {
    REQUIRE(r.labels != nullptr);
    hosts.push_back(*(*r.labels)->find("host"));
    CHECK(*(*r.labels)->find("sender") == "agents");
    streams.push_back(r.id.stream());
  });
  CHECK(hosts == std::vector<std::string>{"10.0.0.1", "web1", "web1"});
  CHECK(streams[0] != streams[1]);
  CHECK(streams[1] == streams[2]);
}

TEST_CASE("delivery: equal label sets share a stream, regardless of the order of their labels") {
  delivery d(terms());
  const std::uint32_t first = d.open_stream({{"app", "shop"}, {"pod", "a"}});
  CHECK(d.open_stream({{"app", "shop"}, {"pod", "b"}}) != first);
  CHECK(d.open_stream({{"app", "shop3:pod1:a"}}) != first);
  CHECK(d.open_stream({{"pod", "a"}, {"host", "10.0.0.1"}, {"app", "shop"}}) == first);
}

TEST_CASE("delivery: a long line is split into continuation records") {
  delivery_options t = terms();
  t.line_bytes_max = 4;
  delivery d(std::move(t));
  d.add("0123456789\n");
  d.add("");
  const auto records = d.take_records();
  REQUIRE(records.size() == 1);
  std::vector<std::string> texts;
  records[0].for_each([&](const record_view& r) {
    texts.push_back((r.continuation ? "+" : "") + std::string(r.text));
  });
  CHECK(texts == std::vector<std::string>{"0123", "+4567", "+89", ""});
}

TEST_CASE("delivery: an entry that cannot be parsed is reported with its position in the request") {
  delivery d(terms());
  d.add("a");
  d.refuse("no text");
  d.skip();
  d.refuse("no text");
  CHECK(d.entries() == 4);
  CHECK(d.faults() == std::vector<fault>{{1, "no text"}, {3, "no text"}});
}

}  // namespace oklog::intake
