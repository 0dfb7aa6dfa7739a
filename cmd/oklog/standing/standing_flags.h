// Defines the query and destination flags shared by `output run`, `output add` and `alert add`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/pattern_flags.h"
#include "oklog/api/document_api.h"
#include "oklog/output/output.h"
#include "oklog/query/query.h"

namespace oklog::cmd {

struct standing_flags {
  pattern_flags pattern;
  std::vector<std::string> set;  // NAME=VALUE
};

void declare(flags& f, standing_flags& s);
// Validates the flags and must be called first. On error, prints it and returns the exit code.
std::optional<int> check(const flags& f, standing_flags& s);

// Prints an error and returns the exit code if any flag in `names` is used without `add`.
std::optional<int> refuse_unless_adding(const flags& f, const std::string& action,
                                        const std::vector<std::string>& names);

// Builds the query, excluding the audit topic unless it is named. The list is included only after
// read_list(), because documents store it apart from the query. REQUIRES: check() passed.
query question_of(const standing_flags& s);
// This text is stable across versions, so that an output finds its saved progress after an upgrade.
result<std::string> name_of_question(const standing_flags& s);
output::settings settings_of(const standing_flags& s);

// Declares the -set flag, which is used by every command that has an output.
void declare_settings(flags& f, std::vector<std::string>& set);
std::optional<int> check_settings(const flags& f, const std::vector<std::string>& set);
// REQUIRES: check_settings() passed.
output::settings read_settings(const std::vector<std::string>& set);

// Returns a warning if a stored query matches no line of the last hour, but would match one without
// a mistake such as a misspelled field. Returns "" otherwise, or if the node does not respond soon.
// If `calc_text` holds an alert's -calc, its condition is checked in the same way, and its field as
// in warning_about_grouping().
env::awaitable<std::string> warning_from_lines(http::client by, std::string node,
                                               std::string question, std::string calc_text);

// Returns a warning if the query matches recent lines, but none of them has one of the `fields` of
// an alert's -by. Returns "" otherwise, or if the node does not respond soon.
env::awaitable<std::string> warning_about_grouping(http::client client, std::string node,
                                                   std::string question, std::string fields);

// Calls api::write_document() for an alert or output. Rejects search=, mutes, reminders and timed
// pauses if the node is so old that it would ignore them (rule K30). An alert keeps its mutes
// unless `text` has "mutes", but it loses its reminders unless `text` has "repeat".
env::awaitable<result<api::named_edition>> write_rule(http::client by, std::string node,
                                                      document::title of, std::string text,
                                                      document::version before);

// Fails with errc::invalid if the node is too old for log formats, which it would ignore in a rule.
env::awaitable<result<>> require_log_formats(http::client by, std::string node);

// Fails with errc::invalid if the alert in `text` has a share, "min_lines" or working hours, and
// the node is too old for them.
env::awaitable<result<>> require_shares_and_hours(http::client client, std::string node,
                                                  std::string text);

}  // namespace oklog::cmd
