// Holds what all inputs of an agent need to know about log formats: the custom formats, and whether
// the agent keeps the defaults of an earlier version. Inputs get it from sink::formats(). Use it
// only on the event loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/input/input.h"
#include "oklog/query/formats/format_set.h"

namespace oklog::input {

// The value of `multiline` that turns joining off. An empty value selects the default.
inline constexpr std::string_view no_multiline = "none";

// Fails with `invalid` unless the value of an input's `format` could name a format, or is "none".
result<> check_format_name(std::string_view name);

class agent_formats {
 public:
  // Returns the built-in formats, those of the cluster and those of the local file.
  const format_set& known() const { return known_; }
  // Returns a hash of the custom formats, which is never 0 and is the same after a restart.
  std::uint64_t fingerprint() const { return fingerprint_; }

  // Replaces the cluster's formats, which hide local formats with the same names. Fails with
  // `invalid`, and changes nothing, if there would be too many formats.
  result<> set_cluster_formats(std::vector<format_ptr> formats);
  // Reads the local formats from a file, which may block. Errors name the file and the line.
  result<> load_file(env::filesystem& fs, std::string path);
  // Reads that file again. If it has become invalid, the previous formats stay in effect.
  env::awaitable<void> reload_file(env::environment env);
  bool has_file() const { return !path_.empty(); }
  // Explains why the file's current contents are not in effect, or is empty.
  const std::string& file_error() const { return file_error_; }

  // Returns true if the agent's state comes from version 0.6.0 or earlier, and the user has not
  // passed -new-defaults. Inputs may then add the format's label, but must split lines and name
  // services as that version did.
  bool keeps_old_defaults() const { return keeps_old_defaults_; }
  void request_new_defaults() { wants_new_defaults_ = true; }
  // Examines the saved states before any input runs. Returns the position that records the use of
  // the new defaults, if it still has to be saved.
  std::optional<position> restore(const std::map<std::string, std::string, std::less<>>& states);
  // Returns a sentence that explains how to switch to the new defaults, or "" if they are in use.
  std::string defaults_note() const;

 private:
  result<> use(std::vector<format_ptr> local, std::vector<format_ptr> cluster);
  result<> use_text(const result<std::string>& text);

  format_set known_;
  std::uint64_t fingerprint_ = 1;
  std::vector<format_ptr> local_;
  std::vector<format_ptr> cluster_;
  std::string path_;
  std::string text_;  // The contents of the file that are in effect.
  std::string file_error_;
  bool keeps_old_defaults_ = false;
  bool wants_new_defaults_ = false;
};

}  // namespace oklog::input
