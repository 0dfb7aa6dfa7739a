// Numbers the patterns of many lines. Plain-text lines that differ only in numbers and IDs have
// their pattern computed once.
#pragma once

#include <string>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/value_dictionary.h"

namespace oklog {

class shape_memo {
 public:
  std::uint32_t number_of(std::string_view line);
  // Returns the patterns, indexed by number. They are valid until the next call of number_of().
  std::vector<line_shape> shapes() const;

 private:
  std::uint32_t shape_afresh(std::string_view line);
  bool stands_for_others(std::string_view line, std::uint32_t number);

  field_reader reader_;
  value_dictionary shapes_;
  std::vector<line_level> levels_;  // This is indexed by pattern number.
  value_dictionary outlines_;
  std::vector<std::optional<std::uint32_t>> of_outline_;
  std::string outline_;
};

}  // namespace oklog
