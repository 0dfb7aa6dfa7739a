// Tests how single sign-on behaves over time. The keys and tokens in tests/data/signed_tokens.json
// were generated with tests/process/issuer.py.
#include <catch2/catch.hpp>
#include <fstream>

#include "features/signon/issuer_keys.h"
#include "features/signon/node/signed_token.h"
#include "node/one_node.h"
#include "node/rights.h"
#include "node/whole_nodes.h"
#include "oklog/base/base64.h"
#include "oklog/base/json.h"
#include "oklog/http/server.h"
#include "source_path.h"

namespace oklog::signon_test {
namespace {

using namespace node_test;
using namespace std::chrono_literals;

const node::oidc_options local_issuer{
    "http://127.0.0.1:80", "oklog", "groups", "", "", "", "", "", ""};
const wall_time tokens_end = from_unix_ms(2'000'000'000'000);

json signed_sample(const char* name) {
  return json::parse(std::ifstream(source_path("tests/data/signed_tokens.json")))[name];
}

std::string jwks_of(const char* name) {
  return "{\"keys\":[" + signed_sample(name)["key"].dump() + "]}";
}

http::header_list signed_by(const char* name) {
  return {{"Authorization", "Bearer " + text_in(signed_sample(name), "token")}};
}

// Runs a node and an issuer on the same machine, starting an hour before the tokens expire.
class node_with_issuer : public one_node {
 public:
  node_with_issuer() {
    host.step_wall_clock(tokens_end - 1h - host.env().clock.now());
    listener_ = host.env().net.listen({"127.0.0.1", 80}).value();
    http::route all(http::method::get, "/", http::scope::open,
                    [this](const http::request& r, http::responder& out) { return reply(r, out); });
    all.kind = http::path_kind::prefix;
    pages_.add(std::move(all));
    server_.emplace(host.env(), *listener_, pages_, limits_, metrics_);
    tasks.spawn(server_->run());
    host.disk().plant_file("access", "shop read * group:shop\n" + by_token("ops admin *", 1));
    config.access.file = "access";
    config.oidc = local_issuer;
    REQUIRE(start());
  }
  ~node_with_issuer() {
    tasks.stop();
    (void)world.run_until([this] { return tasks.size() == 0; }, 1h);
  }

  bool admits(const http::header_list& headers) {
    return ask(http::method::get, "/-/login", headers).status == 200;
  }
  bool misses_issuer() {
    return ask(http::method::get, "/-/status", bearer(1)).body.find("cannot be refreshed") !=
           std::string::npos;
  }

  std::string jwks = jwks_of("first");
  duration delay = 1s;
  unsigned fetches = 0;

 private:
  awaitable<result<>> reply(const http::request& r, http::responder& out) {
    std::string body = R"({"issuer":"http://127.0.0.1:80","jwks_uri":"http://127.0.0.1/keys"})";
    if (r.path == "/keys") {
      ++fetches;
      body = jwks;
      co_await world.loop().sleep(delay);
    }
    co_return co_await out.send_text(200, body);
  }

  http::server_limits limits_;
  metrics_registry registry_;
  http::server_metrics metrics_{registry_};
  http::router pages_;
  std::unique_ptr<env::listener> listener_;
  std::optional<http::server> server_;
};

}  // namespace

TEST_CASE(
    "K39: a token with an unknown signing key causes the issuer's keys to be fetched, at most once "
    "a minute",
    "[node]") {
  node_with_issuer n;
  CHECK(n.admits(signed_by("first")));
  n.world.run_for(2min);
  CHECK(n.admits(signed_by("first")));
  CHECK(n.fetches == 1);
  n.jwks = jwks_of("second");
  CHECK(n.admits(signed_by("second")));
  for (int i = 0; i < 30; ++i) {
    CHECK_FALSE(n.admits(signed_by("first")));
    n.world.run_for(5s);
  }
  CHECK(n.fetches == 4);
}

TEST_CASE("K39: a signing key that the issuer has withdrawn stops working within ten minutes",
          "[node]") {
  node_with_issuer n;
  CHECK(n.admits(signed_by("first")));
  n.jwks = R"({"keys":[]})";
  n.world.run_for(10min + 5s);
  CHECK_FALSE(n.admits(signed_by("first")));
}

TEST_CASE(
    "K39: if the token issuer hangs or returns invalid data, this is reported and cached keys keep "
    "working",
    "[node]") {
  node_with_issuer n;
  n.world.run_for(2min);
  SECTION("the token issuer does not respond") {
    n.delay = 1h;
  }
  SECTION("the token issuer returns invalid JSON") {
    n.jwks = "<html>";
  }
  const duration before = n.world.elapsed();
  CHECK_FALSE(n.admits(signed_by("second")));
  CHECK(n.admits(signed_by("first")));
  CHECK(n.world.elapsed() - before < 6s);
  n.world.run_for(30s);
  CHECK(n.misses_issuer());
  n.delay = 1s;
  n.jwks = jwks_of("first");
  n.world.run_for(1min);
  CHECK_FALSE(n.misses_issuer());
}

TEST_CASE(
    "K39: live streams and the web UI's session cookie expire when the single sign-on token does",
    "[node]") {
  node_with_issuer n;
  const std::string cookie =
      n.ask(http::method::post, "/-/login", signed_by("first")).header("Set-Cookie");
  CHECK_THAT(cookie, Catch::Matches(".*Max-Age=35\\d\\d"));
  const http::header_list page{{"Cookie", cookie.substr(0, cookie.find(';'))}};
  CHECK(n.ask(http::method::post, "/-/login", page).header("Set-Cookie").empty());
  n.host.step_wall_clock(59min);
  const http::header_list how = GENERATE(false, true) ? page : signed_by("first");
  CHECK(n.ask(http::method::get, "/store/stream", how).status == 200);
  const duration late = n.host.env().clock.now() - tokens_end;
  CHECK((late >= 0s && late < 6s));
  CHECK_FALSE(n.admits(how));
}

TEST_CASE(
    "K39: a token that has been tampered with is never accepted, even if the signing keys are "
    "damaged",
    "[node]") {
  const char* name = GENERATE(as<const char*>(), "first", "second");
  const std::string token = text_in(signed_sample(name), "token");
  const std::string jwks = jwks_of(name);
  const auto is_valid = [](const std::string& text, const std::string& keys) {
    const auto set = signon::key_set::parse(keys);
    return set && std::holds_alternative<access::person>(
                      signon::check_token(text, *set, local_issuer, tokens_end - 1s));
  };
  const auto meaning = [](const std::string& text) {
    const std::size_t signature = text.rfind('.') + 1;
    return std::pair(text.substr(0, signature), from_base64(text.substr(signature)));
  };
  prng random(39);
  const auto damaged = [&random](std::string text) {
    const std::size_t at = random.below(text.size());
    const std::size_t cut = random.below(3);
    return text.replace(at, cut, 1, static_cast<char>(random.below(128)));
  };
  REQUIRE(is_valid(token, jwks));
  for (int i = 0; i < 500; ++i) {
    const std::string changed = damaged(token);
    if (meaning(changed) == meaning(token)) continue;
    INFO(changed);
    CHECK_FALSE(is_valid(changed, jwks));
    CHECK_FALSE(is_valid(changed, damaged(jwks)));
  }
}

TEST_CASE(
    "K30: if the access file has entries for teams, the status names any node that is too old to "
    "support them",
    "[node]") {
  const std::string line = GENERATE(as<std::string>(), "", "a read a group:a", "a alert a cert:a");
  whole_nodes c(2);
  c.host(0).disk().plant_file("access", open_line + line);
  c.config[0].access.file = "access";
  c.config[1].reads = cluster::all_formats & ~cluster::teams_format;
  c.start_all();
  REQUIRE(c.all_see(2));
  const bool named =
      c.get(0, "/-/status").find("does not support single sign-on") != std::string::npos;
  CHECK(named == !line.empty());
}

TEST_CASE("K39: signing keys are fetched only over HTTPS or from the local machine", "[node]") {
  for (const char* url : {"https://sso.example", "http://localhost:1/a", "http://[::1]:1"}) {
    CHECK(signon::is_safe_source(url));
  }
  for (const char* url : {"http://sso.example", "http://127.0.0.1.example", "sso.example", ""}) {
    CHECK_FALSE(signon::is_safe_source(url));
  }
}

}  // namespace oklog::signon_test
