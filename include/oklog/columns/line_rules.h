// What the encoder asks about lines. The rules for fields are not its business: the store answers
// with the parsers that questions use, so that a column says exactly what the text says.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/columns/column.h"

namespace oklog::columns {

// In the names below it stands between an object and its member, where a column's name has a dot.
// So {"a":{"b":1}} and {"a.b":1} can be told apart.
inline constexpr char member_mark = '\x01';

// Where the value of a field stands in a line, without its quotes.
struct line_value {
  std::string_view name;
  std::uint32_t begin = 0;
  std::uint32_t size = 0;  // 0 for a container, which begins at its bracket
  value_kind kind = value_kind::bare;
};

// What a value in a line's JSON object can mean for the object's level.
enum class level_role : std::uint8_t {
  none,
  key,      // it may decide
  message,  // it counts only if the line would have no level with all messages empty
  mark,     // only that it is there may decide
};

// Lines come without their line feed. Names are valid until the next call of front().
class line_rules {
 public:
  virtual ~line_rules() = default;

  // Is stored in the block; columns say nothing about fields under other rules.
  virtual std::uint32_t version() const = 0;

  // Replaces `out` by the fields outside JSON, in order and without overlap. Returns where the
  // line's JSON object begins, if it is valid; the line's size if there is none. Nothing if
  // places cannot say what the line's fields are.
  virtual std::optional<std::size_t> front(std::string_view line, std::vector<line_value>& out) = 0;
  // Appends the values and containers in the object that front() found, in order. False if it is
  // invalid, or if a key could be mistaken for another.
  virtual bool members(std::string_view line, std::size_t object, std::vector<line_value>& out) = 0;

  // Empty if the line has none. The text is valid for ever.
  virtual std::string_view level(std::string_view line) = 0;
  virtual level_role role(std::string_view name) const = 0;
  // For a line to which level() gives none. Any of its values may decide, whatever their roles.
  virtual std::string_view implied_level(std::string_view line) = 0;

  // Whether some of the quoted values of this column may be lines with fields of their own.
  virtual bool wraps_fields(std::string_view column,
                            std::span<const std::string_view> values) const = 0;

  // Whether a level that the keys of the line's object give counts, whatever stands before that.
  virtual bool object_decides_level(std::string_view line) const = 0;
};

}  // namespace oklog::columns
