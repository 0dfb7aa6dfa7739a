#include "features/standing/sample_text.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "features/standing/alert_rule.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/ascii.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/output/notify.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/grouping.h"
#include "oklog/query/json_object.h"
#include "oklog/query/match_marker.h"
#include "oklog/query/search.h"
#include "oklog/query/search_filter.h"

namespace oklog::standing {
namespace {

constexpr std::size_t trace_head_lines = 5;
constexpr std::size_t unshortened_bytes_max = 160;  // No receiver truncates such a short line.
constexpr std::size_t quoted_matches_max = 4;
constexpr std::size_t match_context_bytes = 80;
constexpr int wrappers_max = 3;

std::string cut_line(std::string_view line) {
  const std::string valid = with_replacements(line.substr(0, alert_line_bytes_max + 4));
  const std::string kept(cut_value(valid, alert_line_bytes_max));
  return kept.size() < valid.size() ? kept + "…" : kept;
}

// Marks the texts that a query searches for, and the values that its conditions require.
result<match_marker> marker_for_question(std::string_view question) {
  TRY_LET(query q, api::parse_saved_query(question));
  search_marks marks;
  if (q.where.search() != nullptr) {
    TRY_LET(const search_term search, parse_search_leniently(q.where.search()->text()));
    marks = marks_of(search);
  }
  for (const std::string& text : q.where.texts()) {
    const condition_text condition = split_condition(text);
    if (condition.negated) continue;
    const bool has_word = condition.op == "=" && condition.value.size() > 2;
    if (condition.op == "~") {
      marks.regexes.push_back(condition.value);
    } else {
      marks.texts.push_back(has_word ? condition.value : field_name(condition.name).last_part());
    }
  }
  if (q.invert) q.patterns.clear();
  q.patterns.insert(q.patterns.end(), q.also.begin(), q.also.end());
  for (const std::string& pattern : q.patterns)
    (q.regex ? marks.regexes : marks.texts).push_back(pattern);
  std::erase(marks.texts, "");
  const match_options options{.regex = true, .ignore_case = q.ignore_case || q.fold_case};
  return match_marker::make(marks.regexes, options, marks.texts);
}

// Nested fields usually describe the host or the shipper, unless they belong to an error.
bool is_shipper_metadata(std::string_view name) {
  if (name.starts_with("err") || name.starts_with("exception")) return false;
  return name.find_first_of(".@") != name.npos || name == "time" || name == "timestamp" ||
         name == "ts" || is_wrapper(name);
}

// Returns the message of a line that consists of fields, or nullopt if there is none. The other
// fields are appended to `details`, because a program's own fields often name the cause.
std::optional<std::string> unwrap_message(field_reader& reader, std::string_view line,
                                          std::string& details) {
  const std::size_t object = find_object(line);
  if (object == line.npos && line.find('=') >= line.find(' ')) return std::nullopt;
  const std::span<const text_field> fields = reader.all(line);
  const text_field* message = nullptr;
  for (const text_field& field : fields) {
    if (field.type != field_type::text || trim(field.value).empty() || !is_wrapper(field.name))
      continue;
    if (message == nullptr || wrapper_precedes(field.name, message->name)) message = &field;
  }
  if (message == nullptr) return std::nullopt;
  const std::string folded = fold_ascii(message->value);
  for (const text_field& field : fields) {
    if (is_shipper_metadata(field.name) || details.size() > alert_line_bytes_max) continue;
    if (folded.find(fold_ascii(field.value)) != folded.npos) continue;
    details.append(details.empty() ? "" : " ").append(field.name).append("=").append(field.value);
  }
  return std::string(trim_right(message->value));
}

// Returns the match with some of the text around it on its own line.
std::string match_in_context(std::string_view text, text_span match) {
  const std::size_t line_begin = text.substr(0, match.begin).rfind('\n') + 1;
  std::size_t begin =
      std::max(line_begin, match.begin - std::min(match.begin, match_context_bytes));
  while (begin < match.begin && (static_cast<unsigned char>(text[begin]) & 0xc0U) == 0x80) ++begin;
  const std::size_t end = std::min(text.find('\n', match.end), text.size());
  return "… " + cut_line(trim(text.substr(begin, end - begin)));
}

}  // namespace

struct line_quoter::tools {
  result<match_marker> marker;
  field_reader reader = {};
  field_texts texts = {};

  // Returns the first occurrence of each of the first few distinct matches.
  std::vector<text_span> matches_in(std::string_view text, const std::string& entry) const {
    std::vector<text_span> all;
    const std::size_t listed = entry.empty() ? text.npos : fold_ascii(text).find(fold_ascii(entry));
    if (listed != text.npos) all.push_back({listed, listed + entry.size()});
    if (marker) marker->find(text, all);
    const auto part = [text](text_span span) {
      return text.substr(span.begin, span.end - span.begin);
    };
    std::vector<text_span> distinct;
    for (const text_span span : all) {
      if (distinct.size() < quoted_matches_max &&
          std::ranges::count(distinct, part(span), part) == 0)
        distinct.push_back(span);
    }
    return distinct;
  }
};

std::string line_quoter::quote(std::string_view line, const alert_rule& rule,
                               std::string_view value) {
  const bool has_escapes = line.contains('\\');
  const auto is_short = [line](std::size_t bytes_max) {
    return line.size() <= bytes_max && !line.contains('\n');
  };
  if (is_short(unshortened_bytes_max) && !has_escapes) return "";
  if (!tools_) tools_.reset(new tools{marker_for_question(rule.question)});
  std::string message(line);
  std::string details;
  for (int i = 0; i < wrappers_max && (has_escapes || !is_short(alert_line_bytes_max)); ++i) {
    std::optional<std::string> inner = unwrap_message(tools_->reader, message, details);
    if (!inner) break;
    message = std::move(*inner);
  }
  const bool is_wrapped = message != line;
  std::string quote = sample_text(message);
  if (!details.empty()) quote.append("\n").append(sample_text(details));
  const std::string entry = rule.list.empty() ? "" : decode_listed(value).entry;
  std::size_t last_match = 0;
  const auto add_matches = [&](std::string_view text) {
    for (const text_span match : tools_->matches_in(text, entry)) {
      const std::string_view found =
          cut_value(text.substr(match.begin, match.end - match.begin), match_context_bytes);
      const std::string shown = with_replacements(found);
      tools_->texts.clear();
      std::size_t at = std::min(quote.find(shown), quote.find(tools_->texts.decoded(shown)));
      if (at == quote.npos) {
        quote.append("\n").append(match_in_context(text, match));
        at = quote.find(shown);
      }
      if (at != quote.npos) last_match = std::max(last_match, at);
    }
  };
  add_matches(message);
  if (is_wrapped) add_matches(line);
  if (!is_wrapped && last_match < match_context_bytes && quote == sample_text(line)) return "";
  std::ranges::replace(quote, output::match_mark, ' ');
  return quote.insert(last_match, 1, output::match_mark);
}

std::string sample_text(std::string_view text) {
  if (!text.contains('\n')) return cut_line(text);
  const std::vector<std::string_view> lines = split(trim_right(text), '\n');
  std::size_t cause = lines.size() - 1;
  while (cause > 0 && (trim(lines[cause]).empty() || trim_left(lines[cause]) != lines[cause])) {
    --cause;
  }
  std::string sample;
  for (std::size_t i = 0; i < lines.size();) {
    const std::size_t gap_end = i <= cause ? cause : lines.size();
    if (i > 0) sample += '\n';
    if (i >= trace_head_lines && gap_end > i + 1) {
      sample += "… " + std::to_string(gap_end - i) + " lines omitted";
      i = gap_end;
    } else {
      sample += cut_line(trim_right(lines[i++], "\r"));
    }
  }
  return sample;
}

}  // namespace oklog::standing
