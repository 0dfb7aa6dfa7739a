// Splits lines into pieces, each of which is constant text followed by a value. A line is left
// unsplit unless columns can represent its fields exactly.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/cut_text.h"
#include "columns/fragment_table.h"
#include "oklog/columns/line_rules.h"

namespace oklog::columns {

class line_cutter {
 public:
  line_cutter(line_rules& rules, fragment_table& pieces, cut_text& out)
      : rules_(rules), pieces_(pieces), out_(out) {}

  // Starts a new block and discards all previous lines and pieces.
  void begin(std::string_view text);
  // Adds a line of the block's text, without its line feed. Returns false if it was not split.
  bool add(std::string_view line);
  // Returns true if the piece table is full, so that no more pieces will be added.
  bool is_full() const;

 private:
  bool cut();
  bool follow_front();
  const char* front_value_end(const piece& p, const char* value, std::size_t next_field) const;
  bool follow_object(fragment_number current, const char* at);
  bool take_apart();
  void add_tokens(std::size_t end);
  void add_piece(std::size_t value, std::size_t size);
  bool names_are_unique();
  void add_value(const char* begin, const char* end);
  void undo();

  line_rules& rules_;
  fragment_table& pieces_;
  cut_text& out_;

  // The state of the current line.
  std::string_view line_;
  std::size_t object_ = 0;  // The offset of the line's JSON object, or the line's size if none.
  std::vector<line_value> fields_;

  std::size_t literal_begin_ = 0;
  fragment_key key_;
  std::string token_name_;

  std::vector<fragment_number> checked_path_;  // The last piece sequence without duplicate names.
};

}  // namespace oklog::columns
