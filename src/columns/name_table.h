// The names of one block's values. It also notices a line that has a name twice: then the last one
// counts, which columns cannot say.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "columns/text_table.h"

namespace oklog::columns {

class name_table {
 public:
  explicit name_table(std::uint64_t seed) : names_(seed) { clear(); }

  void clear();
  // `name` is as line_rules gives it. The empty name is number 0.
  std::uint32_t add(std::string_view name);
  std::string_view operator[](std::uint32_t name) const { return names_[name]; }
  // With dots for objects.
  std::string column_name(std::uint32_t name) const;

  // Call these for each line, and each of its named values and containers in order.
  void begin_line() { line_began_ = states_[0].began = ++clock_; }
  // True if the name came before in the same object, or in this line with another spelling.
  bool repeats(std::uint32_t name) {
    state& own = states_[name];
    const std::uint64_t before = std::exchange(own.began, ++clock_);
    if (own.is_element) return false;
    if (before > states_[own.object].began) return true;
    state& field = states_[own.field];
    const bool respelled = field.used > line_began_ && field.spelling != name;
    field.used = clock_;
    field.spelling = name;
    return respelled;
  }

 private:
  struct state {
    bool is_element = false;
    std::uint32_t object = 0;    // that it is a member of
    std::uint32_t field = 0;     // the name that people ask for: with dots, without brackets
    std::uint64_t began = 0;     // when it last came
    std::uint64_t used = 0;      // when a name with this field last came,
    std::uint32_t spelling = 0;  // and which
  };

  owning_text_table names_;
  std::vector<state> states_;
  std::uint64_t clock_ = 0;
  std::uint64_t line_began_ = 0;
};

}  // namespace oklog::columns
