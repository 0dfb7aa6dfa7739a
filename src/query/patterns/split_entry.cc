#include "oklog/query/reading/split_entry.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/query/shape.h"
#include "query/patterns/shape_bytes.h"

namespace oklog {
namespace {

constexpr char message_part_mark = '\t';
constexpr char failure_part_mark = '\v';

// Removes the level, and the pairs such as "pid=<*>" that an input appends once to each record.
std::string_view without_record_suffix(std::string_view shape) {
  if (!shape.empty() && static_cast<unsigned char>(shape.back()) < line_levels) {
    shape.remove_suffix(1);
  }
  for (std::size_t space = shape.rfind(' '); space != shape.npos; space = shape.rfind(' ')) {
    const std::string_view word = shape.substr(space + 1);
    if (!word.ends_with("=<*>") && !word.starts_with("level=")) break;
    shape = shape.substr(0, space);
  }
  return shape;
}

}  // namespace

std::vector<std::string> entry_parts(std::string_view shape) {
  std::vector<std::string> parts;
  while (!shape.empty()) {
    parts.emplace_back(1, parts.empty() ? message_part_mark : failure_part_mark);
    parts.back().append(without_record_suffix(take_until(shape, failure_mark)));
  }
  return parts;
}

bool is_entry_part(std::string_view text) {
  return text.starts_with(message_part_mark) || text.starts_with(failure_part_mark);
}

bool is_line_of_part(std::string_view shape, std::string_view part) {
  if (shape.find(failure_mark) != shape.npos) return false;
  if (part.starts_with(message_part_mark)) return without_record_suffix(shape) == part.substr(1);
  // The line of an exception may have a prefix such as "Caused by:", and is truncated later.
  return shape.find(part.substr(1)) != shape.npos;
}

std::vector<std::string> longest_fixed_words(std::string_view shape) {
  constexpr std::size_t words_max = 4;
  constexpr std::ptrdiff_t word_bytes_min = 3;
  std::vector<std::string> words;
  for (auto at = shape.begin(); at != shape.end();) {
    const auto begin = std::find_if(at, shape.end(), is_letter);
    at = std::find_if_not(begin, shape.end(), is_letter);
    if (at - begin >= word_bytes_min) words.emplace_back(begin, at);
  }
  std::ranges::stable_sort(words, std::greater(), &std::string::size);
  words.resize(std::min(words.size(), words_max));
  return words;
}

result<query> query_for_split_lines(query q) {
  std::vector<std::string> conditions;
  for (std::size_t i = 0; i < q.where.size(); ++i) {
    const field_name& name = q.where[i].name();
    const bool needs_whole_entry = name.is_level() || name.is_pattern() || name.extracted();
    if (!needs_whole_entry) conditions.push_back(q.where[i].text());
  }
  TRY_LET(q.where, where_clause::make(conditions, q.ignore_case, q.extracted));
  TRY_LET(matcher everything, matcher::make(std::vector<std::string>(), match_options()));
  q.match = std::make_shared<const matcher>(std::move(everything));
  q.patterns = q.also = q.without = {};
  q.regex = q.invert = q.fold_case = q.has_search = false;
  q.list = nullptr;
  return q;
}

}  // namespace oklog
