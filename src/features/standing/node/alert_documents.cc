#include "features/standing/node/alert_documents.h"

#include "features/standing/team_alerts.h"
#include "oklog/output/notify.h"

namespace oklog::node {
namespace {

result<> check_receiver(std::string_view text) {
  TRY_LET(const standing::receiver r, standing::parse_receiver(text));
  return output::check_notifiers(r.notify, r.settings, "");
}

}  // namespace

alert_documents::alert_documents(env::scheduler& loop, document_keeper& documents,
                                 std::size_t rules_max)
    : documents_(documents), rules_max_(rules_max), team_writes_(loop, 1) {
  documents.add_kind("receiver", check_receiver);
}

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
  return [team, listed = standing::receivers_in(shelf())](std::string_view text) {
    return standing::alert_shown_to(team, listed, text);
  };
}

result<std::string> alert_documents::rule_to_test(const http::request& by) const {
  TRY_LET(std::string text, standing::complete_alert(*by.who, shelf(), by.body));
  TRY(documents_.may_reach_machine(by, {"alert", ""}, text));
  return text;
}

env::awaitable<result<document::edition>> alert_documents::write(const http::request& by,
                                                                 document::title of,
                                                                 document::edition next) {
  if (!next.deleted) {
    CO_TRY_LET(next.text, standing::complete_alert(*by.who, shelf(), next.text));
  }
  turn mine(team_writes_);
  if (!by.who->may(access::scope::admin)) {
    CO_TRY(co_await mine.wait());
    const access::topic_limit team = by.who->topics_for(access::scope::alert);
    CO_TRY(standing::check_team_change(team, shelf(), of, next, rules_max_));
  }
  co_return co_await documents_.write(by, std::move(of), std::move(next));
}

}  // namespace oklog::node
