// Levels that some programs write in a way of their own: as a sign, a letter, a phrase or a column.
// Each function looks at the beginning of its text, and gives up after a few bytes on other lines.
#pragma once

#include <string_view>

#include "oklog/query/level.h"

namespace oklog {

// V, D, I, W, E, F; also T for trace, N for notice and C for critical.
line_level level_of_letter(char letter);

// Redis and Valkey: `1:M 23 May 2026 10:15:17.120 # ...`
line_level level_of_redis(std::string_view text);

// PostgreSQL's csvlog, from the zone of its first column on.
line_level level_of_csvlog(std::string_view text);

// What a runtime or a tool writes before its message: `PHP Fatal error:`, `npm ERR!`,
// `DeprecationWarning:`, `nginx: [emerg]`. `rest` follows `word`. REQUIRES: may_be_opening().
line_level level_of_opening(std::string_view word, std::string_view rest);
// A quick test that most lines fail.
inline bool may_be_opening(std::string_view word, std::string_view rest) {
  if (rest.size() < 2 || rest[0] != ' ') return false;
  return word.back() == ':' || word.back() == ')' || word.size() == 3 || rest[1] == 'e' ||
         (rest[1] >= 'C' && rest[1] <= 'W');
}

}  // namespace oklog
