#include "query/patterns/pattern_set.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/terminal.h"

namespace oklog {

result<pattern_set> pattern_set::parse(std::string_view ids) {
  const std::vector<std::string_view> texts = split(ids, ',');
  if (texts.size() > pattern_ids_max) {
    return fail(errc::invalid,
                "at most " + std::to_string(pattern_ids_max) + " pattern IDs are allowed");
  }
  pattern_set set;
  for (const std::string_view text : texts) {
    if (const auto old = parse_old_pattern_id(trim(text))) {
      set.old_ids_.insert(*old);
      set.old_words_.insert(old->word);
      continue;
    }
    const auto id = parse_pattern_id(trim(text));
    if (!id) {
      return fail(errc::invalid, "\"" + excerpt(text) + "\" is not a valid pattern ID. " +
                                     "Run `oklog patterns` to list the IDs");
    }
    if (id->is_family()) {
      set.families_.add(*id);
    } else {
      set.shapes_.insert(*id);
    }
  }
  return set;
}

bool pattern_set::has(std::string_view shape) const {
  if (!shape.starts_with(old_shape_mark)) {
    return shapes_.contains(id_of_shape(shape)) || families_.find(shape).has_value();
  }
  return std::ranges::any_of(old_words_, [&](std::uint32_t word) {
    const auto id = old_id_at(shape.substr(old_shape_mark.size()), word);
    return id && old_ids_.contains(*id);
  });
}

}  // namespace oklog
