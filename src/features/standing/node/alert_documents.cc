#include "features/standing/node/alert_documents.h"

#include "features/standing/alert_controls.h"
#include "features/standing/team_alerts.h"
#include "oklog/env/task_group.h"
#include "oklog/output/notify.h"

namespace oklog::node {
namespace {

// Check for the end of a pause at least this often, because the clock may jump in the meantime.
constexpr duration pause_check_max = std::chrono::seconds(10);

}  // namespace

alert_documents::alert_documents(env::environment env, document_keeper& documents,
                                 const authorizer& auth, std::size_t rules_max)
    : env_(env),
      documents_(documents),
      auth_(auth),
      rules_max_(rules_max),
      team_writes_(env.loop, 1) {}

void alert_documents::add_routes(http::router& routes) {
  const api::document_viewer viewer = [this](const access::principal& who, std::string_view kind) {
    return view_for(who, kind);
  };
  for (const char* path : {"/documents/alert", "/documents/alert/*", "/documents/receiver"}) {
    api::add_document_routes(routes, path, *this, viewer);
  }
}

api::document_view alert_documents::view_for(const access::principal& who,
                                             std::string_view kind) const {
  const access::topic_limit team = standing::topics_of_visible_alerts(who);
  if (team.none()) return nullptr;
  if (kind == "receiver") {
    return [team](std::string_view text) { return standing::receiver_shown_to(team, text); };
  }
  return [team, listed = standing::receivers_in(document_set())](std::string_view text) {
    return standing::alert_shown_to(team, listed, text);
  };
}

result<std::string> alert_documents::rule_to_test(const http::request& by) const {
  TRY_LET(std::string text, standing::complete_alert(*by.who, document_set(), by.body));
  TRY(documents_.may_reach_machine(by, {"alert", ""}, text));
  return text;
}

// Every node runs this loop and writes an identical version. A concurrent edit by a user wins.
env::awaitable<void> alert_documents::end_pauses() {
  bool cancelled = false;
  while (!cancelled) {
    const wall_time now = env_.clock.now();
    wall_time next = wall_time::max();
    for (const auto& [name, is] : document_set().all("alert")) {
      next = std::min(next, standing::pause_end(is->text).value_or(next));
    }
    if (next == wall_time::max()) {
      co_await documents_.changed().wait();
    } else if (next > now) {
      const duration left = std::min(next - now, pause_check_max);
      (void)co_await documents_.changed().wait_for(left);
    } else {
      const document_keeper::amendment resume = [now](const auto&, std::string_view text) {
        return standing::resumed_if_due(text, now);
      };
      const result<> resumed = co_await documents_.amend("alert", resume);
      if (!resumed && resumed.error().code != errc::cancelled) {
        env_.log.warn("cannot resume a paused alert; retrying", {{"err", resumed.error().what}});
        co_await env_.loop.sleep(pause_check_max);
      }
    }
    cancelled = co_await env::is_cancelled();
  }
}

env::awaitable<result<document::edition>> alert_documents::write(const http::request& by,
                                                                 document::title of,
                                                                 document::edition next) {
  if (!next.deleted) {
    const document::edition* const now = document_set().find(of);
    std::string before;
    if (now != nullptr && now->at == next.before) before = now->text;
    CO_TRY(standing::check_new_periods(next.text, before));
    std::string author = by.who->name;
    if (author.empty()) author = auth_.ip_of(by);
    CO_TRY_LET(next.text, standing::complete_controls(next.text, before, author, env_.clock.now()));
    CO_TRY_LET(next.text, standing::complete_alert(*by.who, document_set(), next.text));
  }
  turn mine(team_writes_);
  if (!by.who->may(access::scope::admin)) {
    CO_TRY(co_await mine.wait());
    const access::topic_limit team = by.who->topics_for(access::scope::alert);
    CO_TRY(standing::check_team_change(team, document_set(), of, next, rules_max_));
  }
  co_return co_await documents_.write(by, std::move(of), std::move(next));
}

}  // namespace oklog::node
