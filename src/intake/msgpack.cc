#include "oklog/intake/msgpack.h"

#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <cmath>

#include "intake/number_text.h"
#include "oklog/base/base64.h"
#include "oklog/base/time.h"
#include "oklog/base/utf8.h"
#include "oklog/query/json_line.h"

namespace oklog::intake {
namespace {

using kind = msgpack_value::kind;

// Describes a value's header, including its size and the number of payload bytes that follow.
struct msgpack_head {
  msgpack_value value;  // `value.text` is not set.
  std::uint64_t size = 1;
  std::uint64_t text_size = 0;
  bool known = true;  // False if the header is not valid MessagePack.
};

std::uint64_t big_endian(std::string_view bytes) {
  std::uint64_t n = 0;
  for (const char c : bytes) n = n << 8 | static_cast<unsigned char>(c);
  return n;
}

msgpack_head counted(kind k, std::uint64_t n, std::uint64_t size = 1) {
  msgpack_head h;
  h.value.is = k;
  h.value.number = n;
  h.size = size;
  return h;
}

msgpack_head text_head(std::uint64_t n, std::uint64_t size = 1) {
  msgpack_head h = counted(kind::text, 0, size);
  h.text_size = n;
  return h;
}

msgpack_head whole_number(std::uint64_t bits, unsigned bytes) {
  const unsigned unused = 64 - 8 * bytes;
  const auto n = static_cast<std::int64_t>(bits << unused) >> unused;
  return counted(n < 0 ? kind::negative : kind::natural, static_cast<std::uint64_t>(n), 1 + bytes);
}

msgpack_head real_head(std::uint64_t bits, unsigned bytes) {
  msgpack_head h = counted(kind::real, 0, 1 + bytes);
  h.value.real = bytes == 4 ? std::bit_cast<float>(static_cast<std::uint32_t>(bits))
                            : std::bit_cast<double>(bits);
  h.value.is_float32 = bytes == 4;
  return h;
}

// Returns the number of header bytes after the first byte.
unsigned more_of_head(unsigned char first) {
  if (first < 0xc4 || first >= 0xe0) return 0;
  static constexpr std::array<unsigned char, 28> sizes{
      1, 2, 4,                 // bin
      2, 3, 5,                 // ext, with its type
      4, 8,                    // float
      1, 2, 4, 8, 1, 2, 4, 8,  // uint, int
      1, 1, 1, 1, 1,           // fixext, with its type
      1, 2, 4,                 // str
      2, 4, 2, 4,              // array, map
  };
  return sizes[first - 0xc4U];
}

msgpack_head long_head(unsigned char first, std::string_view more) {
  const std::uint64_t n = big_endian(more);
  const auto bytes = static_cast<unsigned>(more.size());
  if (first <= 0xc6) {
    msgpack_head h = text_head(n, 1 + bytes);
    h.value.is_bin = true;
    return h;
  }
  if (first <= 0xc9) {
    msgpack_head h = counted(kind::ext, n & 0xff, 1 + bytes);
    h.text_size = n >> 8;
    return h;
  }
  if (first <= 0xcb) return real_head(n, bytes);
  if (first <= 0xcf) return counted(kind::natural, n, 1 + bytes);
  if (first <= 0xd3) return whole_number(n, bytes);
  if (first <= 0xd8) {
    msgpack_head h = counted(kind::ext, n, 2);
    h.text_size = 1ULL << (first - 0xd4U);
    return h;
  }
  if (first <= 0xdb) return text_head(n, 1 + bytes);
  return counted(first <= 0xdd ? kind::array : kind::map, n, 1 + bytes);
}

// Returns nullopt if the header is incomplete. REQUIRES: `bytes` is not empty.
std::optional<msgpack_head> read_head(std::string_view bytes) {
  const auto first = static_cast<unsigned char>(bytes.front());
  if (first < 0x80) return counted(kind::natural, first);
  if (first < 0x90) return counted(kind::map, first & 0xfU);
  if (first < 0xa0) return counted(kind::array, first & 0xfU);
  if (first < 0xc0) return text_head(first & 0x1fU);
  if (first >= 0xe0) return counted(kind::negative, ~std::uint64_t{0xff} | first);
  if (first == 0xc0) return counted(kind::nil, 0);
  if (first == 0xc2 || first == 0xc3) return counted(kind::boolean, first & 1U);
  if (first == 0xc1) {
    msgpack_head none;
    none.known = false;
    return none;
  }
  const unsigned more = more_of_head(first);
  if (bytes.size() <= more) return std::nullopt;
  return long_head(first, bytes.substr(1, more));
}

std::uint64_t values_within(const msgpack_value& v) {
  if (v.is == kind::array) return v.number;
  return v.is == kind::map ? 2 * v.number : 0;
}

error no_msgpack() {
  return error{errc::invalid, "not valid MessagePack"};
}

// Some senders use the bin type for all strings, including those in Latin-1, so a few invalid bytes
// do not make a value binary.
bool is_binary_data(const msgpack_value& v) {
  if (!v.is_bin || valid_utf8(v.text)) return false;
  std::size_t non_ascii = 0;
  for (const char c : v.text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < ' ' && c != '\t' && c != '\n' && c != '\r' && c != '\x1b') return true;
    if (byte >= 0x80) ++non_ascii;
  }
  return 3 * non_ascii > v.text.size();
}

// Returns nullopt unless the year has four digits. A wall_time cannot hold all of these years, such
// as that of Go's zero time, so the date is formatted in an equivalent year of the 400-year cycle.
std::optional<std::string> extension_time_text(const msgpack_time& time) {
  constexpr std::int64_t cycle = std::int64_t{146'097} * 86'400;
  constexpr std::int64_t year_0 = -62'167'219'200;
  constexpr std::int64_t year_1800 = -5'364'662'400;
  if (time.seconds < year_0 || time.seconds >= year_0 + 25 * cycle) return std::nullopt;
  const std::int64_t cycles = (time.seconds - year_1800 + 5 * cycle) / cycle - 5;
  const std::string text = format_rfc3339(wall_time(
      std::chrono::seconds(time.seconds - cycles * cycle) + std::chrono::nanoseconds(time.ns)));
  const std::int64_t century = (text[0] - '0') * 10 + (text[1] - '0') + 4 * cycles;
  return (century < 10 ? "0" : "") + std::to_string(century) + text.substr(2);
}

// Returns a scalar's text without quotes, or an empty string for an array or map.
std::string scalar_text(const msgpack_value& v) {
  if (v.is == kind::nil) return "null";
  if (v.is == kind::boolean) return v.number != 0 ? "true" : "false";
  if (v.is == kind::natural) return std::to_string(v.number);
  if (v.is == kind::negative) return std::to_string(static_cast<std::int64_t>(v.number));
  if (v.is == kind::real) {
    return v.is_float32 ? format_number(static_cast<float>(v.real)) : format_number(v.real);
  }
  const auto time = time_in_extension(v);
  if (auto text = time ? extension_time_text(*time) : std::nullopt) return std::move(*text);
  std::string text;
  append_base64(text, v.text);
  return text;
}

void append_as_string(std::string& out, const msgpack_value& v) {
  if (v.is_text() && !is_binary_data(v)) return append_json_text(out, v.text);
  append_json_text(out, scalar_text(v));
}

void append_scalar(std::string& out, const msgpack_value& v) {
  if (v.is_text() || v.is == kind::ext || !std::isfinite(v.real)) return append_as_string(out, v);
  out += scalar_text(v);
}

result<> append_next(std::string& out, msgpack_reader& from, unsigned depth);

// JSON keys must be strings, so a scalar is quoted, and an array or map becomes "".
result<> append_member_name(std::string& out, msgpack_reader& from) {
  TRY_LET(const std::string_view written, from.next_whole());
  TRY_LET(const msgpack_value name, msgpack_reader(written).next());
  append_as_string(out, name);
  out += ':';
  return {};
}

result<> append_within(std::string& out, msgpack_reader& from, const msgpack_value& of,
                       unsigned depth) {
  const bool map = of.is == kind::map;
  out += map ? '{' : '[';
  for (std::uint64_t i = 0; i < of.number; ++i) {
    if (i > 0) out += ',';
    if (map) {
      TRY(append_member_name(out, from));
    }
    if (depth == msgpack_depth_max) {
      TRY(from.next_whole());
      out += "null";
    } else {
      TRY(append_next(out, from, depth + 1));
    }
  }
  out += map ? '}' : ']';
  return {};
}

result<> append_next(std::string& out, msgpack_reader& from, unsigned depth) {
  TRY_LET(const msgpack_value v, from.next());
  if (v.is == kind::array || v.is == kind::map) return append_within(out, from, v, depth);
  append_scalar(out, v);
  return {};
}

}  // namespace

result<std::optional<std::size_t>> msgpack_end::find(std::string_view bytes) {
  while (left_ > 0) {
    if (at_ >= bytes.size()) return std::optional<std::size_t>();
    const auto head = read_head(bytes.substr(at_));
    if (!head) return std::optional<std::size_t>();
    if (!head->known) return no_msgpack();
    at_ += head->size + head->text_size;
    left_ += values_within(head->value) - 1;
    // Each remaining value needs at least one byte.
    if (at_ + left_ > bytes_max_) {
      return fail(errc::no_space,
                  "the message exceeds the limit of " + std::to_string(bytes_max_) + " bytes");
    }
  }
  if (at_ > bytes.size()) return std::optional<std::size_t>();
  return std::optional<std::size_t>(at_);
}

std::size_t msgpack_end::drop_scanned(std::size_t available) {
  const std::size_t scanned = std::min<std::uint64_t>(at_, available);
  at_ -= scanned;
  return scanned;
}

result<msgpack_value> msgpack_reader::next() {
  if (at_end()) return fail(errc::invalid, "the message is truncated");
  auto head = read_head(bytes_.substr(at_));
  if (head && !head->known) return no_msgpack();
  const std::uint64_t left = bytes_.size() - at_;
  if (!head || head->size + head->text_size > left)
    return fail(errc::invalid, "the message is truncated");
  at_ += head->size;
  head->value.text = bytes_.substr(at_, head->text_size);
  at_ += head->text_size;
  if (values_within(head->value) > bytes_.size() - at_) {
    return fail(errc::invalid, "the message is truncated");
  }
  return head->value;
}

result<std::string_view> msgpack_reader::next_whole() {
  const std::size_t begin = at_;
  for (std::uint64_t left = 1; left > 0; --left) {
    TRY_LET(const msgpack_value v, next());
    left += values_within(v);
  }
  return bytes_.substr(begin, at_ - begin);
}

std::optional<msgpack_time> time_in_extension(const msgpack_value& value) {
  constexpr std::uint64_t event_time_type = 0;
  constexpr std::uint64_t go_time_type = 5;
  constexpr std::uint64_t timestamp_type = 0xff;
  constexpr std::uint64_t ns_max = 999'999'999;
  if (value.is != kind::ext) return std::nullopt;
  const std::string_view bytes = value.text;
  const auto is = [&](std::uint64_t type, std::size_t size) {
    return value.number == type && bytes.size() == size;
  };
  const auto time = [&](std::uint64_t seconds, std::uint64_t ns) {
    return msgpack_time{static_cast<std::int64_t>(seconds),
                        static_cast<std::uint32_t>(ns < ns_max ? ns : ns_max)};
  };
  const auto part = [bytes](std::size_t at, std::size_t size) {
    return big_endian(bytes.substr(at, size));
  };
  if (is(event_time_type, 8)) return time(part(0, 4), part(4, 4));
  if (is(go_time_type, 12)) return time(part(0, 8), part(8, 4));
  if (is(timestamp_type, 4)) return time(part(0, 4), 0);
  if (is(timestamp_type, 8)) return time(part(0, 8) & 0x3'ffff'ffff, part(0, 8) >> 34);
  if (is(timestamp_type, 12)) return time(part(4, 8), part(0, 4));
  return std::nullopt;
}

result<> append_json(std::string& out, std::string_view value) {
  msgpack_reader from(value);
  return append_next(out, from, 1);
}

result<> append_plain(std::string& out, std::string_view value) {
  msgpack_reader from(value);
  TRY_LET(const msgpack_value v, from.next());
  if (v.is == kind::array || v.is == kind::map) return append_json(out, value);
  if (v.is_text() && !is_binary_data(v)) {
    out += v.text;
  } else {
    out += scalar_text(v);
  }
  return {};
}

}  // namespace oklog::intake
