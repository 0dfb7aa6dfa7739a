#include "store/scan/series/classified_column.h"

#include <algorithm>
#include <charconv>
#include <numeric>
#include <optional>

namespace oklog {

namespace {

using columns::column_type;

// Integers up to this limit and their divisors (powers of ten) are exact as doubles, so dividing
// gives the same result as parsing the text.
constexpr std::int64_t exact_integer_max = std::int64_t{1} << 53;

void add_to_byte_set(byte_set& bytes, std::string_view text) {
  for (const char c : text) bytes.set(static_cast<unsigned char>(c));
}

// Returns nullopt if the column can hold arbitrary text.
std::optional<value_range> range_of_values(const columns::reader& block, std::uint32_t column) {
  const column_type type = block.columns()[column].type;
  if (type == column_type::text) return std::nullopt;
  value_range range;
  add_to_byte_set(range.bytes, "0123456789");
  if (has_hex_digits(type)) {
    add_to_byte_set(range.bytes, type == column_type::uuid ? "abcdef-" : "abcdef");
    return range;
  }
  const columns::integer_form& form = block.form(column);
  add_to_byte_set(range.bytes, form.prefix);
  add_to_byte_set(range.bytes, form.suffix);
  add_to_byte_set(range.bytes, form.is_time ? "-:" : "-.");
  if (form.is_time) add_to_byte_set(range.bytes, std::string{form.separator, form.point});
  if (form.slashes) add_to_byte_set(range.bytes, "/JanFebMarAprMayJunJulAugSepOctNovDec");
  range.plain_numbers = form.is_plain_number() && form.lowest >= -exact_integer_max &&
                        form.highest <= exact_integer_max;
  return range;
}

}  // namespace

result<> classified_column::read(columns::reader& block, std::uint32_t column,
                                 const value_rule& rule, value_classifier& judge) {
  codes_.clear();
  code_limit_ = 1;
  integers_ = {};
  if (judge.ignores(rule)) return {};
  const column_type type = block.columns()[column].type;
  if (has_dictionary(type)) return read_dictionary(block, column, rule, judge);
  const std::optional<value_range> range = range_of_values(block, column);
  if (range && judge.are_alike(rule, *range)) {
    if (!rule.matters && !rule.is_number) return {};
    if (has_integers(type)) return read_integers(block, column, rule);
    return keep_texts(block, column);
  }
  return read_texts(block, column, rule, judge);
}

void classified_column::judge_texts(const value_rule& rule, value_classifier& judge) {
  text_codes_.resize(texts_.size());
  text_numbers_.resize(rule.is_number ? texts_.size() : 0);
  for (std::uint32_t i = 0; i < texts_.size(); ++i) {
    const value_use use = judge.judge(rule, texts_[i]);
    text_codes_[i] = use == value_use::keep      ? i + 1
                     : use == value_use::replace ? replaced
                                                 : whole_line;
    if (use == value_use::keep) code_limit_ = i + 2;
    if (use == value_use::replace && rule.is_number) {
      std::from_chars(texts_[i].begin(), texts_[i].end(), text_numbers_[i]);
    }
  }
  const auto is_replaced = [](std::uint32_t code) { return code == replaced; };
  if (!rule.is_number && std::ranges::all_of(text_codes_, is_replaced)) text_codes_.clear();
}

result<> classified_column::read_dictionary(columns::reader& block, std::uint32_t column,
                                            const value_rule& rule, value_classifier& judge) {
  TRY_LET(const auto entries, block.dictionary(column));
  texts_.resize(entries.size());
  std::ranges::transform(entries, texts_.begin(), &columns::dictionary_entry::text);
  judge_texts(rule, judge);
  if (text_codes_.empty()) return {};
  TRY_LET(const auto indexes, block.codes(column));
  codes_.resize(indexes.size());
  std::ranges::transform(indexes, codes_.begin(), [&](std::size_t i) { return text_codes_[i]; });
  if (!rule.is_number) return {};
  numbers_.resize(indexes.size());
  std::ranges::transform(indexes, numbers_.begin(),
                         [&](std::size_t i) { return text_numbers_[i]; });
  return {};
}

result<> classified_column::read_texts(columns::reader& block, std::uint32_t column,
                                       const value_rule& rule, value_classifier& judge) {
  TRY_LET(const auto values, block.texts(column));
  texts_.assign(values.begin(), values.end());
  judge_texts(rule, judge);
  codes_.swap(text_codes_);
  numbers_.swap(text_numbers_);
  return {};
}

result<> classified_column::keep_texts(columns::reader& block, std::uint32_t column) {
  TRY_LET(const auto values, block.texts(column));
  texts_.assign(values.begin(), values.end());
  codes_.resize(values.size());
  std::iota(codes_.begin(), codes_.end(), 1U);
  code_limit_ = static_cast<std::uint32_t>(values.size()) + 1;
  return {};
}

result<> classified_column::read_integers(columns::reader& block, std::uint32_t column,
                                          const value_rule& rule) {
  TRY_LET(integers_, block.integers(column));
  const columns::integer_form& form = block.form(column);
  formatter_ = columns::integer_formatter(form);
  codes_.assign(integers_.size(), replaced);
  if (!rule.matters) {
    double unit = 1;
    for (unsigned i = 0; i < form.decimals; ++i) unit *= 10;
    numbers_.resize(integers_.size());
    std::ranges::transform(integers_, numbers_.begin(),
                           [unit](std::int64_t n) { return static_cast<double>(n) / unit; });
    return {};
  }
  constexpr std::uint64_t narrow_range_max = 1 << 20;
  const auto above_lowest = [&form](std::int64_t n) {
    return static_cast<std::uint64_t>(n) - static_cast<std::uint64_t>(form.lowest);
  };
  const bool narrow = above_lowest(form.highest) <= narrow_range_max;
  for (std::size_t i = 0; i < codes_.size(); ++i) {
    codes_[i] = static_cast<std::uint32_t>(narrow ? above_lowest(integers_[i]) : i) + 1;
  }
  code_limit_ = static_cast<std::uint32_t>(narrow ? above_lowest(form.highest) : codes_.size()) + 2;
  return {};
}

std::string_view classified_column::text(std::uint32_t value) {
  return integers_.empty() ? texts_[codes_[value] - 1] : formatter_.format(integers_[value]);
}

}  // namespace oklog
