#include "oklog/api/replica_api.h"

#include <array>
#include <optional>

#include "api/params.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"
#include "oklog/cluster/abilities.h"

namespace oklog::api {
namespace {

using http::method;
using http::request;
using http::responder;

result<piece_offer> offer_of(const request& r) {
  piece_offer o;
  o.name = r.param("piece").value_or("");
  o.from = r.param("from").value_or("");
  const auto window = number_param<std::uint64_t>(r, "window");
  const auto shard = number_param<std::uint32_t>(r, "shard");
  const auto hash = parse_hash128(r.param("hash").value_or(""));
  if (!hash) return fail(errc::invalid, "parsing 'hash': expected 32 hexadecimal digits");
  if (!window || *window > ulid::ms_max / window_ms) {
    return fail(errc::invalid, "parsing 'window': expected a number of hours since 1970");
  }
  if (!shard) return fail(errc::invalid, "parsing 'shard': expected a whole number");
  if (o.name.empty()) return fail(errc::invalid, "parsing 'piece': expected a segment name");
  if (!parse_ulid(o.from)) return fail(errc::invalid, "parsing 'from': expected a store ID");
  TRY_LET(o.holders, parse_ids("holders", r.param("holders").value_or(""), holders_max));
  o.partition = {*window, *shard};
  o.hash = *hash;
  return o;
}

// Hides the details of the disk and of other stores from the client.
error replica_refusal(errc code) {
  switch (code) {
    case errc::invalid:
      return fail(code, "the segment is too large");
    case errc::not_found:
      return fail(code, "no such store or segment");
    case errc::corruption:
    case errc::conflict:
      return fail(errc::conflict,
                  "the segment differs from the one that was offered, or a store that should hold "
                  "it has been declared lost");
    case errc::busy:
      return fail(code, "too many segments are being replicated at once");
    case errc::no_space:
      return fail(code, "the store is being drained or does not have enough disk space");
    case errc::io:
      return fail(code, "the segment cannot be written");
    default:
      return fail(errc::unavailable, "the segment cannot be fetched");
  }
}

env::awaitable<result<>> handle_replicate(replica_service& service, const request& r,
                                          responder& out) {
  CO_TRY_LET(piece_offer offer, offer_of(r));
  const auto had_it = co_await service.take_piece(std::move(offer));
  if (!had_it) co_return replica_refusal(had_it.error().code);
  out.set(store_header, service.store_id());
  const char* const text = *had_it ? "there already\n" : "stored\n";
  co_return co_await out.send_text(200, text);
}

env::awaitable<result<>> send_bytes(replica_service& service, segment_copy& piece, responder& out) {
  CO_TRY(co_await out.begin(200));
  while (!piece.done()) {
    const auto some = co_await service.read_piece(piece);
    if (!some) co_return some.error();
    if (some->empty())
      co_return fail(errc::corruption, "the segment file is shorter than expected");
    CO_TRY(co_await out.write(*some));
  }
  co_return co_await out.end();
}

env::awaitable<result<>> handle_piece(replica_service& service, const request& r, responder& out) {
  const auto piece = service.find_piece(std::string(r.param("name").value_or("")));
  if (!piece) co_return fail(errc::not_found, "no such segment");
  const auto reads = number_param<cluster::formats>(r, "reads", 0);
  if (!reads) co_return bad_request("parsing 'reads': expected a whole number");
  if (piece->footer.has_columnar_blocks() && !cluster::keeps_up(*reads, cluster::columns_format)) {
    co_return fail(errc::conflict,
                   "the segment uses the columnar format, which only newer versions can read");
  }
  if (piece->footer.by_service && !cluster::keeps_up(*reads, cluster::services_format)) {
    co_return fail(errc::conflict,
                   "the segment is sorted by service, a format that only newer versions can read");
  }
  out.set("Content-Type", "application/octet-stream");
  out.set("X-Oklog-Hash", to_hex(piece->footer.piece_hash()));
  out.set("X-Oklog-Bytes", std::to_string(piece->file_bytes));
  segment_copy copy(piece);
  co_return co_await send_bytes(service, copy, out);
}

constexpr std::uint64_t offer_answer_max = 4096;

// From the offer to its answer a piece is copied and checked.
constexpr duration copy_wait = std::chrono::minutes(2);
// A store begins its response before it reads the segment, so a longer silence means a broken link.
constexpr duration piece_head_wait = std::chrono::seconds(5);
constexpr duration piece_body_gap = std::chrono::seconds(10);

constexpr std::array<refusal_rule, 4> replica_refusals{
    {{404, errc::not_found}, {409, errc::conflict}, {429, errc::busy}, {507, errc::no_space}}};

}  // namespace

void add_replica_routes(http::router& routes, replica_service& service) {
  add_route(routes, method::post, "/store/replicate", handle_replicate, std::ref(service));
  add_route(routes, method::get, "/store/_piece", handle_piece, std::ref(service));
}

replica_client::replica_client(env::environment env)
    : client_(env, peer_timeouts(copy_wait, piece_body_gap)) {}

env::awaitable<result<>> replica_client::offer(std::string api, std::string store,
                                               piece_offer what) {
  std::string url = http::url_of(api, "/store/replicate?piece=") + http::percent_encode(what.name) +
                    "&window=" + std::to_string(what.partition.window) +
                    "&shard=" + std::to_string(what.partition.shard) +
                    "&hash=" + to_hex(what.hash) + "&from=" + what.from +
                    "&holders=" + format_ids(what.holders);
  CO_TRY_LET(const ulid taker, parse_ulid(store));
  const call_terms terms{.bytes_max = offer_answer_max,
                         .node = taker,
                         .named_in = store_header,
                         .rules = replica_refusals};
  CO_TRY(co_await call(client_, post_request(std::move(url)), terms));
  co_return result<>{};
}

env::awaitable<result<>> replica_client::fetch(std::string api, std::string name, byte_sink& to) {
  std::string url = http::url_of(api, "/store/_piece?name=") + http::percent_encode(name) +
                    "&reads=" + std::to_string(cluster::all_formats);
  const call_terms terms{.rules = replica_refusals};
  const http::client impatient = client_.with(peer_timeouts(piece_head_wait, piece_body_gap));
  CO_TRY_LET(auto answer, co_await open_call(impatient, get_request(std::move(url)), terms));
  while (true) {
    auto some = co_await answer.next();
    if (!some) co_return some.error();
    if (!*some) co_return result<>{};
    CO_TRY(co_await to.put(std::move(**some)));
  }
}

}  // namespace oklog::api
