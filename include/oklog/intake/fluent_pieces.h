// Splits the entries of a large Fluent Forward message into pieces, and decompresses only as much
// as the next piece needs. The boundaries depend only on the entries, so a retry has the same
// pieces.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/decode/byte_input.h"
#include "oklog/intake/fluent.h"
#include "oklog/intake/msgpack.h"

namespace oklog::intake {

struct fluent_piece_limits {
  // A piece ends with the entry that reaches one of these two limits.
  std::size_t bytes = std::size_t{4} * 1024 * 1024;
  std::uint64_t entries = 50'000;
  // A larger entry is skipped, because an entry must be decoded in memory.
  std::size_t entry_bytes = fluent_whole_bytes_max;
  // The size of all entries after decompression. This is 256 times Fluentd's largest default chunk.
  std::uint64_t total_bytes = std::uint64_t{64} * 1024 * 1024 * 1024;
};

class fluent_pieces {
 public:
  // `message` must outlive this object. REQUIRES: it holds a series of entries.
  explicit fluent_pieces(const fluent_message& message, fluent_piece_limits limits = {});

  bool at_end() const { return at_end_; }
  // Reads the next piece without decoding it. Fails if the rest of the message cannot be read.
  result<> skip_next();
  // Adds the next piece to `to`. If the rest of the message cannot be read, this rejects its
  // entries.
  void decode_next(const fluent_arrival& now, delivery& to);

 private:
  result<> fill_piece();
  result<bool> read_more();

  const fluent_message& message_;
  fluent_piece_limits limits_;
  result<std::unique_ptr<decode::byte_input>> input_;
  msgpack_end end_;     // Finds the end of the entry that follows the piece.
  std::string buffer_;  // Holds the piece, followed by the bytes that were read ahead.
  std::size_t piece_bytes_ = 0;
  std::uint64_t oversized_ = 0;  // The number of entries that were left out of the piece.
  std::uint64_t entries_ = 0;    // The number of complete entries in all pieces so far.
  std::uint64_t total_bytes_ = 0;
  std::uint64_t records_ = 0;  // The number of records that the earlier pieces produced.
  bool is_truncated_ = false;  // True if the last entry is incomplete.
  bool at_end_ = false;
  fluent_sender sender_;
  std::string group_;
};

}  // namespace oklog::intake
