// The settings of an input, and the differences between two versions, line by line.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "features/fleet/input_document.h"

namespace oklog::cmd {

// Members in the order of the document: {"path", "/var/log/nginx/*.log"}, {"labels.env", "prod"},
// {"except.tags", "db"}. A list has an entry for each of its values. Safe on a terminal.
using setting_lines = std::vector<std::pair<std::string, std::string>>;
setting_lines settings_lines(const fleet::input_document& d);

struct setting_change {
  char sign;  // '+' or '-'
  std::string name;
  std::string value;
  friend bool operator==(const setting_change&, const setting_change&) = default;
};
// Removed and added values, grouped by member. Empty if both are the same.
std::vector<setting_change> difference(const fleet::input_document& from,
                                       const fleet::input_document& to);

// "web, eu, db*"; "all agents".
std::string for_whom(const fleet::input_document& d);
std::string selection_text(const fleet::selection& on);

}  // namespace oklog::cmd
