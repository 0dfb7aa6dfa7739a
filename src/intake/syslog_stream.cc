#include "oklog/intake/syslog_stream.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "oklog/base/text.h"

namespace oklog::intake {
namespace {

// In a stream without separators, a pause of this length ends a message.
constexpr duration message_end_pause = std::chrono::seconds(1);
// These are the times for which bytes wait for a separator. The shorter one applies if they contain
// further headers and the stream has had no separator yet.
constexpr duration short_separator_wait = std::chrono::seconds(2);
constexpr duration long_separator_wait = std::chrono::seconds(5);

// A header that directly follows other text is enough evidence. A header after a space or a quote
// counts as 1, because it may be a quotation.
constexpr std::size_t enough_evidence = 3;
// This much evidence outweighs even a separator at the end of the stream's first frame.
constexpr std::size_t overwhelming_evidence = 10 * enough_evidence;

constexpr std::size_t syslog_header_bytes_max = 320;

// Removes a prefix that matches `pattern`, in which 9 is a digit and A and a are letters.
bool take_pattern(std::string_view& text, std::string_view pattern) {
  if (text.size() < pattern.size()) return false;
  const auto matches = [](char wanted, char c) {
    if (wanted == '9') return is_digit(c);
    if (wanted == 'A') return c >= 'A' && c <= 'Z';
    return wanted == 'a' ? c >= 'a' && c <= 'z' : c == wanted;
  };
  if (!std::equal(pattern.begin(), pattern.end(), text.begin(), matches)) return false;
  text.remove_prefix(pattern.size());
  return true;
}

// Returns the host if `text` begins with a priority, a timestamp and a host, as in RFC 3164 or
// 5424.
std::optional<std::string_view> host_of_header(std::string_view text) {
  text = text.substr(0, syslog_header_bytes_max);
  if (!take_pattern(text, "<9>") && !take_pattern(text, "<99>") && !take_pattern(text, "<999>")) {
    return std::nullopt;
  }
  if (take_pattern(text, "1 9999-99-99T99:99:99") || take_pattern(text, "9999-99-99T99:99:99")) {
    text.remove_prefix(std::min(text.size(), text.find_first_not_of("0123456789.:+-Z")));
  } else if (!take_pattern(text, "Aaa 99 99:99:99") && !take_pattern(text, "Aaa  9 99:99:99") &&
             !take_pattern(text, "Aaa 9 99:99:99") && !take_pattern(text, "1 -")) {
    return std::nullopt;
  }
  if (!take_pattern(text, " ")) return std::nullopt;
  const std::size_t end = text.find(' ');
  if (end == 0 || end == text.npos) return std::nullopt;
  return text.substr(0, end);
}

bool may_introduce_quotation(char c) {
  return std::string_view(" \t\"'`=:([").find(c) != std::string_view::npos;
}

// Returns the offset of the next header that starts a message, or npos. REQUIRES: from > 0.
std::size_t find_next_header(std::string_view text, std::size_t from, std::string_view own_host) {
  for (std::size_t at = text.find('<', from); at != text.npos; at = text.find('<', at + 1)) {
    const auto host = host_of_header(text.substr(at));
    if (host && (*host == own_host || !may_introduce_quotation(text[at - 1]))) return at;
  }
  return text.npos;
}

bool may_begin_frame(std::string_view text) {
  return !text.empty() && (text.front() == '<' || is_digit(text.front()));
}

bool has_length_prefix(std::string_view frame) {
  return syslog_frames::message_of(frame).size() != frame.size();
}

}  // namespace

result<> syslog_stream::take(std::string_view bytes, boot_time now, const sink& to) {
  last_read_ = now;
  if (std::exchange(flushed_, false) && host_of_header(bytes)) framing_ = framing::none;
  if (framing_ == framing::none) {
    const std::size_t searched = unsplit_.size();
    unsplit_ += bytes;
    split_at_headers(searched - std::min(searched, syslog_header_bytes_max), to);
  } else {
    TRY(take_frames(bytes, to));
  }
  if (held().empty() || !host_) {
    deadline_.reset();
  } else if (framing_ == framing::none) {
    deadline_ = now + message_end_pause;
  } else if (!deadline_) {
    deadline_ = now + (framing_ == framing::unknown ? short_separator_wait : long_separator_wait);
  }
  return {};
}

result<> syslog_stream::take_frames(std::string_view bytes, const sink& to) {
  while (true) {
    TRY_LET(const auto frame, cutter_.next(bytes));
    if (!host_ && !has_frames_) {
      if (const auto host = host_of_header(frame ? *frame : cutter_.held())) host_.emplace(*host);
    }
    if (!frame) return {};
    has_frames_ = true;
    deadline_.reset();
    if (framing_ == framing::unknown) {
      // A line feed that other text follows may be part of a message, such as a stack trace.
      const bool ends_message = bytes.empty() || may_begin_frame(bytes);
      if (evidence_in(*frame) >= (ends_message ? overwhelming_evidence : enough_evidence)) {
        switch_to_headers(std::string(*frame).append(cutter_.held()).append(bytes), to);
        return {};
      }
      if (ends_message && may_begin_frame(*frame)) framing_ = framing::separators;
    }
    to(syslog_frames::message_of(*frame));
  }
}

std::size_t syslog_stream::evidence_in(std::string_view text) const {
  if (!host_ || has_length_prefix(text)) return 0;
  std::size_t evidence = 0;
  for (std::size_t at = find_next_header(text, 1, *host_); at != text.npos;
       at = find_next_header(text, at + 1, *host_)) {
    evidence += may_introduce_quotation(text[at - 1]) ? 1 : enough_evidence;
  }
  return evidence;
}

void syslog_stream::switch_to_headers(std::string text, const sink& to) {
  unsplit_ = std::move(text);
  cutter_ = frame_cutter(rule_);
  framing_ = framing::none;
  split_at_headers(0, to);
}

void syslog_stream::split_at_headers(std::size_t from, const sink& to) {
  const std::string_view text = unsplit_;
  const std::string_view host = host_ ? std::string_view(*host_) : std::string_view();
  std::size_t begin = 0;
  for (std::size_t at = find_next_header(text, std::max<std::size_t>(from, 1), host);
       at != text.npos; at = find_next_header(text, at + 1, host)) {
    to(text.substr(begin, at - begin));
    begin = at;
  }
  if (text.size() - begin >= frame_bytes_max) {
    to(text.substr(begin));
    begin = text.size();
  }
  if (begin > 0) unsplit_ = std::string(text.substr(begin));
}

void syslog_stream::expire(boot_time now, const sink& to) {
  if (!deadline_ || now < *deadline_) return;
  deadline_.reset();
  if (framing_ != framing::none && evidence_in(held()) >= enough_evidence) {
    switch_to_headers(std::string(held()), to);
  }
  if (framing_ == framing::separators || held().empty() || has_length_prefix(held())) return;
  const bool is_known = framing_ == framing::none;
  const boot_time ends = last_read_ + (is_known ? message_end_pause : long_separator_wait);
  if (now < ends) {
    deadline_ = std::min(ends, now + short_separator_wait);
    return;
  }
  if (!is_known) {
    // The sender may only have stalled, so the framing stays unknown until the next bytes arrive.
    switch_to_headers(std::string(held()), to);
    framing_ = framing::unknown;
    flushed_ = true;
  }
  const std::string last = std::exchange(unsplit_, {});
  if (!last.empty()) to(last);
}

void syslog_stream::finish(const sink& to) {
  if (framing_ == framing::unknown && evidence_in(held()) >= enough_evidence) {
    switch_to_headers(std::string(held()), to);
  }
  if (!held().empty()) to(syslog_frames::message_of(held()));
}

}  // namespace oklog::intake
