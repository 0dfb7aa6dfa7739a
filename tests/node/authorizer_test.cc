// Tests the authorizer. The permissions of individual routes are tested in access_test.cc.
#include "node/access/page_login.h"
#include "node/guarded_api.h"

namespace oklog::guard_test {

using namespace std::chrono_literals;
using access::scope;

namespace {

constexpr std::uint8_t someone = 1, guessed = 9;
const std::string who_has_rights =
    by_token("ann read *", someone) + "office write * from:10.9.0.0/16\n";

// Returns the status of the refusal, or 0 if the sender may send lines.
unsigned status_of(guarded_api& d, const node::authorizer::sender& who) {
  const auto said = d.keeper->admit(who);
  const auto* const no = std::get_if<http::refusal>(&said);
  return no == nullptr ? 0 : no->status;
}

}  // namespace

TEST_CASE(
    "access: requests from a node with a wrong clock are refused, and the status reports that node",
    "[node]") {
  guarded_api d(who_has_rights);
  const http::route to = needing(scope::internal);
  const auto ask = [&](duration ahead) {
    http::request r = d.request(to, {});
    r.headers = {{"Oklog-Proof", d.proof(r, 1, ahead)}};
    return d.keeper->admit(r, to);
  };
  CHECK_FALSE(ask(5min));
  CHECK(d.keeper->skewed_clocks().empty());
  const auto refused = ask(-11min);
  REQUIRE(refused);
  CHECK(refused->status == 401);
  CHECK(refused->code == "clock_skew");
  CHECK(refused->sentence.find("clocks") != refused->sentence.npos);
  const std::vector<api::notice> named = d.keeper->skewed_clocks();
  REQUIRE(named.size() == 1);
  CHECK(named.front().text.find("the node at 10.0.0.7 are rejected") != std::string::npos);
  CHECK(named.front().text.find("clocks are 11m0s apart") != std::string::npos);
  CHECK_FALSE(ask({}));  // The clock has been corrected.
  CHECK(d.keeper->skewed_clocks().empty());
  // A caller that does not have the cluster's key cannot trigger a clock warning.
  http::request r = d.request(to, {});
  r.headers = {{"Oklog-Proof", d.proof(r, 2, 11min)}};
  const auto stranger = d.keeper->admit(r, to);
  REQUIRE(stranger);
  CHECK(stranger->sentence.find("clocks") == stranger->sentence.npos);
  CHECK(d.keeper->skewed_clocks().empty());
}

TEST_CASE(
    "access: nodes that are admitted only by the `open` access entry are listed until they "
    "authenticate",
    "[node]") {
  guarded_api d(who_has_rights + open_line);
  cluster::member self = d.members.self();
  cluster::member old;
  old.id = {3, 4};
  old.state = cluster::state::alive;
  old.data.gossip = cluster::make_address("10.0.0.7", 7659).value();
  d.members.set({self, old});
  CHECK(d.keeper->without_proof().empty());
  const http::route to = needing(scope::internal);
  CHECK(d.status(to) == 0);
  CHECK(d.keeper->without_proof() == std::vector<std::string>{format(old.id)});
  http::request r = d.request(to, {});
  r.headers = {{"Oklog-Proof", d.proof(r, 1)}};
  CHECK(d.status(r, to) == 0);
  CHECK(d.keeper->without_proof().empty());
}

TEST_CASE("access: an access error has a code and contains the phrase that older clients look for",
          "[node]") {
  guarded_api d(who_has_rights);
  const auto refusal_of = [&d](scope needs, const std::string& token) {
    const http::route to = needing(needs);
    http::request r = d.request(to, {});
    if (!token.empty()) r.headers = {{"Authorization", "Bearer " + token}};
    return d.keeper->admit(r, to).value();
  };
  CHECK(refusal_of(scope::read, "").code == "token_missing");
  CHECK(refusal_of(scope::read, "").sentence == "a token is needed");
  CHECK(refusal_of(scope::read, token_of(guessed)).code == "token_unknown");
  CHECK(refusal_of(scope::read, "oklog_cut").code == "token_malformed");
  CHECK(refusal_of(scope::read, "oklog_cut").sentence.find("not all of one") != std::string::npos);
  const http::refusal no_admin = refusal_of(scope::admin, token_of(someone));
  CHECK(no_admin.code == "needs_admin");
  CHECK(no_admin.sentence.starts_with("your line of the access file"));
}

TEST_CASE(
    "access: lines that arrive through a proxy are not trusted just because of the proxy's address",
    "[node]") {
  guarded_api d(who_has_rights);
  CHECK(status_of(d, {"10.9.1.1", "", false, ""}) == 0);
  d.config.access.proxies = {"10.9.1.0/24"};
  REQUIRE(d.world.run(d.keeper->open()));
  CHECK(status_of(d, {"10.9.1.1", "", false, ""}) == 401);
  CHECK(status_of(d, {"10.9.2.1", "", false, ""}) == 0);
}

TEST_CASE("access: repeated attempts with a wrong token are also throttled on the ingest ports",
          "[node]") {
  guarded_api d(who_has_rights);
  const std::string wrong = token_of(guessed);
  for (int i = 0; i < 10; ++i) CHECK(status_of(d, {"10.0.0.7", "", true, wrong}) == 401);
  CHECK(status_of(d, {"10.0.0.7", "", true, wrong}) == 429);
  CHECK(status_of(d, {"10.0.0.8", "", true, wrong}) == 401);  // Another address is not throttled.
}

TEST_CASE("access: over TLS, the session cookie is restricted to this host by the __Host- prefix",
          "[node]") {
  guarded_api d(who_has_rights);
  const http::route to = needing(scope::read);
  http::request r = d.request(to, bearer(someone));
  REQUIRE(d.status(r, to) == 0);
  const std::string safe = d.keeper->pages().begin(r, *r.who, true).back();
  CHECK(safe.starts_with("__Host-oklog-"));
  CHECK(safe.find("; Path=/; ") != std::string::npos);
  CHECK(safe.ends_with("; Secure"));
  CHECK(safe.find("Domain") == std::string::npos);
  // This cookie takes precedence over a newer plain one that a service on another port has set.
  d.world.run_for(1min);
  const std::string plain = d.keeper->pages().begin(r, *r.who, false).back();
  r.headers = {{"Cookie", safe.substr(0, safe.find(';'))}, {"Cookie", plain}};
  CHECK(safe.find(d.keeper->pages().session_in(r).value().id) != std::string::npos);
}

}  // namespace oklog::guard_test
