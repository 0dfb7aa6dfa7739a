#include "oklog/query/formats/log_format.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/field_heads.h"
#include "oklog/query/formats/format_set.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/formats/format_rules.h"

namespace oklog {
namespace {

constexpr std::string_view postgresql_format = "postgresql";

// Accepts "10.0.0.1:443", "[::1]:443" and PostgreSQL's "10.0.0.1(443)".
std::string_view client_without_port(std::string_view client) {
  if (client.starts_with('[')) return client.substr(1, client.find(']') - 1);
  if (client.ends_with(')')) return client.substr(0, client.find('('));
  const std::size_t colon = client.find(':');
  const bool has_port = colon != client.npos && all_digits(client.substr(colon + 1));
  return has_port ? client.substr(0, colon) : client;
}

// Reduces a URL such as "http://10.0.0.7:9200/search" or "fastcgi://unix:/run/php.sock:/a".
std::string_view upstream_without_path(std::string_view upstream) {
  constexpr std::string_view socket = "unix:";
  const std::size_t scheme = upstream.find("://");
  if (scheme != upstream.npos && scheme < upstream.find('/')) upstream.remove_prefix(scheme + 3);
  if (upstream.starts_with('/')) return upstream;
  if (upstream.starts_with(socket)) return upstream.substr(0, upstream.find(':', socket.size()));
  upstream = upstream.substr(0, upstream.find_first_of("/?"));
  return upstream.substr(upstream.rfind('@') + 1);
}

// Removes the " pid=12" that the journal input appends, with any pairs that follow it.
std::string_view without_journal_fields(std::string_view text) {
  constexpr std::string_view pid_key = " pid=";
  static const byte_finder key{std::string(pid_key)};
  std::size_t at = text.npos;
  for (std::size_t next = key.find(text); next != text.npos; next = key.find(text, at + 1))
    at = next;
  if (at == text.npos || text.find('\n', at) != text.npos) return text;
  std::string_view rest = text.substr(at + pid_key.size());
  if (!all_digits(take_until(rest, ' '))) return text;
  while (!rest.empty()) {
    const std::size_t equals = rest.find_first_of("= ");
    if (equals == 0 || equals == rest.npos || rest[equals] != '=') return text;
    const bool is_quoted = rest.substr(equals + 1).starts_with('"');
    const std::size_t value_end = is_quoted ? find_closing_quote(rest, equals + 2) : equals;
    if (value_end == rest.npos) return text;
    rest.remove_prefix(value_end);
    take_until(rest, ' ');
  }
  return text.substr(0, at);
}

// Returns the part of the text that the patterns see, or nullopt if another program wrote it.
std::optional<std::string_view> format_subject(const format_rules& rules, std::string_view text) {
  if (rules.programs.empty()) return text;
  const std::optional<syslog_head> head = syslog_head_of(text);
  if (head && !rules.has_program(head->app)) return std::nullopt;
  return trim_left(head ? head->rest : text, " ");
}

// While an entry is being read, an empty value marks a field that must stay absent.
bool is_settled(const format_entry& entry, std::string_view name) {
  return std::ranges::find(entry.fields, name, &format_field::name) != entry.fields.end();
}

void add_format_field(format_entry& entry, std::string_view name, std::string_view value) {
  if (!value.empty() && value != "-" && !is_settled(entry, name)) {
    entry.fields.push_back({name, value});
  }
}

void set_format_level(format_entry& entry, line_level level) {
  if (entry.level != line_level::none) return;
  entry.level = level;
  add_format_field(entry, "level", name(level));
}

void add_captures(const format_rule& rule, const format_pattern& pattern,
                  const pattern_match& state, std::string_view wanted, format_entry& entry) {
  set_format_level(entry, rule.level);
  for (std::size_t i = 0; i < pattern.captures().size(); ++i) {
    const pattern_capture& capture = pattern.captures()[i];
    const std::string_view name = capture.name;
    if (!wanted.empty() && name != wanted) continue;
    if (capture.is_veto && !is_settled(entry, name)) entry.fields.push_back({name, {}});
    const std::string_view value = trim(state.value(i));
    if (value.empty()) continue;
    if (name == "time") {
      entry.time = value;
    } else if (name == "level") {
      set_format_level(entry, level_in_format(state.levels, value));
    } else if (name == "client") {
      add_format_field(entry, name, client_without_port(value));
    } else if (name == "upstream") {
      add_format_field(entry, name, upstream_without_path(value));
    } else {
      add_format_field(entry, name,
                       capture.unit.empty() ? value : entry.texts.joined(value, capture.unit));
    }
  }
}

// Returns the offset of the message in the text that the pattern has just matched, or npos.
std::size_t message_offset(const format_pattern& pattern, const pattern_match& state) {
  const auto& captures = pattern.captures();
  const auto message = std::ranges::find(captures, "message", &pattern_capture::name);
  if (message == captures.end()) return std::string_view::npos;
  const char* const begin = state.spans[static_cast<std::size_t>(message - captures.begin())].begin;
  return begin == nullptr ? std::string_view::npos
                          : static_cast<std::size_t>(begin - state.text.data());
}

bool is_continuation(const format_rules& rules, pattern_match& state) {
  return std::ranges::any_of(rules.continuations,
                             [&](const format_rule& rule) { return rule.pattern.match(state); });
}

// Matches the start of an entry, or else a line that was stored apart from the rest of its entry.
bool read_entry_start(const format_rules& rules, pattern_match& state, std::string_view wanted,
                      format_entry& entry) {
  const auto reads = [&](const format_rule& rule, const format_pattern& pattern) {
    if (!pattern.match(state)) return false;
    add_captures(rule, pattern, state, wanted, entry);
    return true;
  };
  const auto whole = [&](const format_rule& rule) { return reads(rule, rule.pattern); };
  const auto first_line = [&](const format_rule& rule) {
    return rule.first_line && reads(rule, *rule.first_line);
  };
  return std::ranges::any_of(rules.entries, whole) ||
         std::ranges::any_of(rules.continuations, whole) ||
         std::ranges::any_of(rules.entries, first_line);
}

// Only checks that the text fits. Any pattern proves that, so this begins with the one that matched
// last time, or else with the last one, which is usually the most general.
bool fits_any_entry(const format_rules& rules, pattern_match& state, format_entry& entry) {
  const std::size_t count = rules.entries.size();
  std::size_t next = std::min(entry.recent_rule, count - 1);
  for (std::size_t tried = 0; tried < count; ++tried, next = (next + count - 1) % count) {
    const format_rule& rule = rules.entries[next];
    if (rule.pattern.match(state) || (rule.first_line && rule.first_line->match(state))) {
      entry.recent_rule = next;
      return true;
    }
  }
  return is_continuation(rules, state);
}

bool can_add_field(const format_rule& rule, const format_entry& entry) {
  const auto is_missing = [&](std::string_view name) { return !is_settled(entry, name); };
  return (rule.level != line_level::none && is_missing("level")) ||
         std::ranges::any_of(rule.pattern.captures(), is_missing, &pattern_capture::name);
}

// Returns false if the text does not fit. Fields that the entry already has keep their values.
bool add_entry_fields(const format_rules& rules, std::string_view text, std::string_view wanted,
                      format_entry& entry) {
  const std::optional<std::string_view> subject = format_subject(rules, text);
  if (!subject) return false;
  pattern_match state(*subject, rules.levels);
  const field_sources* const sources = rules.sources_of(wanted);
  const bool fits = sources != nullptr && !sources->is_in_entries
                        ? fits_any_entry(rules, state, entry)
                        : read_entry_start(rules, state, wanted, entry);
  if (!fits) return false;
  if (!rules.programs.empty() && (wanted.empty() || wanted == "message")) {
    add_format_field(entry, "message", trim(subject->substr(0, state.first_line_end)));
  }
  const auto apply = [&](const format_rule& rule) {
    const bool has_labels = rules.name == postgresql_format;
    if (has_labels ? rule.pattern.match_at_label(state) : rule.pattern.match(state))
      add_captures(rule, rule.pattern, state, wanted, entry);
  };
  if (wanted.empty()) {
    for (const format_rule& rule : rules.fields) {
      if (can_add_field(rule, entry)) apply(rule);
    }
  } else if (sources != nullptr) {
    for (const format_rule* const rule : sources->rules) {
      if (is_settled(entry, wanted)) break;
      apply(*rule);
    }
  }
  return true;
}

}  // namespace

std::string_view format_entry::find(std::string_view name) const {
  const auto found = std::ranges::find(fields, name, &format_field::name);
  return found != fields.end() ? found->value : std::string_view();
}

log_format::log_format(std::unique_ptr<const format_rules> rules) : rules_(std::move(rules)) {}
log_format::~log_format() = default;

const std::string& log_format::name() const {
  return rules_->name;
}
const std::string& log_format::description() const {
  return rules_->description;
}
const std::string& log_format::service() const {
  return rules_->service;
}
const std::string& log_format::text() const {
  return rules_->text;
}
const std::string& log_format::definition() const {
  return rules_->definition;
}
bool log_format::is_syslog() const {
  return !rules_->programs.empty();
}
bool log_format::is_multiline() const {
  return rules_->multiline;
}
std::span<const std::string> log_format::field_names() const {
  return rules_->field_names;
}

bool log_format::has_field(std::string_view name) const {
  return rules_->sources_of(name) != nullptr;
}

bool log_format::quotes_field(std::string_view name) const {
  const field_sources* const sources = rules_->sources_of(name);
  return sources != nullptr && sources->is_quoted;
}

bool log_format::reserves_field(std::string_view name) const {
  constexpr auto names = std::to_array<std::string_view>(
      {"client", "user", "result", "upstream", "reason", "command", "target_user", "statement"});
  const bool is_duration = name == "duration" && rules_->name == postgresql_format;
  return (is_duration || std::ranges::count(names, name) > 0) && has_field(name) &&
         is_builtin_format(rules_->name) && added_formats::uses_version_7();
}

bool log_format::is_hinted_by(std::string_view source) const {
  const std::string folded = fold_ascii(source);
  return std::ranges::any_of(
      rules_->hints, [&](const std::string& hint) { return folded.find(hint) != folded.npos; });
}

bool log_format::read(std::string_view text, format_entry& entry, std::string_view wanted) const {
  entry.time = {};
  entry.level = line_level::none;
  entry.fields.clear();
  entry.texts.clear();
  text = entry.texts.uncoloured(text);
  const std::string_view message = without_journal_fields(text);
  bool fits = add_entry_fields(*rules_, message, wanted, entry);
  if (message.size() < text.size() && !is_settled(entry, wanted)) {
    // The program may have written those pairs itself.
    fits = add_entry_fields(*rules_, text, wanted, entry) || fits;
  }
  std::erase_if(entry.fields, [](const format_field& field) { return field.value.empty(); });
  return fits;
}

line_fit log_format::fit(std::string_view line) const {
  if (line.find('\x1b') != line.npos) {
    thread_local field_texts uncoloured_lines;
    uncoloured_lines.clear();
    line = uncoloured_lines.uncoloured(line);
  }
  const std::optional<std::string_view> subject = format_subject(*rules_, line);
  if (!subject) return {};
  pattern_match state(*subject, rules_->levels);
  line_fit found;
  for (const format_rule& rule : rules_->entries) {
    const format_pattern& pattern = rule.first_line ? *rule.first_line : rule.pattern;
    if (!pattern.match(state)) continue;
    found = {line_fit::role::begins_entry, rule.common, rule.following, pattern.strength()};
    for (std::size_t i = 0; i < pattern.captures().size(); ++i) {
      if (pattern.captures()[i].name == "time") found.time = state.value(i);
    }
    if (rules_->continuations.empty() || !is_builtin_format(rules_->name)) break;
    // A built-in format's continuation differs from an entry before the message, which may quote
    // text such as PostgreSQL's "DETAIL:  ".
    if (!pattern.has_inner_text()) return found;
    state.text = subject->substr(0, message_offset(pattern, state));
    state.first_line_end = std::min(state.first_line_end, state.text.size());
    break;
  }
  if (is_continuation(*rules_, state)) return {.fits = line_fit::role::continues_entry};
  return found;
}

}  // namespace oklog
