// Decodes the Fluent Forward protocol of Docker's fluentd driver, Fluent Bit, Fluentd and its
// loggers. A message holds one or more records with the same tag.
//
// A record's `log` or `message` field becomes the line's text. The container, stream and Kubernetes
// fields become labels, and other fields are appended to the text as key=value. A record without
// text is stored as a JSON document.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/intake/delivery.h"
#include "oklog/record/labels.h"
#include "oklog/record/line_parts.h"

namespace oklog::intake {

// A whole line, or part of a long line that Docker's `fluentd` driver has split.
struct fluent_line {
  std::string text;
  std::string fields;  // The key=value pairs to append.
  std::uint64_t ns = 0;
  std::vector<label> labels;
};
using fluent_parts = line_parts<fluent_line>;

// A message whose entries have at most this size after decompression is stored as one delivery. Its
// IDs depend on that, so the value must not change. Larger messages need fluent_pieces.h.
inline constexpr std::uint64_t fluent_whole_bytes_max = 64ULL * 1024 * 1024;

// These texts explain rejections in the status.
inline constexpr std::string_view smaller_chunks_advice =
    "Set chunk_limit_size to 8m in Fluentd's <buffer> section, and move the oversized chunk out of "
    "its buffer directory";
inline constexpr std::string_view truncated_entry_text = "the last entry of a chunk is incomplete";
std::string oversized_entry_text(std::uint64_t bytes_max);
error damaged_chunk(std::string_view cause);

struct fluent_message {
  enum class mode : std::uint8_t {
    nothing,  // A heartbeat.
    message,  // [tag, time, record, option]
    forward,  // [tag, [[time, record] ...], option]
    packed,   // [tag, the same entries as bytes, option]
  };
  mode is = mode::nothing;
  std::string_view tag;
  std::string_view entries;  // Either a time and a record, or a series of [time, record].
  std::string packing;       // The compression of `entries`, such as "gzip", or empty for none.
  // The ID to acknowledge, which stays the same in a retry. Empty if no ack was requested.
  std::string_view chunk;
  bool logs = true;        // False for metrics or traces.
  std::uint64_t size = 0;  // The number of entries according to the sender, or 0 if it is unknown.

  // Returns the number of entries that follow the first `count`, assuming that there are some.
  std::uint64_t entries_after(std::uint64_t count) const { return size > count ? size - count : 1; }
  // Fails if data that ends within the entry after the first `count` lacks further entries too.
  result<> check_truncated(std::uint64_t count) const;
};

// `message` must be one complete value, and must outlive the result. Fails with errc::invalid.
result<fluent_message> read_fluent(std::string_view message);

// Adds fractions to the whole-second timestamps that Docker and many loggers send. A record that
// arrives during the second of its timestamp gets its arrival time, and a record that arrives later
// gets the previous record's fraction. This keeps a container's stdout and stderr lines in order.
class whole_seconds {
 public:
  // `ns` and the result are in Unix nanoseconds. `now` is the record's arrival time.
  std::uint64_t refine(std::uint64_t ns, wall_time now);
  // Adds 1 ms to `ns`, the last result of refine(), if the previous record was in the same
  // millisecond but another stream, because streams are unordered within a millisecond.
  std::uint64_t keep_in_order(std::uint64_t ns, std::string_view stream);

 private:
  std::uint64_t last_ = 0;
  std::uint64_t ordered_ms_ = 0;
  std::string ordered_stream_;
};

// The state that is kept for a sender between messages.
struct fluent_sender {
  fluent_parts parts;  // Incomplete lines.
  whole_seconds seconds;
};

struct fluent_arrival {
  boot_time boot{};
  wall_time wall{};
};

enum class fluent_decoding : std::uint8_t {
  complete,      // Every entry was added, or was rejected because it can never be stored.
  unreadable,    // Entries may be hidden behind damage, which the delivery's last fault describes.
  needs_pieces,  // Nothing was added, because the message is too large or cannot be decompressed.
};

// Adds the records of `m` to `to`.
fluent_decoding decode_fluent(const fluent_message& m, const fluent_arrival& now,
                              fluent_sender& from, delivery& to);
// Adds some complete entries of `m`. `group` carries Fluent Bit's group marker to the next piece.
void decode_fluent_piece(const fluent_message& m, std::string_view entries,
                         const fluent_arrival& now, fluent_sender& from, std::string& group,
                         delivery& to);
void add_parts(std::vector<fluent_line> lines, delivery& to);

}  // namespace oklog::intake
