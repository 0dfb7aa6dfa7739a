#include "oklog/intake/fluent.h"

#include <catch2/catch.hpp>

#include "intake/packed.h"

// This file needs its own namespace for its short names, because test files are compiled together.
namespace oklog::intake::fluent_tests {
namespace {

using packed::array;
using packed::bin;
using packed::event_time;
using packed::map;
using packed::seconds;
using packed::text;

constexpr std::uint64_t fluent_now = 1'800'000'000;  // seconds

struct fluent_record_seen {
  std::uint64_t ms = 0;
  std::string text;
  std::map<std::string, std::string> labels;
};

struct fluent_outcome {
  std::vector<fluent_record_seen> records;
  std::vector<fault> faults;
  std::vector<ulid> ids;
};

delivery new_delivery() {
  delivery_options t;
  t.topic = "web";
  t.sender = "\n10.0.0.1";
  t.now_ms = fluent_now * 1000;
  t.since_ms = t.now_ms - 3'600'000;
  t.latest_ms = t.now_ms + 300'000;
  return delivery(std::move(t));
}

fluent_outcome outcome_of(delivery d) {
  fluent_outcome out;
  out.faults = d.faults();
  for (const batch& b : d.take_records()) {
    b.for_each([&](const record_view& r) {
      fluent_record_seen seen{r.id.ms(), std::string(r.text), {}};
      const labels_ptr* labels = b.labels().find(r.topic, r.id.stream());
      if (labels != nullptr) {
        for (const label& l : (*labels)->all()) seen.labels[l.name] = l.value;
      }
      out.records.push_back(std::move(seen));
      out.ids.push_back(r.id);
    });
  }
  return out;
}

fluent_outcome taken(std::string_view message) {
  delivery d = new_delivery();
  fluent_sender from;
  const auto m = read_fluent(message);
  INFO((m ? "" : m.error().what));
  REQUIRE(m);
  d.set_key(m->chunk);
  decode_fluent(*m, {}, from, d);
  return outcome_of(std::move(d));
}

std::vector<std::string> fluent_texts(std::string_view message) {
  std::vector<std::string> out;
  for (const fluent_record_seen& r : taken(message).records) out.push_back(r.text);
  return out;
}

std::string entry(std::string_view line, std::uint64_t ns = 5'000'000) {
  return array({event_time(fluent_now - 9, ns), map({text("log"), text(line)})});
}

using all_texts = std::vector<std::string>;

}  // namespace

TEST_CASE("fluent: a message from Docker gets its container and output stream as labels") {
  const auto all = taken(array({text("9a1b"), seconds(fluent_now - 7),
                                map({text("container_id"), text("9a1bff"), text("container_name"),
                                     text("/web"), text("source"), text("stderr"), text("log"),
                                     text(" GET /tea 200 "), text("team"), text("shop")}),
                                map({})}));
  REQUIRE(all.records.size() == 1);
  CHECK(all.records[0].text == " GET /tea 200 ");
  CHECK(all.records[0].ms == (fluent_now - 7) * 1000);
  CHECK(all.records[0].labels == std::map<std::string, std::string>{{"container", "web"},
                                                                    {"container_id", "9a1bff"},
                                                                    {"stream", "stderr"},
                                                                    {"tag", "9a1b"},
                                                                    {"team", "shop"}});
}

TEST_CASE("fluent: entries are accepted as an array, a string or binary data") {
  const std::string old_shape = entry("a");
  const std::string new_shape =
      array({array({event_time(fluent_now, 0), map({})}), map({text("message"), text("b")})});
  const std::string both = old_shape + new_shape;
  CHECK(fluent_texts(array({text("t"), array({old_shape, new_shape})})) == all_texts{"a", "b"});
  CHECK(fluent_texts(array({text("t"), text(both), map({text("size"), "\x02"})})) ==
        all_texts{"a", "b"});
  CHECK(fluent_texts(array({text("t"), bin(both), "\xc0"})) == all_texts{"a", "b"});
  CHECK(fluent_texts("\xc0").empty());  // This is a heartbeat.
  CHECK(fluent_texts(array({text("t"), array({})})).empty());
}

TEST_CASE("fluent: timestamps are parsed in every encoding") {
  using row = std::pair<std::string, std::uint64_t>;
  const std::uint64_t then = fluent_now - 100;
  for (const auto& [time, ms] : {
           row{event_time(then, 123'456'789), then * 1000 + 123},
           {"\xc7\x08" + event_time(then, 5'000'000).substr(1), then * 1000 + 5},
           {seconds(then), then * 1000},
           {"\xcf" + packed::number(then * 1000 + 7, 8), then * 1000 + 7},
           {text(std::to_string(then)), then * 1000},
           {std::string(1, '\0'), fluent_now * 1000},
           {"\xc0", fluent_now * 1000},
           {text("yesterday"), fluent_now * 1000},
       }) {
    const std::string one = array({time, map({text("log"), text("x")})});
    const auto all = taken(array({text("t"), array({one})}));
    REQUIRE(all.records.size() == 1);
    CHECK(all.records[0].ms == ms);
  }
}

TEST_CASE("fluent: a record's other fields are appended to its text") {
  const auto line = [](std::initializer_list<std::string> members) {
    return fluent_texts(array({text("t"), array({array({seconds(fluent_now), map(members)})})}));
  };
  CHECK(line({text("log"), text("paid\n"), text("status"), "\xcd\x01\xf6"}) ==
        all_texts{"paid status=502"});
  CHECK(line({text("message"), text("hi"), text("user"), map({text("id"), "\x07"}), text("tags"),
              array({text("a")})}) == all_texts{"hi user.id=7 tags=\"[\\\"a\\\"]\""});
  CHECK(line({text("log"), text(""), text("a"), "\xc3"}) == all_texts{"a=true"});
  CHECK(line({text("log"), text(R"({"id":7})"), text("a"), text("b")}) ==
        all_texts{R"(a=b {"id":7})"});
  // These records have no text field, so they are stored as JSON.
  CHECK(line({text("log"), "\x07", text("a"), text("b")}) == all_texts{R"({"log":7,"a":"b"})"});
  CHECK(line({text("from"), text("userA"), text("to"), text("userB")}) ==
        all_texts{R"({"from":"userA","to":"userB"})"});
  CHECK(line({}) == all_texts{"{}"});
  CHECK(line({text("log"), text("x"), text("log"), text("y")}) == all_texts{"x log=y"});
}

TEST_CASE("fluent: Kubernetes pod metadata becomes labels") {
  const std::string pod =
      map({text("pod_name"), text("web-1"), text("namespace_name"), text("shop"), text("labels"),
           map({text("app.kubernetes.io/name"), text("web"), text("pod"), text("forged")}),
           text("annotations"), map({text("a"), text("b")}), text("container_name"), text("nginx"),
           text("host"), text("node7")});
  const auto all =
      taken(array({text("kube.x"),
                   array({array({event_time(fluent_now, 1),
                                 map({text("log"), text("ok"), text("kubernetes"), pod,
                                      text("stream"), text("stdout"), text("_p"), text("F"),
                                      text("time"), text("2027-01-15T08:00:00.000000001Z")})})})}));
  REQUIRE(all.records.size() == 1);
  CHECK(all.records[0].text == "ok");
  CHECK(all.records[0].labels ==
        std::map<std::string, std::string>{{"app.kubernetes.io_name", "web"},
                                           {"container", "nginx"},
                                           {"namespace", "shop"},
                                           {"node", "node7"},
                                           {"pod", "web-1"},
                                           {"stream", "stdout"},
                                           {"tag", "kube.x"}});
}

TEST_CASE(
    "fluent: invalid entries are reported with their position, and valid entries are accepted") {
  const auto all =
      taken(array({text("t"), array({entry("a"), "\x07", array({seconds(1)}),
                                     array({seconds(1), text("no map")}), entry("b")})}));
  REQUIRE(all.records.size() == 2);
  REQUIRE(all.faults.size() == 3);
  CHECK(all.faults[0].entry == 1);
  CHECK(all.faults[2].entry == 3);
  const auto torn = taken(array({text("t"), text(entry("a") + entry("b").substr(0, 9))}));
  CHECK(torn.records.size() == 1);
  CHECK(torn.faults.size() == 1);
}

TEST_CASE("fluent: an invalid message is rejected") {
  for (const std::string& bytes :
       {std::string("\x07"), text("GET / HTTP/1.1"), map({}), array({text("tag")}),
        array({"\x01", "\x02", map({})}), array({text("t"), seconds(1)})}) {
    const auto m = read_fluent(bytes);
    REQUIRE_FALSE(m);
    CHECK(m.error().code == errc::invalid);
  }
}

TEST_CASE("fluent: metrics are rejected, and Fluent Bit's group markers are not stored as lines") {
  const auto metrics = taken(array({text("t"), bin("\x81"), map({text("fluent_signal"), "\x01"})}));
  CHECK(metrics.records.empty());
  CHECK(metrics.faults.size() == 1);
  const std::string group = array({array({event_time(0xffffffff, 0), map({})}), map({})});
  CHECK(fluent_texts(array({text("t"), array({group, entry("a")})})) == all_texts{"a"});
}

TEST_CASE(
    "fluent: a resent chunk produces the same record IDs, and a different chunk produces different "
    "ones") {
  const auto ids = [](std::string_view chunk) {
    return taken(array({text("t"), array({entry("a"), entry("a")}),
                        map({text("chunk"), text(chunk)})}))
        .ids;
  };
  CHECK(ids("p8n9gmxTQVC8/nh2wlKKeQ==") == ids("p8n9gmxTQVC8/nh2wlKKeQ=="));
  CHECK(ids("one") != ids("two"));
}

TEST_CASE("fluent: the parts of lines that Docker has split are joined, even if interleaved") {
  delivery d = new_delivery();
  fluent_sender from;
  const fluent_parts& parts = from.parts;
  const auto add = [&](std::string_view line, std::string_view id, bool last) {
    const std::string message =
        array({text("t"), seconds(fluent_now),
               map({text("log"), text(line), text("partial_message"), text("true"),
                    text("partial_id"), text(id), text("partial_ordinal"), text("1"),
                    text("partial_last"), text(last ? "true" : "false")})});
    decode_fluent(*read_fluent(message), {}, from, d);
  };
  add("a1 ", "a", false);
  add("b1 ", "b", false);
  add("a2 ", "a", false);
  add("a3", "a", true);
  CHECK_FALSE(parts.empty());
  add("b2", "b", true);
  CHECK(parts.empty());
  const auto all = outcome_of(std::move(d));
  REQUIRE(all.records.size() == 2);
  CHECK(all.records[0].text == "a1 a2 a3");
  CHECK(all.records[1].text == "b1 b2");
}

TEST_CASE(
    "fluent: a timestamp in whole seconds takes its milliseconds from the arrival time, so lines "
    "stay in order") {
  whole_seconds clock;
  const std::uint64_t second = fluent_now * 1'000'000'000;
  const auto at = [&](std::int64_t ms) {
    return from_unix_ms(static_cast<std::int64_t>(fluent_now) * 1000 + ms);
  };
  const std::uint64_t ms = 1'000'000;
  CHECK(clock.refine(second, at(200)) == second + 200 * ms);
  CHECK(clock.refine(second, at(100)) == second + 200 * ms);  // The clock went back.
  CHECK(clock.refine(second, at(950)) == second + 950 * ms);
  CHECK(clock.refine(second, at(1'010)) == second + 950 * ms);  // Slightly delayed.
  CHECK(clock.refine(second + 5 * ms, at(960)) == second + 5 * ms);
  CHECK(clock.refine(second + 1000 * ms, at(1'020)) == second + 1'020 * ms);
  CHECK(clock.refine(second, at(60'000)) == second);  // This line was delayed for long.
  CHECK(clock.refine(0, at(0)) == 0);
}

TEST_CASE("fluent: delayed stdout and stderr lines from the same second stay in order") {
  whole_seconds clock;
  const std::uint64_t second = fluent_now * 1'000'000'000;
  const auto ms_of = [&](std::int64_t arrival, std::string_view stream) {
    const wall_time now = from_unix_ms(static_cast<std::int64_t>(fluent_now) * 1000 + arrival);
    return (clock.keep_in_order(clock.refine(second, now), stream) - second) / 1'000'000;
  };
  CHECK(ms_of(997, "stdout") == 997);
  CHECK(ms_of(1'010, "stdout") == 997);
  CHECK(ms_of(1'011, "stderr") == 998);
  CHECK(ms_of(1'012, "stdout") == 999);
  CHECK(ms_of(1'013, "stderr") == 999);  // The line stays within its own second.
  CHECK(ms_of(60'000, "stdout") == 999);
  whole_seconds late;
  for (const char* stream : {"stdout", "stderr"}) {
    const wall_time now = from_unix_ms(static_cast<std::int64_t>(fluent_now + 60) * 1000);
    CHECK(late.keep_in_order(late.refine(second, now), stream) == second);
  }
  CHECK(clock.keep_in_order(second + 5, "stdout") == second + 5);
}

TEST_CASE(
    "fluent: the parts of a split line are stored separately if the rest is too late or there are "
    "too many parts") {
  fluent_parts parts;
  const boot_time begin{};
  const auto part = [](std::size_t bytes) {
    fluent_line l;
    l.text.assign(bytes, 'x');
    return l;
  };
  CHECK_FALSE(parts.add("a", part(3), false, begin));
  CHECK(parts.take_old(begin + fluent_parts::patience - duration(1)).empty());
  CHECK(parts.take_old(begin + fluent_parts::patience).size() == 1);
  CHECK(parts.empty());
  CHECK_FALSE(parts.add("a", part(fluent_parts::bytes_max - 1), false, begin));
  const auto whole = parts.add("a", part(2), false, begin);
  REQUIRE(whole);
  CHECK(whole->text.size() == fluent_parts::bytes_max + 1);
  for (std::size_t i = 0; i < fluent_parts::lines_max; ++i) {
    CHECK_FALSE(parts.add(std::to_string(i), part(1), false, begin));
  }
  CHECK(parts.add("one more", part(1), false, begin));
}

TEST_CASE(
    "fluent: a line with an ambiguous date is timestamped with its arrival time, and a counter is "
    "incremented") {
  const std::string message = array(
      {text("app"),
       array({array({text("03/04/2026 14:03"), map({text("log"), text("a")})}), entry("b")})});
  delivery d = new_delivery();
  fluent_sender from;
  decode_fluent(read_fluent(message).value(), {}, from, d);
  CHECK(d.unusable_dates() == 1);
  const auto taken = outcome_of(std::move(d));
  CHECK(taken.records.at(0).ms == fluent_now * 1000);
}

}  // namespace oklog::intake::fluent_tests
