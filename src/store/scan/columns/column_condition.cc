#include "store/scan/columns/column_condition.h"

#include <algorithm>
#include <cstring>
#include <numeric>
#include <string>

#include "oklog/base/text.h"

namespace oklog {
namespace {

field_fit fit_if(bool fits) {
  return fits ? field_fit::fits : field_fit::other;
}

// Both ends are inclusive.
struct integer_range {
  std::int64_t first = 1;
  std::int64_t last = 0;
};

// Returns the integer that `form` formats as `text`, or an empty range if there is none.
integer_range integers_equal_to(std::string_view text, const columns::integer_form& form) {
  const std::size_t around = form.prefix.size() + form.suffix.size();
  if (text.size() <= around) return {};
  std::string digits(text.substr(form.prefix.size(), text.size() - around));
  std::erase(digits, '.');
  const auto value = parse_number<std::int64_t>(digits);
  if (!value || *value < form.lowest || *value > form.highest) return {};
  if (columns::integer_formatter(form).format(*value) != text) return {};
  return {*value, *value};
}

// The integers that satisfy a comparison are at one end of the range, so binary search finds them.
integer_range integers_compared(const field_condition& condition,
                                const columns::integer_form& form) {
  columns::integer_formatter formatter(form);
  const auto fits = [&](std::int64_t value) { return condition.fits(formatter.format(value)); };
  const bool lowest_fits = fits(form.lowest);
  if (lowest_fits == fits(form.highest)) {
    return lowest_fits ? integer_range{form.lowest, form.highest} : integer_range();
  }
  std::int64_t low = form.lowest;
  std::int64_t high = form.highest;
  while (low + 1 < high) {
    const std::int64_t middle = std::midpoint(low, high);
    (fits(middle) == lowest_fits ? low : high) = middle;
  }
  return lowest_fits ? integer_range{form.lowest, low} : integer_range{high, form.highest};
}

// Returns nullopt if the matching integers might not form a single range.
std::optional<integer_range> fitting_integers(const field_condition& condition,
                                              const columns::integer_form& form) {
  if (form.is_time) return std::nullopt;
  if (const std::string* const value = condition.only_value()) {
    const auto has_space = [](std::string_view text) { return text.find(' ') != text.npos; };
    if (has_space(form.prefix) || has_space(form.suffix)) return std::nullopt;
    return integers_equal_to(*value, form);
  }
  // Durations are not ordered by their first number: 1.99:00:00 is longer than 2.00:00:00.
  const bool ordered = form.prefix.empty() && !form.suffix.starts_with(':');
  if (condition.compares() && ordered) return integers_compared(condition, form);
  return std::nullopt;
}

bool any_value_fits(const field_condition& condition) {
  return (condition.holds({truth::yes, {}}) == truth::yes) != condition.negated();
}

}  // namespace

result<std::span<const field_fit>> column_condition::test(columns::reader& block,
                                                          const field_condition& condition,
                                                          bool absence_matters) {
  absence_matters_ = absence_matters;
  TRY(field_.read(block, condition.name()));
  lines_.resize(block.lines());
  std::memset(lines_.data(), static_cast<int>(field_fit::absent), lines_.size());
  for (const field_part& part : field_.parts()) {
    items_.resize(part.size);
    TRY_LET(const std::optional<field_fit> of_all, test_part(part, condition));
    if (of_all == field_fit::absent || (of_all == field_fit::other && !absence_matters)) continue;
    if (of_all) std::fill(items_.begin(), items_.end(), *of_all);
    if (part.every_line && field_.parts().size() == 1) {
      lines_.swap(items_);
      break;
    }
    TRY_LET(const std::span<const std::uint32_t> lines, field_.lines(part));
    for (std::size_t i = 0; i < lines.size(); ++i) {
      lines_[lines[i]] = std::max(lines_[lines[i]], items_[i]);
    }
  }
  return std::span<const field_fit>(lines_);
}

column_condition::part_fit column_condition::test_part(const field_part& part,
                                                       const field_condition& condition) {
  if (part.shape == field_layout::coded) return test_codes(part, condition);
  if (any_value_fits(condition)) return std::optional(field_fit::fits);
  if (part.shape == field_layout::no_value) {
    const bool falls_back = condition.name().is_service_alias();
    return std::optional(falls_back ? field_fit::absent : field_fit::other);
  }
  if (part.shape == field_layout::integers) return test_integers(part, condition);
  std::ranges::transform(field_.texts(part), items_.begin(),
                         [&](std::string_view text) { return fit_if(condition.fits(text)); });
  const bool none = std::ranges::find(items_, field_fit::fits) == items_.end();
  return none ? std::optional(field_fit::other) : std::nullopt;
}

column_condition::part_fit column_condition::test_codes(const field_part& part,
                                                        const field_condition& condition) {
  TRY_LET(const std::span<const field_entry> entries, field_.entries(part));
  const field_fit missing = absence_matters_ ? field_fit::absent : field_fit::other;
  known_.resize(entries.size());
  std::ranges::transform(entries, known_.begin(), [&](const field_entry& entry) {
    return entry.missing ? missing : fit_if(condition.fits(entry.text));
  });
  if (std::ranges::adjacent_find(known_, std::not_equal_to()) == known_.end()) {
    return std::optional(known_.empty() ? field_fit::absent : known_.front());
  }
  TRY_LET(const std::span<const std::uint16_t> codes, field_.codes(part));
  const field_fit* const known = known_.data();
  field_fit* item = items_.data();
#pragma GCC unroll 8
  for (const std::uint16_t code : codes) *item++ = known[code];
  return std::optional<field_fit>();
}

column_condition::part_fit column_condition::test_integers(const field_part& part,
                                                           const field_condition& condition) {
  const std::optional<integer_range> range = fitting_integers(condition, *part.form);
  if (!range) return test_each_integer(part, condition);
  if (range->first > range->last) return std::optional(field_fit::other);
  if (range->first == part.form->lowest && range->last == part.form->highest) {
    return std::optional(field_fit::fits);
  }
  TRY_LET(const std::span<const std::int64_t> integers, field_.integers(part));
  const auto first = static_cast<std::uint64_t>(range->first);
  const std::uint64_t width = static_cast<std::uint64_t>(range->last) - first;
  std::ranges::transform(integers, items_.begin(), [first, width](std::int64_t value) {
    return fit_if(static_cast<std::uint64_t>(value) - first <= width);
  });
  return std::optional<field_fit>();
}

// Caches the results for the lowest integers, which often covers all values.
column_condition::part_fit column_condition::test_each_integer(const field_part& part,
                                                               const field_condition& condition) {
  TRY_LET(const std::span<const std::int64_t> integers, field_.integers(part));
  columns::integer_formatter formatter(*part.form);
  const auto lowest = static_cast<std::uint64_t>(part.form->lowest);
  known_.assign(part.size, field_fit::absent);
  std::ranges::transform(integers, items_.begin(), [&](std::int64_t value) {
    const std::uint64_t at = static_cast<std::uint64_t>(value) - lowest;
    if (at < known_.size() && known_[at] != field_fit::absent) return known_[at];
    const field_fit fit = fit_if(condition.fits(formatter.format(value)));
    if (at < known_.size()) known_[at] = fit;
    return fit;
  });
  return std::optional<field_fit>();
}

}  // namespace oklog
