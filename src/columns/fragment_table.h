// Holds the pieces of the block that is being encoded. A piece is a literal plus the value after
// it. Each piece also records which pieces have followed it.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "columns/name_table.h"
#include "columns/text_table.h"
#include "oklog/columns/line_rules.h"

namespace oklog::columns {

using fragment_number = std::uint16_t;
inline constexpr fragment_number line_begin_piece = 0;
inline constexpr fragment_number whole_line_piece = 1;

// Identifies a piece. The key includes the piece's exact position in the JSON structure, so any
// sequence of pieces and their followers is valid JSON with correct names, even if it is new.
struct fragment_key {
  static constexpr std::uint32_t nowhere = UINT32_MAX;

  std::string_view literal;  // Points into the block's text.
  bool has_value = true;     // If false, the line ends after the literal.
  bool in_object = false;    // True if the literal ends after the line's JSON object has begun.
  value_kind kind = value_kind::line;
  std::uint32_t name = 0;
  std::uint32_t object_begin = nowhere;   // The object's offset within the literal.
  std::vector<std::uint32_t> containers;  // Names of the containers that begin in the literal.
};

struct piece : fragment_key {
  level_role role = level_role::none;   // How the piece's value affects the log level.
  bool has_level_container = false;     // True if one of `containers` can affect the log level.
  std::vector<fragment_number> followers;  // The most likely followers come first.

  bool ends_line() const { return !has_value || kind == value_kind::line; }
};

class fragment_table {
 public:
  fragment_table(const line_rules& rules, std::uint64_t seed)
      : rules_(rules), names_(seed), keys_(seed) {}

  void clear();
  std::size_t size() const { return pieces_.size(); }
  piece& operator[](fragment_number n) { return pieces_[n]; }
  const piece& operator[](fragment_number n) const { return pieces_[n]; }
  name_table& names() { return names_; }
  const name_table& names() const { return names_; }

  // Finds or adds the piece and records it as a follower of `before`.
  fragment_number add(fragment_number before, const fragment_key& key);
  bool repeats_a_name(std::span<const fragment_number> path);

 private:
  const line_rules& rules_;
  name_table names_;
  owning_text_table keys_;
  std::string key_bytes_;
  std::vector<piece> pieces_;
};

}  // namespace oklog::columns
