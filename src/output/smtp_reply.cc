#include "output/smtp_reply.h"

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::output {

std::string smtp_reply::text() const {
  std::string all = std::to_string(code);
  for (const std::string& line : lines) all.append(" ").append(line);
  return excerpt(trim(all), 300);
}

std::optional<std::string> smtp_reply::extension(std::string_view name) const {
  for (std::size_t i = 1; i < lines.size(); ++i) {  // The first line is a greeting.
    const std::string line = fold_ascii(lines[i]);
    const std::size_t end = std::min(line.find_first_of(" ="), line.size());
    if (line.compare(0, end, name) == 0) return std::string(trim(line.substr(end), " ="));
  }
  return std::nullopt;
}

result<std::optional<smtp_reply>> take_smtp_reply(std::string& received) {
  const std::string_view all = std::string_view(received).substr(0, smtp_reply_bytes_max);
  std::string_view rest = all;
  smtp_reply reply;
  while (rest.contains('\n')) {
    const std::string_view line = trim_right(take_until(rest, '\n'), "\r");
    const unsigned code = parse_number<unsigned>(line.substr(0, 3)).value_or(0);
    const char separator = line.size() > 3 ? line[3] : ' ';
    if (code < 200 || code > 599 || (separator != ' ' && separator != '-') ||
        (reply.code != 0 && code != reply.code)) {
      return fail(errc::invalid, "the server's reply is not SMTP: " + excerpt(line, 80));
    }
    reply.code = code;
    reply.lines.emplace_back(line.size() > 3 ? line.substr(4) : std::string_view());
    if (separator == '-') continue;
    received.erase(0, all.size() - rest.size());
    return std::optional<smtp_reply>(std::move(reply));
  }
  if (all.size() < smtp_reply_bytes_max) return std::optional<smtp_reply>();
  return fail(errc::invalid, "the server's reply is longer than 16 KiB");
}

}  // namespace oklog::output
