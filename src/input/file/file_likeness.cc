#include "input/file/file_likeness.h"

#include <algorithm>
#include <string>

#include "input/file/file_reader.h"

namespace oklog::input {
namespace {

std::optional<std::uint64_t> unpacked_size(file_text& text) {
  constexpr std::size_t step = std::size_t{128} * 1024;
  std::string buffer;
  for (std::uint64_t size = 0;; size += step) {
    const auto part = text.load(size, step, buffer);
    if (!part) return std::nullopt;
    if (part->size() < step) return size + part->size();
  }
}

// Returns true if `original` has the same bytes in this range, as far as `text` extends into it.
bool same_range(file_text& text, file_text& original, std::uint64_t from, std::size_t size) {
  std::string buffer;
  std::string other_buffer;
  const auto ours = text.load(from, size, buffer);
  if (!ours) return false;
  const auto theirs = original.load(from, ours->size(), other_buffer);
  return theirs && *ours == *theirs;
}

}  // namespace

bool head_fits(file_text& text, const file_state& known) {
  std::string buffer;
  const auto head = text.load(0, known.head.bytes, buffer);
  return head && known.head.fits(*head);
}

bool is_intact(file_text& text, const file_state& known) {
  if (known.notes.empty()) return compare_text(text, known).is == text_likeness::degree::whole;
  const file_checkpoint& last = known.notes.back();
  std::string buffer;
  const auto before = text.load(last.offset - last.before.bytes, last.before.bytes, buffer);
  return !before || last.before.fits(*before);
}

std::optional<std::uint64_t> prefix_size(file_text& text, std::uint64_t bytes,
                                         file_text& original) {
  const std::size_t head =
      text.packed() ? known_bytes : std::min<std::uint64_t>(bytes, known_bytes);
  if (!same_range(text, original, 0, head)) return std::nullopt;
  const std::optional<std::uint64_t> size = text.packed() ? unpacked_size(text) : bytes;
  if (!size) return std::nullopt;
  const std::size_t tail = std::min<std::uint64_t>(*size, known_bytes);
  return same_range(text, original, *size - tail, tail) ? size : std::nullopt;
}

bool is_complete_archive(file_text& text) {
  return text.packed() && unpacked_size(text) && text.damage().empty();
}

}  // namespace oklog::input
