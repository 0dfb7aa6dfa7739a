// Fluent Forward, as sent by Docker's fluentd driver, Fluent Bit, Fluentd and its loggers. A
// message is one record, or many under one tag.
//
// A record's `log` or `message` becomes the text. Members that describe its container become
// labels: container, stream, and those of Kubernetes. The rest follows the text as key=value. A
// record without a text is stored as a JSON document.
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

// A line, or a part of one: Docker's `fluentd` driver splits long lines.
struct fluent_line {
  std::string text;
  std::string fields;  // key=value pairs to append
  std::uint64_t ns = 0;
  std::vector<label> labels;
};
using fluent_parts = line_parts<fluent_line>;

inline constexpr std::uint64_t fluent_unpacked_bytes_max = 64ULL * 1024 * 1024;

struct fluent_message {
  enum class mode : std::uint8_t {
    nothing,  // a heartbeat
    message,  // [tag, time, record, option]
    forward,  // [tag, [[time, record] ...], option]
    packed,   // [tag, the same entries as bytes, option]
  };
  mode is = mode::nothing;
  std::string_view tag;
  std::string_view entries;  // concatenated: time and record, or [time, record] ...
  std::string_view packing;  // compression of `entries`: "gzip", or empty
  // The id to acknowledge, which a retry repeats. Empty: no acknowledgement is wanted.
  std::string_view chunk;
  bool logs = true;  // false: metrics or traces
};

// `message` is one complete value, and must outlive the result. Error: invalid.
result<fluent_message> read_fluent(std::string_view message);

// Docker and many loggers send dates in whole seconds. A record that arrives within its second gets
// the fraction of its arrival time, and a later one gets that of the previous record. This keeps a
// container's stdout and stderr, which are separate streams, in order.
class whole_seconds {
 public:
  // Takes and returns unix nanoseconds. `now`: when the record arrived.
  std::uint64_t refine(std::uint64_t ns, wall_time now);
  // Lines of different streams have no order within a millisecond. So a record that refine() has
  // just dated `ns` gets the next one, if it follows a record of another stream within the same.
  std::uint64_t keep_in_order(std::uint64_t ns, std::string_view stream);

 private:
  std::uint64_t last_ = 0;
  std::uint64_t ordered_ms_ = 0;
  std::string ordered_stream_;
};

// What is kept about a sender between messages.
struct fluent_sender {
  fluent_parts parts;  // incomplete lines
  whole_seconds seconds;
};

// When a message arrived.
struct fluent_arrival {
  boot_time boot{};
  wall_time wall{};
};

// Adds the records of `m` to `to`.
void decode_fluent(const fluent_message& m, const fluent_arrival& now, fluent_sender& from,
                   delivery& to);
void add_parts(std::vector<fluent_line> lines, delivery& to);

}  // namespace oklog::intake
