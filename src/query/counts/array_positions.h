// Finds the JSON array elements that contain each value of a field. This lets an aggregation pair
// the price of an item with the ID of the same item.
//
// A position is encoded as one byte (1 for a value, 0 for an element without the field) and a path.
// For each enclosing array, the path has a u32 for the array and a u32 for the element.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/fields/field_line.h"

namespace oklog {

// Returns false if the paths enter different elements of one array. Paths may be concatenated.
bool paths_agree(std::string_view a, std::string_view b);

class array_positions {
 public:
  // `text` must outlive this object.
  explicit array_positions(std::string_view text) { line_.read(text, texts_); }

  // Returns the field's positions in text order. The result is valid until the next call.
  std::span<const std::string_view> of(std::string_view name);

 private:
  // The line's JSON, or the JSON of a line that is embedded in one of its strings.
  struct document {
    const json_object& json;
    std::uint32_t mark;  // Distinguishes this document's nodes from those of other documents.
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
