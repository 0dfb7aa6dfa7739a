// key=value in a text, as logfmt and many others write it.
//
// A key starts the text, or follows a space or one of , ; ( [ {. Its = follows directly. A quoted
// value ends at the closing quote. Any other ends at the next space, or at a comma or semicolon
// that another pair follows; trailing , and ; are dropped, and so are ) ] } if the value opens no
// bracket.
#pragma once

#include <optional>
#include <string_view>

namespace oklog {

struct field_pair {
  std::string_view name;
  std::string_view value;  // as written, without its quotes
  bool quoted = false;
};

class field_pairs {
 public:
  explicit field_pairs(std::string_view text) : text_(text) {}
  std::optional<field_pair> next();

 private:
  std::size_t key_before(std::size_t equals, std::size_t from) const;
  std::size_t value_end(std::size_t begin) const;

  std::string_view text_;
  std::size_t at_ = 0;  // after the last pair
};

}  // namespace oklog
