#include "input/file/file_search.h"

#include <fnmatch.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <set>

#include "grep/rotated_name.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/env/log_file.h"
#include "oklog/env/open_real.h"
#include "oklog/input/file_pattern.h"

namespace oklog::input {
namespace {

constexpr std::size_t depth_max = 64;
constexpr std::size_t found_max = 1'000'000;
constexpr std::size_t outside_max = 20;
constexpr std::string_view any_directories = "**";
constexpr std::string_view own_output = "oklog itself writes to this file";

std::vector<std::string> path_parts(std::string_view path) {
  std::vector<std::string> parts;
  while (!path.empty()) {
    const std::string_view part = take_until(path, '/');
    if (!part.empty() && part != ".") parts.emplace_back(part);
  }
  return parts;
}

bool part_matches(const std::string& pattern, const std::string& name) {
  return ::fnmatch(pattern.c_str(), name.c_str(), FNM_PERIOD) == 0;
}

bool parts_match(const std::vector<std::string>& pattern, std::size_t p,
                 const std::vector<std::string>& path, std::size_t at) {
  for (; p < pattern.size(); ++p, ++at) {
    if (pattern[p] == any_directories) {
      if (p + 1 == pattern.size()) return true;
      for (std::size_t next = at; next < path.size(); ++next) {
        if (parts_match(pattern, p + 1, path, next)) return true;
      }
      return false;
    }
    if (at == path.size() || !part_matches(pattern[p], path[at])) return false;
  }
  return at == path.size();
}

bool has_wildcard(const std::string& part) {
  return part.find_first_of("*?[\\") != std::string::npos;
}

class walk {
 public:
  walk(env::filesystem& fs, const std::vector<std::string>& own, const own_process& process,
       const file_scope& scope, const directory_watch& watch)
      : fs_(fs), process_(process), scope_(scope), watch_(watch), names_(fs, scope) {
    for (const std::string& path : own) {
      const auto facts = fs.facts_of(path);
      if (!facts) continue;
      own_.emplace(facts->device, facts->inode);
      if (facts->kind != env::file_kind::regular) continue;
      // Also exclude rotated names of this file, which hold the output of earlier runs.
      if (const auto place = fs.real_path(path)) own_sets_.insert(set_of(*place));
    }
  }

  void search(const file_rule& rule, std::size_t number) {
    rule_ = &rule;
    for (std::size_t i = 0; i < rule.paths.size(); ++i) {
      now_ = {number, i};
      search_pattern(rule.paths[i]);
      if (used_.contains(now_)) continue;
      for (const std::string& one : patterns_in_list(rule.paths[i])) search_pattern(with_home(one));
    }
  }

  file_search take() {
    file_search out;
    out.skipped = skipped_;
    for (const auto& [path, skipped] : skipped_.all()) {
      if (!skipped.is_error && is_covered(path)) out.skipped.remove(path);
    }
    for (auto& [path, file] : files_) out.files.push_back(std::move(file));
    for (const auto& [path, rule] : outside_) out.outside.push_back({path, rule});
    out.directories.assign(directories_.begin(), directories_.end());
    out.used = std::move(used_);
    out.own = std::move(own_sets_);
    out.listed = std::move(listed_);
    out.moved = moved_;
    return out;
  }

 private:
  static std::string set_of(const std::string& path) {
    const grep::rotated_name name = grep::read_rotated_name(path);
    return name.doubtful ? path : name.set;
  }

  void search_pattern(const std::string& pattern) {
    // Return early if possible, because this runs for every file change and most patterns differ.
    const std::string fixed = pattern.substr(0, pattern.find_first_of("*?[\\{,"));
    if (!scope_.touches(fixed.substr(0, fixed.rfind('/') + 1))) return;
    literal_ = fixed != pattern && fs_.facts_of(pattern);
    if (literal_) return search_parts(pattern);
    for (const std::string& one : alternatives_of(pattern)) search_parts(one);
  }

  void search_parts(const std::string& pattern) {
    parts_ = path_parts(pattern);
    if (parts_.empty()) parts_.emplace_back(any_directories);  // The pattern is "/".
    visited_.clear();
    enter(pattern.starts_with('/') ? "/" : "", 0, 0);
  }

  bool is_wild(const std::string& part) const { return !literal_ && has_wildcard(part); }

  // Matches the pattern components from `parts_[part]` onwards against the directory.
  void enter(const std::string& directory, std::size_t part, std::size_t depth) {
    if (!scope_.touches(directory)) return;
    if (depth > depth_max) {
      return skip_over_limit(directory, "the directory is nested more than " +
                                            std::to_string(depth_max) + " levels deep");
    }
    if (!visited_.emplace(directory, part).second) return;
    const std::string pattern = parts_[part];  // Copied because `parts_` changes below.
    if (is_wild(pattern) && !may_list(directory)) return;
    const bool last = part + 1 == parts_.size();
    if (pattern == any_directories && !literal_) {
      if (!last) enter(directory, part + 1, depth);
      for (const env::dir_entry& entry : list(directory)) {
        enter_any(path_in(directory, entry.name), entry, part, depth);
      }
      return;
    }
    if (!is_wild(pattern)) return enter_named(directory, part, depth);
    for (const env::dir_entry& entry : list(directory)) {
      if (!part_matches(pattern, entry.name)) continue;
      const std::string path = path_in(directory, entry.name);
      if (last) {
        take_file(path, entry.kind);
      } else if (!excluded(path) && is_directory(path, entry.kind)) {
        enter(path, part + 1, depth + 1);
      }
    }
  }

  // Handles one entry of a directory that `**` matches.
  void enter_any(const std::string& path, const env::dir_entry& entry, std::size_t part,
                 std::size_t depth) {
    if (excluded(path) || entry.name == env::own_logs_directory) return;
    const bool last = part + 1 == parts_.size();
    if (entry.name.starts_with('.')) {
      if (!last && entry.kind != env::file_kind::directory) return;
      skip(path, "the path is hidden. To read it, add a pattern that names it explicitly");
    } else if (entry.kind == env::file_kind::directory) {
      enter(path, part, depth + 1);
    } else if (is_directory(path, entry.kind)) {
      skip(path,
           "the path is a symbolic link to a directory. To read it, add a pattern that names it "
           "explicitly");
    } else if (last) {
      take_file(path, entry.kind);
    }
  }

  void skip_over_limit(const std::string& path, std::string why) {
    if (scope_.holds(path) && !excluded(path)) {
      skipped_.add(path, {now_.first, std::move(why), true, false, true});
    }
  }

  void skip(const std::string& path, std::string why, bool is_error = false) {
    if (scope_.holds(path) && !excluded(path)) {
      skipped_.add(path, {now_.first, std::move(why), is_error});
    }
  }

  void skip_unreadable(const std::string& path, const error& failure) {
    const bool is_docker = path.find("/docker/containers") != path.npos ||
                           (!parts_.empty() && parts_.back().ends_with("-json.log"));
    const bool needs_root = is_docker && system_error_of(failure) == EACCES;
    const char* const advice =
        ". Only root can read Docker's logs, so run the agent as root (in a container, with "
        "--user root)";
    skip(path, failure.what + (needs_root ? advice : ""), true);
  }

  // Returns true if another pattern has found this file, or has looked into this directory.
  bool is_covered(const std::string& path) const {
    const auto below = files_.lower_bound(path + "/");
    return files_.contains(path) || (directories_.contains(path) && listed_.contains(path)) ||
           (below != files_.end() && below->first.starts_with(path + "/"));
  }

  // Reports a path that cannot be examined. `is_link` is false if it may simply not exist.
  void skip_unreachable(const std::string& path, const error& why, bool is_link) {
    if (why.code != errc::not_found && why.code != errc::invalid) return skip_unreadable(path, why);
    if (is_link) skip(path, "the path is a broken symbolic link (" + why.what + ")");
  }

  void enter_named(const std::string& directory, std::size_t part, std::size_t depth) {
    const std::string path = path_in(directory, parts_[part]);
    if (!scope_.touches(path)) return;
    if (part + 1 < parts_.size()) {
      if (!is_dir_else_watch(directory, path)) return;
      return enter(path, part + 1, depth + 1);
    }
    if (!is_dir_else_watch(directory, path)) return take_file(path, env::file_kind::other, true);
    // A directory matches everything below it.
    const auto parts = std::exchange(parts_, {std::string(any_directories)});
    const auto visited = std::exchange(visited_, {});
    const bool literal = std::exchange(literal_, false);
    enter(path, 0, depth + 1);
    parts_ = parts;
    visited_ = visited;
    literal_ = literal;
  }

  // Returns true if `path` is a directory. Otherwise watches the parent, in case it is created.
  bool is_dir_else_watch(const std::string& parent, const std::string& path) {
    if (is_directory(path, env::file_kind::other, true)) return true;
    look_into(parent.empty() ? "." : parent);
    return is_directory(path, env::file_kind::other, true);
  }

  void look_into(const std::string& directory) {
    if (directories_.insert(directory).second && watch_) watch_(directory);
  }

  // `named` is true if the path comes from the pattern instead of a listing, so it may not exist.
  bool is_directory(const std::string& path, env::file_kind listed, bool named = false) {
    if (listed != env::file_kind::other) return listed == env::file_kind::directory;
    const auto facts = fs_.facts_of(path);
    if (!facts) skip_unreachable(path, facts.error(), !named);
    return facts && facts->kind == env::file_kind::directory;
  }

  const std::vector<env::dir_entry>& list(const std::string& directory) {
    const auto [at, fresh] = listed_.try_emplace(directory);
    if (!fresh) return at->second;
    const std::string path = directory.empty() ? "." : directory;
    const auto facts = fs_.facts_of(path);
    if (facts && own_.contains({facts->device, facts->inode})) {
      skip(path, std::string(own_output));
      return at->second;
    }
    if (facts) look_into(path);
    auto entries = names_.list(path);
    if (entries) {
      at->second = std::move(*entries);
      return at->second;
    }
    directories_.erase(path);
    if (entries.error().code != errc::not_found) skip_unreadable(path, entries.error());
    return at->second;
  }

  // Returns true if this directory, after resolving links, may contain allowed files.
  bool may_list(const std::string& directory) {
    if (!rule_->within) return true;
    const std::string& place = real_directory(directory);
    const bool inside = leads_within(*rule_->within, place);
    if (!inside && !place.empty()) note_outside(directory);
    return inside;
  }

  const std::string& real_directory(const std::string& directory) {
    const auto [at, fresh] = real_.try_emplace(directory);
    if (!fresh) return at->second;
    if (auto place = fs_.real_path(directory)) at->second = std::move(*place);
    return at->second;
  }

  void note_outside(const std::string& path) {
    if (outside_.size() < outside_max) outside_.emplace(path, now_.first);
    if (!outside_.contains(path)) skip(path, std::string(leads_outside), true);
  }

  bool excluded(const std::string& path) const { return is_excluded(*rule_, path); }

  void take_file(const std::string& path, env::file_kind listed, bool named = false) {
    if (excluded(path)) return;
    if (files_.contains(path)) {
      used_.insert(now_);
      return;
    }
    const auto facts = fs_.facts_of(path);
    const bool gone = !facts && facts.error().code == errc::not_found;
    if (gone && listed == env::file_kind::regular) moved_ = true;
    if (!facts)
      return skip_unreachable(path, facts.error(), !named && listed == env::file_kind::other);
    if (facts->kind == env::file_kind::directory) {
      return skip(path, "the path is a directory. To read the files in it, use ** in the pattern");
    }
    if (facts->kind != env::file_kind::regular)
      return skip(path, "the path is a pipe, socket or device");
    used_.insert(now_);
    if (files_.size() >= found_max) {
      return skip_over_limit(path,
                             "an agent can follow at most " + std::to_string(found_max) + " files");
    }
    if (own_.contains({facts->device, facts->inode})) return skip(path, std::string(own_output));
    found_file file{path, place_of(path, listed), *facts, now_.first, now_.second};
    if (is_own_file(process_, file.place) || is_log_of_oklog(file.place)) {
      return skip(path, std::string(own_output));
    }
    if (rule_->within && !lies_within(*rule_->within, file.place)) return note_outside(path);
    // Watch the link target's directory, where changes are reported.
    if (listed == env::file_kind::other) {
      look_into(directory_of(file.place));
      if (const auto now = fs_.facts_of(path)) file.facts = *now;
    }
    files_.emplace(path, std::move(file));
  }

  bool is_log_of_oklog(const std::string& place) {
    note_logs_of_oklog(place.substr(0, place.rfind('/') + 1));
    if (own_sets_.empty()) return false;
    // Also compare the full name, because a -log.file name may look like a rotated name.
    const std::size_t dot = place.find_last_not_of("0123456789");
    const bool numbered = dot != place.npos && place[dot] == '.';
    return own_sets_.contains(place) || own_sets_.contains(set_of(place)) ||
           (numbered && own_sets_.contains(place.substr(0, dot)));
  }

  // Records the -log.file of every oklog process that logs to `directory`, which must end in "/".
  void note_logs_of_oklog(const std::string& directory) {
    if (!checked_for_logs_.insert(directory).second) return;
    const std::string marks = directory + std::string(env::own_logs_directory);
    if (!fs_.facts_of(marks)) return;
    const auto logs = fs_.list(marks);
    if (!logs) return;
    for (const env::dir_entry& log : *logs) own_sets_.insert(directory + log.name);
  }

  std::string place_of(const std::string& path, env::file_kind listed) {
    if (listed == env::file_kind::other) {
      auto place = fs_.real_path(path);
      if (!place) return path;
      return std::move(*place);
    }
    if (!rule_->within) return path;
    const std::size_t slash = path.rfind('/') + 1;
    return path_in(real_directory(path.substr(0, slash)), path.substr(slash));
  }

  env::filesystem& fs_;
  const own_process& process_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> own_;  // Device and inode numbers.
  std::set<std::string> own_sets_;          // oklog's own files, without rotation suffixes.
  std::set<std::string> checked_for_logs_;  // The directories already checked.
  const file_scope& scope_;
  const directory_watch& watch_;
  scoped_listing names_;
  const file_rule* rule_ = nullptr;
  pattern_number now_;
  bool literal_ = false;  // True if the pattern is the exact name of an existing file.
  std::vector<std::string> parts_;
  std::set<std::pair<std::string, std::size_t>> visited_;
  std::map<std::string, std::vector<env::dir_entry>> listed_;
  std::map<std::string, found_file> files_;
  std::set<pattern_number> used_;
  bool moved_ = false;
  std::set<std::string> directories_;
  skipped_paths skipped_;
  std::map<std::string, std::string> real_;     // Caches the real paths of directories.
  std::map<std::string, std::size_t> outside_;  // Maps each disallowed path to its rule.
};

}  // namespace

result<std::unique_ptr<env::file>> open_place(env::filesystem& fs,
                                              const std::optional<allowed_paths>& within,
                                              const std::string& place) {
  if (!within) return fs.open_given(place);
  if (!lies_within(*within, place)) {
    return fail(errc::not_found, place + " is outside the paths that -fleet.allow permits");
  }
  // Do not follow links, because anyone who can write to the directory could have added one.
  return env::open_real(fs, place);
}

bool path_matches(std::string_view pattern, std::string_view path) {
  auto names = path_parts(path);
  if (pattern.find('/') == std::string_view::npos && !names.empty()) {
    names.erase(names.begin(), names.end() - 1);
  }
  const auto fits = [&names](std::string_view p) {
    return parts_match(path_parts(p), 0, names, 0);
  };
  if (pattern.find('{') == std::string_view::npos) return fits(pattern);
  const std::vector<std::string> all = alternatives_of(std::string(pattern));
  return std::any_of(all.begin(), all.end(), fits);
}

bool is_excluded(const file_rule& rule, std::string_view path) {
  return std::any_of(rule.exclude.begin(), rule.exclude.end(),
                     [&](const std::string& pattern) { return path_matches(pattern, path); });
}

bool pattern_means(const std::string& pattern, std::string_view path) {
  const auto means = [path](const std::string& p) {
    return path_matches(p, path) || path_matches(p + "/**", path);
  };
  if (pattern == path || means(pattern)) return true;
  const std::vector<std::string> all = patterns_in_list(pattern);
  return std::any_of(all.begin(), all.end(),
                     [&means](const std::string& p) { return means(with_home(p)); });
}

bool rule_matches(const file_rule& rule, std::string_view path) {
  if (is_excluded(rule, path)) return false;
  return std::any_of(rule.paths.begin(), rule.paths.end(),
                     [&](const std::string& pattern) { return pattern_means(pattern, path); });
}

bool rule_matches_below(const file_rule& rule, const std::string& directory) {
  if (is_excluded(rule, directory)) return false;
  const std::vector<std::string> path = path_parts(directory);
  for (const std::string& pattern : rule.paths) {
    for (const std::string& one : alternatives_of(pattern)) {
      std::vector<std::string> parts = path_parts(one);
      const bool may_name_directory = !parts.empty() && !has_wildcard(parts.back());
      if (may_name_directory) parts.emplace_back(any_directories);
      if (!parts.empty() && parts.back() != any_directories) parts.pop_back();
      for (; !parts.empty(); parts.pop_back()) {
        if (parts_match(parts, 0, path, 0)) return true;
      }
    }
  }
  return false;
}

file_search search_files(env::filesystem& fs, const std::vector<file_rule>& rules,
                         const std::vector<std::string>& own, const own_process& process,
                         const file_scope& scope, const directory_watch& watch) {
  walk all(fs, own, process, scope, watch);
  for (std::size_t i = 0; i < rules.size(); ++i) all.search(rules[i], i);
  return all.take();
}

std::vector<std::string> patterns_without_files(env::filesystem& fs,
                                                const std::vector<file_rule>& rules) {
  const std::set<pattern_number> used = search_files(fs, rules, {}).used;
  std::vector<std::string> out;
  for (std::size_t r = 0; r < rules.size(); ++r) {
    for (std::size_t p = 0; p < rules[r].paths.size(); ++p) {
      if (!used.contains({r, p})) out.push_back(rules[r].paths[p]);
    }
  }
  return out;
}

}  // namespace oklog::input
