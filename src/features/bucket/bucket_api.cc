#include "features/bucket/bucket_api.h"

#include "api/guest_query.h"
#include "api/json_codecs.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::api {
namespace {

constexpr json_struct named_losses_json([](auto& f, auto& l) {
  f("count", l.count);
  f("names", l.names);
});

constexpr json_struct bucket_losses_json([](auto& f, auto& l) {
  f("lost", l.lost, named_losses_json);
  f("damaged", l.damaged, named_losses_json);
  f("incomplete", l.incomplete, named_losses_json);
  f("days", l.days, named_losses_json);
  f.optional("former_ids", l.former_ids);
});

constexpr json_struct bucket_life_json([](auto& f, auto& l) {
  f("id", l.id);
  f("objects", l.objects);
  f("bytes", l.bytes);
  f("from", l.from);
  f("to", l.to);
  f("listed_until", l.listed_until);
  f.optional("former", l.former);
});

constexpr json_struct bucket_neighbour_json([](auto& f, auto& n) {
  f("id", n.id);
  f("last_alive", n.last_alive);
  f("continued_by", n.continued_by);
});

constexpr json_struct bucket_report_json([](auto& f, auto& r) {
  f("where", r.where);
  f.optional("problem", r.problem);
  f("lives", r.lives, bucket_life_json);
  f("others", r.others, bucket_neighbour_json);
  f("losses", r.losses, bucket_losses_json);
  f.optional("untold", r.untold);
});

constexpr json_struct erased_versions_json([](auto& f, auto& e) {
  f("deleted", e.deleted);
  f("obstacles", e.obstacles);
});

error store_without_bucket() {
  return fail(
      errc::not_found,
      "this store has no bucket. To use one, start the store with -bucket s3://BUCKET/PREFIX");
}

env::awaitable<result<>> handle_bucket_report(bucket_admin* admin, const http::request& r,
                                              http::responder& out) {
  if (!sees_totals(*r.who)) {
    co_return co_await out.send_error(
        403, "this request requires access to all topics, because the bucket contains all of them");
  }
  if (admin == nullptr) co_return store_without_bucket();
  const bucket_report report = co_await admin->report();
  co_return co_await out.send_json(200, json_text(to_json(report)) + "\n",
                                   http::json_headers::plain);
}

env::awaitable<result<>> handle_adopt(bucket_admin* admin, const http::request& r,
                                      http::responder& out) {
  if (admin == nullptr) co_return store_without_bucket();
  const auto id = parse_ulid(r.param("id").value_or(""));
  if (!id) co_return bad_request("parsing 'id': expected a cluster ID of 26 characters");
  const std::string former(r.param("former").value_or("0"));
  if (former != "0" && former != "1") co_return bad_request("parsing 'former': expected 0 or 1");
  CO_TRY_LET(const bucket_report report, co_await admin->adopt(*id, former == "1"));
  co_return co_await out.send_json(200, json_text(to_json(report)) + "\n",
                                   http::json_headers::plain);
}

env::awaitable<result<>> handle_accept_loss(bucket_admin* admin, const http::request&,
                                            http::responder& out) {
  if (admin == nullptr) co_return store_without_bucket();
  CO_TRY_LET(const bucket_losses accepted, co_await admin->accept_losses());
  co_return co_await out.send_json(200, json_text(bucket_losses_json.write(accepted)) + "\n",
                                   http::json_headers::plain);
}

env::awaitable<result<>> handle_erase_versions(bucket_admin* admin, const http::request&,
                                               http::responder& out) {
  if (admin == nullptr) co_return store_without_bucket();
  CO_TRY_LET(const erased_versions done, co_await admin->erase_versions());
  co_return co_await out.send_json(200, json_text(erased_versions_json.write(done)) + "\n",
                                   http::json_headers::plain);
}

env::awaitable<result<>> handle_list_now(bucket_admin* admin, const http::request&,
                                         http::responder& out) {
  if (admin == nullptr) co_return store_without_bucket();
  CO_TRY(co_await admin->list_now());
  co_return co_await out.send_json(200, "{}\n", http::json_headers::plain);
}

}  // namespace

void named_losses::add(std::string name) {
  if (count++ < loss_names_max) names.push_back(std::move(name));
}

ordered_json to_json(const bucket_report& report) {
  return bucket_report_json.write(report);
}

bucket_report read_bucket_report(const json& from) {
  bucket_report report;
  (void)bucket_report_json.read(from, report);
  return report;
}

bucket_losses read_bucket_losses(const json& from) {
  bucket_losses losses;
  (void)bucket_losses_json.read(from, losses);
  return losses;
}

erased_versions read_erased_versions(const json& from) {
  erased_versions done;
  (void)erased_versions_json.read(from, done);
  return done;
}

env::awaitable<result<>> ask_to_list_bucket(env::environment env, std::string api, duration wait) {
  http::client client(env, peer_timeouts(wait));
  http::client_request what = question(http::url_of(api, "/-/bucket/_list"), "");
  const call_terms terms{.unknown_route = errc::unavailable};
  CO_TRY(co_await call(client, std::move(what), terms));
  co_return result<>();
}

void add_bucket_routes(http::router& routes, bucket_admin* admin) {
  add_route(routes, http::method::get, "/-/bucket", handle_bucket_report, admin);
  add_route(routes, http::method::post, "/-/bucket/adopt", handle_adopt, admin);
  add_route(routes, http::method::post, "/-/bucket/accept-loss", handle_accept_loss, admin);
  add_route(routes, http::method::post, "/-/bucket/erase-versions", handle_erase_versions, admin);
  add_route(routes, http::method::post, "/-/bucket/_list", handle_list_now, admin);
}

}  // namespace oklog::api
