// Finds test data in the source tree. Only source_path.cc contains the tree's location, so that the
// compiler cache can share all other tests between checkouts.
#pragma once

#include <string>
#include <string_view>

namespace oklog {

// Returns the absolute path of a file, given its path from the top of the source tree.
std::string source_path(std::string_view relative_path);

}  // namespace oklog
