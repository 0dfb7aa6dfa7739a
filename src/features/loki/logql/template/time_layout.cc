#include "features/loki/logql/template/time_layout.h"

#include <cstdlib>

#include "oklog/base/text.h"

namespace oklog::logql::templates {
namespace {

// Returns the size of the field at the start of `layout`, or 0 if there is none.
std::size_t layout_field_size(std::string_view layout) {
  // If one field is a prefix of another, the longer field is listed first.
  static constexpr auto fields = std::to_array<std::string_view>(
      {"January", "Jan",       "Monday",  "Mon",       "MST",   "01",     "02",
       "03",      "04",        "05",      "06",        "002",   "15",     "1",
       "2006",    "2",         "_2",      "__2",       "3",     "4",      "5",
       "PM",      "pm",        "-070000", "-07:00:00", "-0700", "-07:00", "-07",
       "Z070000", "Z07:00:00", "Z0700",   "Z07:00",    "Z07"});
  if (layout.size() > 1 && (layout[0] == '.' || layout[0] == ',') &&
      (layout[1] == '0' || layout[1] == '9')) {
    const std::size_t size = std::min(layout.find_first_not_of(layout[1], 1), layout.size());
    return all_digits(layout.substr(size, 1)) ? 0 : size;
  }
  if (layout.starts_with("_2006")) return 0;
  for (const std::string_view field : fields) {
    if (field[0] != layout[0] || !layout.starts_with(field)) continue;
    const bool in_word = layout.size() > 3 && layout[3] >= 'a' && layout[3] <= 'z';
    return (field == "Jan" || field == "Mon") && in_word ? 0 : field.size();
  }
  return 0;
}

std::string padded_field(std::int64_t n, std::size_t width, char fill = '0') {
  std::string digits = std::to_string(std::abs(n));
  if (digits.size() < width) digits.insert(0, width - digits.size(), fill);
  return n < 0 ? "-" + digits : digits;
}

std::string fraction_field(std::int64_t ns, std::string_view field) {
  std::string digits = padded_field(ns, 9).substr(0, field.size() - 1);
  if (field[1] == '9') digits.resize(trim_right(digits, "0").size());
  return digits.empty() ? digits : field[0] + digits;
}

std::string offset_field(std::int64_t offset, std::string_view field) {
  if (field[0] == 'Z' && offset == 0) return "Z";
  const std::string colon = field.contains(':') ? ":" : "";
  const std::int64_t seconds = std::abs(offset);
  std::string out = (offset < 0 ? "-" : "+") + padded_field(seconds / 3600, 2);
  if (field.size() > 3) out += colon + padded_field(seconds / 60 % 60, 2);
  if (field.size() > 6) out += colon + padded_field(seconds % 60, 2);
  return out;
}

std::string calendar_field(const civil_time& c, std::string_view field) {
  const std::string_view month = month_names[static_cast<std::size_t>(c.month - 1)];
  const std::string_view weekday = weekday_names[static_cast<std::size_t>(c.weekday)];
  if (field == "January" || field == "Jan")
    return std::string(month.substr(0, field == "Jan" ? 3 : 9));
  if (field == "Monday" || field == "Mon")
    return std::string(weekday.substr(0, field == "Mon" ? 3 : 9));
  if (field == "PM") return c.hour < 12 ? "AM" : "PM";
  if (field == "pm") return c.hour < 12 ? "am" : "pm";
  if (field == "2006") return padded_field(c.year, 4);
  if (field == "15") return padded_field(c.hour, 2);
  // The remaining fields are identified by their last digit: 1 is the month, 2 the day, and so on.
  const std::array<std::int64_t, 6> numbers{c.month,
                                            field.size() == 3 ? c.year_day : c.day,
                                            (c.hour + 11) % 12 + 1,
                                            c.minute,
                                            c.second,
                                            std::abs(c.year) % 100};
  return padded_field(numbers[static_cast<std::size_t>(field.back() - '1')], field.size(),
                      field[0] == '_' ? ' ' : '0');
}

}  // namespace

layout_token take_layout_piece(std::string_view& layout) {
  std::size_t at = 0;
  std::size_t size = 0;
  for (; at < layout.size(); ++at) {
    size = layout_field_size(layout.substr(at));
    if (size > 0) break;
  }
  const layout_token piece{layout.substr(0, at), layout.substr(at, size)};
  layout.remove_prefix(at + size);
  return piece;
}

std::string format_time(const moment& t, std::string_view layout) {
  const civil_time c = civil_time_of(t);
  std::string out;
  while (!layout.empty()) {
    const layout_token piece = take_layout_piece(layout);
    out += piece.literal;
    if (piece.is_fraction()) {
      out += fraction_field(t.ns, piece.field);
    } else if (piece.is_offset()) {
      out += offset_field(t.offset(), piece.field);
    } else if (piece.field == "MST") {
      out += t.zone_name.empty() ? offset_field(t.offset(), "-0700") : t.zone_name;
    } else if (!piece.field.empty()) {
      out += calendar_field(c, piece.field);
    }
  }
  return out;
}

}  // namespace oklog::logql::templates
