// The severity of a line. The level names of all logging libraries are mapped to these six.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace oklog {

enum class line_level : std::uint8_t { none, trace, debug, info, warn, error, fatal };
inline constexpr std::size_t line_levels = 7;  // Includes `none`.

// Inputs append a logging library's level under this key if the message would otherwise hide it.
// Earlier field rules ignore the key, and it is not part of a line's pattern.
inline constexpr std::string_view sent_level_key = "sent_level";

// Returns a name such as "warn", or "" for `none`.
std::string_view name(line_level level);

// Parses a level such as `WARNING`, `wrn` or `ERROR+2`, ignoring case. Other words give `none`.
line_level level_of_word(std::string_view word);
// Like level_of_word(), but excludes rare or ambiguous words such as `log` and `config`. Never add
// words here, because the stored text of pushed lines depends on the result (rule K30).
line_level level_of_usual_word(std::string_view word);

// Converts a syslog severity, where 0 is the most severe and 7 is debug.
line_level level_of_syslog(unsigned severity);

// Returns the ascending offsets at which a multi-line text may indicate the debug level. Every
// debug line contains at least one of these offsets.
std::vector<std::size_t> find_debug_clues(std::string_view text);

}  // namespace oklog
