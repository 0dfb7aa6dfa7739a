// Decides when a file may be read, so that the lines of a rotated log stay in order and a record
// that spans two files stays whole. This code does no I/O.
#pragma once

#include <cstdint>

#include "input/file/file_table.h"

namespace oklog::input {

// An unfinished record counts as complete after `record_wait` without new text. A final line
// without a line feed counts as complete after `gone_wait` if the file is gone, after `quiet_wait`
// if no process is writing to the file, and after `written_wait` otherwise.
inline constexpr duration record_wait = std::chrono::seconds(1);
inline constexpr duration gone_wait = std::chrono::seconds(5);
inline constexpr duration quiet_wait = std::chrono::minutes(1);
inline constexpr duration written_wait = std::chrono::hours(1);

// Describes one log at one moment.
struct log_order {
  const file_table& table;
  boot_time now;
  bool multiline = false;
  bool rate_limited = false;
  bool held = false;  // True if the log may have rotated files that are not classified yet.
  bool joins_by_format = false;

  // Returns true if the file must wait, because an older file of its log may have unread lines or
  // may continue in this one.
  bool must_wait(const followed_file& f) const;
  // Returns true if the last record of `older` is unread and may continue in the next file, `f`.
  bool may_go_on_in(const followed_file& older, const followed_file& f) const;
  // Returns the latest timestamp that the agent gave to a line of an older file, or 0.
  std::uint64_t last_timestamp_before(const followed_file& f) const;

 private:
  bool may_overtake(const followed_file& older, const followed_file& f) const;
};

// Returns how long to wait before a final line without a line feed counts as complete.
duration last_line_wait(const followed_file& f);

}  // namespace oklog::input
