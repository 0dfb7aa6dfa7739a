// Chooses the type of a column, and encodes its values.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "columns/encoded_column.h"
#include "columns/packer.h"
#include "columns/text_table.h"
#include "oklog/columns/integer_form.h"

namespace oklog::columns {

class column_encoder {
 public:
  explicit column_encoder(packer& p, std::uint64_t seed) : packer_(p), entries_(seed) {}

  // Valid until the next call. REQUIRES: there are values; at most 256 different ones for a level.
  const encoded_column& encode(const std::string& name, value_kind kind,
                               std::span<const std::string_view> values);

 private:
  // The type that a column had, which is tried first in the next blocks.
  struct hint {
    column_type type = column_type::text;
    int blocks_left = 0;
  };

  bool encode_as(column_type type);
  void choose_type();
  std::size_t packed_size();

  bool collect_entries(std::size_t most);
  void write_dictionary();
  bool write_times();
  bool write_numbers();
  void write_integers();
  bool write_hex();
  void write_texts();

  packer& packer_;
  std::map<std::pair<std::string, value_kind>, hint> hints_;
  std::span<const std::string_view> values_;
  encoded_column out_;
  text_table entries_;
  std::vector<std::uint32_t> counts_;
  std::vector<std::uint16_t> codes_;
  std::string listed_;
  std::vector<std::int64_t> integers_;
};

}  // namespace oklog::columns
