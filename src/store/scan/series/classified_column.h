// Decides how each value of a column is used in its line's outline (see value_classifier.h),
// reading as little as possible. It is not thread-safe, and its results are valid while the block
// stays open.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/columns/reader.h"
#include "store/scan/series/value_classifier.h"

namespace oklog {

class classified_column {
 public:
  // These codes are for values that are not kept. Kept values with equal codes are equal.
  static constexpr std::uint32_t replaced = 0;
  static constexpr std::uint32_t whole_line = ~0U;

  // Fails if the block cannot be read.
  result<> read(columns::reader& block, std::uint32_t column, const value_rule& rule,
                value_classifier& judge);

  // True if all values are replaced and none is a sample's value. No other accessor is then valid.
  bool is_ignored() const { return codes_.empty(); }
  std::uint32_t code(std::uint32_t value) const { return codes_[value]; }
  // This exceeds every code except whole_line.
  std::uint32_t code_limit() const { return code_limit_; }
  std::string_view text(std::uint32_t value);  // The result is valid until the next call.
  // REQUIRES: the rule has `is_number` set, and the value is replaced.
  double number(std::uint32_t value) const { return numbers_[value]; }

 private:
  result<> read_dictionary(columns::reader& block, std::uint32_t column, const value_rule& rule,
                           value_classifier& judge);
  result<> read_integers(columns::reader& block, std::uint32_t column, const value_rule& rule);
  result<> read_texts(columns::reader& block, std::uint32_t column, const value_rule& rule,
                      value_classifier& judge);
  result<> keep_texts(columns::reader& block, std::uint32_t column);
  void judge_texts(const value_rule& rule, value_classifier& judge);

  std::vector<std::uint32_t> codes_;
  std::uint32_t code_limit_ = 1;
  std::vector<double> numbers_;
  // If integers_ is not empty, it holds the values. Otherwise, value i is texts_[code(i) - 1].
  std::span<const std::int64_t> integers_;
  columns::integer_formatter formatter_;
  std::vector<std::string_view> texts_;
  std::vector<std::uint32_t> text_codes_;  // The code of each of texts_.
  std::vector<double> text_numbers_;
};

}  // namespace oklog
