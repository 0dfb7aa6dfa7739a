#include "oklog/query/sought_shapes.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/needed.h"
#include "oklog/query/reading/split_entry.h"
#include "query/patterns/pattern_tokens.h"

namespace oklog {
namespace {

constexpr std::size_t word_choices_max = 6;  // Per pattern.

// If more sought patterns than this share an outline(), rows with it count as relevant unchecked.
constexpr std::size_t compared_shapes_max = 32;

// Only letters are used, because no log format escapes them.
std::string_view longest_letters(std::string_view word) {
  std::string_view longest;
  for (auto at = word.begin(); at != word.end();) {
    const auto begin = std::find_if(at, word.end(), is_letter);
    at = std::find_if_not(begin, word.end(), is_letter);
    if (std::cmp_greater(at - begin, longest.size())) longest = {begin, at};
  }
  return longest;
}

// Returns how many of the pattern's names may differ in another member of its family.
std::size_t lacking_names_max(const pattern_tokens& words) {
  return static_cast<std::size_t>(std::clamp(words.fixed() / 2, 1, varying_names_max));
}

std::vector<word_choice> word_choices_of(const pattern_tokens& words) {
  std::vector<word_choice> choices;
  word_choice names;
  word_bits previous = 0;  // The bit of the last word in `names`.
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string letters = fold_ascii(longest_letters(words[i]));
    if (letters.size() < needed_bytes_min || (words.values() & word_bit(i)) != 0) continue;
    if ((words.names() & word_bit(i)) == 0) {
      choices.push_back({letters});
      continue;
    }
    if (previous != 0 && !words.may_vary_together(previous | word_bit(i))) {
      choices.push_back({names.back(), letters});
    }
    names.push_back(letters);
    previous = word_bit(i);
  }
  if (names.size() > lacking_names_max(words)) {
    std::ranges::stable_sort(names, std::greater(), &std::string::size);
    names.resize(lacking_names_max(words) + 1);
    choices.push_back(std::move(names));
  }
  // Prefer long words, because they are rare and exclude the most lines.
  std::ranges::stable_sort(choices, std::greater(), [](const word_choice& choice) {
    return std::ranges::min_element(choice, {}, &std::string::size)->size();
  });
  choices.resize(std::min(choices.size(), word_choices_max));
  return choices;
}

}  // namespace

sought_shapes::sought_shapes(std::vector<std::string> texts, std::vector<pattern_id> known)
    : texts_(std::move(texts)), known_(std::move(known)) {
  std::sort(known_.begin(), known_.end());
  words_.reserve(texts_.size());
  for (std::size_t i = 0; i < texts_.size(); ++i) {
    const pattern_tokens words(texts_[i]);
    by_outline_[words.outline()].push_back(i);
    words_.push_back(word_choices_of(words));
  }
  if (std::ranges::any_of(words_, [](const auto& some) { return some.empty(); })) words_.clear();
}

bool sought_shapes::concerns(const pattern_count_row& row) const {
  if (std::binary_search(known_.begin(), known_.end(), row.id)) return false;
  if (!texts_.empty() && is_entry_part(texts_.front())) {
    const auto matches = [&row](const std::string& part) {
      return is_line_of_part(row.text, part);
    };
    return std::ranges::any_of(texts_, matches);
  }
  const pattern_tokens theirs(row.text);
  const auto similar = by_outline_.find(theirs.outline());
  if (similar == by_outline_.end()) return false;
  if (similar->second.size() > compared_shapes_max) return true;
  return std::ranges::any_of(similar->second, [&](std::size_t text) {
    const pattern_tokens ours(texts_[text]);
    word_bits unlike = 0;
    for_each_word(ours.names() & ~row.id.varying, [&](std::size_t i) {
      if (ours[i] != theirs[i]) unlike |= word_bit(i);
    });
    return ours.may_vary_together(unlike);
  });
}

}  // namespace oklog
