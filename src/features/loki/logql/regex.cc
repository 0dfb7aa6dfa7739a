#include "features/loki/logql/regex.h"

#include <string>

#include "oklog/base/text.h"
#include "query/match/regexes.h"

namespace oklog::logql {
namespace {

// Rewrites (?<name>...), which Go accepts, because this version of RE2 only accepts (?P<name>...).
std::string with_python_groups(std::string_view pattern) {
  std::string out;
  while (!pattern.empty()) {
    std::size_t size = 1;
    if (pattern.starts_with("\\Q")) {
      size = pattern.find("\\E");
    } else if (pattern[0] == '\\') {
      size = 2;
    } else if (pattern[0] == '[') {
      size = class_end(pattern, 0);
    } else if (pattern.starts_with("(?<") && pattern.find_first_of("=!", 3) != 3) {
      out += "(?P";
      pattern.remove_prefix(2);
    }
    const std::string_view piece = pattern.substr(0, size);
    out += piece;
    pattern.remove_prefix(piece.size());
  }
  return out;
}

}  // namespace

result<regex_ptr> compile_regex(std::string_view pattern) {
  const std::string text = with_python_groups(pattern);
  if (text.size() > pattern_bytes_max) return fail(errc::invalid, regex_size_problem(text));
  auto re = std::make_shared<const re2::RE2>(text, regex_options({}));
  if (!re->ok()) return fail(errc::invalid, regex_syntax_problem(*re));
  if (re->ProgramSize() > regex_program_max) return fail(errc::invalid, regex_size_problem(text));
  return re;
}

result<regex_ptr> compile_label_regex(std::string_view pattern) {
  TRY(compile_regex(pattern));  // Check it unwrapped first, or `a)|(b` would be accepted.
  return compile_regex("^(?s:" + std::string(pattern) + ")$");
}

}  // namespace oklog::logql
