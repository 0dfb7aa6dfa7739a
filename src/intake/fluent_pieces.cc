#include "oklog/intake/fluent_pieces.h"

#include <utility>

#include "intake/decoders.h"
#include "oklog/base/size_text.h"

namespace oklog::intake {
namespace {

constexpr std::size_t piece_read_bytes = std::size_t{256} * 1024;

result<std::unique_ptr<decode::byte_input>> open_entries(const fluent_message& message) {
  std::unique_ptr<decode::byte_input> input = message.packing.empty()
                                                  ? std::make_unique<memory_input>(message.entries)
                                                  : open_packed(message.packing, message.entries);
  if (input) return input;
  return fail(errc::invalid,
              "the chunk's compression is not supported. Set the sender's `compress` option to "
              "gzip or zstd, or turn compression off");
}

}  // namespace

fluent_pieces::fluent_pieces(const fluent_message& message, fluent_piece_limits limits)
    : message_(message), limits_(limits), input_(open_entries(message)), end_(limits.total_bytes) {}

// Returns false at the end of the entries.
result<bool> fluent_pieces::read_more() {
  if (!input_) return input_.error();
  const std::size_t size = buffer_.size();
  buffer_.resize(size + piece_read_bytes);
  const auto count = (*input_)->read(buffer_.data() + size, piece_read_bytes);
  buffer_.resize(size + (count ? *count : 0));
  if (!count) return damaged_chunk(count.error().what);
  total_bytes_ += *count;
  if (total_bytes_ <= limits_.total_bytes) return *count > 0;
  return fail(errc::no_space, "the chunk exceeds " + limit_text(limits_.total_bytes) +
                                  " after decompression. " + std::string(smaller_chunks_advice));
}

result<> fluent_pieces::fill_piece() {
  const std::uint64_t first = entries_;
  std::uint64_t dropped = 0;  // The part of an oversized entry that is no longer in the buffer.
  while (piece_bytes_ < limits_.bytes && entries_ - first < limits_.entries) {
    const std::size_t available = buffer_.size() - piece_bytes_;
    const auto size = end_.find(std::string_view(buffer_).substr(piece_bytes_));
    if (!size) return damaged_chunk("not valid MessagePack");
    if (*size) {
      end_.begin();
      ++entries_;
      if (std::exchange(dropped, 0) + **size <= limits_.entry_bytes) {
        piece_bytes_ += **size;
      } else {
        buffer_.erase(piece_bytes_, **size);
        ++oversized_;
      }
      continue;
    }
    if (dropped + end_.least_size() > limits_.entry_bytes) {
      const std::size_t scanned = end_.drop_scanned(available);
      buffer_.erase(piece_bytes_, scanned);
      dropped += scanned;
    }
    TRY_LET(const bool has_more, read_more());
    if (has_more) continue;
    at_end_ = true;
    is_truncated_ = dropped + available > 0;
    return is_truncated_ ? message_.check_truncated(entries_) : result<>();
  }
  return {};
}

result<> fluent_pieces::skip_next() {
  buffer_.erase(0, std::exchange(piece_bytes_, 0));
  oversized_ = 0;
  result<> filled = fill_piece();
  at_end_ = at_end_ || !filled;
  return filled;
}

void fluent_pieces::decode_next(const fluent_arrival& now, delivery& to) {
  const result<> filled = skip_next();
  to.set_piece_offset(records_);
  to.reserve(piece_bytes_);
  const std::string_view piece = std::string_view(buffer_).substr(0, piece_bytes_);
  decode_fluent_piece(message_, piece, now, sender_, group_, to);
  if (at_end_) add_parts(sender_.parts.take_all(), to);
  if (oversized_ > 0) to.refuse(oversized_entry_text(limits_.entry_bytes), oversized_);
  if (!filled) {
    to.refuse(filled.error().what, message_.entries_after(entries_));
  } else if (is_truncated_) {
    to.refuse(std::string(truncated_entry_text));
  }
  records_ += to.record_count();
}

}  // namespace oklog::intake
