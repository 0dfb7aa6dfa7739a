// What lines are counted by: the values of one name, or of two together, as `by=NAME` asks. And
// the fields that a calculation measures in them. A name may combine several fields
// (line_groups.h).
//
// The values of a line are encoded as one string, its "groups". While equal records have yet to be
// merged, a "stand-in" replaces the text: its hash, plus the groups that come from the text alone.
// Labels are only looked at when the line is counted, because copies may know different ones.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/fields.h"

namespace oklog {

class entry_list;

inline constexpr std::size_t grouping_names_max = 2;
inline constexpr std::size_t combined_fields_max = 6;  // in one name
inline constexpr std::size_t measured_names_max = 8;
inline constexpr std::size_t group_name_bytes_max = 1024;
// Limits for one field of a line. Longer values are cut, and `more_values` replaces further ones.
inline constexpr std::size_t group_value_bytes_max = 1024;
inline constexpr std::size_t group_values_max = 10'000;  // elements of an array
inline constexpr std::size_t group_values_bytes_max = std::size_t{96} * 1024;
inline constexpr std::string_view more_values = "\xff...";
inline constexpr std::size_t stand_in_hash_bytes = 8;

// Never cuts inside a character.
std::string_view cut_value(std::string_view value, std::size_t bytes_max = group_value_bytes_max);
// Whether cut_value() may have made this of a longer value.
inline bool may_be_cut(std::string_view value) {
  return value.size() + 3 >= group_value_bytes_max;
}

// Encodes what a line has for one field. Returns false if values were left out.
bool append_values(std::string& groups, std::span<const std::string_view> found);

// Immutable and thread-safe.
class grouping {
 public:
  // Error: invalid, if a name is empty or too long, or there are too many.
  static result<grouping> make(const std::vector<std::string>& names,
                               const extraction& extracted = {},
                               const std::vector<std::string>& measured = {});

  // For patterns: the groups of a line are its shape, its level, and its beginning as an example.
  static grouping by_shapes();

  // For sightings.h: the groups of a line are its host, then the numbers of the list's entries
  // that it has, as varints.
  static grouping by_list(std::shared_ptr<const entry_list> list);

  const std::shared_ptr<const entry_list>& list() const { return list_; }  // usually null
  bool is_by_shapes() const { return by_shapes_; }
  // Whether it depends on the rules of shapes.
  bool asks_patterns() const;
  const std::vector<std::string>& names() const { return names_; }
  const std::vector<std::string>& measured() const { return measured_; }
  // The fields of names(), then measured(): the order in which their values are encoded.
  const std::vector<field_name>& asked() const { return asked_; }
  // Where the fields of names()[name] begin in asked(); after the last name, the measured ones. A
  // combined name has each of its fields, and then one with the whole name.
  std::size_t first_field(std::size_t name) const { return first_field_[name]; }
  bool combines() const { return first_field_.back() > names_.size(); }
  // Whether it matters which elements of arrays a line's values are from. `arrays` has a bit for
  // each of asked() that has several values.
  bool needs_places(std::uint32_t arrays) const;

 private:
  friend class group_reader;
  result<> add(const std::string& name, const extraction& extracted);

  std::vector<std::string> names_;
  std::vector<std::string> measured_;
  std::vector<field_name> asked_;
  std::vector<field_name> of_text_;  // the same, without labels and topic
  bool by_shapes_ = false;
  std::shared_ptr<const entry_list> list_;
  std::vector<std::size_t> first_field_ = {0};
};

// One for each thread. What it returns is valid until its next call.
class group_reader {
 public:
  // `by` outlives it.
  explicit group_reader(const grouping& by) : by_(by) {}

  std::string_view read(const record_origin& origin, std::string_view text);
  // The groups of all records of a stream; nothing if they depend on the text.
  std::optional<std::string_view> read_stream(const record_origin& origin);
  std::string_view stand_in(std::string_view text, const record_origin& origin = {});
  // The groups of a record whose text was replaced by a stand-in.
  std::string_view read_stand_in(const record_origin& origin, std::string_view stand_in);
  // The values of each field in `groups`, in order. They are followed by the example for shapes, or
  // by the places of each field where those are needed (counts/array_places.h).
  std::span<const std::vector<std::string_view>> split(std::string_view groups);
  std::span<const std::vector<std::string_view>> values_of(const record_view& r) {
    return split(read(origin_of(r), r.text));
  }
  std::span<const std::vector<std::string_view>> values_of_stand_in(const record_view& r) {
    return split(read_stand_in(origin_of(r), r.text));
  }
  // The shape of a record, and its level, which labels may decide. REQUIRES: is_by_shapes().
  line_shape read_shape(const record_origin& origin, std::string_view text);
  // The level that a stream's labels give all its lines, if they do. REQUIRES: is_by_shapes().
  std::optional<line_level> level_of_stream(const record_origin& origin);

 private:
  void append_entries(std::string_view text);
  void append_places(const record_origin& origin, std::string_view text);

  const grouping& by_;
  field_reader fields_;
  std::string groups_;
  std::vector<std::string_view> of_text_;
  std::vector<std::uint32_t> entries_;
  std::vector<std::vector<std::string_view>> found_;
};

// The values of each name, in order; empty if the line has none. False if `groups` is malformed.
bool split_groups(std::string_view groups, std::vector<std::vector<std::string_view>>& into);

}  // namespace oklog
