#include "oklog/input/journal.h"

#include <algorithm>
#include <array>

#include "input/file/file_records.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/input/agent_formats.h"
#include "oklog/input/journal_lookup.h"

namespace oklog::input {
namespace {

// journald's field names consist of capital letters, digits and "_".
bool is_field_name(std::string_view name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return (c >= 'A' && c <= 'Z') || is_digit(c) || c == '_';
  });
}

}  // namespace

result<std::string> parse_journal_place(std::string_view word) {
  if (word == "this") return std::string();
  if (word.starts_with('/')) return std::string(word);
  return fail(errc::invalid,
              "expected \"this\" (this machine's journal) or the absolute path of a journal "
              "directory or file");
}

result<unsigned> parse_journal_priority(std::string_view word) {
  static constexpr std::array<std::string_view, 8> names{"emerg",   "alert",  "crit", "err",
                                                         "warning", "notice", "info", "debug"};
  static constexpr std::array<std::pair<std::string_view, unsigned>, 4> others{
      {{"emergency", 0}, {"critical", 2}, {"error", 3}, {"warn", 4}}};
  if (word.size() == 1 && word[0] >= '0' && word[0] <= '7') {
    return static_cast<unsigned>(word[0] - '0');
  }
  const auto at = std::find(names.begin(), names.end(), word);
  if (at != names.end()) return static_cast<unsigned>(at - names.begin());
  for (const auto& [name, number] : others) {
    if (word == name) return number;
  }
  return fail(errc::invalid, "\"" + std::string(word) +
                                 "\" is not a valid priority. Use emerg, alert, crit, err, "
                                 "warning, notice, info, debug or a number from 0 to 7");
}

result<> check_rule(const journal_rule& rule) {
  const auto is_empty = [](const std::string& text) { return text.empty(); };
  if (std::any_of(rule.units.begin(), rule.units.end(), is_empty)) {
    return blame_key("unit", fail(errc::invalid, "a unit name is empty"));
  }
  for (const std::string& match : rule.matches) {
    const std::size_t equals = match.find('=');
    if (equals != match.npos && is_field_name(std::string_view(match).substr(0, equals))) continue;
    return blame_key("match", fail(errc::invalid, "\"" + match +
                                                      "\" must have the form FIELD=value, such as "
                                                      "_TRANSPORT=kernel"));
  }
  for (const std::string& field : rule.fields) {
    if (field == "*" || field == "none" || is_field_name(field)) continue;
    return blame_key("fields", fail(errc::invalid, "\"" + field +
                                                       "\" is not a valid journal field. Use a "
                                                       "name such as _UID, or * or none"));
  }
  if (!rule.multiline.empty() && rule.multiline != no_multiline) {
    const auto starts = record_starts::make(rule.multiline);
    if (!starts) return at_key("multiline", starts.error());
  }
  if (!rule.format.empty()) {
    const auto named = check_format_name(rule.format);
    if (!named) return at_key("format", named.error());
  }
  return {};
}

std::vector<std::vector<journal_rule>> by_place(std::vector<journal_rule> rules) {
  std::vector<std::vector<journal_rule>> out;
  for (journal_rule& rule : rules) {
    const auto same = std::find_if(out.begin(), out.end(), [&rule](const auto& some) {
      return some.front().place == rule.place;
    });
    if (same == out.end()) {
      out.emplace_back().push_back(std::move(rule));
    } else {
      same->push_back(std::move(rule));
    }
  }
  return out;
}

#ifdef OKLOG_WITHOUT_JOURNAL
result<std::unique_ptr<input>> make_journal_input(env::environment, std::vector<journal_rule>) {
  return fail(errc::unavailable,
              "this build of oklog does not support the systemd journal (OKLOG_JOURNAL=OFF)");
}

journal_lookup make_journal_lookup(env::filesystem& /*fs*/) {
  return {};
}
#endif

}  // namespace oklog::input
