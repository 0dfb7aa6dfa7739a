// Finds the text in a file that contains runs of NUL bytes. A run that is followed by text is a
// hole, which is skipped. A run at the end of the file is space that the writer has reserved for
// later lines, so the read position never passes it. These functions may block.
#pragma once

#include <cstdint>
#include <string_view>

#include "input/file/file_text.h"

namespace oklog::input {

// No text contains this many NUL bytes in a row, even in UTF-16.
inline constexpr std::string_view nul_run("\0\0\0\0", 4);

// Returns true if the file has only NUL bytes in this range.
result<bool> has_nuls_at(file_text& text, std::uint64_t offset, std::size_t size);
// Returns the offset of the first byte from `from` on that is not NUL, or 0 if there is none.
result<std::uint64_t> begin_of_text(file_text& text, std::uint64_t from);
// Returns the offset at which the reserved space of an uncompressed file begins, or `file_bytes` if
// it has none. If the file also has large holes, the result may be the start of one of them.
result<std::uint64_t> end_of_text(file_text& text, std::uint64_t file_bytes);

}  // namespace oklog::input
