#include "oklog/loss/kinds.h"

#include <algorithm>
#include <array>

namespace oklog::loss {
namespace {

using namespace std::chrono_literals;
using enum effect;

// Each row needs a scenario in tests/node/loss_kinds_test.cc and a translation in the web UI.
constexpr auto kind_table = std::to_array<kind>({
    // Senders that are rejected

    // Lines that a node changes or discards as they arrive
    {"labels_cut", altered, origin::node,
     "lines from {sender} ({input}) have too many labels, or labels that are too long. These "
     "labels were dropped or shortened, so queries cannot filter by them: {labels}",
     "Send fewer labels, or put the values in the lines themselves"},

    // Stored data and retention

    // Outputs and alerts

    // Agents and their spools

    // The inputs of agents
    {"input_failing", stalled, origin::agent, "the input {subject} is not being read: {reason}",
     "Fix the cause on that machine, and the agent will continue where it stopped", 30s,
     "an agent cannot read an input"},
});

}  // namespace

std::string_view name(effect e) {
  constexpr std::array names{"lost", "skipped", "rejected", "altered", "stalled"};
  return names.at(static_cast<std::size_t>(e));
}

std::span<const kind> all_kinds() {
  return kind_table;
}

const kind* find_kind(std::string_view code) {
  const auto* const found = std::ranges::find(kind_table, code, &kind::code);
  return found == kind_table.end() ? nullptr : found;
}

}  // namespace oklog::loss
