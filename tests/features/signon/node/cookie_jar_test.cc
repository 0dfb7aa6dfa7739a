// Tests the cookies of web UI sign-ins with random contents, and at the end of their lifetimes.
#include "features/signon/node/cookie_jar.h"

#include <catch2/catch.hpp>
#include <random>

#include "oklog/access/group_digest.h"

namespace oklog::cookie_jar_test {
namespace {

using namespace std::chrono_literals;

const std::vector<access::bytes32> cluster_keys{access::bytes32{1}};
const signon::cookie_jar jar(cluster_keys, "client", "https://example.com/logs");
const wall_time began = from_unix_ms(1'800'000'000'000);

http::request request_with(const signon::cookie_changes& cookies) {
  http::request r;
  for (const std::string& cookie : cookies) {
    CHECK(cookie.size() < 4096);
    r.headers.push_back({"Cookie", cookie.substr(0, cookie.find(';'))});
  }
  return r;
}

}  // namespace

TEST_CASE("K70: a session of any allowed size fits in its cookies, and lasts until its end") {
  std::mt19937 random(70);
  for (int round = 0; round < 100; ++round) {
    const auto up_to = [&](std::size_t limit) { return round == 0 ? limit : random() % limit; };
    signon::web_session saved;
    saved.nonce = saved.subject = std::string(43, 'n');
    saved.name = std::string(up_to(255), '"');
    saved.groups.resize(up_to(signon::session_groups_max));
    for (std::string& group : saved.groups) group = access::group_digest(std::to_string(random()));
    saved.refresh_token.resize(up_to(signon::refresh_token_bytes_max));
    for (char& c : saved.refresh_token) c = static_cast<char>(random());
    saved.renew_at = saved.until = began + 5min;
    saved.ends = began + 12h;
    const http::request r = request_with(jar.save(saved, {}, began));
    const signon::web_session read =
        jar.session_in(r, saved.ends - 1ms).value_or(signon::web_session());
    CHECK(read.until == saved.until);
    CHECK(read.name == saved.name);
    CHECK(read.groups == saved.groups);
    CHECK(read.refresh_token == saved.refresh_token);
    CHECK_FALSE(jar.session_in(r, saved.ends).has_value());
  }
}

TEST_CASE("K70: a refresh token cannot be moved to another session") {
  signon::web_session ana{"ana", "", "ana", {}, began, began, began + 1h, "token of ana"};
  signon::web_session bob = ana;
  bob.nonce = "bob";
  const http::request mixed =
      request_with({jar.save(bob, {}, began)[0], jar.save(ana, {}, began)[1]});
  CHECK(jar.session_in(mixed, began).value_or(ana).refresh_token.empty());
}

TEST_CASE("K79: a session moves from the shared cookies to its cluster's own, and spares others") {
  const signon::web_session ana{"ana", "", "ana", {}, began, began, began + 1h, "token"};
  const signon::cookie_changes shared = jar.save(ana, {}, began, true);
  CHECK(shared[0].starts_with("__Host-oklog-session="));
  const http::request before = request_with(shared);
  CHECK(jar.session_in(before, began).value().refresh_token == "token");
  const signon::cookie_changes moved = jar.save(ana, before, began);
  REQUIRE(moved.size() == 4);
  CHECK(moved[2].starts_with("__Host-oklog-session=;"));
  CHECK(jar.session_in(request_with(moved), began).value().refresh_token == "token");
  const signon::cookie_jar staging(cluster_keys, "other", "https://example.com/staging");
  CHECK(staging.save(ana, before, began).size() == 2);
  CHECK(staging.remove_session(before, began).empty());
}

TEST_CASE("K70: a sign-in attempt expires after 15 minutes") {
  const signon::sign_in_attempt attempt{"state", "n",   "v",
                                        "?q",    false, began + signon::attempt_age};
  const http::request r = request_with(jar.save(attempt, {}, began));
  CHECK(jar.attempt_in(r, "state", began + 15min - 1ms).has_value());
  CHECK_FALSE(jar.attempt_in(r, "state", began + 15min).has_value());
}

}  // namespace oklog::cookie_jar_test
