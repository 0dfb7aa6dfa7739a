// The paths that a scan covers: all, or only those that may have changed, so that the others cost
// nothing.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/env/fs.h"

namespace oklog::input {

class file_scope {
 public:
  static file_scope everything();

  // That name; if it is a directory, with all that is below it.
  void add(std::string path);
  void add(const file_scope& other);
  void add_everything() { all_ = true; }
  void clear() { *this = {}; }
  void clear_paths() { paths_.clear(); }

  bool empty() const { return !all_ && paths_.empty(); }
  bool is_everything() const { return all_; }
  const std::set<std::string>& paths() const { return paths_; }

  bool holds(std::string_view path) const;
  // Whether it holds the path, or something below it.
  bool touches(const std::string& path) const;
  // The names in that directory that it touches.
  std::set<std::string> names_in(const std::string& directory) const;

 private:
  bool all_ = false;
  std::set<std::string> paths_;
};

// "/var/log" and "a.log"; "" and "a.log".
std::string path_in(const std::string& directory, const std::string& name);
std::string directory_of(const std::string& path);

// Lists directories as if they held only what a scope touches.
class scoped_listing {
 public:
  // Both outlive it.
  scoped_listing(env::filesystem& fs, const file_scope& scope) : fs_(fs), scope_(scope) {}

  // Blocks. `directory`: "" is the working directory.
  result<std::vector<env::dir_entry>> list(const std::string& directory);

 private:
  bool is_link(const std::string& directory, const std::string& name);

  env::filesystem& fs_;
  const file_scope& scope_;
  std::map<std::string, std::string> real_;  // of directories
};

}  // namespace oklog::input
