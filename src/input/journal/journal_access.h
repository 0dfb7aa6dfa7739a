// Finds out why a journal's files cannot be read. libsystemd silently skips files that it may not
// open, and an empty journal looks like a quiet one.
#pragma once

#include <string>

#include "oklog/env/fs.h"
#include "oklog/input/journal_words.h"

namespace oklog::input {

// A message that says what to do; empty if all is readable. `place`: see journal_rule. Blocks.
std::string journal_trouble(env::filesystem& fs, const std::string& place);

// Reads an id such as /etc/machine-id, in the journal's format; empty if there is none. Blocks.
std::string read_id(env::filesystem& fs, const std::string& path);

}  // namespace oklog::input
