// A stranger's line. No input may crash; what is listed is also found by its name; and where
// another reader of JSON takes the line for an object, ours has the same members.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "oklog/query/fields.h"
#include "query/fields/quantity.h"

namespace {

using namespace oklog;

void check(bool good) {
  if (!good) std::abort();
}

field_values find(field_reader& reader, std::string_view name, std::string_view text) {
  return reader.find(field_name("text." + std::string(name)), {}, text);
}

// Names are found as they are written: not where plain letters are escaped, or coloured.
bool plainly_written(std::string_view text) {
  return text.find("\\u") == text.npos && text.find("\\x") == text.npos &&
         text.find('\x1b') == text.npos;
}

void check_members(field_reader& reader, std::string_view text) {
  const auto brackets =
      std::count_if(text.begin(), text.end(), [](char c) { return c == '{' || c == '['; });
  if (!text.starts_with('{') || text.find('.') != text.npos || brackets > 100) return;
  const auto line = nlohmann::json::parse(text, nullptr, false);
  if (!line.is_object()) return;
  for (const auto& [name, value] : line.items()) {
    if (!value.is_string() || name == "level") continue;
    const field_values found = find(reader, name, text);
    check(found.there == truth::yes && found.values.size() == 1);
    check(found.values[0] == value.get<std::string>());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  field_reader reader;
  field_reader other;
  const bool plain = plainly_written(text);
  for (const text_field& f : reader.all(text)) {
    quantity_of(f.value);
    listed_quantities(f.value);
    if (plain) check(find(other, f.name, text).there == truth::yes);
  }
  reader.level(text);
  if (plain) check_members(reader, text);
  return 0;
}
