#include "oklog/base/date_text.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"

namespace oklog {
namespace {

constexpr std::int64_t ms_ns = 1'000'000;
constexpr std::int64_t second_ns = 1000 * ms_ns;
constexpr std::int64_t minute_ns = 60 * second_ns;
constexpr std::int64_t hour_ns = 60 * minute_ns;
constexpr std::int64_t day_ns = 24 * hour_ns;

constexpr bool date_capital(char c) {
  return c >= 'A' && c <= 'Z';
}
// A cursor over the text. Each parsing method consumes a full match or leaves the cursor unchanged.
class date_scan {
 public:
  // If `whole` is true, the text must contain only a date, and more formats are accepted.
  explicit date_scan(std::string_view text, bool whole = false)
      : at_(text.data()), end_(at_ + text.size()), whole_(whole) {}

  bool whole() const { return whole_; }
  bool at_end() const { return at_ == end_; }
  std::string_view rest() const { return {at_, static_cast<std::size_t>(end_ - at_)}; }
  // Returns '\0' for positions past the end.
  char peek(std::ptrdiff_t ahead = 0) const { return end_ - at_ > ahead ? at_[ahead] : '\0'; }
  void skip(std::size_t n) { at_ += n; }  // REQUIRES: at least n characters remain.
  bool take(char c) {
    if (peek() != c || at_ == end_) return false;
    ++at_;
    return true;
  }
  bool take_one_of(std::string_view set) {
    if (at_ == end_ || set.find(*at_) == std::string_view::npos) return false;
    ++at_;
    return true;
  }
  bool take_text(std::string_view text) {
    if (!rest().starts_with(text)) return false;
    at_ += text.size();
    return true;
  }
  // Returns the next letters (in any alphabet), up to the length of the longest month or zone name.
  std::string_view word() const {
    constexpr std::size_t word_bytes_max = 12;
    const std::string_view text = rest().substr(0, word_bytes_max);
    std::size_t size = 0;
    while (size < text.size() && (is_letter(text[size]) || text[size] < 0)) ++size;
    return text.substr(0, size);
  }
  // Parses exactly `count` digits, even if more digits follow.
  template <int count>
  bool number(int& n) {
    if (end_ - at_ < count) return false;
    int value = 0;
    for (int i = 0; i < count; ++i) {
      const int digit = at_[i] - '0';
      if (digit < 0 || digit > 9) return false;
      value = value * 10 + digit;
    }
    at_ += count;
    n = value;
    return true;
  }
  bool one_or_two_digits(int& n) { return number<2>(n) || number<1>(n); }

 private:
  const char* at_;
  const char* end_;
  bool whole_;
};

// Returns true if any of the space-separated `names` starts with `beginning`.
bool begins_one_of(std::string_view names, std::string_view beginning) {
  for (std::size_t at = names.find(beginning); at != names.npos;
       at = names.find(beginning, at + 1)) {
    if (at == 0 || names[at - 1] == ' ') return true;
  }
  return false;
}

struct zone_abbreviation {
  std::string_view name;
  int minutes;
};
// These abbreviations are unambiguous in the time zone database or are defined by RFC 5322. CST and
// IST are omitted because they are ambiguous.
constexpr std::array<zone_abbreviation, 37> zone_names{
    {{"UTC", 0},    {"GMT", 0},    {"WET", 0},    {"WEST", 60},   {"BST", 60},   {"CET", 60},
     {"CEST", 120}, {"MET", 60},   {"MEST", 120}, {"EET", 120},   {"EEST", 180}, {"MSK", 180},
     {"SAST", 120}, {"PKT", 300},  {"HKT", 480},  {"AWST", 480},  {"JST", 540},  {"KST", 540},
     {"ACST", 570}, {"ACDT", 630}, {"AEST", 600}, {"AEDT", 660},  {"NZST", 720}, {"NZDT", 780},
     {"AST", -240}, {"ADT", -180}, {"EST", -300}, {"EDT", -240},  {"CDT", -300}, {"MST", -420},
     {"MDT", -360}, {"PST", -480}, {"PDT", -420}, {"AKST", -540}, {"HST", -600}, {"AKDT", -480},
     {"NST", -210}}};

std::optional<int> zone_named(std::string_view word) {
  if (word.size() < 3 || word.size() > 4) return std::nullopt;
  for (const zone_abbreviation& z : zone_names) {
    if (z.name[0] == word[0] && z.name == word) return z.minutes;
  }
  return std::nullopt;
}

std::string upper(std::string_view word) {
  std::string out(word);
  for (char& c : out) c = is_letter(c) ? static_cast<char>(c & ~0x20) : c;
  return out;
}

// Parses fractional seconds such as ".123456" or ",123". Digits after a colon, as in ":27", are
// unpadded milliseconds.
void take_fraction(date_scan& c, date_text& date) {
  const char mark = c.peek();
  if ((mark != '.' && mark != ',' && mark != ':') || !is_digit(c.peek(1))) return;
  c.skip(1);
  date.finest = date_text::part::fraction;
  if (mark == ':') {
    std::int64_t n = 0;
    for (int i = 0; i < 3 && is_digit(c.peek()); ++i, c.skip(1)) n = n * 10 + (c.peek() - '0');
    date.ns += n * ms_ns;
    return;
  }
  for (std::int64_t scale = second_ns / 10; is_digit(c.peek()); c.skip(1), scale /= 10) {
    date.ns += (c.peek() - '0') * scale;
  }
}

struct half_of_day {
  std::size_t size = 0;  // This is 0 if the text does not begin with a form of AM or PM.
  bool is_afternoon = false;
};

// Parses "pm", "P.M.", "p. m." and the translations that Java writes, with or without a space.
half_of_day localized_half_of_day(std::string_view text) {
  // Each word for the morning is followed by the word for the afternoon.
  static constexpr auto words =
      std::to_array<std::string_view>({"FM", "EM", "VORM.", "NACHM.", "DOP.", "ODP.", "AP.", "IP.",
                                       "ÖÖ", "ÖS", "午前", "午後", "오전", "오후", "上午", "下午"});
  date_scan c(text);
  const auto take_space = [&c] {
    return c.take(' ') || c.take_text("\xC2\xA0") || c.take_text("\xE2\x80\xAF");
  };
  take_space();
  if (!is_letter(c.peek()) && (c.peek() & 0x80) == 0) return {};
  if (c.peek() == 'Z' || c.peek() == 'U') return {};  // These begin the most common time zones.
  bool is_afternoon = fold_ascii(c.peek()) == 'p';
  const auto* const word = std::ranges::find_if(
      words, [&c](std::string_view one) { return one[0] == c.peek() && c.take_text(one); });
  if (word != words.end()) {
    is_afternoon = (word - words.begin()) % 2 == 1;
  } else {
    if (!c.take_one_of("AaPp")) return {};
    const bool is_dotted = c.take('.');
    if (is_dotted) take_space();
    if (!c.take_one_of("Mm")) return {};
    if (is_dotted) c.take('.');
  }
  const std::size_t size = text.size() - c.rest().size();
  return c.at_end() || c.take_one_of(" \t\r\n,:;|])\"") ? half_of_day{size, is_afternoon}
                                                        : half_of_day{};
}

// In a syslog header, which has no year, a word such as "pm" before "sshd[7]:" names the host.
bool precedes_syslog_tag(std::string_view text) {
  take_until(text, ' ');
  const std::string_view tag = take_until(text, ' ');
  return tag.ends_with(':') && !date_capital(tag.front());
}

// Parses "AM" or "PM" after a space or the narrow space that newer Java versions write. A
// standalone date may also use "2:30pm". Returns false if the hour is not between 1 and 12. Other
// forms could be words of the message, so they are ignored after such an hour.
bool take_half_of_day(date_scan& c, date_text& date, int& hour, bool& said) {
  date_scan ahead = c;
  const bool is_spaced = ahead.take(' ') || ahead.take_text("\xE2\x80\xAF") || c.whole();
  const auto folded = [&](std::ptrdiff_t at) {
    const char letter = ahead.peek(at);
    return c.whole() && is_letter(letter) ? static_cast<char>(letter & ~0x20) : letter;
  };
  half_of_day half{c.rest().size() - ahead.rest().size() + 2, folded(0) == 'P'};
  const bool is_english = is_spaced && (folded(0) == 'A' || folded(0) == 'P') && folded(1) == 'M' &&
                          !is_letter(ahead.peek(2));
  if (hour < 1 || hour > 12) return !is_english;
  if (!is_english) {
    half = localized_half_of_day(c.rest());
    if (half.size == 0) return true;
    if (date.year == 0 && precedes_syslog_tag(c.rest().substr(half.size))) return true;
    date.is_localized = true;
  }
  hour = hour % 12 + (half.is_afternoon ? 12 : 0);
  c.skip(half.size);
  said = true;
  return true;
}

// "+0100", "+01:00", "+01"; after "GMT" also "+1".
bool take_offset(date_scan& c, int& zone, bool behind_name) {
  const int sign = c.peek() == '-' ? -1 : 1;
  if (!c.take('+') && !c.take('-')) return false;
  int hours = 0;
  int minutes = 0;
  if (!c.number<2>(hours) && !(behind_name && c.number<1>(hours))) return false;
  date_scan behind_colon = c;
  if (behind_colon.take(':') && behind_colon.number<2>(minutes)) {
    c = behind_colon;
  } else {
    c.number<2>(minutes);
  }
  if (hours > 14 || minutes > 59 || is_digit(c.peek()) || is_letter(c.peek())) return false;
  zone = sign * (hours * 60 + minutes);
  return true;
}

// Skips suffixes that some programs write after the zone, such as " CET", "[Europe/Berlin]", "
// (Central European Time)" and Go's " m=+0.01".
void pass_zone_remarks(date_scan& c) {
  date_scan ahead = c;
  ahead.take(' ');
  const std::string_view rest = ahead.rest();
  const bool enclosed = (rest.starts_with('(') && rest.ends_with(')')) ||
                        (rest.starts_with('[') && rest.ends_with(']'));
  if (enclosed) {
    ahead.skip(rest.size());
    c = ahead;
    return;
  }
  const std::size_t name = ahead.word().size();
  const bool named = name >= 3 && name <= 5 && date_capital(ahead.peek()) &&
                     (rest.size() == name || rest[name] == ' ');
  if (named) {
    ahead.skip(name);
    c = ahead;
  }
  if (c.rest().starts_with(" m=")) c.skip(c.rest().size());
}

// Parses a time zone such as "Z", "+0100", "UTC", "CET" or "GMT+0100", optionally after a space.
void take_zone(date_scan& c, date_text& date) {
  date_scan ahead = c;
  const bool spaced = ahead.take(' ');
  int zone = 0;
  if (!spaced && ahead.take_one_of("Zz")) {
    if (is_letter(ahead.peek())) return;
  } else if (ahead.peek() == '+' || ahead.peek() == '-') {
    if (!take_offset(ahead, zone, false)) return;
  } else if (is_letter(ahead.peek())) {
    const std::string_view word = ahead.word();
    const auto known = zone_named(c.whole() ? upper(word) : std::string(word));
    if (!known && (!c.whole() || word.size() < 2 || word.size() > 5)) return;
    ahead.skip(word.size());
    if (is_digit(ahead.peek())) return;
    date.zone_name = word;
    if (!known) {
      c = ahead;
      return;
    }
    zone = *known;
    date_scan behind = ahead;
    if (zone == 0 && take_offset(behind, zone, true)) ahead = behind;
  } else {
    return;
  }
  date.zone = zone;
  c = ahead;
  if (c.whole()) pass_zone_remarks(c);
}

// Parses a time such as "06:45:07.123 +0100", "6:45:07 AM", "06:45" or "6:5:7". A standalone date
// may also use "9am", or just the hour after a "T".
bool take_clock(date_scan& c, date_text& date, bool hour_alone = false) {
  using part = date_text::part;
  int hour = 0;
  int minute = 0;
  int second = 0;
  const auto take_part = [&c](int& n) {
    return c.whole() ? c.number<2>(n) : c.one_or_two_digits(n);
  };
  if (!c.one_or_two_digits(hour)) return false;
  date.finest = part::hour;
  if (c.take(':')) {
    if (!take_part(minute)) return false;
    date.finest = part::minute;
    if (c.peek() == ':' && is_digit(c.peek(1))) {
      c.skip(1);
      if (!take_part(second)) return false;
      date.finest = part::second;
    }
  } else if (!c.whole()) {
    return false;
  }
  if (is_digit(c.peek())) return false;
  if (date.finest == part::second) take_fraction(c, date);
  bool halved = false;
  if (!take_half_of_day(c, date, hour, halved)) return false;
  if (date.finest == part::hour && !halved && !hour_alone) return false;
  if (date.finest == part::hour && halved) date.finest = part::minute;
  take_zone(c, date);
  if (hour > 23 || minute > 59 || second > 60) return false;
  date.ns += hour * hour_ns + minute * minute_ns + second * second_ns;
  return true;
}

// Parses "064507" or any format that take_clock() accepts.
bool take_dense_clock(date_scan& c, date_text& date) {
  if (c.peek(1) == ':' || c.peek(2) == ':') return take_clock(c, date);
  int hour = 0;
  int minute = 0;
  int second = 0;
  if (!c.number<2>(hour) || !c.number<2>(minute) || !c.number<2>(second)) return false;
  if (is_digit(c.peek()) || (is_letter(c.peek()) && c.peek() != 'Z')) return false;
  take_fraction(c, date);
  take_zone(c, date);
  if (hour > 23 || minute > 59 || second > 60) return false;
  date.ns += hour * hour_ns + minute * minute_ns + second * second_ns;
  return true;
}

bool ends_as_day(const date_scan& c, date_text& date) {
  if (!c.whole() || !c.at_end()) return false;
  date.finest = date_text::part::day;
  return true;
}

// "21.12.2026 - 14:03", "December 21, 2026 at 2:03 PM".
void pass_joining_word(date_scan& c) {
  if (is_digit(c.peek())) return;
  for (const std::string_view word : {"- ", "-- ", "at ", "um "}) {
    if (c.take_text(word)) return;
  }
}

// Parses the separator that follows the day, and then the time.
bool take_time_of_day(date_scan& c, date_text& date, std::string_view gaps) {
  if (ends_as_day(c, date)) return true;
  const bool by_letter = c.peek() == 'T' || c.peek() == 't';
  if (!c.take_one_of(gaps)) return false;
  c.take(' ');
  pass_joining_word(c);
  return take_clock(c, date, by_letter);
}

// Java abbreviates the months in this way in Austrian German, Czech, Finnish, Polish, Russian and
// Turkish. Names that month_named() knows are left out.
std::optional<int> localized_month(std::string_view word) {
  static constexpr std::array<std::string_view, 12> names{
      " Jän led tammi tammik sty янв Oca ",  " úno helmi helmik lut фев февр Şub ",
      " bře maalis maalisk мар март ",       " dub huhti huhtik kwi апр Nis ",
      " kvě touko toukok май мая ",          " čvn kesä kesäk cze июн июнь Haz ",
      " čvc heinä heinäk lip июл июль Tem ", " srp elo elok sie авг Ağu ",
      " zář syys syysk wrz сен сент Eyl ",   " říj loka lokak paź окт Eki ",
      " lis marras marrask ноя нояб Kas ",   " pro joulu jouluk gru дек Ara "};
  const std::string spaced = " " + std::string(word) + " ";
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (names[i].find(spaced) != std::string_view::npos) return static_cast<int>(i) + 1;
  }
  return std::nullopt;
}

bool take_month(date_scan& c, date_text& date) {
  int& month = date.month;
  if (date_scan ahead = c; ahead.one_or_two_digits(month)) {
    if (!ahead.take_text("月") && !ahead.take_text("월")) return false;
    c = ahead;
    date.is_localized = true;
    return true;
  }
  const std::string_view word = c.word();
  if (word.size() < 3) return false;
  // Try the common English abbreviations first.
  for (std::size_t i = 0; word.size() == 3 && i < month_abbreviations.size(); ++i) {
    if (month_abbreviations[i] != word) continue;
    c.skip(3);
    month = static_cast<int>(i) + 1;
    return true;
  }
  // A month is always followed by a day or year. This check avoids the slow lookup for most words.
  std::size_t behind = word.size();
  while (behind < word.size() + 3 && !is_digit(c.peek(static_cast<std::ptrdiff_t>(behind)))) {
    ++behind;
  }
  if (behind == word.size() + 3) return false;
  std::optional<int> found = month_named(word);
  if (!found) {
    found = localized_month(word);
    if (!found) return false;
    date.is_localized = true;
  }
  c.skip(word.size());
  month = *found;
  return true;
}

// Parses a year after the time, as in " 2026 UTC". An ambiguous zone name may precede the year.
void take_year_behind(date_scan& c, date_text& date) {
  date_scan ahead = c;
  if (!ahead.take(' ')) return;
  const std::string_view word = ahead.word();
  if (word == "CST" || word == "IST") {
    ahead.skip(word.size());
    if (!ahead.take(' ')) return;
  }
  int year = 0;
  const bool whole = ahead.number<4>(year) && !is_digit(ahead.peek()) && !is_letter(ahead.peek());
  if (!whole || year < 1970 || year >= 2262) return;
  date.year = year;
  c = ahead;
  if (!date.zone) take_zone(c, date);
}

// Db2 writes "-06.45.07.123456", and Unreal Engine writes "-06.45.07:123".
bool take_dotted_clock(date_scan& c, date_text& date) {
  int hour = 0;
  int minute = 0;
  int second = 0;
  if (!c.take('-') || !c.number<2>(hour) || !c.take('.') || !c.number<2>(minute)) return false;
  if (!c.take('.') || !c.number<2>(second) || hour > 23 || minute > 59 || second > 60) return false;
  take_fraction(c, date);
  date.ns += hour * hour_ns + minute * minute_ns + second * second_ns;
  // Db2 gives its offset in minutes, as in "+060".
  date_scan ahead = c;
  const int sign = c.peek() == '-' ? -1 : 1;
  if (int minutes = 0; ahead.take_one_of("+-") && ahead.number<3>(minutes)) {
    date.zone = sign * minutes;
    c = ahead;
  }
  return true;
}

bool read_year_first(date_scan& c, date_text& date) {
  const auto take_part = [&c](int& n) {
    return c.whole() ? c.one_or_two_digits(n) : c.number<2>(n);
  };
  if (!c.number<4>(date.year)) return false;
  const char mark = c.peek();
  if (mark != '-' && mark != '/' && mark != '.') return false;
  c.skip(1);
  // Boost.Log writes "2026-Dec-21".
  if (!take_part(date.month) && !take_month(c, date)) return false;
  if (!c.take(mark) || !take_part(date.day)) return false;
  if (c.peek(3) == '.' && c.peek() == '-') return take_dotted_clock(c, date);
  return take_time_of_day(c, date, "T t_-:\t,|");
}

bool read_dense(date_scan& c, date_text& date) {
  if (!c.number<4>(date.year) || !c.number<2>(date.month) || !c.number<2>(date.day)) return false;
  if (ends_as_day(c, date)) return true;
  c.take_one_of("T _-:");
  return take_dense_clock(c, date);
}

bool read_short_year(date_scan& c, date_text& date) {
  if (!c.number<2>(date.year) || !c.take('/')) return false;
  if (!c.number<2>(date.month) || !c.take('/') || !c.number<2>(date.day)) return false;
  date.year += 2000;
  return c.take(' ') && c.peek(2) == ':' && take_clock(c, date);
}

bool read_month_first(date_scan& c, date_text& date) {
  const std::string_view gaps = c.whole() ? " -/" : " ";
  if (c.number<4>(date.year) && !c.take(' ')) return false;
  if (!take_month(c, date)) return false;
  c.take('.');
  if (!c.take_one_of(gaps)) return false;
  c.take(' ');
  if (!c.one_or_two_digits(date.day)) return false;
  c.take(',');
  if (ends_as_day(c, date)) return true;
  if (!c.take_one_of(gaps)) return false;
  date_scan behind_year = c;
  if (date.year == 0 && behind_year.number<4>(date.year)) {
    behind_year.take(',');
    c = behind_year;
    if (ends_as_day(c, date)) return true;
    if (!c.take(' ')) return false;
    pass_joining_word(c);
  }
  if (!take_clock(c, date)) return false;
  if (date.year == 0) take_year_behind(c, date);
  return true;
}

bool read_day_first(date_scan& c, date_text& date) {
  if (!c.one_or_two_digits(date.day)) return false;
  char mark = c.peek();
  if (mark != '/' && mark != '-' && mark != ' ' && mark != '.') return false;
  c.skip(1);
  if (mark == '.') {
    c.take(' ');
    mark = ' ';
  }
  if (!take_month(c, date)) return false;
  if (mark == ' ') c.take('.');
  if (c.peek(1) == '-' && c.take('.')) date.is_localized = true;  // Tomcat's "04-janv.-2027".
  date_scan behind_year = c;
  if (behind_year.take(mark)) {
    if (behind_year.number<4>(date.year)) {
      c = behind_year;
    } else if (mark != ' ' && behind_year.number<2>(date.year) && behind_year.peek() == ' ') {
      date.year += 2000;
      c = behind_year;
    } else {
      date.year = 0;
    }
  }
  c.take(',');
  if (ends_as_day(c, date)) return true;
  if (!c.take(':') && !c.take(' ')) return false;
  c.take(':');
  if (!take_clock(c, date)) return false;
  if (date.year == 0) take_year_behind(c, date);
  return true;
}

bool read_numbers(date_scan& c, date_text& date) {
  using order = date_text::order;
  int first = 0;
  int second = 0;
  if (!c.one_or_two_digits(first)) return false;
  const char mark = c.peek();
  if (mark != '.' && mark != '/' && mark != '-') return false;
  c.skip(1);
  const bool spaced = mark == '.' && c.take(' ');  // "21. 12. 2026"
  if (!c.one_or_two_digits(second) || !c.take(mark)) return false;
  if (spaced && !c.take(' ')) return false;
  if (!c.number<4>(date.year)) {
    const bool pointed = mark == '.' && c.number<2>(date.year) && !c.at_end();
    if (!pointed || is_digit(c.peek())) return false;
    date.year += 2000;
  }
  date.day = first;
  date.month = second;
  if (mark != '.' && first != second) {
    date.slashes =
        first > 12 ? order::day_first : (second > 12 ? order::month_first : order::unclear);
    if (second > 12) std::swap(date.day, date.month);
  }
  return take_time_of_day(c, date, "T t,-");
}

bool read_glog(date_scan& c, date_text& date) {
  if (!c.take_one_of("IWEFD")) return false;
  if (is_digit(c.peek(6)) && is_digit(c.peek(4))) {
    if (!c.number<4>(date.year)) return false;
  } else if (is_digit(c.peek(4))) {  // CockroachDB writes a two-digit year.
    if (!c.number<2>(date.year)) return false;
    date.year += 2000;
  }
  if (!c.number<2>(date.month) || !c.number<2>(date.day) || !c.take(' ')) return false;
  return c.peek(2) == ':' && take_clock(c, date);
}

bool read_month_day(date_scan& c, date_text& date) {
  if (!c.number<2>(date.month)) return false;
  const bool snort = c.peek() == '/';  // Snort writes "12/21-06:45:07", and Geth "12-21|06:45:07".
  if (!c.take_one_of("-./")) return false;
  return c.number<2>(date.day) && c.take_one_of(snort ? "-" : " |") && c.peek(2) == ':' &&
         c.peek(5) == ':' && take_clock(c, date);
}

bool read_six_digits(date_scan& c, date_text& date) {
  if (!c.number<2>(date.year) || !c.number<2>(date.month) || !c.number<2>(date.day)) return false;
  date.year += 2000;
  if (!c.take(' ')) return false;
  return c.take(' ') ? take_clock(c, date) : take_dense_clock(c, date);
}

bool read_number(date_scan& c, date_text& date) {
  std::string_view text = c.rest();
  std::size_t size = 0;
  while (size < text.size() && is_digit(text[size])) ++size;
  if (size == 10 && c.peek(10) == '.' && is_digit(c.peek(11))) {
    ++size;
    while (size < text.size() && is_digit(text[size])) ++size;
  }
  const auto found = read_unix_time(text.substr(0, size));
  if (!found) return false;
  c.skip(size);
  date = *found;
  return !is_letter(c.peek()) && c.peek() != '_' && c.peek() != '-';
}

bool possible(const date_text& date) {
  return date.month >= 1 && date.month <= 12 && date.day >= 1 && date.day <= 31 &&
         (date.year == 0 || (date.year >= 1970 && date.year < 2262));
}

using date_reader = bool (*)(date_scan&, date_text&);
constexpr std::array<date_reader, static_cast<std::size_t>(date_format::count)> date_readers{
    read_year_first, read_dense, read_short_year, read_month_first, read_day_first,
    read_numbers,    read_glog,  read_month_day,  read_six_digits,  read_number};

std::string_view without_brackets(std::string_view text) {
  text = trim(text, " ");
  const bool enclosed = text.size() > 2 && text.starts_with('[') && text.ends_with(']');
  return enclosed ? text.substr(1, text.size() - 2) : text;
}

}  // namespace

std::optional<second_rest> read_second_rest(std::string_view text) {
  date_scan c(text);
  date_text date;
  if (c.peek() != ':') take_fraction(c, date);
  const bool utc = c.peek() == 'Z' && !is_letter(c.peek(1));
  if (!utc) {
    if (localized_half_of_day(c.rest()).size > 0) return std::nullopt;
    if (!c.take(' ') || c.peek() == '+' || c.peek() == '-') return std::nullopt;
    const std::string_view word = date_capital(c.peek()) ? c.word() : std::string_view();
    if (word == "AM" || word == "PM" || zone_named(word)) return std::nullopt;
  }
  return second_rest{static_cast<std::uint64_t>(date.ns / ms_ns), utc};
}

bool read_date(date_format format, std::string_view text, date_text& date) {
  date = date_text{};
  date_scan c(text);
  if (!date_readers[static_cast<std::size_t>(format)](c, date)) return false;
  date.size = text.size() - c.rest().size();
  return possible(date);
}

std::optional<date_format> read_any_date(std::string_view text, date_text& date) {
  // The shortest possible date is "12-21 6:45".
  if (text.size() < 10) return std::nullopt;
  const auto is = [&](date_format format) { return read_date(format, text, date); };
  using enum date_format;
  if (!is_digit(text[0])) {
    const date_format format = is_digit(text[1]) ? glog : month_first;
    if ((is_letter(text[0]) || text[0] < 0) && is(format)) return format;
    return std::nullopt;
  }
  std::size_t digits = 1;
  while (digits < text.size() && is_digit(text[digits])) ++digits;
  switch (digits) {
    case 1:
    case 2:
      if ((text[digits] & 0x80) != 0 && is(month_first)) return month_first;
      for (const date_format format : {day_first, short_year, month_day, numbers}) {
        if (is(format)) return format;
      }
      return std::nullopt;
    case 4:
      if (is(year_first)) return year_first;
      return is(month_first) ? std::optional(month_first) : std::nullopt;
    case 6:
      return is(six_digits) ? std::optional(six_digits) : std::nullopt;
    case 8:
    case 14:
      return is(dense) ? std::optional(dense) : std::nullopt;
    default:
      return is(unix_time) ? std::optional(unix_time) : std::nullopt;
  }
}

std::optional<date_text> read_whole_date(std::string_view text) {
  text = without_brackets(text);
  if (auto number = read_unix_time(text)) return number;
  text.remove_prefix(weekday_size(text));
  using enum date_format;
  for (const date_format format : {year_first, dense, numbers, month_first, day_first}) {
    date_text date;
    date_scan c(text, true);
    const bool read = date_readers[static_cast<std::size_t>(format)](c, date);
    if (!read || !c.at_end() || !possible(date)) continue;
    date.size = text.size();
    return date;
  }
  return std::nullopt;
}

std::optional<date_text> read_whole_clock(std::string_view text) {
  date_text date;
  date_scan c(text, true);
  if (!take_clock(c, date) || !c.at_end()) return std::nullopt;
  return date;
}

std::optional<date_text> read_unix_time(std::string_view text) {
  // Padding to 19 digits turns any unit into nanoseconds (seconds have 10 digits, milliseconds 13).
  constexpr std::size_t ns_digits = 19;
  std::string digits;
  std::size_t point = text.npos;
  std::size_t at = 0;
  for (; at < text.size() && (is_digit(text[at]) || (text[at] == '.' && point == text.npos));
       ++at) {
    if (text[at] == '.') {
      point = digits.size();
    } else if (digits.size() < ns_digits + 1) {
      digits += text[at];
    } else if (point == text.npos) {
      return std::nullopt;
    }
  }
  const bool pointed = point != text.npos;
  std::size_t whole = pointed ? point : digits.size();
  if (whole == 0 || digits[0] == '0') return std::nullopt;
  if (at < text.size()) {
    std::string_view exponent = text.substr(at);
    if (fold_ascii(exponent[0]) != 'e') return std::nullopt;
    exponent.remove_prefix(exponent.substr(1).starts_with('+') ? 2 : 1);
    const auto more = parse_number<unsigned>(exponent);
    if (!more || *more > ns_digits) return std::nullopt;
    whole += *more;
  }
  if (whole != 10 && whole != 13 && whole != 16 && whole != ns_digits) return std::nullopt;
  const bool fraction = whole > 10 || digits.size() > whole;
  digits.resize(ns_digits, '0');
  const auto ns = parse_number<std::int64_t>(digits);
  if (!ns) return std::nullopt;
  date_text date;
  date.year = 1970;
  date.ns = *ns;
  date.zone = 0;
  date.finest = fraction ? date_text::part::fraction : date_text::part::second;
  date.size = text.size();
  return date;
}

std::size_t weekday_size(std::string_view text) {
  // German weekday names are also accepted, including abbreviations such as "Mo".
  constexpr std::string_view names =
      "monday tuesday wednesday thursday friday saturday sunday "
      "montag dienstag mittwoch donnerstag freitag samstag sonntag";
  if (text.size() < 4 || text[0] < 'D' || text[0] > 'w') return 0;
  const std::size_t size = date_scan(text).word().size();
  if (size < 2 || size == text.size()) return 0;
  std::size_t end = size;
  if (text[end] == ',' || text[end] == '.') ++end;
  if (end == text.size() || text[end] != ' ') return 0;
  return begins_one_of(names, fold_ascii(text.substr(0, size))) ? end + 1 : 0;
}

std::optional<int> month_named(std::string_view word) {
  constexpr std::array<std::string_view, 12> names{
      "january januar janvier enero gennaio janeiro",
      "february f\xC3\xA9vrier febrero febbraio fevereiro",
      "march m\xC3\xA4rz mrz mars marzo maart mrt",
      "april avril abril",
      "may mai mayo maggio maio mei maj",
      "june juni juin junio giugno junho",
      "july juli juillet julio luglio julho",
      "august ao\xC3\xBBt agosto",
      "september septiembre settembre setembro",
      "october oktober octubre ottobre outubro",
      "november",
      "december dezember d\xC3\xA9"
      "cembre diciembre desember"};
  if (word.size() < 3) return std::nullopt;
  const std::string folded = fold_ascii(word);
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (begins_one_of(names[i], folded)) return static_cast<int>(i) + 1;
  }
  return std::nullopt;
}

std::optional<std::int64_t> local_ms(const date_text& date, int year) {
  using namespace std::chrono;
  const year_month_day day{std::chrono::year(year), month(static_cast<unsigned>(date.month)),
                           std::chrono::day(static_cast<unsigned>(date.day))};
  if (!day.ok()) return std::nullopt;
  return sys_days(day).time_since_epoch().count() * (day_ns / ms_ns) + date.ns / ms_ns;
}

int year_at(std::int64_t ms) {
  using namespace std::chrono;
  return static_cast<int>(
      year_month_day(floor<days>(sys_time<milliseconds>(milliseconds(ms)))).year());
}

std::optional<std::int64_t> unix_ns(const date_text& date, int zone) {
  const auto ms = date.year < 1970 || date.year > 2261 ? std::nullopt : local_ms(date, date.year);
  if (!ms) return std::nullopt;
  const std::int64_t at = *ms * ms_ns + date.ns % ms_ns - date.zone.value_or(zone) * minute_ns;
  return at < 0 ? std::nullopt : std::optional(at);
}

}  // namespace oklog
