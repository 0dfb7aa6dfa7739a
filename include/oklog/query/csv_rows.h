// Finds the CSV rows that span several lines, because a quoted cell contains a line break.
//
// A quote that is never closed must not swallow the rows after it. Lines are therefore joined only
// if they form a well-formed row of limited size, and none of them looks like a row of its own. The
// decision depends only on the text of the row, not on how the text is divided into reads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace oklog {

inline constexpr std::size_t csv_row_bytes_max = std::size_t{128} * 1024;

struct csv_layout {
  char separator = 0;       // If 0, the separator is detected in each row.
  std::size_t columns = 0;  // 0 means that the number is unknown.
};

// Returns nullopt if the file is not CSV. `header` is its `columns` label, and may be empty.
std::optional<csv_layout> csv_layout_of(std::string_view path, std::string_view header);

// Describes what may follow a text.
enum class text_end : std::uint8_t {
  open,    // More text may follow.
  paused,  // The writer is idle, so a quote that is followed by whole rows counts as unclosed.
  closed,  // Nothing follows, and the last line may lack its line feed.
};

struct csv_rows {
  struct span {
    std::size_t begin = 0;
    std::size_t end = 0;  // The offset after the row's last line feed.
  };
  std::vector<span> joined;   // Lists the rows that have several lines, in ascending order.
  std::size_t settled = 0;    // The row at this offset needs more text, unless the text ends here.
  bool has_unclosed = false;  // True if a line before `settled` has a quote that is not closed.
};

// `lines` must begin at the start of a row, and must end in a line feed unless `end` is `closed`.
csv_rows find_csv_rows(std::string_view lines, const csv_layout& layout, text_end end);

}  // namespace oklog
