#include "input/file/file_rules.h"

#include <algorithm>

#include "input/file/file_records.h"
#include "oklog/base/error_cause.h"
#include "oklog/input/agent_formats.h"
#include "oklog/input/file_pattern.h"
#include "oklog/input/files.h"
#include "oklog/input/kubernetes.h"

namespace oklog::input {

std::string_view mistake_in_exclusion(const std::string& pattern) {
  if (pattern.starts_with('^') || pattern.ends_with('$')) {
    return "it looks like a regular expression. Use shell wildcards, such as *.txt";
  }
  // A pattern such as "*,v" is not a list.
  const std::vector<std::string> list = patterns_in_list(pattern);
  const auto names_files = [](const std::string& p) { return p.find_first_of("*./") != p.npos; };
  if (!list.empty() && std::ranges::all_of(list, names_files)) {
    return "commas do not separate exclude patterns. Give each one separately, or write {a,b}";
  }
  const auto is_relative = [](const std::string& p) {
    return p.find('/') != p.npos && !p.starts_with('/') && !p.starts_with("**");
  };
  if (std::ranges::any_of(alternatives_of(pattern), is_relative)) {
    return "a pattern that contains a slash must match the full path. Begin it with / or **/";
  }
  return "";
}

result<> check_rule(const file_rule& rule) {
  if (rule.paths.empty()) return fail(errc::invalid, "no path was specified");
  for (const std::string& path : rule.paths) {
    if (path.empty()) return fail(errc::invalid, "a path is empty");
  }
  if (!rule.zone.empty()) {
    if (auto named = env::check_zone_name(rule.zone); !named)
      return at_key("zone", named.error());
    if (rule.time == line_time::now) {
      return blame_key("zone", fail(errc::invalid,
                                    "zone has no effect because lines are timestamped when they "
                                    "are read (time: now)"));
    }
  }
  if (!rule.multiline.empty()) {
    auto starts = record_starts::make(rule.multiline);
    if (!starts) return at_key("multiline", starts.error());
  }
  if (!rule.format.empty()) {
    if (auto named = check_format_name(rule.format); !named) {
      return at_key("format", named.error());
    }
  }
  if (auto names = check_pod_labels(rule.pod_labels); !names) {
    return at_key("pod_labels", names.error());
  }
  return {};
}

}  // namespace oklog::input
