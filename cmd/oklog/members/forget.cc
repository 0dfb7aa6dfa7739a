// oklog forget: a member will not come back. Its copies are made anew at once, or what only it held
// is given up. Exit codes: 0 done, 1 refused or the node is still missing, 2 error.
#include <algorithm>
#include <chrono>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/members/member_name.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/verbs.h"
#include "oklog/api/status_api.h"
#include "oklog/base/ulid.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr duration suspect_poll_interval = std::chrono::milliseconds(200);
constexpr duration suspect_wait_max = std::chrono::seconds(30);

int say_failure(const error& why) {
  return say("forget", why.what, why.code == errc::invalid ? exit_failed : exit_error);
}

bool is_running_store(const seen_member& m) {
  return m.in_service() && m.has_store();
}

// Returns the URL of a route that only a node with a store can serve.
std::string url_on_store(const std::string& base, const std::vector<seen_member>& members,
                         const std::string& target) {
  const auto self = std::ranges::find_if(members, &seen_member::self);
  const auto store = std::ranges::find_if(members, is_running_store);
  const bool use_base = self == members.end() || self->has_store() || store == members.end();
  return use_base ? base + target : store->url(target);
}

// Returns the running members with addresses that work here. Fails if a store is out of reach.
env::awaitable<result<std::vector<seen_member>>> reachable_members(
    env::environment env, std::string base, std::vector<seen_member> members) {
  const auto answers = co_await contact_members(env, std::move(base), std::move(members));
  std::vector<seen_member> running;
  for (const member_answer& a : answers) {
    if (a.out_of_reach && a.member.has_store()) {
      co_return fail(errc::unavailable, out_of_reach_text(a.member));
    }
    running.push_back(a.member);
  }
  co_return running;
}

// A node that has just crashed is a suspect for a few seconds, during which it cannot be removed.
// Each node ends its suspicion separately, so this waits for the node at `base` to do so, and
// returns that node's list of members.
env::awaitable<result<std::vector<seen_member>>> wait_while_suspect(env::environment env,
                                                                    std::string base,
                                                                    std::string text) {
  const boot_time deadline = env.clock.boot() + suspect_wait_max;
  while (true) {
    CO_TRY_LET(std::vector<seen_member> members, co_await ask_members(env, base));
    const auto name = find_name(text, members);
    const auto node = name ? std::ranges::find(members, *name, &seen_member::name) : members.end();
    const bool is_suspect = node != members.end() && node->state == "suspect";
    if (!is_suspect || env.clock.boot() >= deadline) co_return members;
    show_progress("waiting for the cluster to decide whether the node is down");
    co_await env.loop.sleep(suspect_poll_interval);
  }
}

// Tells the store at `base` to forget the node with this ID.
env::awaitable<result<>> tell_store(env::environment env, std::string base, std::string id,
                                    bool accept_loss) {
  (void)co_await wait_while_suspect(env, base, id);  // If this fails, the request will say why.
  std::string url = base + (accept_loss ? "/-/forget?accept-loss&name=" : "/-/forget?name=") + id;
  co_return co_await tell(env, std::move(url));
}

// What the cluster knows about the lines of a node that is not running.
struct loss_risk {
  bool queued_lines = false;    // Its queue may have held lines.
  bool only_replica = false;    // Its store may have held the only replica of some lines.
  bool too_few_stores = false;  // Its replicas cannot be replaced until a store is added.

  bool any() const { return queued_lines || only_replica || too_few_stores; }
};

// Returns nullopt if the status neither shows a risk nor rules one out.
std::optional<loss_risk> risk_of(const api::node_status& status, const std::string& id) {
  loss_risk risk;
  bool may_be_missing = false;
  for (const coverage_gap& gap : status.answers->missing) {
    risk.queued_lines |= gap.node == id && gap.role == "ingester";
    may_be_missing |= gap.node == id || gap.node.empty();  // Older nodes do not send the ID.
  }
  for (const api::notice& n : status.attention) {
    const auto subject = n.values.find("id");
    if (subject == n.values.end() || subject->second != id) continue;
    risk.only_replica |= n.code == "only_copy_missing" || n.code == "member_needed";
    risk.too_few_stores |= n.code == "cannot_replace_copies";
  }
  const bool in_doubt = may_be_missing && status.answers->state == coverage_state::partial;
  if (in_doubt && !risk.queued_lines && !risk.only_replica) return std::nullopt;
  return risk;
}

// Returns nullopt if the store's status is unavailable or inconclusive.
env::awaitable<std::optional<loss_risk>> ask_risk(env::environment env, std::string url,
                                                  std::string id) {
  const auto response = co_await get_json(env, std::move(url));
  if (!response) co_return std::nullopt;
  const api::node_status status = api::read_status(json(response->json));
  if (!status.answers || !status.store) co_return std::nullopt;
  co_return risk_of(status, id);
}

// `command` is the command that accepts the loss of this node.
std::string outcome_text(const std::optional<loss_risk>& risk, const std::string& command) {
  const std::string remedy =
      " Query results report the node as missing until it returns. If its disk is permanently "
      "lost, run `" +
      command + "`.\n";
  if (!risk) {
    return "The node is forgotten, but oklog could not determine whether it held lines that no "
           "other node has. If `oklog status` keeps reporting it as missing, run `" +
           command + "`.\n";
  }
  if (risk->only_replica) {
    return "The node cannot be removed safely, because it may hold the only replica of some "
           "lines." +
           remedy;
  }
  if (risk->queued_lines) {
    return "The cluster cannot prove that nothing was lost, because the node may have had lines in "
           "its queue." +
           remedy;
  }
  if (risk->too_few_stores) {
    return "The node is forgotten, and other stores have its lines. Too few stores remain to "
           "replace its replicas, so add a store. Alternatively, restart all stores with a smaller "
           "-store.segment-replication-factor, then run `" +
           command + "`.\n";
  }
  return "The node is forgotten, and no further step is needed. If it still held any replicas, the "
         "other stores replace them. `oklog status` shows the progress.\n";
}

env::awaitable<int> give_up(env::environment env, std::string base, std::string text) {
  const auto members = co_await wait_while_suspect(env, base, text);
  if (!members) co_return say_failure(members.error());
  // A whole id may be of one whom members have forgotten, and stores have not.
  const auto name = find_name(text, *members);
  if (!name) co_return say("forget", name.error().what, exit_code_of(name.error()));
  std::string store = url_on_store(base, *members, "");
  if (store != base) {
    const auto running = co_await reachable_members(env, base, *members);
    if (!running) co_return say_failure(running.error());
  }
  const auto done = co_await tell_store(env, std::move(store), *name, true);
  if (!done) co_return say_failure(done.error());
  (void)write_out(
      "Lines that only this node had are declared lost, so query results no longer report the node "
      "as missing.\n");
  co_return exit_done;
}

// Each store judges for itself who is gone, so all are told.
env::awaitable<int> replace_copies(env::environment env, std::string base, std::string text,
                                   std::string command) {
  const auto members = co_await wait_while_suspect(env, base, text);
  if (!members) co_return say_failure(members.error());
  const auto name = find_name(text, *members);
  if (!name) co_return say("forget", name.error().what, exit_code_of(name.error()));
  const auto gone = std::find_if(members->begin(), members->end(),
                                 [&name](const seen_member& m) { return m.name == *name; });
  const bool known = gone != members->end();
  if (known && gone->in_service()) {
    co_return say("forget",
                  "cannot remove node " + printable(text) +
                      " because it is still running. Stop the node, then run this command again",
                  exit_failed);
  }
  const bool has_store = !known || gone->has_store();
  if (has_store && std::ranges::none_of(*members, is_running_store)) {
    co_return say("forget", "no store is running to replace the replicas. Start one", exit_failed);
  }
  result<std::vector<seen_member>> running = std::vector<seen_member>();
  if (has_store) running = co_await reachable_members(env, base, *members);
  if (!running) co_return say_failure(running.error());
  for (const seen_member& m : *running) {
    if (!m.has_store()) continue;
    const auto done = co_await tell_store(env, m.url(""), *name, false);
    if (!done) co_return say_failure(with_context("store " + m.name, done.error()));
  }
  std::string status_url = url_on_store(base, *members, "/-/status");
  const std::optional<loss_risk> risk = co_await ask_risk(env, std::move(status_url), *name);
  if (!has_store && (!risk || risk->queued_lines)) {
    co_return say("forget",
                  "that node has no store, so it has no replicas to replace, but it may have had "
                  "lines in its queue. To declare them lost, run `" +
                      command + "`",
                  exit_failed);
  }
  (void)write_out(outcome_text(risk, command));
  co_return risk && !risk->any() ? exit_done : exit_failed;
}

}  // namespace

int run_forget(const std::vector<std::string>& args) {
  std::string store = "localhost:7650";
  bool accept_loss = false;
  credentials who;
  std::vector<std::string> names;
  flags f("forget",
          "Removes a permanently stopped or lost node from the cluster. The node must not be\n"
          "running. The other stores start replacing its replicas immediately, and query results\n"
          "report the node as missing until they have finished. If the cluster cannot prove that\n"
          "no lines were lost, as after a crash, the exit code is 1 and you must add -accept-loss.",
          "[flags] NAME");
  f.add("store", store, "address of any node that has a store");
  declare(f, who);
  f.add("accept-loss", accept_loss,
        "declare lines that only this node had as lost, and stop reporting the node as missing");
  f.add_positional(names);
  if (auto code = f.parse(args)) return *code;
  if (names.size() != 1) return say("forget", one_name_expected, exit_usage);
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, store);
  if (!base) return exit_error;
  const std::string command = "oklog forget -accept-loss " +
                              (f.given("store") ? "-store " + printable(store) + " " : "") +
                              printable(names.front());
  auto work = accept_loss ? give_up(self.env(), *base, names.front())
                          : replace_copies(self.env(), *base, names.front(), command);
  return world.run(std::move(work), [](int) { std::_Exit(exit_failed); });
}

}  // namespace oklog::cmd
