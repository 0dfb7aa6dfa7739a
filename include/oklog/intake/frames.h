// Splits the bytes of a connection into messages, with the framing of syslog, GELF or RELP. Only a
// message that spans several reads is copied.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/query/json_object.h"

namespace oklog::intake {

inline constexpr std::size_t frame_bytes_max = std::size_t{16} * 1024 * 1024;

// Defines how one protocol delimits its messages.
class frame_rule {
 public:
  virtual ~frame_rule() = default;
  // Returns the first frame's size, which may exceed `text`, or 0 if it is not known yet. The first
  // `seen` bytes were already searched. Fails with errc::invalid and the reason.
  virtual result<std::size_t> measure(std::string_view text, std::size_t seen) = 0;
};

class frame_cutter {
 public:
  using piece = std::optional<std::string_view>;

  // `rule` must outlive this object.
  explicit frame_cutter(frame_rule& rule) : rule_(&rule) {}

  // Removes and returns the next complete frame of `bytes`, or buffers `bytes` and returns nullopt.
  // The result is valid until the next call or until the input is freed. Fails if measure() fails.
  result<piece> next(std::string_view& bytes);

  // Returns the buffered start of an incomplete message.
  std::string_view held() const { return std::string_view(held_).substr(given_); }

 private:
  result<piece> complete(std::string_view& bytes);

  frame_rule* rule_;
  std::string held_;
  std::size_t given_ = 0;  // The number of bytes of `held_` that the last call returned.
};

// Implements RFC 6587, where a message is "LENGTH MESSAGE" or ends with a newline or NUL. The
// framing is detected at the start of each message. NUL-terminated messages may contain newlines.
class syslog_frames final : public frame_rule {
 public:
  result<std::size_t> measure(std::string_view text, std::size_t seen) override;
  // Removes the length prefix from a frame, but keeps the terminator.
  static std::string_view message_of(std::string_view frame);

 private:
  bool nul_ends_ = false;
};

// Splits NUL-terminated messages, such as GELF over TCP. Some clients send a newline instead, so
// the first newline also ends a message, unless it is inside a JSON object.
class nul_frames final : public frame_rule {
 public:
  result<std::size_t> measure(std::string_view text, std::size_t seen) override;

 private:
  json_object json_;
};

// Splits RELP frames, which have the form "NUMBER COMMAND LENGTH DATA" plus a newline.
class relp_frames final : public frame_rule {
 public:
  result<std::size_t> measure(std::string_view text, std::size_t seen) override;
};

struct relp_frame {
  std::string_view number;
  std::string_view command;
  std::string_view data;
};
// REQUIRES: relp_frames::measure() has accepted the frame.
relp_frame read_relp_frame(std::string_view frame);

// Appends "NUMBER COMMAND LENGTH DATA\n".
void append_relp_frame(std::string& to, std::string_view number, std::string_view command,
                       std::string_view data);

}  // namespace oklog::intake
