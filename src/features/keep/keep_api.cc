#include "features/keep/keep_api.h"

#include "api/guest_query.h"
#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/base/error_cause.h"
#include "oklog/http/url.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"

namespace oklog::api {
namespace {

constexpr duration keeping_wait = std::chrono::seconds(5);
constexpr std::uint64_t keeping_bytes_max = std::uint64_t{64} << 20;
constexpr duration keep_time_max = std::chrono::hours(24 * 365 * 30);  // The JSON encoding's limit.

result<duration> read_keep_time(std::string_view place, std::string_view text) {
  const auto time = parse_long_duration(text);
  const bool whole = time && *time % std::chrono::seconds(1) == duration::zero();
  if (whole && *time > duration::zero() && *time <= keep_time_max) return *time;
  return invalid_key(std::string(place), "\"" + excerpt(text) +
                                             "\" is not a valid retention period. Use a duration "
                                             "such as 36h, 1d, 2w, 90d or 2y, up to " +
                                             format_long_duration(keep_time_max));
}

bool may_see_topic(const access::principal& who, std::string_view topic) {
  return who.topics.allows(topic) && (topic != audit_topic || who.role == access::role::admin);
}

result<keep_change> change_asked_by(const http::request& r, bool removes) {
  const std::string disk(r.param("disk").value_or(""));
  if (removes && !disk.empty())
    return bad_request("retention periods cannot be given when removing a rule");
  if (!removes && disk.empty())
    return invalid_key("disk", "a retention period such as 7d is required");
  TRY_LET(keep_change change,
          read_keep_change(r.param("topic").value_or(""), disk, r.param("bucket").value_or("")));
  change.anyway = r.param("anyway") == "1";
  return change;
}

env::awaitable<result<>> handle_keep_list(keep_service& service, const http::request& r,
                                          http::responder& out) {
  CO_TRY_LET(keep_list list, co_await service.list());
  std::erase_if(list.topics, [&r](const kept_topic& t) { return !may_see_topic(*r.who, t.topic); });
  if (!sees_totals(*r.who) && !list.bucket.empty()) list.bucket = "s3://";
  co_return co_await out.send_json(200, to_json(list), http::json_headers::utf8_no_store);
}

// Requires access to all topics, because a plan reveals alerts, hosts and the size of other topics.
env::awaitable<result<>> handle_keep_plan(keep_service& service, const http::request& r,
                                          http::responder& out) {
  CO_TRY_LET(keep_change change, change_asked_by(r, r.param("remove") == "1"));
  if (!r.who->topics.every() || !may_see_topic(*r.who, change.topic)) {
    co_return co_await out.send_error(403, needs_all_topics);
  }
  CO_TRY_LET(const keep_plan plan, co_await service.plan(std::move(change)));
  co_return co_await out.send_json(200, to_json(plan), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_keep_change(keep_service& service, const http::request& r,
                                            http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  CO_TRY_LET(keep_change change, change_asked_by(r, r.method == http::method::del));
  CO_TRY_LET(const keep_plan plan, co_await service.save(r, std::move(change)));
  const unsigned status = plan.saved ? 200 : 409;
  co_return co_await out.send_json(status, to_json(plan), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_own_keeping(keep_service& service, const http::request& r,
                                            http::responder& out) {
  retention_request what;
  what.usage = r.param("usage") == "1";
  what.topic = r.param("topic").value_or("");
  if (const auto disk = r.param("disk")) {
    CO_TRY_LET(what.time.disk, read_keep_time("disk", *disk));
  }
  if (const auto bucket = r.param("bucket")) {
    CO_TRY_LET(what.time.bucket, read_keep_time("bucket", *bucket));
  }
  CO_TRY_LET(const store_keeping own, co_await service.own(std::move(what)));
  out.set(node_header, format(service.node()));
  co_return co_await out.send_json(200, to_json(own), http::json_headers::utf8_no_store);
}

}  // namespace

result<keep_change> read_keep_change(std::string_view topic, std::string_view disk,
                                     std::string_view bucket) {
  if (!valid_topic(topic)) {
    return bad_request("\"" + excerpt(topic) +
                       "\" is not a valid topic name. Use up to 128 letters, digits, _ and -, and "
                       "begin with a letter or digit");
  }
  keep_change change;
  change.topic = topic;
  if (disk.empty() && bucket.empty()) return change;
  keep_time rule;
  TRY_LET(rule.disk, read_keep_time("disk", disk));
  if (!bucket.empty()) {
    TRY_LET(rule.bucket, read_keep_time("bucket", bucket));
  }
  change.rule = rule;
  return change;
}

void add_keep_routes(http::router& routes, keep_service& service) {
  using http::method;
  add_route(routes, method::get, "/-/keep", handle_keep_list, std::ref(service));
  add_route(routes, method::put, "/-/keep", handle_keep_change, std::ref(service));
  add_route(routes, method::get, "/-/keep/plan", handle_keep_plan, std::ref(service));
  add_route(routes, method::get, "/-/keep/_own", handle_own_keeping, std::ref(service));
}

http::client_request keep_request(const std::string& node, const keep_change& change,
                                  bool dry_run) {
  std::vector<http::parameter> asked{{"topic", change.topic}};
  if (change.rule) asked.push_back({"disk", format_long_duration(change.rule->disk)});
  if (change.rule && change.rule->bucket > duration::zero()) {
    asked.push_back({"bucket", format_long_duration(change.rule->bucket)});
  }
  if (dry_run && !change.rule) asked.push_back({"remove", "1"});
  if (!dry_run && change.anyway) asked.push_back({"anyway", "1"});
  http::client_request what;
  what.method = change.rule ? http::method::put : http::method::del;
  if (dry_run) what.method = http::method::get;
  what.url = node + (dry_run ? "/-/keep/plan?" : "/-/keep?") + http::format_query(asked);
  return what;
}

env::awaitable<result<store_keeping>> ask_keeping(env::environment env, std::string api, ulid of,
                                                  retention_request what) {
  std::vector<http::parameter> asked;
  asked.push_back({"usage", what.usage ? "1" : "0"});
  if (!what.topic.empty()) asked.push_back({"topic", what.topic});
  const auto& [disk, bucket] = what.time;
  if (disk > duration::zero()) asked.push_back({"disk", format_long_duration(disk)});
  if (bucket > duration::zero()) asked.push_back({"bucket", format_long_duration(bucket)});
  const std::string url = http::url_of(api, "/-/keep/_own?") + http::format_query(asked);
  http::client client(env, peer_timeouts(keeping_wait));
  CO_TRY_LET(const std::string body,
             co_await call_node(client, get_request(url), of, keeping_bytes_max));
  co_return parse_store_keeping(body);
}

}  // namespace oklog::api
