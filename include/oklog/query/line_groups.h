// The groups in which a line counts, and which of its values belong to each.
//
// A name with commas combines fields. Its values are written like a row of CSV, in which a missing
// field is empty: `status,path` has `502,/tea` and `,"/a,b"`. If a line has a field with the whole
// name, that decides. Members of different elements of one array never go together.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/grouping.h"

namespace oklog {

// The fields that a name combines, or else the name alone.
std::vector<std::string> combined_fields(std::string_view name);

struct combined_part {
  std::string field;
  std::optional<std::string> value;  // nothing: the lines lack the field
};
// What a value of `name` says about each field. One part with both, unless the value is combined.
std::vector<combined_part> split_combined(std::string_view name, std::string_view value);

// For one thread at a time. What it returns is valid until the next read().
class line_groups {
 public:
  struct group {
    std::optional<std::string_view> value;         // nothing: the field is missing
    std::span<const std::string_view> paths = {};  // where the line has it; empty: everywhere
  };

  // `by` is null if no field is read.
  explicit line_groups(std::shared_ptr<const grouping> by) : by_(std::move(by)) {}
  const std::shared_ptr<const grouping>& by() const { return by_; }

  // Takes the result of group_reader::split(). Returns false if the line counts only in part: it is
  // beyond a limit, or the places of its values are not known.
  bool read(std::span<const std::vector<std::string_view>> found);
  // The different groups under a name, the missing one first. Never empty, even without that name.
  std::span<const group> of(std::size_t name) const { return names_[name].groups; }
  // Whether groups of two names go together.
  static bool meet(const group& a, const group& b);
  // The values of a measured field that belong to a group. Valid until the next call.
  std::span<const std::string_view> measured(std::size_t field, const group& in);

 private:
  struct placed_value {
    std::optional<std::string_view> value;
    std::string_view path;
  };
  struct combination {
    bool any = false;  // of its fields has a value
    std::string text;
    std::string path;
    friend auto operator<=>(const combination&, const combination&) = default;
  };
  struct name_groups {
    std::vector<group> groups{1};
    std::vector<combination> combinations;
    std::vector<std::string_view> paths;  // of each combination
  };

  void read_plain();
  void place(std::size_t field, bool needs_places);
  void combine(std::size_t name);
  void extend(std::vector<combination>& all, std::size_t field, bool as_cell);
  void limit(std::vector<combination>& all, std::size_t partners);

  std::shared_ptr<const grouping> by_;
  std::span<const std::vector<std::string_view>> found_;
  bool plain_ = true;  // no field has several values
  bool whole_ = true;
  std::array<name_groups, grouping_names_max> names_;
  std::vector<std::vector<placed_value>> fields_;  // unless plain_
  std::vector<std::string_view> measured_;
};

}  // namespace oklog
