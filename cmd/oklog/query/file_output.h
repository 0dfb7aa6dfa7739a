// What `oklog query -files` prints of text files.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/file_grep.h"
#include "cmd/oklog/query/options.h"
#include "cmd/oklog/query/table.h"
#include "oklog/env/time_zones.h"
#include "oklog/grep/hit_lines.h"

namespace oklog::cmd {

// One line of JSON: file, number, line, and whether it is context.
void append_file_json(std::string& out, std::string_view file, const grep::shown_line& line);

class file_output final : public grep_sink {
 public:
  // The first `skip` matches are left out: of -n. With `names` each line says its file.
  file_output(env::environment e, const query_options& o, std::vector<named_file> files, bool names,
              std::uint64_t skip);

  void print(std::size_t file, searched_piece& found) const override;
  bool take(std::size_t file, const searched_piece& found) override;
  bool begin_file(std::size_t file) override;
  bool end_file(std::size_t file) override;
  void trouble(std::size_t file, const std::string& why) override;
  void warn(std::size_t file, const std::string& warning) override;

  // Prints a match that another sink has selected. Returns false if nobody reads the output.
  bool show_match(std::size_t file, const grep::shown_line& line, labels_ptr labels);

  // What the options want of each piece.
  piece_wants wants() const { return wants_; }
  // Writes what is left. The exit code.
  int finish();
  std::uint64_t matches() const { return matches_; }

 private:
  void append_name(std::string& out, std::size_t file, char separator) const;
  void select_file(std::size_t file);
  void show(const grep::shown_line& line);
  bool flush(std::size_t least);

  env::environment env_;
  env::zone_ptr zone_;  // This is set only if there is a table.
  const query_options& options_;
  painter look_;
  std::vector<named_file> files_;
  bool names_;
  piece_wants wants_;
  grep::hit_lines lines_;
  std::size_t file_ = 0;
  std::uint64_t in_file_ = 0;  // matches that were counted
  std::uint64_t matches_ = 0;
  bool partial_ = false;
  std::optional<std::size_t> failed_;  // nothing of that file was found, and not all was read
  bool unread_ = false;                // nobody reads our output any more
  std::string out_;
  std::optional<record_table> table_;  // of -fields and -o csv
  labels_ptr labels_;                  // of the file
  std::map<std::size_t, date_text::order> date_orders_;
};

// Counts alone.
class match_counter final : public grep_sink {
 public:
  void print(std::size_t, searched_piece&) const override {}
  bool take(std::size_t, const searched_piece& found) override {
    matches_ += found.matches;
    return !output_unread();
  }
  bool begin_file(std::size_t) override { return true; }
  bool end_file(std::size_t) override { return true; }
  void trouble(std::size_t, const std::string&) override {}  // said when it is read again
  std::uint64_t matches() const { return matches_; }

 private:
  std::uint64_t matches_ = 0;
};

}  // namespace oklog::cmd
