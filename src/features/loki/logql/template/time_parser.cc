// Parses a time according to a Go time layout.
#include <span>

#include "features/loki/logql/template/time_layout.h"
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"

namespace oklog::logql::templates {
namespace {

class layout_reader {
 public:
  explicit layout_reader(std::string_view text) : rest_(text) {}

  bool read(std::string_view layout) {
    while (!layout.empty()) {
      const layout_token piece = take_layout_piece(layout);
      if (!skip_literal(piece.literal) || !read_field(piece)) return false;
      // A fraction may follow the seconds even if the layout has none.
      const bool seconds = piece.field == "05" || piece.field == "5";
      std::string_view ahead = layout;
      if (seconds && !take_layout_piece(ahead).is_fraction()) read_fraction(".9");
    }
    return rest_.empty();
  }

  std::optional<moment> finish(const zone_ptr& zone) {
    if (!settle_date()) return std::nullopt;
    if (afternoon_ == true && civil_.hour < 12) civil_.hour += 12;
    if (afternoon_ == false && civil_.hour == 12) civil_.hour = 0;
    if (!offset_) {
      // As in Go, a zone abbreviation without an offset does not shift the time.
      const std::string_view name = zone_name_.empty() && !zone ? "UTC" : zone_name_;
      return moment{unix_seconds_of(civil_, zone), ns_, zone, std::string(name)};
    }
    const std::int64_t seconds = unix_seconds_of(civil_, nullptr) - *offset_;
    if (*offset_ == 0 && zone_name_.empty()) return moment{seconds, ns_};
    return moment{seconds, ns_, std::make_shared<const time_zone>(static_cast<int>(*offset_ / 60)),
                  std::string(zone_name_)};
  }

 private:
  bool skip(std::string_view text) {
    if (!rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }

  // A run of spaces in the layout matches a run of any length in the text.
  bool skip_literal(std::string_view literal) {
    while (!literal.empty()) {
      if (literal.front() == ' ') {
        if (!rest_.empty() && rest_.front() != ' ') return false;
        literal = trim_left(literal, " ");
        rest_ = trim_left(rest_, " ");
      } else if (skip(literal.substr(0, 1))) {
        literal.remove_prefix(1);
      } else {
        return false;
      }
    }
    return true;
  }

  std::size_t digits_at(std::size_t from) const {
    return std::min(rest_.find_first_not_of("0123456789", from), rest_.size()) - from;
  }

  struct bounds {
    std::size_t fewest_digits;
    std::size_t most_digits;
    std::int64_t lowest;
    std::int64_t highest;
  };
  bool read_number(std::int64_t& out, bounds b) {
    const std::string_view head = rest_.substr(0, b.most_digits);
    const std::string_view digits = head.substr(0, head.find_first_not_of("0123456789"));
    rest_.remove_prefix(digits.size());
    out = parse_number<std::int64_t>(digits).value_or(0);
    return digits.size() >= b.fewest_digits && out >= b.lowest && out <= b.highest;
  }

  // Consumes one of `names` and returns its 1-based index, or returns 0 if none matches.
  std::int64_t read_name(std::span<const std::string_view> names, bool abbreviated) {
    for (std::size_t i = 0; i < names.size(); ++i) {
      const std::string_view name = abbreviated ? names[i].substr(0, 3) : names[i];
      if (fold_ascii(rest_.substr(0, name.size())) != fold_ascii(name)) continue;
      rest_.remove_prefix(name.size());
      return static_cast<std::int64_t>(i) + 1;
    }
    return 0;
  }

  // ".000" requires exactly that many digits, but ".999" accepts any number of digits, even none.
  bool read_fraction(std::string_view field) {
    const bool exact = field[1] == '0';
    const std::size_t found = rest_.starts_with('.') || rest_.starts_with(',') ? digits_at(1) : 0;
    const std::size_t size = exact ? field.size() - 1 : found;
    if (found == 0 || found < size) return !exact;
    std::string digits(rest_.substr(1, size));
    digits.resize(9, '0');
    ns_ = parse_number<std::int64_t>(digits).value_or(0);
    rest_.remove_prefix(size + 1);
    return true;
  }

  bool read_offset(std::string_view field) {
    offset_ = 0;
    if (field[0] == 'Z' && skip("Z")) return true;
    const bool negative = skip("-");
    if (!negative && !skip("+")) return false;
    const std::string_view colon = field.contains(':') ? ":" : "";
    std::int64_t hours = 0;
    std::int64_t minutes = 0;
    std::int64_t seconds = 0;
    if (!read_number(hours, {2, 2, 0, 24})) return false;
    if (field.size() > 3 && !(skip(colon) && read_number(minutes, {2, 2, 0, 60}))) return false;
    if (field.size() > 6 && !(skip(colon) && read_number(seconds, {2, 2, 0, 60}))) return false;
    offset_ = (negative ? -1 : 1) * (hours * 3600 + minutes * 60 + seconds);
    return true;
  }

  // Reads a zone name such as "CET", "CEST", "GMT+3" or "-03".
  bool read_zone_name() {
    std::size_t size =
        std::min(rest_.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ"), rest_.size());
    const std::string_view letters = rest_.substr(0, size);
    const bool has_sign =
        rest_.substr(size).starts_with('+') || rest_.substr(size).starts_with('-');
    if ((letters.empty() || letters == "GMT") && has_sign) {
      const std::size_t digits = digits_at(size + 1);
      if (parse_number<int>(rest_.substr(size + 1, digits)).value_or(24) > 23) return false;
      size += 1 + digits;
    } else if (size != 3 && !((size == 4 || size == 5) && letters.ends_with('T'))) {
      return false;
    }
    zone_name_ = rest_.substr(0, size);
    rest_.remove_prefix(size);
    if (zone_name_ == "UTC" || (zone_name_ == "GMT" && !offset_)) offset_ = 0;
    return true;
  }

  bool read_numeric_field(std::string_view field) {
    const std::size_t fewest = field[0] == '0' ? field.size() : 1;
    for (const char c : field) {
      if (c == '_') skip(" ");
    }
    if (field == "2006") return read_number(civil_.year, {4, 4, 0, 9999});
    if (field == "15") return read_number(civil_.hour, {1, 2, 0, 23});
    if (field.size() == 3) return read_number(civil_.year_day, {fewest, 3, 1, 366});
    switch (field.back()) {
      case '1':
        return read_number(month_, {fewest, 2, 1, 12});
      case '2':
        return read_number(day_, {fewest, 2, 1, 31});
      case '3':
        return read_number(civil_.hour, {fewest, 2, 0, 12});
      case '4':
        return read_number(civil_.minute, {fewest, 2, 0, 59});
      case '5':
        return read_number(civil_.second, {fewest, 2, 0, 59});
      default:
        break;
    }
    if (!read_number(civil_.year, {2, 2, 0, 99})) return false;
    civil_.year += civil_.year >= 69 ? 1900 : 2000;
    return true;
  }

  bool read_field(const layout_token& piece) {
    const std::string_view field = piece.field;
    if (field.empty()) return true;
    if (piece.is_fraction()) return read_fraction(field);
    if (piece.is_offset()) return read_offset(field);
    if (field == "MST") return read_zone_name();
    if (field.starts_with("Mon")) return read_name(weekday_names, field == "Mon") > 0;
    if (field.starts_with("Jan")) {
      month_ = read_name(month_names, field == "Jan");
      return month_ > 0;
    }
    if (field != "PM" && field != "pm") return read_numeric_field(field);
    afternoon_ = skip(field);
    return afternoon_ == true || skip(field == "PM" ? "AM" : "am");
  }

  // Returns false if the date does not exist or contradicts the day of the year.
  bool settle_date() {
    const bool by_year_day = civil_.year_day > 0;
    civil_.month = by_year_day ? 1 : std::max<std::int64_t>(month_, 1);
    civil_.day = by_year_day ? civil_.year_day : std::max<std::int64_t>(day_, 1);
    const civil_time real = civil_time_of({unix_seconds_of(civil_, nullptr)});
    return real.year == civil_.year && (month_ == 0 || month_ == real.month) &&
           (day_ == 0 || day_ == real.day);
  }

  std::string_view rest_;
  civil_time civil_;
  std::int64_t month_ = 0;  // 0 if not given.
  std::int64_t day_ = 0;
  std::int64_t ns_ = 0;
  std::optional<bool> afternoon_;
  std::optional<std::int64_t> offset_;
  std::string_view zone_name_;
};

}  // namespace

std::optional<moment> parse_time(std::string_view layout, std::string_view text,
                                 const zone_ptr& zone) {
  layout_reader reader(text);
  return reader.read(layout) ? reader.finish(zone) : std::nullopt;
}

}  // namespace oklog::logql::templates
