// Tests retention by topic on running nodes. Rules are set over HTTP, and partitions expire.
#include "features/bucket/node/bucket_cluster.h"
#include "node/rights.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

// The disk retention is two days, and a reduction in retention takes effect after two minutes.
class keep_cluster : public bucket_cluster {
 public:
  static constexpr duration delay = 2min;
  struct reply {
    unsigned status = 0;
    std::string body;
    nlohmann::json json() const { return nlohmann::json::parse(body); }
  };

  explicit keep_cluster(std::size_t count, bool with_bucket = false) : bucket_cluster(count) {
    for (node::config& c : config) {
      c.st.keep_delay = delay;
      if (!with_bucket) c.st.bucket.client = {};
    }
  }

  reply ask(std::size_t i, http::method how, const std::string& target,
            http::header_list headers = {}, const std::string& body = "") {
    http::client_request what;
    what.method = how;
    what.url = "http://" + host(i).ip() + ":7650" + target;
    what.headers = std::move(headers);
    what.body = body;
    return world.run(asking(std::move(what)));
  }
  reply set(std::size_t i, const std::string& parameters) {
    return ask(i, http::method::put, "/-/keep?" + parameters);
  }
  // A store that starts after a day without lines distrusts its clock, and deletes nothing.
  void send_recent_lines() { send_hour(0, hour() - 10, 1); }
  bool has_hour(std::size_t i, std::uint64_t ago) {
    return hours_on_disk(i).contains(hour() - ago);
  }
  nlohmann::json list(std::size_t i) {
    world.run_for(1s);
    return ask(i, http::method::get, "/-/keep").json();
  }
  nlohmann::json topic(std::size_t i, const std::string& name) {
    const nlohmann::json all = list(i);
    for (const auto& t : all["topics"]) {
      if (t["topic"] == name) return t;
    }
    return {};
  }
  std::string warnings(std::size_t i) { return status(i)["attention"].dump(); }
  // Sends lines for the current hour that take about 50 kB on disk.
  void flood(const std::string& topic) {
    batch b;
    const std::uint32_t index = b.topic_index(topic);
    const auto now_ms = static_cast<std::uint64_t>(unix_ms(client_env().clock.now()));
    for (std::uint64_t i = 0; i < 3000; ++i) {
      b.add(ulid::make(now_ms, 9999, i), index, to_hex(xxh3_128(std::to_string(i))));
    }
    REQUIRE(send_records(0, b));
  }
  duration disk_time(std::size_t i, const std::string& name) {
    return 1s * topic(i, name)["in_force"]["disk_s"].get<std::int64_t>();
  }

 private:
  awaitable<reply> asking(http::client_request what) {
    http::client client(client_env());
    auto answer = co_await client.send(std::move(what));
    if (!answer) co_return reply{0, answer.error().what};
    auto body = co_await answer->read_all(1 << 24);
    co_return reply{answer->status(), body ? *body : body.error().what};
  }
};

TEST_CASE("keep: shorter retention deletes the topic's old lines on all stores after the delay",
          "[node]") {
  keep_cluster c(2);
  c.start_cluster();
  const std::uint64_t now = c.hour();
  c.send_hour(0, now - 30, 100, "line", "debug");
  c.send_hour(0, now - 29, 100, "line", "web");
  const auto dry = c.ask(1, http::method::get, "/-/keep/plan?topic=debug&disk=1d").json();
  CHECK(dry["saved"] == false);
  CHECK(dry["overdue_bytes"] == c.topic(0, "debug")["disk_bytes"]);
  CHECK(dry["overdue_bytes"] > 0);
  CHECK(c.topic(0, "debug")["rule"].is_null());

  REQUIRE(c.set(1, "topic=debug&disk=1d").json()["saved"] == true);
  CHECK(c.says(0,
               "in about 2m, disk retention for the topic debug will be shortened from 2d to 1d. "
               "To cancel this, run `oklog retention debug -remove`"));
  c.world.run_for(keep_cluster::delay - 5s);
  CHECK(c.hours_on_disk(0).size() == 2);
  CHECK(c.hours_on_disk(1).size() == 2);
  const std::set<std::uint64_t> web{now - 29};
  CHECK(c.soon([&] { return c.hours_on_disk(0) == web && c.hours_on_disk(1) == web; }));
  CHECK_FALSE(c.says(0, "debug"));
  CHECK(c.topic(1, "debug")["disk_bytes"] == 0);
}

TEST_CASE("keep: the command shown in the status cancels a reduction in retention", "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100, "line", "debug");
  REQUIRE(c.set(0, "topic=debug&disk=1h").status == 200);
  CHECK(c.topic(0, "debug")["undo"] == "oklog keep debug -remove");
  c.world.run_for(1min);
  REQUIRE(c.ask(0, http::method::del, "/-/keep?topic=debug").status == 200);
  CHECK_FALSE(c.says(0, "debug"));
  c.world.run_for(4min);
  CHECK(c.hours_on_disk(0).size() == 1);
  CHECK(c.ask(0, http::method::del, "/-/keep?topic=debug").status == 404);
}

TEST_CASE(
    "B10: the status shows a warning throughout both one-day delays before a retention rule "
    "deletes objects",
    "[node]") {
  keep_cluster c(1, true);
  c.start_cluster();
  REQUIRE(c.set(0, "topic=audit&disk=2d&bucket=2y").status == 200);
  c.send_recent_lines();
  c.send_hour(0, c.hour() - 200, 10, "line", "audit");
  REQUIRE(c.soon([&] { return !c.has_hour(0, 200); }));
  CHECK(c.set(0, "topic=other&disk=2d").json()["shortened_objects"] == 0);
  CHECK(c.warnings(0) == "[]");
  // Unlike the command, the HTTP route treats an omitted bucket retention as none.
  CHECK(c.set(0, "topic=audit&disk=3d").json()["shortened_objects"] == 1);
  const auto undo = Catch::Contains("run `oklog retention audit -disk 3d -bucket 2y`");
  c.world.run_for(1s);
  CHECK_THAT(c.warnings(0),
             Catch::Contains("older objects in the bucket will be permanently deleted") && undo);
  REQUIRE(c.soon([&] { return c.says(0, "and 1 object will be permanently deleted"); }, 15min));
  CHECK_THAT(c.warnings(0), undo);
  REQUIRE(c.set(0, "topic=audit&disk=3d&bucket=2y").status == 200);
  CHECK(c.soon([&] { return c.warnings(0) == "[]"; }));
  CHECK(c.get(0, "/store/query?from=300h&topic=audit&count=1") == "10\n");
}

TEST_CASE("B10: the warning about a removed rule names its topic before its objects are listed",
          "[node]") {
  keep_cluster c(1, true);
  c.start_cluster();
  REQUIRE(c.set(0, "topic=audit&disk=2d&bucket=2y").status == 200);
  c.skip(12h);
  c.send_hour(0, c.hour() - 5, 10, "line", "audit");
  REQUIRE(c.soon([&] { return !c.keys("hours/").empty(); }));
  REQUIRE(c.ask(0, http::method::del, "/-/keep?topic=audit").status == 200);
  REQUIRE(c.soon([&] { return c.says(0, "and 0 objects will be permanently deleted"); }, 15min));
  CHECK_THAT(c.warnings(0), Catch::Contains("run `oklog retention audit -disk 2d -bucket 2y`"));
}

TEST_CASE(
    "K34: when a flood of lines reaches the size limit, a small topic with its own retention rule "
    "is not deleted",
    "[node]") {
  keep_cluster c(GENERATE(1U, 2U));
  const std::size_t last = c.config.size() - 1;
  c.config[0].st.log.retention.retain_bytes = 30'000;
  c.start_cluster();
  const bool ruled = GENERATE(false, true);
  if (ruled) REQUIRE(c.set(0, "topic=audit&disk=90d").status == 200);
  c.world.run_for(2s);
  if (ruled) c.send_hour(0, c.hour() - 700, 3, "granted", "audit");
  for (const std::uint64_t ago : {40U, 5U}) c.send_hour(0, c.hour() - ago, 3);
  CHECK(c.metric(0, "oklog_store_size_reach_seconds") == "-1");
  c.flood("app");
  REQUIRE(c.soon([&] { return !c.has_hour(0, 5); }));
  const auto is_told = [&] {
    c.world.run_for(10s);
    CHECK_THAT(c.warnings(0),
               Catch::Contains("back only to 2025-12-31T20:00:00Z (4h instead of 2d)") &&
                   Catch::Contains("the topic app has grown") && Catch::Contains("web1 (100 %)"));
    CHECK(std::stod(c.metric(0, "oklog_store_size_reach_seconds")) == Approx(4 * 3600).margin(600));
    CHECK(c.metric(0, "oklog_store_size_alarm") == "1");
    CHECK_THAT(c.get(last, "/loki/api/v1/query_range?since=30h&query=%7Btopic%3D%22web%22%7D"),
               Catch::Contains("deleted early") && !Catch::Contains("retention period"));
  };
  is_told();
  if (ruled) CHECK(c.get(last, "/store/query?from=1000h&topic=audit&count=1") == "3\n");
  c.kill(0);
  REQUIRE(c.start(0));
  is_told();
}

TEST_CASE("K34: the status warns for a day after the size limit overrides a retention rule",
          "[node]") {
  keep_cluster c(1);
  c.config[0].st.log.retention.retain_bytes = 30'000;
  c.start_cluster();
  REQUIRE(c.set(0, "topic=app&disk=90d").status == 200);
  c.send_hour(0, c.hour() - 700, 3, "line", "app");
  c.flood("app");
  REQUIRE(c.soon([&] { return !c.has_hour(0, 700); }));
  CHECK_THAT(
      c.warnings(0),
      Catch::Contains("is deleting lines of the topic app earlier than its retention rule") &&
          Catch::Contains("(29d instead of 90d)"));
  c.skip(25h);
  CHECK(c.warnings(0) == "[]");
  CHECK(c.says(0, "(30d instead of 90d)"));
}

TEST_CASE(
    "keep: the warning about a full disk names the topic and host that grew, and suggests an erase "
    "command",
    "[node]") {
  keep_cluster c(1);
  c.config[0].disk_reserve = 100 << 10;
  const bool queued = GENERATE(false, true);
  if (queued) c.config[0].in.log.flush_age = 1h;
  c.start_cluster();
  c.send_hour(0, c.hour(), 3);
  c.flood("app");
  c.world.run_for(10s);  // By now the flood is in the store, unless `queued` keeps it in the queue.
  CHECK_FALSE(c.says(0, "app"));
  // Erasing the flood would free enough disk space.
  c.host(0).disk().set_capacity(c.host(0).disk().used() + c.config[0].disk_reserve - 1000);
  c.world.run_for(3s);
  CHECK_THAT(c.warnings(0),
             Catch::Contains("sent by web1 (100 %)") && !Catch::Contains("topic web") &&
                 !Catch::Contains("other files") &&
                 Catch::Contains("`oklog erase -topic app -from 2026-01-01T00:00:00Z`"));
  c.host(0).disk().set_capacity(std::uint64_t{1} << 40);
  c.world.run_for(3s);
  CHECK_FALSE(c.says(0, "app"));
}

TEST_CASE(
    "keep: the status also suggests an erase command if writes fail before free space falls to the "
    "disk reserve",
    "[node]") {
  keep_cluster c(1);
  c.config[0].disk_reserve = 1;
  c.start_cluster();
  c.flood("app");
  c.world.run_for(2s);
  c.host(0).disk().set_capacity(c.host(0).disk().used() + 100);
  (void)c.send_records(0, c.lines_of_hour(c.hour(), 1000));
  CHECK_THAT(c.warnings(0), Catch::Contains("`oklog erase -topic app -from"));
}

TEST_CASE(
    "B10: neither a restart nor a clock jump makes a shorter retention period take effect early",
    "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  REQUIRE(c.set(0, "topic=debug&disk=1d").status == 200);
  c.world.run_for(1min);
  REQUIRE(c.stop(0) == 0);
  c.host(0).step_wall_clock(30min);
  REQUIRE(c.start(0));
  c.world.run_for(45s);
  CHECK(c.disk_time(0, "debug") == 48h);
  c.world.run_for(20s);
  CHECK(c.disk_time(0, "debug") == 24h);
  c.kill(0);
  REQUIRE(c.start(0));
  CHECK(c.disk_time(0, "debug") == 24h);  // A restart does not start the delay again.
}

TEST_CASE(
    "R8: a store whose clock is a year ahead does not discard new lines as expired just after "
    "other nodes join",
    "[node]") {
  keep_cluster c(3);
  c.host(0).step_wall_clock(24h * 365);
  REQUIRE(c.start(0));
  c.world.run_for(70s);  // The store trusts its clock during a retention pass.
  REQUIRE(c.start(1));
  REQUIRE(c.start(2));
  REQUIRE(c.all_see(3));
  c.world.run_for(5s);
  REQUIRE(c.set(1, "topic=audit&disk=90d").status == 200);
  c.world.run_for(2s);
  for (std::size_t i = 0; i < 12; ++i) c.send_hour(1 + i % 2, c.hour() - 1, 10);
  CHECK_FALSE(c.logged(0, "older than their topic's retention period"));
  CHECK(c.get(1, "/store/query?from=3h&count=1") == "120\n");
}

TEST_CASE(
    "keep: a node loads the retention rules before deleting anything, even if its local record of "
    "them is damaged",
    "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100, "line", "audit");
  c.send_hour(0, c.hour() - 29, 100, "line", "web");
  c.send_recent_lines();
  REQUIRE(c.set(0, "topic=audit&disk=90d").status == 200);
  CHECK(c.get(0, "/loki/api/v1/drilldown-limits").find(R"("90d")") != std::string::npos);
  REQUIRE(c.stop(0) == 0);
  const bool damaged = GENERATE(false, true);
  if (damaged) c.host(0).disk().plant_file(c.config[0].st.log.path + "/keep.json", "{");
  c.config[0].st.log.retention.retain = 24h;
  REQUIRE(c.start(0));
  c.world.run_for(3min);
  CHECK(c.has_hour(0, 30));
  CHECK_FALSE(c.has_hour(0, 29));
  CHECK(c.logged(0, "cannot read which retention rules") == damaged);
}

TEST_CASE("keep: without its documents, a node expires lines only by the rules in keep.json",
          "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100, "line", "audit");
  c.send_hour(0, c.hour() - 29, 100, "line", "web");
  c.send_recent_lines();
  REQUIRE(c.set(0, "topic=audit&disk=90d").status == 200);
  REQUIRE(c.stop(0) == 0);
  sim::disk& disk = c.host(0).disk();
  const std::string dir = c.config[0].st.log.path;
  disk.bit_flip(dir + "/documents.json", 3);
  const bool rules_lost = GENERATE(false, true);
  // "90d" is saved as 7776000000 ms.
  if (rules_lost)
    disk.bit_flip(dir + "/keep.json", disk.contents(dir + "/keep.json")->find("7776"));
  c.config[0].st.log.retention.retain = 24h;
  for (int start = 0; start < 2; ++start) {
    if (start > 0) REQUIRE(c.stop(0) == 0);
    REQUIRE(c.start(0));
    REQUIRE(c.set(0, "topic=other&disk=" + std::to_string(10 + start) + "d").status == 200);
    c.world.run_for(5min);
    CHECK_THAT(c.warnings(0), Catch::Contains("documents.json was damaged"));
    CHECK(c.says(0, "no lines expire on this node") == rules_lost);
    CHECK(c.has_hour(0, 30));
    CHECK(c.has_hour(0, 29) == rules_lost);
  }
  REQUIRE(c.set(0, "topic=audit&disk=90d").status == 200);
  REQUIRE(disk.remove(dir + "/documents.json.damaged"));
  c.world.run_for(5min);
  CHECK(c.warnings(0) == "[]");
  CHECK(c.has_hour(0, 30));
  CHECK_FALSE(c.has_hour(0, 29));
}

TEST_CASE("keep: missing documents are treated as damaged, even if keep.json is lost too",
          "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100, "line", "audit");
  c.send_recent_lines();
  REQUIRE(c.set(0, "topic=audit&disk=90d").status == 200);
  c.world.run_for(10s);
  REQUIRE(c.stop(0) == 0);
  const std::string dir = c.config[0].st.log.path;
  REQUIRE(c.host(0).disk().remove(dir + "/documents.json"));
  const std::string ledger = GENERATE("intact", "damaged", "missing");
  if (ledger == "damaged") c.host(0).disk().plant_file(dir + "/keep.json", "{");
  if (ledger == "missing") REQUIRE(c.host(0).disk().remove(dir + "/keep.json"));
  c.config[0].st.log.retention.retain = 24h;
  for (int start = 0; start < 2; ++start) {
    if (start > 0) REQUIRE(c.stop(0) == 0);
    REQUIRE(c.start(0));
    c.world.run_for(3min);
    CHECK_THAT(c.warnings(0), Catch::Contains("documents.json was damaged"));
    CHECK(c.has_hour(0, 30));
  }
}

TEST_CASE("keep: rules that only keep.json has are recreated once the loss is accepted", "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100, "line", "audit");
  c.send_recent_lines();
  REQUIRE(c.set(0, "topic=audit&disk=90d").status == 200);
  REQUIRE(c.stop(0) == 0);
  const std::string dir = c.config[0].st.log.path;
  c.host(0).disk().plant_file(dir + "/documents.json", "{");
  c.config[0].st.log.retention.retain = 24h;
  REQUIRE(c.start(0));
  REQUIRE(c.host(0).disk().remove(dir + "/documents.json.damaged"));
  c.world.run_for(20s);
  REQUIRE(c.stop(0) == 0);
  c.host(0).disk().plant_file(dir + "/keep.json", "{");
  REQUIRE(c.start(0));
  c.world.run_for(3min);
  CHECK(c.warnings(0) == "[]");
  CHECK(c.has_hour(0, 30));
  CHECK(c.ask(0, http::method::del, "/-/keep?topic=audit").status == 200);
}

TEST_CASE("keep: the size limit applies while the retention rules are lost", "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100);
  c.send_recent_lines();
  REQUIRE(c.stop(0) == 0);
  c.host(0).disk().plant_file(c.config[0].st.log.path + "/documents.json", "");
  c.config[0].st.log.retention.retain_bytes = 1;
  REQUIRE(c.start(0));
  CHECK(c.soon([&] { return !c.has_hour(0, 30); }));
  CHECK(c.says(0, "no lines expire on this node"));
}

TEST_CASE("keep: a node that was down does not delete lines based on outdated rules", "[node]") {
  keep_cluster c(2);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100, "line", "debug");
  c.send_recent_lines();
  REQUIRE(c.set(0, "topic=debug&disk=1d").status == 200);
  c.world.run_for(100s);
  REQUIRE(c.stop(1) == 0);
  REQUIRE(c.ask(0, http::method::del, "/-/keep?topic=debug").status == 200);
  c.cut({0}, {1});
  REQUIRE(c.start(1));
  c.world.run_for(65s);
  CHECK(c.says(1, "until it has contacted the other nodes"));
  CHECK(c.disk_time(1, "debug") == 48h);
  SECTION("the restarted node can reach the other nodes") {
    c.world.net().heal();
    CHECK(c.soon([&] { return !c.says(1, "oklog retention"); }, 50s));
    c.world.run_for(2min);
    CHECK(c.has_hour(1, 30));
  }
  SECTION("the restarted node stops waiting for the other nodes after the delay") {
    CHECK(c.soon([&] { return c.disk_time(1, "debug") == 24h; }, 2min));
  }
}

TEST_CASE(
    "keep: a node that cannot reach its peers waits for the safety delay before it deletes any "
    "lines",
    "[node]") {
  keep_cluster c(2);
  REQUIRE(c.start(0));
  c.send_hour(0, c.hour() - 30, 100);
  c.send_recent_lines();
  REQUIRE(c.stop(0) == 0);
  c.config[0].st.log.retention.retain = 24h;
  c.config[0].gossip.peers.push_back({"n1", 7659, env::lookup_kind::system});
  REQUIRE(c.start(0));
  c.world.run_for(keep_cluster::delay - 30s);
  CHECK(c.has_hour(0, 30));
  CHECK(c.soon([&] { return !c.has_hour(0, 30); }, 1min));
}

TEST_CASE(
    "keep: a new store applies existing retention rules without waiting for their delays again",
    "[node]") {
  keep_cluster c(2);
  c.config[0].st.replication_factor = c.config[1].st.replication_factor = 1;
  REQUIRE(c.start(0));
  c.world.run_for(10s);
  REQUIRE(c.set(0, "topic=debug&disk=1d").status == 200);
  c.world.run_for(keep_cluster::delay + 5s);
  REQUIRE(c.start(1));
  c.world.run_for(15s);
  CHECK(c.disk_time(1, "debug") == 24h);
}

TEST_CASE(
    "K30: retention rules take effect only after all nodes are upgraded, and the outdated nodes "
    "are named",
    "[node]") {
  keep_cluster c(2);
  c.config[1].reads = cluster::all_formats & ~(cluster::classes_format | cluster::bucket_format);
  c.start_cluster();
  c.send_hour(0, c.hour() - 30, 100, "line", "debug");
  c.send_recent_lines();
  const auto plan = c.set(0, "topic=debug&disk=1d").json();
  CHECK(plan["saved"] == true);
  CHECK(plan["notes"][0]["code"] == "keep_waits_for_upgrade");
  c.world.run_for(keep_cluster::delay + 90s);
  const std::string old = c.id(1);
  CHECK(c.list(0)["in_force"] == false);
  CHECK(c.list(0)["waits_for"][0].get<std::string>().starts_with(old));
  CHECK(c.says(0, "take effect once you upgrade these nodes: " + old));
  REQUIRE(c.stop(1) == 0);
  c.world.run_for(10s);
  CHECK(c.list(0)["in_force"] == false);  // The stopped node still blocks the rules.
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  CHECK(c.soon(
      [&] {
        return c.says(0, "disk retention for the topic debug will be shortened from 2d to 1d");
      },
      1min));
  CHECK(c.has_hour(0, 30));
  CHECK(c.soon([&] { return !c.has_hour(0, 30) && !c.has_hour(1, 30); }));
}

TEST_CASE(
    "keep: retention rules saved through /documents get the usual checks, even on a node without a "
    "store",
    "[node]") {
  keep_cluster c(2);
  c.config[0].st.replication_factor = 1;
  c.config[1].store = false;
  c.start_cluster();
  const auto put = [&c](const std::string& target, const std::string& text) {
    return c.ask(1, http::method::put, "/documents/" + target, {{"If-None-Match", "*"}}, text);
  };
  REQUIRE(put("alert/odd", R"({"question":"topic=debug","new":"2d"})").status == 200);
  const std::string debug = R"({"topic":"debug","disk":"1d"})";
  CHECK_THAT(put("keep/debug", debug).body,
             Catch::Contains("the alert odd needs the lines of the last 2d"));
  const auto objected = c.set(1, "topic=debug&disk=1d");
  CHECK(objected.status == 409);
  CHECK(objected.json()["objections"][0]["values"]["name"] == "odd");
  CHECK(put("keep/other", debug).status == 400);
  CHECK(put("keep/web", R"({"topic":"web","disk":"1d","bucket":"1y"})").status == 400);
  CHECK(put("keep/oklog-audit?anyway=1", R"({"topic":"oklog-audit","disk":"29d"})").status == 400);
  CHECK(c.list(1)["topics"].empty());

  CHECK(put("keep/debug?anyway=1", debug).status == 200);
  CHECK(c.topic(1, "debug")["pending"][0]["to_s"] == 86'400);
  const auto audit = put("keep/oklog-audit", R"({"topic":"oklog-audit","disk":"30d"})").json();
  const auto deleted = c.ask(1, http::method::del, "/documents/keep/oklog-audit",
                             {{"If-Match", audit["version"].get<std::string>()}});
  CHECK_THAT(deleted.body, Catch::Contains("at least 30 days"));
}

TEST_CASE("keep: an agent that still has older lines to deliver blocks a shorter retention rule",
          "[node]") {
  keep_cluster c(1);
  c.start_cluster();
  const std::int64_t now = unix_ms(c.client_env().clock.now());
  session_peer agent(c.world, c.client_env(), {c.host(0).ip(), 7652});
  REQUIRE(agent.say(std::string(greet_with_blocks) +
                    "HELD agent=a host=laptop at=" + std::to_string(now) +
                    " until=" + std::to_string(now - 107'000'000) + " lines=12 topics=debug\n"));
  c.world.run_for(1s);
  CHECK_THAT(
      c.set(0, "topic=debug&disk=1d").body,
      Catch::Contains("the agent on laptop has not yet delivered the lines of the last 30h"));
  CHECK(c.set(0, "topic=web&disk=1d").status == 200);
  CHECK(c.set(0, "topic=debug&disk=1d&anyway=1").status == 200);
}

TEST_CASE(
    "keep: only admins can change retention rules, and other users see only the rules for their "
    "own topics",
    "[node]") {
  keep_cluster c(1);
  c.config[0].access.file = "access";
  c.host(0).disk().plant_file("access", by_token("ops admin *", 1) + by_token("ann read *", 2) +
                                            by_token("guest read web", 3));
  REQUIRE(c.start(0));
  const auto put = [&c](const std::string& topic, std::uint8_t who) {
    return c.ask(0, http::method::put, "/-/keep?disk=90d&topic=" + topic, bearer(who)).status;
  };
  const auto topics = [&c](std::uint8_t who) {
    const auto all = c.ask(0, http::method::get, "/-/keep", bearer(who)).json();
    std::string names;
    for (const auto& t : all["topics"]) names += t["topic"].get<std::string>() + " ";
    return names;
  };
  CHECK(put("web", 2) == 403);
  for (const char* topic : {"web", "pay", "oklog-audit"}) CHECK(put(topic, 1) == 200);
  CHECK(topics(1) == "oklog-audit pay web ");
  CHECK(topics(2) == "pay web ");
  CHECK(topics(3) == "web ");
  CHECK(c.ask(0, http::method::get, "/-/keep/plan?topic=web&disk=1d", bearer(2)).status == 200);
  CHECK(c.ask(0, http::method::get, "/-/keep/plan?topic=web&disk=1d", bearer(3)).status == 403);
  c.world.run_for(5s);
  const std::string audited =
      c.ask(0, http::method::get, "/store/query?topic=oklog-audit&q=pay&from=1h&to=now", bearer(1))
          .body;
  CHECK_THAT(audited, Catch::Contains("/-/keep?disk=90d&topic=pay") &&
                          Catch::Contains("keep pay: version 1.") && Catch::Contains("ops"));
}

TEST_CASE("B10: a topic is deleted from the bucket only after the one-day delay", "[node]") {
  keep_cluster c(1, true);
  c.start_cluster();
  c.send_hour(0, c.hour() - 40, 100, "line", "debug");
  c.send_hour(0, c.hour() - 39, 100, "line", "web");
  REQUIRE(c.soon([&] { return c.topic(0, "debug")["bucket_bytes"] > 0; }));
  CHECK(c.topic(0, "debug")["bucket_since"] == "2025-12-30T08:00:00Z");
  REQUIRE(c.soon([&] { return c.keys("hours/").size() == 2; }));
  const auto plan = c.set(0, "topic=debug&disk=1d").json();
  CHECK(plan["notes"][0]["code"] == "keep_leaves_bucket");
  CHECK(plan["bucket_delay_s"] == 24 * 30);
  c.world.run_for(24 * bucket_cluster::hold - 10s);
  CHECK(c.says(0, "run `oklog retention debug -disk 1d -bucket 1y`"));
  CHECK(c.keys("hours/").size() == 2);
  CHECK(c.soon([&] { return c.keys("hours/").size() == 1; }, 30min));
  CHECK(c.topic(0, "web")["bucket_bytes"] > 0);
}

}  // namespace
}  // namespace oklog::node_test
