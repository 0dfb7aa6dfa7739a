#include "cmd/oklog/query/files.h"

#include <algorithm>
#include <cstdlib>

#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/archive.h"
#include "cmd/oklog/query/bucket_archive.h"
#include "cmd/oklog/query/counts.h"
#include "cmd/oklog/query/explain.h"
#include "cmd/oklog/query/field_list.h"
#include "cmd/oklog/query/file_grep.h"
#include "cmd/oklog/query/file_output.h"
#include "cmd/oklog/query/file_sorter.h"
#include "cmd/oklog/query/found_nothing.h"
#include "cmd/oklog/query/list_in_files.h"
#include "cmd/oklog/query/options.h"
#include "cmd/oklog/query/query_formats.h"
#include "cmd/oklog/query/request.h"
#include "cmd/oklog/query/sort.h"
#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/calc_table.h"
#include "oklog/query/formats/format_recognizer.h"
#include "oklog/query/histogram.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {

// Counts the matches of text files by the values of a field: `oklog query -top status app.log`.
class file_counts final : public grep_sink {
 public:
  file_counts(const time_histogram& empty, std::vector<named_file> files);

  void print(std::size_t file, searched_piece& found) const override;
  bool take(std::size_t file, const searched_piece& found) override;
  bool begin_file(std::size_t) override { return true; }
  bool end_file(std::size_t) override { return true; }
  void trouble(std::size_t file, const std::string& why) override;
  void warn(std::size_t file, const std::string& warning) override {
    warn_about_file(files_[file], warning);
  }

  const time_histogram& counts() const { return counts_; }
  // Names what could not be read.
  const coverage& covered() const { return covered_; }

 private:
  std::vector<named_file> files_;
  time_histogram counts_;
  coverage covered_;
};

// Counts, and prints what came of it. The exit code.
env::awaitable<int> count_texts(env::environment e, const query_options& o, grep_task task);

namespace {

// Passes everything on to another sink. It also warns once if the search reads a field of a log
// format from a file whose entries have several lines, because a search never joins them.
class multiline_check final : public grep_sink {
 public:
  multiline_check(const query_options& o, const where_clause& where, grep_sink& next)
      : next_(next) {
    const extraction extracted = o.pattern.extracted();
    for (const std::string& name : o.table.field_names()) {
      if (!name.empty() && name != ",") fields_.emplace_back(name, extracted);
    }
    for (const field_name* const name : where.fields()) fields_.push_back(*name);
  }

  void print(std::size_t file, searched_piece& found) const override { next_.print(file, found); }
  bool take(std::size_t file, const searched_piece& found) override {
    if (!warned_ && unchecked_bytes_ > 0) check_piece(file, found);
    return next_.take(file, found);
  }
  bool begin_file(std::size_t file) override {
    unchecked_bytes_ = checked_bytes_max;
    return next_.begin_file(file);
  }
  bool end_file(std::size_t file) override { return next_.end_file(file); }
  void trouble(std::size_t file, const std::string& reason) override {
    next_.trouble(file, reason);
  }
  void warn(std::size_t file, const std::string& warning) override { next_.warn(file, warning); }

 private:
  static constexpr std::size_t checked_bytes_max = std::size_t{256} * 1024;  // For each file.

  void check_piece(std::size_t file, const searched_piece& found) {
    const log_format* used = nullptr;
    for (const field_name& name : fields_) {
      if (used == nullptr) used = name.format_for(found.labels.get());
    }
    if (used == nullptr || !used->is_multiline()) return;
    entry_splitter splitter(*used);
    for (std::string_view rest = found.text; !rest.empty() && unchecked_bytes_ > 0 && !warned_;) {
      std::string_view line = take_until(rest, '\n');
      unchecked_bytes_ -= std::min(unchecked_bytes_, line.size() + 1);
      if (line.ends_with('\r')) line.remove_suffix(1);
      using verdict = entry_splitter::verdict;
      const verdict role = splitter.next(line);
      const bool is_own = role == verdict::may_continue && begins_some_message(line);
      if (is_own) splitter.leave_entry();
      warned_ = (role == verdict::continues_entry || role == verdict::may_continue) && !is_own &&
                !line.empty();
    }
    if (!warned_) return;
    next_.warn(file,
               "some " + used->name() +
                   " entries have several lines, and a search never joins lines, so fields "
                   "may be missing and counts may be wrong. To see whole entries, run `oklog "
                   "formats test FILE`, or send the file with `oklog forward -multiline auto`");
  }

  grep_sink& next_;
  std::vector<field_name> fields_;
  std::size_t unchecked_bytes_ = 0;
  bool warned_ = false;
};

// What a line in a text file does not have.
std::optional<int> check_text(const flags& f, const query_options& o,
                              const std::vector<named_file>& files) {
  constexpr const char* no_time =
      "does not work on text files, because oklog does not assign timestamps to their lines";
  for (const char* flag : {"from", "to"}) {
    if (f.typed(flag)) return f.wrong(flag, no_time);
  }
  for (const auto& [flag, on] : {std::pair("ulid", o.ulid), std::pair("time", o.time)}) {
    if (on && f.typed(flag)) return f.wrong(flag, no_time);
  }
  if (o.descending() && f.typed("order") && o.table.sort.empty()) return f.wrong("order", no_time);
  if (o.table.patterns == pattern_order::growth)
    return f.wrong("sort", std::string("growth ") + no_time);
  if (f.typed("topic"))
    return f.wrong("topic", "does not work on text files, because only stored lines have a topic");
  if (f.typed("context"))
    return f.wrong("context",
                   "does not work on text files, because only stored lines belong to a stream");
  if (o.pattern.bare) {
    return f.wrong("bare",
                   "does not work on text files. Use it with a node or a node's data directory");
  }
  const bool once = std::any_of(files.begin(), files.end(),
                                [](const named_file& n) { return n.is == named_file::kind::pipe; });
  if (o.last && once)
    return f.wrong("n",
                   "does not work on a pipe, because the input must be read twice. Pipe the output "
                   "to tail instead");
  return std::nullopt;
}

// -n: from which file on, and how many matches in it are too many, so that the last `wanted` are
// left. Counts from the last file backwards, as far as it must.
env::awaitable<std::uint64_t> drop_all_but_last(env::environment e, std::uint64_t wanted,
                                                grep_task& task) {
  std::uint64_t found = 0;
  std::size_t first = task.files.size();
  while (first > 0 && found < wanted) {
    --first;
    grep_task one{{task.files[first]}, task.match, piece_wants::count, task.where};
    one.recognized = task.recognized;
    match_counter counter;
    co_await grep_files(e, one, counter);
    found += counter.matches();
  }
  task.files.erase(task.files.begin(), task.files.begin() + static_cast<std::ptrdiff_t>(first));
  co_return found > wanted ? found - wanted : 0;
}

env::awaitable<int> grep_texts(env::environment e, const query_options& o, grep_task task) {
  const boot_time begun = e.clock.boot();
  const bool names = task.files.size() > 1 || o.pattern.names;
  std::uint64_t skip = 0;
  if (o.last) skip = co_await drop_all_but_last(e, *o.last, task);
  file_output out(e, o, task.files, names, skip);
  task.wants = out.wants();
  multiline_check checked(o, task.where, out);
  const std::uint64_t bytes = co_await grep_files(e, task, checked);
  const int code = out.finish();
  explain_texts(o, task.files.size(), bytes, out.matches(), e.clock.boot() - begun);
  co_return code;
}

env::awaitable<int> sort_texts(env::environment e, const query_options& o, grep_task task) {
  const boot_time begun = e.clock.boot();
  file_output out(e, o, task.files, task.files.size() > 1 || o.pattern.names, 0);
  file_sorter sorter(*sort_request_in(o), o.pattern.extracted(), out);
  task.wants = piece_wants::lines;
  multiline_check checked(o, task.where, sorter);
  const std::uint64_t bytes = co_await grep_files(e, task, checked);
  const int code = sorter.finish();
  explain_texts(o, task.files.size(), bytes, sorter.matches(), e.clock.boot() - begun);
  if (code == exit_failed && sorter.matches() == 0) co_await say_why_files_have_nothing(e, o);
  co_return code;
}

// The one that is not there, where that is no file among others: without a pattern it may be one,
// and of a node's directories all are wanted.
const named_file* badly_missing(const query_options& o, const std::vector<named_file>& files) {
  using kind = named_file::kind;
  const named_file* missing = nullptr;
  bool texts = false;
  for (const named_file& n : files) {
    if (n.is == kind::missing) missing = &n;
    texts = texts || n.is == kind::plain || n.is == kind::pipe;
  }
  return texts && (!o.pattern.patterns.empty() || o.pattern.list) ? nullptr : missing;
}

bool is_named_directory(const named_file& n) {
  return n.is == named_file::kind::directory;
}

void pass_over(std::vector<named_file>& files, bool (*which)(const named_file&), const char* is) {
  std::erase_if(files, [&](const named_file& n) {
    const bool out = which(n);
    if (out) (void)complain("skipping " + excerpt(n.name) + ", which is " + is);
    return out;
  });
}

}  // namespace

int run_query_files(env::real_world& world, const flags& f, const query_options& o) {
  if (o.reads_bucket()) return run_query_bucket(world, f, o);
  std::vector<std::string> arguments = o.files;
  arguments.insert(arguments.end(), o.more_files.begin(), o.more_files.end());
  auto files = find_files(arguments);
  if (!files) return f.wrong("files", files.error().what);
  if (const named_file* gone = badly_missing(o, *files)) {
    return f.wrong("files", excerpt(gone->name) + ": No such file or directory");
  }
  pass_over(*files, is_output, "also the output file");
  if (files->empty()) return exit_error;
  const auto directories = std::count_if(files->begin(), files->end(), is_named_directory);
  if (directories > 0) {
    if (directories == std::ssize(*files)) {
      return world.run(query_archives(world.env(), f, o, std::move(*files)), end_by);
    }
    pass_over(*files, is_named_directory, "a directory");
  }
  if (auto code = check_text(f, o, *files)) return *code;
  auto m = matcher::make(o.pattern.patterns, o.pattern.matching());
  if (!m) return f.wrong("q", m.error().what);
  auto where = o.pattern.conditions();
  if (!where) return f.wrong("where", where.error().what);
  if (where->asks_topics() || where->asks_labels_alone()) {
    return f.wrong(
        f.typed("where") ? "where" : "search",
        "text files have no topics or labels, so conditions can refer only to fields in the lines");
  }
  grep_task task;
  if (o.pattern.format_name.empty() && reads_fields(o)) task.recognized = o.pattern.known_formats;
  task.where = std::move(*where);
  task.files = std::move(*files);
  task.match = std::make_shared<const matcher>(std::move(*m));
  if (o.table.lists_fields) {
    return world.run(list_fields_in_files(world.env(), o, std::move(task)), end_by);
  }
  if (!o.table.sort.empty()) return world.run(sort_texts(world.env(), o, std::move(task)), end_by);
  if (o.table.sightings) return world.run(list_in_files(world.env(), o, std::move(task)), end_by);
  if (o.table.counts()) return world.run(count_texts(world.env(), o, std::move(task)), end_by);
  return world.run(grep_texts(world.env(), o, std::move(task)), end_by);
}

file_counts::file_counts(const time_histogram& empty, std::vector<named_file> files)
    : files_(std::move(files)), counts_(empty.fresh()) {}

// Fields are read by all threads, and counted by one: it is told what stands for each line.
void file_counts::print(std::size_t, searched_piece& found) const {
  if (!counts_.by_fields()) return;
  group_reader reader(*counts_.fields());
  for (const line_hit& hit : found.hits) {
    const std::string_view stand_in =
        reader.stand_in(found.text.substr(hit.begin, hit.size), {{}, found.labels.get()});
    put_varint(found.lines, stand_in.size());
    found.lines += stand_in;
  }
}

bool file_counts::take(std::size_t, const searched_piece& found) {
  if (!counts_.by_fields()) counts_.add({}, 0, found.matches);
  bytes_reader lines(found.lines);
  while (lines.ok() && !lines.at_end()) {
    record_view line;
    line.text = lines.take(lines.take_varint());
    counts_.add_stand_in(line);
  }
  return !output_unread() && !counts_.full();
}

void file_counts::trouble(std::size_t file, const std::string& why) {
  covered_.add_missing(gap_kind::unreadable, files_[file].name + ": " + why);
}

env::awaitable<int> count_texts(env::environment e, const query_options& o, grep_task task) {
  if (!o.table.every.empty()) {
    co_return complain(
        "-every does not work on text files, because oklog does not assign timestamps to their "
        "lines");
  }
  const auto empty = histogram_of(o, ulid_min, ulid_max, e);
  if (!empty) co_return complain(empty.error().what);
  if (empty->question().calc && empty->question().calc->has(calc_kind::rate)) {
    co_return complain(
        "rate does not work on text files, because oklog does not assign timestamps to their "
        "lines");
  }
  file_counts counted(*empty, task.files);
  task.wants = piece_wants::lines;
  const boot_time begun = e.clock.boot();
  multiline_check checked(o, task.where, counted);
  const std::uint64_t bytes = co_await grep_files(e, task, checked);
  const auto printed =
      print_counted(o, answer_of(o, counted.counts(), counted.covered()), e.clock.now());
  if (const int* code = std::get_if<int>(&printed)) co_return *code;
  explain_texts(o, task.files.size(), bytes, counted.counts().total(), e.clock.boot() - begun);
  const bool found = std::get<printed_counts>(printed).found;
  for (const std::string& why : counted.covered().missing) (void)complain(printable(why));
  if (!counted.covered().missing.empty() && !o.allow_partial) co_return exit_partial;
  co_return found ? exit_done : exit_failed;
}

}  // namespace oklog::cmd
