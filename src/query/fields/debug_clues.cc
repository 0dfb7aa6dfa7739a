// Excludes most lines from a `level=debug` query without parsing them. This file must cover every
// way in which a line can get the debug level (docs/dev/format.md, "Levels").
#include <algorithm>

#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/level.h"

namespace oklog {
namespace {

constexpr std::size_t clue_context_bytes = 64;

bool clue_always_counts(char /*before*/, std::string_view /*after*/) {
  return true;
}

bool clue_ends_word(char /*before*/, std::string_view after) {
  return after.empty() || !is_alphanumeric(after[0]);
}

// Returns true if the clue is a word, optionally with one more character, as in MongoDB's "D2".
bool clue_stands_alone(char before, std::string_view after) {
  if (before >= 'A' && before <= 'Z') return false;
  return clue_ends_word(before, after) || clue_ends_word(before, after.substr(1));
}

bool clue_precedes_digit(char /*before*/, std::string_view after) {
  return !after.empty() && is_digit(after[0]);
}

// Network devices write "%SYS-7-NV_BLOCK_INIT" or "%%01SYS/7/INIT".
bool clue_has_device_severity(char /*before*/, std::string_view after) {
  after = after.substr(0, after.find(' '));
  return after.find("-7-") != after.npos || after.find("/7") != after.npos;
}

// Returns true if the rest of a JSON key follows, and then a value that may be a number.
bool clue_names_number(char /*before*/, std::string_view after) {
  const auto in_name = [](char c) { return is_alphanumeric(c) || c == '_'; };
  const auto* const value =
      std::find_if(std::ranges::find_if_not(after, in_name), after.end(), in_name);
  return value == after.end() || is_digit(*value);
}

struct debug_clue {
  byte_finder word;
  bool (*counts)(char before, std::string_view after) = clue_always_counts;
};

}  // namespace

std::vector<std::size_t> find_debug_clues(std::string_view text) {
  static const debug_clue clues[] = {
      {byte_finder("debu", true)},
      {byte_finder("dbug", true)},
      {byte_finder("bg", true), clue_ends_word},  // dbg, debg
      {byte_finder("fine", true), clue_ends_word},
      {byte_finder("config", true), clue_ends_word},
      {byte_finder("\\u00")},
      {byte_finder("D"), clue_stands_alone},
      {byte_finder("<"), clue_precedes_digit},  // syslog
      {byte_finder("%"), clue_has_device_severity},
      {byte_finder(":M ")},  // This marker and the next three are for Redis.
      {byte_finder(":S ")},
      {byte_finder(":C ")},
      {byte_finder(":X ")},
      {byte_finder("level", true), clue_names_number},
      {byte_finder("lvl", true), clue_names_number},
      {byte_finder("rity", true), clue_names_number},  // severity, priority
  };
  std::vector<std::size_t> places;
  for (const debug_clue& clue : clues) {
    for (std::size_t at = clue.word.find(text); at != text.npos;
         at = clue.word.find(text, at + 1)) {
      const std::string_view after =
          text.substr(at + clue.word.needle().size(), clue_context_bytes);
      if (clue.counts(at > 0 ? text[at - 1] : '\n', after)) places.push_back(at);
    }
  }
  std::sort(places.begin(), places.end());
  return places;
}

}  // namespace oklog
