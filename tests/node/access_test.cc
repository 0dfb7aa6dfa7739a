// Tests a node's access control: the access file, tokens, request signatures and web UI sessions.
#include <algorithm>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <set>

#include "node/access/page_login.h"
#include "node/guarded_api.h"
#include "node/one_node.h"
#include "node/rights.h"

namespace oklog::guard_test {

using namespace node_test;
using namespace std::chrono_literals;
using access::scope;

namespace {

constexpr std::uint8_t watcher = 1, reader = 2, writer = 3, admin = 4, expired = 5, unknown = 6,
                       developer = 7;
const std::string rights = by_token("probe watch -", watcher) + by_token("ann read *", reader) +
                           by_token("agents write *", writer) + by_token("ops admin *", admin) +
                           by_token("old admin *", expired, " until=2020-01-01") +
                           by_token("dev read web,db", developer) +
                           "office admin * from:10.9.0.0/16\n";

// Lists every route with the permission that it requires. A new route fails the test until it is
// added here, so that its permission is a deliberate choice.
const std::set<std::pair<std::string, scope>> declared = {
    {"/-/healthy", scope::open},
    {"/health", scope::open},
    {"/-/ready", scope::open},
    {"/", scope::open},
    {"/ui", scope::open},
    {"/ui/", scope::open},
    {"/-/logout", scope::open},
    {"/-/sessions/end", scope::admin},
    {"/-/signin", scope::open},
    {"/-/signin/callback", scope::open},
    {"/-/signin/end", scope::open},
    {"/-/signin/renew", scope::open},
    {"/-/signin/settings", scope::open},
    {"/-/login", scope::watch},
    {"/metrics", scope::watch},
    {"/-/status", scope::watch},
    {"/-/cluster", scope::watch},
    {"/store/", scope::read},
    {"/store/query", scope::read},
    {"/store/histogram", scope::read},
    {"/store/fields", scope::read},
    {"/store/calc", scope::read},
    {"/store/sorted", scope::read},
    {"/store/changes", scope::read},
    {"/store/patterns", scope::read},
    {"/store/sightings", scope::read},
    {"/store/lists/", scope::read},
    {"/-/lists/_files", scope::internal},
    {"/store/labels", scope::read},
    {"/store/search", scope::read},
    {"/store/why", scope::read},
    {"/mcp", scope::read},
    {"/store/stream", scope::read},
    {"/ingest/next", scope::internal},
    {"/ingest/waiting", scope::internal},
    {"/ingest/read", scope::internal},
    {"/ingest/commit", scope::internal},
    {"/ingest/failed", scope::internal},
    {"/ingest/renew", scope::internal},
    {"/ingest/release", scope::internal},
    {"/ingest/_segmentstate", scope::internal},
    {"/ingest/_clusterstate", scope::internal},
    {"/ingest/_query", scope::internal},
    {"/ingest/_context", scope::internal},
    {"/ingest/_labels", scope::internal},
    {"/ingest/_stream", scope::internal},
    {"/store/replicate", scope::internal},
    {"/store/_piece", scope::internal},
    {"/store/_roster", scope::internal},
    {"/store/_catalogue", scope::internal},
    {"/store/_confirm", scope::internal},
    {"/store/_pin", scope::internal},
    {"/store/_context", scope::internal},
    {"/store/_labels", scope::internal},
    {"/store/_query", scope::internal},
    {"/store/_stream", scope::internal},
    {"/store/_clusterstate", scope::internal},
    {"/store/_verify", scope::admin},
    {"/store/_verify_bucket", scope::admin},
    {"/-/backup", scope::admin},
    {"/-/backup/read", scope::admin},
    {"/-/backup/_own", scope::internal},
    {"/documents/", scope::read},
    {"/documents/", scope::admin},
    {"/documents/search/", scope::read},
    {"/documents/search/", scope::save},
    {"/documents/board/", scope::read},
    {"/documents/board/", scope::save},
    {"/documents/alert", scope::read},
    {"/documents/alert/", scope::read},
    {"/documents/alert/", scope::alert},
    {"/documents/receiver", scope::read},
    {"/documents/_reach", scope::read},
    {"/documents/_exchange", scope::internal},
    {"/standing", scope::read},
    {"/standing/_own", scope::internal},
    {"/standing/_end", scope::internal},
    {"/standing/_notes", scope::internal},
    {"/standing/alert/_test", scope::alert},
    {"/standing/_notes/read", scope::internal},
    {"/store/records", scope::read},
    {"/store/records/follow", scope::read},
    {"/store/hours", scope::read},
    {"/agents", scope::read},
    {"/agents/", scope::read},
    {"/agents/", scope::write},
    {"/agents/", scope::admin},
    {"/agents/_own", scope::internal},
    {"/agents/_forget", scope::internal},
    {"/ingest/_holdings", scope::internal},
    {"/-/keep", scope::read},
    {"/-/keep", scope::admin},
    {"/-/keep/plan", scope::read},
    {"/-/keep/_own", scope::internal},
    {"/-/config/sets", scope::read},
    {"/-/config/sets", scope::save},
    {"/-/config/check", scope::read},
    {"/-/drop", scope::read},
    {"/-/drop", scope::admin},
    {"/-/drop/plan", scope::read},
    {"/-/drop/_own", scope::internal},
    {"/-/hold", scope::admin},
    {"/-/hold/resume", scope::admin},
    {"/-/hold/_own", scope::internal},
    {"/-/erase/_exchange", scope::internal},
    {"/-/erase", scope::admin},
    {"/-/erase/find", scope::admin},
    {"/-/erase/end", scope::admin},
    {"/-/erase/_own", scope::internal},
    {"/-/erase/_files", scope::internal},
    {"/-/cases", scope::admin},
    {"/-/cases/", scope::admin},
    {"/-/cases/_files", scope::internal},
    {"/-/drain", scope::admin},
    {"/-/losses/dismiss", scope::admin},
    {"/-/forget", scope::admin},
    {"/-/bucket", scope::watch},
    {"/-/bucket/adopt", scope::admin},
    {"/-/bucket/accept-loss", scope::admin},
    {"/-/bucket/erase-versions", scope::admin},
    {"/-/bucket/_list", scope::internal},
    // Loki's read API.
    {"/loki/api/v1/query_range", scope::read},
    {"/loki/api/v1/query", scope::read},
    {"/loki/api/v1/tail", scope::read},
    {"/api/prom/query", scope::read},
    {"/api/prom/tail", scope::read},
    {"/loki/api/v1/labels", scope::read},
    {"/loki/api/v1/label", scope::read},
    {"/loki/api/v1/label/", scope::read},
    {"/loki/api/v1/series", scope::read},
    {"/loki/api/v1/index/stats", scope::read},
    {"/loki/api/v1/index/volume", scope::read},
    {"/loki/api/v1/index/volume_range", scope::read},
    {"/loki/api/v1/detected_labels", scope::read},
    {"/loki/api/v1/detected_fields", scope::read},
    {"/loki/api/v1/detected_field/", scope::read},
    {"/loki/api/v1/patterns", scope::read},
    {"/loki/api/v1/drilldown-limits", scope::read},
    {"/loki/api/v1/status/buildinfo", scope::read},
    {"/loki/api/v1/format_query", scope::read},
    {"/api/prom/label", scope::read},
    {"/api/prom/label/", scope::read},
    {"/api/prom/series", scope::read},
    {"/prometheus/api/v1/rules", scope::read},
    {"/prometheus/api/v1/alerts", scope::read},
    {"/loki/api/v1/delete", scope::read},
    {"/loki/api/v1/", scope::read},
    {"/api/prom/", scope::read},
    {"/prometheus/api/v1/", scope::read},
    // These routes are for third-party shippers. Their setup requests reveal nothing and are open
    // to anyone, but sending lines requires the write permission.
    {"/ready", scope::open},
    {"/_license", scope::open},
    {"/_xpack", scope::open},
    {"/_cluster/health", scope::open},
    {"/_cluster/health/", scope::open},
    {"/_cat/health", scope::open},
    {"/_nodes/http", scope::open},
    {"/*", scope::open},
    {"/*", scope::write},
    {"/*/", scope::write},
    {"/_bulk", scope::write},
    {"/ingest/lines", scope::write},
    {"/gelf", scope::write},
    {"/loki/api/v1/push", scope::write},
    {"/api/prom/push", scope::write},
    {"/v1/logs", scope::write},
    {"/otlp/v1/logs", scope::write},
    {"/opentelemetry.proto.collector.logs.v1.LogsService/Export", scope::write},
    {"/otlp/v1/", scope::write},
    {"/_index_template/", scope::open},
    {"/_index_template/", scope::write},
    {"/_template/", scope::open},
    {"/_template/", scope::write},
    {"/_component_template/", scope::open},
    {"/_component_template/", scope::write},
    {"/_data_stream/", scope::open},
    {"/_data_stream/", scope::write},
    {"/_ilm/policy/", scope::open},
    {"/_ilm/policy/", scope::write},
    {"/_alias/", scope::open},
    {"/_alias/", scope::write},
    {"/_ingest/pipeline/", scope::open},
    {"/_ingest/pipeline/", scope::write},
    {"/_aliases", scope::open},
    {"/_aliases", scope::write},
    {"/_refresh", scope::open},
    {"/_refresh", scope::write},
    {"/*/_refresh", scope::open},
    {"/*/_refresh", scope::write},
};

}  // namespace

TEST_CASE(
    "access: every route checks the required permission, whichever authentication method is used",
    "[node]") {
  one_node n;
  REQUIRE(n.start());
  guarded_api d(rights);
  REQUIRE(d.opened);
  std::size_t routes = 0;
  for (const http::route& to : n.routes()) {
    INFO(to.path);
    CHECK(declared.contains({to.path, to.needs}));
    ++routes;
    const scope s = to.needs;
    const bool open = s == scope::open;
    const bool watching = open || s == scope::watch;
    const bool reading = watching || s == scope::read || s == scope::save;
    const unsigned refused = open ? 0 : 401;
    CHECK(d.status(to) == refused);
    // Repeated attempts with a wrong token are throttled with status 429.
    for (const std::uint8_t wrong : {expired, unknown}) {
      const unsigned said = d.status(to, bearer(wrong));
      CHECK((open ? said == 0 : said == 401 || said == 429));
    }
    CHECK(d.status(to, bearer(watcher)) == (watching ? 0 : 403));
    CHECK(d.status(to, bearer(reader)) == (reading ? 0 : 403));
    CHECK(d.status(to, bearer(writer)) == (open || s == scope::write ? 0 : 403));
    CHECK(d.status(to, bearer(admin)) == 0);

    http::request by_node = d.request(to, {});
    by_node.headers = {{"Oklog-Proof", d.proof(by_node, 1)}};
    CHECK(d.status(by_node, to) == (s == scope::admin || s == scope::alert ? 401 : 0));
    CHECK(d.status(by_node, to) == refused);  // A replayed signature is refused.
    http::request by_stranger = d.request(to, {});
    by_stranger.headers = {{"Oklog-Proof", d.proof(by_stranger, 2)}};
    CHECK(d.status(by_stranger, to) == refused);

    http::request from_office = d.request(to, {});
    from_office.remote.ip = "10.9.1.1";
    from_office.host = "10.0.0.1:7650";
    const unsigned by_address = d.status(from_office, to);
    CHECK(by_address == (s == scope::internal ? 401 : 0));
  }
  CHECK(routes >= 40);
}

TEST_CASE("access: a node's request signature is valid only for the body that was signed",
          "[node]") {
  guarded_api d(rights);
  const http::route to = needing(scope::internal, http::method::post);
  http::request r = d.request(to, {});
  r.body = "as it was";
  r.headers = {{"Oklog-Proof", d.proof(r, 1)}};
  r.body.clear();
  REQUIRE(d.status(r, to) == 0);
  CHECK(r.who->role == access::role::node);
  r.body = "another one";
  CHECK(d.keeper->admit_body(r));
  r.body = "as it was";
  CHECK_FALSE(d.keeper->admit_body(r));
}

TEST_CASE("access: a token is accepted with the Bearer and ApiKey schemes", "[node]") {
  guarded_api d(rights);
  const http::route to = needing(scope::read);
  const std::string t = token_of(reader);
  CHECK(d.status(to, {{"Authorization", "Bearer " + t}}) == 0);
  CHECK(d.status(to, {{"authorization", "ApiKey " + t}}) == 0);
  CHECK(d.status(to, {{"Authorization", "Bearer " + t + "x"}}) == 401);
  CHECK(d.status(to, {{"Authorization", "Digest x"}}) == 401);
}

TEST_CASE("access: failed authentication attempts are throttled per address and token", "[node]") {
  guarded_api d(rights);
  const http::route to = needing(scope::read);
  for (int i = 0; i < 10; ++i) CHECK(d.status(to, bearer(unknown)) == 401);
  CHECK(d.status(to, bearer(unknown)) == 429);
  CHECK(d.status(to, bearer(expired)) == 401);
  CHECK(d.status(to, bearer(reader)) == 0);
  d.world.run_for(61s);
  CHECK(d.status(to, bearer(unknown)) == 401);
}

TEST_CASE("access: a client is authenticated by its address only if that cannot be spoofed",
          "[node]") {
  guarded_api d("office read * from:10.9.0.0/16\n");
  d.config.access.proxies = {"10.5.0.0/16"};
  d.config.api_hosts = {"logs.example"};
  REQUIRE(d.world.run(d.keeper->open()));
  const http::route to = needing(scope::read);
  const auto asked = [&](const std::string& ip, const std::string& host,
                         http::header_list headers = {}) {
    http::request r = d.request(to, std::move(headers));
    r.remote.ip = ip;
    r.host = host;
    return d.status(r, to);
  };
  for (const char* host : {"10.0.0.1:7650", "[fd00::1]:7650", "localhost:7650", "logs.example"}) {
    CHECK(asked("10.9.0.1", host) == 0);
  }
  // This simulates DNS rebinding, in which another site's host name resolves to this node.
  CHECK(asked("10.9.0.1", "evil.example:7650") == 401);
  CHECK(asked("10.0.0.7", "10.0.0.1:7650") == 401);
  // X-Forwarded-For does not authenticate a client, even if a trusted proxy sends it.
  CHECK(asked("10.5.0.1", "10.0.0.1:7650", {{"X-Forwarded-For", "10.9.0.1"}}) == 401);
  CHECK(asked("10.0.0.7", "10.0.0.1:7650", {{"X-Forwarded-For", "10.9.0.1"}}) == 401);
}

TEST_CASE(
    "access: behind proxies, the client's address is taken from the last hop that is not a trusted "
    "proxy",
    "[node]") {
  const auto made = node::client_addresses::make({"10.5.0.0/16"}, {});
  REQUIRE(made);
  const auto client = [&](const std::string& remote, http::header_list headers) {
    http::request r;
    r.remote.ip = remote;
    r.headers = std::move(headers);
    return made->of(r).ip;
  };
  CHECK(client("10.5.0.1", {{"X-Forwarded-For", "6.6.6.6, 7.7.7.7, 10.5.0.2"}}) == "7.7.7.7");
  CHECK(client("10.5.0.1", {{"X-Forwarded-For", "6.6.6.6"}, {"X-Forwarded-For", "8.8.8.8:99"}}) ==
        "8.8.8.8");
  CHECK(client("10.5.0.1", {{"X-Forwarded-For", "6.6.6.6, unknown"}}) == "10.5.0.1");
  CHECK(client("10.5.0.1", {}) == "10.5.0.1");
  CHECK(client("9.9.9.9", {{"X-Forwarded-For", "6.6.6.6"}}) == "9.9.9.9");
  CHECK_FALSE(node::client_addresses::make({"10.5.0.0/99"}, {}));
}

TEST_CASE("access: a web UI session cookie allows reading but not admin requests", "[node]") {
  guarded_api d(rights);
  const http::route reading = needing(scope::read);
  http::request r = d.request(reading, bearer(admin));
  REQUIRE(d.status(r, reading) == 0);
  const std::string value =
      access::begin_page_session(d.keys.pages(), *r.who, d.host.env().clock.now());
  const http::header_list cookie{{"Cookie", "a=b; oklog=" + value}};
  CHECK(d.status(reading, cookie) == 0);
  CHECK(d.status(needing(scope::watch), cookie) == 0);
  CHECK(d.status(needing(scope::admin), cookie) == 401);
  CHECK(d.status(needing(scope::internal), cookie) == 401);
  CHECK(d.status(reading, {{"Cookie", "oklog=" + value + "x"}}) == 401);
  d.host.disk().plant_file("access", by_token("ann read *", reader));
  d.world.run(d.keeper->reload());
  CHECK(d.status(reading, cookie) == 401);
}

TEST_CASE("access: changes from a browser require a token, even from a trusted address", "[node]") {
  guarded_api d(rights);
  const http::route to = needing(scope::admin, http::method::post);
  http::request r = d.request(to, {{"Origin", "http://10.0.0.1:7650"}});
  r.remote.ip = "10.9.1.1";
  r.host = "10.0.0.1:7650";
  CHECK(d.status(r, to) == 401);
  r.headers.push_back(bearer(admin).front());
  CHECK(d.status(r, to) == 0);
}

TEST_CASE(
    "access: an `open` entry in the access file admits all clients, and those without credentials "
    "are listed",
    "[node]") {
  guarded_api d(rights + open_line);
  for (const scope s : {scope::watch, scope::read, scope::internal, scope::admin}) {
    CHECK(d.status(needing(s)) == 0);
    CHECK(d.status(needing(s), bearer(unknown)) == 0);
    CHECK(d.status(needing(s), bearer(watcher)) == 0);
  }
  const auto visitors = d.keeper->by_open_line();
  REQUIRE(visitors.size() == 4);
  CHECK(visitors[0].who.from == "10.0.0.7");
  CHECK(visitors[0].times >= 2);
  d.world.run_for(3h);
  CHECK(d.keeper->by_open_line().empty());
}

TEST_CASE(
    "access: a client that is admitted only by the `open` entry is listed for as long as it stays "
    "connected",
    "[node]") {
  guarded_api d(rights + open_line);
  const auto replace_file = [&](const std::string& text) {
    d.host.disk().plant_file("access", text);
    d.world.run(d.keeper->reload());
  };
  http::request stream = d.request(needing(scope::read), {});
  CHECK(d.status(stream, needing(scope::read)) == 0);
  d.world.run_for(3h);
  CHECK(d.keeper->by_open_line().size() == 1);
  replace_file(rights + "more watch - from:10.1.0.0/16\n" + open_line);
  CHECK(d.keeper->by_open_line().size() == 1);
  replace_file(rights);
  CHECK(d.keeper->by_open_line().empty());
  replace_file(rights + open_line);
  CHECK(d.keeper->by_open_line().size() == 1);
  stream.who = access::anybody();
  d.world.run_for(3h);
  CHECK(d.keeper->by_open_line().empty());
}

TEST_CASE("access: a token that is sent unencrypted is reported", "[node]") {
  guarded_api d(rights);
  http::request r = d.request(needing(scope::read), bearer(reader));
  r.secure = true;
  CHECK(d.status(r, needing(scope::read)) == 0);
  CHECK(d.keeper->tokens_in_clear().empty());
  CHECK(d.status(needing(scope::read), bearer(reader)) == 0);
  REQUIRE(d.keeper->tokens_in_clear().size() == 1);
  CHECK(d.keeper->tokens_in_clear()[0].who.name == "ann");
}

TEST_CASE("access: a node does not start if the access file is missing, invalid or world-readable",
          "[node]") {
  const auto started = [](const std::optional<std::string>& text, bool open, std::string_view why) {
    one_node n;
    n.config.access.file = "access";
    if (text) n.host.disk().plant_file("access", *text);
    if (open) n.host.disk().set_open("access");
    const bool ready = n.start();
    CHECK((ready || n.logged(why)));
    return ready;
  };
  CHECK_FALSE(started(std::nullopt, false, "-access"));
  CHECK_FALSE(started("ann read\n", false, "-access: access: line 1"));
  CHECK_FALSE(
      started(rights, true,
              "access is readable by every user on this machine. To restrict it, run: chmod 600"));
  CHECK(started(rights, false, ""));
}

TEST_CASE("access: a node with peers does not start without a keyring or an `open` access entry",
          "[node]") {
  for (const bool open : {false, true}) {
    one_node n;
    n.config.access.file = "access";
    n.config.gossip.peers = {{"elsewhere", 7659}};
    n.host.disk().plant_file("access", open ? rights + open_line : rights);
    CHECK(n.start() == open);
    CHECK(n.logged("-cluster.keyring") != open);
    CHECK(n.logged("everyone admin * open") != open);
  }
}

TEST_CASE("access: an invalid access file is logged, and the last valid one remains in effect",
          "[node]") {
  one_node n;
  n.config.access.file = "access";
  n.host.disk().plant_file("access", rights);
  REQUIRE(n.start());
  const auto reads = [&](std::uint8_t number) {
    return n.ask(http::method::get, query_target(""), bearer(number)).status;
  };
  CHECK(reads(reader) == 200);
  CHECK(reads(unknown) == 401);
  n.host.disk().plant_file("access", "half a li");
  n.world.run_for(30s);
  CHECK(reads(reader) == 200);
  CHECK(n.logged("the last valid version remains in effect"));
  n.host.disk().plant_file("access", by_token("eve read *", unknown));
  n.world.run_for(30s);
  CHECK(reads(reader) == 401);
  CHECK(reads(unknown) == 200);
}

TEST_CASE("access: a live stream ends soon after its permission is revoked", "[node]") {
  one_node n;
  n.config.access.file = "access";
  n.host.disk().plant_file("access", by_token("ann read *", reader) + open_line);
  REQUIRE(n.start());
  const auto seen = n.watch("");
  n.world.run_for(10s);
  REQUIRE_FALSE(seen->empty());
  CHECK(seen->back().line != "END");
  n.host.disk().plant_file("access", by_token("ann read *", reader));
  n.world.run_for(40s);
  CHECK(seen->back().line == "END");
}

TEST_CASE("access: a token for certain topics cannot read other topics on any route", "[node]") {
  one_node n;
  n.config.access.file = "access";
  n.config.in.log.receive.mode = ingest::topic_mode::dynamic;
  n.host.disk().plant_file("access", rights + open_line);
  REQUIRE(n.start());
  REQUIRE(n.send(n.fast(), "web one\nbilling secret\ndb three\nbilling more\n"));
  const auto all = n.records();
  REQUIRE(all.size() == 4);
  const auto get = [&](const std::string& target) {
    return n.ask(http::method::get, target, bearer(developer));
  };
  CHECK(get(query_target("")).body.find("secret") == std::string::npos);
  CHECK(lines_of(parse_records(get(query_target("")).body)) ==
        std::vector<std::string>{"one", "three"});
  CHECK(get(query_target("topic=billing")).body.empty());
  CHECK(get(query_target("count=1")).body == "2\n");
  CHECK(get(query_target("count=1&topic=billing")).body == "0\n");
  const std::string context = query_target("q=one&before=5&after=5&context=all");
  CHECK(get(context).body.find("secret") == std::string::npos);
  // A query for the ID of a line in another topic behaves as if the line did not exist.
  const std::string foreign = "/store/query?from=" + all[1].id + "&to=" + all[1].id;
  CHECK(get(foreign).body.empty());
  CHECK(get(foreign).status == 200);
  for (const char* target :
       {"/store/histogram?from=1h", "/store/labels?from=1h&label=topic", "/store/fields?from=1h",
        "/store/fields?from=1h&name=topic", "/store/calc?from=1h&calc=count&by=topic"}) {
    const answer a = get(target);
    INFO(target << ": " << a.body);
    CHECK(a.status == 200);
    CHECK(a.body.find("web") != std::string::npos);
    CHECK(a.body.find("billing") == std::string::npos);
  }
  for (const char* target : {"/store/patterns", "/store/patterns?new_since=1h"}) {
    CHECK(nlohmann::json::parse(get(target).body)["distinct"] == 2);
  }
  CHECK(get("/store/patterns?new_since=topic%3Dbilling").status == 400);
  CHECK(get("/metrics").status == 403);
  const auto status = nlohmann::json::parse(get("/-/status?nodes=1").body);
  CHECK(status["ingest"].is_null());
  CHECK(status["store"].is_null());
  CHECK(status["disks"].empty());
}

}  // namespace oklog::guard_test
