// A line's JSON object, parsed in one pass into a flat list of nodes that point into the text.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "oklog/query/field_quotes.h"

namespace oklog {

enum class json_kind : std::uint8_t { text, number, boolean, null, object, array };

struct json_node {
  std::uint32_t name = 0;  // offset, after the quote; array elements have no name
  std::uint32_t name_size = 0;
  std::uint32_t begin = 0;  // offset of the value; for a string, after the quote
  std::uint32_t size = 0;   // 0 for objects and arrays
  std::uint32_t next = 0;   // index of the first node after this one and its children
  json_kind kind = json_kind::null;

  bool holds_others() const { return kind >= json_kind::object; }
};

// Where an object that reaches to the end of the text may begin: the first brace that starts the
// text or follows a space, and is followed by a name or is empty. npos if there is none.
std::size_t find_object(std::string_view text);

// Where an object may begin that is not valid, or that more text follows. npos if nowhere.
std::size_t find_loose_object(std::string_view text);

class json_object {
 public:
  // Whether the text is exactly one valid object. The text must outlive the use of the nodes.
  // Because programs write them, it accepts NaN, Infinity, and control characters and invalid UTF-8
  // in strings. Nesting deeper than 128 counts as invalid.
  bool read(std::string_view text);
  // The same for an array that begins with an object. Its elements become members without names.
  bool read_array(std::string_view text);
  bool is_array() const { return text_.starts_with('['); }

  // The nodes from 0 to end(); each is followed by its children.
  const json_node& operator[](std::size_t n) const { return nodes_[n]; }
  std::size_t end() const { return size_; }

  std::string_view name(const json_node& n) const { return {text_.data() + n.name, n.name_size}; }
  std::string_view value(const json_node& n) const { return {text_.data() + n.begin, n.size}; }
  // Whether any name or text has escapes.
  bool any_escape() const { return quotes_.any_escape(); }

 private:
  class parser;
  bool parse(std::string_view text);

  std::string_view text_;
  field_quotes quotes_;
  std::vector<json_node> nodes_;  // only the first size_ are valid
  std::size_t size_ = 0;
};

}  // namespace oklog
