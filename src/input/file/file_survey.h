// A survey is a scan of all matching files, or of those that may have changed, on the thread pool.
// It classifies each file as known (possibly renamed), a copy, or new.
//
// A file is identified by its inode as long as its text matches. A file with a new inode replaces a
// known file that has disappeared if the name and text match, as after compression or copytruncate.
// While the known file still exists, its copy is not read, so that no text is read twice.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "input/file/file_doubts.h"
#include "input/file/file_reader.h"
#include "input/file/file_search.h"
#include "input/file/file_state.h"

namespace oklog::input {

struct known_file {
  std::string id;
  state_ptr state;
  // True if the file has been missing so long that renames are no longer considered.
  bool lost = false;
  bool looked_for = false;      // True if an earlier scan has found the file missing.
  bool has_other_text = false;  // True if a read has found that the text has changed.
  // The size and modification time when the file was last seen.
  std::uint64_t bytes = 0;
  wall_time modified{};
  bool has_opening = false;  // True if a scan has read the file's first lines.
  bool is_open = false;      // If true, no other file can have its inode.
};

// `known` must be sorted by ID. Returns null if it has no such file.
const known_file* find_known(const std::vector<known_file>& known, const std::string& id);

// Returns the key under which a copy that lies far from its log can find the original: a hash of
// the file's start or, if too little of it was read, the log's base name.
std::string stray_key(const file_state& state);

// Returns true if the file has a rotated name. Rotation constantly reuses such names, and even
// their inodes, for files whose text was already read, so only a scan can identify the contents.
bool has_rotated_name(const file_state& state);

// Records what earlier scans have established about the files of one pattern.
struct pattern_look {
  // An unknown rotated file that was last written before this time is not read. In Unix ms.
  std::uint64_t since = 0;
  bool complete = false;    // True if all files that existed at that time are known.
  std::uint64_t noted = 0;  // When `since` was last saved, in Unix ms.
};
pattern_look parse_look(std::string_view noted, std::uint64_t now);

struct file_scan_request {
  std::vector<file_rule> rules;
  std::vector<std::string> own;
  own_process process;
  file_scope scope = file_scope::everything();
  // The known files that lie in `scope` or share a log with a path in it, sorted by ID.
  std::vector<known_file> known;
  std::map<std::string, pattern_look> looks;  // By pattern. New patterns have no entry.
  std::uint64_t now = 0;                      // In Unix ms.
  file_doubts doubts;
  skipped_paths skipped;  // The paths that earlier scans have reported.
  // If true, every rotation makes the scan list the log's whole directory and its subfolders.
  // Otherwise this happens only if a file has disappeared, because the directory may be huge.
  bool thorough = true;
};

struct scanned_file {
  enum class verdict {
    same,       // The file is the known file `id`.
    successor,  // The file has the text of the missing file `id`. Reading resumes at `state`.
    copy,       // The file contains only text that was read from a known file. See `state`.
    waits,      // The file cannot be classified yet.
    fresh,
  };
  verdict is = verdict::fresh;
  found_file file;
  std::string id;
  state_ptr state;
  std::string source;   // The name that the file had before any rotation.
  bool holds = false;   // If true, the file waits and may have lines that precede its log's others.
  bool at_end = false;  // If true, a fresh file predates the agent, so only new text is read.
  // Set the first time that unread text is found in a rotated file, or in its log's live file.
  std::optional<file_opening> opening;
  // For a fresh file that is named like a copy of no nearby log, the stray_key() of its original.
  std::vector<std::string> stray_keys;
};

struct file_scan_result {
  std::vector<scanned_file> files;
  std::vector<std::string> missing;  // The IDs of known files that were not found.
  std::vector<outside_path> outside;
  std::set<pattern_number> used;  // The patterns that matched a file.
  std::vector<std::string> directories;
  skipped_paths skipped;
  unrelated_files unrelated;
  std::map<std::string, lookalike> lookalikes;
  bool moved = false;  // True if a file was renamed during the scan and may have been missed.
};

// Scans the files, which may block. See search_files() for the meaning of `watch`.
file_scan_result survey_files(env::filesystem& fs, const file_scan_request& order,
                              const directory_watch& watch = {});

}  // namespace oklog::input
