#include "oklog/base/size_text.h"

#include <cstdio>
#include <vector>

namespace oklog {
namespace {

std::string scaled_text(std::uint64_t n, const std::vector<const char*>& units) {
  double value = static_cast<double>(n);
  std::size_t unit = 0;
  while (value >= 999.5 && unit + 1 < units.size()) {
    value /= 1000;
    ++unit;
  }
  char text[48];
  const int digits = unit == 0 || value >= 99.95 ? 0 : 1;
  std::snprintf(text, sizeof text, "%.*f%s%s", digits, value, *units[unit] != '\0' ? " " : "",
                units[unit]);
  return text;
}

}  // namespace

std::string bytes_text(std::uint64_t bytes) {
  return scaled_text(bytes, {"B", "kB", "MB", "GB", "TB", "PB", "EB"});
}

std::string count_text(std::uint64_t n) {
  return scaled_text(n, {"", "k", "M", "G", "T", "P", "E"});
}

}  // namespace oklog
