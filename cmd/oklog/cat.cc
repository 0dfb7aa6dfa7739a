// oklog cat: the lines in segment files, as far as they can be read.
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "cmd/oklog/cat/segment_files.h"
#include "cmd/oklog/flags.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/file_set.h"
#include "cmd/oklog/query/pipe_input.h"
#include "cmd/oklog/verbs.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"
#include "oklog/segment/block_stream.h"
#include "oklog/segment/file_header.h"

namespace oklog::cmd {
namespace {

enum class cat_output { lines, safe_lines, text_blocks };

class segment_printer {
 public:
  segment_printer(env::environment env, cat_output output) : env_(env), output_(output) {}

  // False once nobody reads the output.
  bool print(const named_file& f) {
    if (f.is == named_file::kind::directory) return print_directory(f.name);
    if (is_output(f)) {
      report(f.name + " is also the output, and is skipped");
      return true;
    }
    const auto input = open(f);
    if (input) return print_blocks(f.name, **input);
    report(input.error().what);
    return true;
  }

  int exit_code() const {
    if (!troubled_) return exit_done;
    return written_ > 0 ? exit_partial : exit_error;
  }

 private:
  bool print_directory(const std::string& path) {
    const segment_files found = find_segment_files(env_.fs, path);
    for (const std::string& trouble : found.troubles) report(trouble);
    return std::all_of(found.paths.begin(), found.paths.end(), [this](const std::string& file) {
      return print({file, file, named_file::kind::plain});
    });
  }

  result<std::unique_ptr<grep::byte_input>> open(const named_file& f) {
    if (f.is == named_file::kind::pipe) {
      auto pipe = open_pipe(f.path, env_.clock, never_);
      if (!pipe) return with_context(f.name, pipe.error());
      return pipe;
    }
    TRY_LET(auto file, env_.fs.open_given(f.name));
    return grep::make_file_input(std::move(file));
  }

  bool print_blocks(const std::string& name, grep::byte_input& input) {
    block_stream blocks([&input](char* out, std::size_t size) { return input.read(out, size); });
    while (true) {
      const auto block = blocks.next();
      if (output_unread()) return false;  // a pipe ends early then, which is no damage
      if (!block) {
        report(name + ": " + block.error().what);
      } else if (!*block) {
        return true;
      } else if (!print_block(**block)) {
        return false;
      }
    }
  }

  bool print_block(const streamed_block& block) {
    if (output_ == cat_output::lines) return write(block.records.text());
    if (output_ == cat_output::safe_lines) return write(printable_lines(block.records.text()));
    // The form of an ingest segment allows any topics and times in any order.
    if (written_ == 0 && !write(file_header(segment_kind::ingest))) return false;
    std::string bytes = block.columnar ? encode_block(block.records, block_compression_level).bytes
                                       : std::string(block.bytes);
    place_block(bytes, written_, written_);
    return write(bytes);
  }

  bool write(std::string_view bytes) {
    written_ += bytes.size();
    return write_out(bytes);
  }

  void report(const std::string& trouble) {
    troubled_ = true;
    (void)say("cat", printable(trouble), exit_partial);
  }

  env::environment env_;
  cat_output output_;
  reading_end never_;
  std::uint64_t written_ = 0;
  bool troubled_ = false;
};

}  // namespace

int run_cat(const std::vector<std::string>& args) {
  std::vector<std::string> names;
  bool as_text = false;
  flags f("cat",
          "Prints the lines in data files (segments) or data directories; - is standard input. It "
          "needs no node, and continues after damage. Lines come as they are stored: unlike "
          "'oklog query -files DIRECTORY' it neither sorts them nor drops duplicates. Exit code 3 "
          "if something could not be read, 2 if nothing could.",
          "[flags] FILE...");
  f.own_variables();
  f.add("text", as_text,
        "write one compressed file without columns, in which zstdcat finds every line");
  f.add_positional(names);
  if (auto code = f.parse(args)) return *code;
  if (names.empty()) {
    return say("cat", "name a file or a data directory, or - for standard input", exit_usage);
  }
  const bool terminal = ::isatty(STDOUT_FILENO) == 1;
  if (as_text && terminal) {
    return f.wrong("text", "writes compressed data, which is not for a terminal: add > NEW.zst");
  }
  const auto files = find_files(names);
  if (!files) return say("cat", files.error().what, exit_error);
  (void)std::signal(SIGPIPE, SIG_IGN);  // `| head` is no failure
  env::real_world world(make_stderr_logger(log_level::warn), 1);
  const cat_output lines = terminal ? cat_output::safe_lines : cat_output::lines;
  segment_printer printer(world.env(), as_text ? cat_output::text_blocks : lines);
  for (const named_file& file : *files) {
    if (!printer.print(file)) return exit_done;
  }
  return printer.exit_code();
}

}  // namespace oklog::cmd
