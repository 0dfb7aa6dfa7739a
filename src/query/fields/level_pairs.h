// Finds the key=value pairs that name a level, and classifies them by their position in the line.
// The position distinguishes a line's own level from one that its message quotes.
#pragma once

#include <cstddef>
#include <string_view>

#include "oklog/query/level.h"

namespace oklog {

// Text with at least this many ordinary words is a message, and not a prefix such as `web-1 |`.
inline constexpr int message_words_min = 2;

struct level_pairs {
  line_level leading = line_level::none;   // The first pair, if no ordinary word precedes it.
  line_level appended = line_level::none;  // A `level` among the last pairs, where inputs add it.
  line_level trailing = line_level::none;  // Any level among the last pairs.
  line_level inner = line_level::none;     // The first pair, if it precedes the message.
  line_level metadata = line_level::none;  // A last pair that Loki's structured metadata may add.
  std::size_t header_bytes = std::string_view::npos;  // A header's level must end before this.
  int words = 0;             // The number of ordinary words, which stops at `message_words_min`.
  bool has_message = false;  // If false, a JSON object that follows the text is the whole message.
};
level_pairs level_pairs_of(std::string_view text);

// Quickly tests whether an = follows the ending of a level key. Most lines fail this test.
bool may_have_level_pair(std::string_view text);

// These two functions implement the rules before version 5, which ignore a pair's position.
line_level level_of_last_pair(std::string_view text);
// Finds a level under the keys that version 4 added. They are used only as a last resort.
line_level level_of_longer_keys(std::string_view text);

}  // namespace oklog
