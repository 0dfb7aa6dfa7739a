// Recognises levels that individual programs write in their own notation. These rules belong to
// `added_formats` (see earlier_rules.h), and apply only if no general rule has found a level.
#pragma once

#include <string_view>

#include "oklog/query/level.h"

namespace oklog {

// `after_syslog_head` is true if the text is the message that follows "TIME HOST APP: ".
line_level level_of_program(std::string_view text, bool after_syslog_head);

// Words such as "note", "fail" and "alert" also begin ordinary sentences, so they do not count.
line_level level_of_clear_word(std::string_view word);

}  // namespace oklog
