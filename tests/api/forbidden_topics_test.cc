// Tests the warning about topics that a client may not read.
#include "api/forbidden_topics.h"

#include <catch2/catch.hpp>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

using namespace oklog;

namespace {

std::string warning_for(const parameters& asked, access::role role = access::role::read,
                        access::topic_limit topics = access::topic_limit({"shop", "web"})) {
  access::principal who;
  who.role = role;
  who.topics = std::move(topics);
  const wall_time now(std::chrono::hours(24));
  return api::forbidden_topics_warning(who, parse_query(asked, now).value());
}

}  // namespace

TEST_CASE("forbidden topics: the warning names the topic, however the query selects it", "[api]") {
  const std::vector<parameters> queries{{{"topic", "pay"}},
                                        {{"topic", "pay"}, {"topic", "shop"}},
                                        {{"topic", "pay"}, {"where", "topic=pay"}},
                                        {{"where", "topic = pay"}},
                                        {{"where", "topic~^pay$"}},
                                        {{"where", "topic~^(shop|pay)$"}},
                                        {{"where", "_stream.topic=pay"}},
                                        {{"search", "topic:pay"}},
                                        {{"search", "topic=shop,pay failed"}},
                                        {{"search", "topic=pay OR level=error"}},
                                        {{"search", "NOT (topic!=pay OR tea)"}}};
  for (const parameters& asked : queries) {
    INFO(asked.back().second);
    CHECK(warning_for(asked) ==
          "your permissions do not include the topic pay, so it was not searched");
  }
}

TEST_CASE("forbidden topics: a pattern that excludes the client's topics is reported", "[api]") {
  for (const char* search : {"topic=pa*", "topic~pay", "topic=shop,pa*", "topic!=shop,web",
                             "topic~\"^[a-p]+$\"", "-topic=shop -topic=web"}) {
    INFO(search);
    CHECK_THAT(warning_for({{"search", search}}), Catch::Contains("some topics that this query"));
  }
}

TEST_CASE("forbidden topics: a query within the client's permissions has no warning", "[api]") {
  CHECK(warning_for({}).empty());
  CHECK(warning_for({{"topic", "shop"}}).empty());
  CHECK(warning_for({{"where", "topic=SHOP"}, {"i", "1"}}).empty());
  for (const char* search : {"pay", "topic!=pay", "-topic:pay", "topic=sh*", "topic=shop,web",
                             "topic=*", "topic~.+", "service=pay", "NOT (topic=pay OR tea)"}) {
    INFO(search);
    CHECK(warning_for({{"search", search}}).empty());
  }
  CHECK(warning_for({{"search", "topic=pa*"}}, access::role::read, access::topic_limit::all())
            .empty());
}

TEST_CASE("forbidden topics: the audit topic is forbidden to everyone but admins", "[api]") {
  const access::topic_limit all = access::topic_limit::all();
  for (const parameters& asked :
       {parameters{{"topic", "oklog-audit"}}, parameters{{"where", "topic=oklog-audit"}}}) {
    CHECK_THAT(warning_for(asked, access::role::read, all), Catch::Contains("topic oklog-audit,"));
    CHECK(warning_for(asked, access::role::admin, all).empty());
  }
}

TEST_CASE("forbidden topics: a long list of names is shortened", "[api]") {
  CHECK(warning_for({{"search", "topic=a,b,c,d,e,f,g,h,i"}}) ==
        "your permissions do not include the topics a, b, c, d, e, f, g, h and others, so they "
        "were not searched");
}
