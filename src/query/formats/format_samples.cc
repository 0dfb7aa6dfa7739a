#include "query/formats/format_samples.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/query/field_heads.h"
#include "oklog/query/formats/format_recognizer.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr std::size_t sample_excerpt_bytes = 40;

// Names the pattern that matches the longest part of the line, and the place where it fails.
std::string explain_sample_misfit(const format_rules& rules, std::string_view line) {
  if (const auto head = syslog_head_of(line); head && !rules.programs.empty()) {
    if (!rules.has_program(head->app)) {
      return ". Its syslog header names " + excerpt(head->app) + ", which is not under `programs`";
    }
    line = trim_left(head->rest);
  }
  std::string explanation;
  std::size_t furthest = 0;
  for (const format_rule& rule : rules.entries) {
    const format_pattern& pattern = rule.first_line ? *rule.first_line : rule.pattern;
    pattern_match state(line, rules.levels);
    if (pattern.match(state)) continue;
    const std::string expected = pattern.failed_part(state);
    if (expected.empty() || (!explanation.empty() && state.failed_at <= furthest)) continue;
    furthest = state.failed_at;
    const std::string_view rest = line.substr(furthest);
    explanation = ". The pattern on line " + std::to_string(rule.line) + " expects " + expected +
                  (rest.empty() ? ", but the sample's line ends there"
                                : " at \"" + excerpt(rest, sample_excerpt_bytes) + "\"");
    if (expected.starts_with("{time") && timestamp_size(rest) == 0) {
      explanation +=
          ". oklog cannot read a timestamp there. If its layout is unusual, skip it "
          "with {_}, and entries will get the time at which they are read";
    }
    if (expected.starts_with("{level")) explanation += ". List unusual level names under `levels`";
  }
  return explanation;
}

result<> check_sample_lines(const log_format& format, const format_rules& rules,
                            const yaml_node& sample, std::string_view text) {
  const std::string_view first = take_until(text, '\n');
  const line_fit start = format.fit(first);
  if (start.fits == line_fit::role::continues_entry) {
    return format_mistake(sample, "the sample begins with a line that matches `continuations`");
  }
  if (start.fits == line_fit::role::none) {
    return format_mistake(sample, "the sample does not match any pattern under `entries`" +
                                      explain_sample_misfit(rules, first));
  }
  if (!start.time.empty() && timestamp_size(start.time) == 0) {
    return format_mistake(sample,
                          "oklog cannot read the timestamp \"" + excerpt(start.time) + "\"");
  }
  entry_splitter splitter(format);
  splitter.next(first);
  while (!text.empty()) {
    const std::string_view line = take_until(text, '\n');
    if (splitter.next(line) == entry_splitter::verdict::begins_entry) {
      return format_mistake(sample, "a sample must be one entry, but another entry begins at \"" +
                                        excerpt(line, sample_excerpt_bytes) + "\"");
    }
  }
  return {};
}

result<> check_sample_values(const format_entry& entry, const yaml_node& expected) {
  if (expected && !expected.is_map()) {
    return format_mistake(expected, "expect: expected a map such as {level: info, user: anna}");
  }
  const auto shown = [](std::string_view value) {
    return value.empty() ? "no value" : "\"" + excerpt(value) + "\"";
  };
  for (const yaml_entry& one : expected.entries) {
    const std::string_view found = one.key.text == "time" ? entry.time : entry.find(one.key.text);
    if (!one.value.is_scalar() && !one.value.is_null()) {
      return format_mistake(one.key, excerpt(one.key.text) + ": put the value in quotes");
    }
    const bool is_same_level = one.key.text == "level" && entry.level != line_level::none &&
                               entry.level == level_of_word(one.value.text);
    if (found != trim(one.value.text) && !is_same_level) {
      return format_mistake(one.key, "the sample has " + shown(found) + " for " +
                                         excerpt(one.key.text) + ", but it should have " +
                                         shown(trim(one.value.text)));
    }
  }
  return {};
}

}  // namespace

std::vector<std::string> format_sample_texts(const log_format& format) {
  std::vector<std::string> texts;
  const auto file = load_yaml(format.text());
  if (!file) return texts;
  for (const yaml_node& document : file->documents) {
    for (const yaml_node& sample : format_items(document["samples"])) {
      texts.emplace_back(trim_right((sample.is_map() ? sample["text"] : sample).text, "\n"));
    }
  }
  return texts;
}

result<> check_format_samples(const log_format& format, const format_rules& rules,
                              const yaml_node& document) {
  const std::span<const yaml_node> samples = format_items(document["samples"]);
  if (samples.empty()) {
    return format_mistake(document, "`samples` is missing. List at least one entry of the log");
  }
  format_entry entry;
  for (const yaml_node& sample : samples) {
    const yaml_node& text = sample.is_map() ? sample["text"] : sample;
    if (!text.is_scalar() || sample.entries.size() > (sample["expect"] ? 2U : 1U)) {
      return format_mistake(sample,
                            "a sample is an entry in single quotes, or a map with the entry "
                            "under `text` and its fields under `expect`");
    }
    const std::string_view lines = trim_right(text.text, "\n");
    TRY(check_sample_lines(format, rules, sample, lines));
    format.read(lines, entry);
    TRY(check_sample_values(entry, sample["expect"]));
    const std::string_view duration = entry.find("duration");
    if (!duration.empty() && is_digit(duration.back())) {
      return format_mistake(sample, "the duration " + excerpt(duration) +
                                        " has no unit. Add `unit: ms` or similar to its pattern");
    }
  }
  return {};
}

}  // namespace oklog
