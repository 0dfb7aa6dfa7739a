// What the words of a field's name or of a line suggest. These lists are all the English that the
// judgement knows.
#pragma once

#include <string_view>

namespace oklog::changes {

bool names_version(std::string_view field);
bool names_place(std::string_view field);
bool names_client(std::string_view field);
bool names_status(std::string_view field);
// A level, a message, a file or a method: it sorts lines, and says nothing about who is affected.
bool names_sort_of_line(std::string_view field);

// Of something that is done to a system, such as a deployment.
bool tells_of_intervention(std::string_view text);
// In words that routine work uses too.
bool tells_of_change(std::string_view text);
bool tells_of_failure(std::string_view text);
bool tells_of_failed_call(std::string_view text);
// Of a call that failed because the other side said so.
bool tells_of_bad_answer(std::string_view text);
// As a name or the beginning of one ("cart-7d9f:80"), but not as part of a path or a package.
bool mentions_service(std::string_view text, std::string_view service);

}  // namespace oklog::changes
