#include "features/standing/notes_api.h"

#include <array>
#include <optional>

#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::api {
namespace {

constexpr const char* notes_path = "/standing/_notes";
constexpr const char* notes_read_path = "/standing/_notes/read";
constexpr std::array<refusal_rule, 1> notes_refusals{
    {{507, errc::no_space, "it has no room for notes"}}};

std::optional<notes_of> which_notes(const http::request& r) {
  notes_of which;
  which.title.kind = r.param("kind").value_or("");
  which.title.name = r.param("name").value_or("");
  const auto born = parse_ulid(r.param("born").value_or(""));
  const bool valid = document::valid_name(which.title.kind) &&
                     which.title.kind.find('.') == std::string::npos &&
                     document::valid_name(which.title.name) && born;
  if (!valid) return std::nullopt;
  which.born = *born;
  return which;
}

// Hides the details of the disk from the client.
error notes_refusal(errc code) {
  if (code == errc::invalid || code == errc::corruption) {
    return bad_request("the body is not valid state of a standing query");
  }
  if (code == errc::no_space) return fail(code, "no room for notes of standing queries");
  return fail(errc::unavailable, "the notes cannot be read or written");
}

env::awaitable<result<>> handle_take_notes(notes_service& service, const http::request& r,
                                           http::responder& out) {
  const auto which = which_notes(r);
  const auto from_text = r.param("from");
  const auto from = parse_ulid(from_text.value_or(""));
  if (!which || (from_text && !from)) {
    co_return bad_request("'kind', 'name', 'born' or 'from' is not valid");
  }
  result<> taken;
  if (from) {
    taken = co_await service.fetch_notes(*which, *from);
  } else {
    taken = co_await service.take_notes(*which, r.body);
  }
  if (!taken) co_return notes_refusal(taken.error().code);
  out.set(store_header, format(service.store()));
  co_return co_await out.send(200, "");
}

env::awaitable<result<>> handle_read_notes(notes_service& service, const http::request& r,
                                           http::responder& out) {
  const auto which = which_notes(r);
  if (!which) co_return bad_request("'kind', 'name' or 'born' is not valid");
  const auto pieces = co_await service.read_notes(*which, r.body);
  if (!pieces) co_return notes_refusal(pieces.error().code);
  out.set(store_header, format(service.store()));
  out.set("Content-Type", "application/octet-stream");
  co_return co_await out.send(200, *pieces);
}

std::string notes_query(const notes_of& which) {
  return "?kind=" + which.title.kind + "&name=" + which.title.name + "&born=" + format(which.born);
}

}  // namespace

void add_notes_routes(http::router& routes, notes_service& service) {
  using http::method;
  add_route(routes, method::post, notes_path, handle_take_notes, std::ref(service)).body_bytes_max =
      note_body_max;
  add_route(routes, method::post, notes_read_path, handle_read_notes, std::ref(service))
      .body_bytes_max = note_body_max;
}

notes_client::notes_client(env::environment env)
    : client_(env, peer_timeouts(std::chrono::seconds(20))) {}

env::awaitable<result<std::string>> notes_client::send(std::string url, ulid of, std::string body) {
  // Pieces are merged as a set, so the request may be repeated.
  return call(client_, question(std::move(url), std::move(body)),
              {.bytes_max = notes_bytes_max,
               .node = of,
               .named_in = store_header,
               .rules = notes_refusals});
}

env::awaitable<result<>> notes_client::give(std::string api, ulid of, notes_of which,
                                            std::string pieces) {
  CO_TRY(co_await send(http::url_of(api, notes_path) + notes_query(which), of, std::move(pieces)));
  co_return result<>{};
}

env::awaitable<result<>> notes_client::offer(std::string api, ulid of, notes_of which, ulid from) {
  CO_TRY(co_await send(http::url_of(api, notes_path) + notes_query(which) + "&from=" + format(from),
                       of, ""));
  co_return result<>{};
}

env::awaitable<result<std::string>> notes_client::ask(std::string api, ulid of, notes_of which,
                                                      std::string known) {
  co_return co_await send(http::url_of(api, notes_read_path) + notes_query(which), of,
                          std::move(known));
}

}  // namespace oklog::api
