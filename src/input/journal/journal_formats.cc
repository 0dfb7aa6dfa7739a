#include "input/journal/journal_formats.h"

#include <algorithm>
#include <array>
#include <utility>

#include "oklog/input/agent_formats.h"

namespace oklog::input {
namespace {

constexpr std::size_t journal_programs_max = 1000;
constexpr auto login_programs =
    std::to_array<std::string_view>({"sshd", "sshd-auth", "sshd-session", "sudo"});

bool has_own_multiline(const journal_rule& rule) {
  return !rule.multiline.empty() && rule.multiline != "auto" && rule.multiline != no_multiline;
}

// Returns the format that the journal's own fields establish, or "".
std::string_view format_of_identifier(const journal_entry& entry) {
  const std::string_view program = entry.find("SYSLOG_IDENTIFIER");
  if (std::ranges::count(login_programs, program) > 0) return "sshd";
  if (program != "systemd") return {};
  return entry.find("UNIT").empty() && entry.find("USER_UNIT").empty() ? "" : "systemd";
}

}  // namespace

journal_formats::journal_formats(const std::vector<journal_rule>& rules) {
  for (const journal_rule& rule : rules) {
    for (std::vector<record_starts>* all : {&starts_, &earlier_starts_}) {
      auto made = record_starts::make(has_own_multiline(rule) ? rule.multiline : "auto");
      all->push_back(made ? std::move(*made) : record_starts());
    }
    earlier_starts_.back().use_earlier_rules();
  }
}

void journal_formats::configure(journal_settings settings) {
  settings_ = std::move(settings);
  programs_.clear();
}

std::string_view journal_formats::given_format(const journal_rule& rule) const {
  const auto own = std::ranges::find(rule.labels, format_label, &label::name);
  if (own != rule.labels.end()) return own->value;
  const std::string* const shared =
      settings_.labels ? settings_.labels->find(format_label) : nullptr;
  return shared != nullptr ? *shared : rule.format;
}

journal_formats::known_program& journal_formats::program_of(const journal_entry& entry,
                                                            std::string_view source) {
  std::string names(source);
  names.append(1, ' ').append(entry.find("SYSLOG_IDENTIFIER"));
  names.append(1, ' ').append(entry.find("CONTAINER_NAME"));
  // A restarted service or container may write another format.
  std::string key = names;
  key.append(entry.find("_STREAM_ID")).append(entry.find("CONTAINER_ID"));
  if (const auto known = programs_.find(key); known != programs_.end()) return known->second;
  if (programs_.size() >= journal_programs_max) programs_.clear();
  known_program program{format_recognizer(settings_.formats, names), names};
  for (const format_ptr& format : settings_.formats.all()) {
    if (format->is_hinted_by(names)) program.likely_formats.push_back(format);
  }
  return programs_.emplace(std::move(key), std::move(program)).first->second;
}

// Comparing every line with every format would add about a quarter to the agent's CPU time.
format_ptr journal_formats::recognize(known_program& program, std::string_view line) {
  std::size_t fitting = 0;
  format_ptr found;
  for (const format_ptr& format : program.likely_formats) {
    const line_fit fit = format->fit(line);
    if (fit.fits != line_fit::role::begins_entry) continue;
    if (fit.common && !format->is_hinted_by(program.names)) continue;
    ++fitting;
    found = format;
  }
  if (fitting == 1 || (fitting == 0 && program.searches >= recognition_lines_max)) return found;
  ++program.searches;
  format_recognizer recognizer = program.unused_recognizer;
  found = recognizer.add(line);
  if (found && fitting == 0) program.likely_formats.push_back(found);
  return found;
}

journal_format journal_formats::choose(const journal_rule& rule, std::size_t number,
                                       const journal_entry& entry, std::string_view source,
                                       std::string_view message) {
  journal_format chosen;
  const std::string_view given = given_format(rule);
  chosen.label = given.empty() ? format_of_identifier(entry) : given;
  bool has_format = false;
  if (chosen.label.empty()) {
    known_program& program = program_of(entry, source);
    chosen.splitting = recognize(program, message.substr(0, message.find('\n')));
    if (chosen.splitting) chosen.label = chosen.splitting->name();
    program.has_format = program.has_format || chosen.splitting != nullptr;
    has_format = program.has_format;
  } else if (chosen.label == no_format) {
    chosen.label = {};
  } else {
    chosen.splitting = settings_.formats.find(chosen.label);
    has_format = chosen.splitting != nullptr;
  }
  // Earlier versions had neither `format` nor a `multiline` key for the journal.
  const bool is_new_setting =
      (has_format && !rule.format.empty()) || (!rule.multiline.empty() && !rule.multiline_is_flag);
  const bool joins = rule.multiline.empty() ? has_format : rule.multiline != no_multiline;
  if (joins && (is_new_setting || !settings_.keeps_old_defaults)) {
    const bool is_earlier =
        settings_.earlier_rule_until != 0 && entry.usec <= settings_.earlier_rule_until;
    chosen.starts = &(is_earlier ? earlier_starts_ : starts_)[number];
  }
  if (has_own_multiline(rule)) chosen.splitting = nullptr;
  return chosen;
}

}  // namespace oklog::input
