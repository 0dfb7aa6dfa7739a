#include "features/standing/node/standing_feature.h"

#include "features/standing/alert_controls.h"
#include "features/standing/alert_rule.h"
#include "features/standing/alert_zone.h"
#include "features/standing/node/alert_lists.h"
#include "features/standing/node/old_nodes.h"
#include "features/standing/node/search_check.h"
#include "features/standing/node/transfer_job.h"
#include "features/standing/receiver.h"
#include "features/standing/saved_meaning.h"
#include "node/erasures/erasure_keeper.h"
#include "node/notices.h"
#include "node/query/query_services.h"
#include "node/store/storer.h"
#include "oklog/output/notify.h"
#include "oklog/query/line_groups.h"

namespace oklog::node {
namespace {

constexpr duration journal_hand_over_max = std::chrono::seconds(2);

// An older node would treat several fields as one field name and count nothing (rule K30).
result<> check_nodes_combine(std::string_view text, const new_formats& formats) {
  TRY_LET(const standing::alert_rule rule, standing::parse_alert(text));
  const std::vector<ulid> older = formats.outdated(cluster::reading_format);
  if (older.empty() || rule.paused || combined_fields(rule.by).size() == 1) return {};
  return fail(
      errc::invalid,
      "node " + formats.name_of(older.front()) +
          " runs an older version that can group by only one field. Upgrade all nodes first");
}

result<> check_nodes_calculate(std::string_view text, const new_formats& formats) {
  TRY_LET(const standing::alert_rule rule, standing::parse_alert(text));
  const std::vector<ulid> older = formats.outdated(cluster::calc_alerts_format);
  if (older.empty() || rule.paused || !rule.of_calc()) return {};
  return fail(
      errc::invalid,
      "node " + formats.name_of(older.front()) +
          " runs an older version in which alerts can only count lines. Upgrade all nodes first");
}

result<> check_nodes_control(std::string_view text, const new_formats& formats) {
  const std::vector<ulid> older = formats.outdated(cluster::alert_controls_format);
  if (older.empty() || !standing::needs_controls(text)) return {};
  return fail(errc::invalid, "node " + formats.name_of(older.front()) +
                                 " runs an older version that would ignore mutes, reminders and "
                                 "the end time of a pause. Upgrade all nodes first");
}

result<> check_nodes_have_hours(std::string_view text, const new_formats& formats) {
  const std::vector<ulid> older = formats.outdated(cluster::sorting_format);
  if (older.empty() || document::is_paused(text) || !standing::needs_shares_or_hours(text))
    return {};
  return fail(errc::invalid, "node " + formats.name_of(older.front()) +
                                 " runs an older version that does not support shares, -min-lines "
                                 "or working hours in alerts. Upgrade all nodes first");
}

// Checks that the time zone and the log format that a job names exist.
env::awaitable<result<>> check_job_references(const node_core& core, bool is_alert,
                                              std::string text) {
  if (is_alert) {
    CO_TRY(co_await standing::check_alert_zone(core.env, text));
  }
  co_return co_await check_log_format(std::move(text), core.queries.local.formats(), core.formats);
}

}  // namespace

standing_feature::standing_feature(const node_core& core)
    : core_(core),
      scheduler_(core.common_time, core.members, core.documents, core.registry),
      round_(core.env, core.members, core.documents, scheduler_),
      alerts_(core.common_time, core.documents, core.auth, core.queries.slots.limits().rules) {
  add_document_kinds();
  if (core.store != nullptr) make_journals();
}

void standing_feature::add_document_kinds() {
  const new_formats& formats = core_.formats;
  core_.documents.add_kind("receiver", [&formats](std::string_view text) -> result<> {
    TRY_LET(const standing::receiver r, standing::parse_receiver(text));
    TRY(output::check_notifiers(r.notify, r.settings, ""));
    return check_nodes_notify(text, formats);
  });
  const auto check_any_transfer = [&formats](std::string_view text) -> result<> {
    TRY(check_transfer(text));
    TRY(check_nodes_notify(text, formats));
    return check_nodes_send(text, formats);
  };
  core_.documents.add_kind(
      "transfer", with_list_check(with_search_check(check_any_transfer, formats), core_.lists,
                                  formats, cluster::more_lists_format));
  const auto check_any_alert = [&formats](std::string_view text) -> result<> {
    TRY(check_alert(text));
    TRY(check_nodes_notify(text, formats));
    TRY(check_nodes_combine(text, formats));
    TRY(check_nodes_calculate(text, formats));
    TRY(check_nodes_control(text, formats));
    TRY(check_nodes_have_hours(text, formats));
    return check_nodes_know(text, formats.outdated(cluster::documents_v2_format));
  };
  core_.documents.add_kind("alert", with_list_check(with_search_check(check_any_alert, formats),
                                                    core_.lists, formats, cluster::lists_format));
  for (const char* kind : {"alert", "transfer"}) {
    core_.documents.set_judge(kind, [this](const document::title& title, std::string text) {
      return check_job_references(core_, title.kind == "alert", std::move(text));
    });
    core_.documents.set_completion(kind, [&formats](std::string text, std::string_view before) {
      const bool supported = formats.nobody_lacks(cluster::label_rules_format);
      return standing::with_label_rules(std::move(text), before, supported);
    });
  }
  core_.documents.keep_state_if("alert", standing::watches_the_same);
  const std::size_t rules = core_.queries.slots.limits().rules;
  core_.documents.limit_kind(
      "alert", rules,
      (rules < alert_rules_max ? "this node has enough memory for only "
                               : "a cluster may have at most ") +
          std::to_string(rules) +
          ". Remove a rule first, or replace several rules with one that uses -by or -list");
}

void standing_feature::make_journals() {
  const auto gone = [this](const api::journal_id& which) {
    return is_gone(core_.documents.document_set(), which, core_.env.clock.now());
  };
  journals_ =
      std::make_unique<journal_service>(core_.env, core_.members, core_.home, comes_before, gone);
  journals_->use_documents([this](const api::journal_id& which) {
    const document::edition* const is = core_.documents.document_set().find(which.title);
    return is != nullptr && is->born == which.born ? is->text : std::string();
  });
  journals_->use_drains([this](const ulid& id) {
    const cluster::store_entry* const entry = core_.store->roster().roster().store(id);
    return entry != nullptr && entry->draining;
  });
  scrubber_ = std::make_unique<job_scrubber>(core_.env, core_.erasures, *journals_, core_.home);
  core_.erasures.add_place(*scrubber_);
  scheduler_.set_journals(
      [this](const document::title& of, const ulid& born) { return journals_->open(of, born); });
}

alert_setup standing_feature::setup_of_alerts() const {
  alert_setup how{core_.own_url(), core_.page_url, &core_.queries.rules, &core_.erasures,
                  core_.lists};
  how.replaced = [this](const document::title& of) {
    return standing::replaced_rules_in(core_.documents.document_set().history(of),
                                       unix_ms(core_.env.clock.now() - journal_retention));
  };
  how.gap_end = [this] { return core_.members.hold().ended_ms; };
  how.last_pause = [this](const std::string& name) {
    const auto history = core_.documents.document_set().history({"alert", name});
    standing::time_range_ms pause;
    for (std::size_t i = 1; i < history.size(); ++i) {
      if (document::is_paused(history[i].text)) {
        if (pause.end == 0) pause.end = static_cast<std::int64_t>(history[i - 1].written_ms);
        pause.begin = static_cast<std::int64_t>(history[i].written_ms);
      } else if (pause.end != 0) {
        break;
      }
    }
    return pause;
  };
  how.open_journal = [this](const document::title& of, const ulid& born) {
    return journals_->open(of, born);
  };
  return how;
}

void standing_feature::start(env::task_group& tasks) {
  if (core_.lists != nullptr) {
    tasks.spawn(keep_alert_lists(core_.env.loop, core_.documents, *core_.lists));
  }
  if (core_.store == nullptr) return;
  // A job keeps the log formats with which its stream began.
  core_.documents.on_change([this, seen = core_.queries.local.formats_version()]() mutable {
    const std::uint64_t version = core_.queries.local.formats_version();
    if (std::exchange(seen, version) != version) scheduler_.restart_jobs();
  });
  const auto holders = [this, start = core_.env.clock.boot()](const std::string& name) {
    return find_position_holders(core_.documents.document_set().history({"transfer", name}),
                                 core_.store->roster().roster(), core_.members,
                                 core_.common_time.clock, start);
  };
  scheduler_.add_kind("transfer", transfer_maker(core_.common_time, core_.own_url(), refused(),
                                                 core_.erasures, core_.lists, holders));
  scheduler_.add_kind("alert", alert_maker(core_.common_time, setup_of_alerts(), core_.registry));
  scheduler_.run_stopped_if([this, replaced = setup_of_alerts().replaced](
                                const document::title& of, const document::edition& is) {
    const wall_time written = from_unix_ms(static_cast<std::int64_t>(is.written_ms));
    return of.kind == "alert" && core_.env.clock.now() - written < journal_retention &&
           !replaced(of).empty();
  });
}

void standing_feature::add_routes(http::router& routes) {
  api::add_standing_routes(routes, round_, core_.documents);
  alerts_.add_routes(routes);
  if (core_.store == nullptr) return;
  api::add_journal_routes(routes, *journals_);
  const auto may_test = [this](const http::request& by) { return alerts_.rule_to_test(by); };
  api::add_alert_route(routes, may_test, alert_tester(core_.env, setup_of_alerts()));
}

void standing_feature::on_ready(env::task_group& tasks) {
  tasks.spawn(scheduler_.run());
  tasks.spawn(alerts_.end_pauses());
  if (core_.store == nullptr) return;
  tasks.spawn(journals_->run());
  tasks.spawn(scrubber_->run());
}

void standing_feature::add_status(api::node_status& s) const {
  add_notices(s.attention, "standing_query_stuck", scheduler_.attention());
  if (!journals_ || !s.store) return;
  s.store->pending_journals = journals_->pending_journals();
  for (api::notice& notice : s.attention) {
    if (notice.code == "drained" && s.store->pending_journals > 0)
      notice = make_notice("draining", {{"n", "0"}, {"id", s.node}});
  }
}

env::awaitable<void> standing_feature::drain() {
  const duration patience = core_.settings.drain_timeout;
  co_await scheduler_.drain(std::min(job_stop_timeout, patience / 2));
  if (journals_) co_await journals_->hand_over(std::min(journal_hand_over_max, patience / 10));
}

}  // namespace oklog::node
