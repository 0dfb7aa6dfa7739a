// The fields of a row, by the names of its stream's columns (csv_columns.h).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/field_texts.h"
#include "oklog/record/labels.h"
#include "query/fields/csv_cells.h"
#include "query/fields/field_list.h"

namespace oklog {

class field_columns {
 public:
  // False if the stream has no columns. `labels` is null if they are unknown.
  bool read(const label_set* labels);

  bool has(std::string_view name) const { return number_of(name) < names_.size(); }
  // Whether a column may hold the status of a request.
  bool has_status() const { return has_status_; }
  // Whether the line is the header or a comment, and so no row.
  bool is_heading(std::string_view line) const;

  // Nothing if there is no such column, or it is empty. Decoded values are stored in `texts`.
  std::optional<std::string_view> find(std::string_view name, std::string_view line,
                                       field_texts& texts) const;
  // Each column of the line that is not empty.
  void list(std::string_view line, field_texts& texts, field_list& out) const;

 private:
  std::size_t number_of(std::string_view name) const;
  std::optional<char> separator_of_row(std::string_view line) const;
  csv_cell take_cell(std::string_view& row, char separator) const;
  std::optional<std::string_view> value_of(const csv_cell& cell, field_texts& texts) const;

  std::string header_;  // what the rest was parsed from
  char separator_ = ',';
  bool from_fields_line_ = false;
  bool has_status_ = false;
  std::vector<std::string> names_;
};

}  // namespace oklog
