// Parses the YAML of log formats.
#include <algorithm>
#include <initializer_list>
#include <set>
#include <utility>

#include "oklog/base/ascii.h"
#include "oklog/base/edit_distance.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/json.h"
#include "oklog/base/text.h"
#include "oklog/query/formats/log_format.h"
#include "oklog/query/terminal.h"
#include "oklog/query/yaml/yaml.h"
#include "query/formats/format_rules.h"
#include "query/formats/format_samples.h"

namespace oklog {
namespace {

using pattern_use = format_pattern::use;
using key_list = std::initializer_list<std::string_view>;

constexpr std::size_t format_patterns_max = 64;
constexpr std::size_t format_regexes_max = 8;
constexpr std::size_t format_name_bytes_max = 64;
// A weaker pattern would match the lines of almost any program.
constexpr std::size_t identifying_strength_min = 8;

result<> check_format_keys(const yaml_node& map, key_list known) {
  for (const yaml_entry& entry : map.entries) {
    const std::string& key = entry.key.text;
    if (std::ranges::count(known, key) > 0) continue;
    const auto distance = [&](std::string_view name) {
      return edit_distance(name, fold_ascii(key.substr(0, format_name_bytes_max)));
    };
    const std::string_view nearest = *std::ranges::min_element(known, {}, distance);
    return format_mistake(
        entry.key, "unknown key \"" + excerpt(key, 40) + "\". " +
                       (distance(nearest) <= 3 ? "Did you mean `" + std::string(nearest) + "`?"
                                               : "The keys are " + join_with(known, ", ")));
  }
  return {};
}

// Returns "" if the key is absent.
result<std::string> format_text_at(const yaml_node& map, const std::string& key) {
  const yaml_node& value = map[key];
  if (value.is_null()) return format_mistake(value, key + ": " + yaml_value_missing);
  if (value && !value.is_scalar()) {
    return format_mistake(value,
                          key + ": expected text. If it begins with { or [, put it in quotes");
  }
  return value.text;
}

result<bool> format_flag_at(const yaml_node& map, const std::string& key, bool fallback) {
  TRY_LET(const std::string text, format_text_at(map, key));
  if (text.empty()) return fallback;
  const std::string word = fold_ascii(text);
  if (word != "true" && word != "false") {
    return format_mistake(map[key], key + ": expected true or false");
  }
  return word == "true";
}

result<std::vector<std::string>> format_words_at(const yaml_node& map, const std::string& key) {
  std::vector<std::string> words;
  for (const yaml_node& item : format_items(map[key])) {
    if (!item.is_scalar() || item.text.empty()) {
      return format_mistake(item, key + ": expected a list of words");
    }
    words.push_back(item.text);
  }
  return words;
}

result<line_level> format_level_in(const yaml_node& value) {
  const line_level level = level_of_word(value.text);
  if (level != line_level::none) return level;
  return format_mistake(value, "\"" + excerpt(value.text, 40) +
                                   "\" is not a level. The levels are trace, debug, info, warn, "
                                   "error and fatal");
}

result<std::string> format_name_at(const yaml_node& map, const std::string& key) {
  TRY_LET(std::string name, format_text_at(map, key));
  const auto is_allowed = [](char c) {
    return (is_alphanumeric(c) && c == fold_ascii(c)) || c == '-' || c == '_' || c == '.';
  };
  if (name.size() > format_name_bytes_max || !std::ranges::all_of(name, is_allowed) ||
      (!name.empty() && !is_alphanumeric(name.front()))) {
    return format_mistake(map[key], key + ": use at most " + std::to_string(format_name_bytes_max) +
                                        " lowercase letters, digits, dots, dashes and underscores");
  }
  return name;
}

result<format_rule> compile_format_rule(const std::string& layout, const std::string& regex,
                                        const std::string& unit, pattern_use purpose) {
  if (layout.size() + regex.size() > format_pattern_bytes_max) {
    return fail(errc::invalid, "a pattern can have at most " +
                                   std::to_string(format_pattern_bytes_max) + " bytes");
  }
  if (!regex.empty()) {
    TRY_LET(format_pattern pattern, format_pattern::from_regex(regex, unit, purpose));
    return format_rule{std::move(pattern)};
  }
  if (layout.find("(?P<") != layout.npos || layout.find("(?<") != layout.npos) {
    return fail(errc::invalid,
                "this looks like a regular expression. Write it as `- regex: '...'`");
  }
  if (!unit.empty()) return fail(errc::invalid, "in a layout, write the unit as in {duration:ms}");
  // A YAML block ends with a line feed that its author does not mean.
  const std::string_view lines = purpose == pattern_use::entry ? trim_right(layout, "\n") : layout;
  TRY_LET(format_pattern pattern, format_pattern::from_layout(lines, purpose));
  format_rule rule{std::move(pattern)};
  rule.following = static_cast<std::size_t>(std::ranges::count(lines, '\n'));
  if (purpose == pattern_use::entry && rule.following > 0) {
    TRY_LET(rule.first_line,
            format_pattern::from_layout(lines.substr(0, lines.find('\n')), purpose));
  }
  return rule;
}

result<format_rule> parse_format_rule(const yaml_node& item, const std::string& section,
                                      bool has_hints) {
  const pattern_use purpose = section == "fields" ? pattern_use::field : pattern_use::entry;
  const bool is_explicit = item["layout"] || item["regex"];
  if (!item.is_scalar() && (!is_explicit || (item["layout"] && item["regex"]))) {
    return format_mistake(item, section +
                                    ": expected a layout in single quotes, or a map with "
                                    "either `layout` or `regex`");
  }
  TRY(section == "entries" ? check_format_keys(item, {"layout", "regex", "unit", "level", "common"})
                           : check_format_keys(item, {"layout", "regex", "unit", "level"}));
  TRY_LET(const std::string layout, format_text_at(item, "layout"));
  TRY_LET(const std::string regex, format_text_at(item, "regex"));
  TRY_LET(const std::string unit, format_text_at(item, "unit"));
  result<format_rule> rule =
      compile_format_rule(is_explicit ? layout : item.text, regex, unit, purpose);
  if (!rule) return format_mistake(item, rule.error().what);
  rule->line = item.line;
  if (item["level"]) {
    TRY_LET(rule->level, format_level_in(item["level"]));
  }
  if (section == "continuations" && rule->first_line) {
    return format_mistake(item, "a continuation's pattern must describe a single line");
  }
  if (section == "fields" && rule->pattern.captures().empty() && !item["level"]) {
    return format_mistake(item, "this pattern has no effect, because it names no field");
  }
  const format_pattern& start = rule->first_line ? *rule->first_line : rule->pattern;
  // A format without hints must be recognized by its lines, so a timestamp is enough for it.
  const bool identifies =
      start.strength() >= identifying_strength_min || (!has_hints && start.has_capture("time"));
  TRY_LET(rule->common, format_flag_at(item, "common", !identifies));
  return rule;
}

field_sources find_field_sources(const format_rules& rules, std::string_view name) {
  field_sources found{.is_quoted = name != "level"};
  for (const auto* const list : {&rules.entries, &rules.continuations, &rules.fields}) {
    for (const format_rule& rule : *list) {
      const auto& captures = rule.pattern.captures();
      const auto capture = std::ranges::find(captures, name, &pattern_capture::name);
      const bool has_capture = capture != captures.end();
      if (!has_capture && (name != "level" || rule.level == line_level::none)) continue;
      if (has_capture && !capture->unit.empty()) found.is_quoted = false;
      if (list == &rules.fields) found.rules.push_back(&rule);
      found.is_in_entries = found.is_in_entries || list != &rules.fields;
    }
  }
  return found;
}

result<> parse_format_patterns(const yaml_node& document, format_rules& rules) {
  std::set<std::string> names;
  std::size_t patterns = 0;
  std::size_t regexes = 0;
  for (const auto& [section, list] :
       {std::pair("entries", &rules.entries), std::pair("continuations", &rules.continuations),
        std::pair("fields", &rules.fields)}) {
    for (const yaml_node& item : format_items(document[section])) {
      if (++patterns > format_patterns_max || (item["regex"] && ++regexes > format_regexes_max)) {
        return format_mistake(item,
                              "a format can have at most " + std::to_string(format_patterns_max) +
                                  " patterns, of which " + std::to_string(format_regexes_max) +
                                  " can be regular expressions");
      }
      TRY_LET(format_rule rule, parse_format_rule(item, section, !rules.hints.empty()));
      for (const pattern_capture& capture : rule.pattern.captures()) names.insert(capture.name);
      if (rule.level != line_level::none) names.insert("level");
      list->push_back(std::move(rule));
    }
  }
  if (rules.entries.empty()) {
    return format_mistake(document,
                          "`entries` is missing. It lists the patterns with which an "
                          "entry can begin, such as '{time} [{level}] {message}'");
  }
  names.erase("time");
  if (!rules.programs.empty()) names.insert("message");
  rules.field_names.assign(names.begin(), names.end());
  for (const std::string& name : names) rules.sources.push_back(find_field_sources(rules, name));
  return {};
}

json format_json(const yaml_node& node) {  // NOLINT(misc-no-recursion)
  if (node.is_scalar()) return node.text;
  json value = node.is_map() ? json::object() : json::array();
  for (const yaml_node& item : node.items) value.push_back(format_json(item));
  for (const yaml_entry& entry : node.entries) value[entry.key.text] = format_json(entry.value);
  return value;
}

result<> parse_format_settings(const yaml_node& document, format_rules& rules) {
  TRY_LET(rules.name, format_name_at(document, "name"));
  if (rules.name.empty()) return format_mistake(document, "the format has no `name`");
  // `-format json` and the like are guesses for `-o`.
  for (const std::string_view reserved :
       key_list{no_format, "auto", "json", "csv", "text", "raw", "logfmt"}) {
    if (rules.name == reserved) {
      return format_mistake(document["name"], "the name " + rules.name + " is reserved");
    }
  }
  TRY_LET(rules.description, format_text_at(document, "description"));
  TRY_LET(rules.service, format_name_at(document, "service"));
  TRY_LET(rules.hints, format_words_at(document, "hints"));
  for (std::string& hint : rules.hints) {
    if (hint.find_first_of("*?") != hint.npos) {
      return format_mistake(document["hints"], "a hint is a part of a name, without wildcards");
    }
    hint = fold_ascii(hint);
  }
  TRY_LET(rules.programs, format_words_at(document, "programs"));
  for (const std::string& program : rules.programs) {
    if (program.find('*') == program.npos) continue;
    return format_mistake(document["programs"],
                          "a program has no wildcards, but postfix also stands for postfix/smtpd");
  }
  TRY_LET(rules.multiline, format_flag_at(document, "multiline", true));
  const yaml_node& levels = document["levels"];
  if (levels && !levels.is_map()) {
    return format_mistake(levels, "levels: expected a map such as {E: error, W: warn}");
  }
  for (const yaml_entry& entry : levels.entries) {
    TRY_LET(rules.levels[entry.key.text], format_level_in(entry.value));
  }
  return {};
}

result<format_ptr> build_format(const yaml_node& document, std::string text, bool checks_samples) {
  if (!document.is_map())
    return format_mistake(document, "expected a map that begins with `name:`");
  TRY(check_format_keys(
      document, {"name", "description", "service", "hints", "programs", "multiline", "entries",
                 "continuations", "fields", "levels", "samples"}));
  auto rules = std::make_unique<format_rules>();
  TRY(parse_format_settings(document, *rules));
  TRY(parse_format_patterns(document, *rules));
  json definition = format_json(document);
  rules->text = text.empty() ? json_text(definition, 2) + "\n" : std::move(text);
  definition.erase("description");
  definition.erase("samples");
  rules->definition = json_text(definition);
  if (std::max(rules->text.size(), rules->definition.size()) > format_bytes_max) {
    return format_mistake(
        document, "a format can have at most " + std::to_string(format_bytes_max / 1024) + " KiB");
  }
  const format_rules& compiled = *rules;
  format_ptr format = std::make_shared<const log_format>(std::move(rules));
  if (checks_samples) {
    TRY(check_format_samples(*format, compiled, document));
  }
  return format;
}

// Returns the text of each document, or nothing if the text has some other number of documents.
std::vector<std::string> document_texts(std::string_view text, std::size_t count) {
  std::vector<std::string> texts(1);
  bool has_content = false;
  while (!text.empty()) {
    const std::string_view line = take_until(text, '\n');
    if (trim_right(line) == "---") {
      if (std::exchange(has_content, false)) texts.emplace_back();
      continue;
    }
    has_content = has_content || (!trim(line).empty() && !trim(line).starts_with('#'));
    texts.back().append(line).append("\n");
  }
  if (!has_content) texts.pop_back();
  return texts.size() == count ? texts : std::vector<std::string>();
}

}  // namespace

result<std::vector<format_ptr>> parse_formats(std::string text) {
  if (text.size() > custom_formats_max * format_bytes_max) {
    return invalid_line(1, "the file is too large to hold log formats");
  }
  // Text in another encoding is not kept, because formats are stored in JSON documents.
  const bool is_utf8 = text.find('\0') == text.npos && parse_json(json_text(json(text))) == text;
  const std::string kept_text = is_utf8 ? text : "";
  result<std::vector<yaml_node>> loaded = load_yaml_strictly(std::move(text));
  if (!loaded) {
    const char* const full_stop = loaded.error().what.ends_with('.') ? "" : ".";
    return with_hint(loaded.error(), std::string(full_stop) +
                                         " In a log format, put each pattern in single quotes, and "
                                         "separate several formats with ---");
  }
  std::vector<yaml_node>& documents = *loaded;
  std::erase_if(documents, [](const yaml_node& document) { return document.is_null(); });
  if (documents.empty()) return invalid_line(1, "the file has no format");
  std::vector<std::string> texts = document_texts(kept_text, documents.size());
  texts.resize(documents.size());
  std::vector<format_ptr> formats;
  for (const yaml_node& document : documents) {
    if (formats.size() == custom_formats_max) {
      return format_mistake(document, "there can be at most " + std::to_string(custom_formats_max) +
                                          " custom formats");
    }
    TRY_LET(format_ptr format, build_format(document, std::move(texts[formats.size()]), true));
    if (std::ranges::count(formats, format->name(), &log_format::name) > 0) {
      return format_mistake(document, "the format " + format->name() + " is defined twice");
    }
    formats.push_back(std::move(format));
  }
  return formats;
}

result<format_ptr> parse_format(std::string text) {
  TRY_LET(std::vector<format_ptr> formats, parse_formats(std::move(text)));
  if (formats.size() != 1) return invalid_line(1, "expected exactly one format");
  return std::move(formats.front());
}

result<format_ptr> parse_format_definition(std::string definition) {
  if (definition.size() > format_bytes_max) return invalid_line(1, "the format is too large");
  TRY_LET(const yaml_file file, load_yaml(definition));
  if (file.documents.size() != 1) return invalid_line(1, "expected exactly one format");
  return build_format(file.documents.front(), std::move(definition), false);
}

}  // namespace oklog
