#include "oklog/http/date.h"

#include <array>
#include <ctime>
#include <iomanip>
#include <locale>
#include <sstream>

namespace oklog::http {

std::optional<std::chrono::sys_seconds> parse_date(std::string_view text) {
  constexpr std::array<const char*, 3> forms{"%a, %d %b %Y %H:%M:%S GMT",
                                             "%A, %d-%b-%y %H:%M:%S GMT", "%a %b %d %H:%M:%S %Y"};
  for (const char* form : forms) {
    std::istringstream in{std::string(text)};
    in.imbue(std::locale::classic());
    std::tm t{};
    in >> std::get_time(&t, form);
    if (in.fail()) continue;
    const std::chrono::year_month_day date(std::chrono::year(t.tm_year + 1900),
                                           std::chrono::month(static_cast<unsigned>(t.tm_mon) + 1),
                                           std::chrono::day(static_cast<unsigned>(t.tm_mday)));
    if (!date.ok()) continue;
    return std::chrono::sys_days(date) + std::chrono::hours(t.tm_hour) +
           std::chrono::minutes(t.tm_min) + std::chrono::seconds(t.tm_sec);
  }
  return std::nullopt;
}

}  // namespace oklog::http
