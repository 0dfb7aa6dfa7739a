#include "store/scan/columns/column_values.h"

#include <algorithm>
#include <numeric>

#include "oklog/base/bytes.h"

namespace oklog {
namespace {

// If this is true, integer / 10^decimals has exact operands and equals the result of parsing.
bool divides_exactly(const columns::integer_form& form) {
  constexpr std::int64_t exact_max = std::int64_t{1} << 53;
  constexpr std::uint8_t decimals_max = 22;
  return form.is_plain_number() && form.decimals <= decimals_max && form.lowest >= -exact_max &&
         form.highest <= exact_max;
}

}  // namespace

column_values::column_values(const grouping& by, std::size_t name, bool with_amounts)
    : by_(&by), name_(name), with_amounts_(with_amounts) {
  number_of({});
}

std::string_view column_values::encode(std::span<const std::string_view> values) {
  buffer_.clear();
  values = by_->encoded_values(name_, values);
  if (values.size() > 1) any_array_ = true;
  if (!append_values(buffer_, values)) any_cut_ = true;
  return buffer_;
}

std::uint32_t column_values::number_of(std::span<const std::string_view> values) {
  return encoded_.add(encode(values));
}

void column_values::clear(std::uint32_t lines) {
  static_assert(none == 0);
  numbers_.clear();
  numbers_.resize(lines);
  loose_ = {};
  counted_.clear();
  any_array_ = false;
  any_cut_ = false;
  only_amounts_ = false;
  if (all_lines_.size() >= lines) return;
  all_lines_.resize(lines);
  std::iota(all_lines_.begin(), all_lines_.end(), 0U);
  if (with_amounts_) amounts_.resize(lines);
}

void column_values::set(std::uint32_t begin, std::uint32_t end, std::uint32_t number) {
  std::fill(numbers_.begin() + begin, numbers_.begin() + end, number);
  only_amounts_ = false;
}

void column_values::set_missing(std::uint32_t begin, std::uint32_t end, std::uint32_t number) {
  std::replace(numbers_.begin() + begin, numbers_.begin() + end, none, number);
}

result<> column_values::read(columns::reader& block, const line_selection& selected, bool any_order,
                             bool loose) {
  thread_local column_field field;
  TRY(field.read(block, by_->asked()[name_]));
  std::size_t items = 0;
  for (const field_part& part : field.parts()) {
    any_order = any_order && !part.repeats;
    items += part.size;
  }
  any_order = any_order && items <= numbers_.size();
  std::size_t placed = 0;
  for (const field_part& part : field.parts()) {
    if (part.shape == field_layout::no_value) continue;
    if (any_order && loose && part.shape == field_layout::texts && loose_.empty()) {
      loose_ = field.texts(part);
      continue;
    }
    if (any_order && part.shape == field_layout::coded) {
      TRY(count_entries(field, part));
      continue;
    }
    line_list lines;
    if (any_order || part.every_line) {
      lines = std::span(all_lines_).subspan(placed, part.size);
      if (any_order) placed += part.size;
    } else {
      TRY_LET(lines, field.lines(part));
    }
    if (part.shape == field_layout::texts) {
      read_texts(field.texts(part), lines, selected);
    } else if (part.shape == field_layout::integers) {
      TRY(read_integers(field, part, lines));
    } else {
      TRY(read_codes(field, part, lines));
    }
  }
  if (!loose) spread_counted(static_cast<std::uint32_t>(placed));
  return {};
}

result<> column_values::read_codes(column_field& field, const field_part& part, line_list lines) {
  TRY_LET(const std::span<const field_entry> entries, field.entries(part));
  TRY_LET(const std::span<const std::uint16_t> codes, field.codes(part));
  of_entries_.resize(entries.size());
  std::ranges::transform(entries, of_entries_.begin(), [this](const field_entry& entry) {
    return entry.missing ? none : number_of({&entry.text, 1});
  });
  // Where an entry is missing, another part may have a value for the line.
#pragma GCC unroll 4
  for (std::size_t i = 0; i < codes.size(); ++i) numbers_[lines[i]] |= of_entries_[codes[i]];
  return {};
}

result<> column_values::count_entries(column_field& field, const field_part& part) {
  TRY_LET(const std::span<const field_entry> entries, field.entries(part));
  std::size_t left = part.size;
  for (const field_entry& entry : entries) {
    if (entry.missing || entry.count == 0) continue;
    if (entry.count > left)
      return fail(errc::corruption, "a dictionary's counts exceed the number of values");
    counted_.push_back({number_of({&entry.text, 1}), entry.count});
    left -= entry.count;
  }
  return {};
}

void column_values::spread_counted(std::uint32_t first_line) {
  for (const counted_value& value : counted_) {
    set(first_line, first_line + value.lines, value.number);
    first_line += value.lines;
  }
  counted_.clear();
}

result<> column_values::read_integers(column_field& field, const field_part& part,
                                      line_list lines) {
  TRY_LET(const std::span<const std::int64_t> integers, field.integers(part));
  const columns::integer_form& form = *part.form;
  if (with_amounts_ && divides_exactly(form)) {
    set_amounts(integers, form.decimals, lines);
    return {};
  }
  columns::integer_formatter formatter(form);
  const auto encoded = [&](std::int64_t value) {
    const std::string_view text = formatter.format(value);
    return encode({&text, 1});
  };
  constexpr std::int64_t small_max = std::int64_t{1} << 18;
  const std::uint32_t tag = tag_of(form);
  if (small_integers_.empty()) small_tag_ = tag;
  if (tag == small_tag_ && form.lowest >= 0 && form.highest < small_max) {
    small_integers_.resize(
        std::max(small_integers_.size(), static_cast<std::size_t>(form.highest) + 1));
    for (std::size_t i = 0; i < integers.size(); ++i) {
      std::uint32_t& number = small_integers_[static_cast<std::size_t>(integers[i])];
      if (number == none) number = encoded_.append(encoded(integers[i]));
      numbers_[lines[i]] = number;
    }
    return {};
  }
  integers_.reserve(static_cast<std::uint64_t>(form.highest) -
                    static_cast<std::uint64_t>(form.lowest) + 1);
  for (std::size_t i = 0; i < integers.size(); ++i) {
    numbers_[lines[i]] =
        integers_.get(tag, integers[i], [&] { return encoded_.add(encoded(integers[i])); });
  }
  return {};
}

void column_values::set_amounts(std::span<const std::int64_t> integers, unsigned decimals,
                                line_list lines) {
  for (std::size_t i = 0; i < integers.size(); ++i) {
    numbers_[lines[i]] = coded_field::amount;
    amounts_[lines[i]] = static_cast<double>(integers[i]);
  }
  only_amounts_ = lines.size() == numbers_.size();
  if (decimals == 0) return;
  double unit = 1;
  for (unsigned i = 0; i < decimals; ++i) unit *= 10;
  for (const std::uint32_t line : lines) amounts_[line] /= unit;
}

// Forms have the same tag if they format every integer identically.
std::uint32_t column_values::tag_of(const columns::integer_form& form) {
  buffer_ = {static_cast<char>(form.decimals),
             static_cast<char>(form.digits),
             static_cast<char>(form.is_time),
             static_cast<char>(form.slashes),
             form.separator,
             form.point};
  put_varint(buffer_, form.prefix.size());
  return forms_.add(buffer_.append(form.prefix).append(form.suffix));
}

void column_values::read_texts(std::span<const std::string_view> texts, line_list lines,
                               const line_selection& selected) {
  for (std::size_t begin = 0, end = 0; begin < texts.size(); begin = end) {
    const std::uint32_t line = lines[begin];
    while (end < texts.size() && lines[end] == line) ++end;
    if (selected.verdicts[line] != line_verdict::yes) continue;
    numbers_[line] = number_of(texts.subspan(begin, end - begin));
  }
}

}  // namespace oklog
