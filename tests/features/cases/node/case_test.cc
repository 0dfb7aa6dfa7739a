// Tests cases on running nodes, including replication, repair, network splits, retention, erasures,
// limits and permissions.
#include <catch2/catch.hpp>

#include "features/cases/node/case_ledger.h"
#include "features/erase/node/erasure_cluster.h"
#include "node/rights.h"
#include "oklog/http/url.h"

namespace oklog::node_test {
namespace {

class case_cluster : public erasure_cluster {
 public:
  struct reply {
    unsigned status = 0;
    std::string body;
    bool says(std::string_view text) const { return body.find(text) != std::string::npos; }
  };

  explicit case_cluster(std::size_t count) : erasure_cluster(count) {
    for (node::config& c : config) {
      c.st.repair_every = std::chrono::seconds(2);
      c.st.repair_after = std::chrono::seconds(40);
      c.st.release_hold = std::chrono::seconds(10);
    }
  }

  reply ask(std::size_t i, http::method how, const std::string& target, std::string body = "") {
    http::client_request what;
    what.method = how;
    what.url = "http://" + host(i).ip() + ":7650" + target;
    what.body = std::move(body);
    if (token > 0) what.headers = bearer(token);
    return world.run(asking(std::move(what)));
  }
  reply try_add(std::size_t i, const std::string& question, const std::string& name = "leak") {
    return ask(i, http::method::post, "/-/cases/" + name, "from=1970-01-01T00:00:00Z&" + question);
  }
  api::case_added add(std::size_t i, const std::string& question,
                      const std::string& name = "leak") {
    const reply r = try_add(i, question, name);
    if (r.status != 200) FAIL(r.body);
    return api::parse_case_added(r.body).value();
  }
  api::case_view show(std::size_t i) {
    const reply r = ask(i, http::method::get, "/-/cases/leak");
    if (r.status != 200) FAIL(r.body);
    return api::parse_case_view(r.body).value();
  }
  unsigned close(std::size_t i, unsigned additions) {
    return ask(i, http::method::del, "/-/cases/leak?additions=" + std::to_string(additions)).status;
  }
  std::string search(std::size_t i, const std::string& question = "format=raw") {
    return ask(i, http::method::get, "/-/cases/leak/store/query?" + question).body;
  }
  // "10 full"
  std::string counted(std::size_t i) {
    const std::string body = search(i, "count=1&summary=1");
    const std::size_t end = body.find('\n');
    const auto summary = parse_summary(body.substr(end + 1));
    return summary ? body.substr(0, end) + " " + std::string(name(summary->covered.state)) : body;
  }

  std::vector<std::string> case_files(std::size_t i) {
    std::vector<std::string> files = files_of(i);
    std::erase_if(files, [](const std::string& f) { return f.find("/cases/") == f.npos; });
    return files;
  }
  // Returns the running nodes that have case files.
  std::vector<std::size_t> holders() {
    std::vector<std::size_t> found;
    for (std::size_t i = 0; i < config.size(); ++i) {
      if (runs(i) && !case_files(i).empty()) found.push_back(i);
    }
    return found;
  }
  // Waits until the node that added the lines has deleted its surplus replica, then returns the two
  // stores that hold the case.
  std::vector<std::size_t> settle() {
    REQUIRE(soon([this] { return holders().size() == 2; }));
    return holders();
  }

  std::uint8_t token = 0;

 private:
  awaitable<reply> asking(http::client_request what) {
    http::client client(client_env());
    auto answer = co_await client.send(std::move(what));
    reply r;
    if (!answer) co_return r;
    const auto body = co_await answer->read_all(1U << 26U);
    r.status = answer->status();
    r.body = body ? *body : body.error().what;
    co_return r;
  }
};

std::size_t the_third_node(const std::vector<std::size_t>& two) {
  return 3 - two.at(0) - two.at(1);
}

}  // namespace

TEST_CASE("K37: every case has a replica in each of two sites", "[node]") {
  case_cluster c(4);
  for (node::config& one : c.config) one.site = "near";
  c.config[3].site = "far";
  c.start_cluster();
  REQUIRE(c.soon([&c] { return c.logged(0, "replicas are now placed by site"); }));
  c.send_hour(0, c.hour() - 5, 30, "login");
  for (int i = 10; i < 18; ++i)
    c.add(0, "q=login+" + std::to_string(i), "leak" + std::to_string(i));
  CHECK(c.case_files(3).size() == 8);
  c.world.run_for(std::chrono::seconds(30));
  CHECK(c.case_files(3).size() == 8);
  CHECK(c.case_files(0).size() + c.case_files(1).size() + c.case_files(2).size() == 8);
}

TEST_CASE("cases: lines added to a case are saved on two stores before the request returns",
          "[node]") {
  case_cluster c(4);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 30, "login");
  c.send_hour(1, c.hour() - 3, 30, "login");
  const api::case_added done = c.add(2, "q=login+17&before=1&after=2&note=ticket+812");
  CHECK(c.holders().size() >= 2);
  CHECK(done.copies == 2);
  CHECK(done.addition.added == 8);
  const std::string one_hour = "login 16\nlogin 17\nlogin 18\nlogin 19\n";
  for (std::size_t i = 0; i < 4; ++i) {
    CHECK(c.search(i) == one_hour + one_hour);
    CHECK(c.counted(i) == "8 full");
  }
  CHECK(c.search(3, "format=raw&where=host%3Dweb1&q=19&limit=1") == "login 19\n");
  CHECK(c.search(3, "format=raw&where=host%3Dweb2").empty());

  const api::case_view view = c.show(3);
  REQUIRE(view.additions.size() == 1);
  CHECK(view.additions[0].note == "ticket 812");
  CHECK(view.additions[0].coverage == "full");
  CHECK_THAT(view.additions[0].question, Catch::Contains("q=login"));
  CHECK_FALSE(view.additions[0].by.empty());
  c.settle();  // The replicas that the searches fetched are deleted again.
  CHECK(c.show(0).copies == 2);
}

TEST_CASE("K1 cases: a record that is added twice is stored and shown only once", "[node]") {
  case_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 30);
  CHECK(c.add(0, "q=line+1").addition.added == 11);
  const std::uint64_t bytes = c.show(0).bytes;
  CHECK(c.add(0, "q=line+1").addition.added == 0);
  CHECK(c.show(0).bytes == bytes);
  const api::case_added more = c.add(0, "q=1");
  CHECK(more.addition.found == 12);
  CHECK(more.addition.added == 1);
  CHECK(more.lines == 12);
  CHECK(c.counted(0) == "12 full");
  CHECK(c.try_add(0, "q=absent").status == 404);
  CHECK(c.try_add(0, "q=1&limit=3").says("'limit' is not a valid parameter"));
  CHECK(c.show(0).additions.size() == 3);
}

TEST_CASE(
    "cases: each line is stored exactly once, even if more lines are added than fit in the buffer",
    "[node]") {
  case_cluster c(1);
  c.start_cluster();
  const std::string word(4000, 'x');
  for (std::uint64_t i = 0; i < 5; ++i) c.send_hour(0, c.hour() - 5, 500, word);
  const char* const context = GENERATE("", "&before=1&after=1");
  CHECK(c.add(0, std::string("q=xxx") + context).addition.added == 2500);
  CHECK(c.show(0).files == 2);
  CHECK(c.counted(0) == "2500 full");
  CHECK(c.add(0, "q=xxx").addition.added == 0);
}

TEST_CASE(
    "cases: a case outlives the retention period and restarts, and closing the case deletes all "
    "its replicas",
    "[node]") {
  case_cluster c(3);
  c.start_cluster();
  c.send_hour(0, c.hour() - 46, 10, "evidence");
  c.add(0, "q=evidence");
  c.skip(std::chrono::hours(4));
  REQUIRE(c.soon([&] { return c.lines(1, "q=evidence").empty(); }, std::chrono::minutes(30)));
  const std::vector<std::size_t> homes = c.settle();
  c.kill(homes[0]);
  REQUIRE(c.start(homes[0]));
  REQUIRE(c.all_see(3));
  CHECK(c.counted(homes[0]) == "10 full");

  REQUIRE(c.stop(homes[1]) == 0);
  CHECK(c.close(homes[0], 2) == 409);
  CHECK(c.close(homes[0], 1) == 200);
  CHECK(c.ask(homes[0], http::method::get, "/-/cases/leak").status == 404);
  CHECK(c.case_files(homes[0]).empty());
  REQUIRE(c.start(homes[1]));
  CHECK(c.soon([&] { return c.holders().empty(); }, std::chrono::seconds(30)));
}

TEST_CASE(
    "cases: if a store is lost, the status warns until its case files have been replicated again",
    "[node]") {
  case_cluster c(3);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  c.add(0, "q=line");
  const std::vector<std::size_t> homes = c.settle();
  c.kill(homes[0]);
  CHECK(c.soon([&] { return c.says(homes[1], "the case leak has only 1 of 2 replicas"); }));
  CHECK(c.soon([&] { return c.holders().size() == 2; }));
  CHECK(c.soon([&] { return !c.says(homes[1], "the case leak"); }));
  CHECK(c.show(homes[1]).copies == 2);
}

TEST_CASE(
    "K19 cases: a search is partial if the number of stores down equals the replication factor",
    "[node]") {
  case_cluster c(3);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  c.add(0, "q=line");
  c.kill(1);
  CHECK(c.counted(0) == "10 degraded");
  c.kill(2);
  CHECK(c.counted(0) == "10 partial");
}

TEST_CASE(
    "cases: a node does not delete its case files if the documents that describe the cases are "
    "damaged",
    "[node]") {
  case_cluster c(1);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  c.add(0, "q=line+1");
  REQUIRE(c.stop(0) == 0);
  c.host(0).disk().bit_flip(c.config[0].st.log.path + "/documents.json", 0);
  REQUIRE(c.start(0));
  c.add(0, "q=line+2", "another");
  c.skip(std::chrono::hours(2));
  c.world.run_for(std::chrono::seconds(10));
  CHECK(c.case_files(0).size() == 2);
}

TEST_CASE(
    "K13 cases: a store that is being drained deletes its case files only after other stores have "
    "them",
    "[node]") {
  case_cluster c(3);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  c.add(0, "q=line");
  const std::vector<std::size_t> homes = c.settle();
  const std::size_t other = the_third_node(homes);
  c.host(other).disk().set_read_only(true);
  REQUIRE(c.post(homes[0], "/-/drain") == 200);
  c.world.run_for(std::chrono::seconds(40));
  CHECK(c.status(homes[0])["store"]["case_files"] == 1);
  c.host(other).disk().set_read_only(false);
  CHECK(c.soon([&] { return c.case_files(homes[0]).empty(); }));
  CHECK(c.holders().size() == 2);
  CHECK_FALSE(c.status(homes[0])["store"].contains("case_files"));
}

TEST_CASE("cases: a damaged file is replaced, or results are partial if no good replica exists",
          "[node]") {
  case_cluster c(2);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  c.send_hour(0, c.hour() - 4, 10);
  c.add(0, "q=line");
  const std::string path = c.case_files(0).at(0);
  const auto bytes = [&](std::size_t i) {
    return env::read_file(c.host(i).stored(), path, 1U << 20U).value();
  };
  c.host(0).disk().bit_flip(path, 100);
  SECTION("a search causes the damaged case file to be replaced") {
    CHECK(c.counted(0) == "20 full");
    CHECK(bytes(0) == bytes(1));
    CHECK(c.case_files(0).size() == 2);
  }
  SECTION("the daily check replaces the damaged case file") {
    c.skip(std::chrono::hours(25));
    c.world.run_for(std::chrono::seconds(20));
    CHECK(bytes(0) == bytes(1));
  }
  SECTION("every replica of the case file is damaged") {
    c.host(1).disk().bit_flip(path, 200);
    CHECK(c.counted(0) == "10 partial");
    CHECK(c.soon([&] { return c.says(0, "1 file of the case leak is not on any running store"); }));
    CHECK(c.case_files(0).size() == 2);  // The damaged file is kept.
    CHECK(c.close(0, 1) == 200);
    CHECK(c.soon([&] { return c.holders().empty(); }));
  }
}

TEST_CASE("cases: lines added to a case on both sides of a network split all survive", "[node]") {
  case_cluster c(4);
  for (node::config& each : c.config) each.st.replication_factor = 3;
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10, "left");
  c.send_hour(0, c.hour() - 5, 10, "right");
  c.send_hour(0, c.hour() - 5, 10, "both");
  c.world.run_for(std::chrono::seconds(5));
  c.cut({0, 1}, {2, 3});
  REQUIRE(c.all_see(2, "alive", std::chrono::minutes(2)));
  const api::case_added left = c.add(0, "q=left&q=both");
  CHECK(left.copies == 2);
  CHECK(left.copies_wanted == 3);
  CHECK(left.addition.coverage == "partial");
  CHECK_FALSE(left.addition.missing.empty());
  c.add(3, "q=right&q=both");
  CHECK(c.counted(1) == "20 degraded");
  c.world.net().heal();
  REQUIRE(c.all_see(4, "alive", std::chrono::minutes(3)));
  CHECK(c.soon([&] { return c.show(1).copies >= 3; }));
  for (std::size_t i = 0; i < 4; ++i) CHECK(c.counted(i) == "30 full");
  CHECK(c.show(2).additions.size() == 2);
}

TEST_CASE("cases: lines added to a case survive if the other side of a network split closes it",
          "[node]") {
  case_cluster c(2);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10, "first");
  c.send_hour(0, c.hour() - 5, 10, "second");
  c.add(0, "q=first");
  c.world.run_for(std::chrono::seconds(5));
  c.cut({0}, {1});
  REQUIRE(c.all_see(1, "alive", std::chrono::minutes(2)));
  CHECK(c.close(0, 1) == 200);
  CHECK(c.add(1, "q=first&q=second").addition.added == 10);
  c.world.net().heal();
  REQUIRE(c.all_see(2, "alive", std::chrono::minutes(3)));
  CHECK(c.counted(0) == "20 full");
  CHECK(c.show(0).additions.size() == 1);
}

TEST_CASE(
    "cases: an erasure reports that a case contains matching lines, but does not change the case",
    "[node]") {
  case_cluster c(2);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  c.add(0, "q=line+3&q=line+4&q=line+5");
  c.add(0, "q=line+9", "untouched");
  const auto preview = c.find({{"q", "line 2"}, {"q", "line 3"}, {"q", "line 4"}}, 1);
  REQUIRE(preview);
  REQUIRE(preview->found.cases.size() == 1);
  CHECK_THAT(preview->found.cases[0], Catch::Contains("the case leak holds 2 of these lines") &&
                                          Catch::Contains("whether to keep it or close it"));
  REQUIRE(c.confirm(preview->id, 1));
  CHECK(c.add(1, "q=line+5&before=2&after=0", "later").addition.found == 3);
  CHECK(c.ask(1, http::method::get, "/-/cases/later/store/query?format=raw").body ==
        "line 0\nline 1\nline 5\n");
  REQUIRE(c.soon_gone(preview->id));
  CHECK(c.search(1) == "line 3\nline 4\nline 5\n");
  CHECK(c.receipt(preview->id).facts.found.cases.size() == 1);
  CHECK(c.close(0, 1) == 200);
  CHECK(c.soon([&] { return c.files_with("line 4").empty(); }));
  CHECK(c.receipt(preview->id).facts.found.cases.empty());
}

TEST_CASE("cases: adding lines beyond the size limit is rejected and leaves no files behind",
          "[node]") {
  case_cluster c(1);
  c.config[0].st.cases_bytes_max = 2000;
  c.start_cluster();
  for (std::uint64_t i = 1; i <= 12; ++i) c.send_hour(0, c.hour() - i, 10);
  const case_cluster::reply refused = c.try_add(0, "q=line");
  CHECK(refused.status == 507);
  CHECK(refused.says("-store.cases-max"));
  CHECK(c.case_files(0).empty());
  CHECK(c.ask(0, http::method::get, "/-/cases/leak").status == 404);
}

TEST_CASE(
    "cases: a file that belongs to no case is deleted after an hour, but not while a store is down",
    "[node]") {
  case_cluster c(2);
  for (node::config& each : c.config) each.st.repair_after = std::chrono::hours(5);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  c.add(0, "q=line");
  REQUIRE(c.stop(0) == 0);
  c.host(0).disk().plant_file(
      c.config[0].st.log.path + "/cases/" + std::string(64, 'a') + ".flushed", "left over");
  REQUIRE(c.start(0));
  REQUIRE(c.all_see(2));
  c.world.run_for(std::chrono::seconds(10));
  REQUIRE(c.stop(1) == 0);
  c.skip(std::chrono::hours(2));
  c.world.run_for(std::chrono::seconds(10));
  CHECK(c.case_files(0).size() == 2);
  REQUIRE(c.start(1));
  CHECK(c.soon([&] { return c.case_files(0).size() == 1; }));
  CHECK(c.counted(0) == "10 full");
}

TEST_CASE("K30 cases: a case can be opened only after all nodes have been upgraded", "[node]") {
  case_cluster c(2);
  c.config[1].reads &= ~cluster::cases_format;
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 10);
  const auto manifest = [&c](std::size_t i) {
    return env::read_file(c.host(i).stored(), c.config[i].st.log.path + "/oklog.json", 4096)
        .value();
  };
  const case_cluster::reply refused = c.try_add(0, "q=line");
  CHECK(refused.status == 409);
  CHECK(refused.says("not all nodes support this feature yet"));
  CHECK_THAT(manifest(0), !Catch::Contains("cases"));
  REQUIRE(c.stop(1) == 0);
  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.start(1));
  REQUIRE(c.all_see(2));
  c.world.run_for(std::chrono::seconds(10));
  CHECK(c.add(0, "q=line").copies == 2);
  CHECK_THAT(manifest(0), Catch::Contains("cases"));
  CHECK_THAT(manifest(1), Catch::Contains("cases"));
}

TEST_CASE("cases: only admins can see a case or its query, and their actions are audited",
          "[node]") {
  case_cluster c(1);
  c.config[0].access.file = "access";
  c.host(0).disk().plant_file("access", by_token("ops admin *", 1) + by_token("ann read *", 2));
  REQUIRE(c.start(0));
  c.token = 1;
  REQUIRE(c.ask(0, http::method::post, "/ingest/lines", "by mallory\n").status / 100 == 2);
  CHECK(c.add(0, "q=mallory").addition.by == "ops");
  const std::string hash(64, 'b');
  CHECK(c.ask(0, http::method::post, "/-/cases/leak/exported?manifest=" + hash).status == 200);
  CHECK(c.ask(0, http::method::post, "/-/cases/leak/exported?manifest=x").status == 400);
  CHECK(c.ask(0, http::method::get, "/documents/case").status == 404);
  c.token = 2;
  for (const char* target : {"/-/cases", "/-/cases/leak", "/-/cases/leak/store/query",
                             "/-/cases/_files", "/documents/_exchange"}) {
    CHECK(c.ask(0, http::method::get, target).status == 403);
  }
  CHECK(c.try_add(0, "q=mallory").status == 403);
  CHECK(c.close(0, 1) == 403);
  c.token = 1;
  CHECK(c.close(0, 1) == 200);
  const auto audit = c.ask(0, http::method::get, "/store/query?topic=oklog-audit");
  CHECK(audit.says("found 1 lines and added 1, coverage full"));
  CHECK(audit.says("exported, manifest sha256 " + hash));
  CHECK(audit.says("case leak: closed"));
  CHECK_FALSE(audit.says("mallory"));
}

TEST_CASE(
    "cases: a large set of added lines is recorded in several documents, and a missing document is "
    "detected",
    "[node]") {
  node::case_file_map files;
  for (std::uint64_t i = 0; i < 450; ++i) {
    const std::string hash = to_hex(hash128{i, i}) + to_hex(hash128{});
    files[hash] = {hash, 1U << 30U, 1U << 30U, ulid_min, ulid_max};
  }
  api::case_addition addition;
  addition.question.assign(api::case_question_bytes_max, 'q');
  addition.note.assign(api::case_note_bytes_max, '\1');
  addition.missing.assign(11, std::string(300, '"'));
  const auto documents = node::addition_documents("leak", addition, files);
  REQUIRE(documents.size() == 3);
  document::document_set document_set;
  const auto put = [&document_set](const std::string& name, const std::string& text) {
    document::edition e;
    e.text = text;
    REQUIRE(document_set.write({node::case_kind, name}, e, ulid{1, document_set.size()}));
  };
  for (const auto& [name, text] : documents) {
    put(name, text);
    const node::case_ledger ledger = node::read_case_ledger(document_set);
    CHECK(ledger.open.at("leak").gaps.empty() == (document_set.size() == 3));
    CHECK(ledger.open.at("leak").additions.size() == 1);
  }
  CHECK(node::read_case_ledger(document_set).needed.size() == 450);
  put("newer", R"({"format":2})");
  CHECK(node::read_case_ledger(document_set).has_unreadable);
  CHECK_FALSE(node::read_case_ledger(document_set).open.at("leak").gaps.empty());
}

}  // namespace oklog::node_test
