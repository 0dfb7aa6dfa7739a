#include "query/match/regexes.h"

#include <algorithm>

#include "oklog/base/query_problem.h"
#include "oklog/base/utf8.h"
#include "oklog/query/pattern_list.h"
#include "oklog/query/terminal.h"
#include "query/match/line_text.h"
#include "query/match/simple_case.h"

namespace oklog {

namespace {

re2::StringPiece piece(std::string_view text) {
  return {text.data(), text.size()};
}

// Whether a group such as (?i-m) switches multi-line matching off.
bool clears_multi_line(std::string_view pattern) {
  for (std::size_t at = pattern.find("(?"); at != std::string_view::npos;
       at = pattern.find("(?", at + 2)) {
    bool minus = false;
    for (const char c : pattern.substr(at + 2)) {
      if (c == '-') minus = true;
      if (minus && c == 'm') return true;
      if (c != '-' && (c < 'A' || c > 'z')) break;
    }
  }
  return false;
}

// Whether the pattern, made multi-line and unable to match a line feed, finds in a text every line
// that it matches alone. Where the pattern's bytes leave a doubt (an escaped backslash before A),
// the answer is no.
bool safe_over_lines(std::string_view pattern) {
  for (const std::string_view anchor : {"\\A", "\\z", "\\C"}) {
    if (pattern.find(anchor) != std::string_view::npos) return false;
  }
  return !clears_multi_line(pattern);
}

// Tied to one end of the record: RE2 then gives a line up at its first bytes, where a search over
// line ends reads all of it.
bool anchored(std::string_view pattern) {
  if (pattern.find('|') != std::string_view::npos) return false;
  const bool escaped = pattern.size() > 1 && pattern[pattern.size() - 2] == '\\';
  return pattern.starts_with('^') || (pattern.ends_with('$') && !escaped);
}

// Each one's syntax, and the size of all.
result<int> check(const std::vector<std::string>& patterns, const regex_rules& rules) {
  int size = 0;
  for (const std::string& pattern : patterns) {
    const re2::RE2 re(pattern, regex_options(rules));
    if (!re.ok()) return regex_error(re);
    size += re.ProgramSize();
    if (size > regex_program_max) return regex_too_large(pattern);
  }
  return size;
}

// (?:a)|(?:b), or nothing where a pattern would not keep its meaning: \Q need not end.
std::string alternation(const std::vector<std::string>& patterns) {
  std::string out;
  for (const std::string& pattern : patterns) {
    if (pattern.find("\\Q") != std::string::npos) return {};
    out += (out.empty() ? "(?:" : "|(?:") + pattern + ")";
  }
  return out;
}

std::vector<std::string> quoted(const std::vector<std::string>& literals, bool simple_case) {
  std::vector<std::string> out;
  out.reserve(literals.size());
  for (const std::string& literal : literals) {
    out.push_back(simple_case ? with_simple_case(escape_regex(literal))
                              : re2::RE2::QuoteMeta(literal));
  }
  return out;
}

}  // namespace

re2::RE2::Options regex_options(const regex_rules& rules) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(rules.memory);
  options.set_case_sensitive(!rules.ignore_case);
  return options;
}

compiled_regex::compiled_regex(const std::string& pattern, const regex_rules& rules,
                               std::int64_t memory)
    : alone(pattern, [&] {
        re2::RE2::Options options = regex_options(rules);
        options.set_max_mem(memory);
        return options;
      }()) {
  if (!alone.ok()) return;
  if (!rules.literal) reads = reads_of(pattern);
  if (!rules.literal && (!safe_over_lines(pattern) || anchored(pattern))) return;
  overlooks = reads;
  const std::string before_cr = reads.end ? ending_before_cr(pattern) : "";
  if (!before_cr.empty()) overlooks.end = false;
  re2::RE2::Options options = alone.options();
  options.set_never_nl(true);
  over_lines =
      std::make_unique<re2::RE2>("(?m)" + (before_cr.empty() ? pattern : before_cr), options);
  if (!over_lines->ok()) over_lines.reset();
}

bool compiled_regex::matches(std::string_view record) const {
  return alone.Match(piece(record), 0, record.size(), re2::RE2::UNANCHORED, nullptr, 0);
}

bool compiled_regex::matches(const line_text& text, std::string_view record) const {
  if (matches(reads.text() ? text.view() : record)) return true;
  return reads.text() && reads.codes && !text.whole() && matches(record);
}

result<regexes> regexes::make(const std::vector<std::string>& given, const regex_rules& rules) {
  const std::vector<std::string> patterns =
      rules.literal ? quoted(given, rules.simple_case) : given;
  regexes out;
  TRY_LET(out.program_, check(patterns, rules));
  if (patterns.size() > 1) {
    const std::string together = alternation(patterns);
    if (!together.empty()) {
      auto one = std::make_unique<const compiled_regex>(together, rules, rules.memory);
      if (one->alone.ok()) out.all_.push_back(std::move(one));
    }
  }
  const std::int64_t share = rules.memory / std::max<std::int64_t>(1, std::ssize(patterns));
  const bool together = !out.all_.empty();
  for (const std::string& pattern : patterns) {
    auto re = std::make_unique<const compiled_regex>(pattern, rules, share);
    if (!re->alone.ok()) return regex_too_large(pattern);
    (together ? out.deciding_ : out.all_).push_back(std::move(re));
  }
  for (const auto& re : out.all_) {
    out.reads_.add(re->reads);
    if (re->over_lines) out.overlooks_.add(re->overlooks);
  }
  return out;
}

template <class Fn>
bool regexes::any(Fn&& matches) const {
  if (!std::any_of(all_.begin(), all_.end(), matches)) return false;
  return deciding_.empty() || std::any_of(deciding_.begin(), deciding_.end(), matches);
}

bool regexes::match(std::string_view record, bool valid) const {
  const bool characters = reads_.characters && !valid;
  if (!reads_.text() || line_text::is_whole(record, characters)) {
    return any([&](const auto& re) { return re->matches(record); });
  }
  const line_text text(record, characters);
  return any([&](const auto& re) { return re->matches(text, record); });
}

std::size_t regexes::propose(std::size_t number, std::string_view text, std::size_t from) const {
  const re2::RE2* const over_lines = all_[number]->over_lines.get();
  if (over_lines == nullptr) return from;
  // Without the last line feed, so that no match is found behind it.
  const std::string_view rest = text.substr(from, text.size() - 1 - from);
  re2::StringPiece found;
  if (!over_lines->Match(piece(rest), 0, rest.size(), re2::RE2::UNANCHORED, &found, 1)) {
    return std::string_view::npos;
  }
  return from + static_cast<std::size_t>(found.data() - rest.data());
}

namespace {

bool holds(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

// The ^ of [^a]. Behind an escaped bracket it is an anchor.
bool negates_class(std::string_view regex, std::size_t at) {
  return at > 0 && regex[at - 1] == '[' && (at < 2 || regex[at - 2] != '\\');
}

void read_escape(char escaped, regex_reads& r) {
  r.characters = true;
  r.begin = r.begin || escaped == 'A';
  r.end = r.end || escaped == 'z';
  const bool octal = escaped >= '0' && escaped <= '7';
  r.codes = r.codes || octal || escaped == 'r' || escaped == 'x' || escaped == 'C';
}

}  // namespace

std::size_t class_end(std::string_view regex, std::size_t at) {
  std::size_t i = at + 1;
  if (i < regex.size() && regex[i] == '^') ++i;
  if (i < regex.size() && regex[i] == ']') ++i;  // one of its characters
  for (; i < regex.size() && regex[i] != ']'; ++i) {
    if (regex[i] == '\\') {
      ++i;
    } else if (regex.substr(i).starts_with("[:")) {
      const std::size_t named = regex.find(":]", i + 2);  // without it, these are two characters
      if (named != regex.npos) i = named + 1;
    }
  }
  return std::min(i + 1, regex.size());
}

void regex_reads::add(const regex_reads& other) {
  begin = begin || other.begin;
  end = end || other.end;
  characters = characters || other.characters;
  codes = codes || other.codes;
}

regex_reads reads_of(std::string_view regex) {
  regex_reads r;
  for (std::size_t i = 0; i < regex.size(); ++i) {
    const char c = regex[i];
    r.begin = r.begin || (c == '^' && !negates_class(regex, i));
    r.end = r.end || c == '$';
    r.characters = r.characters || c == '.' || c == '[';
    r.codes = r.codes || c == '\r' || c == '\0';
    if (c == '\\' && i + 1 < regex.size()) read_escape(regex[i + 1], r);
  }
  const bool surrogates = !valid_utf8(regex);  // RE2 takes them for characters
  r.characters = r.characters || surrogates || holds(regex, replacement_character);
  r.codes = r.codes || surrogates || holds(regex, byte_order_mark);
  return r;
}

std::string ending_before_cr(std::string_view regex) {
  std::string out;
  for (std::size_t i = 0; i < regex.size();) {
    std::size_t end = i + 1;
    if (regex[i] == '\\') {
      ++end;
      // A quote has its own rules; a word's border looks at what stands behind `$`.
      if (end > regex.size() || holds("QbB", regex.substr(i + 1, 1))) return {};
    } else if (regex[i] == '[') {
      end = class_end(regex, i);
    }
    if (regex[i] == '$') {
      out += "(?:\\r?$)";
    } else {
      out += regex.substr(i, end - i);
    }
    i = end;
  }
  // What asks for a beginning behind `$` is content with an empty line, but not with its CR.
  return "(?:" + out + ")|^\\r$";
}

namespace {

std::string_view go_words(re2::RE2::ErrorCode code) {
  switch (code) {
    case re2::RE2::ErrorBadEscape:
      return "invalid escape sequence";
    case re2::RE2::ErrorBadCharClass:
      return "invalid character class";
    case re2::RE2::ErrorBadCharRange:
      return "invalid character class range";
    case re2::RE2::ErrorMissingBracket:
      return "missing closing ]";
    case re2::RE2::ErrorMissingParen:
      return "missing closing )";
    case re2::RE2::ErrorUnexpectedParen:
      return "unexpected )";
    case re2::RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    case re2::RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case re2::RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case re2::RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case re2::RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case re2::RE2::ErrorBadUTF8:
      return "invalid UTF-8";
    case re2::RE2::ErrorBadNamedCapture:
      return "invalid named capture";
    case re2::RE2::ErrorPatternTooLarge:
      return "expression too large";
    default:
      return "internal error";
  }
}

}  // namespace

std::string regex_syntax_problem(const re2::RE2& re) {
  const std::string& arg =
      re.error_code() == re2::RE2::ErrorPatternTooLarge ? re.pattern() : re.error_arg();
  return "error parsing regexp: " + std::string(go_words(re.error_code())) + ": `" + excerpt(arg) +
         "`";
}

std::string regex_size_problem(const std::string& pattern) {
  return "error parsing regexp: expression too large: `" + excerpt(pattern) + "`";
}

error regex_error(const re2::RE2& re) {
  const re2::RE2::ErrorCode code = re.error_code();
  if (code == re2::RE2::ErrorPatternTooLarge) return regex_too_large(re.pattern());
  const char* const problem = code == re2::RE2::ErrorMissingParen     ? "regex_parenthesis"
                              : code == re2::RE2::ErrorMissingBracket ? "regex_bracket"
                                                                      : "regex_syntax";
  return with_query_problem(fail(errc::invalid, "compiling regex: " + regex_syntax_problem(re)),
                            problem, {{"part", excerpt(re.error_arg())}});
}

error regex_too_large(const std::string& pattern) {
  return with_query_problem(fail(errc::invalid, "compiling regex: " + regex_size_problem(pattern)),
                            "regex_size");
}

}  // namespace oklog
