// Tests how the status reports rejected senders, and lines that a node changes as they arrive.
#include <algorithm>
#include <catch2/catch.hpp>
#include <map>

#include "node/loss_scenarios.h"
#include "node/one_node.h"
#include "node/rights.h"
#include "node/session_peer.h"
#include "oklog/api/status_api.h"
#include "oklog/query/text_masks.h"

namespace oklog::node_test::senders {
namespace {

using namespace std::chrono_literals;

constexpr std::uint8_t admin = 1;
constexpr std::uint8_t shop = 2;
constexpr std::uint8_t stranger = 3;
constexpr std::uint8_t reader = 4;
constexpr std::uint8_t no_token = 0;
constexpr std::uint16_t api_port = 7650;
constexpr std::uint16_t otlp_port = 4317;
constexpr std::uint16_t syslog_port = 5514;
constexpr std::uint16_t gelf_port = 12201;
constexpr std::uint16_t fluent_port = 24224;

std::string lost_line() {
  return std::string(private_word) + "\n";
}

struct receiving_node : one_node {
  receiving_node() {
    for (const char* at : {"udp://0.0.0.0:5514", "tcp://0.0.0.0:5514"}) {
      config.in.syslog.push_back(node::parse_syslog_listen(at).value());
    }
    config.in.syslog.push_back(config.in.syslog.front());
    config.in.syslog.back().at.port = gelf_port;
    config.in.syslog.back().gelf = true;
    config.in.fluent = env::endpoint{"0.0.0.0", fluent_port};
  }

  // Sets the access file, to which this adds the admin, and waits until a running node has read it.
  void allow(const std::string& lines) {
    config.access.file = "access";
    host.disk().plant_file("access", by_token("ops admin *", admin) + lines);
    world.run_for(15s);
  }
  void start_with_shop(const std::string& limit = "") {
    allow(by_token("shop write shop", shop, limit));
    REQUIRE(start());
  }
  void restart() {
    REQUIRE(stop() == 0);
    REQUIRE(start());
  }
  void trust_client_as_proxy() { config.access.proxies = {client.ip() + "/32"}; }

  unsigned post(const std::string& url, std::string body, std::uint8_t token = no_token) {
    http::client_request r;
    r.method = http::method::post;
    r.url = url;
    r.body = std::move(body);
    if (token != no_token) r.headers = bearer(token);
    if (!url.starts_with("/ingest/")) r.headers.push_back({"Content-Type", "application/json"});
    return world.run(asking(std::move(r))).status;
  }
  unsigned push(std::uint8_t token = no_token) { return post("/ingest/lines", lost_line(), token); }
  // Sends a push as a proxy would on behalf of `address`.
  unsigned push_from(const std::string& address, std::uint8_t token,
                     const std::string& path = "/ingest/lines") {
    http::client_request r;
    r.method = http::method::post;
    r.url = path;
    r.body = lost_line();
    r.headers = bearer(token);
    r.headers.push_back({"X-Forwarded-For", address});
    return world.run(asking(std::move(r))).status;
  }
  void export_log(std::uint8_t token) {
    const std::string body =
        R"({"resourceLogs":[{"scopeLogs":[{"logRecords":[{"body":{"stringValue":"a"}}]}]}]})";
    session_peer peer(world, client.env(), {host.ip(), otlp_port});
    REQUIRE(peer.say("POST /v1/logs HTTP/1.1\r\nHost: " + host.ip() +
                     "\r\nContent-Type: application/json\r\nAuthorization: Bearer " +
                     token_of(token) + "\r\nContent-Length: " + std::to_string(body.size()) +
                     "\r\n\r\n" + body));
    REQUIRE(peer.hears("HTTP/1.1 200"));
  }
  // Sends one line in a session, as an agent does.
  void greet(std::uint8_t token) {
    const std::string field = token == no_token ? "" : " token=" + token_of(token);
    say(durable().port, "OKLOG/2 topic=shop" + field + "\nline\n");
  }
  // The handshake fails because the node has no certificate.
  void try_tls(std::uint16_t port) { say(port, "\x16\x03\x01 hello"); }
  unsigned push_to_topic(const std::string& topic, std::uint8_t token = no_token) {
    const std::string body =
        R"({"streams":[{"stream":{"team":")" + topic + R"("},"values":[["0","s3cr3t"]]}]})";
    return post("/loki/api/v1/push?topic=%7Bteam%7D", body, token);
  }
  void say(std::uint16_t port, const std::string& bytes) {
    session_peer peer(world, client.env(), {host.ip(), port});
    REQUIRE(peer.say(bytes));
    peer.end();
    world.run_for(2s);
  }
  void send_datagrams(std::uint16_t port, const std::string& bytes, int count = 1) {
    const auto socket = client.env().net.bind_datagram({"0.0.0.0", 0});
    REQUIRE(socket);
    for (int i = 0; i < count; ++i) REQUIRE((*socket)->send({host.ip(), port}, bytes));
    world.run_for(1s);
  }
  // Repeats `attempt` for just over a minute.
  void keep_trying(const std::function<void()>& attempt) {
    for (int i = 0; i < 5; ++i) {
      if (i > 0) world.run_for(16s);
      attempt();
    }
  }

  json status() {
    world.run_for(3s);  // The node caches its status for two seconds.
    return parse_json(ask(http::method::get, "/-/status?nodes=1", bearer(admin)).body);
  }
  std::string get_metrics() { return ask(http::method::get, "/metrics", bearer(admin)).body; }
  std::vector<loss::entry> entries() { return api::read_status(status()).losses; }
  // Returns the subjects of all problems, each followed by a space.
  std::string problems() {
    std::string subjects;
    for (const loss::entry& e : entries()) {
      if (e.problem) subjects.append(e.subject).append(" ");
    }
    return subjects;
  }
  // Checks that the log has just one entry, and returns the status.
  json status_with(std::string_view code, std::uint64_t lines) {
    json response = status();
    const std::vector<loss::entry> all = api::read_status(response).losses;
    INFO(member_in(response, "losses").dump(2));
    REQUIRE(all.size() == 1);
    CHECK(all.front().code == code);
    CHECK(all.front().lines == lines);
    return response;
  }
};

loss_scenario on_a_node(const std::string& code, std::uint64_t lines,
                        const std::function<void(receiving_node&)>& provoke) {
  return {code, [=] {
            receiving_node n;
            provoke(n);
            return n.status_with(code, lines);
          }};
}

const loss_scenario revoked = on_a_node("sender_rejected", 0, [](receiving_node& n) {
  n.start_with_shop();
  REQUIRE(n.push(shop) == 200);
  n.allow("");
  n.keep_trying([&] { CHECK(n.push(shop) == 401); });
});

const loss_scenario wrong_token = on_a_node("stranger_rejected", 0, [](receiving_node& n) {
  n.start_with_shop();
  n.keep_trying([&] { CHECK(n.push(stranger) == 401); });
});

const loss_scenario proxied = on_a_node("proxied_client_rejected", 0, [](receiving_node& n) {
  n.trust_client_as_proxy();
  n.start_with_shop();
  REQUIRE(n.push(shop) == 200);
  n.keep_trying([&] { CHECK(n.push(stranger) == 401); });
});

const loss_scenario unwanted_tls = on_a_node("tls_handshake_failed", 0, [](receiving_node& n) {
  REQUIRE(n.start());
  n.keep_trying([&] { n.try_tls(api_port); });
});

const loss_scenario store_only = on_a_node("pushed_to_store", 0, [](receiving_node& n) {
  n.config.ingest = false;
  REQUIRE(n.start());
  CHECK(n.push() == 404);
});

const loss_scenario other_topic = on_a_node("topic_forbidden", 1, [](receiving_node& n) {
  n.start_with_shop();
  CHECK(n.push_to_topic("bank", shop) == 403);
});

const loss_scenario topic_limit = on_a_node("too_many_topics", 1, [](receiving_node& n) {
  n.config.in.log.receive.topics_an_hour = 1;
  REQUIRE(n.start());
  CHECK(n.push_to_topic("shop") == 204);
  CHECK(n.push_to_topic("bank") == 429);
});

const loss_scenario single_store = on_a_node("pushes_not_replicated", 0, [](receiving_node& n) {
  n.config.in.min_ack = session::promise::replicated;
  n.config.st.replication_factor = 2;
  REQUIRE(n.start());
  CHECK(n.push() == 503);
});

const loss_scenario crowd = on_a_node("port_crowded", 0, [](receiving_node& n) {
  REQUIRE(n.start());
  std::vector<std::unique_ptr<env::stream>> open(node::connections_max + 1);
  for (auto& connection : open) connection = n.connect(n.fast());
  n.world.run_for(1s);
});

const loss_scenario slowed = on_a_node("sender_limited", 0, [](receiving_node& n) {
  n.start_with_shop(" limit=1kB/s");
  REQUIRE(n.post("/ingest/lines", std::string(200'000, 'x'), shop) == 200);
  n.keep_trying([&] { CHECK(n.push(shop) == 429); });
});

const loss_scenario long_label = on_a_node("labels_cut", 0, [](receiving_node& n) {
  REQUIRE(n.start());
  CHECK(n.post("/ingest/lines?label.app=" + std::string(2000, 'x'), lost_line()) == 200);
});

const loss_scenario wrong_clock = on_a_node("timestamps_replaced", 2, [](receiving_node& n) {
  REQUIRE(n.start());
  CHECK(n.post("/ingest/lines?time=line",
               "2001-01-01T00:00:00Z s3cr3t\n2090-01-01T00:00:00Z s3cr3t\n") == 200);
});

const loss_scenario unclear_date = on_a_node("timestamps_invalid", 1, [](receiving_node& n) {
  REQUIRE(n.start());
  CHECK(n.post("/ingest/lines?time=line", "03/04/2026 14:03:01 s3cr3t\n") == 200);
});

const loss_scenario unknown_zone = on_a_node("timestamps_doubtful", 1, [](receiving_node& n) {
  REQUIRE(n.start());
  const std::string time = format_rfc3339(n.host.env().clock.now() - 20min).substr(0, 19);
  n.say(syslog_port, "<11>1 " + time + " switch1 bgpd - - - s3cr3t\n");
});

const loss_scenario deep_secret = on_a_node("mask_depth_exceeded", 0, [](receiving_node& n) {
  n.config.in.log.receive.filter = make_text_filter({{"token=\"(\\w+)"}}).value();
  REQUIRE(n.start());
  std::string line = "token=\"s3cr3t\"";
  for (int level = 0; level < 4; ++level) line = json_text(json{{"log", line}});
  CHECK(n.post("/ingest/lines", line + "\n") == 200);
  n.world.run_for(2s);
});

const loss_scenario oversized_lines = on_a_node("lines_split", 3, [](receiving_node& n) {
  n.config.in.log.receive.line_bytes_max = 4096;
  REQUIRE(n.start());
  const std::string lines = std::string(10'000, 'x') + lost_line() + "short\n";
  CHECK(n.post("/ingest/lines", lines) == 200);
  CHECK(n.send(n.fast(), lines));
  n.say(n.durable().port, "OKLOG/2 topic=default\n" + lines);
});

const loss_scenario many_topics = on_a_node("topics_replaced", 2, [](receiving_node& n) {
  n.config.in.log.receive.mode = ingest::topic_mode::dynamic;
  n.config.in.log.receive.topics_an_hour = 1;
  REQUIRE(n.start());
  CHECK(n.send(n.fast(), "shop one\nbank s3cr3t\nmail s3cr3t\n"));
});

const loss_scenario broken = on_a_node("line_cut_off", 0, [](receiving_node& n) {
  REQUIRE(n.start());
  session_peer peer(n.world, n.client.env(), n.fast());
  REQUIRE(peer.say("whole\ns3cr3t"));
  n.world.run_for(1s);
  peer.reset();
});

env::awaitable<void> send_without_end(receiving_node& n, env::stream& to) {
  const std::string lines = std::string(20'000, 'x') + lost_line();
  while (true) {
    const auto sent = co_await to.write(lines);
    if (!sent) co_return;
    co_await n.world.loop().sleep(10ms);
  }
}

// The rate limit ensures that unread data is waiting when the node stops.
const loss_scenario stubborn = on_a_node("sender_disconnected", 0, [](receiving_node& n) {
  n.allow("old write * from:" + n.client.ip() + " limit=1kB/s\n");
  REQUIRE(n.start());
  const auto connection = n.connect(n.fast());
  n.tasks.spawn(send_without_end(n, *connection));
  n.world.run_for(1s);
  REQUIRE(n.stop() == 0);
  REQUIRE(n.world.run_until([&] { return n.tasks.size() == 0; }, 1min));
  REQUIRE(n.start());
});

// The simulated kernel buffers 8,192 datagrams.
const loss_scenario flood = on_a_node("datagrams_dropped", 100, [](receiving_node& n) {
  REQUIRE(n.start());
  n.host.pause();
  n.send_datagrams(syslog_port, "<11>s3cr3t", 8292);
  n.host.resume();
});

const loss_scenario busy_admin = on_a_node("audit_dropped", 5, [](receiving_node& n) {
  n.start_with_shop();
  // These requests are invalid, so the lower limit for refusals applies.
  for (int i = 0; i < 105; ++i) n.post("/-/forget?id=" + std::to_string(i), "", admin);
});

}  // namespace

TEST_CASE_METHOD(receiving_node,
                 "senders: a token that is retried too often is still called invalid", "[node]") {
  start_with_shop();
  for (int i = 0; i < 100; ++i) push(stranger);
  REQUIRE(push(stranger) == 429);
  CHECK(entries().at(0).values.at("reason") == "the token is invalid, expired or revoked");
}

TEST_CASE_METHOD(receiving_node, "senders: a revoked token is known by its name after a restart",
                 "[node]") {
  const bool crashes = GENERATE(false, true);
  start_with_shop();
  REQUIRE(push(shop) == 200);
  if (crashes) {
    world.run_for(3s);
    crash();
    host.start();
  } else {
    REQUIRE(stop() == 0);
  }
  allow("");
  REQUIRE(start());
  CHECK_FALSE(logged("unrecognized file"));
  CHECK(push(shop) == 401);
  CHECK(problems().empty());
  keep_trying([&] { CHECK(push(shop) == 401); });
  CHECK(problems() == "shop ");
  CHECK(entries().at(0).topic == "shop");

  SECTION("the problem ends when the sender delivers with a new token") {
    allow(by_token("shop write shop", stranger));
    REQUIRE(push(stranger) == 200);
  }
  SECTION("the problem ends when the sender has been silent for five minutes") {
    world.run_for(280s);
    CHECK(problems() == "shop ");
    world.run_for(20s);
  }
  CHECK(problems().empty());
  CHECK(entries().size() == 1);
}

TEST_CASE_METHOD(receiving_node, "senders: enabling access control locks out every kind of sender",
                 "[node]") {
  const std::vector<std::function<void()>> protocols{
      [&] { push(); },
      [&] { say(fast().port, "line\n"); },
      [&] { say(durable().port, "OKLOG/2 topic=web\nline\n"); },
      [&] { say(syslog_port, "<11>line\n"); },
      [&] { say(fluent_port, R"(["tag",1,{"log":"line"}])"); },
      [&] { send_datagrams(gelf_port, R"({"short_message":"line"})"); }};
  const auto& attempt = protocols.at(GENERATE(range<std::size_t>(0, 6)));
  REQUIRE(start());
  attempt();
  REQUIRE(stop() == 0);
  start_with_shop();
  keep_trying(attempt);
  CHECK(problems() == client.ip() + " ");
  REQUIRE(push(shop) == 200);  // The sender has been given a token.
  CHECK(problems().empty());

  // From now on, the sender with the token does not hide another one at its address.
  keep_trying([&] {
    attempt();
    REQUIRE(push(shop) == 200);
  });
  CHECK(problems() == client.ip() + " ");
}

TEST_CASE_METHOD(receiving_node,
                 "K49: an address that delivered is locked out whatever token it now presents",
                 "[node]") {
  const std::uint8_t token = GENERATE(no_token, stranger, reader);
  const bool is_agent = GENERATE(false, true);
  const bool restarts = GENERATE(false, true);
  const auto send = [&](std::uint8_t with) { is_agent ? greet(with) : (void)push(with); };
  allow(by_token("shop write shop", shop) + by_token("viewer read *", reader));
  REQUIRE(start());
  send(shop);
  if (restarts) restart();
  send(token);
  CHECK(problems().empty());
  keep_trying([&] { send(token); });
  CHECK(problems() == client.ip() + " ");
  CHECK(entries().at(0).topic == "shop");
  CHECK(entries().at(0).times == 6);
  CHECK_THAT(get_metrics(), Catch::Contains("oklog_status_warnings{code=\"sender_rejected\"} 1"));
  send(shop);
  CHECK(problems().empty());
}

TEST_CASE_METHOD(receiving_node, "K49: a wrong token is a note while its address still delivers",
                 "[node]") {
  start_with_shop();
  keep_trying([&] {
    greet(shop);
    CHECK(push(stranger) == 401);
  });
  CHECK(problems().empty());
}

TEST_CASE_METHOD(receiving_node, "K49: an address is a stranger a day after its last delivery",
                 "[node]") {
  start_with_shop();
  REQUIRE(push(shop) == 200);
  host.leap_clocks(24h + 1min);
  keep_trying([&] { CHECK(push(stranger) == 401); });
  status_with("stranger_rejected", 0);
}

TEST_CASE_METHOD(receiving_node, "K49: a machine is not hidden by another that shares its token",
                 "[node]") {
  trust_client_as_proxy();
  start_with_shop();
  REQUIRE(push_from("192.0.2.1", shop) == 200);
  keep_trying([&] {
    CHECK(push_from("192.0.2.1", shop, "/ingest/line") == 404);
    world.run_for(1s);
    REQUIRE(push_from("192.0.2.2", shop) == 200);
  });
  CHECK(problems() == "192.0.2.1 ");
  CHECK(entries().at(0).values.at("sender") == "shop at 192.0.2.1");
}

TEST_CASE_METHOD(receiving_node, "K49: the clients of a proxy are senders, but the proxy is not",
                 "[node]") {
  trust_client_as_proxy();
  start_with_shop();
  REQUIRE(push(shop) == 200);
  REQUIRE(push_from("192.0.2.1", shop) == 200);
  keep_trying([&] {
    CHECK(push(stranger) == 401);
    try_tls(api_port);
    CHECK(push_from("192.0.2.1", stranger) == 401);
    CHECK(push_from("192.0.2.2", stranger) == 401);
  });
  CHECK(problems() == "192.0.2.1 ");
}

TEST_CASE_METHOD(receiving_node, "K49: a syslog sender behind a proxy is known by its own address",
                 "[node]") {
  const auto send = [&] {
    say(syslog_port, "PROXY TCP4 192.0.2.1 192.0.2.9 4711 514\r\n<11>line\n");
  };
  trust_client_as_proxy();
  REQUIRE(start());
  send();
  REQUIRE(stop() == 0);
  start_with_shop();
  keep_trying(send);
  CHECK(problems() == "192.0.2.1 ");
}

TEST_CASE_METHOD(receiving_node,
                 "K49: a failed TLS handshake counts on the port to which the address delivered",
                 "[node]") {
  const std::map<std::uint16_t, std::function<void()>> deliveries{
      {api_port, [&] { push(shop); }},
      {otlp_port, [&] { export_log(shop); }},
      {durable().port, [&] { greet(shop); }}};
  const std::uint16_t used = GENERATE(values<std::uint16_t>({api_port, otlp_port, 7652}));
  config.in.otlp = env::endpoint{"0.0.0.0", otlp_port};
  start_with_shop();
  deliveries.at(used)();
  const bool restarts = GENERATE(false, true);
  if (restarts) restart();
  keep_trying([&] { try_tls(used == api_port ? otlp_port : api_port); });
  status_with("tls_handshake_failed", 0);
  CHECK(problems().empty());

  keep_trying([&] { try_tls(used); });
  CHECK(problems() == (restarts && used == durable().port ? "shop " : client.ip() + " "));
  CHECK_THAT(entries().at(0).values.at("reason"), Catch::Contains("-tls.cert"));
  deliveries.at(used)();
  CHECK(problems().empty());
}

TEST_CASE_METHOD(receiving_node, "K49: a port scan from a sender's address is no problem",
                 "[node]") {
  start_with_shop();
  REQUIRE(push(shop) == 200);
  keep_trying([&] {
    for (const std::uint16_t port : {fast().port, durable().port, syslog_port, fluent_port}) {
      say(port, "");
      try_tls(port);
    }
  });
  CHECK(problems().empty());
  status_with("tls_handshake_failed", 0);
}

TEST_CASE_METHOD(receiving_node, "K49: the addresses in an older version's list stay known",
                 "[node]") {
  start_with_shop();
  REQUIRE(push(shop) == 200);
  REQUIRE(stop() == 0);
  const std::string delivered = format_rfc3339(host.env().clock.now());
  host.disk().plant_file(
      config.in.path + "/senders.json",
      R"({"senders":{"shop":{"ip":")" + client.ip() + R"(","delivered":")" + delivered + R"("}}})");
  REQUIRE(start());
  keep_trying([&] { CHECK(push(stranger) == 401); });
  CHECK(problems() == client.ip() + " ");
}

TEST_CASE_METHOD(receiving_node, "senders: a wrong path is a problem only if nothing is delivered",
                 "[node]") {
  const auto wrong_path = [&] { CHECK(post("/v1/logs/v1/logs", "{}") == 404); };
  REQUIRE(start());
  keep_trying([&] {
    REQUIRE(push() == 200);
    wrong_path();
  });
  CHECK(problems().empty());
  keep_trying(wrong_path);
  CHECK(problems() == client.ip() + " ");
}

TEST_CASE_METHOD(receiving_node, "senders: a partly accepted request counts as a delivery",
                 "[node]") {
  REQUIRE(start());
  keep_trying([&] { CHECK(post("/ingest/lines", R"([{"message":"a"},1,2])") == 200); });
  status_with("sender_rejected", 10);
  world.run_for(2min);
  CHECK(post("/v1/logs", "{") == 400);
  CHECK(problems().empty());
}

TEST_CASE_METHOD(receiving_node, "senders: a sender is forgotten a day after its last delivery",
                 "[node]") {
  start_with_shop();
  REQUIRE(push(shop) == 200);
  allow("");
  const auto attempt = [&] { CHECK(push(shop) == 401); };
  host.leap_clocks(24h - 1min);
  keep_trying(attempt);
  keep_trying(attempt);
  CHECK(problems() == "shop ");  // The problem continues for as long as the rejections do.
  world.run_for(6min);
  keep_trying(attempt);
  CHECK(problems().empty());
}

TEST_CASE_METHOD(receiving_node, "senders: incomplete GELF and Fluent messages are reported",
                 "[node]") {
  REQUIRE(start());
  SECTION("GELF") {
    send_datagrams(gelf_port, std::string("\x1e\x0fmessage1\x00\x02{", 13));
    CHECK(entries().empty());
    world.run_for(5s);
    REQUIRE(entries().size() == 1);
    CHECK(entries().front().lines == 1);
    CHECK_THAT(entries().front().values.at("reason"), Catch::Contains("did not arrive"));
  }
  SECTION("Fluent Forward") {
    say(fluent_port, "[\"tag\",1,{\"log\":\"whole\"}]\n");
    CHECK(entries().empty());
    say(fluent_port, R"(["tag",1,{"log":"ha)");
    status_with("line_cut_off", 0);
  }
}

TEST_CASE_METHOD(receiving_node, "senders: giving an agent another topic leaves no entry",
                 "[node]") {
  start_with_shop();
  session_peer agent(world, client.env(), durable());
  REQUIRE(agent.say("OKLOG/2 topic=shop token=" + token_of(shop) + "\none\n"));
  REQUIRE(agent.hears("ACK 1\n"));
  allow(by_token("shop write shop,bank", shop));
  REQUIRE(agent.say("two\n"));
  REQUIRE(agent.hears("ERR 401 "));
  CHECK(entries().empty());
}

TEST_CASE_METHOD(receiving_node, "senders: health checks and a clean restart leave no entry",
                 "[node]") {
  allow("old write * from:" + client.ip() + "\n");
  REQUIRE(start());
  for (const std::uint16_t port : {fast().port, durable().port, syslog_port, fluent_port}) {
    say(port, "");
  }
  const auto quiet_container = connect({host.ip(), fluent_port});
  const auto agent = connect(durable());
  write(*agent, "OKLOG/2 topic=web\nline\n");
  REQUIRE(push() == 200);
  world.run_for(10s);
  begin_stop();
  world.run_for(100ms);
  CHECK(push() == 503);
  CHECK(ask(http::method::get, query_target(""), bearer(admin)).status == 200);
  REQUIRE(stop() == 0);
  REQUIRE(start());
  CHECK(entries().empty());
}

}  // namespace oklog::node_test::senders
