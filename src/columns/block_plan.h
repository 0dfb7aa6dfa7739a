// Arranges cut lines as the format has them: the pieces that are worth keeping, the steps from one
// to the next, and the values of each column.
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
  // Lines that have a rare piece become whole lines in `cut`.
  void make(cut_text& cut, const piece_table& pieces);

  std::size_t whole_bytes() const { return whole_bytes_; }
  std::size_t pieces() const { return order_.size(); }
  std::string_view piece_bytes() const { return piece_bytes_; }
  std::string_view first_steps() const { return first_steps_; }
  std::string_view other_steps() const { return other_steps_; }
  const std::vector<planned_column>& columns() const { return columns_; }
  // REQUIRES: it is no container.
  std::span<const text_span> values(const planned_column& c) const {
    return {values_.data() + c.first_value, c.count};
  }

 private:
  struct follower {
    piece_number piece = 0;
    std::uint32_t uses = 0;
  };
  struct planned_piece {
    std::uint32_t uses = 0;
    std::uint32_t number = 0;  // in the file; 0 until it has one
    std::uint32_t column = 0;
    bool has_value = false;
    std::vector<follower> followers;  // the most frequent first
  };

  void count_followers(const cut_text& cut);
  bool make_rare_lines_whole(cut_text& cut);
  void number_pieces();
  void write_pieces(const piece_table& pieces);
  std::uint32_t count_column(const name_table& names, std::uint32_t name, value_kind kind,
                             std::uint32_t uses);
  void distribute(const cut_text& cut);

  std::vector<planned_piece> planned_;
  std::vector<piece_number> order_;
  std::map<std::pair<std::string, value_kind>, std::uint32_t> column_numbers_;
  std::vector<planned_column> columns_;
  std::vector<std::uint32_t> next_value_;  // for each column
  std::vector<text_span> values_;          // by column
  std::size_t whole_bytes_ = 0;
  std::string piece_bytes_;
  std::string first_steps_;
  std::string other_steps_;
};

}  // namespace oklog::columns
