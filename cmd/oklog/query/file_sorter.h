// Sorts the matches of text files by a field. A pipe cannot be read twice, so this keeps the text
// of the lines that may still be in the result.
#pragma once

#include <map>
#include <string>

#include "cmd/oklog/query/file_output.h"
#include "oklog/query/sort/sort_table.h"

namespace oklog::cmd {

class file_sorter final : public grep_sink {
 public:
  // The search must use piece_wants::lines. `out` must outlive this object.
  file_sorter(const sort_request& request, const extraction& extracted, file_output& out);

  void print(std::size_t file, searched_piece& found) const override;
  bool take(std::size_t file, const searched_piece& found) override;
  bool begin_file(std::size_t file) override;
  bool end_file(std::size_t) override { return true; }
  void trouble(std::size_t file, const std::string& reason) override { out_.trouble(file, reason); }
  void warn(std::size_t file, const std::string& warning) override { out_.warn(file, warning); }

  // Prints the result, and returns the exit code.
  int finish();
  std::uint64_t matches() const { return matches_; }

 private:
  struct kept_line {
    std::string text;
    labels_ptr labels;
  };
  void drop_displaced_lines();

  const grouping field_;
  group_reader reader_;
  sort_table table_;
  sort_table natural_table_;  // This is used instead if the values turn out to be versions.
  file_output& out_;
  std::map<ulid, kept_line> kept_;  // An ID consists of the file's index and the line's number.
  std::size_t kept_bytes_ = 0;
  std::size_t needed_bytes_ = 0;  // The value of `kept_bytes_` after lines were last dropped.
  std::uint64_t line_number_ = 1;
  std::uint64_t matches_ = 0;
};

}  // namespace oklog::cmd
