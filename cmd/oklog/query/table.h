// Prints tables as aligned columns on a terminal, as tab-separated values in a pipe, or as CSV.
// Matching lines can also be printed as JSON objects.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cmd/oklog/query/options.h"
#include "oklog/intake/event_time.h"
#include "oklog/query/record_cells.h"

namespace oklog::cmd {

enum class table_look { columns, tabs, csv };
table_look look_of(bool csv);

using cell_row = std::vector<std::string>;

// `widths` are the minimum widths of the columns. They grow to fit, so that later rows line up.
std::string format_table(const std::vector<cell_row>& rows, table_look look,
                         std::vector<std::size_t>& widths);
std::string format_table(const std::vector<cell_row>& rows, table_look look);

// Prints matches as table rows, for `oklog query -fields time,host,status` and `-o csv`.
class record_table {
 public:
  // REQUIRES: the options passed check(). `times` parses the timestamps in lines from text files,
  // and is null for stored lines.
  explicit record_table(const query_options& o,
                        std::unique_ptr<intake::event_time> times = nullptr);

  // Adds a row for one record in the format=json encoding.
  void add(std::string_view line, std::string& out);
  // Adds a row for a line from a text file, using the timestamp in its text. `labels` may be null.
  void add_line(std::string_view text, const std::string& file, const labels_ptr& labels,
                std::string& out);
  // Sets the order of day and month for the lines of the next text file.
  void set_slashes(date_text::order order) { times_->set_slashes(order); }
  // Writes the buffered rows. Rows are buffered in batches so that the columns can be aligned.
  void flush(std::string& out);

 private:
  std::string shown(std::uint64_t ms) const;
  void add_row(const record_view& r, cell_row row, const std::string& time, std::string& out);

  record_cells cells_;
  bool filled_by_node_;  // see pattern_flags::cells
  std::unique_ptr<intake::event_time> times_;
  table_look look_;
  bool json_;  // If true, `look_` does not apply.
  std::vector<cell_row> rows_;
  std::vector<std::size_t> widths_;
  bool begun_ = false;
  std::string file_;  // The file of the previous line. `of_file_` holds its labels.
  labels_ptr of_file_;
};

}  // namespace oklog::cmd
