// The saved state of a file: its identity and position. A file is identified by hashes of its head
// and of the text before saved positions. The inode is only a hint, since inodes are reused.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "input/file/file_dates.h"
#include "oklog/base/result.h"

namespace oklog::input {

// How many bytes are hashed at the head and before a position.
inline constexpr std::size_t known_bytes = 1024;

struct text_hash {
  std::uint32_t bytes = 0;  // how many there were to hash
  std::uint64_t hash = 0;
  bool fits(std::string_view text) const;
  friend bool operator==(const text_hash&, const text_hash&) = default;
};
text_hash hash_of(std::string_view text);

// A position that was reached, and a hash of the text before it.
struct file_note {
  std::uint64_t offset = 0;
  text_hash before;
  std::uint64_t ms = 0;  // when it was noted
  friend bool operator==(const file_note&, const file_note&) = default;
};

// How lines are wrapped by whoever wrote the file.
enum class file_format : std::uint8_t { unknown, plain, utf16_little, utf16_big, docker, cri };

// Per stream of a container; other files use only the first.
template <class T>
using by_stream = std::array<T, 2>;

// The start of a log's next file, as far as it was read with the last record of the previous one.
using taken_start = by_stream<text_hash>;

struct file_state {
  std::string place;   // where it was last seen
  std::string source;  // the name that its lines go by: that of the live file, once it is rotated
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  std::uint64_t booted = 0;    // boot time in seconds: a reboot may have cut the file short
  std::uint64_t modified = 0;  // unix ms, when it was last read

  std::uint64_t offset = 0;  // everything before is read; in unpacked text where it is packed
  // Of a container's two streams one may be further: 1 standard output, 2 standard error.
  std::uint8_t ahead_stream = 0;
  std::uint64_t ahead = 0;
  bool within_line = false;  // `offset` stands in the middle of a line that was too long
  bool complete = false;     // packed, and nothing is left to read
  file_format format = file_format::unknown;

  text_hash head;
  std::vector<file_note> notes;  // ascending; the last is of `offset`

  taken_start taken{};  // kept until that file has a position of its own

  file_dates dates;
  bool at_end = false;  // not saved: the last read reached the end

  // Adds a checkpoint for `offset`; `before` is the text that ends there. Keeps the latest few
  // checkpoints, and one every few seconds of the last minute.
  void note(std::string_view before, std::uint64_t ms);

  friend bool operator==(const file_state&, const file_state&) = default;
};
using state_ptr = std::shared_ptr<const file_state>;

// For the sink's positions.
std::string to_text(const file_state& state);
// Error: corruption.
result<file_state> parse_file_state(std::string_view text);

}  // namespace oklog::input
