// oklog status: how the cluster is, on one screen. Exit codes: 0 all is well; 1 something wants
// attention, and it is said what; 2 error.
#include <unistd.h>

#include "cmd/oklog/ask_cluster.h"
#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/status/agent_screen.h"
#include "cmd/oklog/status/status_losses.h"
#include "cmd/oklog/status/status_screen.h"
#include "cmd/oklog/store_url.h"
#include "cmd/oklog/verbs.h"
#include "oklog/env/container.h"
#include "oklog/env/real.h"

namespace oklog::cmd {
namespace {

struct status_options {
  bool as_json = false;
  bool lists_losses = false;
  bool ignores_losses = false;
};

env::awaitable<int> show(command_caller& self, std::string base, status_options o) {
  const env::environment env = self.env();
  cluster_status s;
  auto members = co_await ask_members(env, base);
  if (!members) co_return say("status", members.error().what, exit_error);
  s.members = std::move(*members);
  // A sign-in is not sent to discovered addresses, so the node at `base` collects the statuses.
  auto asking = self.is_signed_in() ? ask_statuses_through(env, base, s.members)
                                    : ask_statuses(env, base, s.members);
  s.answers = co_await std::move(asking);
  for (const member_answer& a : s.answers) {
    if (self.has_withheld_token_from(a.member.api)) s.asked_without_token.insert(a.member.name);
  }
  if (o.lists_losses) co_return list_losses(s, o.as_json);
  s.ignores_losses = o.ignores_losses;
  const bool wrap = isatty(STDOUT_FILENO) == 1;
  (void)write_out(o.as_json ? status_json(s).dump(2) + "\n" : status_screen(s, wrap));
  co_return attention_of(s).empty() ? exit_done : exit_failed;
}

env::awaitable<int> show_agent(env::environment env, std::string base, status_options o) {
  const auto answer = co_await get_json(env, base + "/-/status");
  if (!answer) co_return say("status", answer.error().what, exit_error);
  const auto part = answer->json.find("agent");
  if (part == answer->json.end()) {
    co_return say("status", "that address belongs to a node without an agent. Use -store instead",
                  exit_error);
  }
  if (o.lists_losses) co_return list_agent_losses(answer->json, o.as_json);
  // A node that reads logs of its own machine has an agent inside.
  ordered_json agent = part->is_object() ? *part : answer->json;
  if (o.ignores_losses) agent.erase("losses");
  const bool wrap = isatty(STDOUT_FILENO) == 1;
  (void)write_out(o.as_json ? agent.dump(2) + "\n" : agent_screen(agent, wrap));
  co_return agent_attention(agent).empty() ? exit_done : exit_failed;
}

// Variables such as OKLOG_STORE do not matter here, because they may be meant for other commands.
int show_own_process(const flags& f) {
  for (const std::string& name : f.typed_names()) {
    if (name != "self") return f.wrong(name, "has no effect with -self");
  }
  const result<> checked = env::check_container_process();
  (void)write_out(checked ? "OK: The oklog process is responding.\n"
                          : "PROBLEM: " + checked.error().what + "\n");
  return checked ? exit_done : exit_failed;
}

int run_status_command(const std::vector<std::string>& args, status_options o) {
  std::string store = "localhost:7650";
  std::string agent;
  std::string dismiss;
  std::vector<std::string> subjects;
  bool only_self = false;
  credentials who;
  flags f("status",
          "Checks the cluster's health. The first line begins with OK or PROBLEM, or with UNKNOWN\n"
          "if your token cannot see warnings. Each problem follows with its remedy, and then the\n"
          "nodes, their disks and their inputs. The exit code is 1 if there is a problem.\n"
          "`oklog health` does the same, but ignores the loss log.",
          "[flags] [SUBJECT]");
  f.add("store", store, "address of any node in the cluster");
  declare(f, who);
  f.add("agent", agent,
        "show the inputs and spool of the agent at this -api address instead. This also works\n"
        "for a node that reads its own machine's logs");
  f.add_json(o.as_json, "print the verdict and each node's full status as JSON");
  f.own_variables();
  f.add("losses", o.lists_losses,
        "list the loss log, which records the lines that were lost, skipped, rejected, altered\n"
        "or stalled. The exit code is 3 if the list may be incomplete, and otherwise 0");
  f.add("dismiss", dismiss, "hide the loss log's entries of this kind, or \"all\", on every node");
  f.add("self", only_self,
        "check only that the node or agent in this container has started and is responding. This\n"
        "is the image's health check, and it needs no address or token");
  f.add_positional(subjects);
  if (auto code = f.parse(args)) return *code;
  const bool of_agent = !agent.empty();
  const bool dismisses = f.given("dismiss");
  if (subjects.size() > (dismisses ? 1U : 0U)) {
    return say("status", "unexpected argument \"" + subjects.back() + "\"", exit_usage);
  }
  if (only_self) return show_own_process(f);
  if (dismisses && of_agent) {
    return f.wrong("dismiss", "only a node can dismiss entries. Use -store instead of -agent");
  }
  // An empty shell variable must not widen the selection to all subjects.
  if (subjects == std::vector<std::string>{""}) return f.wrong("dismiss", "the subject is empty");
  if (const auto url = store_url(agent); of_agent && !url)
    return f.wrong("agent", url.error().what);
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  const auto base = choose_store(f, self, of_agent ? agent : store);
  if (!base) return exit_error;
  const auto interrupted = [](int) { std::_Exit(exit_failed); };
  if (of_agent) return world.run(show_agent(self.env(), *base, o), interrupted);
  if (!dismisses) return world.run(show(self, *base, o), interrupted);
  const std::string subject = subjects.empty() ? "" : subjects.front();
  return world.run(dismiss_losses(self.env(), *base, dismiss, subject, o.as_json), interrupted);
}

}  // namespace

int run_status(const std::vector<std::string>& args) {
  return run_status_command(args, {});
}

// A failed check may cause a restart, which would not bring back any lost lines.
int run_health(const std::vector<std::string>& args) {
  return run_status_command(args, {.ignores_losses = true});
}

}  // namespace oklog::cmd
