// Warnings write addresses so that nobody can click on them. This undoes it.
#pragma once

#include <string>
#include <string_view>

namespace oklog {

// "hxxps://evil[.]com" becomes "https://evil.com". REQUIRES: lower case.
std::string refanged(std::string_view entry);

}  // namespace oklog
