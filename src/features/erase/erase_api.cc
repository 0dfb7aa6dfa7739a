#include "features/erase/erase_api.h"

#include <array>

#include "api/guest_query.h"
#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/erasure/erasure_json.h"
#include "oklog/http/url.h"
#include "oklog/query/lists/inline_list.h"
#include "oklog/query/terminal.h"

namespace oklog::api {
namespace {

constexpr std::uint64_t erase_answer_bytes_max = std::uint64_t{256} << 20;
constexpr std::size_t erase_sentence_bytes_max = 1000;
constexpr std::size_t remains_ids_max = 1000;
constexpr duration remains_wait = std::chrono::seconds(5);
// The timeout is long because a confirmation waits for other nodes. A search sends keep-alives.
constexpr duration erase_answer_wait = std::chrono::minutes(2);
constexpr std::array<refusal_rule, 4> erase_refusals{
    {{400, errc::invalid}, {404, errc::not_found}, {409, errc::conflict}, {504, errc::timeout}}};

constexpr json_struct erase_progress_json([](auto& f, auto& p) {
  f("lines", p.lines);
  f("text_bytes", p.text_bytes);
});

constexpr json_struct other_lines_json([](auto& f, auto& o) {
  f("lines", o.lines);
  f("question", o.question);
});

constexpr json_struct erase_preview_json([](auto& f, auto& p) {
  f("id", p.id);
  f("found", p.found, erasure_findings_json);
  f("beyond_reach", p.beyond_reach);
  f.added("samples", p.samples);
  f.optional("parts", p.parts);
  f.optional("others", p.others, other_lines_json);
  f.optional("spelled", p.spelled, other_lines_json);
  f.optional("hidden", p.hidden, other_lines_json);
  f.optional("with_value", p.with_value, other_lines_json);
  f.optional("once", p.once);
  f.optional("closed", p.closed);
});

constexpr json_struct erase_confirmation_json([](auto& f, auto& c) {
  f("id", c.id);
  f("lines", c.lines);
  f("untold", c.untold);
  f.optional("stopped", c.stopped);
  f.optional("reopened", c.reopened);
});

constexpr json_struct place_receipt_json([](auto& f, auto& p) {
  f.optional("node", p.node);
  f.optional("name", p.name);
  f.optional("state", p.state);
  f.optional("away_since", p.away_since);
  f.optional("unchecked_files", p.unchecked);
  f.optional("holding_files", p.holding);
  f.optional("obstacles", p.obstacles);
});

constexpr json_struct erase_shortfall_json([](auto& f, auto& s) {
  f("reason", s.reason);
  f("lacking", s.lacking);
});

constexpr json_struct erase_receipt_json([](auto& f, auto& r) {
  erasure_facts_json.fields(f, r.facts);
  f.added("confirmed_at", r.confirmed_at);
  f.optional("unconfirmed", r.unconfirmed, erase_shortfall_json);
  f("question", r.question);
  f("question_deleted", r.question_deleted);
  f("lines", r.lines);
  f("late_lines", r.late_lines);
  f("takes_late_lines", r.takes_late_lines);
  f.optional("once", r.once);
  f.optional("stopped", r.stopped);
  f.optional("closed", r.closed);
  f("full", r.full);
  f.optional("other_reading", r.other_reading);
  f("gone", r.gone);
  f("finished", r.end, erasure_end_json);
  f("disks", r.disks);
  f("gone_from", r.gone_from);
  f("nodes", r.nodes, place_receipt_json);
  f("bucket", r.bucket, place_receipt_json);
  f.optional("other_clusters", r.other_clusters);
  f("beyond_reach", r.beyond_reach);
});

constexpr json_struct erase_receipts_json([](auto& f, auto& all) {
  f("erasures", all, erase_receipt_json);
});

constexpr json_struct erasure_on_node_json([](auto& f, auto& e) {
  f("id", e.id);
  f("list", e.list);
  f("disk", e.disk, place_receipt_json);
  f.optional("bucket", e.bucket, place_receipt_json);
  f.optional("has_question", e.has_question);
  f.optional("settled", e.settled);
  f.optional("has_lists", e.has_lists);
});

constexpr json_struct node_remains_json([](auto& f, auto& all) {
  f("erasures", all, erasure_on_node_json);
});

template <class T, class Codec>
result<T> read_erase_answer(const json& from, const Codec& codec) {
  T value;
  if (!codec.read(from, value)) return fail(errc::corruption, "the node's response is invalid");
  return value;
}

std::string erase_line(const char* name, ordered_json value) {
  ordered_json line;
  line[name] = std::move(value);
  return json_text(line) + "\n";
}

env::awaitable<result<>> handle_erase_find(erase_service& service, const env::clock& clock,
                                           const http::request& r, http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  const auto is_dry_run = [](const http::parameter& p) {
    return p.name == "dry-run" && p.value == "1";
  };
  if (!std::ranges::all_of(r.query, is_dry_run)) {
    co_return bad_request(
        "the only parameter allowed in the URL is dry-run=1. Send the query in the request body");
  }
  const auto form = http::parse_query(r.body);
  if (!form) co_return bad_request("the body must be form-encoded, as in where=user%3D1042");
  parameters asked;
  asked.reserve(form->size());
  for (const http::parameter& p : *form) asked.emplace_back(p.name, p.value);
  CO_TRY_LET(erasure_request what, parse_erasure_request(asked, clock.now()));
  co_return co_await service.find(std::move(what), !r.query.empty(), out);
}

env::awaitable<result<>> handle_erase_confirm(erase_service& service, const http::request& r,
                                              http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  const auto id = parse_ulid(r.param("id").value_or(""));
  if (!id) co_return bad_request("'id' must be the ID of a preview from /-/erase/find");
  const bool allow_partial = r.param("allow-partial") == "1";
  CO_TRY_LET(const erase_confirmation done, co_await service.confirm(r, *id, allow_partial));
  co_return co_await out.send_json(200, to_json(done), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_erase_end(erase_service& service, const http::request& r,
                                          http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  const auto id = parse_ulid(r.param("id").value_or(""));
  if (!id) co_return bad_request("'id' is not a valid erasure ID");
  CO_TRY_LET(const erase_confirmation done, co_await service.end(r, *id));
  co_return co_await out.send_json(200, to_json(done), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_erase_receipts(receipt_service& service, const http::request& r,
                                               http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, needs_all_topics);
  std::optional<ulid> id;
  if (const auto text = r.param("id")) {
    const auto parsed = parse_ulid(*text);
    if (!parsed) co_return bad_request("'id' is not a valid erasure ID");
    id = *parsed;
  }
  CO_TRY_LET(const std::vector<erase_receipt> all, co_await service.receipts(id));
  co_return co_await out.send_json(200, to_json(all), http::json_headers::utf8_no_store);
}

env::awaitable<result<>> handle_erase_remains(ulid node, const remains_finder& find,
                                              const http::request& r, http::responder& out) {
  std::vector<ulid> ids;
  if (!r.body.empty()) {
    CO_TRY_LET(ids, parse_ids("body", r.body, remains_ids_max));
  }
  std::string body = json_text(node_remains_json.write(find(ids)));
  out.set(node_header, format(node));
  co_return co_await out.send_json(200, std::move(body), http::json_headers::utf8_no_store);
}

// Returns nullopt while the search is still running.
result<std::optional<erase_preview>> read_search_line(std::string_view text,
                                                      const erase_client::progress_fn& progress) {
  const json line = parse_json(text);
  if (line.contains("error")) {
    return fail(errc::invalid, excerpt(text_in(line, "error"), erase_sentence_bytes_max));
  }
  if (line.contains("preview")) {
    TRY_LET(erase_preview preview,
            read_erase_answer<erase_preview>(member_in(line, "preview"), erase_preview_json));
    return std::optional(std::move(preview));
  }
  erase_progress now;
  if (progress && erase_progress_json.read(member_in(line, "progress"), now)) progress(now);
  return std::optional<erase_preview>();
}

}  // namespace

std::string to_json(const erase_preview& preview) {
  return json_text(erase_preview_json.write(preview)) + "\n";
}

std::string to_json(const erase_confirmation& done) {
  return json_text(erase_confirmation_json.write(done)) + "\n";
}

std::string to_json(const std::vector<erase_receipt>& receipts) {
  return json_text(erase_receipts_json.write(receipts)) + "\n";
}

env::awaitable<result<>> begin_erase_search(http::responder& out) {
  out.set("Content-Type", "application/x-ndjson; charset=utf-8");
  out.set("Cache-Control", "no-store");
  out.say_while_silent("\n");
  return out.begin(200);
}

env::awaitable<result<>> send_erase_progress(http::responder& out, erase_progress now) {
  const std::string line = erase_line("progress", erase_progress_json.write(now));
  co_return co_await out.write(line);
}

env::awaitable<result<>> end_erase_search(http::responder& out, result<erase_preview> preview) {
  const std::string line = preview ? erase_line("preview", erase_preview_json.write(*preview))
                                   : erase_line("error", preview.error().what);
  CO_TRY(co_await out.write(line));
  co_return co_await out.end();
}

void add_erase_routes(http::router& routes, erase_service& service, receipt_service& receipts,
                      const env::clock& clock) {
  using http::method;
  add_route(routes, method::post, "/-/erase/find", handle_erase_find, std::ref(service),
            std::cref(clock))
      .body_bytes_max = 4 * inline_list_bytes_max;
  add_route(routes, method::post, "/-/erase", handle_erase_confirm, std::ref(service));
  add_route(routes, method::post, "/-/erase/end", handle_erase_end, std::ref(service));
  add_route(routes, method::get, "/-/erase", handle_erase_receipts, std::ref(receipts));
}

void add_erase_remains_route(http::router& routes, ulid node, remains_finder find) {
  add_route(routes, http::method::post, "/-/erase/_own", handle_erase_remains, node,
            std::move(find));
}

env::awaitable<result<node_remains>> ask_remains(env::environment env, std::string api, ulid of,
                                                 std::vector<ulid> ids) {
  if (ids.size() > remains_ids_max) ids.clear();
  http::client client(env, peer_timeouts(remains_wait));
  http::client_request what = question(http::url_of(api, "/-/erase/_own"), format_ids(ids));
  CO_TRY_LET(const std::string body,
             co_await call_node(client, std::move(what), of, erase_answer_bytes_max));
  co_return read_erase_answer<node_remains>(parse_json(body), node_remains_json);
}

erase_client::erase_client(env::environment env, std::string base)
    : client_(env, peer_timeouts(erase_answer_wait, erase_answer_wait)), base_(std::move(base)) {}

env::awaitable<result<http::client_response>> erase_client::ask(http::method how,
                                                                std::string target,
                                                                std::string body) {
  http::client_request what = question(base_ + target, std::move(body));  // All are safe to retry.
  what.method = how;
  const call_terms terms{.rules = erase_refusals, .unknown_route = errc::unavailable};
  co_return co_await open_call(client_, std::move(what), terms);
}

env::awaitable<result<erase_preview>> erase_client::find(parameters question, bool dry_run,
                                                         progress_fn on_progress) {
  std::vector<http::parameter> form;
  form.reserve(question.size());
  for (auto& [name, value] : question) form.push_back({std::move(name), std::move(value)});
  std::string target = dry_run ? "/-/erase/find?dry-run=1" : "/-/erase/find";
  std::string body = http::format_query(form);
  CO_TRY_LET(auto answer, co_await ask(http::method::post, std::move(target), std::move(body)));
  std::string rest;
  while (rest.size() < erase_answer_bytes_max) {
    CO_TRY_LET(const std::optional<std::string> piece, co_await answer.next());
    if (!piece) break;
    rest += *piece;
    for (std::size_t end = rest.find('\n'); end != std::string::npos; end = rest.find('\n')) {
      CO_TRY_LET(std::optional<erase_preview> preview,
                 read_search_line(std::string_view(rest).substr(0, end), on_progress));
      if (preview) co_return std::move(*preview);
      rest.erase(0, end + 1);
    }
  }
  co_return fail(errc::closed, "the node's response ended before the search had finished");
}

env::awaitable<result<erase_confirmation>> erase_client::confirm(ulid id, bool allow_partial) {
  std::string target = "/-/erase?id=" + format(id);
  if (allow_partial) target += "&allow-partial=1";
  return post(std::move(target));
}

env::awaitable<result<erase_confirmation>> erase_client::end(ulid id) {
  return post("/-/erase/end?id=" + format(id));
}

env::awaitable<result<erase_confirmation>> erase_client::post(std::string target) {
  CO_TRY_LET(auto answer, co_await ask(http::method::post, std::move(target), std::string()));
  CO_TRY_LET(const std::string body, co_await answer.read_all(erase_answer_bytes_max));
  co_return read_erase_answer<erase_confirmation>(parse_json(body), erase_confirmation_json);
}

env::awaitable<result<std::vector<erase_receipt>>> erase_client::receipts(std::optional<ulid> id) {
  std::string target = "/-/erase";
  if (id) target += "?id=" + format(*id);
  CO_TRY_LET(auto answer, co_await ask(http::method::get, std::move(target), std::string()));
  CO_TRY_LET(const std::string body, co_await answer.read_all(erase_answer_bytes_max));
  co_return read_erase_answer<std::vector<erase_receipt>>(parse_json(body), erase_receipts_json);
}

}  // namespace oklog::api
