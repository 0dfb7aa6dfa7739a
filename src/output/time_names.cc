#include "output/time_names.h"

#include <array>
#include <chrono>
#include <cstdio>

#include "oklog/query/terminal.h"

namespace oklog::output {
namespace {

constexpr std::uint64_t minute_ms = 60'000;
constexpr std::uint64_t hour_ms = 60 * minute_ms;
constexpr std::uint64_t day_ms = 24 * hour_ms;

struct time_letter {
  char letter;
  std::uint64_t span_ms;  // How long the placeholder's value stays the same.
};
constexpr std::array time_letters{
    time_letter{'Y', day_ms},  time_letter{'m', day_ms},    time_letter{'d', day_ms},
    time_letter{'j', day_ms},  time_letter{'y', day_ms},    time_letter{'G', day_ms},
    time_letter{'g', day_ms},  time_letter{'V', day_ms},    time_letter{'F', day_ms},
    time_letter{'H', hour_ms}, time_letter{'M', minute_ms}, time_letter{'%', 0},
};

constexpr std::string_view topic_place = "{topic}";

const time_letter* find_letter(char c) {
  for (const time_letter& l : time_letters) {
    if (l.letter == c) return &l;
  }
  return nullptr;
}

std::string padded(int number, int width) {
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "%0*d", width, number);
  return text.data();
}

class time_parts {
 public:
  explicit time_parts(std::uint64_t ms)
      : at_(std::chrono::milliseconds(static_cast<std::int64_t>(ms))),
        day_(std::chrono::floor<std::chrono::days>(at_)),
        date_(day_) {}

  std::string of(char letter) const {
    using namespace std::chrono;
    const hh_mm_ss clock(at_ - day_);
    switch (letter) {
      case 'Y':
        return padded(int(date_.year()), 4);
      case 'y':
        return padded(int(date_.year()) % 100, 2);
      case 'm':
        return padded(int(unsigned(date_.month())), 2);
      case 'd':
        return padded(int(unsigned(date_.day())), 2);
      case 'j':
        return padded(int((day_ - first_of(date_.year())).count()) + 1, 3);
      case 'G':
        return padded(int(week_year()), 4);
      case 'g':
        return padded(int(week_year()) % 100, 2);
      case 'V':
        return padded(week(), 2);
      case 'F':
        return of('Y') + "-" + of('m') + "-" + of('d');
      case 'H':
        return padded(int(clock.hours().count()), 2);
      case 'M':
        return padded(int(clock.minutes().count()), 2);
      default:
        return "%";
    }
  }

 private:
  static std::chrono::sys_days first_of(std::chrono::year y) {
    return y / std::chrono::January / 1;
  }
  // An ISO week belongs to the year of its Thursday.
  std::chrono::sys_days thursday() const {
    const std::chrono::weekday today(day_);
    return day_ + std::chrono::days(4 - int(today.iso_encoding()));
  }
  std::chrono::year week_year() const { return std::chrono::year_month_day(thursday()).year(); }
  int week() const { return int((thursday() - first_of(week_year())).count()) / 7 + 1; }

  std::chrono::sys_time<std::chrono::milliseconds> at_;
  std::chrono::sys_days day_;
  std::chrono::year_month_day date_;
};

}  // namespace

result<time_name> time_name::parse(std::string_view pattern) {
  time_name out;
  out.pattern_ = pattern;
  for (std::size_t at = pattern.find('%'); at != pattern.npos; at = pattern.find('%', at + 2)) {
    const time_letter* l = at + 1 < pattern.size() ? find_letter(pattern[at + 1]) : nullptr;
    if (l == nullptr) {
      return fail(errc::invalid, excerpt(pattern.substr(at, 2)) +
                                     " is not a time placeholder: use %Y %m %d %H %M %j %y %F %G "
                                     "%g %V, or %% for a percent sign");
    }
    if (l->span_ms != 0 && (out.span_ms_ == 0 || l->span_ms < out.span_ms_)) {
      out.span_ms_ = l->span_ms;
    }
  }
  out.has_topic_ = pattern.contains(topic_place);
  return out;
}

const std::string& time_name::of(std::uint64_t ms, std::string_view topic) {
  const std::uint64_t span = span_ms_ == 0 ? 1 : ms / span_ms_ + 1;
  if (span == made_for_ && (!has_topic_ || topic == made_topic_)) return made_;
  made_for_ = span;
  made_topic_ = topic;
  made_.clear();
  const time_parts parts(ms);
  for (std::size_t i = 0; i < pattern_.size(); ++i) {
    if (pattern_.compare(i, topic_place.size(), topic_place) == 0) {
      made_ += topic;
      i += topic_place.size() - 1;
    } else if (pattern_[i] == '%') {
      made_ += parts.of(pattern_[++i]);
    } else {
      made_ += pattern_[i];
    }
  }
  return made_;
}

}  // namespace oklog::output
