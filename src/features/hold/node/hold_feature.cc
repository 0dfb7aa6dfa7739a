#include "features/hold/node/hold_feature.h"

#include "api/guest_query.h"
#include "features/bucket/node/bucket_feature.h"
#include "features/hold/hold_record.h"
#include "features/hold/node/resume_preview.h"
#include "features/standing/node/standing_feature.h"
#include "node/documents/document_keeper.h"
#include "node/notices.h"
#include "oklog/api/call.h"
#include "oklog/api/route_list.h"

namespace oklog::node {
namespace {

constexpr duration old_erasures_read_patience = std::chrono::seconds(45);
constexpr duration old_erasures_spread_patience = std::chrono::seconds(30);

result<bool> hold_switch(const http::request& r, const std::string& name) {
  const std::string value(r.param(name).value_or("0"));
  if (value != "0" && value != "1") return fail(errc::invalid, name + ": expected 0 or 1");
  return value == "1";
}

bool belongs_to_restored_cluster(const cluster::member& m) {
  return cluster::keeps_up(abilities_of(m.data).in_force, cluster::hold_format);
}

}  // namespace

hold_feature::hold_feature(const node_core& core, standing_feature& standing,
                           const bucket_feature& bucket)
    : core_(core), standing_(standing), old_cluster_(core, bucket.context()) {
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
  hold_.old_cluster = record->old_cluster;
  if (record->backup_to) hold_.backup_ms = unix_ms(*record->backup_to);
  // Ignore the admin's confirmation if documents.json was copied from a different cluster.
  const bool is_ours = !core_.members.all().empty() &&
                       identity_of(core_.members.self().data).cluster == record->cluster;
  if (record->old_gone && is_ours) hold_.id_for_agents = record->old_agents_know;
  return hold_;
}

void hold_feature::start(env::task_group& tasks) {
  if (core_.store != nullptr) tasks.spawn(old_cluster_.run());
}

void hold_feature::add_routes(http::router& routes) {
  if (core_.store == nullptr) return;
  api::add_route(routes, http::method::get, "/-/hold", &hold_feature::show, this);
  api::add_route(routes, http::method::get, "/-/hold/_own", &hold_feature::show_own, this);
  api::add_route(routes, http::method::post, "/-/hold/resume", &hold_feature::resume, this);
}

void hold_feature::add_status(api::node_status& s) const {
  if (!core_.members.hold().on) return;
  s.attention.push_back(make_notice("cluster_on_hold"));
  if (const std::string& reason = old_cluster_.erasures_error(); !reason.empty()) {
    s.attention.push_back(make_notice("old_erasures_unread", {{"reason", reason}}));
  }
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

env::awaitable<result<std::uint64_t>> hold_feature::apply_old_erasures() {
  return env::with_timeout(core_.env.loop, old_erasures_read_patience, "reading the bucket",
                           old_cluster_.apply_erasures());
}

// The other nodes get the erasures before they learn that the hold has ended (rule K42).
env::awaitable<result<>> hold_feature::erase_before_resuming(bool allow_erased_lines) {
  const result<std::uint64_t> applied = co_await apply_old_erasures();
  if (!applied && (!allow_erased_lines || applied.error().code == errc::cancelled)) {
    co_return fail(errc::conflict,
                   "the cluster is still on hold, because the old cluster's erasures cannot be "
                   "read from the bucket: " +
                       applied.error().what +
                       ". Fix this and try again. To resume anyway, add -allow-erased-lines "
                       "(allow-erased-lines=1 in HTTP). Outputs and alerts may then send lines "
                       "that were erased after the backup");
  }
  if (core_.erasures.all().empty()) co_return result<>{};
  // The document that ends the hold has its own quorum. A node that is unreachable now fetches the
  // erasures when it returns.
  (void)co_await core_.erasures.spread(old_erasures_spread_patience, nullptr);
  co_return result<>{};
}

env::awaitable<result<>> hold_feature::show(const http::request& r, http::responder& out) {
  if (!r.who->topics.every()) co_return co_await out.send_error(403, api::needs_all_topics);
  restore_hold::resume_plan plan = summary();
  if (plan.on_hold) {
    const result<std::uint64_t> applied = co_await apply_old_erasures();
    if (applied) {
      plan.erasures = *applied;
    } else {
      plan.erasures_error = applied.error().what;
    }
    co_await preview_resuming(core_, standing_.journals(), plan);
  }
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
  CO_TRY_LET(const bool gone, hold_switch(r, "old-cluster-gone"));
  CO_TRY_LET(const bool allow_erased_lines, hold_switch(r, "allow-erased-lines"));
  const document::title title = restore_hold::record_title();
  const bool knows_hold =
      core_.documents.document_set().find(title) != nullptr || core_.documents.caught_up();
  if (core_.members.hold().on && knows_hold) {
    CO_TRY(co_await erase_before_resuming(allow_erased_lines));
  }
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
  record.old_gone = record.old_gone || gone;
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
