// Implements `oklog agents tag` and `oklog agents forget`.
#include <algorithm>

#include "cmd/oklog/agents/change.h"
#include "cmd/oklog/agents/command.h"
#include "cmd/oklog/agents/diff.h"
#include "cmd/oklog/agents/reach.h"
#include "cmd/oklog/printer.h"
#include "oklog/api/document_api.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr int tag_tries_max = 5;  // The retry limit when other changes conflict.

// The text to print after the agent's name.
using said_of_agent = env::awaitable<result<std::string>>;

std::string tags_text(const std::vector<std::string>& tags) {
  if (tags.empty()) return ": no tags";
  std::string text = ":";
  for (const std::string& tag : tags) text += " " + printable(tag);
  return text;
}

// Changes the tags of one agent, and updates `a.tags`.
said_of_agent tag_one(const agents_call& c, api::seen_agent& a) {
  const document::title title{std::string(fleet::agent_kind), a.said.id};
  for (int tries = 1;; ++tries) {
    const auto now = co_await api::read_document(c.by, c.node, title);
    if (!now && now.error().code != errc::not_found) co_return now.error();
    fleet::agent_document d;
    if (now) {
      CO_TRY_LET(d, fleet::parse_agent_document(now->is.text));
    }
    change_tags(d, a.said.tags, c.o.add, c.o.remove);
    const document::version before = now ? now->is.at : document::version{};
    const auto written =
        co_await api::write_document(c.by, c.node, title, fleet::to_json(d), before);
    if (written) {
      a.tags = fleet::tags_in_force(a.said.tags, d);
      co_return tags_text(a.tags);
    }
    if (written.error().code != errc::conflict || tries == tag_tries_max) {
      co_return written.error();
    }
  }
}

said_of_agent forget_one(const agents_call& c, api::seen_agent& a) {
  const auto gone = co_await api::forget_agent(c.by, c.node, a.said.id);
  if (!gone && gone.error().code != errc::not_found) co_return gone.error();
  const bool runs = a.state == api::agent_state::ok;
  co_return std::string(" was removed from the list") +
      (runs ? ", but will reappear because it is still running" : "");
}

// Without this warning, a misspelt name would go unnoticed if another name matches an agent.
void warn_of_unknown_hosts(const agents_options& o, const api::fleet_view& all) {
  for (const std::string& host : o.on.hosts) {
    fleet::selection one;
    one.hosts = {host};
    const auto matches = [&one](const auto& a) { return fleet::selects(one, facts_of(a)); };
    if (std::ranges::any_of(all.agents, matches)) continue;
    (void)say_agents("skipped " + excerpt(host) + ", because it matches no agent", exit_done);
  }
}

// Acts on the selected agents in turn, and continues after a failure.
env::awaitable<int> do_for_chosen(const agents_call& c, api::fleet_view& all,
                                  said_of_agent (*act)(const agents_call&, api::seen_agent&)) {
  std::size_t tried = 0;
  std::size_t failed = 0;
  int code = exit_done;
  for (api::seen_agent& a : all.agents) {
    if (!chosen(c.o, a)) continue;
    ++tried;
    const auto said = co_await act(c, a);
    if (said) {
      (void)write_out(name_of(a, all) + *said + "\n");
    } else {
      ++failed;
      code = say_agents(with_context(name_of(a, all), said.error()), "");
    }
  }
  if (tried == 0) co_return say_nobody(all);
  warn_of_unknown_hosts(c.o, all);
  co_return failed == 0 || failed == tried ? code : exit_partial;
}

// `before` lists the agents that each input applied to before the tags were changed.
env::awaitable<result<std::vector<orphaned_input>>> find_orphaned_inputs(
    const agents_call& c, const result<fleet::fleet_preview>& before) {
  if (!before) co_return before.error();
  const fleet::proposal no_change;
  CO_TRY_LET(const auto after, co_await api::ask_reach(c.by, c.node, no_change));
  const std::string kind(fleet::input_kind);
  CO_TRY_LET(const auto inputs, co_await api::list_documents(c.by, c.node, kind));
  co_return orphaned_inputs(inputs, *before, after);
}

// Without this warning, renaming a tag would silently stop the inputs that use the old name.
env::awaitable<void> warn_of_orphaned_inputs(const agents_call& c,
                                             const result<fleet::fleet_preview>& before) {
  const auto orphans = co_await find_orphaned_inputs(c, before);
  if (!orphans) {
    (void)say_agents("cannot check which inputs this affects: " + orphans.error().what, exit_done);
    co_return;
  }
  for (const orphaned_input& i : *orphans) {
    (void)say_agents("input " + i.name + " applies to " + for_whom(i.document) +
                         ", which no longer matches any known agent",
                     exit_done);
  }
}

}  // namespace

env::awaitable<int> tag_agents(const agents_call& c) {
  const auto before = co_await api::ask_fleet(c.by, c.node);
  if (!before) co_return co_await say_not_shown(c, before.error());
  const fleet::proposal no_change;
  const auto reach = co_await api::ask_reach(c.by, c.node, no_change);
  api::fleet_view after = *before;
  const int code = co_await do_for_chosen(c, after, tag_one);
  const bool same = std::ranges::equal(before->agents, after.agents, {}, &api::seen_agent::tags,
                                       &api::seen_agent::tags);
  if (!same) co_await warn_of_orphaned_inputs(c, reach);
  co_return code;
}

env::awaitable<int> forget_agents(const agents_call& c) {
  auto all = co_await api::ask_fleet(c.by, c.node);
  if (!all) co_return co_await say_not_shown(c, all.error());
  co_return co_await do_for_chosen(c, *all, forget_one);
}

env::awaitable<int> remove_input_or_agent(const agents_call& c, std::string name) {
  auto all = co_await api::ask_fleet(c.by, c.node);
  if (!all) co_return co_await say_not_shown(c, all.error());
  const auto inputs = co_await api::list_documents(c.by, c.node, std::string(fleet::input_kind));
  if (!inputs) co_return co_await say_not_shown(c, inputs.error());
  api::fleet_view named = only_named(std::move(*all), name);
  if (std::ranges::count(*inputs, name, &api::named_edition::name) == 0) {
    if (!named.agents.empty()) co_return co_await do_for_chosen(c, named, forget_one);
    co_return say_agents("there is no agent or input named " + name, exit_failed);
  }
  if (named.agents.empty()) co_return co_await act_on_input(c, "delete", name);
  co_return say_agents(name +
                           " is the name of both an input and an agent. Use `oklog agents delete` "
                           "to remove the input, or `oklog agents forget` to remove the agent",
                       exit_failed);
}

}  // namespace oklog::cmd
