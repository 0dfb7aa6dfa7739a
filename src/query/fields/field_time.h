// Recognises times at the start of lines, only to find where a header ends.
#pragma once

#include <cstddef>
#include <string_view>

namespace oklog {

// The length of such a time at the start of the text; 0 if there is none.
std::size_t iso_time_end(std::string_view text);     // 2026-12-20T10:00:00.123+01:00
std::size_t syslog_time_end(std::string_view text);  // Dec 20 10:00:00

// <PRI>, up to 191.
struct syslog_priority {
  explicit syslog_priority(std::string_view text);
  std::size_t end = 0;
  unsigned severity = 0;  // 0 is the most severe, 7 is debug
};

// Whether the word has a time of day: 10:00, T10:00:00.123Z, 10:00:00,123
bool has_clock(std::string_view word);
// "Sun", "Dec"
bool is_day_or_month(std::string_view word);

}  // namespace oklog
