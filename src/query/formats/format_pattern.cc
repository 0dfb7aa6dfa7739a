#include "query/formats/format_pattern.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/query/matcher.h"
#include "oklog/query/terminal.h"
#include "query/formats/layout_matcher.h"
#include "query/match/regexes.h"

namespace oklog {
namespace {

using part_kind = layout_part::kind;

constexpr std::size_t format_field_name_bytes_max = 64;
constexpr int format_regex_program_max = 1000;
constexpr std::size_t specific_layout_bytes_min = 3;
constexpr std::size_t typed_part_strength = 2;
constexpr std::size_t time_part_strength = 8;

constexpr auto placeholder_types =
    std::to_array<std::pair<std::string_view, part_kind>>({{"text", part_kind::text},
                                                           {"lines", part_kind::lines},
                                                           {"word", part_kind::word},
                                                           {"level", part_kind::level},
                                                           {"number", part_kind::number},
                                                           {"duration", part_kind::duration},
                                                           {"time", part_kind::time}});

bool is_duration_unit(std::string_view word) {
  return word == "ns" || word == "us" || word == "ms" || word == "s";
}

part_kind default_placeholder_type(std::string_view name) {
  if (name == "time") return part_kind::time;
  if (name == "level") return part_kind::level;
  if (name == "duration") return part_kind::duration;
  return name == "client" || name == "upstream" ? part_kind::word : part_kind::text;
}

// Returns true if only the text after such a part can tell where the part ends.
bool is_open_ended(part_kind type) {
  return type == part_kind::text || type == part_kind::lines || type == part_kind::word ||
         type == part_kind::level;
}

std::size_t visible_bytes(std::string_view text) {
  return text.size() - static_cast<std::size_t>(std::ranges::count(text, ' '));
}

std::size_t part_strength(const layout_part& part) {
  switch (part.type) {
    case part_kind::literal:
      return visible_bytes(part.text);
    case part_kind::time:
      return time_part_strength + part.text.size();
    case part_kind::choice:
      return std::ranges::min_element(part.choices, {}, &std::string::size)->size();
    case part_kind::level:
    case part_kind::number:
    case part_kind::duration:
      return typed_part_strength;
    default:
      return 0;
  }
}

}  // namespace

line_level level_in_format(const level_aliases& words, std::string_view word) {
  const auto own = words.find(word);
  return own != words.end() ? own->second : level_of_word(word);
}

result<format_pattern> format_pattern::from_layout(std::string_view layout, use purpose) {
  format_pattern pattern;
  pattern.purpose_ = purpose;
  std::vector<layout_part>& parts = pattern.parts_;
  while (!layout.empty()) {
    const bool doubled = layout.starts_with("{{") || layout.starts_with("}}");
    if (layout.front() == '{' && !doubled) {
      const std::size_t end = layout.find_first_of("{}", 1);
      if (end == layout.npos || layout[end] != '}') {
        return fail(errc::invalid, "the placeholder at \"" + excerpt(layout, 20) +
                                       "\" has no closing brace. Write {{ for a literal brace");
      }
      TRY(pattern.add_placeholder(layout.substr(1, end - 1)));
      layout.remove_prefix(end + 1);
      continue;
    }
    if (parts.empty() || parts.back().type != part_kind::literal) parts.emplace_back();
    parts.back().text += layout.front();
    layout.remove_prefix(doubled ? 2 : 1);
  }
  TRY(pattern.finish_layout());
  return pattern;
}

result<> format_pattern::add_placeholder(std::string_view inside) {
  layout_part part;
  part.written = "{" + std::string(inside) + "}";
  std::string_view type = inside;
  const std::string_view name = take_until(type, ':');
  const auto* const named =
      std::ranges::find(placeholder_types, type, &std::pair<std::string_view, part_kind>::first);
  std::string unit;
  if (type.empty()) {
    part.type = default_placeholder_type(name);
  } else if (named != placeholder_types.end()) {
    part.type = named->second;
  } else if (is_duration_unit(type)) {
    part.type = part_kind::number;
    unit = type;
  } else if (name == "time" && type.find('%') == type.npos) {
    part.type = part_kind::time;
    part.text = type;
  } else if (type.find('|') != type.npos) {
    part.type = part_kind::choice;
    for (const std::string_view one : split(type, '|')) {
      part.choices.emplace_back(one);
      if (one.empty() || one[0] == ' ' || one[0] == '\n') {
        part.first_bytes.set();
      } else {
        part.first_bytes.set(static_cast<unsigned char>(one[0]));
      }
    }
  } else if (name == "time") {
    return fail(errc::invalid, "write {time} without a layout, because oklog detects the layout");
  } else {
    return fail(errc::invalid, excerpt(part.written) +
                                   " has an unknown type. The types are text, lines, word, number, "
                                   "level, time, duration, a unit (s, ms, us or ns), and a list of "
                                   "choices such as GET|POST");
  }
  if (name == "duration" && part.type != part_kind::duration && unit.empty()) {
    return fail(errc::invalid,
                "a duration needs a unit. Write {duration:ms} for a plain number of "
                "milliseconds, or {duration} if the text includes the unit");
  }
  if (name == "time" && part.type != part_kind::time) {
    return fail(errc::invalid, "{time} cannot have the type " + excerpt(type));
  }
  if (name != "_") {
    part.capture = static_cast<int>(captures_.size());
    TRY(add_capture(name, std::move(unit)));
    captures_.back().is_veto = type == "|";
  }
  parts_.push_back(std::move(part));
  return {};
}

result<> format_pattern::add_capture(std::string_view name, std::string unit) {
  const auto is_name_byte = [](char c) { return is_alphanumeric(c) || c == '_'; };
  if (name.empty() || name.size() > format_field_name_bytes_max || !is_letter(name.front()) ||
      !std::ranges::all_of(name, is_name_byte)) {
    return fail(errc::invalid,
                "\"" + excerpt(name, 40) +
                    "\" is not a field name. Use letters, digits and underscores, write {_} to "
                    "skip text, and write {{ for a literal brace");
  }
  if (name == "topic" || name == "service_name") {
    return fail(errc::invalid, "a format cannot set the field " + std::string(name));
  }
  if (name == "time" && purpose_ == use::field) {
    return fail(errc::invalid, "only a pattern under `entries` can have the entry's time");
  }
  if (has_capture(name)) {
    return fail(errc::invalid, "the field " + std::string(name) + " occurs twice in the pattern");
  }
  if (captures_.size() == format_captures_max) {
    return fail(errc::invalid,
                "a pattern can have at most " + std::to_string(format_captures_max) + " fields");
  }
  captures_.push_back({std::string(name), std::move(unit)});
  return {};
}

result<> format_pattern::finish_layout() {
  if (parts_.empty()) return fail(errc::invalid, "the pattern is empty");
  const bool has_anchor =
      parts_.front().type == part_kind::literal && !trim(parts_.front().text, " ").empty();
  if (purpose_ == use::field && !has_anchor) {
    return fail(errc::invalid,
                "a field's pattern must begin with the text that precedes the value, as in "
                "'took {duration:ms} ms'");
  }
  if (purpose_ == use::field) {
    // Search for the literal up to its first gap, because a gap may have more spaces in the text.
    const std::string& literal = parts_.front().text;
    parts_.front().anchor.emplace(
        literal.substr(0, literal.find_first_of(" \n", literal.find_first_not_of(" \n"))));
  }
  std::size_t fixed_bytes = 0;
  for (const layout_part& part : parts_) {
    strength_ += part_strength(part);
    fixed_bytes += part.type == part_kind::choice ? part_strength(part) : visible_bytes(part.text);
  }
  if (fixed_bytes < specific_layout_bytes_min) strength_ = 0;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    layout_part& part = parts_[i];
    if (i + 1 == parts_.size() || !is_open_ended(part.type)) continue;
    const layout_part& next = parts_[i + 1];
    if (next.type != part_kind::literal) {
      return fail(errc::invalid, "put some text between " + excerpt(part.written) + " and " +
                                     excerpt(next.written) + " to show where the first one ends");
    }
    const bool opened =
        i > 0 && parts_[i - 1].type == part_kind::literal && parts_[i - 1].text.ends_with('[');
    if (part.type == part_kind::text && opened && next.text.starts_with(']')) {
      part.type = part_kind::bracketed;
    }
    has_inner_text_ = has_inner_text_ || part.type == part_kind::text;
  }
  return {};
}

result<format_pattern> format_pattern::from_regex(const std::string& regex, const std::string& unit,
                                                  use purpose) {
  TRY(matcher::make(regex, true));  // Applies the usual limits and error messages.
  format_pattern pattern;
  pattern.purpose_ = purpose;
  pattern.regex_ = std::make_shared<const re2::RE2>("(?m)" + regex, regex_options({}));
  const re2::RE2& compiled = *pattern.regex_;
  if (!compiled.ok() || compiled.ProgramSize() > format_regex_program_max ||
      std::cmp_greater(compiled.NumberOfCapturingGroups(), format_captures_max)) {
    return fail(errc::invalid,
                "the regular expression is too large. Use smaller repetition counts and at most " +
                    std::to_string(format_captures_max) + " groups, or write a layout instead");
  }
  for (const auto& [group, name] : compiled.CapturingGroupNames()) {
    TRY(pattern.add_capture(name, name == "duration" ? unit : ""));
    pattern.groups_.push_back(group);
  }
  if (!unit.empty() && (!is_duration_unit(unit) || !pattern.has_capture("duration"))) {
    return fail(errc::invalid, "`unit` must be s, ms, us or ns, and needs a group named duration");
  }
  // The bounds of all matches are far apart if the expression accepts almost any line.
  std::string lowest;
  std::string highest;
  const bool is_bounded =
      compiled.PossibleMatchRange(&lowest, &highest, 2) && !lowest.empty() && lowest.front() > ' ';
  pattern.strength_ = is_bounded || pattern.has_capture("time") ? 2 * time_part_strength : 0;
  return pattern;
}

bool format_pattern::has_capture(std::string_view name) const {
  return std::ranges::find(captures_, name, &pattern_capture::name) != captures_.end();
}

bool format_pattern::match_at_label(pattern_match& state) const {
  return regex_ ? match(state) : search_layout(parts_, state, true);
}

bool format_pattern::match(pattern_match& state) const {
  if (regex_) return match_regex(state);
  return purpose_ == use::entry ? match_layout(parts_, state) : search_layout(parts_, state);
}

bool format_pattern::match_regex(pattern_match& state) const {
  // RE2 returns a null pointer for an unmatched group, so the input must not be null.
  const re2::StringPiece text(state.text.empty() ? "" : state.text.data(), state.text.size());
  const auto anchor = purpose_ == use::entry ? re2::RE2::ANCHOR_START : re2::RE2::UNANCHORED;
  std::array<re2::StringPiece, format_captures_max + 1> groups;
  const int wanted = groups_.empty() ? 0 : groups_.back() + 1;
  if (!regex_->Match(text, 0, text.size(), anchor, groups.data(), wanted)) return false;
  for (std::size_t i = 0; i < groups_.size(); ++i) {
    const re2::StringPiece& found = groups[static_cast<std::size_t>(groups_[i])];
    state.spans[i] = {found.data(), found.size()};
  }
  return true;
}

std::string format_pattern::failed_part(const pattern_match& state) const {
  if (regex_) return "";
  if (state.failed_part >= parts_.size()) return "the end of the line";
  const layout_part& part = parts_[state.failed_part];
  return part.type == part_kind::literal ? "\"" + excerpt(part.text) + "\"" : excerpt(part.written);
}

}  // namespace oklog
