#include "oklog/input/file_overlaps.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "input/file/file_search.h"
#include "oklog/base/hash.h"

namespace oklog::input {
namespace {

struct shared_files {
  std::string first;
  std::size_t count = 0;
};

std::string title_of_rule(const file_rule& rule) {
  return rule.name.empty() ? "the input for " + rule.paths.front() : "the input " + rule.name;
}

std::vector<source_status> overlap_notes(const std::vector<file_rule>& rules,
                                         const std::vector<source_status>& files) {
  // Each key pairs the rule that reads the files with another rule that matches them.
  std::map<std::pair<std::size_t, std::size_t>, shared_files> shared;
  for (const source_status& file : files) {
    if (!file.note.empty()) continue;
    std::size_t reader = 0;
    while (reader < rules.size() &&
           (rules[reader].name != file.input || !would_find(rules[reader], file.name))) {
      ++reader;
    }
    for (std::size_t other = reader + 1; other < rules.size(); ++other) {
      if (!would_find(rules[other], file.name)) continue;
      shared_files& of_both = shared[{reader, other}];
      if (of_both.count++ == 0) of_both.first = file.name;
    }
  }
  std::vector<source_status> notes;
  for (const auto& [both, of_both] : shared) {
    source_status& s = notes.emplace_back();
    s.name = of_both.first;
    s.input = rules[both.second].name;
    s.is_warning = true;
    s.note = title_of_rule(rules[both.first]) + " reads this file" +
             (of_both.count > 1 ? " and " + std::to_string(of_both.count - 1) + " more" : "") +
             " instead of " + title_of_rule(rules[both.second]);
  }
  return notes;
}

}  // namespace

bool would_find(const file_rule& rule, std::string_view path) {
  const auto finds = [path](const std::string& pattern) {
    // As a shortcut, first compare the part of the pattern before its first wildcard.
    const std::string_view fixed =
        std::string_view(pattern).substr(0, pattern.find_first_of("*?[\\{"));
    const bool plain = fixed.find("./") == fixed.npos && fixed.find("//") == fixed.npos &&
                       pattern.find(',') == pattern.npos;
    return (!plain || path.starts_with(fixed)) && pattern_means(pattern, path);
  };
  if (std::ranges::none_of(rule.paths, finds)) return false;
  // An exclusion may also name one of the file's directories.
  for (; !rule.exclude.empty() && !path.empty(); path = path.substr(0, path.rfind('/'))) {
    if (is_excluded(rule, path)) return false;
    if (path.find('/') == path.npos) break;
  }
  return true;
}

void file_overlaps::add_notes(const std::vector<file_rule>& rules,
                              std::vector<source_status>& files) {
  if (rules.size() < 2) return;
  std::uint64_t hash = 0;
  for (const source_status& file : files) hash = xxh3_64(file.input, xxh3_64(file.name, hash));
  if (hash != files_hash_ || rules != rules_) {
    notes_ = overlap_notes(rules, files);
    files_hash_ = hash;
    rules_ = rules;
  }
  files.insert(files.end(), notes_.begin(), notes_.end());
}

}  // namespace oklog::input
