// Looks for a part of an id in the stored bytes of a column of type hex or uuid.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/find_bytes.h"
#include "oklog/columns/column.h"

namespace oklog::columns {

class id_search {
 public:
  explicit id_search(std::string_view part);

  // False if no value of this type and size can contain the part.
  bool may_be_in(column_type type, std::size_t size) const;
  // The indexes of the values that contain the part, ascending. REQUIRES: padding after `bytes`.
  std::vector<std::uint32_t> find(std::string_view bytes, column_type type, std::size_t size) const;

 private:
  std::string part_;
  bool has_dash_ = false;
  // The whole bytes of the part, if it begins at the first or at the second digit of a byte. None
  // if it has other characters than an id has.
  std::vector<byte_finder> finders_;
};

}  // namespace oklog::columns
