#include "oklog/api/records_api.h"

#include <algorithm>
#include <array>

#include "api/floor_codecs.h"
#include "api/guest_query.h"
#include "api/json_codecs.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/base/window.h"
#include "oklog/http/url.h"
#include "oklog/query/label_rules.h"
#include "oklog/query/terminal.h"
#include "oklog/record/topic.h"
#include "oklog/segment/block.h"

namespace oklog::api {
namespace {

using http::method;
using http::request;
using http::responder;

// This limit fits 64 KiB of fully percent-encoded search patterns, plus the conditions.
constexpr std::uint64_t records_form_max = std::uint64_t{1} << 20;

// Parses the form in a POST body. Its parameters are placed before the URL's parameters.
result<parameters> form_of_request(const request& r) {
  parameters params;
  if (r.method != method::post) return params;
  TRY_LET(const auto form, http::parse_query(r.body));
  params.reserve(form.size());
  for (const http::parameter& p : form) params.emplace_back(p.name, p.value);
  return params;
}

// Rejects options that these routes would otherwise silently ignore.
result<> check_records_in_order(const query& q, bool follows) {
  const auto refuse = [](std::string_view what) {
    return fail(errc::invalid, "'" + std::string(what) +
                                   "' is not supported by this route, which returns whole records "
                                   "in time order. Use /store/query instead");
  };
  if (q.count_only) return refuse("count");
  if (q.bare) return refuse("bare");
  if (q.context.wanted()) return refuse(q.context.before > 0 ? "before" : "after");
  if (q.order == output_order::descending) return refuse("order=desc");
  if (follows && q.limit != no_limit) {
    return fail(errc::invalid,
                "'limit' is not supported by this route, which streams records without end");
  }
  return {};
}

env::awaitable<result<query>> read_records_query(const request& r, question_setting with,
                                                 bool follows) {
  CO_TRY_LET(parameters params, form_of_request(r));
  if (follows) params.insert(params.begin(), {"to", format(ulid_max)});
  // The client may be an output from an earlier release, which names no version (rule K76).
  if (!r.param(label_rules_parameter)) params.push_back(label_rules_mark(first_label_rules));
  CO_TRY_LET(query q, co_await read_listed_query(r, with, std::move(params)));
  CO_TRY(check_records_in_order(q, follows));
  co_return std::move(q);
}

env::awaitable<result<>> handle_records(records_service& service, question_setting with,
                                        const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_records_query(r, with, false));
  co_await service.answer_records(std::move(q), out);
  co_return result<>{};
}

env::awaitable<result<>> handle_records_stream(records_service& service, question_setting with,
                                               const request& r, responder& out) {
  CO_TRY_LET(auto q, co_await read_records_query(r, with, true));
  co_await service.follow_records(std::move(q), out);
  co_return result<>{};
}

// Removes the retention cutoffs of topics that the client may not read, along with the hours that
// are retained only for those topics.
void limit_hours_to(const access::topic_limit& topics, hour_digests& all) {
  if (topics.every() || !all.by_topic) return;
  topic_floors::by_topic own = all.by_topic->named();
  std::erase_if(own, [&topics](const auto& floor) { return !topics.allows(floor.first); });
  all.by_topic = topic_floors(all.by_topic->others(), std::move(own));
  all.floor = all.by_topic->lowest();
  if (all.by_topic->named().empty()) all.by_topic.reset();
  std::erase_if(all.hours, [&all](const hour_digest& h) { return h.hour < all.floor; });
}

env::awaitable<result<>> handle_hours(records_service& service, question_setting with,
                                      const request& r, responder& out) {
  CO_TRY_LET(const auto q, read_query(r, with.clock));
  CO_TRY_LET(hour_digests all, co_await service.digests_of(window_of(q.from), window_of(q.to)));
  limit_hours_to(r.who->topics, all);
  out.set("Content-Type", "application/json");
  out.set("Cache-Control", "no-store");
  out.set("X-Oklog-Coverage", name(all.covered.state));
  const std::string body = to_json(all);
  co_return co_await out.send(200, body);
}

// This timeout gives the node enough time to query all its peers, including unresponsive ones.
constexpr duration records_head_wait = std::chrono::seconds(30);
constexpr std::uint64_t hours_bytes_max = std::uint64_t{16} << 20;

constexpr json_struct hour_json([](auto& f, auto& h) {
  f("hour", h.hour, at_most{ulid::ms_max / window_ms});
  f("digest", h.digest, in_hex);
});
// The JSON layout of hour_digests, excluding the coverage summary.
constexpr json_struct hours_json([](auto& f, auto& all) {
  f("floor", all.floor);
  f.optional("floors", all.by_topic, topic_floors_codec{});
  f("hours", all.hours, hour_json);
});

constexpr std::array<refusal_rule, 2> records_refusals{{{429, errc::busy}, {503, errc::busy}}};
constexpr call_terms records_terms{.bytes_max = hours_bytes_max,
                                   .rules = records_refusals,
                                   .other_4xx = errc::invalid,
                                   .feature = "/store/records"};

// If a response lacks one of these headers, the node ignored the matching parameter (rule K32).
constexpr std::array<std::pair<std::string_view, std::string_view>, 4> echoed_parameters{
    {{"search", search_header},
     {format_parameter, format_header},
     {"list", list_header},
     {"extract", "X-Oklog-Extract"}}};

env::awaitable<result<records_response>> ask_for_records(http::client by, std::string url,
                                                         std::vector<http::parameter> form) {
  http::client client = by.with(peer_timeouts(records_head_wait, part_gap));
  http::client_request what = question(std::move(url), http::format_query(form));
  CO_TRY_LET(auto answer, co_await open_call(client, std::move(what), records_terms));
  for (const auto& [name, echo] : echoed_parameters) {
    if (answer.header(echo) || std::ranges::count(form, name, &http::parameter::name) == 0)
      continue;
    co_return fail(errc::invalid, "it runs an older version that does not support " +
                                      std::string(name) +
                                      "=. Query another node, or upgrade this one");
  }
  co_return records_response(by.environment().loop, std::move(answer));
}

// Returns all parameters that affect which records match, including the limit. Unlike older nodes,
// any node with this route supports every condition, so it can safely apply the limit itself.
std::vector<http::parameter> records_form(const query& q) {
  std::vector<http::parameter> form;
  for (auto& [name, value] : to_parameters(q)) {
    if (name != "limit" && name != "order") form.push_back({name, value});
  }
  if (q.limit != no_limit) form.push_back({"limit", std::to_string(q.limit)});
  if (q.extracted.label_rules() == current_label_rules && should_save_label_rules(q))
    form.push_back({std::string(label_rules_parameter), std::to_string(current_label_rules)});
  // Exclude the audit topic unless named, or a node's query would match its own audit entry.
  const bool named = std::binary_search(q.topics.begin(), q.topics.end(), audit_topic);
  if (!named && !q.without_audit) form.push_back({"audit", "no"});
  return form;
}

}  // namespace

void add_records_routes(http::router& routes, records_service& service, const env::clock& clock,
                        list_service* lists) {
  const question_setting with{clock, lists, service.formats()};
  const auto add = [&](const char* path, auto handle) {
    add_route(routes, method::get, path, handle, std::ref(service), with).body_bytes_max =
        records_form_max;
  };
  add("/store/records", handle_records);
  add("/store/records/follow", handle_records_stream);
  add("/store/hours", handle_hours);
}

env::awaitable<result<records_response>> ask_records(http::client by, std::string node, query q) {
  auto form = records_form(q);
  co_return co_await ask_for_records(by, node + "/store/records", std::move(form));
}

env::awaitable<result<records_response>> follow_records(http::client by, std::string node,
                                                        query q) {
  auto form = records_form(q);
  std::erase_if(form, [&](const http::parameter& p) {
    return p.name == "to" || (p.name == "from" && !q.from_given);
  });
  co_return co_await ask_for_records(by, node + "/store/records/follow", std::move(form));
}

env::awaitable<result<std::optional<part_frame>>> records_response::next_frame() {
  for (;;) {
    CO_TRY_LET(auto frame, frames_.next());
    if (frame || frames_.ended()) co_return std::move(frame);
    CO_TRY_LET(auto piece, co_await answer_.next());
    if (!piece) co_return fail(errc::closed, "its response was cut off");
    frames_.feed(*piece);
  }
}

env::awaitable<result<std::optional<response_chunk>>> records_response::next() {
  CO_TRY_LET(auto frame, co_await next_frame());
  if (!frame) {
    // The connection can be reused only after the body has been read to its end.
    (void)co_await answer_.next();
    co_return std::optional<response_chunk>{};
  }
  response_chunk piece;
  if (frame->kind == part_kind::block) {
    const auto decode = [&] { return decode_block(frame->bytes, text_check::frame); };
    CO_TRY_LET(piece.records, co_await env::offload(*loop_, decode));
  } else if (frame->kind != part_kind::alive && frame->kind != part_kind::unread) {
    CO_TRY_LET(piece.said, parse_summary(frame->bytes));
    piece.past_given = frame->kind == part_kind::covers;
  }
  co_return std::optional(std::move(piece));
}

env::awaitable<result<hour_digests>> ask_hours(http::client by, std::string node,
                                               std::uint64_t first_hour, std::uint64_t last_hour) {
  const std::uint64_t last_ms = std::min((last_hour + 1) * window_ms - 1, ulid::ms_max);
  std::string url = node + "/store/hours?from=" + format(ulid::lowest(first_hour * window_ms)) +
                    "&to=" + format(ulid::highest(last_ms));
  http::client client = by.with(peer_timeouts(records_head_wait, part_gap));
  CO_TRY_LET(const std::string body,
             co_await call(client, get_request(std::move(url)), records_terms));
  const auto parse = [&] { return parse_hours(body); };
  co_return co_await env::offload(by.environment().loop, parse);
}

std::string to_json(const hour_digests& all) {
  return with_raw_member(json_text(hours_json.write(all)), "answer", to_json(all.covered, {})) +
         "\n";
}

result<hour_digests> parse_hours(std::string_view text) {
  const error wrong = fail(errc::corruption, "it sent an invalid list of hourly digests");
  const json j = parse_json(text);
  hour_digests all;
  if (!hours_json.read(j, all) || !j.contains("answer")) return wrong;
  const auto disordered = [](const hour_digest& a, const hour_digest& b) {
    return b.hour <= a.hour;
  };
  if (std::ranges::adjacent_find(all.hours, disordered) != all.hours.end()) return wrong;
  TRY_LET(const answer_summary said, parse_summary(json_text(j["answer"])));
  all.covered = said.covered;
  return all;
}

}  // namespace oklog::api
