#include "cmd/oklog/forward/adopt.h"

#include <algorithm>

#include "cmd/oklog/flags.h"
#include "cmd/oklog/forward/agent_flags.h"
#include "cmd/oklog/printer.h"
#include "oklog/env/real.h"
#include "oklog/env/stderr_log.h"
#include "oklog/forward/home.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

// An agent checks for the "adopt" file every two seconds, or less often on a busy machine.
constexpr duration usually_taken_within = std::chrono::seconds(3);
constexpr duration taken_within = std::chrono::seconds(30);
constexpr duration look_for_taking_each = std::chrono::milliseconds(200);
constexpr const char* lock_name = "LOCK";

// Checks that the directory contains an agent's spool.
result<> check_state(env::filesystem& fs, const std::string& directory) {
  TRY_LET(const auto files, fs.list(directory));
  const auto is_ours = [](const env::dir_entry& f) {
    return f.name == lock_name || f.name == home_cluster::file_name || f.name.ends_with(".spool");
  };
  if (std::any_of(files.begin(), files.end(), is_ours)) return {};
  return fail(errc::not_found, "there is no agent state in " + excerpt(directory));
}

// Returns true if a running agent holds the directory's lock. The check takes the lock briefly, so
// an agent that starts at that moment would report that another agent is running.
bool agent_runs(env::filesystem& fs, const std::string& directory) {
  const auto ours = fs.lock(directory + "/" + lock_name);
  return !ours && ours.error().code == errc::busy;
}

const char* outcome(bool taken, bool runs) {
  if (taken) return "Done. The agent will join the next cluster that it connects to.\n";
  return runs ? "The agent is busy. Once it has processed this request, it will join the next "
                "cluster that responds.\n"
              : "The agent is not running. When it starts, it will join the first cluster that "
                "responds.\n";
}

env::awaitable<int> adopt_there(env::environment env, std::string directory) {
  const std::string name(home_cluster::adoption_file);
  auto done = check_state(env.fs, directory);
  if (!done) {
    co_return say("agents adopt",
                  done.error().what + ". Specify the agent's directory with -spool DIR",
                  exit_usage);
  }
  done = env::write_file(env.fs, directory, name, "");
  if (!done) co_return say("agents adopt", done.error().what, exit_failed);
  const boot_time begun = env.clock.boot();
  const std::string path = directory + "/" + name;
  bool runs = true;
  while (env.fs.facts_of(path) && runs && env.clock.boot() - begun < taken_within) {
    co_await env.loop.sleep(look_for_taking_each);
    const bool late = env.clock.boot() - begun >= usually_taken_within;
    if (late) runs = agent_runs(env.fs, directory);
  }
  const bool taken = !env.fs.facts_of(path);
  (void)write_out(outcome(taken, runs));
  co_return exit_done;
}

}  // namespace

int run_agents_adopt(const std::vector<std::string>& args) {
  std::string directory;
  flags f(
      "agents adopt",
      "Moves this machine's agent to another cluster. The agent joins the next cluster that it\n"
      "connects to. That cluster then controls its inputs and receives its lines, including those\n"
      "already in the spool. Run this command on the agent's machine or in its container. If the\n"
      "new cluster has another address, give it to the agent with -fleet or as its ingester.");
  f.add("spool", directory, "the agent's -spool directory (default: as for `oklog forward`)");
  if (const auto code = f.parse(args)) return *code;
  if (directory.empty()) directory = usual_spool();
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  return world.run(adopt_there(world.env(), std::move(directory)),
                   [](int) { std::_Exit(exit_failed); });
}

}  // namespace oklog::cmd
