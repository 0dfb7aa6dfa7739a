#include "store/summary/value_locator.h"

#include <algorithm>

#include "oklog/base/text.h"

namespace oklog {
namespace {

void list_digit_offsets(std::string_view text, std::vector<std::uint32_t>& out) {
  out.resize(text.size());
  std::size_t count = 0;
  for (std::uint32_t offset = 0; offset < text.size(); ++offset) {
    out[count] = offset;
    count += is_digit(text[offset]) ? 1U : 0U;
  }
  out.resize(count);
}

}  // namespace

void value_locator::use(std::string_view line, const field_name_lister& survey) {
  line_ = line;
  mended_ = survey.mended;
  unmended_ = survey.unmended;
  mended_digits_.clear();
}

// Mending neither adds nor removes digits, so the nth digit of the copy is the nth of its source.
std::optional<std::size_t> value_locator::offset_of(std::string_view value) {
  if (is_part_of(value, line_)) return value.data() - line_.data();
  if (!is_part_of(value, mended_) || !is_part_of(unmended_, line_)) return std::nullopt;
  if (mended_digits_.empty()) {
    list_digit_offsets(mended_, mended_digits_);
    list_digit_offsets(unmended_, unmended_digits_);
  }
  const auto begin = static_cast<std::uint32_t>(value.data() - mended_.data());
  const auto digit = std::ranges::lower_bound(mended_digits_, begin);
  const auto index = static_cast<std::size_t>(digit - mended_digits_.begin());
  if (index >= unmended_digits_.size()) return std::nullopt;
  const std::size_t offset = std::size_t{unmended_digits_[index]} - (*digit - begin);
  if (offset > unmended_.size() || !unmended_.substr(offset).starts_with(value)) {
    return std::nullopt;
  }
  return static_cast<std::size_t>(unmended_.data() - line_.data()) + offset;
}

}  // namespace oklog
