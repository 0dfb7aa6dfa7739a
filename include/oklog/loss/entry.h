// An entry of the loss log, as it is listed, saved and sent to other processes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/fill_in.h"
#include "oklog/base/json.h"
#include "oklog/base/time.h"

namespace oklog::loss {

// Events of one kind and subject share an entry, unless they are further apart than this.
inline constexpr duration episode_gap = std::chrono::hours(1);

// An entry keeps this many different values of {reason}.
inline constexpr std::size_t reasons_max = 8;

struct reason_count {
  std::string text;
  std::uint64_t times = 0;

  friend bool operator==(const reason_count&, const reason_count&) = default;
};

struct entry {
  std::string code;
  std::string subject;
  std::string topic;  // Empty if the topic is unknown or there are several.
  std::string agent;  // The ID of the agent that sent the entry to this node, or empty.
  std::string host;   // That agent's name. An overflow entry has one if all its entries agree.
  // Distinguishes entries that agree in all of the above. An agent's entry keeps it on every node.
  std::uint64_t id = 0;
  named_values values;  // These come from the most recent event.
  // The events' values of {reason}, in the order of their appearance. Empty if they all agree.
  std::vector<reason_count> reasons;
  std::uint64_t lines = 0;
  bool uncounted = false;   // True if more lines than `lines` may be affected.
  std::uint64_t times = 0;  // The number of events.
  wall_time from;           // The time range of the affected lines.
  wall_time to;
  wall_time began;  // The times of the first and the most recent event.
  wall_time last;
  bool overflow = false;  // True if this entry sums up entries for which the log had no room.
  std::uint64_t entries = 0;  // The number of those entries, or 0 if an older version wrote this.

  // The following members describe the state at the time when the entry was listed.
  bool held = false;  // True if the entry exists only as long as a `stall` holds it.
  bool ongoing = false;
  duration lasted{};  // How long the condition has lasted without a break, if it is ongoing.
  bool problem = false;
  std::vector<std::string> nodes;  // The nodes that reported it. Only a cluster's list has these.

  // Adds the counts, ranges and reasons of `other`.
  void add(const entry& other);
};

// Returns the agent's own ID, without the name of its token that the node puts in front of it.
std::string_view agent_id_of(const entry& e);
// Returns the value {id}, which distinguishes subjects with the same name, or else an empty string.
std::string_view subject_id_of(const entry& e);
// Returns true if `newer` has the later totals of the agent's entry `older`, under another token.
bool is_resent_copy(const entry& newer, const entry& older);

// Combines the entries of several nodes, so that each fact appears once. The result has the
// problems first, and is otherwise sorted with the most recent entry first.
std::vector<entry> merged(std::vector<entry> all);

// Returns true if the entry means that the log that it comes from has forgotten other entries.
bool is_sign_of_damage(const entry& e);

// Returns the values for the templates of the entry's kind.
named_values values_of(const entry& e);
// These return English text without a final full stop. It is not yet safe for a terminal.
std::string sentence_of(const entry& e);
std::string remedy_of(const entry& e);

ordered_json to_json(const entry& e);
// Returns false if `from` is not a valid entry. Its code may be unknown to this version.
bool read_entry(const json& from, entry& to);

}  // namespace oklog::loss
