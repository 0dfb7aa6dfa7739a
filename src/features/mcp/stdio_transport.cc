#include "features/mcp/stdio_transport.h"

#include <utility>

#include "features/mcp/server.h"
#include "oklog/base/text.h"
#include "oklog/env/task_group.h"

namespace oklog::mcp {
namespace {

constexpr std::size_t input_piece_bytes = std::size_t{16} * 1024;

class line_session {
 public:
  line_session(env::environment env, line_writer write, node_link& node)
      : server_(env), client_{node, "stdio"}, write_(std::move(write)), answers_(env.loop) {}

  void take(std::string_view bytes) {
    while (!bytes.empty()) {
      const bool ends = bytes.contains('\n');
      // Keep one byte more than the limit, so that the server rejects an oversized line.
      line_.append(take_until(bytes, '\n').substr(0, message_bytes_max + 1 - line_.size()));
      if (ends) end_line();
    }
  }

  env::awaitable<void> finish() {
    end_line();
    return answers_.join();
  }

 private:
  void end_line() {
    std::string line = std::exchange(line_, {});
    if (!trim(line).empty()) answers_.spawn(answer(std::move(line)));
  }

  env::awaitable<void> answer(std::string line) {
    const response r = co_await server_.answer(std::move(line), client_);
    if (!r.text.empty()) write_(r.text + "\n");
  }

  server server_;
  client client_;
  line_writer write_;
  std::string line_;
  env::task_group answers_;
};

}  // namespace

env::awaitable<result<>> serve_lines(env::environment env, env::stream& input, line_writer write,
                                     node_link& node) {
  line_session session(env, std::move(write), node);
  std::string piece(input_piece_bytes, '\0');
  for (;;) {
    const auto got = co_await input.read_some(piece.data(), piece.size());
    if (got && *got > 0) {
      session.take(std::string_view(piece).substr(0, *got));
      continue;
    }
    co_await session.finish();
    if (!got) co_return got.error();
    co_return result<>{};
  }
}

}  // namespace oklog::mcp
