// Arranges templates and variables in the layout of the file format. Unlike `block_plan`, it
// computes pieces and steps once per template instead of once per line.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/template_cutter.h"

namespace oklog::columns {

struct variable_column {
  std::string_view key;  // Identifies similar columns in other blocks. It is not stored.
  variable_class type = variable_class::word;
  std::uint32_t count = 0;
  std::uint32_t end = 0;  // The index that follows the column's last value.
};

class template_plan {
 public:
  explicit template_plan(std::uint64_t seed)
      : column_keys_(seed), piece_keys_(seed), link_keys_(seed) {}

  // Builds the plan. Returns false if the templates need more pieces than the format allows.
  bool make(const template_text& cut);

  std::size_t pieces() const { return piece_keys_.size(); }
  std::string_view piece_bytes() const { return piece_bytes_; }
  std::string_view first_steps() const { return first_steps_; }
  std::string_view other_steps() const { return other_steps_; }
  const std::vector<variable_column>& columns() const { return columns_; }
  std::span<const text_span> values(const variable_column& c) const {
    return {values_.data() + c.end - c.count, c.count};
  }

 private:
  static constexpr std::uint32_t no_column = UINT32_MAX;

  // Records that piece `to` follows piece `from` in `uses` lines.
  struct link {
    std::uint32_t from = 0;
    std::uint32_t to = 0;
    std::uint32_t uses = 0;
    std::string step = {};  // The encoded step, which is empty if `from` has only one follower.
  };
  // Describes one template with ranges of `path_links_` and `path_steps_`.
  struct path {
    text_span links = {};
    text_span other_steps = {};
  };

  void add_template(const template_text& cut, const line_template& t);
  std::uint32_t column_for(template_slot slot, std::string_view before, std::uint32_t position);
  void add_piece(std::string_view literal, std::uint32_t column, std::uint32_t uses);
  void write_pieces();
  void distribute(const template_text& cut);

  owning_text_table column_keys_;
  owning_text_table piece_keys_;  // A key is an encoded piece without its list of followers.
  owning_text_table link_keys_;
  std::string key_;
  std::vector<variable_column> columns_;
  std::vector<std::uint32_t> slot_columns_;  // One per slot, or `no_column` for constant text.
  std::vector<link> links_;
  std::vector<path> paths_;        // One per template.
  std::vector<std::uint32_t> path_links_;
  std::string path_steps_;
  std::vector<text_span> values_;  // Grouped by column.
  std::string piece_bytes_;
  std::string first_steps_;
  std::string other_steps_;
};

}  // namespace oklog::columns
