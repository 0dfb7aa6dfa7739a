#include "features/standing/journal_api.h"

#include <array>
#include <optional>

#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::api {
namespace {

constexpr const char* journal_path = "/standing/_notes";
constexpr const char* journal_read_path = "/standing/_notes/read";
constexpr std::array<refusal_rule, 1> journal_refusals{
    {{507, errc::no_space,
      "the node has no space left for the state of alerts and managed outputs"}}};

std::optional<journal_id> which_journal(const http::request& r) {
  journal_id which;
  which.title.kind = r.param("kind").value_or("");
  which.title.name = r.param("name").value_or("");
  const auto born = parse_ulid(r.param("born").value_or(""));
  const bool valid = document::valid_name(which.title.kind) &&
                     !which.title.kind.contains('.') &&
                     document::valid_name(which.title.name) && born;
  if (!valid) return std::nullopt;
  which.born = *born;
  return which;
}

// Converts an error to a generic one, so that the client learns no details about the disk.
error journal_refusal(errc code) {
  if (code == errc::invalid || code == errc::corruption) {
    return bad_request("the body is not a valid state for an alert or managed output");
  }
  if (code == errc::no_space)
    return fail(code, "there is no space left for the state of alerts and managed outputs");
  return fail(errc::unavailable, "the saved state cannot be read or written");
}

env::awaitable<result<>> handle_journal_write(journal_host& service, const http::request& r,
                                              http::responder& out) {
  const auto which = which_journal(r);
  const auto from_text = r.param("from");
  const auto from = parse_ulid(from_text.value_or(""));
  if (!which || (from_text && !from)) {
    co_return bad_request("'kind', 'name', 'born' or 'from' is not valid");
  }
  result<> taken;
  if (from) {
    taken = co_await service.fetch_pieces(*which, *from);
  } else {
    taken = co_await service.take_pieces(*which, r.body);
  }
  if (!taken) co_return journal_refusal(taken.error().code);
  out.set(store_header, format(service.store()));
  co_return co_await out.send(200, "");
}

env::awaitable<result<>> handle_journal_read(journal_host& service, const http::request& r,
                                             http::responder& out) {
  const auto which = which_journal(r);
  if (!which) co_return bad_request("'kind', 'name' or 'born' is not valid");
  const auto pieces = co_await service.pieces_except(*which, r.body);
  if (!pieces) co_return journal_refusal(pieces.error().code);
  out.set(store_header, format(service.store()));
  out.set("Content-Type", "application/octet-stream");
  co_return co_await out.send(200, *pieces);
}

std::string journal_query(const journal_id& which) {
  return "?kind=" + which.title.kind + "&name=" + which.title.name + "&born=" + format(which.born);
}

}  // namespace

void add_journal_routes(http::router& routes, journal_host& service) {
  using http::method;
  add_route(routes, method::post, journal_path, handle_journal_write, std::ref(service))
      .body_bytes_max = journal_body_max;
  add_route(routes, method::post, journal_read_path, handle_journal_read, std::ref(service))
      .body_bytes_max = journal_body_max;
}

journal_client::journal_client(env::environment env)
    : client_(env, peer_timeouts(std::chrono::seconds(20))) {}

env::awaitable<result<std::string>> journal_client::send(std::string url, ulid of,
                                                         std::string body) {
  // Entries are merged as a set, so the request is safe to retry.
  return call(client_, question(std::move(url), std::move(body)),
              {.bytes_max = journal_bytes_max,
               .node = of,
               .named_in = store_header,
               .rules = journal_refusals});
}

env::awaitable<result<>> journal_client::give(std::string api, ulid of, journal_id which,
                                              std::string pieces) {
  CO_TRY(
      co_await send(http::url_of(api, journal_path) + journal_query(which), of, std::move(pieces)));
  co_return result<>{};
}

env::awaitable<result<>> journal_client::offer(std::string api, ulid of, journal_id which,
                                               ulid from) {
  CO_TRY(co_await send(
      http::url_of(api, journal_path) + journal_query(which) + "&from=" + format(from), of, ""));
  co_return result<>{};
}

env::awaitable<result<std::string>> journal_client::ask(std::string api, ulid of, journal_id which,
                                                        std::string known) {
  co_return co_await send(http::url_of(api, journal_read_path) + journal_query(which), of,
                          std::move(known));
}

}  // namespace oklog::api
