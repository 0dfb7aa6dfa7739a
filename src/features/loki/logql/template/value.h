// The values that a template works with. They have Go's types, which decide how a value prints and
// which functions accept it.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "features/loki/logql/template/calendar.h"
#include "oklog/base/result.h"

namespace oklog::logql::templates {

// Of a string that a function makes. It exceeds the output's limit, so long lines can be shortened.
inline constexpr std::size_t string_bytes_max = std::size_t{1024} * 1024;

struct nothing {
  // A null or missing member of a JSON value. Asking for a field of it is an error, until it has
  // passed through a pipeline.
  bool is_member = false;
};

struct integer {
  enum class kind : std::uint8_t { plain, wide, byte, duration, month, weekday };
  std::int64_t n = 0;
  kind is = kind::plain;
};

struct value;
struct dictionary;
using list_ptr = std::shared_ptr<const std::vector<value>>;
using dictionary_ptr = std::shared_ptr<const dictionary>;

struct value
    : std::variant<nothing, bool, integer, double, std::string, moment, list_ptr, dictionary_ptr> {
  using variant::variant;

  template <class T>
  const T* get_if() const {
    return std::get_if<T>(this);
  }
};

struct dictionary {
  std::map<std::string, value, std::less<>> members;
  bool of_labels = false;  // otherwise a JSON object

  // A missing label is "", and a missing member is nothing.
  value find(std::string_view name) const;
};

// Go's int64, which functions do not accept in place of an int.
inline value wide_integer(std::int64_t n) {
  return integer{n, integer::kind::wide};
}

// As Go's %T prints it.
std::string type_name(const value& v);
// False for nothing, zero, and what is empty.
bool is_true(const value& v);
// The result of the String method of times, durations, months and weekdays.
std::optional<std::string> own_text(const value& v);

// In Go's notation: a sign, 0x, 0o, 0b or 0 for the base, and underscores.
std::optional<std::int64_t> read_integer(std::string_view text);

inline error template_error(std::string reason) {
  return fail(errc::invalid, std::move(reason));
}
// Fails if a string of this size may not be made.
result<> check_string_size(std::size_t size);

}  // namespace oklog::logql::templates
