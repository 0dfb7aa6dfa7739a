// The shapes that were seen so far, to tell whether another one is new.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "oklog/query/shape.h"

namespace oklog {

class known_shapes {
 public:
  // Adding a shape again changes nothing.
  void add(std::string_view shape);
  // For a family whose members were merged.
  void add_family(const pattern_id& family);
  // Among many similar shapes, families of several words are looked for only now and then. This
  // catches up.
  void settle();

  // A family that makes the shape old: it differs from known ones only where those vary.
  std::optional<pattern_id> family_for(std::string_view shape);
  // Whether it was seen, or has such a family.
  bool covers(std::string_view shape);
  // Whether any member of the family with this id and text was seen.
  bool has_member(const pattern_id& family, std::string_view text) const;
  // The number of shapes.
  std::size_t size() const { return shapes_; }

 private:
  // Of the shapes that differ only in values.
  struct seen_values {
    std::vector<std::uint64_t> first;  // a hash of each value of the first shape
    word_bits varied = 0;
  };
  // The shapes with one outline.
  struct similar_shapes {
    std::vector<std::string> texts;
    std::size_t settled = 0;  // how many they were when families were last looked for
  };

  void settle(similar_shapes& similar);

  // How many shapes each id stands for; of families only those of one word.
  std::unordered_map<pattern_id, std::size_t, pattern_id_hash> seen_;
  std::unordered_map<pattern_id, seen_values, pattern_id_hash> values_;
  std::unordered_map<pattern_id, similar_shapes, pattern_id_hash> similar_;
  family_set families_;
  std::size_t shapes_ = 0;
};

}  // namespace oklog
