#include "oklog/query/sought_shapes.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/query/needed.h"

namespace oklog {
namespace {

constexpr std::size_t filter_words_max = 4;  // of one shape

// Letters are the part of a word that no format escapes.
std::string_view longest_letters(std::string_view word) {
  std::string_view longest;
  for (auto at = word.begin(); at != word.end();) {
    const auto begin = std::find_if(at, word.end(), is_letter);
    at = std::find_if_not(begin, word.end(), is_letter);
    if (std::cmp_greater(at - begin, longest.size())) longest = {begin, at};
  }
  return longest;
}

std::vector<std::string> filter_words_of(std::string_view shape) {
  std::vector<std::string> words;
  for (const std::string_view word : words_of_shape(shape)) {
    const std::string_view letters = longest_letters(word);
    if (letters.size() >= needed_bytes_min) words.push_back(fold_ascii(letters));
  }
  std::ranges::stable_sort(words, std::greater(), &std::string::size);
  words.resize(std::min(words.size(), filter_words_max));
  return words;
}

}  // namespace

sought_shapes::sought_shapes(std::vector<std::string> texts, std::vector<pattern_id> known)
    : texts_(std::move(texts)), known_(std::move(known)) {
  std::sort(known_.begin(), known_.end());
  words_.reserve(texts_.size());
  for (const std::string& text : texts_) {
    sought_.insert(id_of_shape(text));
    for (const pattern_id& family : families_of(text)) sought_.insert(family);
    words_.push_back(filter_words_of(text));
  }
  if (std::ranges::any_of(words_, [](const auto& some) { return some.size() < 2; })) words_.clear();
}

bool sought_shapes::concerns(const shape_row& row) const {
  if (row.id.word > 0) return may_be_in_family(row.text);
  if (std::binary_search(known_.begin(), known_.end(), row.id)) return false;
  const auto is_sought = [this](const pattern_id& id) { return sought_.contains(id); };
  return is_sought(row.id) || std::ranges::any_of(families_of(row.text), is_sought);
}

// A member differs from the family's text in one word, and may differ from a sought shape in
// another.
bool sought_shapes::may_be_in_family(std::string_view family) const {
  const std::vector<std::string_view> theirs = words_of_shape(family);
  return std::ranges::any_of(texts_, [&theirs](const std::string& text) {
    const std::vector<std::string_view> ours = words_of_shape(text);
    return ours.size() == theirs.size() &&
           std::inner_product(ours.begin(), ours.end(), theirs.begin(), 0, std::plus(),
                              std::not_equal_to()) <= 2;
  });
}

}  // namespace oklog
