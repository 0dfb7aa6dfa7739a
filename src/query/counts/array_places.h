// Which elements of a line's JSON arrays the values of a field are in. It lets a count keep the
// price of an item with the id of that item.
//
// A place is one byte, 1 for a value and 0 for an element that lacks the field, and then the path:
// for each array around it, a u32 for the array and a u32 for the element.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/fields/field_line.h"

namespace oklog {

// False if they lead into different elements of one array. Each may be several paths in a row.
bool paths_agree(std::string_view a, std::string_view b);

class array_places {
 public:
  // `text` outlives it.
  explicit array_places(std::string_view text) { line_.read(text, texts_); }

  // In the order of the text. Valid until the next call.
  std::span<const std::string_view> of(std::string_view name);

 private:
  // The line's JSON, or that of a line inside one of its strings.
  struct document {
    const json_object& json;
    std::uint32_t mark;  // tells its nodes from those of the others
    unsigned depth;
  };

  void visit_document(const document& in, std::string_view name);
  void visit_inner(const document& in, std::size_t node, std::string_view name);
  void visit_members(const document& in, std::size_t first, std::size_t end, std::string_view name);
  void visit_elements(const document& in, std::size_t first, std::size_t end,
                      std::string_view name);
  void visit_value(const document& in, std::size_t node, std::string_view name);
  void add(bool has_value);

  field_texts texts_;
  field_line line_;
  std::string path_;
  std::vector<std::string_view> places_;
};

}  // namespace oklog
