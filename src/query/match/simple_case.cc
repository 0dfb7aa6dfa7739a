#include "query/match/simple_case.h"

#include <re2/re2.h>

#include <algorithm>

#include "oklog/base/ascii.h"
#include "oklog/base/utf8.h"

namespace oklog {

// RE2 has the tables, but shows them only through the range of what a regex matches.
bool has_other_case(std::string_view character) {
  const char32_t code = first_character(character).code;
  const bool east_asian = code >= 0x2e00 && code < 0xa640;  // common, and certainly without
  if (code < 0x80 || east_asian || character == long_s || character == kelvin_sign) return false;
  const re2::RE2 folded("(?i)" + std::string(character));
  std::string least;
  std::string most;
  return !folded.PossibleMatchRange(&least, &most, 8) || least != most;
}

std::string_view character_at(std::string_view text, std::size_t at) {
  return text.substr(at, std::max<std::size_t>(1, first_character(text.substr(at)).size));
}

// The range gives the first and the last. A third case, as of sigma, is near the first.
std::vector<std::string> cases_of(std::string_view character) {
  std::vector<std::string> all{std::string(character)};
  if (!has_other_case(character)) return all;
  const re2::RE2 folded("(?i)" + all.front());
  const auto add = [&](const std::string& one) {
    if (std::ranges::count(all, one) == 0 && re2::RE2::FullMatch(one, folded)) all.push_back(one);
  };
  std::string least;
  std::string most;
  if (!folded.PossibleMatchRange(&least, &most, 8)) return all;
  constexpr char32_t reach = 64;
  for (char32_t step = 0; step < reach; ++step) {
    std::string near;
    append_utf8(near, first_character(least).code + step);
    add(near);
  }
  add(most);
  return all;
}

std::string with_simple_case(std::string_view regex) {
  std::string out;
  for (std::size_t at = 0; at < regex.size();) {
    const std::string_view c = character_at(regex, at);
    at += c.size();
    if (fold_ascii(c.front()) == 'k') {
      out += "(?-i:[kK])";
    } else if (fold_ascii(c.front()) == 's') {
      out += "(?-i:[sS])";
    } else if (c == long_s || c == kelvin_sign) {
      out.append("(?-i:").append(c).append(")");
    } else {
      out += c;
    }
  }
  return out;
}

std::vector<std::string_view> runs_of_one_spelling(std::string_view text) {
  std::vector<std::string_view> runs;
  std::size_t begin = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view c = character_at(text, at);
    if (has_other_case(c)) {
      if (at > begin) runs.push_back(text.substr(begin, at - begin));
      begin = at + c.size();
    }
    at += c.size();
  }
  if (begin < text.size()) runs.push_back(text.substr(begin));
  return runs;
}

}  // namespace oklog
