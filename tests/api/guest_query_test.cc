// Tests which records a client sees, depending on its permissions and its query.
#include "api/guest_query.h"

#include <catch2/catch.hpp>

#include "oklog/record/topic.h"

using namespace oklog;

namespace {

using topic_names = std::vector<std::string>;

access::principal somebody(access::role role, access::topic_limit topics) {
  access::principal g;
  g.role = role;
  g.topics = std::move(topics);
  return g;
}

query asking(const topic_names& topics) {
  parameters params{{"from", "1h"}};
  for (const std::string& topic : topics) params.emplace_back("topic", topic);
  return parse_query(params, wall_time(std::chrono::hours(24))).value();
}

query limited(const access::principal& who, const topic_names& topics) {
  query q = asking(topics);
  api::restrict_query(who, q);
  return q;
}

// Returns the query as another node would parse it.
query sent(const query& q) {
  return parse_query(to_parameters(q), wall_time(std::chrono::hours(48))).value();
}

const access::principal developer =
    somebody(access::role::read, access::topic_limit(topic_names{"web", "db"}));

}  // namespace

TEST_CASE("guest query: a client that is limited to some topics sees only those topics", "[api]") {
  for (const query& q : {limited(developer, {}), sent(limited(developer, {}))}) {
    CHECK(q.wants_topic("web"));
    CHECK(q.wants_topic("db"));
    CHECK_FALSE(q.wants_topic("billing"));
    CHECK_FALSE(q.wants_topic(default_topic));
    CHECK(q.asks_topics());
  }
  const query both = limited(developer, {"web", "billing"});
  CHECK(both.topics == topic_names{"web"});
}

TEST_CASE("guest query: querying a forbidden topic returns no lines rather than all lines",
          "[api]") {
  const access::principal nobody = somebody(access::role::read, access::topic_limit());
  for (const query& q : {limited(developer, {"billing"}), sent(limited(developer, {"billing"})),
                         limited(nobody, {}), sent(limited(nobody, {"web"}))}) {
    CHECK(q.asks_topics());
    CHECK_FALSE(q.topics.empty());
    for (const std::string_view topic : {"billing", "web", "default", "oklog-audit"}) {
      CHECK_FALSE(q.wants_topic(topic));
    }
  }
}

TEST_CASE("guest query: only admins can read the audit topic", "[api]") {
  const auto all = access::topic_limit::all();
  const query reader = limited(somebody(access::role::read, all), {});
  CHECK(reader.wants_topic("web"));
  CHECK_FALSE(reader.wants_topic(audit_topic));
  CHECK_FALSE(sent(reader).wants_topic(audit_topic));
  CHECK_FALSE(limited(somebody(access::role::read, all), {"oklog-audit"}).wants_topic(audit_topic));
  access::principal admin = somebody(access::role::admin, all);
  // Without an access file, every client is an admin. The other nodes in the cluster may already
  // have an access file.
  for (const auto by : {access::auth_method::none, access::auth_method::token}) {
    admin.by = by;
    CHECK(limited(admin, {"oklog-audit"}).wants_topic(audit_topic));
    CHECK_FALSE(limited(admin, {}).wants_topic(audit_topic));  // It must be named explicitly.
    CHECK(limited(admin, {}).wants_topic("web"));
  }
}

TEST_CASE("guest query: query statistics reveal nothing about topics that the client may not read",
          "[api]") {
  query_stats all;
  all.records_matched = 3;
  all.blocks_skipped_topic = 900;
  all.max_data_set_bytes = 1 << 20;
  all.bytes_read = 1 << 10;
  const query q = limited(developer, {});
  const std::string told = to_json(coverage(), shown_stats(q, all));
  CHECK(told == to_json(coverage(), shown_stats(q, [] {
                          query_stats few;
                          few.records_matched = 3;
                          return few;
                        }())));
  CHECK(shown_stats(asking({}), all).blocks_skipped_topic == 900);
  for (const auto& [name, value] : response_headers(q, all, {}, {})) {
    if (name == "X-Oklog-Max-Data-Set-Size") CHECK(value == "0");
  }
  CHECK_FALSE(api::sees_totals(developer));
  CHECK(api::sees_totals(somebody(access::role::watch, access::topic_limit())));
}
