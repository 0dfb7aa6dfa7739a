#include "query/fields/quantity.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <string>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/query/level.h"

namespace oklog {
namespace {

struct unit {
  std::string_view name;
  double is;
};

constexpr std::array size_units{
    unit{"B", 1},
    unit{"kB", 1e3},
    unit{"KB", 1e3},
    unit{"MB", 1e6},
    unit{"GB", 1e9},
    unit{"TB", 1e12},
    unit{"KiB", 1024},
    unit{"MiB", 1024. * 1024},
    unit{"GiB", 1024. * 1024 * 1024},
    unit{"TiB", 1024. * 1024 * 1024 * 1024},
};
constexpr std::array duration_units{
    unit{"ns", 1e-9},      unit{"us", 1e-6}, unit{"\u00b5s", 1e-6},
    unit{"\u03bcs", 1e-6}, unit{"ms", 1e-3}, unit{"s", 1},
    unit{"m", 60},         unit{"h", 3600},  unit{"d", 86400},
};

// Removes a number from `text`. Overflow gives infinity, and underflow 0.
std::optional<double> take_number(std::string_view& text) {
  const std::size_t digit = text.starts_with('-') ? 1 : 0;
  if (digit >= text.size() || !is_digit(text[digit])) return std::nullopt;
  double value = 0;
  const auto [end, wrong] = std::from_chars(text.data(), text.data() + text.size(), value);
  const std::string_view taken = text.substr(0, static_cast<std::size_t>(end - text.data()));
  if (wrong == std::errc::result_out_of_range) {
    const bool small = taken.find("e-") != taken.npos || taken.find("E-") != taken.npos;
    value = small ? 0 : std::numeric_limits<double>::infinity();
    if (digit == 1) value = -value;
  }
  text.remove_prefix(taken.size());
  return value;
}

template <std::size_t N>
std::optional<double> unit_of(const std::array<unit, N>& units, std::string_view name) {
  for (const unit& u : units) {
    if (u.name == name) return u.is;
  }
  return std::nullopt;
}

// 1m2.5s
std::optional<double> duration_of(std::string_view text) {
  const bool negative = text.starts_with('-');
  double seconds = 0;
  while (!text.empty()) {
    const auto number = take_number(text);
    if (!number) return std::nullopt;
    const std::size_t end = std::min(text.find_first_of("0123456789"), text.size());
    const auto is = unit_of(duration_units, text.substr(0, end));
    if (!is) return std::nullopt;
    seconds += (negative && *number > 0 ? -*number : *number) * *is;
    text.remove_prefix(end);
  }
  return seconds;
}

// 0.DIGITS * 10^exponent, without zeros at either end of the digits.
struct decimal {
  bool negative = false;
  std::string digits;  // empty: zero
  long long exponent = 0;
};

decimal decimal_of(std::string_view text) {
  decimal d;
  d.negative = text.starts_with('-');
  if (d.negative) text.remove_prefix(1);
  const std::size_t end = std::min(text.find_first_of("eE"), text.size());
  if (end < text.size()) {
    std::string_view power = text.substr(end + 1);
    if (power.starts_with('+')) power.remove_prefix(1);
    const auto [stop, wrong] =
        std::from_chars(power.data(), power.data() + power.size(), d.exponent);
    constexpr long long beyond_all = 1'000'000'000'000;
    if (wrong != std::errc()) d.exponent = power.starts_with('-') ? -beyond_all : beyond_all;
  }
  const std::size_t point = std::min(text.find('.'), end);
  d.digits = text.substr(0, point);
  if (point < end) d.digits += text.substr(point + 1, end - point - 1);
  const std::size_t zeros = std::min(d.digits.find_first_not_of('0'), d.digits.size());
  d.exponent += static_cast<long long>(point) - static_cast<long long>(zeros);
  d.digits.erase(0, zeros);
  d.digits.erase(d.digits.find_last_not_of('0') + 1);
  return d;
}

std::partial_ordering compare(const decimal& a, const decimal& b) {
  if (a.digits.empty() && b.digits.empty()) return std::partial_ordering::equivalent;
  if (a.digits.empty())
    return b.negative ? std::partial_ordering::greater : std::partial_ordering::less;
  if (b.digits.empty() || a.negative != b.negative) {
    return a.negative ? std::partial_ordering::less : std::partial_ordering::greater;
  }
  const auto size = std::pair(a.exponent, std::string_view(a.digits)) <=>
                    std::pair(b.exponent, std::string_view(b.digits));
  return a.negative ? 0 <=> size : size;
}

}  // namespace

std::partial_ordering operator<=>(const quantity& a, const quantity& b) {
  const auto counts = [](const quantity& q) {
    return q.kind == quantity_kind::number || q.kind == quantity_kind::size;
  };
  if (a.kind != b.kind && !(counts(a) && counts(b))) return std::partial_ordering::unordered;
  const auto order = a.amount <=> b.amount;
  if (order != 0 || a.digits == b.digits || a.digits.empty() || b.digits.empty()) return order;
  return compare(decimal_of(a.digits), decimal_of(b.digits));
}

std::optional<quantity> quantity_of(std::string_view text) {
  if (text.empty()) return std::nullopt;
  if (!is_digit(text[0]) && text[0] != '-') {
    const line_level level = level_of_word(text);
    if (level == line_level::none) return std::nullopt;
    return quantity{quantity_kind::level, static_cast<double>(level)};
  }
  std::string_view rest = text;
  const auto number = take_number(rest);
  if (!number) return std::nullopt;
  if (rest.empty()) return quantity{quantity_kind::number, *number, text};
  if (const auto is = unit_of(size_units, rest)) {
    return quantity{quantity_kind::size, *number * *is};
  }
  if (const auto seconds = duration_of(text)) return quantity{quantity_kind::duration, *seconds};
  return std::nullopt;
}

}  // namespace oklog
