// Reads the systemd journal of this machine, or a journal directory or file. Each entry becomes one
// record with the journal's timestamp, unless it continues a message (see docs/agent.md).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/input/files.h"
#include "oklog/input/input.h"
#include "oklog/record/labels.h"

namespace oklog::input {

// Selects entries and sets how they are stored. As in journalctl, all conditions must match.
struct journal_rule {
  std::string place;  // The absolute path of a directory or file. Empty for the local journal.
  std::vector<std::string> units = {};    // Matches any of these units ("nginx", "backup-*").
  std::optional<unsigned> priority = {};  // The least severe syslog priority (0 to 7) to read.
  // Conditions of the form "FIELD=value". If a field has several, any one of them may match.
  std::vector<std::string> matches = {};
  bool this_boot = false;
  // Journal fields to append to the message. Use "*" for all fields that the program sent, or
  // "none".
  std::vector<std::string> fields = {};
  std::string topic = {};
  std::vector<label> labels = {};
  file_start start = file_start::automatic;  // Applies when the journal is first read.
  std::string name = {};                     // The name of the rule's input. May be empty.
  std::string format = {};                   // See file_rule.
  std::string multiline = {};  // See parse_multiline(). Applies only to the output of programs.
  // True if `multiline` comes from a flag that earlier versions did not apply to the journal.
  bool multiline_is_flag = false;
  friend bool operator==(const journal_rule&, const journal_rule&) = default;
};

// Parses "this" (the local journal) or an absolute path. Fails with `invalid` otherwise.
result<std::string> parse_journal_place(std::string_view word);
// Parses a syslog priority such as "warning", "err" or "4".
result<unsigned> parse_journal_priority(std::string_view word);
// Fails with `invalid` and an explanation if the rule is malformed.
result<> check_rule(const journal_rule& rule);

// Groups rules by journal, so that each journal is read once. An entry's first matching rule wins.
std::vector<std::vector<journal_rule>> by_place(std::vector<journal_rule> rules);

// `rules` must be non-empty, refer to the same journal and pass check_rule(). Fails with
// `unavailable` if libsystemd is missing.
result<std::unique_ptr<input>> make_journal_input(env::environment env,
                                                  std::vector<journal_rule> rules);

}  // namespace oklog::input
