// Keeps the entries of a loss log within its limits, and sums up the rest in overflow entries
// (rule K51).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "oklog/loss/log.h"

namespace oklog::loss {

// These limits apply to all sources together. They exceed those of one source (log.h), so that a
// single source cannot fill the log.
inline constexpr std::size_t shared_entries_per_kind_max = 100;
inline constexpr std::size_t shared_entries_max = 500;

// The totals that an overflow entry already includes for one entry, which an agent may send again.
struct summed_entry {
  std::uint64_t key = 0;
  std::uint64_t lines = 0;
  std::uint64_t times = 0;
};

// An entry, and the uninterrupted series of events that it belongs to.
struct slot {
  entry e;
  boot_time since = {};
  boot_time heard = {};
  boot_time until = {};
  bool silenced = false;  // True if the series was dismissed, so that it is no problem.
  std::optional<boot_time> logged = {};
  std::vector<summed_entry> summed = {};  // The most recently seen entry is last.
};

// The log never stores an entry whose kind is unknown.
const kind& kind_of(const entry& e);
// Returns true if the entry is saved, and stays listed after its condition has ended.
bool is_remembered(const entry& e);
bool is_dismissed(const entry& e, const std::vector<dismissal>& all);

// Removes the slots that have expired or were dismissed, adds one, and enforces the limits.
void insert_slot(std::vector<slot>& slots, slot added, const std::vector<dismissal>& dismissals,
                 env::clock& clock);

// Returns the overflow entry that already includes the agent's entry `e`, or null.
slot* overflow_with(std::vector<slot>& slots, const entry& e);
// Adds the part of `moved` that `overflow` does not include yet.
void add_to_overflow(slot& overflow, slot moved, boot_time now);

}  // namespace oklog::loss
