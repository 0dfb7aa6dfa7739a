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
// Returns a notice that repeats `shown` under the code and values of `older`, for programs that
// watch a code from an earlier release. It has the same text, so that older commands merge the two.
api::notice alias_of(const api::notice& shown, api::notice older);
void add_notices(std::vector<api::notice>& to, const std::vector<api::notice>& more);
// Appends one notice per sentence to `to`. The template for `code` must be "{detail}".
void add_notices(std::vector<api::notice>& to, notice_code code,
                 const std::vector<std::string>& sentences);

// Formats a duration as text such as "5 minutes" or "30 hours".
std::string in_words(duration d);

}  // namespace oklog::node
