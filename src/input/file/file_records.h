// Where records begin in text whose records may have several lines, such as stack traces.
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
  // `how` is "auto", "dated", or a regex for lines that begin a record. Error: invalid.
  static result<record_starts> make(const std::string& how);

  // Appends the offsets of lines that begin a record, ascending. `lines`: whole lines, each with
  // its line feed. The first one is not among them where it looks like more of the record before.
  void find(std::string_view lines, std::vector<std::uint32_t>& starts) const;

 private:
  std::optional<matcher> pattern_;  // unset: use heuristics, or dates
  bool dated_ = false;
};

}  // namespace oklog::input
