#include "oklog/record/added_part.h"

#include <algorithm>

#include "oklog/base/assert.h"
#include "oklog/record/added_parts.h"

namespace oklog {

void added_part::set_line_end(std::string_view bytes) {
  bytes = bytes.substr(0, line_end_bytes_max);
  std::uint64_t code = bytes.empty() ? 0 : std::uint64_t{1} << bytes.size();
  for (std::size_t i = 0; i < bytes.size(); ++i) code |= std::uint64_t{bytes[i] == '\r'} << i;
  line_end = code & ((std::uint64_t{2} << line_end_bytes_max) - 1);
}

void added_part::append_line_end(std::string& out) const {
  for (std::uint64_t code = line_end; code > 1; code >>= 1) out += (code & 1) != 0 ? '\r' : '\n';
}

added_part part_in_piece(const added_part& whole, std::size_t begin, std::size_t size,
                         std::size_t line_size) {
  if (size == line_size) return whole;
  added_part part;
  const std::size_t first = std::max<std::size_t>(begin, whole.begin);
  const std::size_t end = std::min(begin + size, std::size_t{whole.begin} + whole.size);
  if (first < end) {
    part.begin = static_cast<std::uint32_t>(first - begin);
    part.size = static_cast<std::uint32_t>(end - first);
    part.cut = part.size < whole.size;
  }
  if (begin + size == line_size) {
    part.repeated = whole.repeated;
    part.line_end = whole.line_end;
  }
  return part;
}

void added_parts::set(std::uint32_t record, added_part part, std::size_t text_size) {
  ASSERT(record >= parts_.size() && part.fits(text_size), "an added part of the next record");
  if (part.size > 0 && part.begin + part.size == text_size) part.begin = at_end;
  parts_.resize(record);
  parts_.push_back(part);
}

}  // namespace oklog
