// The shapes that were seen so far, to tell whether another one is new. Keeps only hashes.
#pragma once

#include <cstdint>
#include <string_view>
#include <unordered_map>

#include "oklog/query/shape.h"

namespace oklog {

class known_shapes {
 public:
  // Adding a shape again changes nothing.
  void add(std::string_view shape);
  // For a family whose members were merged.
  void add_family(const pattern_id& family);

  // Whether it is not new: it was seen, or merged_shapes_min shapes that differ from it in the same
  // one word were.
  bool covers(std::string_view shape) const;
  // Whether this shape, or any member of this family, was seen.
  bool has(const pattern_id& id) const { return seen_.contains(id); }
  // The number of shapes.
  std::size_t size() const { return shapes_; }

 private:
  std::unordered_map<pattern_id, std::size_t, pattern_id_hash> seen_;  // how many shapes
  std::size_t shapes_ = 0;
};

}  // namespace oklog
