#include "store/scan/shape_memo.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "query/shapes/masked_words.h"

namespace oklog {

std::uint32_t shape_memo::number_of(std::string_view line) {
  constexpr std::size_t outlined_bytes_max = 1024;
  if (line.size() > outlined_bytes_max || line.starts_with('{')) return shape_afresh(line);
  const std::uint32_t outline =
      outlines_.add(mask_words(line, masked_letters::lower_case, outline_));
  if (outline == of_outline_.size()) {
    const std::uint32_t number = shape_afresh(line);
    of_outline_.push_back(stands_for_others(line, number) ? std::optional(number) : std::nullopt);
    return number;
  }
  const std::optional<std::uint32_t> known = of_outline_[outline];
  const bool holds = known && (levels_[*known] != line_level::none ||
                               reader_.implied_level(line) == line_level::none);
  return holds ? *known : shape_afresh(line);
}

std::uint32_t shape_memo::shape_afresh(std::string_view line) {
  const line_shape shape = reader_.shape(line);
  // Lines with the same pattern can have different levels, so the key includes the level.
  const std::uint32_t number =
      shapes_.add(std::string(shape.text) + static_cast<char>(shape.level));
  if (number == levels_.size()) levels_.push_back(shape.level);
  return number;
}

// Returns false if the line's numbers may matter: as a status, level, priority, escape or error.
bool shape_memo::stands_for_others(std::string_view line, std::uint32_t number) {
  const auto has = [line](std::string_view part) { return line.find(part) != line.npos; };
  if (line.starts_with('<') || has("{") || has("\\") || has("\x1b") || has("\n")) return false;
  if (has("%") && levels_[number] != line_level::none) return false;  // As in "%LINK-3-UPDOWN".
  if (has("msg=") || has("message=") || std::ranges::any_of(shapes_[number], is_digit))
    return false;
  return levels_[number] != line_level::error || reader_.stated_level(line) == line_level::error;
}

std::vector<line_shape> shape_memo::shapes() const {
  std::vector<line_shape> all(levels_.size());
  for (std::uint32_t i = 0; i < all.size(); ++i) {
    all[i] = {shapes_[i].substr(0, shapes_[i].size() - 1), levels_[i]};
  }
  return all;
}

}  // namespace oklog
