// Ignoring case without Unicode's two letters that fold to ASCII: the Kelvin sign and the long s
// (match_options::simple_case, rule K22).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace oklog {

inline constexpr std::string_view long_s = "\xc5\xbf";
inline constexpr std::string_view kelvin_sign = "\xe2\x84\xaa";

// A byte that is not UTF-8 counts as a character.
std::string_view character_at(std::string_view text, std::size_t at);
// These two ignore the case of ASCII letters.
bool has_other_case(std::string_view character);
std::vector<std::string> cases_of(std::string_view character);

struct cased_word {
  std::vector<std::string> spellings;  // for a word_finder
  // Cases with more or fewer bytes than their character, such as the Ohm sign for an omega.
  std::vector<std::string> odd_cases;
};
// As much of the text's beginning as a word_finder can take, which may be nothing.
cased_word leading_cased_word(std::string_view text);

// For use under (?i). REQUIRES: the regex has no letters but those that it searches for.
std::string with_simple_case(std::string_view regex);

// The text, cut at each character beyond ASCII that has another case. Every match contains these
// runs, apart from the case of ASCII letters. REQUIRES: UTF-8.
std::vector<std::string_view> runs_of_one_spelling(std::string_view text);

}  // namespace oklog
