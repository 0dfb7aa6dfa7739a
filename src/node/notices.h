// Builds the warnings and notes of a node's status from the table in oklog/api/notice_table.h.
#pragma once

#include <string>
#include <vector>

#include "oklog/api/notice_table.h"
#include "oklog/api/status_api.h"

namespace oklog::node {

// Looks up a code in `notice_templates` at compile time, so an unknown code is a compile error.
struct notice_code {
  consteval notice_code(const char* code) {
    while (api::notice_templates.at(index).code != code) ++index;
  }
  std::size_t index = 0;
};

api::notice make_notice(notice_code code, api::notice::value_map values = {});
// Appends one notice per sentence to `to`. The template for `code` must be "{detail}".
void add_notices(std::vector<api::notice>& to, notice_code code,
                 const std::vector<std::string>& sentences);

// Formats a duration as text such as "5 minutes" or "30 hours".
std::string in_words(duration d);

}  // namespace oklog::node
