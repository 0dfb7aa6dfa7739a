#include "cmd/oklog/agents/diff.h"

#include <algorithm>

#include "oklog/base/json.h"
#include "oklog/base/time.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

void add_setting(setting_lines& to, const std::string& name, const ordered_json& value) {
  if (value.is_object()) {
    const std::string within = name.empty() ? "" : name + ".";
    for (const auto& [key, one] : value.items()) {
      std::string full = within;
      full += key;
      add_setting(to, full, one);
    }
  } else if (value.is_array()) {
    for (const auto& one : value) add_setting(to, name, one);
  } else {
    to.emplace_back(printable(name), value.is_string()
                                         ? printable(value.get_ref<const std::string&>())
                                         : json_text(value));
  }
}

bool has_setting(const setting_lines& all, const setting_lines::value_type& one) {
  return std::find(all.begin(), all.end(), one) != all.end();
}

}  // namespace

setting_lines settings_lines(const fleet::input_document& d) {
  fleet::input_document plain = d;
  plain.switched.clear();  // The entries of `switched` are described in words below.
  plain.resets.clear();
  setting_lines all;
  add_setting(all, "", parse_ordered_json(fleet::to_json(plain)));
  for (const fleet::pause_switch& s : d.switched) {
    all.emplace_back(s.paused ? "stopped on" : "started on", selection_text(s.on));
  }
  for (const fleet::reset_command& r : d.resets) {
    all.emplace_back("reset",
                     (r.on.empty() ? "all" : selection_text(r.on)) + ", " +
                         format_whole_seconds(from_unix_ms(static_cast<std::int64_t>(r.id.ms()))));
  }
  return all;
}

std::vector<setting_change> difference(const fleet::input_document& from,
                                       const fleet::input_document& to) {
  const setting_lines old = settings_lines(from);
  const setting_lines fresh = settings_lines(to);
  std::vector<std::string> names;
  for (const setting_lines* side : {&old, &fresh}) {
    for (const auto& [name, value] : *side) {
      if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
    }
  }
  std::vector<setting_change> all;
  for (const std::string& name : names) {
    for (const auto& one : old) {
      if (one.first == name && !has_setting(fresh, one)) all.push_back({'-', name, one.second});
    }
    for (const auto& one : fresh) {
      if (one.first == name && !has_setting(old, one)) all.push_back({'+', name, one.second});
    }
  }
  return all;
}

std::string selection_text(const fleet::selection& on) {
  std::string out;
  for (const std::vector<std::string>* names : {&on.tags, &on.hosts}) {
    for (const std::string& one : *names) out += (out.empty() ? "" : ", ") + printable(one);
  }
  return out;
}

std::string for_whom(const fleet::input_document& d) {
  std::string out = d.on.empty() ? "all agents" : selection_text(d.on);
  if (!d.except.empty()) out += " except " + selection_text(d.except);
  if (d.percent < 100) out += ", rolled out to " + std::to_string(d.percent) + "%";
  return out;
}

}  // namespace oklog::cmd
