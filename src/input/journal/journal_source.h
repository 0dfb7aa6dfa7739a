// Defines the interface through which the event loop receives a journal's events in order. The real
// implementation is a thread that uses libsystemd, and tests use a fake journal.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "input/journal/journal_access.h"
#include "input/journal/journal_record.h"
#include "oklog/base/time.h"
#include "oklog/env/scheduler.h"

namespace oklog::input {

struct journal_event {
  enum class kind {
    opened,
    record,
    passed,   // The entries up to `cursor` were skipped because no rule matches them.
    missing,  // Some entries were lost before they were read.
    trouble,  // `text` explains why part of the journal is unreadable. Empty after recovery.
    skipped,  // The list of skipped journals has changed.
    broken,   // Reading has failed, and stops until the journal is reopened.
    reached,  // All entries that were in the journal at time `at` have been delivered.
  };
  kind is = kind::record;
  std::string text;       // The error message.
  journal_record record;  // In a `record` event, this always has an origin.
  std::string machine;    // The machine that `cursor` applies to. Empty for all machines.
  std::string cursor;     // The position up to which entries have been read.
  boot_time at{};
  std::vector<skipped_journal> skipped = {};
  // The number of missing entries and their time range, as far as they are known.
  std::uint64_t missing = 0;
  std::optional<wall_time> from = {};
  std::optional<wall_time> to = {};
};

// A special cursor value that causes the journal to be read from the beginning.
inline constexpr std::string_view journal_beginning = "beginning";
// Maps machine IDs to cursors.
using journal_cursors = std::map<std::string, std::string, std::less<>>;

// This class may be used only on the event loop.
class journal_source {
 public:
  virtual ~journal_source() = default;
  // Starts reading. Called once, before any other function.
  virtual result<> start(const journal_settings& /*settings*/) { return {}; }
  // Replaces the settings for the entries that have not been read yet.
  virtual void configure(const journal_settings& /*settings*/) {}
  // Waits for events and returns them. Returns no events if the task was stopped.
  virtual env::awaitable<std::vector<journal_event>> news() = 0;
  // Returns the number of unread entries, which is updated even while news() is not being called.
  virtual std::uint64_t waiting() const = 0;
  // Stops reading. Call this on the thread pool, because it may block briefly.
  virtual void stop() = 0;
};

}  // namespace oklog::input
