#include "query/yaml/yaml_mistakes.h"

#include <yaml-cpp/exceptions.h>

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

// Programs that write YAML wrap long values, but only on lines that are at least this long.
constexpr std::size_t yaml_wrapped_line_min = 72;
constexpr std::string_view hard_space = "\u00a0";
constexpr const char* hard_space_advice =
    "the line contains a non-breaking space, probably copied from a web page. Replace it with a "
    "normal space";
constexpr const char* backslash_advice =
    "a backslash in double quotes begins an escape sequence. Use single quotes for a Windows path "
    "or a regular expression";

bool is_one_of(std::string_view file, std::size_t at, std::string_view characters) {
  return at < file.size() && characters.find(file[at]) != characters.npos;
}

std::size_t yaml_line_start(std::string_view file, std::size_t at) {
  return file.substr(0, at).rfind('\n') + 1;
}

std::string quoting_advice(char first) {
  return std::string("a value that begins with ") + first + " must be in quotes";
}

// Returns the length of a leading "name:", or 0.
std::size_t yaml_key_size(std::string_view text) {
  std::size_t n = 0;
  while (n < text.size() && (is_alphanumeric(text[n]) || is_one_of(text, n, "_.-"))) ++n;
  return n > 0 && is_one_of(text, n, ":") ? n + 1 : 0;
}

// Returns how far the lines that continue the value at `at` should be indented at least.
std::size_t continuation_indent(std::string_view file, std::size_t at) {
  const std::size_t start = yaml_line_start(file, at);
  return std::min(file.find_first_not_of(" -", start) + 1, at) - start;
}

// Returns true if `lines` begins with a key, list item or comment instead of continuing a value.
bool follows_value(std::string_view lines, std::size_t indent, bool in_flow) {
  const std::string_view line = trim_left(lines, in_flow ? " {" : " ");
  const std::size_t key = yaml_key_size(line);
  const bool has_key = key > 0 && is_one_of(line, key, whitespace);
  if (!has_key && !line.starts_with("- ") && !line.starts_with('#')) return false;
  return (in_flow && has_key) || lines.size() - line.size() < indent;
}

// Returns true if the line feed at `at` looks as if a program had put it into a quoted value,
// either to wrap a long line or as the blank line that stands for a line break.
bool is_generated_break(std::string_view file, std::size_t at) {
  const std::string_view line = trim_right(file.substr(0, at).substr(yaml_line_start(file, at)));
  return (line.empty() || line.size() >= yaml_wrapped_line_min) && is_one_of(file, at + 1, " ");
}

// Returns true if the backslash at `at` is probably part of a regular expression or a Windows path.
bool is_accidental_escape(std::string_view file, std::size_t at) {
  if (is_one_of(file, at + 1, "bN_")) return true;  // yaml-cpp turns \N and \_ into invalid UTF-8.
  if (at + 2 >= file.size() || (!is_alphanumeric(file[at + 2]) && file[at + 2] != '{'))
    return false;
  const bool after_drive =
      at >= 3 && file[at - 1] == ':' && is_letter(file[at - 2]) && is_one_of(file, at - 3, "\" =(");
  return is_one_of(file, at + 1, after_drive ? "0aefvLPnrt" : "0aefvLP");
}

std::optional<yaml_finding> check_quoted(std::string_view file, std::size_t begin, bool in_flow) {
  const auto unclosed = [begin] { return yaml_finding{begin, std::string(yaml_open_quote)}; };
  const char quote = file[begin];
  std::optional<yaml_finding> escape;
  std::optional<std::size_t> indent;  // This is set if the value has several lines.
  for (std::size_t at = begin + 1; at < file.size(); ++at) {
    if (file[at] == '\n') {
      if (!indent) indent = continuation_indent(file, begin);
      if (in_flow && is_generated_break(file, at)) continue;
      if (follows_value(file.substr(at + 1), *indent, in_flow)) return unclosed();
    } else if (file[at] == '\\' && quote == '"') {
      if (!escape && is_accidental_escape(file, at)) escape = {at, backslash_advice};
      ++at;
    } else if (file[at] == quote) {
      if (quote == '\'' && is_one_of(file, at + 1, "'")) {
        ++at;
        continue;
      }
      // If text follows directly, this quote was meant to open another value.
      const bool ends = at + 1 == file.size() || is_one_of(file, at + 1, " \t\r\n,]}");
      return indent && !ends ? unclosed() : escape;
    }
  }
  return unclosed();
}

const char* odd_character_in(std::string_view value) {
  if (value.find(hard_space) != value.npos) return hard_space_advice;
  const auto contains = [value](std::string_view c) { return value.find(c) != value.npos; };
  constexpr std::string_view invisible[] = {"\u0085", "\u2002", "\u2003", "\u2007", "\u2009",
                                            "\u200b", "\u2028", "\u202f", "\u2060", "\ufeff"};
  if (std::ranges::any_of(invisible, contains) || value.starts_with("\u3000") ||
      value.ends_with("\u3000")) {
    return "the line contains an invisible character or an unusual space. Remove it, or put the "
           "value in quotes";
  }
  const bool curly = (value.starts_with("\u201c") && value.ends_with("\u201d")) ||
                     (value.starts_with("\u2018") && value.ends_with("\u2019"));
  return curly ? "YAML does not recognize curly quotes. Replace them with straight ones" : nullptr;
}

std::optional<yaml_finding> check_plain(std::string_view file, std::size_t at,
                                        std::string_view value, bool in_flow) {
  if (const char* why = odd_character_in(value)) return yaml_finding{at, why};
  // The value differs from the file only where yaml-cpp has joined two lines.
  for (std::string_view rest = value;;) {
    const auto same = std::ranges::mismatch(rest, file.substr(at)).in1 - rest.begin();
    at += static_cast<std::size_t>(same);
    rest = trim_left(rest.substr(static_cast<std::size_t>(same)));
    if (rest.empty() || same == 0) break;
    const bool wrapped = at - yaml_line_start(file, at) >= yaml_wrapped_line_min;
    at = std::min(file.find_first_not_of(whitespace, at), file.size());
    const bool separate = in_flow || rest.starts_with("- ") || yaml_key_size(rest) > 0 ||
                          (rest.starts_with('/') && value.starts_with('/'));
    if (separate && !wrapped) {
      return yaml_finding{at,
                          "this line would be joined to the value on the line before it. Check its "
                          "indentation, and look for a missing dash, comma or space after a colon"};
    }
  }
  if (!file.substr(at).starts_with(" #") || at + 2 == file.size()) return std::nullopt;
  // A number, size, duration or switch cannot continue with a word.
  const bool complete = value == "true" || value == "false" ||
                        (is_one_of(value, 0, "0123456789") && value.find(' ') == value.npos);
  if (is_one_of(file, at + 2, " \t\r\n#") || (complete && !is_digit(file[at + 2]))) return {};
  return yaml_finding{at,
                      "the # begins a comment, which cuts off the value. Put the value in quotes, "
                      "or add a space after the # if it is a comment"};
}

// Returns true for paths, names and regular expressions that a line break would keep from matching.
bool takes_one_line(std::string_view key) {
  constexpr std::string_view endings[] = {"path",  "paths",  "file", "exclude",
                                          "topic", "topics", "mask", "multiline"};
  return std::ranges::any_of(endings, [key](std::string_view end) { return key.ends_with(end); });
}

}  // namespace

std::optional<yaml_finding> check_yaml_scalar(std::string_view file, std::size_t at,
                                              std::string_view key, std::string_view value,
                                              bool in_flow) {
  while (is_one_of(file, at, "&!#")) {  // Skip the anchor, the tag and any comments after them.
    if (file[at] == '!' && is_one_of(file, at + 1, " \t\r\n")) return check_yaml_tag(at, "! ");
    at = file.find_first_of(file[at] == '#' ? "\n" : " \t\r\n,[]{}", at);
    at = std::min(file.find_first_not_of(whitespace, at), file.size());
  }
  if (is_one_of(file, at, "\"'")) return check_quoted(file, at, in_flow);
  if (!is_one_of(file, at, "|>")) return check_plain(file, at, value, in_flow);
  // A value such as >5 is the header of an empty block of text.
  if (value.empty()) return yaml_finding{at, quoting_advice(file[at])};
  if (value.find('\n') == value.npos || !takes_one_line(key)) return std::nullopt;
  return yaml_finding{at,
                      "a value that is written with | or > keeps its line breaks, including the "
                      "last one. Write it on one line in single quotes, and use a list for "
                      "several values"};
}

std::optional<yaml_finding> check_yaml_tag(std::size_t at, std::string_view tag) {
  constexpr std::string_view standard = "tag:yaml.org,2002:";
  constexpr std::string_view harmless[] = {"str", "int", "float", "bool", "seq", "map"};
  if (tag == "?" || tag == "!") return std::nullopt;  // yaml-cpp uses these if there is no tag.
  if (tag.starts_with(standard) && std::ranges::count(harmless, tag.substr(standard.size())) > 0) {
    return std::nullopt;
  }
  return yaml_finding{at, quoting_advice('!') + ", because oklog does not support YAML tags"};
}

std::optional<yaml_finding> check_yaml_characters(std::string_view file) {
  for (std::size_t at = 0; at < file.size(); ++at) {
    const std::string_view rest = file.substr(at);
    const bool control = static_cast<unsigned char>(file[at]) < ' ';
    if (control && !is_one_of(file, at, "\t\n\x1b") && !rest.starts_with("\r\n")) {
      return yaml_finding{at, "the line contains the control character " +
                                  excerpt(rest.substr(0, 1)) +
                                  ". Save the file as UTF-8 text with LF or CRLF line endings"};
    }
    const bool directive = file[at] == '%' && (at == 0 || file[at - 1] == '\n');
    if (directive && !rest.starts_with("%YAML ") && !rest.starts_with("%TAG ")) {
      return yaml_finding{at, "YAML ignores a line that begins with %. For a comment, use #"};
    }
  }
  return std::nullopt;
}

yaml_finding explain_yaml_error(std::string_view file, std::size_t at, const std::string& why) {
  if (auto odd = check_yaml_characters(file); odd && odd->at <= at) return *odd;
  const std::size_t start = yaml_line_start(file, at);
  const std::string_view line = file.substr(start, file.find('\n', start) - start);
  if (line.substr(0, line.find_first_not_of(" \t")).find('\t') != line.npos) {
    return {at, "the line is indented with a tab, but YAML requires spaces"};
  }
  const std::size_t previous = start == 0 ? 0 : yaml_line_start(file, start - 1);
  const std::size_t space = file.substr(0, start + line.size()).rfind(hard_space);
  if (space != file.npos && space >= previous) return {space, hard_space_advice};
  if (line.starts_with("```")) {
    return {at, "the line is a Markdown code fence that was copied with the config. Remove it"};
  }
  for (const std::size_t begin : {previous, start}) {
    if (!trim_left(file.substr(begin), " \t").starts_with("//")) continue;
    return {begin, "a comment must begin with # instead of //"};
  }
  const std::string said = printable(why);
  if (why.starts_with(YAML::ErrorMsg::INVALID_ESCAPE) || why == YAML::ErrorMsg::INVALID_HEX) {
    return {at, backslash_advice};
  }
  if (why.starts_with(YAML::ErrorMsg::INVALID_UNICODE)) {
    return {at, "this escape sequence is not a whole character. Write the character itself"};
  }
  if (is_one_of(file, at, "*@%`")) return {at, said + "; " + quoting_advice(file[at])};
  const std::size_t colon = line.find(": ");
  if (colon != line.npos && is_one_of(line, colon + 2, "*&!|>[{")) {
    return {at, said + "; if it is meant as text, " + quoting_advice(line[colon + 2])};
  }
  if (colon != line.npos && why == YAML::ErrorMsg::MAP_VALUE && start + colon < at) {
    return {at, said + "; a value that contains a colon and a space must be in quotes"};
  }
  if (why != YAML::ErrorMsg::MAP_VALUE && why != YAML::ErrorMsg::END_OF_MAP) return {at, said};
  return {at, said + "; check the indentation, colons and quotes on this line and the one before"};
}

}  // namespace oklog
