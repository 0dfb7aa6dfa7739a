#include "cmd/oklog/human.h"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "oklog/base/text.h"

namespace oklog::cmd {

std::string age_text(std::int64_t s) {
  if (s < 60) return std::to_string(s) + "s";
  if (s < 3600) return std::to_string(s / 60) + "m" + std::to_string(s % 60) + "s";
  if (s < 86400) return std::to_string(s / 3600) + "h" + std::to_string(s % 3600 / 60) + "m";
  return std::to_string(s / 86400) + "d" + std::to_string(s % 86400 / 3600) + "h";
}

std::string hour_text(const std::optional<wall_time>& time) {
  if (!time) return "";
  const std::string text = format_rfc3339(*time);
  return text.substr(0, 10) + " " + text.substr(11, 5) + " UTC";
}

std::string bar(double share, std::size_t width) {
  const double inside = std::clamp(share, 0.0, 1.0) * static_cast<double>(width);
  // Something is something.
  const std::size_t full =
      share > 0 ? std::max<std::size_t>(1, static_cast<std::size_t>(inside)) : 0;
  return "[" + std::string(full, '#') + std::string(width - full, '.') + "]";
}

std::string wrapped(std::string_view text, const std::string& head, std::size_t width) {
  std::string out;
  std::string line = head;
  for (text = trim(text); !text.empty(); text = trim_left(text)) {
    const std::string_view word = text.substr(0, text.find_first_of(whitespace));
    text.remove_prefix(word.size());
    if (line.size() > head.size() && line.size() + 1 + word.size() > width) {
      out += line + '\n';
      line.assign(head.size(), ' ');
    }
    if (line.size() > head.size()) line += ' ';
    line += word;
  }
  return out + line + '\n';
}

std::string columns(const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths;
  for (const auto& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string out;
  for (const auto& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i) {
      out += row[i];
      if (i + 1 < row.size()) out.append(widths[i] + 2 - row[i].size(), ' ');
    }
    out += '\n';
  }
  return out;
}

}  // namespace oklog::cmd
