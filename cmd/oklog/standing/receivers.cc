#include "cmd/oklog/standing/receivers.h"

#include <algorithm>

#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/standing/rule_json.h"
#include "oklog/api/document_api.h"
#include "oklog/output/output.h"

namespace oklog::cmd {
namespace {

int say_receiver_error(const error& e) {
  return say("alert", with_advice_if_refused(e).what,
             e.code == errc::invalid ? exit_failed : exit_error);
}

std::vector<std::string> receiver_row(const std::string& name, const standing::receiver& r) {
  std::string topics = r.topics.every() ? "all topics" : "";
  for (const std::string& one : r.topics.names()) topics.append(topics.empty() ? "" : ",") += one;
  std::string to;
  for (const std::string& one : r.notify) to.append(to.empty() ? "" : ", ") += output::shown(one);
  return {name, topics, to};
}

std::string receiver_table(const std::vector<std::vector<std::string>>& rows) {
  return rule_table({"NAME", "TOPICS", "DESTINATION"}, rows);
}

// Returns version 0 if the receiver does not exist. This function lists all receivers, because that
// request also reveals whether the node is too old to support them.
env::awaitable<result<document::edition>> find_receiver(http::client by, std::string node,
                                                        std::string name) {
  CO_TRY_LET(const auto all, co_await api::list_documents(by, node, "receiver"));
  const auto at = std::ranges::find(all, name, &api::named_edition::name);
  if (at == all.end()) co_return document::edition();
  co_return at->is;
}

// Lists the alerts that use this receiver. They hold a copy of it, so changes do not affect them.
env::awaitable<int> name_alerts_of_receiver(http::client by, std::string node, std::string text) {
  const auto was = standing::parse_receiver(text);
  if (!was) co_return exit_done;
  const auto rules = co_await api::list_documents(by, node, "alert");
  if (!rules) co_return say_receiver_error(rules.error());
  std::vector<std::string> names;
  for (const api::named_edition& d : *rules) {
    const auto rule = standing::parse_alert(d.is.text);
    // Also compare settings, because all PagerDuty receivers have the same address.
    if (!rule || !std::ranges::includes(rule->settings, was->settings)) continue;
    if (std::ranges::find_first_of(rule->notify, was->notify) != rule->notify.end()) {
      names.push_back(d.name);
    }
  }
  if (names.empty()) co_return exit_done;
  const char* const note =
      "these alerts will keep using the receiver's previous destination until you replace or "
      "remove them";
  co_return say("alert", listed(note, names), exit_done);
}

}  // namespace

env::awaitable<int> allow_receiver(http::client by, std::string node, std::string name,
                                   standing::receiver to, bool replace, bool as_json) {
  const auto old = co_await find_receiver(by, node, name);
  if (!old) co_return say_receiver_error(old.error());
  if (old->at.number > 0 && !replace) {
    co_return say("alert",
                  "a receiver named " + name + " already exists. Add -replace to change it",
                  exit_failed);
  }
  const document::title title{"receiver", name};
  const auto written = co_await api::write_document(by, node, title, to_json(to), old->at);
  if (!written) co_return say_receiver_error(written.error());
  const std::vector<std::vector<std::string>> rows(1, receiver_row(name, to));
  (void)write_out(as_json ? rule_json(*written) : receiver_table(rows));
  co_return co_await name_alerts_of_receiver(by, node, old->text);
}

env::awaitable<int> disallow_receiver(http::client by, std::string node, std::string name) {
  const auto old = co_await find_receiver(by, node, name);
  if (!old) co_return say_receiver_error(old.error());
  if (old->at.number == 0)
    co_return say("alert",
                  "there is no such receiver. Run `oklog alert receivers` to see all receivers",
                  exit_failed);
  const document::title title{"receiver", name};
  const auto gone = co_await api::delete_document(by, node, title, old->at);
  if (!gone) co_return say_receiver_error(gone.error());
  co_return co_await name_alerts_of_receiver(by, node, old->text);
}

env::awaitable<int> list_receivers(http::client by, std::string node, bool as_json) {
  const auto all = co_await api::list_documents(by, node, "receiver");
  if (!all) co_return say_receiver_error(all.error());
  std::vector<std::vector<std::string>> rows;
  for (const api::named_edition& d : *all) {
    if (const auto r = standing::parse_receiver(d.is.text))
      rows.push_back(receiver_row(d.name, *r));
  }
  if (rows.empty() && !as_json) {
    co_return say("alert",
                  "there are no receivers yet. An admin can add one with `oklog alert allow`",
                  exit_failed);
  }
  (void)write_out(as_json ? rules_json(*all, "receiver", nullptr) : receiver_table(rows));
  co_return exit_done;
}

}  // namespace oklog::cmd
