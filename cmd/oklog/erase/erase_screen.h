// What `oklog erase` prints for people. Pure.
#pragma once

#include <string>
#include <vector>

#include "features/erase/erase_api.h"

namespace oklog::cmd {

// "1 line", "1,208 lines".
std::string erased_lines_text(std::uint64_t lines);
std::string erase_preview_screen(const api::erase_preview& preview);
std::string erase_done_screen(const api::erase_confirmation& done);
std::string erase_ended_screen(const api::erase_confirmation& done);
std::string erase_list_screen(const std::vector<api::erase_receipt>& all);
std::string erase_receipt_screen(const api::erase_receipt& receipt);
// The refusal of bare words, with the commands that they could mean.
std::string about_words_to_erase(const std::vector<std::string>& words);

}  // namespace oklog::cmd
