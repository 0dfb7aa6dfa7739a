// Generates man pages, shell completions, and the flag and route references from the definitions of
// the commands.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cmd/oklog/flags.h"

namespace oklog::cmd {

struct described_command {
  std::string name;  // A subcommand that has its own flags has two words, as in "output run".
  std::string help;  // A one-line summary.
  command_facts facts;
  std::string older_name;  // This is empty unless the command was renamed.
};
using command_list = std::vector<described_command>;

// docs/reference/flags.md.
std::string markdown_of(const command_list& all);

// docs/reference/routes.md.
std::string routes_markdown();

// These return the roff source of oklog(1), and of a command's page such as oklog-query(1).
std::string man_overview(const command_list& all, std::string_view version);
std::string man_page(const described_command& one, std::string_view version);

// Returns the completion script for bash, zsh or fish, or an empty string for any other shell.
std::string completion_for(std::string_view shell, const command_list& all);

// Implements `oklog completion SHELL`.
int run_completion(const std::vector<std::string>& args, const command_list& all);
// Implements `oklog manual`. `markdown`, `routes` and `losses` print the text for docs/reference,
// and `man DIR` writes a man page for each command.
int run_manual(const std::vector<std::string>& args, const command_list& all);

}  // namespace oklog::cmd
