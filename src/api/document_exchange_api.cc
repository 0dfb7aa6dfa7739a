#include "oklog/api/document_exchange_api.h"

#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::api {
namespace {

using document::slice_set;
using http::request;
using http::responder;

constexpr const char* exchange_path = "/documents/_exchange";
constexpr const char* slices_header = "X-Oklog-Slices";
constexpr std::size_t set_digits = document::slices / 4;

std::string to_digits(const slice_set& set) {
  std::string text;
  for (std::size_t i = 0; i < document::slices; i += 4) {
    const unsigned four =
        (set[i] ? 8U : 0) | (set[i + 1] ? 4U : 0) | (set[i + 2] ? 2U : 0) | (set[i + 3] ? 1U : 0);
    text.push_back("0123456789abcdef"[four]);
  }
  return text;
}

std::optional<slice_set> parse_digits(std::string_view text) {
  if (text.size() != set_digits) return std::nullopt;
  slice_set set;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const std::size_t four = std::string_view("0123456789abcdef").find(text[i]);
    if (four == text.npos) return std::nullopt;
    for (std::size_t bit = 0; bit < 4; ++bit) set[4 * i + bit] = (four & (8U >> bit)) != 0;
  }
  return set;
}

env::awaitable<result<>> show_slices(const written_documents& ours, slice_set which,
                                     responder& out) {
  const slice_set fits = ours.all.first_of(which, exchange_bytes);
  std::string text = ours.all.only(fits).to_json();
  out.set(slices_header, to_digits(fits));
  co_return co_await out.send_json(200, std::move(text), http::json_headers::plain);
}

env::awaitable<result<>> handle_show_documents(const document_exchange& service, const request& r,
                                               responder& out) {
  const auto text = r.param("unless");
  const auto unless = parse_hash128(text.value_or(""));
  const auto digits = r.param("slices");
  const auto which = parse_digits(digits.value_or(""));
  if ((text && !unless) || (digits && !which)) {
    co_return bad_request("'unless' or 'slices' is not valid");
  }
  const written_documents_ptr ours = service.written();
  out.set(node_header, format(service.node()));
  if (which) co_return co_await show_slices(*ours, *which, out);
  if (unless == ours->digest) co_return co_await out.send(304, "");
  co_return co_await out.send_text(200, format_hashes(ours->slices));
}

env::awaitable<result<>> handle_new_documents(document_exchange& service, const request& r,
                                              responder& out) {
  const auto from = parse_ulid(r.param("from").value_or(""));
  if (!from) co_return bad_request("'from' is not a valid node ID");
  const auto fetched = co_await service.fetch_from(*from);
  if (!fetched) {
    co_return fail(errc::unavailable, "this node could not fetch the other node's documents");
  }
  out.set(node_header, format(service.node()));
  co_return co_await out.send(200, "OK\n");
}

}  // namespace

void add_document_exchange_routes(http::router& routes, document_exchange& service) {
  using http::method;
  add_route(routes, method::get, exchange_path, handle_show_documents, std::ref(service));
  add_route(routes, method::post, exchange_path, handle_new_documents, std::ref(service));
}

document_peer_client::document_peer_client(env::environment env)
    : client_(env, peer_timeouts(std::chrono::seconds(5))) {}

env::awaitable<result<std::optional<document::slice_digests>>> document_peer_client::look(
    std::string api, ulid of, const written_documents& ours) {
  const std::string url = http::url_of(api, exchange_path) + "?unless=" + to_hex(ours.digest);
  const call_terms terms{.bytes_max = exchange_bytes_max, .node = of};
  CO_TRY_LET(const auto hashes, co_await call_unless_unchanged(client_, get_request(url), terms));
  if (!hashes) co_return std::nullopt;
  const auto parsed = parse_hashes(*hashes, document::slices);
  if (!parsed || parsed->size() != document::slices) {
    co_return fail(errc::corruption, "it sent an invalid response");
  }
  document::slice_digests theirs;
  std::copy(parsed->begin(), parsed->end(), theirs.begin());
  co_return theirs;
}

env::awaitable<result<document_peer_client::some>> document_peer_client::fetch(std::string api,
                                                                               ulid of,
                                                                               slice_set slices) {
  const std::string url = http::url_of(api, exchange_path) + "?slices=" + to_digits(slices);
  const call_terms terms{.node = of};
  CO_TRY_LET(auto answer, co_await open_call(client_, get_request(url), terms));
  CO_TRY_LET(const std::string body, co_await answer.read_all(exchange_bytes_max));
  const auto which = parse_digits(answer.header(slices_header).value_or(""));
  if (!which) co_return fail(errc::corruption, "it sent an invalid response");
  some found;
  found.slices = *which & slices;
  CO_TRY_LET(found.documents, document::document_set::parse(body));
  co_return std::move(found);
}

env::awaitable<result<>> document_peer_client::tell(std::string api, ulid to, ulid from) {
  const std::string url = http::url_of(api, exchange_path) + "?from=" + format(from);
  CO_TRY(co_await call_node(client_, post_request(url), to, exchange_bytes_max));
  co_return result<>{};
}

}  // namespace oklog::api
