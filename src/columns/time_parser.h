// Reads the times that columns store as integers. Unlike base/date_text.h it takes only spellings
// that integer_formatter writes back byte for byte.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "oklog/columns/integer_form.h"

namespace oklog::columns {

// The form of a text that begins like a time; all after the time is its suffix. The digits are not
// checked.
std::optional<integer_form> time_form_of(std::string_view text);

class time_parser {
 public:
  explicit time_parser(const integer_form& form) : form_(form), size_(form.shortest()) {}

  // False unless the text is a valid time of exactly this form.
  bool parse(std::string_view text, std::int64_t& out);

 private:
  bool parse_date(std::string_view date);

  integer_form form_;
  std::size_t size_;
  std::string_view date_;  // the last one, with its separator
  std::int64_t day_ = 0;
};

}  // namespace oklog::columns
