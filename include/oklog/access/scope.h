// The permission that a route or port requires, and the roles that grant it.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace oklog::access {

// Every route and port declares one.
enum class scope : std::uint8_t {
  open,      // everybody, even with an access file: health, the page's files
  watch,     // metrics and health
  read,      // read records
  write,     // write records
  internal,  // requests between nodes
  admin,     // operate the cluster
  save,      // write saved searches and boards
  alert,     // see, test and change alert rules
};
std::string_view name(scope s);

// The role in a line of the access file. admin includes everything, alert includes read, and read
// includes watch and save.
enum class role : std::uint8_t { watch, read, write, admin, node, alert };
// Those that a line may have. Each comes after those that it includes.
inline constexpr std::array line_roles{role::watch, role::read, role::alert, role::write,
                                       role::admin};
std::string_view name(role r);
bool may(role r, scope s);

}  // namespace oklog::access
