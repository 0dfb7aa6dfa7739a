#include "oklog/intake/frames.h"

#include <algorithm>
#include <charconv>

#include "oklog/base/text.h"
#include "oklog/base/utf16.h"

namespace oklog::intake {
namespace {

constexpr std::size_t length_digits_max = 9;
constexpr std::size_t command_bytes_max = 32;
// The number of bytes to buffer at a time while the size of a message is unknown.
constexpr std::size_t piece_bytes = std::size_t{4} * 1024;
constexpr std::size_t kept_bytes_max = std::size_t{64} * 1024;

struct frame_number {
  std::size_t value = 0;
  std::size_t digits = 0;
};

frame_number read_frame_number(std::string_view text) {
  frame_number n;
  while (n.digits < text.size() && n.digits <= length_digits_max && is_digit(text[n.digits])) {
    n.value = n.value * 10 + static_cast<std::size_t>(text[n.digits++] - '0');
  }
  return n;
}

error too_long() {
  return fail(errc::invalid, "the declared message length exceeds the limit of " +
                                 std::to_string(frame_bytes_max >> 20) + " MiB");
}

// Returns true if the text looks like the start of a syslog message, such as "<13>".
bool begins_message(std::string_view text) {
  return text.size() > 1 && text[0] == '<' && is_digit(text[1]);
}

// Returns the offset of the NUL that ends the message with a line feed at `feed`, or `feed` if no
// such NUL has arrived before the next message. Python's SysLogHandler sends stack traces this way.
std::size_t end_of_nul_message(std::string_view text, std::size_t feed) {
  if (!begins_message(text)) return feed;
  for (std::size_t at = feed; at < text.size(); ++at) {
    if (text[at] != '\n' && text[at] != '\0') continue;
    const std::string_view rest = text.substr(at + 1);
    if (text[at] == '\0') return rest.empty() || begins_message(rest) ? at : feed;
    if (begins_message(syslog_frames::message_of(rest))) break;
  }
  return feed;
}

}  // namespace

result<frame_cutter::piece> frame_cutter::next(std::string_view& bytes) {
  if (given_ > 0) {
    held_.erase(0, given_);
    if (held_.capacity() > kept_bytes_max) held_.shrink_to_fit();
    given_ = 0;
  }
  if (!held_.empty()) return complete(bytes);
  if (bytes.empty()) return piece();
  TRY_LET(const std::size_t size, rule_->measure(bytes, 0));
  if (size > 0 && size <= bytes.size()) {
    const std::string_view frame = bytes.substr(0, size);
    bytes.remove_prefix(size);
    return piece(frame);
  }
  held_ = bytes;
  bytes = {};
  return piece();
}

result<frame_cutter::piece> frame_cutter::complete(std::string_view& bytes) {
  while (!bytes.empty()) {
    const std::size_t before = held_.size();
    TRY_LET(const std::size_t known, rule_->measure(held_, before));
    const std::string_view more = bytes.substr(0, known > before ? known - before : piece_bytes);
    held_ += more;
    TRY_LET(const std::size_t size, rule_->measure(held_, before));
    const bool whole = size > 0 && size <= held_.size();
    // If the rule had to look ahead, the next frame may have begun in the bytes that were held.
    if (whole) held_.resize(std::max(size, before));
    bytes.remove_prefix(held_.size() - before);
    if (!whole) continue;
    given_ = size;
    return piece(std::string_view(held_).substr(0, size));
  }
  return piece();
}

result<std::size_t> syslog_frames::measure(std::string_view text, std::size_t seen) {
  const frame_number length = read_frame_number(text);
  if (length.digits > 0 && length.digits <= length_digits_max) {
    const std::string_view behind = text.substr(length.digits);
    if (behind.empty() || behind == " ") return std::size_t{0};
    if (behind[0] == ' ' && behind[1] == '<') {
      if (length.value > frame_bytes_max) return too_long();
      return length.digits + 1 + length.value;
    }
  }
  std::size_t end = nul_ends_ ? text.npos : text.find('\n', seen);
  end = std::min(end, text.substr(0, end).find('\0', seen));
  if (nul_ends_) {
    // Switch back to newline framing if it turns out that one message merely contained a NUL.
    for (std::size_t feed = text.find('\n', seen > 2 ? seen - 2 : 0); feed < end;
         feed = text.find('\n', feed + 1)) {
      if (!begins_message(text.substr(feed + 1))) continue;
      nul_ends_ = false;
      end = feed;
    }
  } else if (end != text.npos && text[end] == '\n') {
    end = end_of_nul_message(text, end);
  }
  if (end != text.npos) {
    if (text[end] == '\0' && begins_message(text.substr(end + 1))) nul_ends_ = true;
    return end + 1;
  }
  return text.size() >= frame_bytes_max ? frame_bytes_max : std::size_t{0};
}

std::string_view syslog_frames::message_of(std::string_view frame) {
  const frame_number length = read_frame_number(frame);
  const bool counted = length.digits > 0 && length.digits <= length_digits_max &&
                       frame.substr(length.digits).starts_with(" <");
  return counted ? frame.substr(length.digits + 1) : frame;
}

result<std::size_t> nul_frames::measure(std::string_view text, std::size_t seen) {
  std::size_t end = seen;
  while (end < text.size() && text[end] != '\n' && text[end] != '\0') ++end;
  if (end < text.size() && text[end] == '\n' && text.substr(0, end).rfind('\n') == text.npos) {
    const std::string_view line = trim(without_mark(text.substr(0, end)));
    const bool nul_follows = end + 1 < text.size() && text[end + 1] == '\0';
    if (!nul_follows && (!line.starts_with('{') || json_.read(line))) return end + 1;
  }
  if (const std::size_t nul = text.find('\0', end); nul != text.npos) return nul + 1;
  return text.size() >= frame_bytes_max ? frame_bytes_max : std::size_t{0};
}

result<std::size_t> relp_frames::measure(std::string_view text, std::size_t /*seen*/) {
  const auto no_relp = [] { return fail(errc::invalid, "the data is not valid RELP"); };
  const frame_number number = read_frame_number(text);
  if (number.digits == text.size() && number.digits <= length_digits_max) return std::size_t{0};
  if (number.digits == 0 || number.digits > length_digits_max || text[number.digits] != ' ') {
    return no_relp();
  }
  const std::size_t command = number.digits + 1;
  const std::size_t command_end =
      text.substr(0, command + command_bytes_max + 1).find(' ', command);
  if (command_end == text.npos) {
    if (text.size() > command + command_bytes_max) return no_relp();
    return std::size_t{0};
  }
  const frame_number length = read_frame_number(text.substr(command_end + 1));
  const std::size_t behind = command_end + 1 + length.digits;
  if (length.digits > length_digits_max) return no_relp();
  if (behind == text.size()) return std::size_t{0};
  if (length.digits == 0) return no_relp();
  if (length.value > frame_bytes_max) return too_long();
  // Some clients add a space at the end of a frame without data, such as "1 close 0".
  const bool spaced = text[behind] == ' ';
  if (!spaced && (length.value > 0 || text[behind] != '\n')) return no_relp();
  const std::size_t size = behind + (spaced ? 1 : 0) + length.value + 1;
  if (size <= text.size() && text[size - 1] != '\n') return no_relp();
  return size;
}

relp_frame read_relp_frame(std::string_view frame) {
  relp_frame f;
  f.number = take_until(frame, ' ');
  f.command = take_until(frame, ' ');
  frame.remove_prefix(read_frame_number(frame).digits);
  if (frame.starts_with(' ')) frame.remove_prefix(1);
  f.data = frame.substr(0, frame.size() - 1);
  return f;
}

void append_relp_frame(std::string& to, std::string_view number, std::string_view command,
                       std::string_view data) {
  to.append(number).append(" ").append(command).append(" ").append(std::to_string(data.size()));
  if (!data.empty()) to.append(" ").append(data);
  to += '\n';
}

}  // namespace oklog::intake
