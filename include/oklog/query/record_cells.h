// Records as rows of a table: `fields=time,host,status`. `time`, `ulid`, `topic` and `line` come
// from the record itself; any other name is a field (fields.h). The elements of an array are joined
// with commas.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/fields.h"
#include "oklog/record/record.h"

namespace oklog {

inline constexpr std::size_t cells_max = 100;  // of a row

// Parses names separated by commas. Error: invalid, if one is empty or there are too many.
result<std::vector<std::string>> parse_cell_names(std::string_view text);

// One for each thread.
class record_cells {
 public:
  // Without names: time, topic, host, source and line.
  explicit record_cells(const std::vector<std::string>& names, const extraction& extracted = {});

  const std::vector<std::string>& names() const { return names_; }
  bool is_extracted(std::size_t cell) const { return asked_[cell].extracted() != nullptr; }
  // Valid until the next call. A missing field gives an empty cell.
  const std::vector<std::string>& of(const record_view& r) { return of(r, r.text); }
  // The same with `line` in the cell of that name.
  const std::vector<std::string>& of(const record_view& r, std::string_view line);

 private:
  std::vector<std::string> names_;
  std::vector<field_name> asked_;
  field_reader reader_;
  std::vector<std::string> cells_;
};

bool is_plain_number(std::string_view cell);

// One row according to RFC 4180, with CR LF. A cell that a spreadsheet would run as a formula gets
// a leading apostrophe; numbers do not.
void append_csv_row(std::string& out, const std::vector<std::string>& cells);

}  // namespace oklog
