// Recognises timestamps at the start of a line. They are used only to find where a header ends.
#pragma once

#include <cstddef>
#include <string_view>

namespace oklog {

// These return the length of the timestamp at the start of the text, or 0 if there is none.
std::size_t iso_time_end(std::string_view text);     // 2026-12-20T10:00:00.123+01:00
std::size_t syslog_time_end(std::string_view text);  // Dec 20 10:00:00

// Parses a leading syslog <PRI>, whose value is at most 191.
struct syslog_priority {
  explicit syslog_priority(std::string_view text);
  std::size_t end = 0;
  unsigned severity = 0;  // 0 is the most severe and 7 is debug.
};

// Returns true if the word has a time of day, such as 10:00, T10:00:00.123Z or 10:00:00,123.
bool has_clock(std::string_view word);
// Returns true if any of the words in the text has a time of day.
bool has_timestamp(std::string_view text);
// Accepts abbreviations such as "Sun" and "Dec".
bool is_day_or_month(std::string_view word);

}  // namespace oklog
