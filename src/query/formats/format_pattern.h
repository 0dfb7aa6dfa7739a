// One pattern of a log format. It is a layout, which is literal text with placeholders such as
// `{pid:number}`, or a regular expression with named groups. Immutable and thread-safe.
#pragma once

#include <algorithm>
#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/find_bytes.h"
#include "oklog/base/result.h"
#include "oklog/query/level.h"

namespace re2 {
class RE2;
}

namespace oklog {

inline constexpr std::size_t format_pattern_bytes_max = 1024;
inline constexpr std::size_t format_captures_max = 32;

// Orders words by their length first, because most comparisons then need not read their text.
struct shorter_word_first {
  using is_transparent = void;
  bool operator()(std::string_view a, std::string_view b) const {
    if (a.size() != b.size() || a.empty()) return a.size() < b.size();
    return a[0] != b[0] ? a[0] < b[0] : a < b;
  }
};

// A format's own words for levels.
using level_aliases = std::map<std::string, line_level, shorter_word_first>;
line_level level_in_format(const level_aliases& words, std::string_view word);

// Returns the length of the timestamp or time of day at the start of the text, or 0.
std::size_t timestamp_size(std::string_view text);

struct pattern_capture {
  std::string name;
  std::string unit = {};  // This is appended to the value.
  bool is_veto = false;   // If true, a match leaves the field absent. It is written {NAME:|}.
};

// The state of matching one text against any number of patterns.
struct pattern_match {
  pattern_match(std::string_view subject, const level_aliases& words)
      : text(subject), first_line_end(std::min(text.find('\n'), text.size())), levels(words) {}

  std::string_view value(std::size_t capture) const {
    return {spans[capture].begin, spans[capture].size};
  }

  struct span {
    const char* begin;
    std::size_t size;
  };
  std::string_view text;
  std::size_t first_line_end;
  const level_aliases& levels;
  std::array<span, format_captures_max> spans;  // Only the last pattern's captures are set.
  // The first part of the last layout that never matched, and the offset at which it was tried.
  std::size_t failed_part = 0;
  std::size_t failed_at = 0;
  // The last timestamp, which most patterns of a format look for at the same offset.
  std::size_t time_at = std::string_view::npos;
  std::size_t time_size = 0;
  std::string_view time_example;  // The last example that this timestamp resembled.
};

struct layout_part {
  enum class kind : std::uint8_t {
    literal,
    text,
    bracketed,  // Text between square brackets, which may contain pairs of brackets.
    lines,
    word,
    level,
    number,
    duration,
    time,
    choice
  };
  kind type = kind::literal;
  std::string text = {};  // The literal, or the example of a timestamp.
  std::vector<std::string> choices = {};
  std::bitset<256> first_bytes = {};  // The bytes at which one of the choices may match.
  int capture = -1;
  std::string written = {};  // The part as its author wrote it.
  std::optional<byte_finder> anchor = {};  // This finds the first part of a field's pattern.
};

class format_pattern {
 public:
  // An entry's pattern must match from the start of the text to the end of a line. A field's
  // pattern may match anywhere.
  enum class use : std::uint8_t { entry, field };

  static result<format_pattern> from_layout(std::string_view layout, use purpose);
  // `unit` is the unit of the group `duration`, or "" if the group includes its unit.
  static result<format_pattern> from_regex(const std::string& regex, const std::string& unit,
                                           use purpose);

  bool match(pattern_match& state) const;
  // Like match() for a field's pattern, but a label such as PostgreSQL's "LOG:  " at the start of
  // the layout must be the first label of a line, because a message may quote one.
  bool match_at_label(pattern_match& state) const;
  const std::vector<pattern_capture>& captures() const { return captures_; }
  bool has_capture(std::string_view name) const;
  // Measures how much of a line the pattern prescribes. It is 0 if the pattern has almost no
  // literal text, and so matches the lines of many programs.
  std::size_t strength() const { return strength_; }
  // Returns true if this is a layout that accepts any text somewhere before its last part.
  bool has_inner_text() const { return has_inner_text_; }
  // Returns the part of a layout at which match() failed, or "" for a regular expression.
  std::string failed_part(const pattern_match& state) const;

 private:
  result<> add_placeholder(std::string_view inside);
  result<> add_capture(std::string_view name, std::string unit);
  result<> finish_layout();
  bool match_regex(pattern_match& state) const;

  use purpose_ = use::entry;
  std::vector<layout_part> parts_;
  std::shared_ptr<const re2::RE2> regex_;
  std::vector<int> groups_;  // The regular expression's group for each capture.
  std::vector<pattern_capture> captures_;
  std::size_t strength_ = 0;
  bool has_inner_text_ = false;
};

}  // namespace oklog
