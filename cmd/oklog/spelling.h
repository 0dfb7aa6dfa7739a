// Suggests corrections for unknown commands, flags and environment variables. It prefers to suggest
// nothing rather than a name with a different meaning. Commands that only read accept a guess that
// has a single meaning. Such guesses are not flags, so they have no help and no variables.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace oklog::cmd {

// Returns the command and flags that a guess such as "search" stands for, or nothing if the guess
// is unknown or ambiguous.
std::vector<std::string> accepted_command(std::string_view typed);

// Describes the flag that a guess such as -since stands for.
struct accepted_flag {
  std::string_view name;   // If this is empty, the guess asks for the default behaviour.
  std::string_view value;  // Each {} stands for the guess's value. Empty if the flag is a switch.

  bool takes_value() const { return value.find("{}") != value.npos; }
};
// `next` is the argument that would be the value, on which the meaning of some guesses depends.
std::optional<accepted_flag> accept_flag(std::string_view command, std::string_view typed,
                                         std::string_view next,
                                         const std::function<bool(std::string_view)>& has_flag);

// Returns "1m" for "minute", and a duration unchanged. Returns an empty string for other words.
std::string interval_meant(std::string_view word);

// Returns a hint to append to the error for an unknown command, such as a suggestion of "oklog
// forward" for "send". Returns an empty string if there is no hint.
std::string hint_for_command(std::string_view typed);
// Returns a hint to append to the error for another tool's flag, such as "; did you mean -from?"
// for "since". Returns an empty string if there is no hint.
std::string hint_for_flag(std::string_view command, std::string_view typed,
                          const std::function<bool(std::string_view)>& has_flag);

// Returns the names that differ from `typed` by one or two wrong, missing, extra or swapped
// letters. Ignores case, and treats dots, dashes and underscores as equal.
std::vector<std::string> names_misspelt(std::string_view typed,
                                        const std::vector<std::string>& names);

// Returns the names of which `typed` is a typo, a part or an abbreviation, unless there are more
// than two. Parts are separated by dots, dashes or underscores, so "retain" finds
// "store.segment-retain". Names of one or two letters are never suggested.
std::vector<std::string> names_meant(std::string_view typed, const std::vector<std::string>& names);

// Returns the sorted names of the environment variables that begin with OKLOG_. It omits the
// variables that Kubernetes sets in every container for a service whose name begins with "oklog",
// such as OKLOG_SERVICE_HOST, OKLOG_PORT and OKLOG_PORT_7650_TCP_ADDR.
std::vector<std::string> oklog_variables();

// Returns a warning for each variable in `set` that is not in `known`. If `misspelt_alone` is true,
// only likely typos are reported.
std::vector<std::string> about_unknown(const std::vector<std::string>& set,
                                       const std::vector<std::string>& known, bool misspelt_alone);

}  // namespace oklog::cmd
