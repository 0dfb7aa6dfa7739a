// The values of one column of an open block, each with its use in the outline of its line
// (value_judge.h). It reads no more than it needs to tell that.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/columns/reader.h"
#include "store/scan/series/value_judge.h"

namespace oklog {

// For one thread at a time; keeps its buffers. Results are valid while the block stays open.
class judged_column {
 public:
  // The codes of values that are not kept. Kept values with equal codes are equal.
  static constexpr std::uint32_t replaced = 0;
  static constexpr std::uint32_t whole_line = ~0U;

  // Errors are those of the block.
  result<> read(columns::reader& block, std::uint32_t column, const value_rule& rule,
                value_judge& judge);

  // All values are replaced, and none is a sample's value. Nothing else may be asked then.
  bool is_ignored() const { return codes_.empty(); }
  std::uint32_t code(std::uint32_t value) const { return codes_[value]; }
  // All codes but whole_line are below it.
  std::uint32_t code_limit() const { return code_limit_; }
  // Valid until the next call.
  std::string_view text(std::uint32_t value);
  // REQUIRES: the rule says that it is a number, and the value is replaced.
  double number(std::uint32_t value) const { return numbers_[value]; }

 private:
  result<> read_dictionary(columns::reader& block, std::uint32_t column, const value_rule& rule,
                           value_judge& judge);
  result<> read_integers(columns::reader& block, std::uint32_t column, const value_rule& rule);
  result<> read_texts(columns::reader& block, std::uint32_t column, const value_rule& rule,
                      value_judge& judge);
  result<> keep_texts(columns::reader& block, std::uint32_t column);
  void judge_texts(const value_rule& rule, value_judge& judge);

  std::vector<std::uint32_t> codes_;
  std::uint32_t code_limit_ = 1;
  std::vector<double> numbers_;
  // The values are the integers, if there are any. Otherwise value i is texts_[code(i) - 1].
  std::span<const std::int64_t> integers_;
  columns::integer_formatter formatter_;
  std::vector<std::string_view> texts_;
  std::vector<std::uint32_t> text_codes_;  // of each of texts_
  std::vector<double> text_numbers_;
};

}  // namespace oklog
