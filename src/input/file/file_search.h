// Finds the files that rules match. Patterns support *, ?, [a-z], {a,b}, and ** for any number of
// directories. If a file's name is exactly the pattern, the pattern is taken literally. A pattern
// that matches nothing is retried as a comma-separated list.
#pragma once

#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "input/file/file_scope.h"
#include "input/file/file_skips.h"
#include "input/own_log.h"
#include "oklog/env/fs.h"
#include "oklog/input/files.h"

namespace oklog::input {

inline constexpr std::size_t no_pattern = std::numeric_limits<std::size_t>::max();

struct found_file {
  std::string path;   // The path that the pattern matched.
  std::string place;  // The target if `path` is a symbolic link, and otherwise `path`.
  env::file_facts facts;
  std::size_t rule = 0;
  std::size_t pattern = no_pattern;  // An index into the rule's paths, if any pattern matched.
};

// The index of a rule, and of a pattern in it.
using pattern_number = std::pair<std::size_t, std::size_t>;

inline constexpr std::string_view leads_outside =
    "a symbolic link points outside the paths that -fleet.allow permits on this machine";

// A path that a rule matches but may not read, because a link leads outside the allowed paths.
struct outside_path {
  std::string path;
  std::size_t rule = 0;
};

struct file_search {
  std::vector<found_file> files;  // Sorted by path. Each file has the first rule that matches it.
  std::vector<outside_path> outside;  // Limited to the first few paths.
  std::set<pattern_number> used;  // Patterns that matched a file, even if another rule reads it.
  std::vector<std::string> directories;  // Where new files may appear. Sorted and unique.
  skipped_paths skipped;
  std::set<std::string> own;  // The agent's own log files, without rotation suffixes.
  std::map<std::string, std::vector<env::dir_entry>> listed;  // Cached directory listings.
  bool moved = false;  // True if a file was renamed during the search and may have been missed.
};

// Called for each directory before it is listed, so that no change in it is missed.
using directory_watch = std::function<void(const std::string& directory)>;

// May block. Hidden files and directories match only if the pattern includes their leading dot. To
// avoid loops, `**` does not follow symbolic links. Skips `own` and its rotated files, the log of
// `process`, the -log.file of any oklog process, and everything outside `scope`.
file_search search_files(env::filesystem& fs, const std::vector<file_rule>& rules,
                         const std::vector<std::string>& own, const own_process& process = {},
                         const file_scope& scope = file_scope::everything(),
                         const directory_watch& watch = {});

// Opens a file. If `within` is set, fails unless the file is inside those locations.
result<std::unique_ptr<env::file>> open_place(env::filesystem& fs,
                                              const std::optional<allowed_paths>& within,
                                              const std::string& place);

// Returns true if the pattern matches the path. A pattern without "/" is matched against the last
// component.
bool path_matches(std::string_view pattern, std::string_view path);
// Like path_matches(), but a pattern that matches a directory also matches everything below it.
bool pattern_means(const std::string& pattern, std::string_view path);
bool is_excluded(const file_rule& rule, std::string_view path);
// Returns true if the rule matches the path, whether or not the file exists.
bool rule_matches(const file_rule& rule, std::string_view path);
// Returns true if the rule may match files in the directory or below it.
bool rule_matches_below(const file_rule& rule, const std::string& directory);

}  // namespace oklog::input
