// oklog forget: a member will not come back. Its copies are made anew at once, or what only it held
// is given up. Exit codes: 0 done, 1 refused, 2 error.
#include <algorithm>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/members/member_name.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/ulid.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

int say_failure(const error& why) {
  return say("forget", why.what, why.code == errc::invalid ? exit_failed : exit_error);
}

env::awaitable<int> give_up(env::environment env, std::string base, std::string text) {
  std::vector<seen_member> members;
  // A whole id may be of one whom members have forgotten, and stores have not.
  if (!parse_ulid(text)) {
    auto asked = co_await ask_members(env, base);
    if (!asked) co_return say_failure(asked.error());
    members = std::move(*asked);
  }
  const auto name = find_name(text, members);
  if (!name) co_return say("forget", name.error().what, exit_code_of(name.error()));
  const auto done = co_await tell(env, base + "/-/forget?accept-loss&name=" + *name);
  if (!done) co_return say_failure(done.error());
  (void)write_out(
      "Lines that only this node had are declared lost, so query results no longer report the node "
      "as missing.\n");
  co_return exit_done;
}

// Each store judges for itself who is gone, so all are told.
env::awaitable<int> replace_copies(env::environment env, std::string base, std::string text) {
  const auto members = co_await ask_members(env, base);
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
  if (known && !gone->has_store()) {
    co_return say(
        "forget",
        "that node has no store, so it has no replicas to replace. To declare the lines in its "
        "queue lost, add -accept-loss",
        exit_failed);
  }
  std::size_t told = 0;
  for (const seen_member& m : *members) {
    if (!m.in_service() || !m.has_store()) continue;
    const auto done = co_await tell(env, m.url("/-/forget?name=" + *name));
    if (!done) co_return say_failure(with_context("store " + m.name, done.error()));
    ++told;
  }
  if (told == 0) {
    co_return say("forget", "no store is running to replace the replicas. Start one", exit_failed);
  }
  (void)write_out(
      "The node is forgotten. If it still held any replicas, the other stores replace those that "
      "they can. `oklog status` shows the progress, and whether any lines are missing.\n");
  const bool took_lines = known && gone->role != "store";
  if (took_lines && (gone->state == "dead" || gone->kept_records)) {
    (void)write_out(
        "Lines that were still in its queue are reported as missing until the node returns or you "
        "run this command with -accept-loss.\n");
  }
  co_return exit_done;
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
          "report the node as missing until they have finished.",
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
  auto work = accept_loss ? give_up(self.env(), *base, names.front())
                          : replace_copies(self.env(), *base, names.front());
  return world.run(std::move(work), [](int) { std::_Exit(exit_failed); });
}

}  // namespace oklog::cmd
