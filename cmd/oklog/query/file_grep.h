// Greps text files on all cores: pieces of a file, and several files, at the same time; what was
// found is handed out in the order of files and lines, in bounded memory.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cmd/oklog/query/file_set.h"
#include "oklog/env/env.h"
#include "oklog/grep/text_pieces.h"
#include "oklog/query/csv_rows.h"
#include "oklog/query/matcher.h"
#include "oklog/query/where.h"

namespace oklog::cmd {

// What is wanted of a piece besides the number of its matches.
enum class piece_wants { count, lines, hits };

// One piece, searched. Views are into its own buffers.
struct searched_piece {
  grep::text_piece piece;
  std::string buffer;
  std::string_view text;
  labels_ptr labels;           // of the file
  std::vector<csv_rows::span> rows;  // These CSV rows have several lines, and match as a whole.
  std::vector<line_hit> hits;  // where hits are wanted
  std::string lines;           // where lines are wanted: as they are printed
  std::uint64_t matches = 0;
  bool has_cr_lines = false;
  std::optional<error> failed;
};

// Takes what was found. Loop thread only.
class grep_sink {
 public:
  virtual ~grep_sink() = default;
  // On the pool, for several pieces at the same time: makes `lines` of hits.
  virtual void print(std::size_t file, searched_piece& found) const = 0;
  // From here on in order. False: nothing more is wanted.
  virtual bool take(std::size_t file, const searched_piece& found) = 0;
  virtual bool begin_file(std::size_t file) = 0;
  virtual bool end_file(std::size_t file) = 0;
  // The file, or the rest of it, could not be read; or lines were cut.
  virtual void trouble(std::size_t file, const std::string& why) = 0;
  // The file was searched, but some of its lines may have been misread.
  virtual void warn(std::size_t /*file*/, const std::string& /*warning*/) {}
};

struct grep_task {
  std::vector<named_file> files;
  std::shared_ptr<const matcher> match;
  piece_wants wants = piece_wants::lines;
  where_clause where = {};  // REQUIRES: only the text is asked; a file has no labels
  bool joins_csv_rows = true;
  std::optional<format_set> recognized = {};  // If set, each file's format is sought among these.
};

// Prints a warning from grep_sink::warn() on standard error.
void warn_about_file(const named_file& file, const std::string& warning);

// The label `columns` of a regular file; empty if it has no header, or cannot be read. Blocks.
std::string columns_of_file(env::filesystem& fs, const std::string& path);

// Ends when all results have been passed to the sink, or when the sink needs no more. Returns the
// number of bytes of text in those results.
env::awaitable<std::uint64_t> grep_files(env::environment e, const grep_task& task,
                                         grep_sink& sink);

}  // namespace oklog::cmd
