// What a match of a regular expression is replaced with, as in Go: `$1`, `${1}`, `$name` and
// `${name}` stand for a group, or for nothing if there is no such group, and `$$` for a `$`.
#pragma once

#include <re2/re2.h>

#include <span>
#include <string>
#include <string_view>

namespace oklog::logql {

// `groups`: the whole match, then each group of `re`. Stops and returns false once `out` is longer
// than `bytes_max`.
bool append_replacement(std::string& out, std::string_view replacement, const re2::RE2& re,
                        std::span<const re2::StringPiece> groups, std::size_t bytes_max);

}  // namespace oklog::logql
