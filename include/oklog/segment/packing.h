// Tables that are compressed if that pays. Pure.
#pragma once

#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog {

// Appends a table, compressed unless it is small.
void put_packed(std::string& out, std::string_view table);
// Error: corruption, also if it is larger than `bytes_max`.
result<std::string> unpack(std::string_view bytes, std::size_t bytes_max);

}  // namespace oklog
