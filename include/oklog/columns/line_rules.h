// Defines the interface through which the encoder parses lines. The store implements it with the
// same parsers that queries use, so that columns yield exactly the same fields as the text.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/columns/column.h"

namespace oklog::columns {

// In field names, this byte separates an object from its member, where a column name would use a
// dot. This distinguishes {"a":{"b":1}} from {"a.b":1}.
inline constexpr char member_mark = '\x01';

// The position of a field's value within a line, excluding any quotes.
struct line_value {
  std::string_view name;
  std::uint32_t begin = 0;
  std::uint32_t size = 0;  // 0 for an object or array, where `begin` is the opening bracket.
  value_kind kind = value_kind::bare;
};

// Describes how a value in a line's JSON object can affect the object's log level.
enum class level_role : std::uint8_t {
  none,
  key,      // The value may determine the level.
  message,  // The value is a message, which is checked only if no key determines the level.
  mark,     // Only the presence of the value may affect the level.
};

// Lines are passed without their line feed. Names are valid until the next call to front().
class line_rules {
 public:
  virtual ~line_rules() = default;

  // Returns the rules' version. It determines which columns queries may read as fields.
  virtual std::uint32_t version() const = 0;

  // Sets `out` to the fields outside JSON, in order and without overlap. Returns the offset of the
  // line's JSON object (not yet validated), or the line's size if there is no object. Returns
  // nullopt if the line's fields cannot be described as ranges of its text.
  virtual std::optional<std::size_t> front(std::string_view line, std::vector<line_value>& out) = 0;
  // Appends the values and containers of the object that front() found, in order. Returns false if
  // the object is invalid or has an ambiguous key.
  virtual bool members(std::string_view line, std::size_t object, std::vector<line_value>& out) = 0;

  // Returns the line's level as a string that stays valid indefinitely, or "" if it has no level.
  virtual std::string_view level(std::string_view line) = 0;
  // Returns the result of level() for the line that front() last accepted, if the fields that
  // front() found are enough to determine it. Otherwise returns "", and level() must be called.
  virtual std::string_view level_of_front() const = 0;
  // Returns the level that the keys of a JSON object give it, or "" if its messages may matter.
  virtual std::string_view level_of_keys(std::string_view object) = 0;
  virtual level_role role(std::string_view name) const = 0;
  // Infers a level when level() finds none. Every value counts, regardless of its `level_role`.
  virtual std::string_view implied_level(std::string_view line) = 0;

  // Returns true if any quoted value of this column may be a log line that has its own fields.
  virtual bool wraps_fields(std::string_view column,
                            std::span<const std::string_view> values) const = 0;

  // Returns true if a level key in the line's JSON object overrides the text before the object.
  virtual bool object_decides_level(std::string_view line) const = 0;
};

}  // namespace oklog::columns
