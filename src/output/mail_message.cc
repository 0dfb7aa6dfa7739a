#include "output/mail_message.h"

#include <algorithm>
#include <utility>

#include "oklog/base/base64.h"
#include "oklog/base/date_text.h"
#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/query/grouping.h"
#include "oklog/query/terminal.h"
#include "output/notify_text.h"

namespace oklog::output {
namespace {

constexpr std::size_t mail_columns = 76;
constexpr std::size_t mail_subject_bytes_max = 200;
// An encoded word of this many bytes fits into the first line, after "Subject: ".
constexpr std::size_t encoded_word_bytes = 39;

// Folds plain ASCII at its spaces, and writes any other text as encoded words (RFC 2047).
std::string subject_header(std::string text) {
  if (text.size() > mail_subject_bytes_max) {
    text = std::string(cut_value(text, mail_subject_bytes_max)) + "...";
  }
  std::vector<std::string> words;
  for (const std::string_view word : split(text, ' ')) words.emplace_back(word);
  const auto is_plain = [](const std::string& word) {
    return !word.empty() && word.size() < mail_columns && !word.contains("=?") &&
           std::ranges::all_of(word, [](char c) { return c > ' ' && c <= '~'; });
  };
  if (!std::ranges::all_of(words, is_plain)) {
    words.clear();
    for (std::string_view rest = text; !rest.empty();) {
      const std::string_view piece = cut_value(rest, encoded_word_bytes);
      append_base64(words.emplace_back("=?UTF-8?B?"), piece);
      words.back() += "?=";
      rest.remove_prefix(piece.size());
    }
  }
  std::string header;
  std::string line = "Subject:";
  for (const std::string& word : words) {
    if (line.size() + word.size() >= mail_columns) header += std::exchange(line, "") + "\r\n";
    line.append(" ").append(word);
  }
  return header + line + "\r\n";
}

std::string date_header(wall_time date) {
  const auto day = std::chrono::floor<std::chrono::days>(date);
  const auto month = static_cast<unsigned>(std::chrono::year_month_day(day).month());
  const std::string digits = format_rfc3339(date);  // 2026-11-20T20:46:46Z
  std::string header = "Date: ";
  header.append(weekday_abbreviations[std::chrono::weekday(day).c_encoding()]).append(", ");
  header.append(digits, 8, 2).append(" ").append(month_abbreviations[month - 1]).append(" ");
  return header.append(digits, 0, 4).append(" ").append(digits, 11, 8).append(" +0000\r\n");
}

std::string mail_headers(const notice& n, const mail_envelope& envelope, wall_time date) {
  std::string all = date_header(date) + "From: oklog <" + envelope.from + ">\r\nTo: ";
  for (const std::string& to : envelope.to) {
    all.append(to).append(&to == &envelope.to.back() ? "\r\n" : ",\r\n ");
  }
  all += subject_header("[oklog] " + printable(headline(n)));
  const auto message_id = [&](const std::string& kind) {
    const std::string domain = envelope.from.substr(envelope.from.find('@'));
    return "<" + to_hex(xxh3_128(n.id + kind)) + domain + ">\r\n";
  };
  // Mailboxes drop messages with a duplicate ID, so every reminder and test needs a unique ID.
  std::string kind = n.fires ? "" : " resolved";
  if (n.reminder || n.test) kind += " " + format_rfc3339(date);
  all += "Message-ID: " + message_id(kind);
  if (!kind.empty() && !n.test) {
    all += "In-Reply-To: " + message_id("") + "References: " + message_id("");
  }
  return all +
         "Auto-Submitted: auto-generated\r\n"
         "MIME-Version: 1.0\r\n"
         "Content-Type: text/plain; charset=utf-8\r\n"
         "Content-Transfer-Encoding: quoted-printable\r\n\r\n";
}

// Encodes text as quoted-printable (RFC 2045), which passes through servers that allow only ASCII.
std::string quoted_printable(std::string_view text) {
  constexpr std::string_view hex = "0123456789ABCDEF";
  std::string out;
  while (!text.empty()) {
    const std::string line = printable(take_until(text, '\n'));
    std::size_t start = out.size();
    for (const char& c : line) {
      if (out.size() - start + 3 >= mail_columns) start = out.append("=\r\n").size();
      const bool inner_blank = (c == ' ' || c == '\t') && &c != &line.back();
      if (inner_blank || (c > ' ' && c <= '~' && c != '=')) {
        out += c;
      } else {
        const auto byte = static_cast<unsigned char>(c);
        out.append("=").append(1, hex[byte / 16U]).append(1, hex[byte % 16U]);
      }
    }
    out += "\r\n";
  }
  return out;
}

// The lines are indented so that a reader can distinguish them from oklog's own text.
std::string mail_section(std::string_view heading, const std::vector<std::string>& entries) {
  if (entries.empty()) return "";
  std::string text = "\n" + std::string(heading) + "\n\n";
  for (const std::string& entry : entries) {
    for (const std::string_view line : split(entry, '\n')) text.append("  ").append(line) += '\n';
  }
  return text;
}

}  // namespace

std::string mail_message(const notice& n, const mail_envelope& envelope, wall_time date,
                         std::size_t bytes_max) {
  const auto time_text = [](wall_time t) { return format_whole_seconds(t) + "\n"; };
  std::string summary = printable(headline(n)) + "\n\nStarted:  " + time_text(n.since);
  if (!n.fires) summary += "Resolved: " + time_text(n.until);
  if (!n.link.empty()) summary += "\n" + n.link + "\n";
  const std::string head = mail_headers(n, envelope, date) + quoted_printable(summary);
  std::string quoted;
  if (n.fires)
    quoted = mail_section(n.of_shapes ? "New patterns:" : "Matching lines:", quoted_lines(n));
  quoted += mail_section("What changed:", n.changes);
  std::string message = head + quoted_printable(quoted);
  for (std::size_t kept = quoted.size(); message.size() > bytes_max && kept > 0;) {
    kept = std::min(kept * 3 / 4, bytes_max);
    message = head + quoted_printable(cut_value(quoted, kept)) + "[Shortened to fit.]\r\n";
  }
  return message;
}

}  // namespace oklog::output
