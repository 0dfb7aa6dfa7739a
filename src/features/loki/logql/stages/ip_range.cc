#include "features/loki/logql/stages/ip_range.h"

#include <arpa/inet.h>

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog::logql {
namespace {

constexpr std::string_view ipv4_bytes = "0123456789.";
constexpr std::string_view ipv6_bytes = "0123456789abcdefABCDEF:.";
constexpr std::string_view ipv6_digits = ipv6_bytes.substr(0, ipv6_bytes.find(':'));

// Returns the prefix of `text` that looks like an IP address, or an empty string.
std::string_view address_candidate(std::string_view text) {
  const auto run_of = [text](std::string_view bytes) {
    return text.substr(0, text.find_first_not_of(bytes));
  };
  if (is_digit(text.front()) && text.substr(1, 3).find('.') != text.npos) return run_of(ipv4_bytes);
  const std::size_t colon = text.substr(0, 5).find(':');
  if (colon == text.npos) return {};
  const bool group = colon > 0 && text.substr(0, 5).find_first_not_of(ipv6_digits) == colon;
  const bool gap =
      text.starts_with("::") && text.size() > 2 && ipv6_digits.find(text[2]) != text.npos;
  return group || gap ? run_of(ipv6_bytes) : std::string_view();
}

}  // namespace

std::optional<ip_range::address> ip_range::parse_address(std::string_view text) {
  std::array<char, INET6_ADDRSTRLEN> terminated{};
  if (text.size() >= terminated.size() || text.contains('\0')) return std::nullopt;
  std::ranges::copy(text, terminated.begin());
  const bool v6 = text.contains(':');
  address a{v6 ? std::size_t{16} : std::size_t{4}};
  if (inet_pton(v6 ? AF_INET6 : AF_INET, terminated.data(), a.bytes.data()) != 1)
    return std::nullopt;
  return a;
}

void ip_range::widen(std::size_t prefix_bits) {
  for (std::size_t bit = prefix_bits; bit < first_.size * 8; ++bit) {
    const auto mask = static_cast<std::uint8_t>(0x80U >> bit % 8);
    first_.bytes[bit / 8] &= static_cast<std::uint8_t>(~mask);
    last_.bytes[bit / 8] |= mask;
  }
}

result<ip_range> ip_range::parse(std::string_view text) {
  const error invalid = fail(errc::invalid, "ip: invalid pattern: \"" + excerpt(text) + "\"");
  const std::size_t mark = text.find_first_of("-/");
  const std::optional<address> first = parse_address(text.substr(0, mark));
  if (!first) return invalid;
  ip_range range;
  range.first_ = range.last_ = *first;
  if (mark == text.npos) return range;
  if (text[mark] == '/') {
    const auto bits = parse_number<std::size_t>(text.substr(mark + 1));
    if (!bits || *bits > first->size * 8) return invalid;
    range.widen(*bits);
    return range;
  }
  const std::optional<address> last = parse_address(text.substr(mark + 1));
  if (!last || last->size != first->size || *last < *first) return invalid;
  range.last_ = *last;
  return range;
}

bool ip_range::appears_in(std::string_view text) const {
  while (!text.empty()) {
    const std::string_view candidate = address_candidate(text);
    if (!candidate.empty()) {
      const std::optional<address> a = parse_address(candidate);
      if (a && first_ <= *a && *a <= last_) return true;
    }
    text.remove_prefix(std::min(candidate.size() + 1, text.size()));
  }
  return false;
}

}  // namespace oklog::logql
