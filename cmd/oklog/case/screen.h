// Cases as `oklog case` shows them. Pure.
#pragma once

#include <string>
#include <vector>

#include "features/cases/case_api.h"

namespace oklog::cmd {

std::string lines_text(std::uint64_t n);  // "1 line", "1,208 lines"

std::string case_list_screen(const api::case_list& all);
std::string case_screen(const api::case_view& c);
// `from_given`: otherwise nobody asked for lines that are past retention.
std::string case_added_screen(const std::string& name, const api::case_added& done,
                              bool from_given);

// A sentence for each addition that was made from a partial answer.
std::vector<std::string> partial_additions(const api::case_view& c);

}  // namespace oklog::cmd
