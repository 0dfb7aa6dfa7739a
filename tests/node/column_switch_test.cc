// Tests the conditions under which a cluster of complete nodes writes columns (rule K33).
#include "node/column_cluster.h"

namespace oklog::node_test {

using namespace std::chrono_literals;

TEST_CASE(
    "K33: an upgraded cluster keeps using the text format, even after a store is replaced by an "
    "empty one") {
  column_cluster c(3);
  c.start_older();
  c.upgrade_all();
  // Node 0 has no -peer, so it runs alone until the other nodes discover it.
  const std::size_t replaced = GENERATE(0U, 2U);
  const std::string lost = c.id(replaced);
  c.lose(replaced);
  c.world.run_for(20s);
  c.start_with(replaced);
  REQUIRE(c.post(1, "/-/forget?name=" + lost) == 200);
  c.send_json(replaced);
  c.world.run_for(1min);
  CHECK(c.writing() == "000");
  CHECK(c.formats() == "222");
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK_FALSE(c.holds_columns(i));
    CHECK_FALSE(c.host(i).disk().contents(c.choice_file(i)));
    CHECK(c.found(i) == 2000);
  }
}

TEST_CASE(
    "K33: until -store.columns is set, the status shows how much disk space the columnar format "
    "would save") {
  column_cluster c(3);
  c.start_older();
  c.upgrade_all();
  const std::string line = c.said("notes");
  CHECK(lines_in(line) == 1);
  CHECK_THAT(line, Catch::Matches(".*would save about [1-9][0-9]%.*\n"));
  CHECK(c.said("attention").empty());
  const bool on = GENERATE(false, true);
  c.start_with(1, on);
  CHECK(c.said("notes").empty());
  CHECK(c.writing() == (on ? "111" : "000"));
  CHECK(c.formats() == (on ? "333" : "222"));
  c.send_json(0);
  for (std::size_t i = 0; i < 3; ++i) {
    CHECK(c.holds_columns(i) == on);
    CHECK(c.found(i) == 2000);
  }
}

TEST_CASE("K30: the columnar format is not used until every store and ingester can read it") {
  column_cluster c(3);
  const bool last_has_store = GENERATE(false, true);
  c.config[2].store = last_has_store;
  for (node::config& one : c.config) one.st.replication_factor = 2;
  c.start_older();
  c.start_with(0, true);
  c.start_with(1);
  c.send_json(0);
  CHECK(c.formats() == "222");
  CHECK_FALSE(c.holds_columns(0));
  CHECK(has(c.said("notes"), c.id(2)));
  c.start_with(2);
  CHECK(c.formats() == "333");
  CHECK(c.writing() == (last_has_store ? "111" : "11-"));
  CHECK(c.said("notes").empty());
}

TEST_CASE(
    "K33: disabling the columnar format on one store disables it for the whole cluster, even after "
    "the flag is removed") {
  column_cluster c(3);
  c.config[0].st.columns = true;
  c.start_all();
  c.world.run_for(20s);
  CHECK(c.writing() == "111");
  c.start_with(1, false);
  CHECK(c.writing() == "000");
  CHECK(has(c.said("notes"), c.id(1) + " at "));
  CHECK(c.logged(0, "-store.columns on has no effect"));
  c.upgrade_all();
  c.send_json(2);
  CHECK(c.writing() == "000");
  CHECK_FALSE(c.holds_columns(2));
  c.start_with(1, true);
  CHECK(c.writing() == "111");
  CHECK(c.said("notes").empty());
}

TEST_CASE(
    "K33: the cluster keeps its -store.columns setting after losing the store on which the flag "
    "was set") {
  column_cluster c(3);
  for (node::config& one : c.config) one.st.replication_factor = 2;
  c.start_older();
  c.upgrade_all();
  const bool on = GENERATE(false, true);
  c.start_with(2, on);
  const std::string lost = c.id(2);
  c.lose(2);
  c.world.run_for(20s);
  REQUIRE(c.post(0, "/-/forget?accept-loss&name=" + lost) == 200);
  c.start_with(2);
  CHECK(c.writing() == (on ? "111" : "000"));
  CHECK(c.said("notes").empty());
}

TEST_CASE(
    "K33: an unreachable store delays the switch to the columnar format and is named in the "
    "status") {
  column_cluster c(3);
  c.start_older();
  c.upgrade_all();
  const std::string away = c.id(2);
  c.cut({2}, {0, 1});
  c.world.run_for(20s);
  c.start_with(0, true);
  CHECK(c.writing() == "000");
  CHECK(c.formats() == "222");
  CHECK(has(c.said("notes"), "until store " + away));
  c.world.net().heal();
  c.world.run_for(1min);
  CHECK(c.writing() == "111");
}

TEST_CASE("K33: a new store does not use the columnar format until it has reached its peers") {
  column_cluster c(2);
  c.config[1].st.columns = true;
  REQUIRE(c.start(1));
  c.world.run_for(1min);
  c.send_json(1);
  CHECK(c.metric(1, "oklog_store_segments") == "1");
  CHECK_FALSE(c.holds_columns(1));
  c.start_with(0);
  CHECK(c.writing() == "11");
}

TEST_CASE("K30: a store that joins with an older version receives no lines until it is upgraded") {
  column_cluster c(3);
  for (node::config& one : c.config) one.st.replication_factor = 2;
  c.start_with(0, true);
  c.start_with(1);
  c.send_json(0);
  c.config[2].reads = cluster::labels_format;
  REQUIRE(c.start(2));
  c.world.run_for(20s);
  c.send_json(2);
  c.world.run_for(30s);
  CHECK(c.found(0) == 2000);
  CHECK(c.writing() == "11-");
  CHECK(c.formats() == "332");
  CHECK(c.holds_columns(0));
  CHECK(c.metric(2, "oklog_store_segments") == "0");
  CHECK(has(c.said("attention"), c.id(2)));
  c.start_with(2);
  CHECK(c.writing() == "111");
  CHECK(c.said("attention").empty());
}

TEST_CASE(
    "K33: a damaged columns.json file is reported and recreated from the cluster's shared state") {
  column_cluster c(1);
  c.start_with(0, true);
  REQUIRE(c.stop(0) == 0);
  c.host(0).stored().plant_file(c.choice_file(0), "{\"cho");
  c.start_with(0);
  CHECK(c.logged(0, "cannot read this store's saved choice for columns"));
  CHECK(c.host(0).disk().contents(c.choice_file(0)) ==
        "{\"choice\":\"on\",\"templates\":\"off\"}\n");
  CHECK(c.writing() == "1");
}

TEST_CASE(
    "K33: the -store.columns setting survives a downgrade to a version that removes it from the "
    "cluster's shared state") {
  column_cluster c(1);
  c.start_with(0, false);
  REQUIRE(c.stop(0) == 0);
  c.start_older();
  c.start_with(0);
  CHECK(c.said("notes").empty());
  CHECK(c.host(0).disk().contents(c.choice_file(0)) ==
        "{\"choice\":\"off\",\"templates\":\"off\"}\n");
}

TEST_CASE(
    "K30: restoring columnar segments from a backup upgrades the format version of the data "
    "directory") {
  column_cluster c(1);
  c.start_with(0, true);
  c.send_json(0);
  REQUIRE(c.stop(0) == 0);
  std::map<std::string, std::string> backup;
  for (const std::string& file : c.host(0).stored().files()) {
    if (file.ends_with(".flushed")) backup[file] = c.host(0).stored().contents(file).value();
  }
  c.host(0).kill();
  c.host(0).lose_disk();
  c.start_with(0, false);
  REQUIRE(c.stop(0) == 0);
  CHECK(c.formats() == "2");
  for (const auto& [file, bytes] : backup) c.host(0).stored().plant_file(file, bytes);
  c.start_with(0);
  CHECK(c.formats() == "3");
  CHECK(c.found(0) == 1000);
}

TEST_CASE("K33: a new cluster writes templates, on overrides all, and off overrides both") {
  column_cluster c(3);
  const auto templates = [&c] { return c.writing("oklog_store_writes_templates"); };
  c.start_all();
  c.world.run_for(20s);
  CHECK(templates() == "111");
  CHECK(c.said("notes").empty());
  c.start_with(1, true);
  CHECK(c.writing() == "111");
  CHECK(templates() == "000");
  c.config[0].st.templates = true;
  c.start_with(0, true);
  CHECK(templates() == "000");
  CHECK(has(c.said("notes"), "plain text because store " + c.id(1)));
  c.config[1].st.templates = true;
  c.start_with(1, true);
  CHECK(templates() == "111");
  c.upgrade_all();
  CHECK(templates() == "111");
  CHECK(c.said("notes").empty());
  c.start_with(2, false);
  CHECK(c.writing() == "000");
  CHECK(templates() == "000");
}

TEST_CASE("K33: a cluster that predates templates does not use them after it replaces a store") {
  column_cluster c(3);
  c.start_all();
  c.world.run_for(20s);
  for (std::size_t i = 0; i < 3; ++i) {
    REQUIRE(c.stop(i) == 0);
    c.host(i).stored().plant_file(c.choice_file(i), R"({"choice":"default-on"})");
    c.start_with(i);
  }
  const std::size_t replaced = GENERATE(0U, 2U);
  const std::string lost = c.id(replaced);
  c.lose(replaced);
  c.world.run_for(20s);
  c.start_with(replaced);
  c.send_json(replaced);
  CHECK(c.writing() == "111");
  CHECK(c.writing("oklog_store_writes_templates") == "000");
  c.config[1].st.templates = true;
  c.start_with(1, true);
  // The lost store may still return, and it has not learned of the new setting.
  CHECK(c.writing("oklog_store_writes_templates") == "000");
  CHECK(has(c.said("notes"), "plain text until store " + lost));
  REQUIRE(c.post(1, "/-/forget?accept-loss&name=" + lost) == 200);
  c.world.run_for(15s);
  CHECK(c.writing("oklog_store_writes_templates") == "111");
  CHECK(c.said("notes").empty());
}

namespace {

// Saves a rule and returns "ok", or the refusal code if the node rejects the rule.
awaitable<std::string> put_search_rule(env::environment from, std::string url, std::string body) {
  http::client_request put;
  put.method = http::method::put;
  put.url = std::move(url);
  put.headers.push_back({"If-None-Match", "*"});
  put.body = std::move(body);
  http::client client(from);
  const auto answer = co_await client.send(std::move(put));
  if (!answer) co_return answer.error().what;
  co_return std::string(answer->status() == 200 ? "ok"
                                                : answer->header("X-Oklog-Refusal").value_or("?"));
}

}  // namespace

TEST_CASE("K30: alerts and outputs with search= are refused until every node supports it") {
  column_cluster c(2);
  c.start_older();
  c.start_with(0);
  const auto put = [&](const std::string& name, const std::string& members) {
    const std::string url = "http://" + c.host(0).ip() + ":7650/documents/" + name;
    return c.world.run(put_search_rule(c.host(0).env(), url, "{" + members + "}"));
  };
  const std::string alert = R"("question":"search=a:b","more_than":0)";
  const std::string transfer =
      R"("question":"search=a:b","from":"2026-01-01T00:00:00Z","to":"file:/out.log")";
  CHECK(put("alert/a", alert) == "search_needs_upgrade");
  CHECK(put("transfer/t", transfer) == "search_needs_upgrade");
  CHECK(put("alert/derived", R"("question":"where=_stream.service_name%3Dshop","more_than":0)") ==
        "search_needs_upgrade");
  CHECK(put("alert/paused", alert + R"(,"paused":true)") == "ok");
  CHECK(put("alert/words", R"("question":"q=a&i=fold","more_than":0)") == "ok");
  c.kill(1);
  c.world.run_for(std::chrono::minutes(1));
  CHECK(put("alert/a", alert) == "search_needs_upgrade");  // The older node may return.
  c.start_with(1);
  CHECK(put("alert/a", alert) == "ok");
}

}  // namespace oklog::node_test
