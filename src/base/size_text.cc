#include "oklog/base/size_text.h"

#include <algorithm>
#include <cmath>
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

std::string limit_text(std::uint64_t bytes) {
  constexpr std::uint64_t kib = 1024;
  if (bytes == 0 || bytes % kib != 0) return with_commas(bytes) + " bytes";
  if (bytes % (kib * kib) != 0) return with_commas(bytes / kib) + " KiB";
  return with_commas(bytes / (kib * kib)) + " MiB";
}

std::string count_text(std::uint64_t n) {
  return scaled_text(n, {"", "k", "M", "G", "T", "P", "E"});
}

std::string with_commas(std::uint64_t n) {
  std::string digits = std::to_string(n);
  for (std::size_t at = digits.size(); at > 3; at -= 3) digits.insert(at - 3, ",");
  return digits;
}

std::string dollars_text(double dollars) {
  const auto cents = static_cast<std::uint64_t>(std::llround(std::clamp(dollars, 0.0, 1e15) * 100));
  if (cents == 0) return dollars > 0 ? "under $0.01" : "$0";
  if (cents >= 10'000) return "$" + with_commas((cents + 50) / 100);
  return "$" + std::to_string(cents / 100) + "." + std::to_string(100 + cents % 100).substr(1);
}

}  // namespace oklog
