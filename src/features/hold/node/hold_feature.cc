#include "features/hold/node/hold_feature.h"

#include "api/guest_query.h"
#include "features/hold/hold_record.h"
#include "features/hold/node/resume_preview.h"
#include "features/standing/node/standing_feature.h"
#include "node/documents/document_keeper.h"
#include "node/notices.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::node {
namespace {

bool belongs_to_restored_cluster(const cluster::member& m) {
  return cluster::keeps_up(abilities_of(m.data).in_force, cluster::hold_format);
}

}  // namespace

hold_feature::hold_feature(const node_core& core, standing_feature& standing)
    : core_(core), standing_(standing) {
  core.documents.add_private_kind(restore_hold::record_title().kind);
  core.members.follow_hold([this] { return current(); });
}

hold_feature::~hold_feature() {
  core_.members.follow_hold(nullptr);
}

cluster_hold hold_feature::current() {
  const std::pair now(core_.documents.version(), core_.members.version());
  if (std::exchange(versions_, now) == now) return hold_;
  hold_ = {};
  const std::optional<restore_hold::record> record =
      restore_hold::find_record(core_.documents.document_set());
  if (!record) {
    // A node that has just joined or has lost its documents must assume that the hold is still on.
    hold_.on = std::ranges::any_of(core_.members.all(), belongs_to_restored_cluster);
    return hold_;
  }
  hold_.on = record->paused;
  hold_.restored_here = record->node == core_.documents.node();
  if (record->resumed) hold_.ended_ms = unix_ms(*record->resumed);
  // Ignore the admin's confirmation if documents.json was copied from a different cluster.
  const bool is_ours = !core_.members.all().empty() &&
                       identity_of(core_.members.self().data).cluster == record->cluster;
  if (record->old_gone && is_ours) hold_.id_for_agents = record->old_agents_know;
  return hold_;
}

void hold_feature::add_routes(http::router& routes) {
  if (core_.store == nullptr) return;
  api::add_route(routes, http::method::get, "/-/hold", &hold_feature::show, this);
  api::add_route(routes, http::method::get, "/-/hold/_own", &hold_feature::show_own, this);
  api::add_route(routes, http::method::post, "/-/hold/resume", &hold_feature::resume, this);
}

void hold_feature::add_status(api::node_status& s) const {
  if (core_.members.hold().on) s.attention.push_back(make_notice("cluster_on_hold"));
}

restore_hold::resume_plan hold_feature::summary() const {
  const restore_hold::record record =
      restore_hold::find_record(core_.documents.document_set()).value_or(restore_hold::record());
  restore_hold::resume_plan plan;
  plan.on_hold = core_.members.hold().on;
  plan.old_cluster_gone = record.old_gone;
  if (record.old_cluster != ulid{}) plan.old_cluster = record.old_cluster;
  plan.backup_to = record.backup_to;
  plan.has_bucket = core_.settings.st.bucket.on();
  for (const auto& [name, is] : core_.documents.document_set().all("alert")) {
    if (!document::is_paused(is->text)) ++plan.alerts;
  }
  return plan;
}

env::awaitable<result<>> hold_feature::show(const http::request& r, http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, api::needs_all_topics);
  restore_hold::resume_plan plan = summary();
  if (plan.on_hold) co_await preview_resuming(core_, standing_.journals(), plan);
  const std::string body = json_text(restore_hold::plan_json.write(plan)) + "\n";
  co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
}

env::awaitable<result<>> hold_feature::show_own(const http::request& /*r*/, http::responder& out) {
  out.set(api::node_header, format(core_.members.self().id));
  const std::string body = json_text(restore_hold::deletions_json.write(own_deletions(core_)));
  co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
}

// Resuming can be repeated, for example to confirm later that the old cluster is gone.
env::awaitable<result<>> hold_feature::resume(const http::request& r, http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, api::needs_all_topics);
  const std::string gone(r.param("old-cluster-gone").value_or("0"));
  if (gone != "0" && gone != "1") {
    co_return fail(errc::invalid, "old-cluster-gone: expected 0 or 1");
  }
  const document::title title = restore_hold::record_title();
  const document::edition* const stored = core_.documents.document_set().find(title);
  if (stored == nullptr && !core_.members.hold().on) {
    co_return fail(errc::conflict,
                   "there is no hold to end, because this cluster was not restored from a backup");
  }
  if (stored == nullptr && !core_.documents.caught_up()) {
    co_return fail(
        errc::unavailable,
        "this node has just joined the cluster and is still catching up. Try again in a moment");
  }
  restore_hold::record record =
      restore_hold::find_record(core_.documents.document_set()).value_or(restore_hold::record());
  if (record.paused) record.resumed = core_.common_time.clock.now();
  record.paused = false;
  record.old_gone = record.old_gone || gone == "1";
  document::edition next;
  if (stored != nullptr) next.before = stored->at;
  next.text = restore_hold::to_json(record);
  CO_TRY(co_await core_.documents.write(r, title, std::move(next)));
  core_.env.log.info("an admin has ended the hold on this restored cluster",
                     {{"old_cluster_gone", record.old_gone}});
  const std::string body = json_text(restore_hold::plan_json.write(summary())) + "\n";
  co_return co_await out.send_json(200, body, http::json_headers::utf8_no_store);
}

}  // namespace oklog::node
