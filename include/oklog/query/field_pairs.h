// Parses key=value pairs as written by logfmt, CEF, LEEF and many others. The rules for where keys
// begin and values end are in docs/dev/format.md, "Fields".
#pragma once

#include <optional>
#include <string_view>

namespace oklog {

struct field_pair {
  std::string_view name;
  std::string_view value;  // The raw value without its quotes.
  bool quoted = false;
  bool cef_escapes = false;  // True if the value has CEF backslash escapes.
};

// The CEF or LEEF pairs that have not been read yet.
struct event_pairs {
  std::string_view rest;
  std::string_view separator;
  bool cef = false;
};

class field_pairs {
 public:
  explicit field_pairs(std::string_view text);
  std::optional<field_pair> next();

 private:
  std::size_t key_before(std::size_t equals, std::size_t from) const;
  std::size_t closing_quote(std::size_t opening) const;
  std::size_t word_end(std::size_t begin) const;
  std::size_t cell_end(std::size_t key, std::size_t from) const;
  std::string_view take_unquoted(std::size_t key);

  std::string_view text_;  // The text before any CEF or LEEF event.
  event_pairs event_;
  std::size_t at_ = 0;  // The offset after the last = or pair that was read.
  std::size_t pair_end_ = 0;
};

}  // namespace oklog
