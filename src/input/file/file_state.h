// Defines a file's saved identity and position. A file is identified by hashes of its first bytes
// and of the text before each checkpoint. The inode is only a hint, because inodes are reused.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "input/file/file_dates.h"
#include "input/file/stream_format.h"
#include "oklog/base/result.h"

namespace oklog::input {

// The number of bytes that are hashed at the start of a file and before each checkpoint.
inline constexpr std::size_t known_bytes = 1024;

struct text_hash {
  std::uint32_t bytes = 0;  // The number of bytes that were hashed.
  std::uint64_t hash = 0;
  bool fits(std::string_view text) const;
  friend bool operator==(const text_hash&, const text_hash&) = default;
};
text_hash hash_of(std::string_view text);

// A checkpoint, which consists of an offset and a hash of the text before it.
struct file_checkpoint {
  std::uint64_t offset = 0;
  text_hash before;
  std::uint64_t ms = 0;  // When the checkpoint was made, in Unix ms.
  friend bool operator==(const file_checkpoint&, const file_checkpoint&) = default;
};

// The encoding or container format of a file's lines.
enum class file_format : std::uint8_t { unknown, plain, utf16_little, utf16_big, docker, cri };

// Holds one value for each stream of a container. Other files use only the first value.
template <class T>
using by_stream = std::array<T, 2>;

// Identifies the text at the start of a log's next file that was read early, because it completed
// the previous file's last record.
using taken_start = by_stream<text_hash>;

struct file_state {
  std::string place;   // The path at which the file was last seen.
  std::string source;  // The value of the `source` label. For a rotated file, the unrotated name.
  std::uint64_t device = 0;
  std::uint64_t inode = 0;
  // The machine's boot time in seconds, which reveals a reboot that may have truncated the file.
  // It is saved as 0 once the file is known to be gone.
  std::uint64_t booted = 0;
  std::uint64_t modified = 0;  // The file's modification time at the last read, in Unix ms.

  std::uint64_t offset = 0;  // All text before this has been read. Counts decompressed bytes.
  // The container stream that was read past `offset`: 1 for stdout, 2 for stderr, or 0 for none.
  std::uint8_t ahead_stream = 0;
  std::uint64_t ahead = 0;
  bool within_line = false;  // True if `offset` is in the middle of a line.
  bool complete = false;     // True if the file is compressed and has been read to its end.
  file_format format = file_format::unknown;

  text_hash head;  // May also be set for a file that was found but has not been read yet.
  std::vector<file_checkpoint> notes;  // In ascending order. The last checkpoint is at `offset`.

  taken_start taken{};  // Kept until the next file has its own saved position.

  file_dates dates;
  by_stream<stream_format> log_formats{};
  bool at_end = false;  // True if the last read reached the end of the file. Not saved.

  bool was_read() const { return offset > 0 || ahead > 0; }
  // Returns true if compare_text() can recognise the file's text.
  bool has_text() const { return was_read() || head.bytes > 0; }

  // Adds a checkpoint at `offset`, where `before` is the preceding text. Keeps the latest few
  // checkpoints, plus one for every few seconds of the last minute.
  void note(std::string_view before, std::uint64_t ms);

  friend bool operator==(const file_state&, const file_state&) = default;
};
using state_ptr = std::shared_ptr<const file_state>;

// Serialises the state so that the sink can save it as a position.
std::string to_text(const file_state& state);
// Fails with `corruption` if the text is malformed.
result<file_state> parse_file_state(std::string_view text);

}  // namespace oklog::input
