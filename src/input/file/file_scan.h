// Holds the state of one scan (see file_survey.h), which compares the known files with the files on
// disk in four steps:
//
//   1. take_known()     matches the files that the patterns find to known files by inode
//   2. find_renamed()   checks rotated names for the known files that step 1 did not find
//   3. find_unseen() and find_archived()
//                       add the other files that are named like copies of a followed log
//   4. judge()          compares each remaining file with the known files
//
//   known file      file on disk                                   verdict    what is read
//   --------------  ---------------------------------------------  ---------  -----------------
//   has its inode   same live name, or the same text               same       the rest
//   has its inode   rotated and changed; none of it was read yet   same       all, unless a copy
//   any             still being compressed                         waits      nothing yet
//   any             renamed during the scan                        waits      nothing yet
//   gone            rotated name, and the text agrees              successor  the rest
//   gone            compressed, with all the text that was read    successor  the rest
//   gone            replaces it, with all the text that was read   successor  the rest
//   still there     same text, but turns out to be a separate log  fresh      as if unrelated
//   still there     settled copy, all of whose text was read       copy       only what is added
//   still there     any other copy                                 waits      nothing yet
//   none            begins like the live file beside it            waits      nothing yet
//   none            found by a pattern                             fresh      as `start` says
//   none            rotated, and no pattern finds it               fresh      see file_proof.h
//   found nowhere   -                                              missing    only if still open
//
// A wrong `fresh` verdict duplicates lines, and a wrong `copy` or `successor` loses lines, so an
// uncertain file waits. The steps share one class because each inode, path and known file may be
// matched only once, and because steps 2 and 3 repeat step 1 for every file that they add. Steps 1
// to 3 are in file_survey.cc, and step 4 is in file_verdicts.cc.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "input/file/file_names.h"
#include "input/file/file_proof.h"
#include "input/file/file_survey.h"

namespace oklog::input {

class file_scan {
 public:
  file_scan(env::filesystem& fs, const file_scan_request& order, const directory_watch& watch)
      : fs_(fs), order_(order), watch_(watch), names_(fs, order.scope) {}

  file_scan_result run();

 private:
  using verdict = scanned_file::verdict;
  using inode_key = std::pair<std::uint64_t, std::uint64_t>;
  using numbers = std::vector<std::size_t>;  // Indexes into order_.known.
  using names_by_log = std::multimap<std::string, std::string>;

  struct live_file {
    std::string path;  // The path that the rule matches, which is the log's source.
    std::size_t rule = 0;
    std::string place;
    bool known = false;  // True if the file exists or has been followed.
  };

  // The result of comparing a file with one known file.
  struct match {
    scanned_file result;
    std::size_t number = 0;
    bool partial = false;  // True if the file may replace the known one, but ends too early.
  };

  static inode_key key_of(const env::file_facts& f) { return {f.device, f.inode}; }
  static std::uint64_t modified_ms(const env::file_facts& f);
  const file_state& state_of(std::size_t number) const { return *order_.known[number].state; }
  std::unique_ptr<file_text> open(std::size_t rule, const std::string& place);
  std::unique_ptr<file_text> open(const found_file& f) { return open(f.rule, f.place); }
  std::size_t rule_of(const file_state& s);

  // Step 1.
  bool take_known(found_file& f);
  void take_same(found_file f, std::size_t number);
  bool was_overwritten(const found_file& f, const known_file& k);
  bool holds_all(const found_file& f, const file_state& known);

  // Steps 2 and 3.
  void find_renamed();
  void find_unseen();
  void find_archived();
  bool may_have_rotated(const std::string& source, const numbers& log);
  bool may_have_changed(std::size_t number) const;
  void take_unseen(const std::string& path, const live_file& live);
  std::optional<found_file> take_beside(const std::string& path, const live_file& live);
  const names_by_log& list(const std::string& directory);
  const std::vector<env::dir_entry>& entries(const std::string& directory);

  // These functions describe the log that a file may belong to.
  std::optional<live_file> live_file_of(const std::string& place) const;
  std::optional<live_file> home_of(const std::string& path);
  bool is_named_like_copy(const std::string& path);
  const std::optional<env::file_facts>& facts_of(const std::string& path);
  const numbers& files_of(const std::string& source) const;
  std::optional<std::size_t> current_file(const std::string& source) const;
  bool is_missing(std::size_t number) const;
  bool is_truncated(const std::string& source);
  pattern_look look_at(const live_file& live) const;

  // Step 4.
  void judge();
  void add_waiting(found_file f, bool holds);
  bool is_being_packed(const found_file& f);
  bool repeats_present_file(const found_file& f);
  numbers candidates_for(const found_file& f);
  std::vector<std::string> stray_keys_of(const found_file& f);
  std::optional<match> best_match(const found_file& f);
  void take_match(found_file f, match found);
  std::optional<match> compare(const found_file& f, std::size_t number);
  std::optional<scanned_file> compare_with_present(const found_file& f, file_text& text,
                                                   std::size_t number);
  std::optional<std::uint64_t> size_if_prefix(const found_file& f, file_text& text,
                                              const std::string& place);
  bool is_separate_log(const found_file& f);
  scanned_file copy_of(const found_file& f, file_text& text, const known_file& k,
                       std::uint64_t end);
  scanned_file successor_of(const found_file& f, file_text& text, const known_file& k, bool whole);
  void judge_unknown(found_file f);
  bool copies_another(const found_file& f);
  bool is_wanted(const found_file& f, const live_file& live, scanned_file& fresh);
  bool predates_agent(const found_file& f, const live_file& live) const;
  copy_evidence evidence_for(const found_file& f, const live_file& live);
  std::string source_of(const found_file& f);
  void report(const found_file& f, std::string why, bool is_error);
  void report_unreadable(const found_file& f, const live_file& live, std::string_view why,
                         bool is_error);
  void note_unrelated(const found_file& f);
  const unrelated_file* known_as_unrelated(const found_file& f) const;
  bool has_moved(const found_file& f);
  bool unchanged_for(const found_file& f, duration time) const;

  // The end of the scan.
  void read_opening(scanned_file& s);
  void watch_archive_folders();
  void keep_earlier_findings();

  env::filesystem& fs_;
  const file_scan_request& order_;
  const directory_watch& watch_;
  scoped_listing names_;
  file_scan_result out_;
  std::vector<found_file> others_;  // The files for step 4.

  std::multimap<std::string, std::size_t> by_name_;  // By path, source and unrotated name.
  std::multimap<inode_key, std::size_t> by_inode_;
  std::multimap<std::string, std::size_t> by_stray_key_;  // Filled when it is first needed.
  std::map<std::string, numbers> by_source_;
  std::map<std::size_t, found_file> present_;  // The known files that were found.
  // Unread known files whose inode was found, by path. Their text may be a copy of another file.
  std::map<std::string, std::size_t> unproven_;
  std::map<std::size_t, std::string> inherited_;  // The paths of the successors.
  std::set<std::string> unopened_;  // The IDs of rotated files whose first lines must be read.
  std::set<inode_key> taken_;

  std::map<std::string, std::vector<env::dir_entry>> entries_;  // Keyed by directory.
  std::map<std::string, names_by_log> listed_;
  std::map<std::string, std::optional<env::file_facts>> facts_;
  std::map<std::string, std::optional<live_file>> homes_;
  std::map<std::string, std::size_t> rules_;    // By source.
  std::map<std::string, bool> truncated_;       // By source.
  std::set<std::string> paths_;                 // All paths found so far.
  std::map<std::string, live_file> linked_;     // The targets of symbolic links, by real path.
  std::map<std::string, std::string> targets_;  // The real paths of symbolic links.
  std::map<std::string, live_file> beside_;     // Maps unmatched files to their live files.
  std::vector<std::pair<found_file, live_file>> barred_;  // Unmatched files that may not be read.
  std::set<std::string> held_;       // The logs that have a waiting file with unknown lines.
  std::set<std::string> separate_;   // The paths of separate logs that begin like another log.
  std::set<std::string> new_texts_;  // The unpacked_name() of each new file.
  std::set<std::string> own_;
};

// Returns true if `path` is a rotated, compressed or decompressed version of the name `known`.
bool extends_name(const std::string& path, const std::string& known);

}  // namespace oklog::input
