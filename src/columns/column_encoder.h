// Chooses the type of a column and encodes its values.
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

// Selects when times, numbers and IDs are stored as such, instead of as text.
enum class typed_storage : std::uint8_t { unless_repeated, always, never };

class column_encoder {
 public:
  explicit column_encoder(packer& p, std::uint64_t seed) : packer_(p), entries_(seed) {}

  // Returns the encoded column, which is valid until the next call. REQUIRES: `values` is not
  // empty, and a level column has at most 256 distinct values.
  const encoded_column& encode(const std::string& name, value_kind kind,
                               std::span<const std::string_view> values,
                               typed_storage typed = typed_storage::unless_repeated);

 private:
  // Caches whether a dictionary made a high-cardinality column smaller, which is slow to test. The
  // column's type is not cached, because the next block may hold different values under this name.
  struct hint {
    bool dictionary = false;
    int blocks_left = 0;
  };

  void write_many_texts(hint& last);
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
