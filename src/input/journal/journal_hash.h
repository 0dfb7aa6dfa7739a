// Compares a journal entry's fields with its checksum. This code does no I/O.
#pragma once

#include <cstdint>

#include "input/journal/journal_entry.h"

namespace oklog::input {

// `checksum` is the part "x=" of the entry's cursor, which is the XOR of the lookup3 hashes of all
// its fields. Returns false if a field is missing or truncated, or if several were repeated.
bool matches_journal_checksum(const journal_entry& entry, std::uint64_t checksum);

}  // namespace oklog::input
