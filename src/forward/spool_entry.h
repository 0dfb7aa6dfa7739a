// Defines the spool's file format (see docs/dev/format.md). An entry is one atomic write. It
// holds blocks, their streams, read positions, and the numbers of blocks that are done.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/forward/batcher.h"

namespace oklog {

struct entry_block {
  std::uint64_t number = 0;
  std::uint64_t oldest_ms = 0;  // The oldest timestamp in the block.
  std::uint32_t records = 0;
  std::uint32_t text_bytes = 0;
  std::uint32_t bytes = 0;
  std::uint64_t hash = 0;  // XXH3-64 of the block's bytes.
  bool may_drop = false;
  std::vector<std::uint32_t> streams;  // Zero-based indexes into the file's streams.
};

struct spool_entry {
  bool complete = false;  // If true, `positions` covers all sources and replaces earlier ones.
  std::uint32_t first_stream = 0;        // The index in the file of `streams[0]`.
  std::vector<sent_stream_ptr> streams;  // The streams that are new to this file.
  position_changes positions;
  std::vector<std::uint64_t> done;  // Blocks that no longer need to be sent.
  std::vector<entry_block> blocks;  // The blocks' bytes follow in this order.
};

inline constexpr std::size_t entry_head_bytes = 40;
inline constexpr std::string_view entry_magic = "OKSPOOL1";

struct entry_head {
  std::uint64_t meta_bytes = 0;
  std::uint64_t blocks_bytes = 0;
  std::uint64_t synced = 0;  // The file was synced up to this offset before the write.
  std::uint64_t bytes() const { return entry_head_bytes + meta_bytes + blocks_bytes; }
};

// Encodes the part of an entry that precedes its blocks, to be written at `offset`.
std::string encode_entry(const spool_entry& e, std::uint64_t offset, std::uint64_t synced);

// Checks only the magic bytes and size limits, because the hash also covers the data after the
// header. Error: corruption.
result<entry_head> read_entry_head(std::string_view head);
// `bytes` is the part of the entry before its blocks, including the header. Error: corruption.
result<spool_entry> decode_entry(std::string_view bytes, std::uint64_t offset);

// These names are used inside a spool's directory.
inline constexpr std::string_view spool_suffix = ".spool";
inline constexpr std::string_view aside_suffix = ".block";
inline constexpr std::string_view aside_directory = "refused";

// Returns the number as 16 hexadecimal digits, followed by the suffix.
std::string numbered_name(std::uint64_t number, std::string_view suffix);
// Parses a name from numbered_name(). Returns nullopt if the name has another form.
std::optional<std::uint64_t> file_number(std::string_view name, std::string_view suffix);

inline std::string spool_path(const std::string& dir, std::uint64_t number) {
  return dir + "/" + numbered_name(number, spool_suffix);
}
inline std::string aside_path(const std::string& dir, std::uint64_t number) {
  return dir + "/" + std::string(aside_directory) + "/" + numbered_name(number, aside_suffix);
}

}  // namespace oklog
