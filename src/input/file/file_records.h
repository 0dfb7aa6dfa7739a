// Finds where records begin in text that contains multiline records, such as stack traces.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/matcher.h"

namespace oklog::input {

class record_starts {
 public:
  // `how` is "auto", "dated" or a regex for a record's first line. Can fail with `invalid`.
  static result<record_starts> make(const std::string& how);

  // Appends the offsets of the lines that begin a record, in ascending order. Every line must end
  // in a line feed. The first line is omitted if it appears to continue an earlier record.
  // Returns the offset from which lines that are appended later may still change the result.
  std::size_t find(std::string_view lines, std::vector<std::uint32_t>& starts) const;

  // Makes this rule work as in oklog 0.7.0, for lines which that version has already stored.
  void use_earlier_rules() { is_earlier_ = true; }
  bool is_earlier() const { return is_earlier_; }

 private:
  bool is_earlier_ = false;
  std::optional<matcher> pattern_;  // If unset, heuristics or timestamps are used.
  bool dated_ = false;
};

}  // namespace oklog::input
