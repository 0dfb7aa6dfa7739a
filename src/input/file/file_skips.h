// Keeps the paths that an input matches but does not read, so that the agent can report them.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>

#include "input/file/file_scope.h"

namespace oklog::input {

struct skipped_path {
  std::size_t rule = 0;
  std::string why;
  bool is_error = false;  // If false, the skip may be intentional, as with a hidden file.
  // True for a file that matches no pattern, but probably holds lines of a followed log.
  bool is_copy = false;
  bool is_over_limit = false;
};

class skipped_paths {
 public:
  // At most this many errors are kept, plus the same number of other skipped paths.
  static constexpr std::size_t listed_max = 100;

  void add(const std::string& path, skipped_path skipped);
  void remove(const std::string& path);
  // Replaces everything in `scope` with the result of a new search there.
  void update(const file_scope& scope, const skipped_paths& found);

  const std::map<std::string, skipped_path>& all() const { return all_; }
  // Returns the rules that skip more paths than are listed.
  const std::set<std::size_t>& with_more() const { return with_more_; }

 private:
  std::map<std::string, skipped_path> all_;
  std::size_t errors_ = 0;
  std::set<std::size_t> with_more_;
};

}  // namespace oklog::input
