// Implements `oklog grep`, which searches files, pipes and stored logs using grep's flags.
#include <fnmatch.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include "cmd/oklog/grep/null_data.h"
#include "cmd/oklog/grep/options.h"
#include "cmd/oklog/grep/output.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/files.h"
#include "cmd/oklog/query/query.h"
#include "cmd/oklog/verbs.h"
#include "oklog/base/text.h"
#include "oklog/base/version.h"
#include "oklog/env/real.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

namespace fs = std::filesystem;

// Returns true if the glob matches the whole path, or the part that follows any slash.
bool glob_matches_end(const std::string& glob, const std::string& path) {
  for (std::size_t at = 0; at < path.size(); ++at) {
    const bool begins_name = at == 0 || path[at - 1] == '/';
    if (begins_name && ::fnmatch(glob.c_str(), &path[at], 0) == 0) return true;
  }
  return false;
}

// The last matching filter wins. A file that matches none is searched unless -include came first.
bool is_wanted_file(const grep_options& o, const std::string& path) {
  bool wanted = o.filters.empty() || !o.filters.front().includes;
  for (const grep_options::file_filter& filter : o.filters) {
    if (glob_matches_end(filter.glob, path)) wanted = filter.includes;
  }
  return wanted;
}

bool is_wanted_directory(const grep_options& o, const std::string& path) {
  return std::ranges::none_of(o.exclude_dir, [&path](const std::string& glob) {
    return glob_matches_end(std::string(trim_right(glob, "/")), path);
  });
}

class tree_walk {
 public:
  tree_walk(const grep_options& o, std::vector<std::string>& troubles)
      : options_(o), troubles_(troubles) {}

  void add(const std::string& directory) {
    std::error_code failed;
    above_.push_back(fs::canonical(directory.empty() ? "." : directory, failed));
    std::vector<fs::directory_entry> entries;
    for (fs::directory_iterator at(directory.empty() ? "." : directory, failed), end;
         !failed && at != end; at.increment(failed)) {
      entries.push_back(*at);
    }
    if (failed) troubles_.push_back(excerpt(directory) + ": " + failed.message());
    std::sort(entries.begin(), entries.end());
    for (const fs::directory_entry& entry : entries) add_entry(directory, entry);
    above_.pop_back();
  }

  std::vector<std::string> found;

 private:
  void add_entry(const std::string& directory, const fs::directory_entry& entry) {
    std::error_code gone;
    if (!options_.follow_links && entry.is_symlink(gone)) return;
    const std::string name = entry.path().filename().string();
    const std::string path = directory.empty() ? name : (fs::path(directory) / name).string();
    if (entry.is_directory(gone)) {
      const bool again = options_.follow_links && is_above(entry.path());
      if (!again && is_wanted_directory(options_, name)) add(path);
    } else if (entry.is_regular_file(gone) && is_wanted_file(options_, name)) {
      found.push_back(path);
    }
  }

  // Detects a link that leads to an ancestor directory, because following it would loop forever.
  bool is_above(const fs::path& directory) const {
    std::error_code none;
    const fs::path real = fs::canonical(directory, none);
    const std::string at = fs::canonical(directory.parent_path(), none).string() + "/";
    return at.starts_with(real.string() + "/") ||
           std::find(above_.begin(), above_.end(), real) != above_.end();
  }

  const grep_options& options_;
  std::vector<std::string>& troubles_;
  std::vector<fs::path> above_;  // The ancestors of the current directory.
};

// Returns the file arguments that -include, -exclude, -exclude-dir, -d and -D allow. With -r, each
// directory is replaced by the files below it, sorted by name. Directories that cannot be listed
// are added to `troubles`.
std::vector<std::string> names_to_grep(const grep_options& o, std::vector<std::string>& troubles) {
  const bool walks = o.recursive || o.follow_links;
  if (o.words.empty() && !walks) return {"-"};
  tree_walk walk(o, troubles);
  if (o.words.empty()) walk.add("");
  for (const std::string& word : o.words) {
    std::error_code none;
    const fs::file_status status = word == "-" ? fs::file_status() : fs::status(word, none);
    const bool directory = fs::is_directory(status);
    if (directory && (o.directories == "skip" || !is_wanted_directory(o, word))) continue;
    if (!directory && fs::exists(status) && !is_wanted_file(o, word)) continue;
    if (o.devices == "skip" && fs::is_other(status)) continue;
    if (directory && walks) {
      walk.add(word);
    } else {
      walk.found.push_back(word);
    }
  }
  return std::move(walk.found);
}

int grep_store(const flags& f, const grep_options& o) {
  if (o.numbers)
    return f.wrong("n", "works only on files and pipes, because stored lines have no line numbers");
  if (o.list || o.list_others)
    return f.wrong(
        "l", "works only on files and pipes, because stored lines have no file name to print");
  if (o.only_matching) {
    return f.wrong("o",
                   "works only on files and pipes. For stored lines, run `oklog grep PATTERN | "
                   "oklog grep -o PATTERN`");
  }
  for (const char* name : {"b", "T", "Z", "z", "d", "D", "binary-files", "exclude-from", "label",
                           "group-separator", "no-group-separator"}) {
    if (f.typed(name)) return f.wrong(name, "works only on files and pipes, not on stored lines");
  }
  if (std::max(o.lines_before(), o.lines_after()) > context_lines_max) {
    return f.wrong("C", "must be at most " + std::to_string(context_lines_max) + " lines");
  }
  query_options q = o.store;
  q.pattern.patterns = o.searched(false);
  q.pattern.regex = o.matching().regex;
  q.pattern.ignore_case = o.ignore_case;
  q.pattern.invert = o.invert;
  q.pattern.color = o.color;
  q.pattern.names = o.names && !o.no_names;
  if (o.json) q.pattern.output = "json";
  q.before = o.before;
  q.after = o.after;
  q.around = o.around;
  q.count = o.count && !o.quiet;
  q.first = o.quiet ? std::optional<std::uint64_t>(1) : o.max;
  q.from_given = f.given("from");
  q.quiet = o.quiet;
  // -q prints nothing.
  if (o.quiet && std::freopen("/dev/null", "w", stdout) == nullptr) return exit_error;
  if (auto code = check(f, q)) return *code;
  return search_store(f, std::move(q));
}

env::awaitable<int> grep_texts_alone(env::environment e, const grep_options& o, grep_task task,
                                     bool names, bool failed) {
  grep_output out(o, task.files, names);
  task.wants = out.wants();
  task.joins_csv_rows = false;  // GNU grep knows only lines.
  if (o.null_data) {
    co_await grep_null_data(e, task, out);
  } else {
    co_await grep_files(e, task, out);
  }
  const int code = out.finish();
  co_return failed && !(o.quiet && code == exit_done) ? exit_error : code;
}

int grep_named(const grep_options& o) {
  const bool walks = o.recursive || o.follow_links;
  std::vector<std::string> troubles;
  const std::vector<std::string> names = names_to_grep(o, troubles);
  result<std::vector<named_file>> files = std::vector<named_file>();
  if (!names.empty()) files = find_files(names);
  if (!files) return o.no_messages ? exit_error : say("grep", files.error().what, exit_error);
  for (named_file& f : *files) {
    if (f.is == named_file::kind::pipe && f.path.empty()) f.name = o.label;
  }
  std::erase_if(*files, [&](const named_file& f) {
    const bool directory = f.is == named_file::kind::directory;
    const bool own = !directory && is_output(f);
    if (directory)
      troubles.push_back(excerpt(f.name) + " is a directory. Add -r to search the files in it");
    if (own)
      troubles.push_back(excerpt(f.name) + " was skipped because it is also the output file");
    return directory || own;
  });
  for (const std::string& trouble : troubles) {
    if (!o.no_messages) (void)say("grep", trouble, exit_error);
  }
  auto match = matcher::make(o.searched(false), o.matching());
  if (!match) return say("grep", match.error().what, exit_error);
  const bool several = o.words.size() > 1 || (walks && names != o.words);
  const bool shown = (several || o.names) && !o.no_names;
  grep_task task{std::move(*files), std::make_shared<const matcher>(std::move(*match)),
                 piece_wants::hits};
  env::real_world world(make_stderr_logger(log_level::warn), file_threads);
  return run_while_read(
      world, grep_texts_alone(world.env(), o, std::move(task), shown, !troubles.empty()), end_by);
}

}  // namespace

int run_grep(const std::vector<std::string>& args) {
  grep_options o;
  flags f("grep",
          "Searches files or standard input, like grep. If there is neither, it searches the lines "
          "stored on a node. Files may be compressed (.gz, .zst). The exit code is 0 if lines "
          "match, 1 if none do, and 2 on error.",
          "[flags] PATTERN [FILE...]");
  declare(f, o);
  if (auto code = f.parse(gnu_arguments(args))) return *code;
  if (o.version) {
    (void)write_out("oklog grep " OKLOG_VERSION "\n");
    return exit_done;
  }
  if (auto code = complete(f, o)) return *code;
  if (auto code = read_file_filters(f, gnu_flag_order(args), o)) return *code;
  return o.wants_store(f) ? grep_store(f, o) : grep_named(o);
}

}  // namespace oklog::cmd
