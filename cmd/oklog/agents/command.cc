#include "cmd/oklog/agents/command.h"

#include <unistd.h>
#include <algorithm>
#include <cstdio>

#include "cmd/oklog/agents/reach.h"
#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/yes_or_no.h"
#include "features/fleet/input_document.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

void say_few_disks(const std::string& name) {
  (void)say_agents(name + ": the change is in effect, but not all nodes have saved it to disk yet",
                   exit_done);
}

}  // namespace

int say_agents(const std::string& why, int code) {
  return say("agents", why, code);
}

int say_agents(const error& e, const std::string& missing) {
  if (e.code == errc::not_found && !missing.empty()) return say_agents(missing, exit_failed);
  const bool refused = e.code == errc::invalid || e.code == errc::conflict;
  return say_agents(with_advice_if_refused(e).what, refused ? exit_failed : exit_error);
}

env::awaitable<int> say_not_shown(const agents_call& c, error e) {
  if (e.code == errc::invalid) {
    // Repeat the request with get_json(), whose error message includes advice.
    const auto again = co_await get_json(c.by.environment(), c.node + "/agents?brief=1");
    if (!again) e.what = again.error().what;
  }
  co_return say_agents(
      e, "this node's version of oklog is too old to manage agents. Upgrade the node");
}

bool chosen(const agents_options& o, const api::seen_agent& a) {
  return o.on.empty() || fleet::selects(o.on, facts_of(a));
}

env::awaitable<std::optional<int>> confirm(const agents_call& c, std::string question) {
  if (c.o.yes) co_return std::nullopt;
  if (!can_ask_person()) {
    co_return say_agents(
        "nothing was changed because this command requires confirmation. Add -yes to confirm",
        exit_failed);
  }
  const bool yes = co_await person_agrees(c.by.environment().loop, std::move(question));
  if (yes) co_return std::nullopt;
  co_return say_agents("nothing was changed", exit_failed);
}

env::awaitable<result<document::version>> write_input(const agents_call& c, std::string name,
                                                      std::string text, document::version before) {
  const document::title title{std::string(fleet::input_kind), name};
  const auto written = co_await api::write_document(c.by, c.node, title, text, before);
  if (written) co_return written->is.at;
  if (written.error().code != errc::timeout) co_return written.error();
  const auto now = co_await api::read_document(c.by, c.node, title);
  const auto wanted = fleet::parse_input_document(text);
  const auto is = fleet::parse_input_document(now ? now->is.text : "");
  if (!now || now->is.before != before || !is || !wanted || *is != *wanted) {
    co_return written.error();
  }
  say_few_disks(name);
  co_return now->is.at;
}

env::awaitable<result<>> delete_input(const agents_call& c, std::string name,
                                      document::version before) {
  const document::title title{std::string(fleet::input_kind), name};
  const auto gone = co_await api::delete_document(c.by, c.node, title, before);
  if (gone || gone.error().code != errc::timeout) co_return gone;
  const auto now = co_await api::read_document(c.by, c.node, title);
  if (now || now.error().code != errc::not_found) co_return gone;
  say_few_disks(name);
  co_return result<>();
}

}  // namespace oklog::cmd
