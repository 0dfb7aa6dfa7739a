// Formats the human-readable output of `oklog erase`. This code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "features/erase/erase_api.h"

namespace oklog::cmd {

// "1 line", "1,208 lines".
std::string erased_lines_text(std::uint64_t lines);
std::string erase_preview_screen(const api::erase_preview& preview, bool dry_run);
std::string erase_done_screen(const api::erase_confirmation& done);
std::string erase_ended_screen(const api::erase_confirmation& done);
std::string erase_list_screen(const std::vector<api::erase_receipt>& all);
std::string erase_receipt_screen(const api::erase_receipt& receipt);
// Returns the error for positional search words, including the commands that were likely meant.
std::string about_words_to_erase(const std::vector<std::string>& words, bool dry_run);

}  // namespace oklog::cmd
