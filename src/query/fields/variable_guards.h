// Determines which properties of a template's variables can alter a line's level or field names, or
// move its values (rule K63). It applies digit_rules.h, and also protects the names and positions
// of fields.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

class variable_guards {
 public:
  // The part of a byte's value that matters to the parsers.
  enum class property : std::uint8_t { value, is_digit, is_zero, is_minute, status_class };

  // Finds the guards of a template (variable_marks.h). Returns false if its lines must be parsed
  // one by one.
  bool plan(std::string_view marked);
  // Appends the guarded properties of `line`. Lines with equal results are parsed alike. REQUIRES:
  // plan() has returned true for the line's template.
  void append_properties(std::string_view line, std::string& out) const;

 private:
  class planner;

  struct byte_guard {
    std::uint32_t offset;
    property kind;
  };
  // It matters whether this number exceeds the limit.
  struct limit_guard {
    std::uint32_t offset;
    std::uint32_t size;
    std::uint32_t limit;
  };

  std::vector<byte_guard> bytes_;
  std::vector<limit_guard> limits_;
};

}  // namespace oklog
