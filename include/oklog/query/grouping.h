// Defines how lines are grouped (by one or two names, as in `by=NAME`) and which fields a
// calculation measures. A name may combine several fields (line_groups.h).
//
// A line's values are encoded as one string, called its "groups". Until duplicates from replicas
// are removed, the text is replaced by a "stand-in", which holds its hash and the values found in
// it. Labels may differ between replicas, so they are applied only when the line is counted.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/fields.h"
#include "oklog/query/sort/sort_request.h"

namespace oklog {

class entry_list;
class field_condition;

inline constexpr std::size_t grouping_names_max = 2;
inline constexpr std::size_t combined_fields_max = 6;  // Per name.
inline constexpr std::size_t measured_names_max = 8;
inline constexpr std::size_t group_name_bytes_max = 1024;
// Limits for one field. Longer values are truncated, and `more_values` replaces the excess values.
inline constexpr std::size_t group_value_bytes_max = 1024;
inline constexpr std::size_t group_values_max = 10'000;  // Array elements.
inline constexpr std::size_t group_values_bytes_max = std::size_t{96} * 1024;
inline constexpr std::string_view more_values = "\xff...";
inline constexpr std::size_t stand_in_hash_bytes = 8;
// If a measured field has a condition, one of these replaces its values in each line that has any.
inline constexpr std::string_view condition_met = "1";
inline constexpr std::string_view condition_unmet = "0";

// Truncates the value to at most `bytes_max` bytes without splitting a UTF-8 character.
std::string_view cut_value(std::string_view value, std::size_t bytes_max = group_value_bytes_max);
// Returns true if cut_value() may have truncated this value.
inline bool may_be_cut(std::string_view value) {
  return value.size() + 3 >= group_value_bytes_max;
}

// Encodes a line's values for one field. Returns false if some values were omitted.
bool append_values(std::string& groups, std::span<const std::string_view> found);

// Immutable and thread-safe.
class grouping {
 public:
  // Fails with `invalid` if a name is empty or too long, or if there are too many names.
  static result<grouping> make(const std::vector<std::string>& names,
                               const extraction& extracted = {},
                               const std::vector<std::string>& measured = {});

  // Groups lines by pattern and level, and keeps the start of each line as an example.
  static grouping by_shapes(const format_choice& formats = {});

  // Groups lines for sightings.h. A line's groups are its host, followed by the indexes of the list
  // entries that occur in the line, as varints.
  static grouping by_list(std::shared_ptr<const entry_list> list);

  // Measures the field of a parsed request, for sort_table.h.
  static grouping for_sorting(const sort_request& request, const extraction& extracted);

  // Sets a condition for each measured field, or none where the text is empty. Conditions are
  // evaluated before values are truncated. Fails with `invalid`.
  result<> set_conditions(const std::vector<std::string>& texts, bool ignore_case,
                          const extraction& extracted);
  std::vector<std::string> condition_texts() const;
  std::size_t condition_count() const;
  // Returns true if a condition depends on more than the values of its field.
  bool conditions_need_lines() const;
  // Returns the values that are encoded for a line in which asked()[field] has the values `found`.
  std::span<const std::string_view> encoded_values(std::size_t field,
                                                   std::span<const std::string_view> found) const {
    return conditions_[field] && !found.empty() ? test_values(field, found) : found;
  }

  const std::optional<sort_request>& sorting() const { return sorting_; }
  const std::shared_ptr<const entry_list>& list() const { return list_; }  // Usually null.
  bool is_by_shapes() const { return by_shapes_; }
  // Returns true if the grouping depends on the rules for computing patterns.
  bool asks_patterns() const;
  const std::vector<std::string>& names() const { return names_; }
  const std::vector<std::string>& measured() const { return measured_; }
  // Returns the fields of names() and then of measured(), in the order in which they are encoded.
  const std::vector<field_name>& asked() const { return asked_; }
  // Returns the index in asked() of the first field of names()[name]. The measured fields follow
  // the last name. A name like `status,path` has an entry per field, then one for the whole name.
  std::size_t first_field(std::size_t name) const { return first_field_[name]; }
  bool combines() const { return first_field_.back() > names_.size(); }
  // Returns true if the result depends on which array elements a line's values come from. `arrays`
  // has a bit set for each field in asked() that has several values.
  bool needs_places(std::uint32_t arrays) const;

 private:
  friend class group_reader;
  result<> add(const std::string& name, const extraction& extracted);
  std::span<const std::string_view> test_values(std::size_t field,
                                                std::span<const std::string_view> found) const;

  std::vector<std::string> names_;
  std::vector<std::string> measured_;
  std::vector<field_name> asked_;
  std::vector<field_name> of_text_;  // Like `asked_`, but ignores labels and the topic.
  std::vector<std::shared_ptr<const field_condition>> conditions_;  // Like `asked_`. Usually null.
  std::optional<sort_request> sorting_;
  bool by_shapes_ = false;
  std::shared_ptr<const entry_list> list_;
  std::vector<std::size_t> first_field_ = {0};
};

// Each thread needs its own reader. A result is valid until the next call on the reader.
class group_reader {
 public:
  // `by` must outlive the reader.
  explicit group_reader(const grouping& by) : by_(by) {}

  std::string_view read(const record_origin& origin, std::string_view text);
  std::string_view stand_in(std::string_view text, const record_origin& origin = {});
  // Returns the encoded values of a record whose text was replaced by a stand-in.
  std::string_view read_stand_in(const record_origin& origin, std::string_view stand_in);
  // Decodes `groups` into the values of each field. These are followed by the example line when
  // grouping by pattern, or by each field's array positions if needed (counts/array_positions.h).
  std::span<const std::vector<std::string_view>> split(std::string_view groups);
  std::span<const std::vector<std::string_view>> values_of(const record_view& r) {
    return split(read(origin_of(r), r.text));
  }
  std::span<const std::vector<std::string_view>> values_of_stand_in(const record_view& r) {
    return split(read_stand_in(origin_of(r), r.text));
  }
  // Returns a record's pattern and level. Labels may set the level. REQUIRES: is_by_shapes().
  masked_line read_shape(const record_origin& origin, std::string_view text);
  // Returns the level that a stream's labels set, if any. REQUIRES: is_by_shapes().
  std::optional<line_level> level_of_stream(const record_origin& origin);

 private:
  std::span<const std::string_view> find(std::size_t field, const field_name& name,
                                         const record_origin& origin, std::string_view text);
  void append_entries(std::string_view text);
  void append_places(const record_origin& origin, std::string_view text);

  const grouping& by_;
  field_reader fields_;
  std::string groups_;
  std::vector<std::string_view> of_text_;
  std::vector<std::uint32_t> entries_;
  std::vector<std::vector<std::string_view>> found_;
};

// Decodes the values of each name (empty if missing). Returns false if `groups` is malformed.
bool split_groups(std::string_view groups, std::vector<std::vector<std::string_view>>& into);

}  // namespace oklog
