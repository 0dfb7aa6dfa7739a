// Tests the permissions that single sign-on users get from their groups in the access file.
#include <catch2/catch.hpp>

#include "oklog/access/page_session.h"
#include "oklog/access/rules.h"

namespace oklog::access {
namespace {

using namespace std::chrono_literals;

const wall_time signed_on_at = from_unix_ms(1'800'000'000'000);
const std::string shop_line = "shop alert shop group:shop\n";
const std::string group_lines = shop_line +
                                "cart read cart group:Cart%20Readers\n"
                                "mail write mail group:mail\n"
                                "all read * group:all\n"
                                "gone admin * group:shop until=2020-01-01\n";

principal_ptr member_of(std::vector<std::string> groups, scope needs,
                        const std::string& file = group_lines) {
  const person zoe{"Zoë; 100%", std::move(groups), signed_on_at + 1h};
  return std::get<principal_ptr>(
      rules::parse(file)->who({.needs = needs, .signed_on = &zoe}, signed_on_at));
}

}  // namespace

TEST_CASE(
    "K39: a user in several groups gets each group's permission only for that group's topics") {
  const std::vector<std::string> groups{"mail", "shop", "Cart Readers", "unknown"};
  const topic_limit shop({"shop"});
  CHECK(member_of(groups, scope::read)->topics == topic_limit({"cart", "shop"}));
  CHECK(member_of(groups, scope::read)->topics_for(scope::alert) == shop);
  CHECK(member_of(groups, scope::alert)->topics == shop);
  CHECK(member_of(groups, scope::write)->topics == topic_limit({"mail"}));
  CHECK_FALSE(member_of(groups, scope::admin)->may(scope::admin));
  CHECK(member_of({"all", "shop"}, scope::save)->topics.every());
  CHECK(member_of({"all", "shop"}, scope::save)->topics_for(scope::alert) == shop);
  CHECK(member_of({"all"}, scope::read)->topics_for(scope::alert).none());
}

TEST_CASE(
    "K39: an `open` entry in the access file admits a user even if their groups have no "
    "permission") {
  const std::string file = shop_line + "everyone admin * open";
  CHECK(member_of({"shop"}, scope::read, file)->by == auth_method::sign_on);
  CHECK(member_of({"shop"}, scope::admin, file)->by == auth_method::open_line);
}

TEST_CASE(
    "K39: a user is disconnected when their token expires or their group's access is removed") {
  const principal_ptr who = member_of({"shop", "all"}, scope::read);
  CHECK(rules::parse(group_lines)->still(*who, signed_on_at + 59min));
  CHECK_FALSE(rules::parse(group_lines)->still(*who, signed_on_at + 1h));
  CHECK_FALSE(rules::parse(shop_line + "all read * group:others")->still(*who, signed_on_at));
}

TEST_CASE(
    "K39: a single sign-on cookie gives read-only access and expires when the user's token does") {
  const page_keys keys({bytes32{}});
  const std::string cookie = begin_page_session(
      keys, *member_of({"shop", "Cart Readers", "mail"}, scope::watch), signed_on_at);
  CHECK(cookie.find_first_of("; ") == cookie.npos);
  CHECK_FALSE(read_page_session(keys, cookie, signed_on_at + 1h));
  const page_session session = read_page_session(keys, cookie, signed_on_at + 59min).value();
  const auto under = [&](const std::string& file) {
    return rules::parse(file)->reader(session, signed_on_at);
  };
  const principal_ptr who = std::get<principal_ptr>(under(group_lines));
  CHECK(who->name == "Zoë; 100%");
  CHECK(who->topics == topic_limit({"cart", "shop"}));
  CHECK(who->topics_for(scope::alert).none());
  CHECK(std::get<principal_ptr>(under(shop_line))->topics == topic_limit({"shop"}));
  CHECK(std::holds_alternative<rules::denial>(under("shop alert shop group:others")));
}

TEST_CASE("a group entry in the access file must name the group and cannot have a rate limit") {
  for (const char* proof :
       {"group:", "group:100%", "group:\"a\"", "group:a b", "group:a limit=1MB/s"}) {
    CHECK_FALSE(rules::parse(std::string("shop write shop ") + proof));
  }
}

}  // namespace oklog::access
