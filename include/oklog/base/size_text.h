// Formats large numbers in a human-readable form.
#pragma once

#include <cstdint>
#include <string>

namespace oklog {

std::string bytes_text(std::uint64_t bytes);  // "812 B", "1.4 GB" (powers of 1000)
std::string limit_text(std::uint64_t bytes);  // "32 MiB", "16 KiB", "1,000 bytes" (exact)
std::string count_text(std::uint64_t n);      // "999", "12.3 k", "4.1 M"
std::string with_commas(std::uint64_t n);     // "1,208"
std::string dollars_text(double dollars);     // "under $0.01", "$2.50", "$1,208"

}  // namespace oklog
