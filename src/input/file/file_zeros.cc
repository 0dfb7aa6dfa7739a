#include "input/file/file_zeros.h"

#include <algorithm>
#include <string>

namespace oklog::input {

result<bool> has_nuls_at(file_text& text, std::uint64_t offset, std::size_t size) {
  std::string buffer;
  TRY_LET(const std::string_view part, text.load(offset, size, buffer));
  return !part.empty() && part.find_first_not_of('\0') == part.npos;
}

result<std::uint64_t> begin_of_text(file_text& text, std::uint64_t from) {
  const std::string nuls(std::size_t{256} * 1024, '\0');
  std::string buffer;
  for (std::uint64_t at = from;; at += nuls.size()) {
    TRY_LET(const std::string_view part, text.load(at, nuls.size(), buffer));
    if (part == nuls) continue;
    const std::size_t first = part.find_first_not_of('\0');
    return first == part.npos ? std::uint64_t{0} : at + first;
  }
}

// Uses a binary search, because a writer may reserve gigabytes.
result<std::uint64_t> end_of_text(file_text& text, std::uint64_t file_bytes) {
  constexpr std::size_t step = std::size_t{64} * 1024;
  std::uint64_t low = 0;
  std::uint64_t high = file_bytes - std::min<std::uint64_t>(file_bytes, step);
  TRY_LET(const bool has_more_nuls, has_nuls_at(text, high, step));
  if (!has_more_nuls) low = high;
  while (high - low > step) {
    const std::uint64_t middle = low + (high - low) / 2;
    TRY_LET(const bool is_empty, has_nuls_at(text, middle, step));
    (is_empty ? high : low) = middle;
  }
  std::string buffer;
  TRY_LET(const std::string_view last, text.load(low, step, buffer));
  return low + (last.find_last_not_of('\0') + 1);
}

}  // namespace oklog::input
