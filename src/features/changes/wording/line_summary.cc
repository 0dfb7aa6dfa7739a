#include "features/changes/wording/line_summary.h"

#include <algorithm>
#include <vector>

#include "features/changes/line_heading.h"
#include "oklog/base/text.h"
#include "oklog/query/grouping.h"
#include "oklog/query/shape.h"
#include "oklog/query/terminal.h"
#include "query/patterns/stack_trace.h"

namespace oklog::changes {
namespace {

constexpr std::string_view cause_arrow = " ← ";
constexpr std::string_view cut_mark = "…";

struct summary_parts {
  std::string message;  // Includes the fields that describe an error.
  std::string fields;   // The other fields, each preceded by a space.
  trace_summary trace;  // Points into the line, or into the field_reader.
};

// Drops pairs such as trace_id=…, masks the remaining IDs, and removes repeated spaces.
std::string without_ids(std::string_view words) {
  std::string kept;
  while (!words.empty()) {
    std::string_view word = words.substr(0, words.find_first_of(space_or_tab));
    words.remove_prefix(std::min(word.size() + 1, words.size()));
    const std::size_t sign = word.find('=');
    if (word.empty() || (sign != word.npos && is_bookkeeping(word.substr(0, sign)))) continue;
    if (!kept.empty()) kept += ' ';
    while (!word.empty()) {
      const std::size_t id = leading_id_size(word);
      kept.append(id > 0 ? variable_mark : word.substr(0, 1));
      word.remove_prefix(std::max<std::size_t>(id, 1));
    }
  }
  return kept;
}

// Extracts the request, the status and any text after the user agent from an access log line.
std::string request_with_status(std::string_view line) {
  const std::size_t request = line.find("] \"");
  const std::size_t protocol = line.find(" HTTP/", request);
  const std::size_t status = line.find("\" ", protocol);
  if (status == line.npos || protocol < request + 3) return std::string(line);
  std::string text(line.substr(request + 3, protocol - request - 3));
  const std::size_t last_quote = line.rfind('"');
  if (last_quote > status) text.append(line.substr(status + 1, 4));
  return text.append(line.substr(last_quote + 1));
}

summary_parts parts_of_plain_text(std::string_view text) {
  summary_parts parts;
  text = trim(text);
  if (text.contains('\n')) {
    parts.trace = summarise_trace(text, true);
  } else if (const std::size_t arrow = text.find(cause_arrow); arrow != text.npos) {
    // A pattern has already been reduced to its message and its exceptions.
    const std::string_view causes = text.substr(arrow + cause_arrow.size());
    const std::size_t root = causes.find(cause_arrow);
    parts.trace.exception = causes.substr(0, root);
    if (root != causes.npos) parts.trace.root_cause = causes.substr(root + cause_arrow.size());
    text = text.substr(0, arrow);
  }
  std::string first = request_with_status(trim_right(take_until(text, '\n')));
  // .NET writes a heading such as "fail: Shop.Orders[0]", and then the message on the next line.
  if (!text.empty() && first.ends_with(']') && first.find(": ") == 4 && first.rfind(' ') == 5)
    first = trim(take_until(text, '\n'));
  const std::string_view message = trim(without_heading(first));
  parts.message = without_ids(message.empty() ? first : message);
  return parts;
}

// In "Unexpected reply(status=1, msg=busy)", the pairs are only a detail of the real message.
bool begins_with_prose(std::string_view line) {
  const std::string_view text = trim_left(without_heading(take_until(line, '\n')));
  const std::string_view front = text.substr(0, text.find_first_of("={"));
  if (front.size() < text.size() && text[front.size()] == '{') return false;
  return front.find_first_of(" ([") != front.npos;
}

std::string pair_text(const text_field& field) {
  return " " + std::string(field.name) + "=" + without_ids(field.value);
}

summary_parts parts_of_line(std::string_view line, field_reader& reader) {
  if (begins_with_prose(line)) return parts_of_plain_text(line);
  summary_parts parts;
  std::vector<text_field> failures;
  for (const text_field& field : reader.all(line)) {
    if (field.name == url_path_field) continue;  // It repeats the path.
    const std::string_view value = trim(field.value);
    if (parts.message.empty() && names_message(field.name)) {
      const summary_parts own = parts_of_plain_text(value);
      parts.message = own.message;
      if (!own.trace.exception.empty()) parts.trace = own.trace;
    } else if (value.contains('\n')) {
      const trace_summary trace = summarise_trace(value, false);
      if (!trace.exception.empty()) parts.trace = trace;
    } else if (names_failure(field.name)) {
      failures.push_back(field);
    } else if (!is_bookkeeping(field.name) && leading_id_size(value) == 0) {
      parts.fields += pair_text(field);
    }
  }
  if (parts.message.empty()) {
    const trace_summary in_field = parts.trace;
    parts = parts_of_plain_text(line);
    if (!in_field.exception.empty()) parts.trace = in_field;
    return parts;
  }
  for (const text_field& field : failures) {
    if (!parts.trace.exception.contains(field.value)) parts.message += pair_text(field);
  }
  if (parts.trace.exception.empty()) parts.trace = parts_of_plain_text(line).trace;
  return parts;
}

// "java.io.IOException: a.txt" becomes "IOException: a.txt".
std::string without_package(std::string_view failure) {
  const std::string_view type = failure.substr(0, failure.find_first_of(": "));
  return without_ids(is_exception_name(type) ? failure.substr(type.rfind('.') + 1) : failure);
}

void drop_ending(std::string& text, std::string_view ending) {
  if (text.ends_with(ending)) text.resize(text.size() - ending.size());
}

// Moves an exception that is quoted inside the message, as in "Failed: KeyError: 'a'", to a part of
// its own. If there are several, the last one is the cause of the others.
std::string take_quoted_exception(std::string& message) {
  for (auto colon = message.rfind(": "); colon != message.npos && colon > 0;
       colon = message.rfind(": ", colon - 1)) {
    const std::size_t space = message.rfind(' ', colon);
    if (space == message.npos) break;
    if (!is_exception_name(std::string_view(message).substr(space + 1, colon - space - 1)))
      continue;
    std::string exception = without_package(std::string_view(message).substr(space + 1));
    message.resize(space);
    // The exception ends with the brackets that it is quoted in.
    const std::size_t closing = exception.find(']');
    if (closing < exception.find('[')) exception.resize(closing);
    const std::size_t opening = message.rfind('[');
    if (opening != message.npos && message.find(']', opening) == message.npos)
      message.erase(opening, 1);
    drop_ending(message, "nested exception is");
    message.resize(trim_right(message, " :;,[").size());
    return exception;
  }
  return "";
}

std::string cut_at_end(std::string text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  if (bytes_max < 2 * cut_mark.size()) return "";
  return std::string(cut_value(text, bytes_max - cut_mark.size())).append(cut_mark);
}

std::string cut_in_middle(const std::string& text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  std::string kept = cut_at_end(text, bytes_max * 2 / 5);
  std::size_t tail = text.size() - (bytes_max - kept.size());
  while (tail < text.size() && (text[tail] & 0xc0) == 0x80) ++tail;  // UTF-8 continuation bytes.
  return kept.append(text, tail);
}

}  // namespace

std::string summarize_line(std::string_view line, std::size_t bytes_max) {
  field_reader reader;
  summary_parts parts = parts_of_line(line, reader);
  std::string exception = take_quoted_exception(parts.message);
  if (!parts.trace.exception.empty()) exception = without_package(parts.trace.exception);
  std::string root_cause = without_package(parts.trace.root_cause);
  parts.message = without_package(parts.message);
  // Loggers often repeat the exception, or its text, at the end of the message.
  drop_ending(parts.message, ": " + exception);
  drop_ending(parts.message, exception.substr(std::min(exception.find(": "), exception.size())));
  std::string causes;
  for (const std::string& cause : {exception, root_cause == exception ? "" : root_cause}) {
    if (cause.empty() || cause == parts.message) continue;
    causes.append(cause_arrow)
        .append(cut_in_middle(printable(cause), bytes_max * 2 / 5 - cause_arrow.size()));
  }
  if (!causes.empty() && (parts.message.empty() || parts.message.starts_with("Traceback ("))) {
    return causes.substr(cause_arrow.size());
  }
  const std::string message = cut_in_middle(printable(parts.message), bytes_max - causes.size());
  return message + cut_at_end(printable(parts.fields), bytes_max - causes.size() - message.size()) +
         causes;
}

}  // namespace oklog::changes
