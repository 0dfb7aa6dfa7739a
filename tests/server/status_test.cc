// What a node says of itself.
#include "server/status.h"
#include "node/some_nodes.h"
#include "node/whole_nodes.h"
#include "oklog/base/json.h"
#include "server/attention.h"

namespace oklog::node_test {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

json status_of(whole_nodes& c, std::size_t i) {
  return parse_json(c.get(i, "/-/status"));
}

std::vector<std::string> warnings_in(const api::node_status& s) {
  std::vector<std::string> texts;
  for (const api::notice& n : node::attention_of(s)) texts.push_back(n.text);
  return texts;
}

cluster::member store_member(unsigned n, cluster::state s, std::uint8_t factor) {
  cluster::member m;
  m.id = ulid{1, n};
  m.state = s;
  m.data.role = cluster::role::store;
  m.data.replication_factor = factor;
  return m;
}

std::size_t lines_logged(whole_nodes& c, std::size_t i, std::string_view text) {
  std::size_t n = 0;
  for (const auto& line : c.host(i).log()) n += line.text.find(text) != std::string::npos ? 1 : 0;
  return n;
}

}  // namespace

TEST_CASE("status: a cluster at rest says so, exactly", "[node]") {
  whole_nodes c(3);
  for (auto& config : c.config) {
    config.st.replication_factor = 2;
    config.in.log.flush_age = std::chrono::milliseconds(200);
    config.st.consume.target_age = std::chrono::milliseconds(200);
  }
  c.start_all();
  REQUIRE(c.all_see(3));
  REQUIRE(c.send(0, numbered(0, 500)));
  c.world.run_for(seconds(60));
  std::uint64_t records = 0;
  for (std::size_t i = 0; i < 3; ++i) {
    const auto s = status_of(c, i);
    INFO(s.dump(2));
    CHECK(s["node"] == c.id(i));
    CHECK(s["role"] == "ingeststore");
    CHECK(s["ready"] == true);
    CHECK(s["members"]["alive"] == 3);
    CHECK(s["members"]["missing"].empty());
    CHECK(s["disks"].size() == 2);
    CHECK(s["disks"][0]["total"] > 0);
    CHECK(s["ingest"]["segments"] == 0);
    CHECK(s["ingest"]["oldest"].is_null());
    CHECK(s["store"]["factor"] == 2);
    CHECK(s["store"]["factor_in_force"] == 2);
    CHECK(s["store"]["stores_alive"] == 3);
    CHECK(s["store"]["consuming"] == true);
    CHECK(s["store"]["lone"] == false);
    CHECK(s["store"]["under_replicated"] == 0);
    CHECK(s["attention"].empty());
    CHECK(s["answers"]["coverage"] == "full");
    records += s["store"]["records"].get<std::uint64_t>();
    const bool holds = s["store"]["partitions"] > 0;
    CHECK(s["store"]["oldest"].is_null() == !holds);
  }
  CHECK(records == 1000);
}

TEST_CASE("status: one node says how all are, and how fast lines come in", "[node]") {
  whole_nodes c(3);
  c.start_all();
  REQUIRE(c.all_see(3));
  c.world.run_for(seconds(70));
  REQUIRE(c.send(1, numbered(0, 600)));
  c.world.run_for(seconds(5));
  const auto all = [&c] { return parse_json(c.get(0, "/-/status?nodes=1"))["nodes"]; };
  const auto before = all();
  INFO(before.dump(2));
  REQUIRE(before.size() == 3);
  for (const auto& n : before) {
    CHECK(n["state"] == "alive");
    CHECK(n["error"] == "");
    CHECK(n["status"]["node"] == n["name"]);
    const double rate = n["status"]["ingest"]["lines_a_second"];
    CHECK((n["name"] == c.id(1) ? rate > 9 && rate < 13 : rate == 0));
  }
  const std::string gone = c.id(2);
  c.kill(2);
  c.world.run_for(seconds(60));
  const auto after = all();
  INFO(after.dump(2));
  REQUIRE(after.size() == 3);
  for (const auto& n : after) {
    CHECK(n["status"].is_null() == (n["name"] == gone));
    CHECK(n["error"] == (n["name"] == gone ? "it is dead" : ""));
  }
}

TEST_CASE("status: a dead node is called by its name, unless another has it too", "[node]") {
  const bool shared = GENERATE(false, true);
  whole_nodes c(3);
  c.config[1].in.machine = shared ? "attic" : "cellar";
  c.config[2].in.machine = "attic";
  c.start_all();
  c.world.run_for(seconds(60));
  const std::string id = c.id(2);
  const std::string at = " at " + c.host(2).ip() + ":7650";
  c.kill(2);
  c.world.run_for(seconds(60));
  const auto status = status_of(c, 0);
  const std::string warnings = status["attention"].dump();
  CHECK_THAT(warnings, Catch::Contains("\"node " + (shared ? id : "attic") + at + " is down"));
  CHECK_THAT(warnings, Catch::Contains("`oklog forget -accept-loss " + id + "`"));
  CHECK_THAT(status["answers"].dump(), Catch::Contains("store " + id + " (attic)" + at));
}

TEST_CASE("status: what was received a moment ago waits for a store, too", "[node]") {
  whole_nodes c(1);
  c.config[0].st.replication_factor = 1;
  c.start_all();
  CHECK(status_of(c, 0)["ingest"]["segments"] == 0);
  REQUIRE(c.send(0, "a line\n"));
  const auto s = status_of(c, 0);
  CHECK(s["ingest"]["segments"] == 1);
  CHECK(s["ingest"]["bytes"] == 7);
  CHECK(s["ingest"]["oldest"].is_string());
  c.world.run_for(seconds(20));
  CHECK(status_of(c, 0)["ingest"]["segments"] == 0);
}

TEST_CASE("status: whom answers miss is said, and a gauge tells how bad it is", "[node]") {
  whole_nodes c(3);
  c.start_all();
  REQUIRE(c.all_see(3));
  REQUIRE(c.world.run_until([&] { return c.metric(0, "oklog_store_proved_copies") == "2"; },
                            minutes(2)));
  CHECK(c.metric(0, "oklog_answers_coverage") == "0");
  const std::string gone = c.id(2);
  c.kill(2);
  REQUIRE(c.world.run_until([&] { return c.count(0, "dead") == 1; }, minutes(2)));
  c.world.run_for(seconds(20));
  // What its ingester had not handed over may be missing.
  CHECK(c.metric(0, "oklog_answers_coverage") == "2");
  const auto s = status_of(c, 0);
  INFO(s.dump(2));
  CHECK(s["answers"]["coverage"] == "partial");
  REQUIRE(s["answers"]["missing"].size() == 2);
  for (const auto& sentence : s["answers"]["missing"]) {
    CHECK_THAT(sentence.get<std::string>(), Catch::Contains(gone));
  }
}

TEST_CASE("status: what every answer of this node lacks is said before anybody asks", "[node]") {
  whole_nodes c(1);
  c.host(0).disk().plant_file("data/store/quarantine/other", "x");
  REQUIRE(c.start(0));
  c.world.run_for(seconds(30));
  const auto s = status_of(c, 0);
  CHECK(s["answers"]["coverage"] == "partial");
  CHECK(s["answers"]["missing"].dump().find("1 damaged file is in") != std::string::npos);
  CHECK(c.metric(0, "oklog_answers_coverage") == "2");
}

TEST_CASE("status: a node without a store says nothing of answers", "[node]") {
  whole_nodes c(2);
  c.config[1].store = false;
  c.start_all();
  REQUIRE(c.all_see(2));
  CHECK(status_of(c, 1)["answers"].is_null());
  CHECK_FALSE(status_of(c, 0)["answers"].is_null());
}

TEST_CASE("status: a lone store is well, and notes that there is one copy of everything",
          "[node]") {
  whole_nodes c(1);
  c.config[0].st.replication_factor = 2;
  c.start_all();
  c.world.run_for(minutes(2));
  const auto s = status_of(c, 0);
  INFO(s.dump(2));
  CHECK(s["store"]["lone"] == true);
  CHECK(s["store"]["consuming"] == true);
  CHECK(s["attention"].empty());
  CHECK(s["answers"]["coverage"] == "full");
  REQUIRE(s["notes"].size() == 2);  // and that it is open
  CHECK_THAT(s["notes"][0].get<std::string>(), Catch::Contains("each line has one replica"));
  CHECK(s["note_codes"] == parse_json(R"([{"code":"single_store","values":{"n":"2"}},
                                          {"code":"no_access_control","values":{}}])"));
}

TEST_CASE(
    "K8: too few stores: nothing is consumed, said in the log each ten minutes with a forecast",
    "[node]") {
  whole_nodes c(2);
  for (auto& config : c.config) {
    config.st.replication_factor = 2;
    config.in.log.flush_age = std::chrono::milliseconds(200);
  }
  c.start_all();
  REQUIRE(c.all_see(2));
  c.host(0).disk().set_capacity(512ULL << 20);
  c.kill(1);
  REQUIRE(c.world.run_until([&] { return c.count(0, "dead") == 1; }, minutes(2)));
  // 0.8 MB a minute, of which it keeps half.
  for (int minute = 0; minute < 25; ++minute) {
    std::string lines;
    prng random(static_cast<std::uint64_t>(minute) + 1);
    for (int i = 0; i < 40'000; ++i)
      lines += std::to_string(random.next()) + (i % 10 == 9 ? "\n" : " ");
    REQUIRE(c.send(0, lines));
    c.world.run_for(minutes(1));
  }
  CHECK((lines_logged(c, 0, "waiting_bytes") == 3 || lines_logged(c, 0, "waiting_bytes") == 2));
  CHECK(c.logged(0, "ingest_disk_full=\"in "));
  const auto s = status_of(c, 0);
  INFO(s.dump(2));
  CHECK(s["store"]["consuming"] == false);
  CHECK(s["ingest"]["segments"] > 0);
  CHECK_FALSE(s["ingest"]["oldest"].is_null());
  CHECK(s["disks"][0]["full_in_s"] > 60);
  CHECK(std::stod(c.metric(0, "oklog_disk_full_in_seconds")) > 60);
  REQUIRE(s["attention"].size() >= 2);
  CHECK_THAT(s["attention"][0].get<std::string>(),
             Catch::Contains("the replication factor is 2, but only 1 store is accepting data"));
}

TEST_CASE("R11: the status warns of a queue that no store empties", "[node]") {
  whole_nodes c(2);
  c.config[0].store = c.config[1].ingest = false;
  c.config[1].st.replication_factor = 1;
  c.start_all();
  REQUIRE(c.all_see(2));
  c.world.run_for(minutes(5));
  // A firewall lets gossip through, but not the store's requests.
  const auto cut_off_for = [&c](duration d) {
    c.world.net().refuse("n0");
    c.world.net().reset("n0", "n1");
    c.world.run_for(d);
    c.world.net().refuse("n0", false);
    return status_of(c, 0)["attention"].dump();
  };
  REQUIRE(c.send(0, "a line\n"));
  CHECK(cut_off_for(seconds(40)) == "[]");
  CHECK_THAT(cut_off_for(seconds(40)), Catch::Contains("no store has fetched lines"));
  c.world.run_for(minutes(1));
  CHECK(status_of(c, 0)["attention"].empty());
}

TEST_CASE("R11: a store may hold on to lines for some minutes without a warning", "[node]") {
  whole_nodes c(1);
  c.config[0].st.consume.target_age = std::chrono::hours(1);
  c.start_all();
  REQUIRE(c.send(0, "a line\n"));
  c.world.run_for(minutes(10));
  CHECK(status_of(c, 0)["attention"].empty());
  c.world.run_for(minutes(6));
  CHECK_THAT(status_of(c, 0)["attention"].dump(), Catch::Contains("no store has fetched lines"));
}

TEST_CASE("status: a notice also has the code that it had in 0.6.0", "[node]") {
  std::vector<api::notice> notices{
      {"a", "tls_handshake_failed"}, {"b", "single_store"}, {"c", "pattern_lines_late"}};
  node::add_older_codes(notices);
  REQUIRE(notices.size() == 5);
  CHECK(notices[3].code == "stranger_rejected");
  CHECK(notices[3].values.at("covered_by") == "tls_handshake_failed");
  CHECK(notices[4].code == "alert_lines_late");
  CHECK(notices[4].text == "c");
}

TEST_CASE("status: which stores are too few", "[node]") {
  using cluster::state;
  const auto of = [](std::vector<cluster::member> all) { return node::shortage_of(all); };
  CHECK_FALSE(of({}).consuming());
  CHECK(of({store_member(1, state::alive, 2)}).consuming());
  CHECK(of({store_member(1, state::alive, 2)}).lone);
  CHECK_FALSE(of({store_member(1, state::alive, 2), store_member(2, state::dead, 2)}).consuming());
  CHECK_FALSE(of({store_member(1, state::alive, 2), store_member(2, state::left, 2)}).consuming());
  CHECK(of({store_member(1, state::alive, 1), store_member(2, state::dead, 2)}).consuming());
  CHECK(of({store_member(1, state::alive, 2), store_member(2, state::suspect, 2)}).consuming());
  CHECK_FALSE(of({store_member(1, state::alive, 2), store_member(2, state::alive, 3)}).consuming());
}

TEST_CASE("status: stores that are set to different numbers of copies are counted", "[node]") {
  using cluster::state;
  std::vector<cluster::member> all{store_member(1, state::alive, 2),
                                   store_member(2, state::alive, 2),
                                   store_member(3, state::dead, 3)};
  CHECK_FALSE(node::different_factors(all));
  all.push_back(store_member(4, state::alive, 3));
  CHECK(node::different_factors(all).value().text ==
        "the stores have different replication factors (2 set to 2, 1 set to 3), so the largest "
        "one applies. Use the same -store.segment-replication-factor on all stores");
  whole_nodes c(2);
  c.config[1].st.replication_factor = 1;
  c.start_all();
  REQUIRE(c.all_see(2));
  CHECK_THAT(status_of(c, 0)["attention"].dump(), Catch::Contains("(1 set to 1, 1 set to 2)"));
}

TEST_CASE("status: where nothing is consumed it says for how long there is room", "[node]") {
  whole_nodes c(2);
  c.config[0].disk_reserve = 1 << 20;
  c.host(0).disk().set_capacity(200 << 20);
  c.start_all();
  REQUIRE(c.all_see(2));
  c.world.run_for(seconds(10));
  c.kill(1);
  prng random(1);
  for (int n = 0; n < 30; ++n) {
    std::string lines;
    for (int i = 0; i < 2000; ++i) lines += std::to_string(random.next()) + "\n";
    REQUIRE(c.send(0, lines));
    c.world.run_for(seconds(20));
  }
  const std::string attention = status_of(c, 0)["attention"].dump();
  CHECK_THAT(attention,
             Catch::Contains("the replication factor is 2, but only 1 store is accepting data"));
  CHECK_THAT(attention, Catch::Contains("node " + c.id(0) + " has enough disk space to queue"));
}

TEST_CASE("status: partitions that only await verification are not called under-replicated",
          "[node]") {
  api::node_status s;
  s.store.emplace();
  s.store->under_replicated = 2;
  s.store->oldest_under_replicated = from_unix_ms(0);
  s.store->verifying = true;
  const std::vector<std::string> warnings = warnings_in(s);
  REQUIRE(warnings.size() == 1);
  CHECK(warnings.front().starts_with("the stores are verifying replicas of 2 partitions"));
}

TEST_CASE("status: what wants attention is said in plain sentences, the most urgent first",
          "[node]") {
  api::node_status s;
  s.node = "ID";
  CHECK(warnings_in(s).empty());
  s.store.emplace();
  s.disks.push_back({"data/ingest", 1000, 500, 50, std::chrono::hours(3)});
  s.disks.push_back({"data/store", 1000, 500, 50, std::chrono::hours(300)});
  s.members.suspect = 1;
  s.store->under_replicated = 2;
  s.store->oldest_under_replicated = from_unix_ms(0);
  s.store->quarantined = 1;
  s.store->damaged = 1;
  s.store->unreadable = 2;
  s.store->retention_frozen = std::chrono::hours(5);
  s.store->trash_bytes = 3 << 20;
  s.disks.push_back({"data/full", 1000, 40, 50, std::chrono::hours(3)});
  s.not_ready = "the disk of data/store is nearly full";
  const std::vector<std::string> expected{
      "the disk of data/store is nearly full",
      "the store's trash uses 3 MiB, which is freed when -store.segment-purge has passed. To free "
      "that space now, delete *.trashed and *.released in data/full",
      "2 partitions are under-replicated, going back to 1970-01-01T00:00:00Z. The cluster replaces "
      "missing replicas automatically. If a store is down, this starts after -store.repair-after "
      "(10 minutes by default)",
      "1 damaged file is in data/full/quarantine. This node is checking whether other stores have "
      "the same lines. Delete any files that remain there when you no longer need them",
      "2 of the store's files could not be read when the node started. The node's log has the "
      "details. Repair the disk, then restart the node",
      "1 segment is damaged. Lines that another store has are being restored automatically, and "
      "the readable part is kept until it expires",
      "the clock has jumped, so deletion by age or size is paused for another 5 hours. If the "
      "clock is now correct, stop the node, delete data/full/clock-jumped, and start the node "
      "again",
      "the disk that holds data/ingest will be full in 3 hours at the current rate. Free some disk "
      "space, or shorten the retention period with `oklog retention` or -store.segment-retain",
      "1 node is not responding to the other nodes. Check that it is running and reachable"};
  CHECK(warnings_in(s) == expected);
  s.store->consuming = false;
  CHECK(warnings_in(s).size() == expected.size());  // it has just been started
  s.up = minutes(1);
  CHECK(warnings_in(s).size() == expected.size() + 1);
}

TEST_CASE("status: a filling disk gets one warning even if it holds both directories", "[node]") {
  api::node_status s;
  s.disks.push_back({"data/ingest", 1000, 500, 50, std::chrono::hours(3)});
  s.disks.push_back({"data/store", 1000, 500, 50, std::chrono::hours(3)});
  CHECK(warnings_in(s).size() == 1);
  s.disks.back().free = 400;
  CHECK(warnings_in(s).size() == 2);
}

TEST_CASE("status: segments whose files are gone: how they come back, or are given up", "[node]") {
  api::node_status s;
  s.disks.push_back({"data/store", 1000, 500, 50, {}});
  s.store.emplace();
  s.store->missing_segments = 2;
  const auto said = warnings_in(s);
  REQUIRE(said.size() == 1);
  CHECK_THAT(said[0], Catch::Contains("2 of the store's segment files disappeared"));
  CHECK_THAT(said[0], Catch::Contains("restore the files to data/store"));
  CHECK_THAT(said[0], Catch::Contains("delete data/store/quarantine/missing-segments"));
}

TEST_CASE("status: a store that is drained says how it comes back into service", "[node]") {
  api::node_status s;
  s.node = "ID";
  s.store.emplace();
  s.store->draining = true;
  const std::string back = ". To put it back into service, run `oklog drain -cancel ID`";
  CHECK(warnings_in(s) ==
        std::vector<std::string>{"this store has been drained, so it is empty and you can stop it" +
                                 back});
  s.store->segments = 3;
  s.store->partitions = 1;
  CHECK(warnings_in(s) ==
        std::vector<std::string>{"this store is being drained and has 1 partition left to move" +
                                 back});
}

}  // namespace oklog::node_test
