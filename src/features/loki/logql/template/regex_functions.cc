// Implements the functions whose first two arguments are a regex and a string. Invalid bytes in the
// string are first replaced with U+FFFD, because `.` would not match them.
#include "features/loki/logql/replacement_text.h"
#include "features/loki/logql/template/characters.h"
#include "features/loki/logql/template/function.h"

namespace oklog::logql::templates {
namespace {

using regex_groups = std::vector<re2::StringPiece>;

// A regex that is not a literal must be compiled for each line, which costs many steps.
result<regex_ptr> regex_argument(const call& c) {
  if (c.prepared.regex) return *c.prepared.regex;
  TRY_LET(regex_ptr re, compile_regex(c.text(0)));
  TRY(c.budget.spend(100 + c.text(0).size() + 2 * static_cast<std::size_t>(re->ProgramSize())));
  return re;
}

// Calls `visit` for each match, except for an empty match that directly follows another match.
template <class Visit>
result<> for_each_match(const call& c, std::string_view text, const re2::RE2& re, int groups,
                        const Visit& visit) {
  regex_groups found(static_cast<std::size_t>(groups) + 1);
  std::size_t previous_end = std::string_view::npos;
  for (std::size_t from = 0; from <= text.size();) {
    // Each search may scan all of the remaining text.
    TRY(c.budget.spend(found.size() + (text.size() - from) / 8192));
    if (!re.Match({text.data(), text.size()}, from, text.size(), re2::RE2::UNANCHORED, found.data(),
                  groups + 1))
      break;
    const auto begin = static_cast<std::size_t>(found[0].data() - text.data());
    const std::size_t end = begin + found[0].size();
    if (end != previous_end) {
      TRY(visit(begin, found));
    }
    previous_end = end;
    from = end > begin
               ? end
               : end + std::max<std::size_t>(first_characters(text.substr(end), 1).size(), 1);
  }
  return {};
}

template <bool Expands>
result<value> replace_matches(const call& c) {
  TRY_LET(const regex_ptr re, regex_argument(c));
  const std::string text = with_replacements(c.text(1));
  const std::string_view with = c.text(2);
  const bool expands = Expands && with.contains('$');
  std::string out;
  std::size_t copied = 0;
  const auto replace = [&](std::size_t begin, const regex_groups& found) -> result<> {
    TRY(c.budget.spend(with.size() / 128));
    out.append(text, copied, begin - copied);
    copied = begin + found[0].size();
    if (expands) {
      append_replacement(out, with, *re, found, string_bytes_max);
    } else {
      out += with;
    }
    return check_string_size(out.size());
  };
  TRY(for_each_match(c, text, *re, expands ? re->NumberOfCapturingGroups() : 0, replace));
  return out.append(text, copied);
}

result<value> count_matches(const call& c) {
  TRY_LET(const regex_ptr re, regex_argument(c));
  integer count;
  TRY(for_each_match(c, with_replacements(c.text(1)), *re, 0,
                     [&count](std::size_t, const regex_groups&) {
                       ++count.n;
                       return result<>();
                     }));
  return count;
}

}  // namespace

std::span<const function> regex_functions() {
  static constexpr auto table = std::to_array<function>({
      {"regexReplaceAll", "rss", replace_matches<true>},
      {"regexReplaceAllLiteral", "rss", replace_matches<false>},
      {"count", "rs", count_matches},
  });
  return table;
}

}  // namespace oklog::logql::templates
