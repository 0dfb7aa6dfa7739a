// The fields of a CSV line, by the names of its stream's columns (csv_columns.h).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/field_texts.h"
#include "oklog/record/labels.h"
#include "query/fields/field_list.h"

namespace oklog {

class field_columns {
 public:
  // False if the stream has no columns. `labels` is null if they are unknown.
  bool read(const label_set* labels);
  // Nothing if there is no such column, or it is empty. Decoded values are stored in `texts`.
  std::optional<std::string_view> find(std::string_view name, std::string_view line,
                                       field_texts& texts) const;
  // Each column of the line that is not empty.
  void list(std::string_view line, field_texts& texts, field_list& out) const;

 private:
  std::string header_;  // what names_ was parsed from
  char separator_ = ',';
  std::vector<std::string> names_;
};

}  // namespace oklog
