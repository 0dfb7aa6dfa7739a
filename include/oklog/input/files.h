// Finds log files by pattern, follows them across rotation, and resumes them after a restart. One
// object handles all of an agent's rules, so if several rules match a file, only the first rule
// reads it (see docs/agent.md).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/env/env.h"
#include "oklog/env/time_zones.h"
#include "oklog/input/allowance.h"
#include "oklog/input/input.h"
#include "oklog/record/labels.h"

namespace oklog::input {

class pod_table;
struct system_journal;

enum class file_start {
  automatic,  // Starts at the beginning, or at the end if the file is more than a day old.
  beginning,
  end,
};

enum class line_time {
  // Uses the current time for newly written lines, and the timestamp in the text for older lines.
  automatic,
  line,
  now,
};

struct file_rule {
  // Patterns such as "/var/log/**/*.log". A directory matches all files below it, recursively.
  std::vector<std::string> paths;
  // A pattern without "/" is matched against the names of files and directories.
  std::vector<std::string> exclude = {};
  std::string topic = {};  // May be a template.
  std::vector<label> labels = {};
  // Applies to files that already exist when the pattern is first used.
  file_start start = file_start::automatic;
  line_time time = line_time::automatic;
  std::string zone = {};             // For timestamps without a zone. Detected if empty.
  std::string multiline = {};        // See parse_multiline().
  std::uint64_t bytes_a_second = 0;  // The rate limit, or 0 for no limit.
  std::string name = {};             // The name of the rule's input. May be empty.
  std::optional<allowed_paths> within = {};   // Links that lead outside these paths are ignored.
  std::vector<std::string> pod_labels = {};   // Pod labels to add, together with `workload`.
  std::string format = {};  // A log format's name, "none", or empty to recognize the format.
  bool is_system = false;   // If true, `multiline` defaults to "auto", as it does for -system.
  // Set if -system also reads the journal. Logs that only repeat the journal are then skipped.
  std::shared_ptr<system_journal> journal = {};
  friend bool operator==(const file_rule&, const file_rule&) = default;
};

// Fails with `invalid` if the rule has a mistake, such as a missing path or a malformed regex.
result<> check_rule(const file_rule& rule);
// Returns true if a file that the rule matches could get this label.
bool may_have_label(const file_rule& rule, std::string_view name);

// Returns the patterns in `rules` that currently match no file. May block.
std::vector<std::string> patterns_without_files(env::filesystem& fs,
                                                const std::vector<file_rule>& rules);

class file_input final : public input {
 public:
  // `own` lists the agent's own files and directories, which are never read. If `zones` is null,
  // time zones are loaded from env.fs, with /etc/localtime as the local zone. `pods` is null
  // outside Kubernetes. Every rule must pass check_rule().
  file_input(env::environment env, std::vector<file_rule> rules, std::vector<std::string> own = {},
             std::shared_ptr<env::time_zones> zones = nullptr,
             std::shared_ptr<pod_table> pods = nullptr);
  ~file_input() override;

  env::awaitable<result<>> run(sink& to) override;
  std::vector<source_status> status() const override;
  std::vector<source_status> busy_status() const override;
  bool has_found_sources() const override;
  std::uint64_t read_until_ms() const override;

  // Replaces the rules. The read positions of files that no longer match are kept, in case a later
  // rule matches them again.
  void configure(std::vector<file_rule> rules);

  // Rewinds all files of the rules with this name, and returns once the new positions are saved.
  // Fails with `busy` if run() has not been called, or with `cancelled`.
  env::awaitable<result<>> reset(std::string name);

 private:
  class impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace oklog::input
