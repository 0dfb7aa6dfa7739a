// Recognises the type of a file by its first bytes.
#pragma once

#include <optional>
#include <string_view>

namespace oklog::decode {

// A file format that cannot be searched as text, because a search would find nothing or garbage.
struct unread_packing {
  std::string_view name;    // For example, "a zip archive".
  std::string_view reader;  // The command that prints the text, without the file name.
};
std::optional<unread_packing> unread_packing_of(std::string_view first_bytes);

enum class utf16_order { little_endian, big_endian };
// Detects UTF-16 from a byte order mark, or from text in which every second byte is NUL.
std::optional<utf16_order> utf16_order_of(std::string_view first_bytes);

}  // namespace oklog::decode
