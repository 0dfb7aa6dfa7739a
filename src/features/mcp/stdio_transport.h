// The protocol's transport over standard input and output: one message on each line.
#pragma once

#include <functional>
#include <string_view>

#include "features/mcp/node_link.h"
#include "oklog/env/env.h"

namespace oklog::mcp {

// Takes one line, with its line feed.
using line_writer = std::function<void(std::string_view line)>;

// Answers the lines of `input` until it ends and all calls have finished. Responses are written as
// they become ready. Error: the input could not be read.
env::awaitable<result<>> serve_lines(env::environment env, env::stream& input, line_writer write,
                                     node_link& node);

}  // namespace oklog::mcp
