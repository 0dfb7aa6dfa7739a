// Chooses one node from the addresses in -store. The command then sends all of its requests to that
// node, so a request that changes something is never repeated on a second node.
#pragma once

#include <optional>
#include <string>

#include "cmd/oklog/command_caller.h"
#include "cmd/oklog/flags.h"

namespace oklog::cmd {

enum class if_no_store { fail, use_first };

// Calls self.begin(), replaces `store` with the chosen address, and returns that node's base URL.
// A single address is chosen without a request. On failure, this function prints the error and
// returns nullopt. It blocks, so call it before the command's event loop starts.
std::optional<std::string> choose_store(const flags& f, command_caller& self, std::string& store,
                                        if_no_store otherwise = if_no_store::fail);

}  // namespace oklog::cmd
