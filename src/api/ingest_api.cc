#include "oklog/api/ingest_api.h"

#include "api/params.h"
#include "oklog/api/replica_api.h"
#include "oklog/api/route_list.h"

namespace oklog::api {
namespace {

using http::method;
using http::request;
using http::responder;
using ingest::decision;

// The wording is that of Go's OK Log.
error no_such_segment() {
  return fail(errc::not_found, "404 page not found");
}

// REQUIRES: `what` is not decision::done.
env::awaitable<result<>> refuse_decision(decision what, responder& out) {
  if (what == decision::not_read) {
    co_return co_await out.send_error(428, "segment hasn't been read yet; can't commit");
  }
  if (what != decision::conflict) co_return no_such_segment();
  co_return fail(errc::conflict,
                 "the segment's lease has expired, or its contents do not match the hash");
}

// Hides the details of the disk from the client.
error queue_refusal(const error& e) {
  if (e.code == errc::conflict) return e;
  if (e.code == errc::not_found) return no_such_segment();
  return fail(e.code == errc::no_space ? errc::no_space : errc::io,
              "the segment cannot be moved or read");
}

// Zero if the parameter is missing.
result<duration> wanted_wait(const request& r) {
  const auto text = r.param("wait");
  if (!text) return duration::zero();
  const auto parsed = parse_duration(*text);
  if (!parsed) return fail(errc::invalid, "parsing 'wait': expected a duration such as 1s");
  return std::clamp(*parsed, duration::zero(), next_wait_max);
}

env::awaitable<result<>> handle_waiting(ingest_service& service, const request& r, responder& out) {
  CO_TRY_LET(const auto wait, wanted_wait(r));
  // An invalid value counts as missing: the store has heard nothing yet.
  const auto who = parse_ulid(r.param("store").value_or(""));
  const store_process by{who ? *who : ulid{}, number_param<std::uint64_t>(r, "run").value_or(0)};
  std::string_view mark = r.param("heard").value_or("");
  const auto parsed = take_low_water(mark);
  const cluster::low_water heard = parsed && mark.empty() ? *parsed : cluster::low_water{};
  const bool any = co_await service.waiting(wait);
  const cluster::low_water low = service.low_water(by, heard);
  out.set("X-Oklog-Low-Water", to_text(low) + "." + format(service.member()));
  if (!any) co_return no_such_segment();
  out.set("X-Oklog-Waiting", std::to_string(service.unclaimed_segments()));
  co_return co_await out.send_text(200, "OK\n");
}

env::awaitable<result<>> handle_release(ingest_service& service, const request& r, responder& out) {
  const auto store = parse_ulid(r.param("store").value_or(""));
  const std::uint64_t run = number_param<std::uint64_t>(r, "run").value_or(0);
  if (!store) co_return bad_request("parsing 'store': expected a store's ID");
  if (run == 0) co_return bad_request("parsing 'run': expected a positive whole number");
  service.release({*store, run});
  co_return co_await out.send_text(200, "Released OK");
}

// Any page that a browser shows can make it ask for an address, as that of a picture.
bool from_a_browser(const request& r) {
  return r.header("User-Agent").value_or("").starts_with("Mozilla/");
}

env::awaitable<result<>> handle_next(ingest_service& service, const request& r, responder& out) {
  if (from_a_browser(r)) {
    co_return co_await out.send_error(
        403, "this route leases a segment to a store and cannot be used from a browser");
  }
  const auto shard = number_param<std::uint32_t>(r, "shard");
  const auto reads = number_param<std::uint32_t>(r, "reads", 0);
  if (!shard && r.param("shard")) co_return bad_request("parsing 'shard': expected a whole number");
  if (!reads) co_return bad_request("parsing 'reads': expected a whole number");
  if (const auto may = service.may_claim(*reads); !may) co_return queue_refusal(may.error());
  CO_TRY_LET(const duration wait, wanted_wait(r));
  const auto claimed = co_await service.next(shard, wait);
  if (!claimed) co_return queue_refusal(claimed.error());
  out.set("X-Oklog-Shard", std::to_string(claimed->shard));
  out.set("X-Oklog-Raw-Bytes", std::to_string(claimed->raw_bytes));
  co_return co_await out.send_text(200, claimed->id);
}

env::awaitable<result<>> send_content(ingest_service& service, const std::string& id,
                                      const ingest::segment_content& content, responder& out) {
  CO_TRY(co_await out.begin(200));
  for (std::uint64_t offset = 0; offset < content.bytes;) {
    auto piece = co_await service.read_piece(content, offset);
    if (!piece) co_return piece.error();
    if (piece->empty())
      co_return fail(errc::corruption, "the segment file is shorter than expected");
    offset += piece->size();
    CO_TRY(co_await out.write(*piece));
    service.keep_reading(id, false);
  }
  co_return co_await out.end();
}

env::awaitable<result<>> handle_read_segment(ingest_service& service, const request& r,
                                             responder& out) {
  const std::string id(r.param("id").value_or(""));
  auto found = co_await service.read(id);
  if (!found) co_return queue_refusal(found.error());
  if (found->what != decision::done) co_return co_await refuse_decision(found->what, out);
  const ingest::segment_content& content = *found->of;
  out.set("Content-Type", "application/octet-stream");
  out.set("X-Oklog-Hash", to_hex(content.hash.value_or(hash128{})));
  out.set("X-Oklog-Shard", std::to_string(content.shard));
  out.set("X-Oklog-Bytes", std::to_string(content.bytes));
  if (found->awaited) out.set("X-Oklog-Awaited", "1");
  auto sent = co_await send_content(service, id, content, out);
  service.keep_reading(id, true);
  co_return sent;
}

env::awaitable<result<>> send_decision(result<decision> done, std::string success, responder& out) {
  if (!done) co_return queue_refusal(done.error());
  if (*done != decision::done) co_return co_await refuse_decision(*done, out);
  co_return co_await out.send_text(200, std::move(success));
}

env::awaitable<result<>> handle_commit(ingest_service& service, const request& r, responder& out) {
  const auto hash = parse_hash128(r.param("hash").value_or(""));
  if (!hash) co_return bad_request("parsing 'hash': expected 32 hexadecimal digits");
  CO_TRY_LET(auto stores, parse_ids("stores", r.param("stores").value_or(""), holders_max));
  std::string id(r.param("id").value_or(""));
  const hash128 named = *hash;
  const bool damaged = r.param("damaged").value_or("") == "1";
  auto done = co_await service.commit(std::move(id), named, std::move(stores), damaged);
  co_return co_await send_decision(std::move(done), "Commit OK", out);
}

env::awaitable<result<>> handle_failed(ingest_service& service, const request& r, responder& out) {
  auto done = co_await service.failed(std::string(r.param("id").value_or("")));
  co_return co_await send_decision(std::move(done), "Failed OK", out);
}

env::awaitable<result<>> handle_renew(ingest_service& service, const request& r, responder& out) {
  const bool claimed = service.renew(std::string(r.param("id").value_or("")));
  const decision what = claimed ? decision::done : decision::not_found;
  co_return co_await send_decision(what, "Renewed OK", out);
}

env::awaitable<result<>> handle_segment_state(ingest_service& service, const request&,
                                              responder& out) {
  return out.send_text(200, service.segment_state());
}

}  // namespace

void add_ingest_routes(http::router& routes, ingest_service& service) {
  const auto queue = std::ref(service);
  add_route(routes, method::get, "/ingest/next", handle_next, queue);
  add_route(routes, method::get, "/ingest/waiting", handle_waiting, queue);
  add_route(routes, method::post, "/ingest/release", handle_release, queue);
  add_route(routes, method::get, "/ingest/read", handle_read_segment, queue);
  add_route(routes, method::post, "/ingest/commit", handle_commit, queue);
  add_route(routes, method::post, "/ingest/failed", handle_failed, queue);
  add_route(routes, method::post, "/ingest/renew", handle_renew, queue);
  add_route(routes, method::get, "/ingest/_segmentstate", handle_segment_state, queue);
}

}  // namespace oklog::api
