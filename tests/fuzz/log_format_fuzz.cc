// Fuzzes the parser of log formats, and the reading of lines with custom and built-in formats. The
// input is a format's YAML, a zero byte, and lines.
#include "oklog/base/assert.h"
#include "oklog/base/text.h"
#include "oklog/query/formats/format_recognizer.h"

namespace {

using namespace oklog;

void check_reading(const log_format& format, std::string_view text) {
  format_entry all;
  format_entry one;
  const bool fits = format.read(text, all);
  ASSERT(fits || all.fields.empty(), "a text that does not fit has no fields");
  for (const format_field& field : all.fields) {
    ASSERT(format.has_field(field.name) && !field.value.empty(), "each field is declared");
  }
  for (const std::string& name : format.field_names()) {
    ASSERT(format.read(text, one, name) == fits, "the fit does not depend on the field");
    ASSERT(one.find(name) == all.find(name), "the shortcut gives the same value");
  }
  entry_splitter splitter(format);
  while (!text.empty()) splitter.next(take_until(text, '\n'));
}

void check_definition(const format_ptr& format, std::string_view lines) {
  const auto copy = parse_format_definition(format->definition());
  ASSERT(copy && (*copy)->definition() == format->definition(), "the definition round-trips");
  check_reading(*format, lines);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view lines(reinterpret_cast<const char*>(data), size);
  const std::string yaml(take_until(lines, '\0'));
  const auto formats = parse_formats(yaml);
  if (formats) {
    for (const format_ptr& format : *formats) check_definition(format, lines);
  } else {
    ASSERT(formats.error().what.starts_with("line "), "the message has a line number");
  }
  if (const auto unchecked = parse_format_definition(yaml)) check_reading(**unchecked, lines);
  if (const format_ptr found = recognize_format({}, "", lines)) check_reading(*found, lines);
  return 0;
}
