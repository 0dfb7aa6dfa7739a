#include "features/standing/standing_api.h"

#include "api/guest_query.h"
#include "api/json_codecs.h"
#include "features/standing/alert_controls.h"
#include "features/standing/team_alerts.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

using document::title;
using http::request;
using http::responder;

constexpr std::uint64_t report_bytes_max = std::uint64_t{64} << 20;
constexpr std::uint64_t titles_bytes_max = std::uint64_t{4} << 20;
// This timeout must exceed the time that a job may take to stop.
constexpr duration peer_wait = std::chrono::seconds(15);

constexpr json_struct alert_status_json([](auto& f, auto& a) {
  f("by", a.by);
  f("state", a.state);
  f("since", a.since);
  f("count", a.count);
  f("error", a.error);
  f.optional("shapes", a.shapes);
  f.optional("amount", a.amount);
  f.optional("reason", a.reason);
  f.optional("too_few_lines", a.too_few_lines);
});

constexpr json_struct late_status_json([](auto& f, auto& l) {
  f("lines", l.lines);
  f("age_s", l.age, in_whole_seconds);
  f("from", l.from);
  f("to", l.to);
  f("arrived", l.arrived);
});

constexpr json_struct rule_period_json([](auto& f, auto& p) {
  f("from", p.from);
  f("to", p.to);
});

constexpr json_struct standing_status_json([](auto& f, auto& s) {
  f("kind", s.kind);
  f("name", s.name);
  f("version", s.version);
  f("state", s.state);
  f("node", s.node);
  f("to", s.to);
  f("behind_s", s.behind, in_whole_seconds);
  f("given", s.given);
  f("given_a_second", s.given_a_second);
  f("refused", s.refused);
  f("refused_in", s.refused_in);
  f("error", s.error);
  f("error_s", s.error_ago, in_whole_seconds);
  if (s.kind == "alert") f("alerts", s.alerts, alert_status_json);
  f.optional("shapes_known", s.shapes_known);
  f.optional("begins", s.begins);
  f.optional("paused_by", s.paused_by);
  f.optional("paused_until", s.paused_until);
  f.optional("mutes", s.mutes, standing::alert_mute_json);
  f.optional("late", s.late, late_status_json);
  f.optional("late_unchecked", s.late_unchecked);
  f.optional("missed", s.missed, rule_period_json);
  f.optional("interrupted", s.interrupted, rule_period_json);
  f.optional("hours_begin", s.hours_begin);
  f.optional("too_few_lines", s.too_few_lines);
});

constexpr json_struct standing_report_json([](auto& f, auto& r) {
  f("standing", r.standing, standing_status_json);
  f("missing", r.missing);
  f.optional("controls", r.controls);
  f.optional("shares_and_hours", r.shares_and_hours);
});

constexpr json_struct title_json([](auto& f, auto& t) {
  f("kind", t.kind);
  f("name", t.name);
});
constexpr json_struct duties_json([](auto& f, auto& all) { f("duties", all, title_json); });

std::string titles_json(const std::vector<title>& all) {
  return json_text(duties_json.write(all));
}

result<std::vector<title>> parse_titles(std::string_view text) {
  std::vector<title> all;
  if (!duties_json.read(parse_json(text), all)) {
    return fail(errc::corruption, "the list of alerts and managed outputs is invalid");
  }
  return all;
}

env::awaitable<result<>> handle_standing(standing_service& service,
                                         const document_service& documents, const request& r,
                                         responder& out) {
  const access::topic_limit team = standing::topics_of_visible_alerts(*r.who);
  if (team.none()) co_return co_await out.send_error(403, needs_all_topics);
  standing_report all = co_await service.report();
  all.controls = true;
  all.shares_and_hours = true;
  if (!team.every()) standing::keep_alerts_of(team, documents.document_set(), all);
  co_return co_await out.send_json(200, to_json(all), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_own_standing(const standing_service& service, const request&,
                                             responder& out) {
  standing_report own;
  own.standing = service.own();
  out.set(node_header, format(service.node()));
  return out.send_json(200, to_json(own), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_hand_over(standing_service& service, const request& r,
                                          responder& out) {
  const auto taker = parse_ulid(r.param("for").value_or(""));
  auto which = parse_titles(r.body);
  if (!taker || !which)
    co_return bad_request(
        "the request must contain a node and the alerts and managed outputs assigned to it");
  const std::vector<title> ended = co_await service.hand_over(*taker, std::move(*which));
  out.set(node_header, format(service.node()));
  co_return co_await out.send_json(200, titles_json(ended), http::json_headers::utf8_no_store);
}

}  // namespace

std::string to_json(const standing_report& r) {
  return json_text(standing_report_json.write(r)) + "\n";
}

result<standing_report> parse_standing(std::string_view text) {
  const json j = parse_json(text);
  if (!member_in(j, "standing").is_array()) {
    return fail(errc::corruption, "the node sent an unexpected response");
  }
  standing_report r;
  (void)standing_report_json.read(j, r);  // The sender may run a different version.
  return r;
}

void add_standing_routes(http::router& routes, standing_service& service,
                         const document_service& documents) {
  using http::method;
  add_route(routes, method::get, "/standing", handle_standing, std::ref(service),
            std::cref(documents));
  add_route(routes, method::get, "/standing/_own", handle_own_standing, std::ref(service));
  add_route(routes, method::post, "/standing/_end", handle_hand_over, std::ref(service))
      .body_bytes_max = titles_bytes_max;
}

env::awaitable<result<standing_report>> ask_standing(http::client by, std::string node) {
  const call_terms terms{.bytes_max = report_bytes_max, .other_4xx = errc::invalid};
  CO_TRY_LET(const std::string body, co_await call(by, get_request(node + "/standing"), terms));
  co_return parse_standing(body);
}

standing_peer_client::standing_peer_client(env::environment env)
    : client_(env, peer_timeouts(peer_wait)) {}

env::awaitable<result<standing_report>> standing_peer_client::own(std::string api, ulid of) {
  CO_TRY_LET(const std::string body,
             co_await call_node(client_, get_request(http::url_of(api, "/standing/_own")), of,
                                report_bytes_max));
  co_return parse_standing(body);
}

env::awaitable<result<std::vector<title>>> standing_peer_client::end(std::string api, ulid of,
                                                                     ulid taker,
                                                                     std::vector<title> which) {
  const std::string url = http::url_of(api, "/standing/_end?for=") + format(taker);
  CO_TRY_LET(
      const std::string body,
      co_await call_node(client_, post_request(url, titles_json(which)), of, report_bytes_max));
  co_return parse_titles(body);
}

}  // namespace oklog::api
