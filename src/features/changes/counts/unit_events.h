// Recognizes the messages with which systemd reports that a unit failed or was killed. Only the
// text is used, so it does not matter which input or which version of oklog stored the line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace oklog::changes {

enum class unit_event_kind : std::uint8_t {
  exit,         // The main process exited. A `failure` follows if systemd considers that an error.
  termination,  // The main process obeyed a request to stop, although a `failure` may follow.
  kill,         // A process died of another signal, ran out of memory or missed its watchdog.
  failure,      // The unit entered the failed state.
};
inline constexpr std::size_t unit_event_kinds = 4;

struct unit_event {
  std::string unit;  // A part that is generated anew for each run is replaced with '*'.
  unit_event_kind kind = unit_event_kind::exit;
};

// Returns false if no line with this pattern is a unit event. Patterns mask many unit names.
bool may_be_unit_event(std::string_view pattern);
std::optional<unit_event> unit_event_in(std::string_view line);
// Returns a search that distinguishes this unit's events from those of other units.
std::string search_for_unit(std::string_view unit);

}  // namespace oklog::changes
