// Parses MessagePack for Fluent Forward, and detects the end of a message that arrives in pieces.
// No data is copied, and every size is checked before it is used.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog::intake {

// Values that are nested deeper than this are converted to null in JSON.
inline constexpr unsigned msgpack_depth_max = 32;

struct msgpack_value {
  enum class kind : std::uint8_t { nil, boolean, natural, negative, real, text, array, map, ext };
  kind is = kind::nil;
  // Depending on the kind, this is the number (two's complement if negative), 0 or 1 for a boolean,
  // the number of array elements or map pairs, or the type of an ext value.
  std::uint64_t number = 0;
  double real = 0;
  std::string_view text;  // The payload of a str, bin or ext value.
  bool is_bin = false;
  bool is_float32 = false;

  bool is_text() const { return is == kind::text; }
  bool is_text(std::string_view that) const { return is_text() && text == that; }
};

class msgpack_end {
 public:
  explicit msgpack_end(std::uint64_t bytes_max) : bytes_max_(bytes_max) {}

  // Returns the size of the value, or nullopt if it is incomplete. `bytes` must start at the value
  // on every call, but only new bytes are scanned. Fails with errc::no_space if the value exceeds
  // `bytes_max`, or with errc::invalid.
  result<std::optional<std::size_t>> find(std::string_view bytes);
  // Returns the size that the incomplete value is known to reach.
  std::uint64_t least_size() const { return at_; }
  // Returns how many of the value's first `available` bytes find() no longer needs. The caller must
  // remove them, so that it can skip a value without holding all of it.
  std::size_t drop_scanned(std::size_t available);
  // Resets the state for the next value.
  void begin() { *this = msgpack_end(bytes_max_); }

 private:
  std::uint64_t bytes_max_;
  std::uint64_t at_ = 0;    // The offset of the next header.
  std::uint64_t left_ = 1;  // The number of values that remain.
};

class msgpack_reader {
 public:
  explicit msgpack_reader(std::string_view bytes) : bytes_(bytes) {}

  // For an array or map, reads only its size. Fails with errc::invalid on bad or truncated data.
  result<msgpack_value> next();
  // Returns the raw bytes of the next value, including all nested values.
  result<std::string_view> next_whole();
  bool at_end() const { return at_ == bytes_.size(); }
  std::size_t at() const { return at_; }

 private:
  std::string_view bytes_;
  std::size_t at_ = 0;
};

struct msgpack_time {
  std::int64_t seconds = 0;  // Unix time.
  std::uint32_t ns = 0;
};
// Decodes MessagePack's timestamp extension, Fluent's EventTime and the time.Time of Go's msgp.
std::optional<msgpack_time> time_in_extension(const msgpack_value& value);

// Appends a value as JSON, replacing invalid UTF-8. Times become RFC 3339 strings, and binary data
// and unknown extensions become base64. Fails with errc::invalid.
result<> append_json(std::string& out, std::string_view value);
// Works like append_json(), but appends a string without quotes.
result<> append_plain(std::string& out, std::string_view value);

}  // namespace oklog::intake
