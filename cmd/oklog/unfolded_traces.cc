#include "cmd/oklog/unfolded_traces.h"

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/query/field_texts.h"

namespace oklog::cmd {
namespace {

// A shipper may wrap a JSON line in a field, and a second shipper may wrap the result again.
constexpr int wrappers_max = 2;

// A text whose bytes each carry a flag, so that marks and line breaks survive decoding.
struct flagged_text {
  static constexpr char marked = 1;
  static constexpr char line_break = 2;

  void append(const flagged_text& from, std::size_t begin, std::size_t end) {
    text.append(from.text, begin, end - begin);
    flags.append(from.flags, begin, end - begin);
  }

  std::string text;
  std::string flags;
};

flagged_text decoded_part(const flagged_text& from, std::size_t begin, std::size_t end) {
  const std::string_view text = std::string_view(from.text).substr(0, end);
  flagged_text out;
  while (begin < end) {
    const std::size_t backslash = std::min(text.find('\\', begin), end);
    out.append(from, begin, backslash);
    if (backslash == end) break;
    const text_escape escape = first_escape(text.substr(backslash));
    const bool any_marked =
        std::string_view(from.flags).substr(backslash, escape.size).find(flagged_text::marked) !=
        std::string_view::npos;
    out.text += escape.meant();
    out.flags.append(escape.bytes_used, any_marked ? flagged_text::marked : '\0');
    begin = backslash + escape.size;
  }
  return out;
}

// Most runtimes indent their frames. The others number them (PHP), draw a box around them (Rich),
// or end them with a method (Ruby) or with a line and column (browsers).
bool has_stack_frames(std::string_view value) {
  std::string_view before = take_until(value, '\n');
  while (!value.empty()) {
    const std::string_view line = take_until(value, '\n');
    const bool indented = line.starts_with('\t') || line.starts_with("  ");
    const bool numbered = line.size() > 1 && line[0] == '#' && is_digit(line[1]);
    if (indented || numbered || line.starts_with("│") || line.starts_with(" at ")) return true;
    for (const std::string_view one : {before, line}) {
      const std::string_view place = trim_right(one, "0123456789");
      const bool is_script =
          place.size() < one.size() && place.ends_with(':') && one.contains('@');
      if (is_script || one.contains(":in `") || one.contains(":in '")) return true;
    }
    before = line;
  }
  return false;
}

// Returns the offset of the next quote that begins a value, as in `a="`, `"a": "` or `["`. Python
// prints values in single quotes.
std::size_t find_value(std::string_view text, std::size_t from) {
  for (std::size_t at = text.find_first_of("\"'", from); at != text.npos;
       at = text.find_first_of("\"'", at + 1)) {
    const std::string_view before = trim_right(text.substr(from, at - from), " ");
    if (before.ends_with('=') || before.ends_with("\":") || before.ends_with("':")) return at;
    if (text[at] == '"' && before.ends_with('[')) return at;
  }
  return text.npos;
}

// Returns false, and leaves `line` unchanged, if none of its values holds a stack trace.
bool unfold_values(flagged_text& line, int wrappers_left) {
  const std::string_view text = line.text;
  flagged_text out;
  std::size_t copied = 0;
  for (std::size_t quote = find_value(text, 0); quote != text.npos;) {
    const std::size_t begin = quote + 1;
    // A long line may have been cut before the closing quote.
    const std::size_t end = std::min(find_closing_quote(text, begin, text[quote]), text.size());
    // A stray single quote must not hide the values behind it.
    const bool stray = end == text.size() && text[quote] == '\'';
    quote = find_value(text, stray ? begin : end);
    if (stray || text.substr(begin, end - begin).find("\\n") == text.npos) continue;
    flagged_text value = decoded_part(line, begin, end);
    if (has_stack_frames(value.text)) {
      for (std::size_t at = 0; at < value.text.size(); ++at) {
        if (value.text[at] == '\n') value.flags[at] = flagged_text::line_break;
      }
    } else if (wrappers_left == 0 || !unfold_values(value, wrappers_left - 1)) {
      continue;
    } else if (value.text.ends_with('\n')) {
      value.flags.back() = flagged_text::line_break;
    }
    out.append(line, copied, begin);
    out.append(value, 0, value.text.size());
    copied = end;
  }
  if (copied == 0) return false;
  out.append(line, copied, text.size());
  line = std::move(out);
  return true;
}

}  // namespace

std::vector<marked_line> unfold_traces(std::string_view line,
                                       const std::vector<text_span>& marked) {
  if (!line.contains("\\n")) return {};
  flagged_text all{std::string(line), std::string(line.size(), '\0')};
  for (const text_span& span : marked) {
    const std::size_t size = span.end - span.begin;
    all.flags.replace(span.begin, size, size, flagged_text::marked);
  }
  if (!unfold_values(all, wrappers_max)) return {};
  std::vector<marked_line> lines(1);
  for (std::size_t at = 0; at < all.text.size(); ++at) {
    if (all.flags[at] == flagged_text::line_break) {
      lines.emplace_back();
      continue;
    }
    marked_line& last = lines.back();
    const std::size_t column = last.text.size();
    last.text += all.text[at];
    if (all.flags[at] != flagged_text::marked) continue;
    if (last.marked.empty() || last.marked.back().end != column) {
      last.marked.push_back({column, column});
    }
    ++last.marked.back().end;
  }
  return lines;
}

}  // namespace oklog::cmd
