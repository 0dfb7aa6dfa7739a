// String literals as Go writes them. Queries and templates both use them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace oklog::logql {

// The size, with both quotes, of the literal that begins `text` with " or ' or `. 0 if it has no
// end: only backquotes may span lines.
std::size_t literal_size(std::string_view text);
// The value of a whole literal. Nothing if an escape is invalid.
std::optional<std::string> unquote(std::string_view literal);

// False for controls, spaces other than U+0020, invisible marks and private characters.
bool is_printable(char32_t c);
// Escapes what is not printable or not UTF-8; with `ascii`, also all other non-ASCII characters.
std::string quote(std::string_view text, char mark = '"', bool ascii = false);

}  // namespace oklog::logql
