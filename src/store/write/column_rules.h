// Locates the fields of a line for the column encoder, using the same rules as `field_reader`.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "oklog/columns/line_rules.h"
#include "oklog/query/field_heads.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/fields.h"
#include "oklog/query/json_object.h"

namespace oklog {

// This class is not thread-safe.
class column_rules : public columns::line_rules {
 public:
  std::uint32_t version() const override { return field_rules; }
  std::optional<std::size_t> front(std::string_view line,
                                   std::vector<columns::line_value>& out) override;
  bool members(std::string_view line, std::size_t object,
               std::vector<columns::line_value>& out) override;
  std::string_view level(std::string_view line) override;
  std::string_view level_of_front() const override;
  std::string_view level_of_keys(std::string_view object) override;
  columns::level_role role(std::string_view name) const override;
  std::string_view implied_level(std::string_view line) override;
  bool wraps_fields(std::string_view column,
                    std::span<const std::string_view> values) const override;
  bool object_decides_level(std::string_view line) const override;

 private:
  bool add_heads(std::string_view text, std::vector<columns::line_value>& out);
  bool add_members(std::size_t first, std::size_t end, std::string_view object,
                   std::vector<columns::line_value>& out);
  bool add_node(std::size_t node, std::string_view name, std::vector<columns::line_value>& out);

  field_reader reader_;
  json_object json_;
  std::uint32_t object_begin_ = 0;
  field_texts names_;
  std::vector<head_field> heads_;
  line_level front_level_ = line_level::none;  // See level_of_front().
};

}  // namespace oklog
