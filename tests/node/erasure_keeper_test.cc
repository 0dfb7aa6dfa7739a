// Tests how complete nodes create, distribute and store erasures, and what the receipts report.
#include "features/erase/node/erasure_cluster.h"
#include "node/rights.h"
#include "oklog/api/document_api.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;
using Catch::Contains;

constexpr cluster::formats formats_before_erasure =
    cluster::all_formats &
    ~(cluster::erasure_format | cluster::lists_format | cluster::cases_format);

class keeper_cluster : public erasure_cluster {
 public:
  using erasure_cluster::erasure_cluster;

  // Starts the cluster and stores ten lines "secret N" and ten lines "other N", all two hours old.
  void start_with_lines() {
    start_cluster();
    send_hour(0, hour() - 2, 10, "secret");
    send_hour(0, hour() - 2, 10, "other");
    world.run_for(3s);
  }
  void keep_copies(std::uint8_t copies) {
    for (node::config& c : config) c.st.replication_factor = copies;
  }
  std::string erasure_path(std::size_t i, const ulid& id) {
    const std::string& home = config[i].store ? config[i].st.log.path : config[i].in.path;
    return home + "/erasures/" + format(id) + ".erasure";
  }
  std::string file(std::size_t i, const std::string& path) {
    const auto bytes = env::read_file(host(i).stored(), path, 1 << 24);
    return bytes ? *bytes : "";
  }
  // Returns the number of lines that the erasure's file lists on the disk of node `i`.
  std::optional<std::size_t> listed(std::size_t i, const ulid& id) {
    const auto e = decode_erasure(file(i, erasure_path(i, id)));
    return e ? std::optional(e->list->size()) : std::nullopt;
  }
  std::string manifest(std::size_t i) { return file(i, config[i].st.log.path + "/oklog.json"); }
  api::location_receipt place(const ulid& id, const std::string& name, std::size_t i = 0) {
    for (const api::location_receipt& p : receipt(id, i).nodes) {
      if (p.name == name) return p;
    }
    return {};
  }
  void split(const std::vector<std::size_t>& these, const std::vector<std::size_t>& those) {
    cut(these, those);
    REQUIRE(soon([&] { return count(these[0], "dead") == those.size(); }));
    REQUIRE(soon([&] { return count(those[0], "dead") == these.size(); }));
  }
  void heal() {
    world.net().heal();
    REQUIRE(all_see(config.size(), "alive", 3min));
  }
  bool any_logged(std::string_view text) {
    for (std::size_t i = 0; i < config.size(); ++i) {
      if (logged(i, text)) return true;
    }
    return false;
  }
};

class erasing_person final : public env::caller {
 public:
  explicit erasing_person(std::uint8_t number) : number_(number) {}
  std::optional<env::tls_start> tls(const env::address&) override { return std::nullopt; }
  std::optional<env::proof_header> prove(const env::address&, const env::stream&,
                                         const env::outgoing_request&) override {
    return env::proof_header{"Authorization", "Bearer " + token_of(number_)};
  }

 private:
  std::uint8_t number_;
};

const parameters secret_lines{{"q", "secret"}};

TEST_CASE("erase: the preview counts lines by topic and day and changes nothing", "[node]") {
  keeper_cluster c(2);
  c.start_with_lines();
  c.send_hour(1, c.hour() - 26, 3, "secret", "app");
  const auto add = [&c](const char* kind, const char* name, const char* text) {
    const std::string node = "http://" + c.host(0).ip() + ":7650";
    const document::title title{kind, name};
    const http::client by(c.client_env());
    REQUIRE(c.world.run(api::write_document(by, node, title, text, document::version())));
  };
  add("alert", "leak", R"({"question":"q=secret","more_than":5,"notify":["http://client/a"]})");
  add("alert", "oom", R"({"question":"q=memory","more_than":5,"notify":["http://client/a"]})");
  add("transfer", "old", R"({"from":"2025-01-01T00:00:00Z","to":"tcp://client:1","paused":true})");
  add("transfer", "new", R"({"from":"2026-01-01T00:00:00Z","to":"tcp://client:1","paused":true})");

  const api::erase_preview preview = c.find(secret_lines, 1).value();
  const std::vector<lines_of_day> days{{"app", "2025-12-30", 3}, {"web", "2025-12-31", 10}};
  CHECK(preview.found.days == days);
  CHECK(preview.found.lines == 13);
  CHECK(preview.found.hosts == std::vector<std::string>{"web1"});
  CHECK(preview.found.outputs == std::vector<std::string>{"transfer old", "alert leak"});
  CHECK_THAT(to_json(preview),
             Contains("spools on web1") && Contains("with -by") && Contains("backups"));
  c.world.run_for(10s);
  CHECK(c.lines(0, "q=secret").size() == 13);
  CHECK(c.receipts().value().empty());
  CHECK_THAT(c.manifest(1), !Contains("erasure"));
  CHECK(c.confirm(preview.id, 0).error().code == errc::not_found);
  c.skip(31min);
  CHECK(c.confirm(preview.id, 1).error().code == errc::not_found);
}

TEST_CASE(
    "erase: matching lines that arrive between preview and confirmation are also erased, unless "
    "the query uses not=",
    "[node]") {
  keeper_cluster c(1);
  c.start_with_lines();
  const bool excluding = GENERATE(false, true);
  parameters question = secret_lines;
  if (excluding) question.emplace_back("not", "harmless");
  const ulid id = c.find(question).value().id;
  c.world.run_for(1s);
  REQUIRE(c.send(0, "secret while the admin reads\n"));
  c.world.run_for(1s);
  CHECK(c.confirm(id).value().lines == (excluding ? 10 : 11));
  c.world.run_for(1s);
  REQUIRE(c.send(0, "secret afterwards\n"));
  CHECK(c.soon_gone(id));
  CHECK(c.lines(0, "q=secret").size() == (excluding ? 2 : 1));
  CHECK(c.receipt(id).takes_late_lines == !excluding);
  CHECK(c.confirm(id).value().id == id);
  CHECK(c.receipts().value().size() == 1);
}

TEST_CASE(
    "erase: if the search for matching lines is incomplete, the admin must accept that, and the "
    "receipt records it",
    "[node]") {
  keeper_cluster c(2);
  c.keep_copies(1);
  c.start_with_lines();
  c.kill(1);
  const api::erase_preview preview = c.find(secret_lines).value();
  CHECK_FALSE(preview.found.searched_everything);
  CHECK(c.confirm(preview.id).error().code == errc::conflict);
  CHECK(c.receipts().value().empty());
  REQUIRE(c.confirm(preview.id, 0, true));
  CHECK_FALSE(c.receipt(preview.id).facts.found.missing.empty());
  REQUIRE(c.start(1));
  CHECK(c.soon_gone(preview.id));
  CHECK(c.receipt(preview.id).lines == 10);
  CHECK(c.files_with("secret").empty());
  CHECK_FALSE(c.any_logged("secret"));
  CHECK_THAT(
      encode_erasure(decode_erasure(c.file(0, c.erasure_path(0, preview.id))).value(), false),
      !Contains("secret"));
}

TEST_CASE(
    "E1 history 1: an erasure by label also removes a line from a store that does not have the "
    "line's labels",
    "[node]") {
  keeper_cluster c(2);
  c.keep_copies(1);
  c.start_cluster();
  c.split({0}, {1});
  const batch lines = c.lines_of_hour(c.hour() - 2, 10, "secret");
  REQUIRE(c.send_records(0, lines));
  session_peer unlabelled(c.world, c.client_env(), {c.host(1).ip(), 7652});
  REQUIRE(
      unlabelled.say(std::string(greet_with_blocks) + "STREAM 1 topic=web\n" + as_block(lines)));
  unlabelled.end();
  REQUIRE(unlabelled.closes());
  c.world.run_for(5s);
  REQUIRE(c.lines(1, "q=secret").size() == 10);
  REQUIRE(c.lines(1, "where=host%3Dweb1").empty());
  const ulid id = c.erase({{"where", "host=web1"}}, 0, true);
  c.heal();
  CHECK(c.soon_gone(id));
  c.world.run_for(1min);
  CHECK(c.files_with("secret").empty());
}

TEST_CASE("E1 history 2: a line is not erased just because it has the same ID as an erased line",
          "[node]") {
  keeper_cluster c(2);
  c.start_cluster();
  const ulid shared = ulid::make((c.hour() - 2) * window_ms, 7, 1);
  for (const char* text : {"secret of the original", "line of the clone"}) {
    batch one;
    one.add(shared, one.topic_index("web"), text);
    REQUIRE(c.send_records(0, one));
  }
  c.world.run_for(5s);
  const ulid id = c.erase(secret_lines);
  const std::vector<std::string> left{"line of the clone"};
  CHECK(c.lines(1) == left);
  CHECK(c.soon_gone(id));
  CHECK(c.lines(1) == left);
  CHECK(c.files_with("secret").empty());
}

TEST_CASE("E3 history 6: erasures made on both sides of a network split all remain in effect",
          "[node]") {
  keeper_cluster c(2);
  c.start_with_lines();
  c.split({0}, {1});
  const ulid first = c.erase_unconfirmed(secret_lines, 0);
  const ulid second = c.erase_unconfirmed({{"q", "other"}}, 1);
  c.heal();
  CHECK(c.soon_gone(first, 0));
  CHECK(c.soon_gone(second, 1));
  for (const std::size_t i : {0U, 1U}) {
    CHECK(c.receipts(i).value().size() == 2);
    CHECK(c.lines(i).empty());
  }
}

TEST_CASE(
    "E3 history 7: if two stores add late lines to the same erasure concurrently, no addition is "
    "lost",
    "[node]") {
  keeper_cluster c(2);
  c.keep_copies(1);
  c.start_cluster();
  const ulid id = c.erase(secret_lines);  // No lines match yet.
  c.split({0}, {1});
  c.send_hour(0, c.hour() - 2, 3, "secret");
  c.send_hour(1, c.hour() - 2, 4, "secret");
  REQUIRE(c.soon([&] { return c.listed(0, id) == 3U && c.listed(1, id) == 4U; }));
  c.heal();
  CHECK(c.soon([&] { return c.listed(0, id) == 7U && c.listed(1, id) == 7U; }, 10s));
  CHECK(c.soon_gone(id));
  CHECK(c.receipt(id).late_lines == 7);
  CHECK(c.metric(1, "oklog_erasure_late_records_total") == "4");
}

TEST_CASE(
    "E4 history 8: an erasure stays in effect if the node that confirmed it loses its disk "
    "immediately afterwards",
    "[node]") {
  keeper_cluster c(4);
  c.config[3].store = false;
  c.start_with_lines();
  const duration begun = c.world.elapsed();
  const ulid id = c.erase(secret_lines, 1);
  CHECK(c.world.elapsed() - begun < 1s);
  for (std::size_t i = 0; i < 4; ++i) CHECK(c.listed(i, id) == 10U);
  c.kill(1);
  c.host(1).lose_disk();
  CHECK(c.lines(2, "q=secret").empty());
  REQUIRE(c.start(1));
  CHECK(c.soon([&] { return c.listed(1, id) == 10U; }, 5s));
}

TEST_CASE("E4: an erasure fails if it cannot be saved on enough disks", "[node]") {
  keeper_cluster c(4);
  c.start_with_lines();
  const ulid id = c.find(secret_lines).value().id;
  for (const std::size_t i : {2U, 3U}) c.host(i).disk().set_read_only(true);
  const auto refused = c.confirm(id);
  REQUIRE_FALSE(refused);
  CHECK_THAT(refused.error().what, Contains("on only 2 of 3 required nodes"));
  c.host(2).disk().set_read_only(false);
  CHECK(c.confirm(id).value().untold == std::vector<std::string>{"n3"});
  CHECK(c.place(id, "n3").state == "behind");
  c.host(3).disk().set_read_only(false);
  CHECK(c.soon_gone(id));
}

TEST_CASE("E20: an erasure on a node that is cut off is confirmed when the network is repaired",
          "[node]") {
  keeper_cluster c(3);
  c.start_with_lines();
  c.split({0}, {1, 2});
  const ulid id = c.erase_unconfirmed(secret_lines);
  CHECK(c.lines(0, "q=secret").empty());
  c.world.run_for(2min);
  CHECK(c.says(0, "is not confirmed"));
  CHECK(c.receipt(id).unconfirmed.value().lacking == std::vector<std::string>{"n1", "n2"});
  c.heal();
  c.world.run_for(20s);  // The stores record the confirmation without being asked for a receipt.
  CHECK_FALSE(c.says(0, "is not confirmed"));
  const wall_time asked = c.client_env().clock.now();
  const api::erase_receipt receipt = c.receipt(id, 2);
  CHECK(receipt.confirmed_at.value() > receipt.facts.confirmed + 2min);
  CHECK(receipt.confirmed_at.value() < asked - 5s);
}

TEST_CASE("E12 history 24: a store that was down for a month does not bring erased lines back",
          "[node]") {
  keeper_cluster c(3);
  c.keep_copies(3);
  for (node::config& config : c.config) config.st.log.retention.retain = 24h * 90;
  c.start_with_lines();
  REQUIRE(c.stop(2) == 0);
  const wall_time left = c.client_env().clock.now();
  const ulid id = c.erase_unconfirmed(secret_lines);
  REQUIRE(c.soon([&] { return c.receipt(id).gone_from == 2; }));
  CHECK_FALSE(c.receipt(id).gone);
  const api::location_receipt away = c.place(id, "n2");
  CHECK(away.state == "away");
  CHECK(std::chrono::abs(away.away_since.value() - left) < 2min);
  CHECK_FALSE(c.says(0, "has not finished"));

  c.skip(2h);
  CHECK(c.soon([&] {
    return c.says(0, "has not finished after more than an hour, and is still waiting for");
  }));
  CHECK(c.metric(0, "oklog_erasures_unfinished") == "1");
  c.skip(24h * 30);
  c.world.run_for(1min);
  CHECK(c.receipt(id).disks == 3);
  REQUIRE(c.start(2));
  CHECK(c.lines(2, "q=secret").empty());
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
  CHECK(c.lines(2).size() == 10);
  CHECK(c.soon([&] { return !c.says(0, "erasure"); }));

  // A finished erasure remains finished when a store stops.
  REQUIRE(c.stop(2) == 0);
  CHECK(c.receipt(id).gone);
  CHECK(c.receipt(id).end.value().disks == 3);
}

TEST_CASE(
    "erase: the receipt warns that erased lines may remain on the disk of a node that was declared "
    "lost",
    "[node]") {
  keeper_cluster c(3);
  c.config[2].store = GENERATE(true, false);
  c.start_with_lines();
  const std::string lost = c.id(2);
  c.kill(2);
  REQUIRE(c.soon([&] { return c.count(0, "dead") == 1; }));
  const ulid id = c.erase(secret_lines, 0, true);
  CHECK_FALSE(c.soon([&] { return c.receipt(id).gone; }, 30s));
  REQUIRE(c.post(0, "/-/forget?accept-loss=1&name=" + lost) == 200);
  CHECK(c.soon_gone(id));
  CHECK(c.receipt(id).disks == 2);
  CHECK_THAT(to_json(c.receipts(0, id).value()), Contains("unless they return: n2"));
}

TEST_CASE("E12: a damaged erasure file is set aside and fetched again", "[node]") {
  keeper_cluster c(2);
  c.start_with_lines();
  const ulid id = c.erase(secret_lines);
  REQUIRE(c.soon_gone(id));
  REQUIRE(c.stop(1) == 0);
  REQUIRE(c.stop(0) == 0);
  const std::string path = c.erasure_path(0, id);
  c.host(0).stored().bit_flip(path, 100);
  c.host(0).stored().plant_file(c.erasure_path(0, ulid_min) + ".tmp", "secret");
  REQUIRE(c.start(0));
  CHECK(c.says(0, path + ".damaged is damaged"));
  REQUIRE(c.start(1));
  CHECK(c.soon([&] { return c.listed(0, id) == 10U; }, 30s));
  CHECK_FALSE(c.says(0, "damaged"));
  CHECK(c.files_with("secret", true).size() == 2);
}

TEST_CASE(
    "E13 history 26: only admins can read an erasure's query, and the query is deleted once the "
    "affected data has expired",
    "[node]") {
  keeper_cluster c(1);
  c.config[0].access.file = "access";
  c.host(0).disk().plant_file(
      "access", by_token("ops admin *", 1) + by_token("ann read *", 2) + "agents write * open\n");
  erasing_person ops(1);
  erasing_person ann(2);
  c.person = &ops;
  c.start_with_lines();
  const ulid id = c.erase(secret_lines);
  CHECK(c.receipt(id).question == "-q secret");
  CHECK(c.receipt(id).facts.who == "ops");
  REQUIRE(c.soon_gone(id));
  CHECK_THAT(c.get(0, "/store/query?topic=oklog-audit"),
             Contains("erasure " + format(id) + ": 10 lines") && !Contains("secret"));
  CHECK(c.post(0, "/-/erase/find?q=x", "q=x") == 400);

  c.person = &ann;
  CHECK_THAT(c.find(secret_lines).error().what, Contains("403"));
  CHECK_THAT(c.receipts().error().what, Contains("403"));
  CHECK_THAT(c.confirm(id).error().what, Contains("403"));
  CHECK(c.post(0, "/-/erase/_files", format(id)) == 403);
  for (const char* target : {"/-/status", "/metrics", "/documents/erasure"}) {
    CHECK_THAT(c.get(0, target), !Contains("secret"));
  }

  c.person = &ops;
  const api::erase_preview audited = c.find({{"q", format(id)}}).value();
  CHECK(audited.found.lines == 0);
  CHECK(audited.found.audit_lines > 0);
  for (int hours = 0; hours < 60; hours += 12) {
    CHECK(c.files_with("secret", true) == std::vector{"n0:" + c.erasure_path(0, id)});
    c.skip(12h);
    c.world.run_for(10s);
    if (c.receipt(id).question_deleted) {
      CHECK(hours >= 36);
      break;
    }
  }
  CHECK(c.files_with("secret", true).empty());
  CHECK(c.listed(0, id) == 10U);
  CHECK_FALSE(c.any_logged("secret"));
}

TEST_CASE(
    "E14, E19: an erasure requires all nodes to be upgraded if older versions would interpret its "
    "query differently",
    "[node]") {
  keeper_cluster c(2);
  c.config[1].reads = cluster::all_formats & ~cluster::reading_format;
  c.start_with_lines();
  const parameters by_field{{"where", "user=7"}};
  CHECK_THAT(c.find(by_field).error().what, Contains("n1 runs an older version"));
  CHECK(c.find(secret_lines));

  REQUIRE(c.stop(1) == 0);
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  c.world.run_for(10s);
  CHECK(c.receipt(c.erase(by_field), 1).takes_late_lines);
}

TEST_CASE("E14 history 27: nothing can be erased while a node runs an older version", "[node]") {
  keeper_cluster c(2);
  c.config[1].store = GENERATE(true, false);
  c.config[1].reads = formats_before_erasure;
  c.start_with_lines();
  CHECK_THAT(c.find(secret_lines).error().what, Contains("n1 runs an older version"));
  if (c.config[1].store) {
    REQUIRE(c.stop(1) == 0);
    CHECK(c.find(secret_lines).error().code == errc::conflict);
  }
  CHECK_THAT(c.manifest(0), !Contains("erasure"));

  if (c.runs(1)) REQUIRE(c.stop(1) == 0);
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  c.world.run_for(10s);
  const ulid id = c.erase(secret_lines);
  CHECK_THAT(c.manifest(0), Contains("\"format\":5") && Contains("erasure"));
  CHECK_THAT(c.file(1, c.config[1].in.path + "/oklog.json"), Contains("erasure"));
  CHECK(c.soon_gone(id));
}

TEST_CASE("E14: an older node that joins later does not bring erased lines back", "[node]") {
  keeper_cluster c(3);
  c.config[2].store = GENERATE(true, false);
  c.config[2].reads = formats_before_erasure;
  REQUIRE(c.start(0));
  REQUIRE(c.start(1));
  c.world.run_for(15s);
  const batch lines = c.lines_of_hour(c.hour() - 2, 10, "secret");
  REQUIRE(c.send_records(0, lines));
  const ulid id = c.erase(secret_lines);
  REQUIRE(c.soon_gone(id));

  REQUIRE(c.start(2));
  c.world.run_for(10s);
  REQUIRE(c.send_records(2, lines));
  for (int second = 0; second < 30; ++second) {
    CHECK(c.lines(0, "q=secret").empty());
    c.world.run_for(1s);
  }
  for (const std::string& file : c.files_with("secret")) CHECK(file.starts_with("n2:"));
  CHECK(c.place(id, "n2").state == "older");
  CHECK_FALSE(c.receipt(id).gone);
  CHECK(c.find({{"q", "other"}}).error().code == errc::conflict);
}

}  // namespace
}  // namespace oklog::node_test
