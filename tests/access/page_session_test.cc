#include "oklog/access/page_session.h"

#include <catch2/catch.hpp>

#include "oklog/access/rules.h"
#include "oklog/access/token.h"

namespace oklog::access {
namespace {

using namespace std::chrono_literals;

const wall_time morning = from_unix_ms(1'800'000'000'000);

page_keys keys_of(std::uint8_t number) {
  bytes32 key;
  key.fill(number);
  return page_keys({key});
}

token_seed seed_of(std::uint8_t number) {
  token_seed seed;
  seed.fill(number);
  return seed;
}

rules one_line(const std::string& rights, std::uint8_t number) {
  return rules::parse("ana.b@example.com " + rights + " " + token_hash(make_token(seed_of(number))))
      .value();
}

principal_ptr ana(const rules& r) {
  const auto who = r.who({make_token(seed_of(1))}, morning);
  REQUIRE(std::holds_alternative<principal_ptr>(who));
  return std::get<principal_ptr>(who);
}

}  // namespace

TEST_CASE("a web UI session gives its user read-only access on every node") {
  const rules r = one_line("admin *", 1);
  const std::string cookie = begin_page_session(keys_of(1), *ana(r), morning);
  CHECK(cookie.find_first_of("; ,\"\\\t") == cookie.npos);
  CHECK(cookie.find(make_token(seed_of(1))) == cookie.npos);
  const auto session = read_page_session(keys_of(1), cookie, morning + 1h);
  INFO(session);
  REQUIRE(session);
  const auto who = r.reader(*session, morning + 1h);
  REQUIRE(std::holds_alternative<principal_ptr>(who));
  const principal& reader = *std::get<principal_ptr>(who);
  CHECK(reader.name == "ana.b@example.com");
  CHECK(reader.by == auth_method::page);
  CHECK(reader.may(scope::read));
  CHECK_FALSE(reader.may(scope::write));
  CHECK_FALSE(reader.may(scope::admin));
  CHECK_FALSE(reader.may(scope::internal));
}

TEST_CASE(
    "a web UI session ends when it expires or when its user is removed from the access file") {
  const std::string cookie = begin_page_session(keys_of(1), *ana(one_line("read web", 1)), morning);
  CHECK_FALSE(read_page_session(keys_of(1), cookie, morning + page_session_age));
  const auto session = read_page_session(keys_of(1), cookie, morning);
  REQUIRE(session);
  const auto let_in = [&](const rules& r, wall_time now = morning) {
    return std::holds_alternative<principal_ptr>(r.reader(*session, now));
  };
  CHECK(let_in(one_line("read web", 1)));
  CHECK_FALSE(let_in(one_line("read db", 1)));
  CHECK_FALSE(let_in(one_line("read web", 2)));  // The token was replaced.
  CHECK_FALSE(let_in(one_line("read web until=2027-01-01", 1)));
  CHECK(let_in(rules::parse("x read * open\nana.b@example.com read web " +
                            token_hash(make_token(seed_of(1))) + " until=2027-01-20")
                   .value()));
}

TEST_CASE("a web UI session cookie cannot be modified or forged without the signing key") {
  const std::string cookie = begin_page_session(keys_of(1), *ana(one_line("read web", 1)), morning);
  CHECK_FALSE(read_page_session(keys_of(2), cookie, morning));
  CHECK_FALSE(read_page_session(page_keys(), cookie, morning));
  for (std::size_t i = 0; i < cookie.size(); ++i) {
    std::string changed = cookie;
    changed[i] = changed[i] == '5' ? '6' : '5';
    INFO(changed);
    CHECK_FALSE(read_page_session(keys_of(1), changed, morning));
    CHECK_FALSE(read_page_session(keys_of(1), cookie.substr(0, i), morning));
  }
}

}  // namespace oklog::access
