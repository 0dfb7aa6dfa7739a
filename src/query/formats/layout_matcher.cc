#include "query/formats/layout_matcher.h"

#include <algorithm>

#include "oklog/base/date_text.h"
#include "oklog/base/text.h"
#include "oklog/query/reading/earlier_rules.h"

namespace oklog {
namespace {

constexpr std::size_t no_offset = std::string_view::npos;
constexpr std::size_t layout_steps_per_byte = 8;
constexpr std::size_t layout_steps_min = 1024;

std::size_t digit_run(std::string_view text, std::size_t at) {
  std::size_t end = at;
  while (end < text.size() && is_digit(text[end])) ++end;
  return end - at;
}

std::size_t time_of_day_size(std::string_view text) {
  constexpr std::size_t seconds_end = 8;
  if (text.size() < seconds_end || text[2] != ':' || text[5] != ':') return 0;
  if (digit_run(text, 0) != 2 || digit_run(text, 3) != 2 || digit_run(text, 6) != 2) return 0;
  const std::string_view rest = text.substr(seconds_end);
  const std::size_t fraction =
      rest.starts_with('.') || rest.starts_with(',') ? digit_run(rest, 1) : 0;
  return seconds_end + (fraction > 0 ? fraction + 1 : 0);
}

// Returns the length of an ambiguous zone name such as " IST", which the date parser leaves alone.
std::size_t zone_name_size(std::string_view text) {
  if (!text.starts_with(' ')) return 0;
  // The time zone database has only these further names that do not end in T.
  for (const std::string_view name : {" WIB", " WITA", " ChST", " MSD"}) {
    if (text.starts_with(name) && added_formats::uses_version_7()) return name.size();
  }
  std::size_t end = 1;
  while (end < text.size() && text[end] >= 'A' && text[end] <= 'Z') ++end;
  return end >= 4 && end <= 6 && text[end - 1] == 'T' ? end : 0;
}

// Like timestamp_size(), but stops before a value that the date parser would take for a part of the
// time. These are the German level "AM FEINSTEN" and an address after a zone, as in "-03:10.0.0.1".
std::size_t layout_time_size(std::string_view text) {
  const std::size_t size = timestamp_size(text);
  const std::string_view next = text.substr(size, 2);
  if (size > 0 && !next.starts_with('.') && next != " -" && next != " +") return size;
  const std::string_view front = text.substr(0, 48);
  std::size_t end = front.find(" AM FEINSTEN");
  const std::size_t zone = std::min(front.find(" -"), front.find(" +"));
  if (zone != no_offset && digit_run(front, zone + 2) == 2 && front.find(':', zone) == zone + 4) {
    end = zone + 4;
  }
  const bool is_time = end != no_offset && timestamp_size(front.substr(0, end)) == end;
  return is_time && added_formats::uses_version_7() ? end : size;
}

// Returns the length of a month's or weekday's name in any language, such as "janv." or "12月".
std::size_t date_name_size(std::string_view text) {
  const std::size_t digits = digit_run(text, 0);
  std::size_t end = digits;
  while (end < text.size() && ((text[end] & 0x80) != 0 || (digits == 0 && is_letter(text[end]))))
    ++end;
  if (end == digits) return 0;
  return text.substr(end).starts_with('.') ? end + 1 : end;
}

// Digits in the example stand for any digit, and letters stand for any letter.
bool resembles_example(std::string_view text, std::string_view example) {
  const auto alike = [](char a, char b) {
    return a == b || (is_digit(a) && is_digit(b)) || (is_letter(a) && is_letter(b));
  };
  if (std::ranges::equal(text.substr(0, example.size()), example, alike)) return true;
  // A word of three letters, such as "Jan", also stands for a longer or translated name.
  while (!example.empty()) {
    const bool is_name =
        example.size() >= 3 && std::ranges::all_of(example.substr(0, 3), is_letter);
    const std::size_t size =
        is_name ? date_name_size(text) : (!text.empty() && alike(text[0], example[0]) ? 1 : 0);
    if (size == 0) return false;
    text.remove_prefix(size);
    example.remove_prefix(is_name ? 3 : 1);
  }
  return added_formats::uses_version_7();
}

class layout_matcher {
 public:
  layout_matcher(std::span<const layout_part> parts, pattern_match& state, bool whole_line)
      : parts_(parts),
        state_(state),
        text_(state.text),
        whole_line_(whole_line),
        steps_max_(layout_steps_min + layout_steps_per_byte * text_.size()) {
    state_.failed_part = state_.failed_at = 0;
  }

  bool is_exhausted() const { return steps_ > steps_max_; }

  // Matches the parts from `index` onwards at offset `at`.
  bool match(std::size_t index, std::size_t at) {  // NOLINT(misc-no-recursion)
    for (;; ++index) {
      if (index > state_.failed_part) {
        state_.failed_part = index;
        state_.failed_at = at;
      }
      if (index == parts_.size()) return !whole_line_ || is_line_end(skip_spaces(at));
      if (++steps_ > steps_max_) return false;
      if (parts_[index].type != layout_part::kind::literal) return match_placeholder(index, at);
      at = literal_end(parts_[index].text, at);
      if (at == no_offset) return false;
    }
  }

 private:
  bool match_placeholder(std::size_t index, std::size_t at) {  // NOLINT(misc-no-recursion)
    using kind = layout_part::kind;
    const layout_part& part = parts_[index];
    switch (part.type) {
      case kind::literal:
        break;
      case kind::text:
        return match_shortest(index, at, at, scanned(at, line_end(at)));
      case kind::lines:
        return match_shortest(index, at, at, is_last(index) ? message_end(at) : text_.size());
      case kind::word:
      case kind::level:
        return match_shortest(index, at, at + 1, scanned(at, word_end(at)));
      case kind::bracketed:
        return accept(index, at, closing_bracket(at));
      case kind::number:
        return match_number(index, at);
      case kind::duration:
        return accept(index, at, duration_end(at));
      case kind::time:
        return match_time(index, at);
      case kind::choice:
        if (at < text_.size() && !part.first_bytes[static_cast<unsigned char>(text_[at])]) {
          return false;
        }
        for (const std::string& choice : part.choices) {
          if (may_match(choice, at) && accept(index, at, literal_end(choice, at))) return true;
        }
        return false;
    }
    return false;
  }

  bool is_last(std::size_t index) const { return index + 1 == parts_.size(); }
  bool is_line_end(std::size_t at) const {
    return at == text_.size() || text_[at] == '\n' || text_[at] == '\r';
  }
  std::size_t line_end(std::size_t at) const {
    if (at <= state_.first_line_end) return state_.first_line_end;
    return std::min(text_.find('\n', at), text_.size());
  }
  std::size_t scanned(std::size_t from, std::size_t to) {
    steps_ += (to - from) / layout_steps_per_byte;
    return to;
  }
  std::size_t skip_spaces(std::size_t at) {
    const std::size_t from = at;
    while (at < text_.size() && text_[at] == ' ') ++at;
    steps_ += at - from;
    return at;
  }
  std::size_t word_end(std::size_t at) const {
    while (at < text_.size() && static_cast<unsigned char>(text_[at]) > ' ') ++at;
    return at;
  }

  // Returns the end of the entry, or of the last line before one that begins with a timestamp.
  std::size_t message_end(std::size_t at) {
    std::size_t end = line_end(at);
    while (end < text_.size() && timestamp_size(text_.substr(end + 1)) == 0)
      end = line_end(end + 1);
    return scanned(at, end);
  }

  // Returns false if the literal's first byte already rules out a match.
  bool may_match(std::string_view literal, std::size_t at) const {
    return literal.empty() || is_line_end(at) || literal[0] == text_[at];
  }

  // Spaces in the literal also match more spaces, or the end of a line.
  [[gnu::always_inline]] std::size_t literal_end(std::string_view literal, std::size_t at) {
    // Most literals either occur exactly as they are written, or differ in a plain byte.
    if (literal.size() >= text_.size() - at) return loose_literal_end(literal, at);
    const char* const text = text_.data() + at;
    std::size_t same = 0;
    while (same < literal.size() && text[same] == literal[same]) ++same;
    if (static_cast<unsigned char>(text[same]) <= ' ' || same == 0) {
      return same > 0 || literal.empty() || is_line_end(at) ? loose_literal_end(literal, at)
                                                           : no_offset;
    }
    if (same == literal.size()) return at + same;
    steps_ += same;
    return no_offset;
  }

  std::size_t loose_literal_end(std::string_view literal, std::size_t at) {
    for (std::size_t i = 0; i < literal.size(); ++i) {
      const char expected = literal[i];
      if (expected == '\n' && text_.substr(at).starts_with("\r\n")) ++at;
      if (at < text_.size() && text_[at] == expected) {
        ++at;
        const bool ends_run = expected == ' ' && (i + 1 == literal.size() || literal[i + 1] != ' ');
        if (ends_run) at = skip_spaces(at);
      } else if (expected != ' ' || !is_line_end(at)) {
        steps_ += i;
        return no_offset;
      }
    }
    return at;
  }

  std::size_t closing_bracket(std::size_t from) {
    int depth = 0;
    std::size_t at = from;
    for (; !is_line_end(at) && (text_[at] != ']' || depth > 0); ++at) {
      if (text_[at] == '[' || text_[at] == ']') depth += text_[at] == '[' ? 1 : -1;
    }
    return is_line_end(scanned(from, at)) ? no_offset : at;
  }

  std::size_t integer_end(std::size_t at) {
    if (at < text_.size() && text_[at] == '-') ++at;
    const std::size_t digits = digit_run(text_, at);
    return digits == 0 ? no_offset : scanned(at, at + digits);
  }
  std::size_t fraction_end(std::size_t at) {
    const std::size_t digits = text_.substr(at).starts_with('.') ? digit_run(text_, at + 1) : 0;
    return digits == 0 ? at : scanned(at, at + 1 + digits);
  }

  // Accepts values such as "12ms", "1.5 s" and "1m30s".
  std::size_t duration_end(std::size_t at) {
    static constexpr auto units = std::to_array<std::string_view>(
        {"ns", "us", "\xC2\xB5s", "ms", "seconds", "secs", "sec", "s", "min", "m", "h"});
    std::size_t end = no_offset;
    while (at < text_.size() && is_digit(text_[at])) {
      at = fraction_end(integer_end(at));
      if (text_.substr(at).starts_with(' ')) ++at;
      const auto* const unit = std::ranges::find_if(
          units, [&](std::string_view name) { return text_.substr(at).starts_with(name); });
      if (unit == units.end()) break;
      end = at += unit->size();
    }
    return end < text_.size() && is_letter(text_[end]) ? no_offset : end;
  }

  // Continues with the next part if this part can have the text from `begin` to `end`.
  bool accept(std::size_t index, std::size_t begin, std::size_t end) {  // NOLINT(misc-no-recursion)
    if (end == no_offset) return false;
    const layout_part& part = parts_[index];
    const std::string_view value = text_.substr(begin, end - begin);
    if (part.type == layout_part::kind::level &&
        level_in_format(state_.levels, value) == line_level::none) {
      return false;
    }
    if (!match(index + 1, end)) return false;
    if (part.capture >= 0) {
      state_.spans[static_cast<std::size_t>(part.capture)] = {value.data(), value.size()};
    }
    return true;
  }

  // NOLINTNEXTLINE(misc-no-recursion)
  bool match_shortest(std::size_t index, std::size_t begin, std::size_t end_min,
                      std::size_t end_max) {
    if (end_min > end_max) return false;
    if (is_last(index)) return accept(index, begin, end_max);
    const char next = parts_[index + 1].text.front();
    const layout_part::kind type = parts_[index].type;
    if (next == ' ' && (type == layout_part::kind::word || type == layout_part::kind::level))
      return accept(index, begin, end_max);
    const std::string_view range = text_.substr(0, end_max);
    std::size_t end = end_min;
    while (!is_exhausted()) {
      end = scanned(end, std::min(range.find(next, end), end_max));
      ++steps_;
      if (accept(index, begin, end)) return true;
      if (end++ == end_max) break;
    }
    return false;
  }

  bool match_number(std::size_t index, std::size_t at) {  // NOLINT(misc-no-recursion)
    const std::size_t whole = integer_end(at);
    if (whole == no_offset) return false;
    const std::size_t end = fraction_end(whole);
    return accept(index, at, end) || (end != whole && accept(index, at, whole));
  }

  bool match_time(std::size_t index, std::size_t at) {  // NOLINT(misc-no-recursion)
    const std::string_view rest = text_.substr(at);
    const std::string_view example = parts_[index].text;
    const bool was_compared = state_.time_at == at && state_.time_example == example;
    if (!was_compared && !resembles_example(rest, example)) return false;
    state_.time_example = example;
    if (state_.time_at != at) {
      state_.time_at = at;
      state_.time_size = layout_time_size(rest);
    }
    const std::size_t size = state_.time_size;
    if (size == 0) return false;
    if (accept(index, at, at + size)) return true;
    const std::size_t zone = zone_name_size(rest.substr(size));
    return zone > 0 && accept(index, at, at + size + zone);
  }

  std::span<const layout_part> parts_;
  pattern_match& state_;
  std::string_view text_;
  bool whole_line_;
  std::size_t steps_max_;
  std::size_t steps_ = 0;
};

}  // namespace

std::size_t timestamp_size(std::string_view text) {
  constexpr std::size_t timestamp_bytes_max = 64;
  text = text.substr(0, timestamp_bytes_max);
  date_text date;
  const auto reads = [&date](std::string_view from) {
    return read_any_date(from, date) && (!date.is_localized || added_formats::uses_version_7());
  };
  if (reads(text)) return date.size;
  const std::size_t weekday = weekday_size(text);
  if (weekday > 0 && reads(text.substr(weekday))) return weekday + date.size;
  return time_of_day_size(text);
}

bool match_layout(std::span<const layout_part> parts, pattern_match& state) {
  return layout_matcher(parts, state, true).match(0, 0);
}

bool search_layout(std::span<const layout_part> parts, pattern_match& state, bool at_label) {
  const std::string_view literal = parts.front().text;
  const std::string_view text = state.text;
  layout_matcher matcher(parts, state, false);
  for (std::size_t at = 0; at < text.size() && !matcher.is_exhausted(); ++at) {
    at = parts.front().anchor->find(text, at);
    if (at == no_offset) return false;
    if (!matcher.match(0, at)) continue;
    const std::size_t colon = at_label ? literal.find(":  ") : no_offset;
    if (colon == no_offset) return true;
    // PostgreSQL indents the later lines of a message with a tab.
    const std::size_t line = text.rfind('\n', at) + 1;
    const bool is_quoted = text[line] == '\t' || text.find(":  ", line) < at + colon;
    if (!is_quoted || !added_formats::uses_version_7()) return true;
  }
  return false;
}

}  // namespace oklog
