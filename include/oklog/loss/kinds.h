// Describes a kind of loss or stall, and looks kinds up in the table, which is in kind_table.h.
#pragma once

#include <optional>
#include <span>
#include <string_view>

#include "oklog/base/time.h"

namespace oklog::loss {

// What happened to the lines. Only stalls are forgotten when they end, because they lose nothing.
// An entry with the effect `unknown` means that the loss log itself is incomplete.
enum class effect { lost, skipped, rejected, altered, stalled, unknown };
std::string_view name(effect e);

// A node accepts only kinds with the origin `agent` from an agent. It may also report them itself.
enum class origin { node, agent };

struct kind {
  std::string_view code;  // A released code never changes, and neither do its placeholders.
  loss::effect effect;
  loss::origin origin;
  // These are templates for fill_in(). Besides an entry's own values, they can use {subject},
  // {topic}, {times} and {lines}, which becomes "1 line", "at least 12 lines" or "some lines".
  std::string_view sentence;
  std::string_view remedy;
  // The condition is a problem once it has lasted this long. Without a value, it is only a note.
  std::optional<duration> problem_after = {};
  // A problem's clause in the verdict, which begins "The cluster needs attention because".
  std::string_view summary = {};
  // A condition that is reported as a series of events ends after this much time without one.
  duration ends_after = std::chrono::minutes(1);
};

struct kind_code;  // A code that was checked at compile time (kind_table.h).

std::span<const kind> all_kinds();
// Returns null for an unknown code, which a newer node or agent may send.
const kind* find_kind(std::string_view code);

}  // namespace oklog::loss
