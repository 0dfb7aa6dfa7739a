#include "query/fields/level_programs.h"

#include <algorithm>
#include <array>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/field_time.h"
#include "query/fields/level_head.h"
#include "query/fields/level_marks.h"

namespace oklog {
namespace {

constexpr std::size_t program_head_bytes_max = 160;
constexpr int program_head_words_max = 12;
constexpr std::string_view capital_letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

bool is_upper_case_letter(char c) {
  return c >= 'A' && c <= 'Z';
}

bool has_only(std::string_view word, std::string_view bytes) {
  return !word.empty() && word.find_first_not_of(bytes) == word.npos;
}

line_level level_of_severity_letter(std::string_view word) {
  return word.size() == 1 && has_only(word, "DIWEF") ? level_of_letter(word[0]) : line_level::none;
}

// Cisco and Arista write "%LINK-3-UPDOWN:", whereas Huawei and H3C write "%%01IFNET/4/LINK_STATE".
line_level level_of_device_message(std::string_view word) {
  constexpr std::size_t facility_bytes_max = 40;
  const bool huawei = word.starts_with("%%");
  const char mark = huawei ? '/' : '-';
  word.remove_prefix(huawei ? 2 : 1);
  for (std::size_t at = 0; at < facility_bytes_max && at + 3 < word.size(); ++at) {
    const char c = word[at];
    if (at >= 2 && c == mark && is_digit(word[at + 1]) && word[at + 2] == mark) {
      if (!is_upper_case_letter(word[at + 3]) && !is_digit(word[at + 3])) break;
      return level_of_syslog(static_cast<unsigned>(word[at + 1] - '0'));
    }
    if (!is_upper_case_letter(c) && !is_digit(c) && c != '_' && c != '-') break;
  }
  return line_level::none;
}

// BusyBox and OpenWrt write "daemon.err".
line_level level_of_facility(std::string_view word) {
  constexpr std::array<std::string_view, 9> facilities{
      "kern", "user", "mail", "daemon", "auth", "authpriv", "syslog", "cron", "local"};
  const std::string_view facility = trim_right(take_until(word, '.'), "01234567");
  return std::ranges::count(facilities, facility) > 0 ? level_of_usual_word(word)
                                                      : line_level::none;
}

// Android writes "E/ActivityManager( 123):", and pads short tags with spaces.
line_level level_of_android_tag(std::string_view text) {
  const std::size_t open = text.find('(');
  if (open == text.npos || !has_only(text.substr(0, 1), "VDIWEF")) return line_level::none;
  const std::string_view tag = trim_right(text.substr(2, open - 2), " ");
  std::string_view rest = trim_left(text.substr(open + 1), " ");
  const bool fits = tag.size() > 1 && tag.find(' ') == tag.npos && take_number<unsigned>(rest) &&
                    rest.starts_with("):");
  return fits ? level_of_letter(text[0]) : line_level::none;
}

// Erlang writes "=ERROR REPORT====".
line_level level_of_erlang_report(std::string_view kind) {
  if (kind == "CRASH" || kind == "SUPERVISOR") return line_level::error;
  return kind == "PROGRESS" ? line_level::info : level_of_usual_word(kind);
}

// Chromium and Electron write "[PID:TID:1230/061008.123456:ERROR:file.cc(12)]".
line_level level_of_chromium(std::string_view word) {
  constexpr std::size_t day_digits = 4;
  while (!word.empty()) {
    const std::string_view part = trim_left(take_until(word, ':'), "[");
    if (!has_only(part, "0123456789/.")) break;
    if (part.find('/') == day_digits) return level_of_usual_word(take_until(word, ':'));
  }
  return line_level::none;
}

// Reads the first words of a line until one of them gives a level, or the message seems to begin.
class program_head {
 public:
  program_head(std::string_view text, bool timed)
      : rest_(text.substr(0, program_head_bytes_max)), timed_(timed), tagged_(timed) {}

  line_level level() {
    for (int words = 0; words < program_head_words_max && take_word(); ++words) {
      if (const line_level found = level_of_this_word(); found != line_level::none) return found;
      if (!pass_word(words)) break;
    }
    return line_level::none;
  }

 private:
  bool take_word() {
    const auto is_gap = [](char c) { return c == ' ' || c == '\t' || c == '|'; };
    const auto* const begin = std::ranges::find_if_not(rest_, is_gap);
    const auto* end = begin;
    letters_ = true;
    for (; end != rest_.end() && !is_gap(*end) && *end != '\n'; ++end) {
      letters_ = letters_ && is_letter(*end);
    }
    from_word_ = {begin, rest_.end()};
    word_ = {begin, end};
    rest_ = {end, rest_.end()};
    return !word_.empty();
  }

  // Returns false if no level can follow.
  bool pass_word(int words_before) {
    const bool access_log = words_before == 1 && word_ == "-";
    if (access_log || word_[0] == '"' || begins_message(word_)) return false;
    // A container runtime puts "TIME stderr F" before the line.
    if (position_ == 0 && (word_ == "stdout" || word_ == "stderr") && rest_.starts_with(" F ")) {
      rest_.remove_prefix(2);
      timed_ = false;
      return true;
    }
    const bool had_time = timed_;
    if (!letters_ && has_clock(word_.substr(word_.starts_with('[') ? 1 : 0))) {
      timed_ = true;
      position_ = 0;
    } else if (!had_time || position_ > 0 || !is_zone_or_year()) {
      if (position_++ == 0) first_ = word_;
      const bool prose = letters_ && word_.size() > 1 && !is_day_or_month(word_);
      // After a timestamp, one plain word is allowed, because it may name a host or component.
      if (prose && ++prose_words_ > (timed_ ? 1 : 0)) return false;
    }
    tagged_ = word_.ends_with(']') || (word_.ends_with(':') && (timed_ || !letters_before_colon()));
    return true;
  }

  bool letters_before_colon() const {
    return std::ranges::all_of(word_.substr(0, word_.size() - 1), is_letter);
  }

  bool is_zone_or_year() const {
    const std::string_view word = trim_right(word_, ":]");
    if (word == "UTC" || word == "GMT" || (word.size() == 4 && all_digits(word))) return true;
    return word.size() > 4 && (word[0] == '+' || word[0] == '-') && is_digit(word[1]);
  }

  std::string_view next_word() const {
    const std::string_view rest = trim_left(rest_, " ");
    return rest.substr(0, rest.find(' '));
  }

  line_level level_of_this_word() const {
    if (word_[0] == '%') return level_of_device_message(word_);
    line_level found = position_ == 0 ? level_of_first_word() : line_level::none;
    if (found != line_level::none) return found;
    // GLib writes "GLib-GObject-CRITICAL **:".
    if (rest_.starts_with(" **:")) return level_of_usual_word(word_.substr(word_.rfind('-') + 1));
    if (word_.ends_with(':') || rest_.starts_with(" : ")) return level_before_colon();
    // The X server writes "[  12.345] (EE)".
    if (tagged_ && word_.size() == 4 && word_[0] == '(' && word_[1] == word_[2]) {
      return word_[3] == ')' && word_[1] != 'D' ? level_of_severity_letter(word_.substr(1, 1))
                                                : found;
    }
    if (!timed_) return found;
    // WebSphere writes "TIME THREAD LOGGER E", with eight hexadecimal digits for the thread.
    if (position_ == 2 && first_.size() == 8 && has_only(first_, "0123456789abcdef")) {
      found = level_of_severity_letter(word_);
    }
    const bool facility = position_ <= 1 && !letters_ && word_.find('.') != word_.npos;
    return facility ? level_of_facility(word_) : found;
  }

  // Unbound, BIND, Dovecot, libvirt and others write "error:" after the name of a component.
  line_level level_before_colon() const {
    if (!tagged_ && !timed_) return line_level::none;
    const line_level level = level_of_clear_word(trim_right(word_, ":"));
    if (level == line_level::none) return level;
    // A following number, as in "summary: error: 0", means a count, except in SQL Server's log.
    std::string_view rest = trim_left(rest_, " :");
    if (take_number<unsigned>(rest) && (rest.empty() || rest[0] == ',' || rest[0] == ' ')) {
      return rest.starts_with(", Severity: ") ? level : line_level::none;
    }
    return tagged_ ? level : line_level::none;
  }

  // Applies to the first word of the line, and to the first word after its timestamp.
  line_level level_of_first_word() const {
    constexpr std::size_t cockroach_bytes = 7;
    if (word_[0] == '[') return level_of_chromium(word_);
    if (word_[0] == '=' && rest_.starts_with(" REPORT=")) {
      return level_of_erlang_report(word_.substr(1));
    }
    if (!is_letter(word_[0])) return line_level::none;
    if (word_.starts_with("error[E") && word_.ends_with("]:")) return line_level::error;  // rustc
    if (word_ == "at=error") return line_level::error;                                    // Heroku
    if (word_.size() == 1) return level_of_lone_letter();
    if (word_[1] == '/') return level_of_android_tag(from_word_);
    const bool cockroach =
        word_.size() == cockroach_bytes && all_digits(word_.substr(1)) && has_clock(next_word());
    const bool cometbft = word_.substr(1).starts_with("[20") && rest_.starts_with('|');
    if ((cockroach && word_[0] != 'D') || cometbft)
      return level_of_severity_letter(word_.substr(0, 1));
    if (!timed_) return line_level::none;
    // Supervisor writes "CRIT", and GlassFish writes "|SEVERE|".
    if (has_only(word_, capital_letters)) return level_of_clear_word(word_);
    // Icinga writes "critical/ApiListener:".
    if (const std::size_t slash = word_.find('/'); slash != word_.npos && word_.ends_with(':')) {
      const bool component = is_upper_case_letter(word_[slash + 1]);
      return component ? level_of_clear_word(word_.substr(0, slash)) : line_level::none;
    }
    // VMware writes "error vpxd[123] [Originator@6876".
    const bool vmware = letters_ && rest_.find("] [Originator@") != rest_.npos;
    return vmware ? level_of_usual_word(word_) : line_level::none;
  }

  line_level level_of_lone_letter() const {
    const std::string_view next = next_word();
    if (next.size() < 3) return line_level::none;
    const std::string_view third = trim_left(trim_left(rest_, " ").substr(next.size()), " ");
    const bool mongodb = timed_ && has_only(next, "ABCDEFGHIJKLMNOPQRSTUVWXYZ_") &&
                         third.starts_with('[');  // "E  STORAGE  [conn1]"
    const bool tensorflow = timed_ && next.ends_with(']') && next.find(".cc:") != next.npos;
    const bool esp_idf = next[0] == '(' && next.ends_with(')') &&
                         all_digits(next.substr(1, next.size() - 2)) &&
                         third.substr(0, third.find(' ')).ends_with(':');  // "E (1234) wifi:"
    return mongodb || tensorflow || esp_idf ? level_of_severity_letter(word_) : line_level::none;
  }

  std::string_view rest_;
  std::string_view word_;
  std::string_view from_word_;  // The current word and everything after it.
  std::string_view first_;      // The word at position 0.
  int position_ = 0;            // The number of words since the start or the timestamp.
  int prose_words_ = 0;
  bool letters_ = false;  // If true, the current word consists of letters only.
  bool timed_;
  bool tagged_;  // If true, the previous word names a component, as "unbound[812:0]" does.
};

}  // namespace

line_level level_of_clear_word(std::string_view word) {
  const line_level level = level_of_usual_word(word);
  if (level == line_level::none) return level;
  constexpr std::array<std::string_view, 7> unclear{"note",  "fail", "failure", "alert",
                                                    "trace", "fine", "verbose"};
  return std::ranges::count(unclear, fold_ascii(word)) > 0 ? line_level::none : level;
}

line_level level_of_program(std::string_view text, bool after_syslog_head) {
  if (!added_formats::enabled()) return line_level::none;
  const line_level level = program_head(text, after_syslog_head).level();
  if (level != line_level::none) added_formats::note_match();
  return level;
}

}  // namespace oklog
