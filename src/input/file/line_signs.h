// Recognizes single lines of stack traces and log messages. file_records.cc combines these signs to
// find where a record begins.
#pragma once

#include <initializer_list>
#include <string_view>

#include "oklog/query/fields.h"

namespace oklog::input::line_signs {

bool begins_with_any(std::string_view line, std::initializer_list<std::string_view> beginnings);

std::size_t digits_in(std::string_view text);

// Returns the qualified name at the start of a line, such as "java.lang.IllegalStateException".
std::string_view name_in(std::string_view line);

// Matches lines such as "MyException: why" and "Npgsql.PostgresException (0x80004005): why".
bool begins_with_exception(std::string_view line);

// Matches only exception names that contain a dot. Loggers write their own message before those,
// whereas a script's "TypeError:" stands alone.
bool names_exception(std::string_view line);

// Matches "com.shop.NotFound: why", which names an exception only if stack frames follow.
bool begins_with_class(std::string_view line);

// Matches a Rails error such as "ActiveRecord::RecordNotFound (why):".
bool names_ruby_error(std::string_view line);

// Matches "app/a.rb:3:in `b'", but not a frame that is followed by ": why (RuntimeError)".
bool is_ruby_frame(std::string_view line);

// Matches "#0 /srv/shop/order.php(7): pay()", "#1 {main}" or "#2  0x00007f in main () at a.c:3".
bool is_numbered_frame(std::string_view line);

// Removes the tags that Rails puts before each line, as in "[4f7c] app/a.rb:3:in `b'".
std::string_view without_tags(std::string_view line);

// A line with only tags also counts as blank.
bool says_nothing(std::string_view line);

// Xdebug timestamps every frame, as in "[22-Dec-2026 10:00:00 UTC] PHP   1. {main}() /a.php:0".
bool is_dated_frame(std::string_view line);

bool is_dated(std::string_view line);

// Returns true if the text has a name such as "TypeError:" or "(RuntimeError)", or Ruby's report of
// an uncaught exception. Prose such as "0 errors" does not count.
bool has_exception_name(std::string_view text);

// Returns true if a line without a level reads like the message that was logged with a trace.
bool reports_failure(std::string_view line);

// Returns the level that the first word names in capitals, as in "ERROR x" or "[WARN] x".
line_level leading_level(std::string_view line);

// Returns true if the line begins with a date or a time of day, such as "10:15:01.100". A level or
// words in brackets may come first.
bool begins_with_time(std::string_view line);

// Returns true if the line is clearly the start of a new log message.
bool begins_message(std::string_view line);

// Matches a Go stack frame such as "main.(*Shop).pay(0xc000012345)".
bool is_go_call(std::string_view line);

// Matches the line below a Go function's name, such as "\t/srv/pay.go:12 +0x1d".
bool is_go_place(std::string_view line);

// Matches an indented stack frame, and the frames of PHP and Ruby.
bool is_frame(std::string_view line);

// Matches a line that occurs only in stack traces, unlike "  at least" or "  from orders".
bool shows_trace(std::string_view line);

// Matches the line that introduces a further exception within a Java or .NET trace.
bool begins_cause(std::string_view line);

// Matches the first line of a report that a runtime prints without a logger.
bool begins_crash_report(std::string_view line);

// Matches a line of the boxes in which the Python library Rich draws tracebacks.
bool is_box_line(std::string_view line);

// Matches the first line of a Python traceback, with or without a box.
bool begins_traceback(std::string_view line);

// Matches the sentences that Python prints between chained exceptions.
bool links_exceptions(std::string_view line);

// Matches "/srv/shop.js:12", which Node prints above the source line of an uncaught exception.
bool is_script_place(std::string_view line);

// Matches "Dec 22, 2026 10:15:01 AM shop.Pay charge". java.util.logging writes this line above
// each message.
bool is_jul_header(std::string_view line);

// Matches "SEVERE: why". The level is in the JVM's language, so any word in capitals counts.
bool is_jul_message(std::string_view line);

}  // namespace oklog::input::line_signs
