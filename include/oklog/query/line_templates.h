// Groups lines that the parsers cannot tell apart, so that only one line of each group has to be
// parsed (rule K63). The lines of a group have the same size, the same level under every version of
// the rules, and the same field names. They differ only in digits and hexadecimal IDs, and each
// field has its value at the same position.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "oklog/record/batch.h"

namespace oklog {

struct grouped_line {
  static constexpr std::uint32_t no_group = UINT32_MAX;

  std::string_view text;
  // Groups are numbered from 0 in order of appearance, and each one has at least two lines.
  std::uint32_t group = no_group;
};

// This class is not thread-safe. It reuses a buffer that is as large as the text.
class line_templates {
 public:
  line_templates();
  ~line_templates();

  // Returns one entry for each record. The result is valid until the next call.
  std::span<const grouped_line> group(const batch& records);
  // Does the same, but puts no line in a group.
  std::span<const grouped_line> list(const batch& records);

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog
