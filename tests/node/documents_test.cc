// Tests that documents reach every node, including nodes that were down when they were written.
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "node/documents/machine_reach.h"
#include "node/one_node.h"
#include "node/rights.h"
#include "node/whole_nodes.h"
#include "oklog/api/document_api.h"

using namespace oklog;
using namespace oklog::node_test;
using namespace std::chrono_literals;

namespace {

// Returns a managed output that is paused, because these tests only check how it is replicated.
std::string paused_transfer(int number) {
  return R"({"question":"q=ERROR","from":"2026-12-20T21:00:00Z","to":"https://backup/)" +
         std::to_string(number) + R"(","settings":{},"paused":true})";
}

awaitable<answer> sent_by(env::environment from, http::client_request what) {
  http::client client(from);
  answer a;
  auto got = co_await client.send(std::move(what));
  if (!got) co_return a;
  a.status = got->status();
  a.headers = got->headers();
  const auto body = co_await got->read_all(1 << 20);
  if (body) a.body = *body;
  co_return a;
}

struct cluster_of_writers : whole_nodes {
  using whole_nodes::whole_nodes;

  std::string url(std::size_t i) { return "http://" + host(i).ip() + ":7650"; }
  result<api::named_edition> write(std::size_t i, const std::string& name, int number,
                                   const document::version& before = {}) {
    const document::title of{"transfer", name};
    return world.run(api::write_document(http::client(client_env()), url(i), of,
                                         paused_transfer(number), before));
  }
  result<> remove(std::size_t i, const std::string& name, const document::version& at) {
    const document::title of{"transfer", name};
    return world.run(api::delete_document(http::client(client_env()), url(i), of, at));
  }
  // Returns the version of the document that is in effect on node `i`, or 0 if there is none.
  document::version at(std::size_t i, const std::string& name) {
    const document::title of{"transfer", name};
    const auto read = world.run(api::read_document(http::client(client_env()), url(i), of));
    return read ? read->is.at : document::version{};
  }
  std::string shown(std::size_t i, const std::string& name) {
    return get(i, "/documents/transfer/" + name + "?history=1");
  }
  bool until(const std::function<bool()>& what, duration patience) {
    const duration end = world.elapsed() + patience;
    while (!what() && world.elapsed() < end) world.run_for(100ms);
    return what();
  }
};

}  // namespace

TEST_CASE("documents: a write to one node reaches all nodes, including one that was down") {
  cluster_of_writers c(5);
  // Ingesters also store documents.
  for (const std::size_t i : {3U, 4U}) c.config[i].store = false;
  c.start_all();
  REQUIRE(c.all_see(5));
  const auto first = c.write(3, "errors", 1);
  REQUIRE(first);
  const auto has_first = [&](std::size_t i) { return c.at(i, "errors") == first->is.at; };
  CHECK(c.until(
      [&] {
        return std::ranges::all_of(std::array{0U, 1U, 2U, 3U, 4U}, has_first);
      },
      3s));
  CHECK(c.write(0, "errors", 2).error().code == errc::conflict);

  c.kill(2);
  const auto second = c.write(0, "errors", 2, first->is.at);
  REQUIRE(second);
  const auto other = c.write(1, "others", 3);
  REQUIRE(other);
  REQUIRE(c.until([&] { return c.at(4, "others") == other->is.at; }, 6s));
  REQUIRE(c.remove(4, "others", other->is.at));
  CHECK(c.write(4, "errors", 3, first->is.at).error().code == errc::conflict);
  REQUIRE(c.start(2));
  CHECK(c.until([&] { return c.at(2, "errors") == second->is.at; }, 6s));
  CHECK(c.at(2, "others") == document::version{});
  // With all other nodes down, the node must load the documents from its own disk.
  CHECK(c.stop(2) == 0);
  for (const std::size_t i : {0U, 1U, 3U, 4U}) c.kill(i);
  REQUIRE(c.start(2));
  CHECK(c.at(2, "errors") == second->is.at);
  CHECK(c.at(2, "others") == document::version{});
}

TEST_CASE(
    "documents: a node that has just started cannot overwrite a change that was made while it was "
    "down") {
  cluster_of_writers c(3);
  c.start_all();
  REQUIRE(c.all_see(3));
  const auto first = c.write(0, "errors", 1);
  REQUIRE(first);
  REQUIRE(c.until([&] { return c.at(2, "errors") == first->is.at; }, 3s));
  CHECK(c.stop(2) == 0);
  const auto second = c.write(0, "errors", 2, first->is.at);
  REQUIRE(second);
  REQUIRE(c.start(2));
  CHECK(c.write(2, "errors", 3, first->is.at).error().code == errc::conflict);
  CHECK(c.stop(2) == 0);
  REQUIRE(c.start(2));
  CHECK(c.write(2, "errors", 3, second->is.at));
}

TEST_CASE(
    "documents: after conflicting writes during a network split, all nodes agree on the same "
    "version") {
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    cluster_of_writers c(4, seed);
    c.start_all();
    REQUIRE(c.all_see(4));
    const auto old = c.write(0, "errors", 1);
    REQUIRE(old);
    REQUIRE(c.until([&] { return c.at(3, "errors") == old->is.at; }, 3s));
    c.cut({0, 1}, {2, 3});
    REQUIRE(c.until([&] { return c.count(0, "alive") == 2 && c.count(3, "alive") == 2; }, 1min));
    const auto here = c.write(0, "errors", 2, old->is.at);
    const auto there = c.write(3, "errors", 3, old->is.at);
    REQUIRE(here);
    REQUIRE(there);
    const auto again = c.write(2, "errors", 4, there->is.at);
    REQUIRE(again);
    REQUIRE(c.write(1, "more", 5));
    c.world.net().heal();
    const auto same = [&] {
      bool all = true;
      for (std::size_t i = 0; i < 4; ++i) {
        all = all && c.at(i, "errors") == again->is.at && c.at(i, "more").number == 1;
      }
      return all;
    };
    CHECK(c.until(same, 2min));
    const auto j = nlohmann::json::parse(c.shown(1, "errors"));
    REQUIRE(j["versions"].size() == 4);
    int overruled = 0;
    for (const auto& v : j["versions"]) {
      if (!v.contains("overruled")) continue;
      ++overruled;
      CHECK(v["version"] == format(here->is.at));
    }
    CHECK(overruled == 1);
  }
}

TEST_CASE(
    "documents: a write that reaches too few disks fails, with a warning that it may still take "
    "effect") {
  cluster_of_writers c(3);
  c.start_all();
  REQUIRE(c.all_see(3));
  for (const std::size_t i : {1U, 2U}) c.host(i).disk().set_read_only(true);
  const auto done = c.write(0, "errors", 1);
  for (const std::size_t i : {1U, 2U}) c.host(i).disk().set_read_only(false);
  REQUIRE_FALSE(done);
  CHECK(done.error().code == errc::timeout);
  CHECK(done.error().what.find("on only 1 of 3 required nodes, but it may still take effect") !=
        std::string::npos);
  CHECK(c.until([&] { return c.at(2, "errors").number == 1; }, 10s));
}

TEST_CASE("documents: a crash at any moment leaves either the old or the new version") {
  const auto put = [](one_node& n, int number, const std::string& before) {
    http::client_request what;
    what.method = http::method::put;
    what.url = "/documents/transfer/errors";
    what.body = paused_transfer(number);
    what.headers.push_back(before.empty() ? http::header{"If-None-Match", "*"}
                                          : http::header{"If-Match", before});
    return n.world.run(n.asking(std::move(what)));
  };
  bool survived = false;
  for (std::uint64_t operation = 1; !survived; ++operation) {
    one_node n(operation);
    REQUIRE(n.start());
    const auto first = put(n, 1, "");
    REQUIRE(first.status == 200);
    const auto version = nlohmann::json::parse(first.body)["version"].get<std::string>();
    n.host.crash_before_operation(operation);
    const auto second = put(n, 2, version);
    survived = !n.died();
    if (survived) n.crash();
    REQUIRE(n.start());
    const auto now = n.get("/documents/transfer/errors");
    REQUIRE(now.status == 200);
    const bool is_new = now.body.find("backup/2") != std::string::npos;
    CHECK((is_new || now.body.find("backup/1") != std::string::npos));
    if (second.status == 200) CHECK(is_new);
    REQUIRE(operation < 100);
  }
}

TEST_CASE(
    "documents: a damaged file is set aside, and the documents in it are fetched from other "
    "nodes") {
  cluster_of_writers c(2);
  c.start_all();
  REQUIRE(c.all_see(2));
  const auto at = c.write(0, "errors", 1);
  REQUIRE(at);
  CHECK(c.stop(1) == 0);
  if (!c.host(1).alive()) c.host(1).start();
  REQUIRE(env::write_file(c.host(1).env().fs, "data/store", "documents.json", "{\"format\":1"));
  REQUIRE(c.start(1));
  CHECK(c.logged(1, "could not be read, so this node will fetch them from the other nodes"));
  CHECK(c.until([&] { return c.at(1, "errors") == at->is.at; }, 6s));
  CHECK(c.host(1).disk().contents("data/store/documents.json.damaged"));
}

TEST_CASE("documents: the API enforces permissions and rejects invalid or conflicting writes") {
  one_node n;
  constexpr std::uint8_t admin = 1, reader = 2, developer = 3;
  n.host.disk().plant_file("access", by_token("ops admin *", admin) +
                                         by_token("ann read *", reader) +
                                         by_token("dev read web", developer));
  n.config.access.file = "access";
  n.config.access.own_key.fill(1);
  REQUIRE(n.start());
  const auto ask = [&](http::method how, const std::string& path, std::uint8_t who,
                       http::header_list more = {}, const std::string& body = paused_transfer(1)) {
    http::client_request what;
    what.method = how;
    what.url = "/documents/" + path;
    what.headers = bearer(who);
    what.headers.insert(what.headers.end(), more.begin(), more.end());
    if (how == http::method::put) what.body = body;
    return n.world.run(n.asking(std::move(what)));
  };
  using http::method;
  const http::header_list fresh{{"If-None-Match", "*"}};
  CHECK(ask(method::put, "transfer/errors", reader, fresh).status == 403);
  CHECK(ask(method::put, "transfer/errors", admin).status == 400);
  CHECK(ask(method::put, "transfer/errors", admin, {{"If-Match", "x"}}).status == 400);
  CHECK(ask(method::put, "transfer/.x", admin, fresh).status == 404);
  CHECK(ask(method::put, "nosuch/errors", admin, fresh).status == 404);
  const auto wrong = ask(method::put, "transfer/errors", admin, fresh, "{\n\"to\": x}");
  CHECK(wrong.status == 400);
  CHECK(wrong.body.starts_with("line 2, column 7: "));
  const std::string long_text = "{\"to\":\"" + std::string(document::text_bytes_max, 'x') + "\"}";
  CHECK(ask(method::put, "transfer/errors", admin, fresh, long_text).status == 400);

  const auto written = ask(method::put, "transfer/errors", admin, fresh);
  REQUIRE(written.status == 200);
  const auto j = nlohmann::json::parse(written.body);
  CHECK(j["author"] == "ops");
  CHECK(j["document"]["question"] == "q=ERROR");
  const std::string etag = written.header("ETag");
  CHECK(etag == "\"" + j["version"].get<std::string>() + "\"");
  const auto again = ask(method::put, "transfer/errors", admin, fresh);
  CHECK(again.status == 409);
  CHECK(nlohmann::json::parse(again.body)["version"] == j["version"]);

  CHECK(ask(method::get, "transfer/errors", reader).status == 200);
  CHECK(ask(method::get, "transfer", reader).body.find("errors") != std::string::npos);
  CHECK(ask(method::get, "transfer", developer).status == 403);
  CHECK(ask(method::del, "transfer/errors", admin, {{"If-Match", etag}}).status == 200);
  CHECK(ask(method::del, "transfer/errors", admin, {{"If-Match", etag}}).status == 404);
  CHECK(ask(method::get, "transfer/errors", reader).status == 404);
  const auto changed = ask(method::put, "transfer/errors", admin, {{"If-Match", etag}});
  CHECK(changed.status == 409);
  CHECK(nlohmann::json::parse(changed.body)["deleted"] == true);
  const auto audit = n.get("/store/query?topic=oklog-audit&from=1h&q=document").status;
  CHECK(audit == 401);
  http::client_request question;
  question.url = "/store/query?topic=oklog-audit&from=1h&q=errors:";
  question.headers = bearer(admin);
  const auto lines = n.world.run(n.asking(std::move(question)));
  CHECK(lines.body.find("transfer errors: version " + j["version"].get<std::string>() +
                        " is in force") != std::string::npos);
  CHECK(lines.body.find(" deletes it") != std::string::npos);
}

TEST_CASE("documents: settings that refer to files or programs on the node are detected") {
  using node::reaches_machine;
  for (const char* text :
       {R"({"to":"file:/home/me/.ssh/authorized_keys"})", R"({"to":"FILE:///x"})", R"({"to":"/x"})",
        R"({"to":"-"})", R"({"to":1})", R"({"to":"https://h","settings":{"token.file":"/x"}})",
        R"({"to":"kafka://k/t","settings":{"plugin.library.paths":"x"}})",
        R"({"to":"kafka://k/t","settings":{"SASL.Kerberos.kinit.cmd":"x"}})",
        R"({"to":"kafka://k/t","settings":{"ssl.ca.location":"x"}})",
        R"({"notify":["https://h","file:/x"]})", R"({"notify":"file:/x"})",
        R"({"to":"https://h","settings":[]})"}) {
    INFO(text);
    CHECK(reaches_machine(text));
  }
  for (const char* text : {R"({"to":"es://search:9200/logs-%Y.%m.%d","question":"q=file:"})",
                           R"({"to":"kafka://k:9092/t","settings":{"client.id":"x"}})",
                           R"({"notify":["alertmanager://h"],"settings":{"label.path":"x"}})",
                           R"({"question":"q=x"})", R"({"notify":["https://h"],"settings":{}})"}) {
    INFO(text);
    CHECK_FALSE(reaches_machine(text));
  }
}

TEST_CASE(
    "documents: without an access file, only local clients may save settings that refer to files "
    "on the node") {
  one_node n;
  REQUIRE(n.start());
  const std::string to_file =
      R"({"question":"q=x","from":"2026-12-20T21:00:00Z","to":"file:/tmp/x.log",
          "paused":true})";
  const auto put = [&n](bool local, const std::string& text, const std::string& before,
                        http::header_list more = {}) {
    http::client_request what;
    what.method = http::method::put;
    what.url = (local ? "http://127.0.0.1:7650" : n.api()) + "/documents/transfer/x";
    what.body = text;
    what.headers = std::move(more);
    what.headers.push_back(before.empty() ? http::header{"If-None-Match", "*"}
                                          : http::header{"If-Match", before});
    return n.world.run(sent_by(local ? n.host.env() : n.client.env(), std::move(what)));
  };
  constexpr bool here = true, elsewhere = false;
  const auto refused = put(elsewhere, to_file, "");
  CHECK(refused.status == 400);
  CHECK(refused.body.find("docs/access.md") != std::string::npos);
  CHECK(put(here, to_file, "", {{"X-Forwarded-For", "10.0.0.9"}}).status == 400);
  CHECK(put(here, to_file, "", {{std::string(http::relayed_header), "1"}}).status == 400);
  const auto written = put(here, to_file, "");
  REQUIRE(written.status == 200);
  // A remote client may save the output as paused, but may not change its destination.
  std::string other = to_file;
  other.replace(other.find("x.log"), 5, "y.log");
  const std::string etag = written.header("ETag");
  CHECK(put(elsewhere, other, etag).status == 400);
  CHECK(put(elsewhere, to_file, etag).status == 200);
  // A remote client also cannot read the node's files through a test notification.
  http::client_request trial;
  trial.method = http::method::post;
  trial.url = n.api() + "/standing/alert/_test";
  trial.body = R"({"question":"q=x","more_than":1,"notify":["https://h/"],
                   "settings":{"token.file":"/etc/passwd"}})";
  const auto tried = n.world.run(sent_by(n.client.env(), std::move(trial)));
  CHECK(tried.status == 400);
  CHECK(tried.body.find("docs/access.md") != std::string::npos);
}

namespace {

// A node with an access file, plus helpers that send requests for its documents.
struct saving_node : one_node {
  static constexpr std::uint8_t admin = 1, reader = 2, developer = 3, sender = 4;
  explicit saving_node(const std::string& more_lines = "") {
    host.disk().plant_file("access", by_token("ops admin *", admin) +
                                         by_token("ann read *", reader) +
                                         by_token("dev read web", developer) +
                                         by_token("agents write *", sender) + more_lines);
    config.access.file = "access";
    config.access.own_key.fill(1);
    REQUIRE(start());
  }
  // Saves a document, or deletes it if `body` is empty. `version` is empty for a new document.
  answer save(const std::string& target, http::header_list headers, const std::string& body,
              const std::string& version = "") {
    http::client_request what;
    what.method = body.empty() ? http::method::del : http::method::put;
    what.url = target;
    what.headers = std::move(headers);
    what.headers.push_back(version.empty() ? http::header{"If-None-Match", "*"}
                                           : http::header{"If-Match", version});
    what.body = body;
    return world.run(asking(std::move(what)));
  }
  http::header cookie_of(std::uint8_t who) {
    const std::string set = ask(http::method::post, "/-/login", bearer(who)).header("Set-Cookie");
    return {"Cookie", set.substr(0, set.find(';'))};
  }
};

std::string saved_search(const std::string& query_string) {
  return R"({"title":"Errors","query":")" + query_string + "\"}";
}

}  // namespace

TEST_CASE(
    "documents: a session cookie can save only searches and dashboards, from the same origin") {
  saving_node n;
  const std::string search = saved_search("?q=error");
  const http::header cookie = n.cookie_of(saving_node::admin);
  const http::header own{"Origin", n.api()};
  CHECK(n.save("/documents/search/a", {own}, search).status == 401);
  CHECK(n.save("/documents/search/a", {cookie}, search).status == 401);
  CHECK(n.save("/documents/search/a", {cookie, {"Origin", "http://other"}}, search).status == 403);
  CHECK(n.save("/documents/search/a", {cookie, {"Origin", "null"}}, search).status == 403);
  CHECK(n.save("/documents/search/a", bearer(saving_node::sender), search).status == 403);
  CHECK(n.save("/documents/transfer/a", {cookie, own}, paused_transfer(1)).status == 403);
  CHECK(n.save("/documents/search/a", {cookie, own}, paused_transfer(1)).status == 400);
  CHECK(n.save("/documents/search/a/b", {cookie, own}, search).status == 404);
  const answer written = n.save("/documents/search/a", {cookie, own}, search);
  REQUIRE(written.status == 200);
  CHECK(nlohmann::json::parse(written.body)["author"] == "ops");
  CHECK(n.save("/documents/search/a", {cookie, own}, "", written.header("ETag")).status == 200);
  const std::string dashboard_document =
      R"({"title":"Wall","panels":[{"kind":"list","query":"?q="}]})";
  CHECK(n.save("/documents/board/a", {n.cookie_of(saving_node::reader), own}, dashboard_document)
            .status == 200);
  CHECK(n.save("/documents/board/b", bearer(saving_node::reader), dashboard_document).status ==
        200);
}

TEST_CASE("documents: without a token, a browser can save only through a known host name") {
  saving_node n(open_line);
  const std::string search = saved_search("?q=error");
  CHECK(n.save("/documents/search/a", {{"Origin", n.api()}}, search).status == 200);
  const std::string named = "http://" + n.host.name() + ":7650";
  http::client_request what;
  what.method = http::method::put;
  what.url = named + "/documents/search/b";
  what.headers = {{"Origin", named}, {"If-None-Match", "*"}};
  what.body = search;
  const answer refused = n.world.run(sent_by(n.client.env(), std::move(what)));
  CHECK(refused.header("X-Oklog-Refusal") == "page_needs_known_host");
}

TEST_CASE(
    "documents: a saved search and its history are hidden from users who may not read its topics") {
  saving_node n;
  const http::header_list all = bearer(saving_node::reader);
  const http::header_list some = bearer(saving_node::developer);
  const auto get = [&](const std::string& target) {
    return n.ask(http::method::get, target, some);
  };
  const std::string path = "/documents/search/a";
  const std::string hidden = n.save(path, all, saved_search("?topic=billing")).header("ETag");
  REQUIRE(n.save("/documents/search/b", all, saved_search("?q=error")).status == 200);
  const auto list = nlohmann::json::parse(get("/documents/search").body)["documents"];
  REQUIRE(list.size() == 1);
  CHECK(list[0]["read_only"] == true);
  CHECK(get(path).status == 404);
  CHECK(get(path + "?history=1").status == 404);
  CHECK(n.save(path, some, "", hidden).status == 404);
  const answer taken = n.save(path, some, saved_search("?q="));
  CHECK(taken.status == 403);
  CHECK(taken.header("X-Oklog-Refusal") == "name_taken");
  CHECK(n.save("/documents/search/b", some, saved_search("?q=")).status == 409);

  const std::string deleted = n.save(path, all, "", hidden).header("ETag");
  CHECK(get(path + "?history=1").status == 404);
  CHECK(n.save(path, some, saved_search("?q="), deleted).status == 404);
  REQUIRE(n.save(path, some, saved_search("?q=")).status == 200);
  CHECK(nlohmann::json::parse(get(path + "?history=1").body)["versions"].size() == 1);
  CHECK(n.ask(http::method::get, path + "?history=1", all).body.find("billing") !=
        std::string::npos);
}

TEST_CASE(
    "K30: while a node runs an older version, alerts on new patterns are refused and the history "
    "of dashboards is limited") {
  cluster_of_writers c(2);
  c.config[1].reads = cluster::labels_format;
  c.start_all();
  REQUIRE(c.all_see(2));
  const auto write = [&c](const document::title& of, const std::string& text,
                          const document::version& before) {
    return c.world.run(
        api::write_document(http::client(c.client_env()), c.url(0), of, text, before));
  };
  const std::string rule = R"({"question":"q=x","new":"7d"})";
  CHECK(write({"alert", "odd"}, rule, {}).error().what.find("older version") != std::string::npos);

  const nlohmann::json panel{{"kind", "bars"}, {"query", "?" + std::string(8000, 'x')}};
  const std::string dashboard_document =
      nlohmann::json{{"title", "x"}, {"panels", std::vector<nlohmann::json>(8, panel)}}.dump();
  std::map<std::string, document::version> versions;
  std::string name;
  for (int n = 0; n < 40; ++n) {
    name = std::to_string(n % 2);
    const auto done = write({"board", name}, dashboard_document, versions[name]);
    if (!done) {
      CHECK(done.error().what.find("Upgrade all nodes") != std::string::npos);
      break;
    }
    versions[name] = done->is.at;
  }
  CHECK(versions["0"].number + versions["1"].number == 34);

  c.config[1].reads = cluster::all_formats;
  REQUIRE(c.stop(1) == 0);
  REQUIRE(c.start(1));
  c.world.run_for(10s);
  CHECK(write({"alert", "odd"}, rule, {}));
  CHECK(write({"board", name}, dashboard_document, versions[name]));
}
