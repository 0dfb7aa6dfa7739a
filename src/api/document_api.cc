#include "oklog/api/document_api.h"

#include <algorithm>
#include <array>

#include "api/guest_query.h"
#include "api/hidden_addresses.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/api/saved_documents.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/document/refusals.h"
#include "oklog/http/refusals.h"
#include "oklog/query/terminal.h"
#include "oklog/query/warnings.h"

namespace oklog::api {
namespace {

ordered_json edition_json(const std::string& name, const document::edition& e) {
  ordered_json j;
  j["name"] = name;
  j["version"] = format(e.at);
  if (e.before.number > 0) j["before"] = format(e.before);
  j["author"] = e.author;
  j["written"] = format_rfc3339(from_unix_ms(static_cast<std::int64_t>(e.written_ms)));
  if (e.deleted) {
    j["deleted"] = true;
    return j;
  }
  // The text may not be JSON if this version of oklog does not support the document's kind.
  ordered_json text = parse_ordered_json(e.text);
  j["document"] = text.is_discarded() ? ordered_json(e.text) : std::move(text);
  return j;
}

// Returns nullopt if `j` is invalid. A non-empty `name` overrides the name in `j`.
std::optional<named_edition> read_edition(const ordered_json& j, const std::string& name) {
  if (!j.is_object()) return std::nullopt;
  const auto at = document::parse_version(text_in(j, "version"));
  const auto written = parse_rfc3339(text_in(j, "written"));
  const auto document = j.find("document");
  const bool deleted = flag_in(j, "deleted");
  if (!at || !written || deleted == (document != j.end())) return std::nullopt;
  named_edition read{name.empty() ? text_in(j, "name") : name, {}};
  read.is.at = *at;
  if (const auto before = document::parse_version(text_in(j, "before"))) read.is.before = *before;
  read.is.author = text_in(j, "author");
  read.is.written_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(*written)));
  read.is.deleted = deleted;
  if (!deleted) read.is.text = json_text(*document);
  return read;
}

using document::edition;
using document::title;
using document::version;
using http::request;
using http::responder;

constexpr std::string_view documents_path = "/documents/";

// Parses the kind and name from the URL path. Returns nullopt for an unknown kind or invalid name.
std::optional<title> title_of(const document_service& service, const request& r) {
  const std::string_view rest = std::string_view(r.path).substr(documents_path.size());
  const std::size_t slash = std::min(rest.find('/'), rest.size());
  title t{std::string(rest.substr(0, slash)), ""};
  if (slash < rest.size()) t.name = rest.substr(slash + 1);
  const bool named = slash == rest.size() || document::valid_name(t.name);
  if (!named || !service.knows(t.kind)) return std::nullopt;
  return t;
}

env::awaitable<result<>> send_document(responder& out, unsigned status, const ordered_json& j) {
  return out.send_json(status, json_text(j) + "\n", http::json_headers::utf8_no_store);
}

// A client with restricted topics may read only saved searches and dashboards.
document_view view_of_saved(const access::principal& who, std::string_view kind) {
  if (!document::is_saved_kind(kind)) return nullptr;
  return [topics = who.topics](std::string_view text) {
    return may_see_saved(topics, text) ? std::optional<std::string>(text) : std::nullopt;
  };
}

document_view view_of_client(const request& r, const document_viewer& viewer,
                             const std::optional<title>& of) {
  if (!r.who->topics.every()) return of ? viewer(*r.who, of->kind) : nullptr;
  access::principal editor = *r.who;
  editor.read_only = false;  // Treat a read-only web UI session like the token behind it.
  if (!of || editor.may(access::scope::admin)) {
    return [](std::string_view text) { return std::optional<std::string>(text); };
  }
  // Non-admins see secrets in URLs only in documents that belong to their own team's topics.
  editor.topics = editor.topics_for(access::scope::alert);
  return [team = viewer(editor, of->kind)](std::string_view text) {
    return std::optional(team && team(text) == text ? std::string(text)
                                                    : with_hidden_addresses(text));
  };
}

// Returns `e` as the client sees it, or nullopt if it is hidden. A deletion is hidden if the
// version that it deleted is hidden.
std::optional<edition> as_shown(const document_view& view, const document::document_set& all,
                                const title& of, edition e) {
  if (e.deleted) {
    const std::vector<edition> history = all.history(of);
    const auto old = std::ranges::find(history, e.before, &edition::at);
    return view(old != history.end() ? old->text : "") ? std::optional(e) : std::nullopt;
  }
  std::optional<std::string> text = view(e.text);
  if (!text) return std::nullopt;
  e.text = std::move(*text);
  return e;
}

ordered_json current_json(const request& r, const title& of, const edition& e) {
  ordered_json j = edition_json(of.name, e);
  const bool saved = !e.deleted && document::is_saved_kind(of.kind);
  if (saved && !may_change_saved(r.who->topics, e.text)) j["read_only"] = true;
  return j;
}

ordered_json history_of(const document_view& view, const document::document_set& all,
                        const title& of) {
  const std::vector<edition> history = all.history(of);
  const std::vector<version> overruled = document::overruled(history);
  ordered_json versions = ordered_json::array();
  for (const edition& e : history) {
    const std::optional<edition> shown = as_shown(view, all, of, e);
    if (!shown) continue;
    ordered_json one = edition_json(of.name, *shown);
    one.erase("name");
    const bool lost = std::find(overruled.begin(), overruled.end(), e.at) != overruled.end();
    if (lost) one["overruled"] = true;
    versions.push_back(std::move(one));
  }
  return {{"name", of.name}, {"versions", std::move(versions)}};
}

ordered_json documents_of_kind(const request& r, const document_view& view,
                               const document::document_set& all, const title& of) {
  ordered_json list = ordered_json::array();
  for (const auto& [name, is] : all.all(of.kind)) {
    const title one{of.kind, name};
    if (const auto shown = as_shown(view, all, one, *is))
      list.push_back(current_json(r, one, *shown));
  }
  return {{"documents", std::move(list)}};
}

// Returns the newest version, which may be a deletion, or nullopt if it is missing or hidden.
std::optional<edition> newest_shown(const document_view& view, const document::document_set& all,
                                    const title& of) {
  const edition* const is = all.newest(of);
  return is != nullptr && view ? as_shown(view, all, of, *is) : std::nullopt;
}

env::awaitable<result<>> handle_read_document(const document_service& service,
                                              const document_viewer& viewer, const request& r,
                                              responder& out) {
  const auto of = title_of(service, r);
  const document_view view = view_of_client(r, viewer, of);
  if (!view) co_return co_await out.send_error(403, needs_all_topics);
  if (!of) co_return fail(errc::not_found, "there is no such document");
  if (of->name.empty()) {
    const ordered_json answer = documents_of_kind(r, view, service.document_set(), *of);
    co_return co_await send_document(out, 200, answer);
  }
  const std::optional<edition> is = newest_shown(view, service.document_set(), *of);
  if (is && r.param("history").value_or("") == "1") {
    const ordered_json answer = history_of(view, service.document_set(), *of);
    co_return co_await send_document(out, 200, answer);
  }
  if (!is || is->deleted) co_return fail(errc::not_found, "there is no such document");
  out.set("ETag", "\"" + format(is->at) + "\"");
  const ordered_json answer = current_json(r, *of, *is);
  co_return co_await send_document(out, 200, answer);
}

// Returns the version that the request replaces, or `invalid` if its header is missing or bad.
result<version> version_of(const request& r) {
  if (r.method == http::method::put && r.header("If-None-Match") == "*") return version{};
  const auto match = r.header("If-Match");
  if (!match) {
    return fail(errc::invalid,
                r.method == http::method::put
                    ? "the request requires an If-Match header with the version to change, or "
                      "If-None-Match: * to create a new document"
                    : "the request requires an If-Match header with the version to delete");
  }
  std::string_view text = *match;
  if (text.size() > 2 && text.front() == '"' && text.back() == '"') {
    text = text.substr(1, text.size() - 2);
  }
  auto v = document::parse_version(text);
  if (v && v->number == 0) return fail(errc::invalid, "If-Match: there is no version 0");
  return v ? std::move(v) : result<version>(with_context("If-Match", v.error()));
}

// Maps a write error to one of the error codes that the API documents.
errc refusal_code(errc code) {
  switch (code) {
    case errc::invalid:
    case errc::no_space:
      return code;
    case errc::not_found:
    case errc::conflict:  // If-Match named a document that never existed.
      return errc::not_found;
    case errc::timeout:
    case errc::cancelled:
      return errc::timeout;
    default:
      return errc::unavailable;
  }
}

// Sends the error as plain text, or as JSON with the message's parameters if the client accepts
// application/problem+json. The parameters are in the body because they may not fit in a header.
env::awaitable<result<>> send_coded_refusal(const request& r, responder& out,
                                            const document::coded_refusal& coded,
                                            const std::string& sentence) {
  constexpr std::string_view problem_json = "application/problem+json";
  out.set(http::refusal_header, coded.code);
  if (r.header("Accept").value_or("").find(problem_json) == std::string_view::npos) {
    co_return co_await out.send_error(coded.status, sentence);
  }
  const ordered_json problem{{"detail", sentence}, {"code", coded.code}, {"values", coded.values}};
  const std::string body = json_text(problem) + "\n";
  out.set("Content-Type", problem_json);
  co_return co_await out.send(coded.status, body);
}

env::awaitable<result<>> handle_write_document(document_service& service,
                                               const document_viewer& viewer, const request& r,
                                               responder& out) {
  const auto of = title_of(service, r);
  if (!of || of->name.empty()) {
    co_return fail(errc::not_found, "the document's kind or name is invalid");
  }
  CO_TRY_LET(const auto before, version_of(r));
  edition next;
  next.before = before;
  next.deleted = r.method == http::method::del;
  if (!next.deleted) next.text = r.body;
  const edition* const current = service.document_set().find(*of);
  if (current != nullptr && r.who->may(access::scope::admin)) {
    next.text = with_restored_addresses(next.text, current->text);
  }
  const auto done = co_await service.write(r, *of, std::move(next));
  if (done) {
    out.set("ETag", "\"" + format(done->at) + "\"");
    const std::string body = with_warnings(json_text(edition_json(of->name, *done)) + "\n",
                                           parameters_of_rule(done->text));
    co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
  }
  const auto now = newest_shown(view_of_client(r, viewer, of), service.document_set(), *of);
  if (done.error().code == errc::conflict && now) {
    const ordered_json answer = current_json(r, *of, *now);
    co_return co_await send_document(out, 409, answer);
  }
  if (const auto coded = document::identify_refusal(done.error())) {
    co_return co_await send_coded_refusal(r, out, *coded, done.error().what);
  }
  const error refusal = fail(refusal_code(done.error().code), done.error().what);
  co_return with_position_in_values(blame_key(error_position_of(done.error()).key, refusal));
}

// This limit is large enough for 10,000 documents.
constexpr std::uint64_t list_bytes_max = std::uint64_t{64} << 20;

constexpr std::array<refusal_rule, 3> document_refusals{
    {{404, errc::not_found}, {504, errc::timeout}, {507, errc::no_space}}};

// Parses the body of a 409 response, which holds either the current version or an error message.
error conflict_in(const std::string& body, const std::string& name) {
  const auto now = read_edition(parse_ordered_json(body), name);
  if (!now) return fail(errc::conflict, excerpt(body.substr(0, body.find('\n')), 1000));
  if (now->is.deleted) {
    return fail(errc::conflict, "it was deleted in the meantime by " + excerpt(now->is.author));
  }
  return fail(errc::conflict, "version " + format(now->is.at) + " by " + excerpt(now->is.author) +
                                  " is now in effect");
}

// Returns the body as text, because implicit conversions would make a result<json> ambiguous.
env::awaitable<result<std::string>> ask(http::client by, http::client_request what,
                                        std::string name) {
  const call_terms terms{.also = 409, .rules = document_refusals, .other_4xx = errc::invalid};
  CO_TRY_LET(auto answer, co_await open_call(by, std::move(what), terms));
  CO_TRY_LET(std::string body, co_await answer.read_all(list_bytes_max));
  if (answer.status() == 409) co_return conflict_in(body, name);
  co_return std::move(body);
}

http::client_request request_for(http::method how, const std::string& node, const title& of) {
  http::client_request what;
  what.method = how;
  what.url = node + "/documents/" + http::percent_encode(of.kind);
  if (!of.name.empty()) what.url += "/" + http::percent_encode(of.name);
  return what;
}

result<std::vector<named_edition>> read_all(const std::string& body, const char* key,
                                            const std::string& name) {
  const error wrong = fail(errc::corruption, "the node sent an invalid response");
  const ordered_json j = parse_ordered_json(body);
  const ordered_json& list = member_in(j, key);
  if (!list.is_array()) return wrong;
  std::vector<named_edition> all;
  all.reserve(list.size());
  for (const ordered_json& one : list) {
    auto e = read_edition(one, name);
    if (!e) return wrong;
    all.push_back(std::move(*e));
  }
  return all;
}

result<named_edition> read_one(const std::string& body, const std::string& name) {
  auto e = read_edition(parse_ordered_json(body), name);
  if (!e) return fail(errc::corruption, "the node sent an invalid response");
  return std::move(*e);
}

}  // namespace

void add_document_routes(http::router& routes, std::string_view path, document_service& service,
                         const document_viewer& viewer) {
  using http::method;
  add_route(routes, method::get, path, handle_read_document, std::ref(service), viewer);
  if (!path.ends_with('*')) return;
  // The body limit exceeds the document limit, so that an oversized document reaches the handler,
  // which reports a clearer error.
  add_route(routes, method::put, path, handle_write_document, std::ref(service), viewer)
      .body_bytes_max = 2 * document::text_bytes_max;
}

void add_document_routes(http::router& routes, document_service& service) {
  for (const char* path : {"/documents/*", "/documents/search/*", "/documents/board/*"}) {
    add_document_routes(routes, path, service, view_of_saved);
  }
}

env::awaitable<result<std::vector<named_edition>>> list_documents(http::client by, std::string node,
                                                                  std::string kind) {
  const title of{std::move(kind), ""};
  http::client_request what = request_for(http::method::get, node, of);
  auto body = co_await ask(std::move(by), std::move(what), "");
  if (!body && body.error().code == errc::not_found) {
    co_return fail(
        errc::not_found,
        "the node runs an older version that does not support this request. Upgrade the node");
  }
  if (!body) co_return body.error();
  co_return read_all(*body, "documents", "");
}

env::awaitable<result<named_edition>> read_document(http::client by, std::string node, title of) {
  http::client_request what = request_for(http::method::get, node, of);
  CO_TRY_LET(const std::string body, co_await ask(std::move(by), std::move(what), of.name));
  co_return read_one(body, of.name);
}

env::awaitable<result<std::vector<edition>>> read_history(http::client by, std::string node,
                                                          title of) {
  http::client_request what = request_for(http::method::get, node, of);
  what.url += "?history=1";
  CO_TRY_LET(const std::string body, co_await ask(std::move(by), std::move(what), of.name));
  CO_TRY_LET(std::vector<named_edition> all, read_all(body, "versions", of.name));
  std::vector<edition> history;
  history.reserve(all.size());
  for (named_edition& e : all) history.push_back(std::move(e.is));
  co_return history;
}

env::awaitable<result<named_edition>> write_document(http::client by, std::string node, title of,
                                                     std::string text, document::version before) {
  http::client_request what = request_for(http::method::put, node, of);
  what.headers.push_back(before.number == 0 ? http::header{"If-None-Match", "*"}
                                            : http::header{"If-Match", format(before)});
  what.headers.push_back({"Content-Type", "application/json"});
  what.body = std::move(text);
  CO_TRY_LET(const std::string body, co_await ask(std::move(by), std::move(what), of.name));
  co_return read_one(body, of.name);
}

env::awaitable<result<>> delete_document(http::client by, std::string node, title of,
                                         document::version before) {
  http::client_request what = request_for(http::method::del, node, of);
  what.headers.push_back({"If-Match", format(before)});
  CO_TRY(co_await ask(std::move(by), std::move(what), of.name));
  co_return result<>{};
}

}  // namespace oklog::api
