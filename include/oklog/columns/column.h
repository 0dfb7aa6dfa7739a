// Defines the types that describe a column (docs/dev/format.md, "Columnar blocks"). The
// numeric values of the enums are part of the file format.
#pragma once

#include <cstdint>
#include <string_view>

namespace oklog::columns {

// Describes where a column's values appear in a line, which determines how they are parsed.
enum class value_kind : std::uint8_t {
  quoted = 1,     // A quoted value in JSON or after key=, with its escapes preserved.
  bare = 2,       // An unquoted JSON value. `null` counts as a missing value.
  token = 3,      // A number, time or address in free text. Tokens are not fields.
  word = 4,       // An unquoted value after key=.
  head = 5,       // A positional field of an access log or syslog header. `-` means missing.
  line = 6,       // An entire line that was not split into columns.
  level = 7,      // Each line's log level, or "". This column is not used to rebuild the text.
  container = 8,  // A JSON object or array. The column has a count but no values.
};

// Describes how a column's values are stored.
enum class column_type : std::uint8_t {
  same = 0,
  few = 1,
  many = 2,
  number = 3,
  time = 4,
  hex = 6,
  uuid = 7,
  text = 8,
};

constexpr bool has_dictionary(column_type type) {
  return type <= column_type::many;
}
constexpr bool has_integers(column_type type) {
  return type == column_type::number || type == column_type::time;
}
constexpr bool has_hex_digits(column_type type) {
  return type == column_type::hex || type == column_type::uuid;
}

struct column_info {
  std::string_view name;  // A path with dots for objects and [] for arrays, as in `items[].id`.
  value_kind kind = value_kind::line;
  column_type type = column_type::same;
  std::uint32_t values = 0;
};

struct dictionary_entry {
  std::string_view text;
  std::uint32_t count = 0;  // The number of times that `text` occurs in the column.
};

// Identifies a value or container in a line. Line numbers start at 0.
struct occurrence {
  std::uint32_t line = 0;
  std::uint32_t column = 0;
};

// Holds data that is not needed to restore the text. Readers skip an unknown `number` (rule K31).
struct optional_stream {
  std::uint32_t number = 0;
  std::string_view bytes;
};

// This stream lists, as varints, the columns whose values may themselves be log lines. It is
// omitted if there are no such columns.
inline constexpr std::uint32_t wrappers_stream = 2;

}  // namespace oklog::columns
