#include "oklog/http/retry_after.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/http/date.h"

namespace oklog::http {
namespace {

constexpr std::chrono::seconds longest = std::chrono::hours(24);

}  // namespace

std::optional<duration> retry_after(unsigned status, const header_list& headers, wall_time now) {
  if (status != 429 && status != 503) return std::nullopt;
  const std::string_view said = find(headers, "Retry-After").value_or("");
  if (said.empty()) return std::nullopt;
  if (all_digits(said)) {
    const auto seconds = parse_number<std::uint32_t>(said);
    return seconds ? std::min<duration>(std::chrono::seconds(*seconds), longest) : longest;
  }
  const auto date = parse_date(said);
  if (!date) return std::nullopt;
  const auto left = *date - std::chrono::floor<std::chrono::seconds>(now);
  return std::clamp<std::chrono::seconds>(left, std::chrono::seconds(0), longest);
}

}  // namespace oklog::http
