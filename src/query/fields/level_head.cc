#include "query/fields/level_head.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "query/fields/field_time.h"

namespace oklog {
namespace {

constexpr std::size_t head_bytes_max = 160;  // after the time
constexpr std::size_t head_words_max = 10;

// The kind of a byte. Those of a word are combined with |.
enum byte_kind : std::uint8_t {
  small_letter = 1,
  capital_letter = 2,
  digit_byte = 4,
  colon_byte = 8,
  stop_byte = 16,  // , . ;
  other_byte = 32,
  ends_word = 64,
};

constexpr std::array<std::uint8_t, 256> byte_kinds = [] {
  std::array<std::uint8_t, 256> kinds{};
  for (std::size_t c = 0; c < kinds.size(); ++c) {
    kinds[c] = other_byte;
    if (c >= 'a' && c <= 'z') kinds[c] = small_letter;
    if (c >= 'A' && c <= 'Z') kinds[c] = capital_letter;
    if (c >= '0' && c <= '9') kinds[c] = digit_byte;
  }
  kinds[':'] = colon_byte;
  for (const char c : {',', '.', ';'}) kinds[static_cast<unsigned char>(c)] = stop_byte;
  for (const char c : {' ', '\t', '|', '['}) kinds[static_cast<unsigned char>(c)] = ends_word;
  return kinds;
}();

unsigned kind_of(char c) {
  return byte_kinds[static_cast<unsigned char>(c)];
}

bool is_capital(char c) {
  return kind_of(c) == capital_letter;
}

bool is_space(char c) {
  return c == ' ' || c == '\t' || c == '|';
}

std::string_view without_stops(std::string_view word) {
  while (!word.empty() && (kind_of(word.back()) & (colon_byte | stop_byte)) != 0) {
    word.remove_suffix(1);
  }
  return word;
}

// A lower-case or capitalised word without digits: part of a sentence, or a name.
bool is_plain_word(std::string_view word, unsigned kinds) {
  if ((kinds & small_letter) == 0 || (kinds & (digit_byte | other_byte)) != 0) return false;
  word = without_stops(word);
  if (word.size() == 1) return kind_of(word[0]) == small_letter;
  return std::all_of(word.begin() + 1, word.end(),
                     [](char c) { return kind_of(c) == small_letter; });
}

bool is_zone(std::string_view word) {
  if (word == "UTC" || word == "GMT") return true;
  if (word.size() > 4 && (word[0] == '+' || word[0] == '-') && is_digit(word[1])) return true;
  return word.size() <= 4 && word.ends_with('T') &&
         std::all_of(word.begin(), word.end(), is_capital);
}

// HTTP methods, and the prefixes of PostgreSQL's continuation lines.
bool begins_text(std::string_view word) {
  constexpr std::array<std::string_view, 12> words{
      "GET",     "POST",    "PUT",   "HEAD",   "DELETE",   "PATCH",
      "OPTIONS", "DETAIL:", "HINT:", "QUERY:", "CONTEXT:", "STATEMENT:"};
  return std::find(words.begin(), words.end(), word) != words.end();
}

line_level letter_level(char c) {
  constexpr std::string_view letters = "VDIWEF";
  const std::size_t at = letters.find(c);
  return at == letters.npos ? line_level::none : static_cast<line_level>(at + 1);
}

// Looks for a level among the first words of a line, and gives up where the message seems to begin.
// The examples beside the rules are like those in tests/query/level_test.cc.
class head_reader {
 public:
  explicit head_reader(std::string_view text) : text_(text) {}

  line_level run() {
    while (skip_to_word()) {
      const char c = text_[at_];
      // A quote ends the head: `1.2.3.4 - - [...] "GET /ERROR HTTP/1.1"` has no level.
      if (c == '"') return line_level::none;
      const bool bracket = c == '[' || c == '<';
      const line_level found = bracket ? bracketed(c == '[' ? ']' : '>') : word();
      if (found != line_level::none || ended_) return found;
    }
    return line_level::none;
  }

 private:
  bool skip_to_word() {
    while (at_ < text_.size() && is_space(text_[at_])) ++at_;
    return at_ < text_.size() && at_ < begin_ + head_bytes_max && words_ < head_words_max;
  }

  void begin_behind_time() {
    begin_ = at_;
    words_ = 0;
    plain_ = 0;
    numbers_ = 0;
    timed_ = true;
    first_ = true;
  }

  line_level bracketed(char closing) {
    const std::size_t end = text_.substr(0, at_ + head_bytes_max).find(closing, at_);
    if (end == text_.npos) {
      ++at_;
      return line_level::none;
    }
    const std::string_view inside = text_.substr(at_ + 1, end - at_ - 1);
    at_ = end + 1;
    ++words_;
    bool time = false;
    int count = 0;
    line_level capitals = line_level::none;
    std::string_view last;
    for (std::size_t i = 0; i < inside.size();) {
      const std::size_t space = std::min(inside.find(' ', i), inside.size());
      if (space > i) {
        last = inside.substr(i, space - i);
        ++count;
        time |= has_clock(last);
        if (std::all_of(last.begin(), last.end(), is_capital)) capitals = level_of_word(last);
      }
      i = space + 1;
    }
    // A level beside the time: `[10:00:00 INF]`, `[2026-12-20T10:00:00Z INFO  shop]`.
    if (time) {
      begin_behind_time();
      return capitals != line_level::none ? capitals : level_of_word(last);
    }
    // MySQL's `[System]`.
    if (inside == "System") return line_level::info;
    // A single word: `[error]`, `<info>`, `[proxy:error]`.
    return count == 1 ? level_of_word(last.substr(last.rfind(':') + 1)) : line_level::none;
  }

  line_level word() {
    const std::size_t from = at_;
    unsigned kinds = 0;
    for (; at_ < text_.size(); ++at_) {
      const unsigned kind = kind_of(text_[at_]);
      if (kind == ends_word) break;
      kinds |= kind;
    }
    const std::string_view word = text_.substr(from, at_ - from);
    // A time restarts the head: `2026-12-20 10:00:00 worker ERROR full`.
    if ((kinds & digit_byte) != 0 && (kinds & colon_byte) != 0 && has_clock(word)) {
      begin_behind_time();
      return line_level::none;
    }
    // Dashes and time zones do not count as words: `10:02:11 - shop - WARNING`, `10:00:00 CET
    // LOG:`.
    if (word == "-" || (timed_ && words_ == 0 && is_zone(word))) return line_level::none;
    const bool first = first_;
    first_ = false;
    ++words_;
    return judged(word, kinds, first);
  }

  line_level judged(std::string_view word, unsigned kinds, bool first) {
    // The first word may be a level in any case if a colon follows: `fail: Shop`,
    // `WARNING:root:low`.
    if (first && (kinds & colon_byte) != 0) {
      const line_level l = level_of_word(word.substr(0, word.find(':')));
      if (l != line_level::none) return l;
      // A compiler's `main.c:17:3: error: ...`: the next word still counts as the first.
      first_ = word.size() > 2 && word.ends_with(':') && is_digit(word[word.size() - 2]);
      in_file_ = first_;
    }
    if (is_capital(word[0])) {
      const bool capitals = (kinds & small_letter) == 0;
      // PostgreSQL's `LOG:  checkpoint`.
      if (capitals && word == "LOG:") return line_level::info;
      // Capitals count anywhere in the head. A capitalised word only counts right after the time:
      // `10:00:00, Info CBS loaded`, but not `Info desk opens at nine`.
      if (capitals || (first && timed_ && !in_file_)) {
        const line_level l = level_of_word(without_stops(word));
        if (l != line_level::none) return l;
      }
      // The message begins here: `GET /static/ERROR.png`, `DETAIL:  Key (id)=(1) ERROR`.
      if (capitals && begins_text(word)) ended_ = true;
    }
    // Android's letter after the process and thread ids: `16:13:38.811  1702  2395 D Window`.
    if (word.size() == 1 && numbers_ == 2 && timed_) return letter_level(word[0]);
    numbers_ = kinds == digit_byte ? numbers_ + 1 : 0;
    // A plain word begins the message: `the user typed ERROR`. After a time, one is allowed as a
    // name: `10:00:00 worker ERROR full`.
    if (is_plain_word(word, kinds) && !is_day_or_month(word) && ++plain_ > (timed_ ? 1 : 0)) {
      ended_ = true;
    }
    return line_level::none;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t begin_ = 0;  // of the head, after the time
  std::size_t words_ = 0;  // in the head, so far
  int plain_ = 0;
  int numbers_ = 0;  // in a row
  bool timed_ = false;
  bool first_ = true;     // the next word is the first of the line, or the first after the time
  bool in_file_ = false;  // after a compiler's file:line:
  bool ended_ = false;
};

}  // namespace

line_level level_of_klog(std::string_view text) {
  if (text.size() < 8 || std::string_view("IWEF").find(text[0]) == text.npos)
    return line_level::none;
  const std::size_t digits = std::min(text.find_first_not_of("0123456789", 1), text.size()) - 1;
  if (digits != 4 && digits != 8) return line_level::none;
  const std::string_view rest = text.substr(digits + 1);
  const bool clock = rest.starts_with(' ') && has_clock(rest.substr(1, rest.find(' ', 1) - 1));
  return clock ? letter_level(text[0]) : line_level::none;
}

line_level level_of_crash(std::string_view text) {
  if (text.starts_with("Traceback (most recent call last)") ||
      text.starts_with("Exception in thread") || text.starts_with("Unhandled exception")) {
    return line_level::error;
  }
  const bool panic = text.starts_with("thread '") && text.find("' panicked at", 8) != text.npos;
  return panic ? line_level::fatal : line_level::none;
}

line_level level_of_head(std::string_view text) {
  return head_reader(text).run();
}

}  // namespace oklog
