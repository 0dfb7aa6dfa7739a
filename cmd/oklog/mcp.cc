// Implements `oklog mcp`, a Model Context Protocol server on standard input and output. Only its
// tools contact a node, so the handshake works even while that node is down.
#include <unistd.h>

#include "cmd/oklog/choose_store.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/local_node.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/verbs.h"
#include "features/mcp/server.h"
#include "features/mcp/stdio_transport.h"
#include "oklog/api/call.h"
#include "oklog/env/real.h"
#include "oklog/http/client.h"

namespace oklog::cmd {
namespace {

http::client_options tool_client_options() {
  http::client_options options;
  options.head_wait = 2 * mcp::call_time_max;  // The tool call's own timeout expires first.
  return options;
}

class remote_node_link final : public mcp::node_link {
 public:
  remote_node_link(env::environment env, std::string base)
      : client_(env, tool_client_options()), base_(std::move(base)) {}

  env::awaitable<result<http::held_response>> get(std::string target,
                                                  std::size_t bytes_max) override {
    auto answer = co_await client_.get(base_ + target);
    if (!answer) co_return unreachable(answer.error());
    http::held_response held;
    held.head = {answer->status(), answer->headers()};
    while (!held.truncated) {
      const auto piece = co_await answer->next();
      if (!piece) co_return unreachable(piece.error());
      if (!*piece) break;
      held.truncated = held.body.size() + (*piece)->size() > bytes_max;
      held.body.append(**piece, 0, bytes_max - held.body.size());
    }
    if (held.head.status < 400) co_return held;
    const api::refusal why =
        co_await api::read_refusal(client_.environment(), held.head, held.body);
    if (why.from == api::refusal::origin::access) co_return fail(errc::invalid, why.sentence);
    co_return held;
  }

 private:
  error unreachable(error e) const {
    if (e.code == errc::cancelled) return e;
    e = about_usual_node(std::move(e), base_ + "/");
    return fail(errc::unavailable, "no response from the oklog node at " + base_ + ": " + e.what);
  }

  http::client client_;
  std::string base_;
};

env::awaitable<int> serve_assistant(env::environment env, std::string base, env::stream& input) {
  remote_node_link node(env, std::move(base));
  // If the client stops reading, run_while_read() ends the program.
  mcp::line_writer write = [](std::string_view line) { (void)write_out(line); };
  const result<> served = co_await mcp::serve_lines(env, input, std::move(write), node);
  if (served) co_return exit_done;
  co_return say("mcp", "cannot read standard input: " + served.error().what, exit_error);
}

}  // namespace

int run_mcp(const std::vector<std::string>& args) {
  std::string store = "localhost:7650";
  credentials who;
  flags f("mcp",
          "Runs a Model Context Protocol (MCP) server that lets an AI assistant search your logs. "
          "The assistant starts this command and communicates with it over standard input and "
          "output. The server is read-only, and is limited to the permissions of its token. Nodes "
          "also serve the same tools over HTTP at /mcp.");
  f.add("store", store, "address of the node to query");
  declare(f, who);
  if (auto code = f.parse(args)) return *code;
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  command_caller self(world.env(), who);
  // An assistant lists the tools only once, so this server must start even if no node responds.
  const auto base = choose_store(f, self, store, if_no_store::use_first);
  if (!base) return exit_error;
  self.explain_in_errors();
  if (::isatty(STDIN_FILENO) == 1) {
    (void)say("mcp",
              "waiting for MCP messages on standard input. This command is normally started by an "
              "AI assistant; see 'oklog help mcp'",
              exit_done);
  }
  const auto input = world.open_input(STDIN_FILENO);
  return run_while_read(world, serve_assistant(self.env(), *base, *input), end_by);
}

}  // namespace oklog::cmd
