// Determines the level of each line. For lines that end in a JSON object, the result is cached for
// each combination of the values that can affect the level.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "columns/cut_text.h"
#include "columns/text_table.h"

namespace oklog::columns {

class level_cache {
 public:
  level_cache(line_rules& rules, std::uint64_t seed) : rules_(rules), keys_(seed) {}

  // Sets `out` to the levels of the lines, with one entry per line.
  void find_levels(const cut_text& cut, const fragment_table& pieces,
                   std::vector<std::string_view>& out);

 private:
  std::string_view level_of_object(const cut_text& cut, const fragment_table& pieces,
                                   const cut_line& line);
  std::string_view level_without_messages(const cut_text& cut, const fragment_table& pieces,
                                          const cut_line& line);
  template <class Find>
  std::string_view remembered(Find&& find);

  line_rules& rules_;
  owning_text_table keys_;
  std::vector<std::string_view> levels_;  // One level per entry of `keys_`.
  std::string key_;
  std::string emptied_;
};

}  // namespace oklog::columns
