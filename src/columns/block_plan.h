// Arranges split lines in the layout of the file format. A plan consists of the frequent pieces
// (constant text plus a value), the order in which each line uses them, and each column's values.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "columns/cut_text.h"

namespace oklog::columns {

struct planned_column {
  std::string name;
  value_kind kind = value_kind::line;
  std::uint32_t count = 0;
  std::uint32_t first_value = 0;
};

class block_plan {
 public:
  // Builds the plan. Lines in `cut` that use a rare piece are changed back to unsplit lines.
  void make(cut_text& cut, const fragment_table& pieces);

  std::size_t whole_bytes() const { return whole_bytes_; }
  std::size_t pieces() const { return order_.size(); }
  std::string_view piece_bytes() const { return piece_bytes_; }
  std::string_view first_steps() const { return first_steps_; }
  std::string_view other_steps() const { return other_steps_; }
  const std::vector<planned_column>& columns() const { return columns_; }
  // REQUIRES: `c` is not a container column.
  std::span<const text_span> values(const planned_column& c) const {
    return {values_.data() + c.first_value, c.count};
  }

 private:
  struct follower {
    fragment_number piece = 0;
    std::uint32_t uses = 0;
  };
  struct planned_fragment {
    std::uint32_t uses = 0;
    std::uint32_t number = 0;  // The piece's number in the file, or 0 if not yet assigned.
    std::uint32_t column = 0;
    bool has_value = false;
    std::vector<follower> followers;  // Sorted by descending frequency.
  };

  void count_followers(const cut_text& cut);
  bool make_rare_lines_whole(cut_text& cut);
  void number_pieces();
  void write_pieces(const fragment_table& pieces);
  std::uint32_t count_column(const name_table& names, std::uint32_t name, value_kind kind,
                             std::uint32_t uses);
  void distribute(const cut_text& cut);

  std::vector<planned_fragment> planned_;
  std::vector<fragment_number> order_;
  std::map<std::pair<std::string, value_kind>, std::uint32_t> column_numbers_;
  std::vector<planned_column> columns_;
  std::vector<std::uint32_t> next_value_;  // One index into `values_` per column.
  std::vector<text_span> values_;          // Grouped by column.
  std::size_t whole_bytes_ = 0;
  std::string piece_bytes_;
  std::string first_steps_;
  std::string other_steps_;
};

}  // namespace oklog::columns
