// The severity of a line. The level names of all log libraries map to one of six.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace oklog {

enum class line_level : std::uint8_t { none, trace, debug, info, warn, error, fatal };
inline constexpr std::size_t line_levels = 7;  // with none

// "warn"; empty for none.
std::string_view name(line_level level);

// For a word that some library uses, in any case: `WARNING`, `wrn`, `ERROR+2`. None for others.
line_level level_of_word(std::string_view word);
// The same without rare words and those that often mean something else, such as `log` and `config`.
// The stored text of pushed lines depends on it, so it must not learn new words (rule K30).
line_level level_of_usual_word(std::string_view word);

// For a syslog severity: 0 is the most severe, 7 is debug.
line_level level_of_syslog(unsigned severity);

// Places in a text of any number of lines, ascending. Each line with the level debug has one.
std::vector<std::size_t> find_debug_clues(std::string_view text);

}  // namespace oklog
