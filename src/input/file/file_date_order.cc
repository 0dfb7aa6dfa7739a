#include "input/file/file_date_order.h"

#include <algorithm>
#include <optional>
#include <string>

#include "input/file/file_zeros.h"
#include "oklog/base/text.h"
#include "oklog/intake/event_time.h"

namespace oklog::input {
namespace {

// Reads each date in both orders.
class date_order_evidence {
 public:
  using order = date_text::order;

  date_order_evidence(std::uint64_t written, const env::zone_ptr& zone)
      : written_(written), unsaid_(written, zone), day_(written, zone), month_(written, zone) {
    day_.set_slashes(order::day_first);
    month_.set_slashes(order::month_first);
  }

  void add(std::string_view lines) {
    while (!lines.empty() && unsaid_.slashes() == order::unsaid) {
      const std::string_view line = take_until(lines, '\n');
      unsaid_.reset_unclear();
      if (unsaid_.own_date(line)) by_last_line_ = order::unsaid;
      if (!unsaid_.unclear() || by_future_ != order::unsaid) continue;
      const fit day = fit_of(day_, line);
      const fit month = fit_of(month_, line);
      const order better = day > month ? order::day_first : order::month_first;
      by_last_line_ = day == month ? order::unsaid : better;
      if (day == fit::later || month == fit::later) by_future_ = by_last_line_;
    }
  }

  // A number above 12 counts for more than the modification time, which may have been changed.
  order proven() const {
    return unsaid_.slashes() != order::unsaid ? unsaid_.slashes() : by_future_;
  }
  // Returns the order in which the last date is close to the modification time. An earlier line
  // may be close to it by chance.
  order by_last_line() const { return by_last_line_; }

 private:
  // Describes when a line would have been written, relative to the modification time.
  enum class fit : std::uint8_t { later, earlier, same_hour };

  fit fit_of(intake::event_time& dates, std::string_view line) const {
    constexpr std::uint64_t hour_ms = 3'600'000;
    const std::optional<std::uint64_t> accepted = dates.own_date(line);
    if (!accepted) return fit::later;
    const std::uint64_t ms = std::max(*accepted, dates.future_date());
    return ms + hour_ms >= written_ && ms <= written_ + hour_ms ? fit::same_hour : fit::earlier;
  }

  std::uint64_t written_;
  intake::event_time unsaid_;
  intake::event_time day_;
  intake::event_time month_;
  order by_future_ = order::unsaid;
  order by_last_line_ = order::unsaid;
};

}  // namespace

result<date_order_search> find_date_order(file_text& text, file_format format, std::uint64_t offset,
                                          std::uint64_t written, const env::zone_ptr& zone) {
  constexpr std::size_t part_bytes = std::size_t{1024} * 1024;
  constexpr std::uint64_t searched_bytes_max = 1024 * part_bytes;
  const bool wide = format == file_format::utf16_little || format == file_format::utf16_big;
  date_order_evidence evidence(written, zone);
  date_order_search out{.end = offset};
  std::string buffer;
  std::string decoded;
  for (bool more = true; more && out.end - offset < searched_bytes_max;) {
    TRY_LET(const std::string_view part, text.load(out.end, part_bytes, buffer));
    if (wide) decoded = decode_utf16(part.substr(0, part.size() / 2 * 2), format);
    std::string_view lines = wide ? std::string_view(decoded) : part;
    evidence.add(lines);
    out.order = evidence.proven();
    more = out.order == date_text::order::unsaid && part.size() == part_bytes &&
           !part.ends_with(nul_run);
    if (!more && out.order == date_text::order::unsaid) out.order = evidence.by_last_line();
    const std::size_t complete = lines.rfind('\n') + 1;
    if (complete > 0 || !more) lines = lines.substr(0, complete);
    out.end += wide ? utf16_bytes(lines) : lines.size();
  }
  return out;
}

}  // namespace oklog::input
