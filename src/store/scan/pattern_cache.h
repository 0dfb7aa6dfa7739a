// Numbers the patterns of many lines of text. Lines that the parsers cannot tell apart have their
// pattern computed once (rule K64).
#pragma once

#include <string>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/query/value_dictionary.h"
#include "oklog/record/batch.h"

namespace oklog {

class pattern_cache {
 public:
  // Returns the number of each record's pattern.
  std::vector<std::uint32_t> numbers_of(const batch& records);
  // Returns the patterns, indexed by number. They are valid until the next call of numbers_of().
  std::vector<masked_line> shapes() const;

 private:
  std::uint32_t shape_afresh(std::string_view line);
  masked_line shape_of(std::uint32_t number) const;

  field_reader reader_;
  value_dictionary shapes_;  // A key is a pattern followed by the level.
};

}  // namespace oklog
