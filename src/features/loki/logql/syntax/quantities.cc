#include "features/loki/logql/syntax/quantities.h"

#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/base/time.h"

namespace oklog::logql {
namespace {

std::optional<double> read_named_number(std::string_view text, bool has_sign) {
  if (text.size() > 8) return std::nullopt;
  const std::string name = fold_ascii(text);
  if (name == "inf" || name == "infinity") return std::numeric_limits<double>::infinity();
  if (name == "nan" && !has_sign) return std::numeric_limits<double>::quiet_NaN();
  return std::nullopt;
}

bool has_hex_prefix(std::string_view text) {
  return text.size() > 2 && text[0] == '0' && fold_ascii(text[1]) == 'x';
}

bool is_mantissa_digit(char c, bool hex) {
  return is_digit(c) || (hex && fold_ascii(c) >= 'a' && fold_ascii(c) <= 'f');
}

// Parses a number that has no sign or underscores. A hexadecimal number needs an exponent.
std::optional<double> read_plain_number(std::string_view text) {
  const bool hex = has_hex_prefix(text);
  const std::string_view digits = text.substr(hex ? 2 : 0);
  if (!is_mantissa_digit(digits.front(), hex) && digits.front() != '.') return std::nullopt;
  if (hex && digits.find_first_of("pP") == std::string_view::npos) return std::nullopt;
  double value = 0;
  const char* const end = digits.data() + digits.size();
  const auto [stop, failure] = std::from_chars(
      digits.data(), end, value, hex ? std::chars_format::hex : std::chars_format::general);
  if (stop != end) return std::nullopt;
  if (failure == std::errc()) return value;
  // The number is out of range. Underflow gives zero, but overflow is invalid.
  value = std::strtod(std::string(text).c_str(), nullptr);
  return std::isfinite(value) ? std::optional(value) : std::nullopt;
}

// An underscore must follow a digit or "0x", and precede a digit.
std::optional<double> read_grouped_number(std::string_view text) {
  const bool hex = has_hex_prefix(text);
  std::string plain;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '_') {
      plain += text[i];
      continue;
    }
    const bool follows = i > 0 && (is_mantissa_digit(text[i - 1], hex) || (hex && i == 2));
    if (!follows || i + 1 == text.size() || !is_mantissa_digit(text[i + 1], hex))
      return std::nullopt;
  }
  return read_plain_number(plain);
}

std::optional<double> bytes_per_unit(std::string_view written) {
  const std::string folded = fold_ascii(written);
  std::string_view unit = folded;
  if (unit.ends_with('b')) unit.remove_suffix(1);
  if (unit.empty()) return 1;
  const std::size_t power = std::string_view("kmgtpe").find(unit.front());
  unit.remove_prefix(1);
  if (power == std::string_view::npos || (!unit.empty() && unit != "i")) return std::nullopt;
  return std::pow(unit.empty() ? 1000.0 : 1024.0, static_cast<double>(power + 1));
}

}  // namespace

std::optional<double> read_number(std::string_view text) {
  const bool negative = text.starts_with('-');
  const bool has_sign = negative || text.starts_with('+');
  text.remove_prefix(has_sign ? 1 : 0);
  if (text.empty()) return std::nullopt;
  const bool grouped = text.contains('_');
  const std::optional<double> value = is_letter(text.front()) ? read_named_number(text, has_sign)
                                      : grouped               ? read_grouped_number(text)
                                                              : read_plain_number(text);
  return value && negative ? -*value : value;
}

std::optional<std::int64_t> read_duration(std::string_view text) {
  if (text.contains('d')) return std::nullopt;  // Go has no day unit.
  const result<duration> d = parse_duration(text);
  return d ? std::optional(d->count()) : std::nullopt;
}

std::optional<std::int64_t> read_long_duration(std::string_view text) {
  constexpr std::int64_t second = 1'000'000'000;
  constexpr std::int64_t day = 86'400 * second;
  constexpr std::array<std::pair<std::string_view, std::int64_t>, 7> units{{{"y", 365 * day},
                                                                            {"w", 7 * day},
                                                                            {"d", day},
                                                                            {"h", 3600 * second},
                                                                            {"m", 60 * second},
                                                                            {"s", second},
                                                                            {"ms", second / 1000}}};
  if (text == "0") return 0;
  if (text.empty()) return std::nullopt;
  std::int64_t total = 0;
  for (auto unit = units.begin(); !text.empty(); ++unit) {
    const auto count = take_number<std::uint64_t>(text);
    const std::string_view name = text.substr(0, text.find_first_of("0123456789"));
    text.remove_prefix(name.size());
    unit = std::find_if(unit, units.end(), [name](const auto& u) { return u.first == name; });
    std::int64_t ns = 0;
    if (!count || unit == units.end() || __builtin_mul_overflow(*count, unit->second, &ns) ||
        __builtin_add_overflow(total, ns, &total)) {
      return std::nullopt;
    }
  }
  return total;
}

std::optional<double> read_bytes(std::string_view text) {
  std::string digits(text.substr(0, text.find_first_not_of("0123456789.,")));
  const std::optional<double> unit = bytes_per_unit(trim(text.substr(digits.size())));
  std::erase(digits, ',');
  const std::optional<double> count = read_number(digits);
  if (!count || !unit || *count * *unit >= 0x1p64) return std::nullopt;
  return std::floor(*count * *unit);
}

std::string number_text(double value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value > 0 ? "+Inf" : "-Inf";
  std::array<char, 400> buffer;
  const auto print = [&](std::chars_format format) {
    char* const end = std::to_chars(buffer.begin(), buffer.end(), value, format).ptr;
    return std::string(buffer.data(), end);
  };
  if (std::abs(value) < 0x1p53) return print(std::chars_format::fixed);
  // Pad the shortest digits with zeros, because the fixed format would print every exact digit.
  std::string text = print(std::chars_format::scientific);
  const std::size_t e = text.find('e');
  const auto exponent = parse_number<std::size_t>(std::string_view(text).substr(e + 2));
  text.resize(e);
  std::erase(text, '.');
  text.resize(exponent.value_or(0) + (value < 0 ? 2 : 1), '0');
  return text;
}

}  // namespace oklog::logql
