#include "query/shapes/pattern_set.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog {

result<pattern_set> pattern_set::parse(std::string_view ids) {
  const std::vector<std::string_view> texts = split(ids, ',');
  if (texts.size() > pattern_ids_max) {
    return fail(errc::invalid, "at most " + std::to_string(pattern_ids_max) + " ids are allowed");
  }
  pattern_set set;
  for (const std::string_view text : texts) {
    const auto id = parse_pattern_id(trim(text));
    if (!id) {
      return fail(errc::invalid, "\"" + excerpt(text) + "\" is not the id of a pattern, as " +
                                     "`oklog patterns` shows it");
    }
    set.ids_.push_back(*id);
    if (id->word > 0 && std::ranges::count(set.words_, id->word) == 0)
      set.words_.push_back(id->word);
  }
  std::sort(set.ids_.begin(), set.ids_.end());
  std::ranges::sort(set.words_);
  return set;
}

bool pattern_set::has(std::string_view shape) const {
  const auto named = [this](const pattern_id& id) {
    return std::binary_search(ids_.begin(), ids_.end(), id);
  };
  return named(id_of_shape(shape)) ||
         (!words_.empty() && std::ranges::any_of(families_at(shape, words_), named));
}

}  // namespace oklog
