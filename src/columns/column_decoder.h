// Decodes and checks the columns of an open block, each at most once. See reader.h for the calls.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "columns/open_block.h"

namespace oklog::columns {

// All texts and bytes that it returns are followed by padding.
class column_decoder {
 public:
  explicit column_decoder(open_block& block) : block_(block) {}
  // Call after a block was opened.
  void reset() { decoded_.assign(block_.contents().columns.size(), {}); }

  result<std::span<const dictionary_entry>> dictionary(std::uint32_t column);
  result<std::span<const std::uint16_t>> codes(std::uint32_t column);
  result<std::span<const std::int64_t>> integers(std::uint32_t column);
  result<std::span<const std::string_view>> texts(std::uint32_t column);
  // The stored bytes of all values. REQUIRES: has_hex_digits(type).
  result<std::string_view> hex_bytes(std::uint32_t column);
  // Bytes among which all values stand. REQUIRES: it has a dictionary, or the type text.
  result<std::string_view> text_bytes(std::uint32_t column);

 private:
  // Each is empty until it is decoded.
  struct decoded {
    std::span<const dictionary_entry> dictionary;
    std::span<const std::uint16_t> codes;
    std::span<const std::int64_t> integers;
    std::span<const std::string_view> texts;
  };

  const column_info& info(std::uint32_t column) const { return block_.contents().columns[column]; }
  const column_layout& layout(std::uint32_t column) const {
    return block_.contents().layouts[column];
  }
  template <class Int>
  result<> join_planes(std::uint32_t first_stream, std::uint32_t planes, std::span<Int> out);
  result<> look_up_texts(std::uint32_t column, std::span<std::string_view> out);
  result<> format_integers(std::uint32_t column, std::span<std::string_view> out);
  result<> format_hex(std::uint32_t column, std::span<std::string_view> out);
  result<> split_texts(std::uint32_t column, std::span<std::string_view> out);

  open_block& block_;
  std::vector<decoded> decoded_;
};

}  // namespace oklog::columns
