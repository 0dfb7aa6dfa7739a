// Decides whether a line is a message of its own or a part of the message above it (rule K73). Log
// formats and `multiline: auto` share these rules. Lines have neither colours nor line ends.
#pragma once

#include <cstddef>
#include <string_view>

#include "oklog/query/level.h"

namespace oklog::input::line_signs {

// Describes how a logger marks the first line of its messages.
enum class header { unknown, none, leading_level, inner_level, inner_time, leading_time };

// Returns the line's level under the rules of oklog 0.5.0, so that upgrades do not change it.
line_level level_of(std::string_view line);

// Returns true if a line below an exception is a new log message instead of more of the
// exception's message, which may well mention a time or a level. `usual` describes the log.
bool begins_other_message(std::string_view line, header usual);

// Matches a request, a slow statement, a message from Django, or a line that has its level where a
// logger would put it, as in "[exec-1] ERROR x". Such a line begins a message even directly below
// an exception.
bool is_logger_line(std::string_view line);

// Matches a line that has its own level, timestamp or request. Outside stack traces and
// statements, such a line begins a message.
bool has_own_heading(std::string_view line);
// Returns true for a line such as "cp: cannot create ...", and for the title of a JVM's crash.
bool is_failure_of_command(std::string_view line);

struct trace_layout {
  std::size_t first_frame = std::string_view::npos;  // The offset of the first frame, if any.
  bool is_logged = false;   // True if a logger wrote the trace together with the message above it.
  bool is_complete = true;  // False if further lines could change the other members.
};

// Examines the trace whose exception is named at offset `at` of `lines`. `heading` is the first
// line of the message above it. Every line must end in a line feed.
trace_layout layout_of_trace(std::string_view heading, std::string_view lines, std::size_t at);

}  // namespace oklog::input::line_signs
