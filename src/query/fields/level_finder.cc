#include "query/fields/level_finder.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/field_heads.h"
#include "oklog/query/level_members.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/field_time.h"
#include "query/fields/level_head.h"
#include "query/fields/level_pairs.h"
#include "query/fields/level_programs.h"
#include "query/fields/visitor_text.h"

namespace oklog {
namespace {

constexpr int messages_max = 3;  // Limits nested JSON messages, as in container logs.

line_level first_level(std::initializer_list<line_level> levels) {
  for (const line_level level : levels) {
    if (level != line_level::none) return level;
  }
  return line_level::none;
}

line_level level_of_header(std::string_view text) {
  if (text.empty()) return line_level::none;
  if (const line_level l = level_of_klog(text); l != line_level::none) return l;
  const std::string_view whole = text;
  const std::optional<syslog_head> head = syslog_head_of(text);
  if (head) {
    const line_level l = level_of_false_syslog_head(head->host, head->app);
    if (l != line_level::none) return l;
    text = head->rest;
  }
  if (const line_level l = level_of_crash(text); l != line_level::none) return l;
  if (const line_level l = level_of_head(text); l != line_level::none) return l;
  // Do not mistake a level for syslog's program name, as in "TIME unbound[812:0] error:".
  const bool has_app = head && level_of_usual_word(head->app) == line_level::none;
  return level_of_program(has_app ? text : whole, has_app);
}

line_level level_of_plain_before_version_5(std::string_view text) {
  if (const line_level l = level_of_klog(text); l != line_level::none) return l;
  if (const line_level l = level_of_last_pair(text); l != line_level::none) return l;
  if (const line_level l = level_of_header(text); l != line_level::none) return l;
  const std::optional<syslog_head> head = syslog_head_of(text);
  return level_of_longer_keys(head ? head->rest : text);
}

level_members judge_before_version_5(const field_line& line) {
  if (const syslog_priority p(line.front()); p.end > 0) return {level_of_syslog(p.severity)};
  level_members members;
  if (line.has_json()) members = level_members_of(line.json());
  if (members.level != line_level::none) return {members.level};
  const line_level l = level_of_plain_before_version_5(line.front());
  if (l == line_level::none && line.has_json_within()) return {level_members_of(line.json()).level};
  return {l, members.message};
}

// Node.js prints an uncaught error below the marked source line, or else with its class first.
line_level level_of_node_crash(std::string_view text) {
  const std::size_t frames = text.find("\n    at ");
  if (frames == text.npos) return line_level::none;
  const bool has_class = text.substr(0, text.find_first_of(": \n")).ends_with("Error");
  if (!has_class && text.substr(0, frames).find("^\n") == text.npos) return line_level::none;
  added_formats::note_match();
  return line_level::error;
}

// Chooses between the level at the beginning of the text and the pairs at its end. A message such
// as "Note: payment failed" only resembles a header, so the level that its library sent wins.
line_level choose_level(std::string_view text, line_level header, const level_pairs& pairs) {
  if (header == line_level::none) {
    if (pairs.words >= message_words_min && pairs.appended > pairs.leading) return pairs.appended;
    return first_level({pairs.leading, pairs.appended, pairs.trailing, pairs.inner});
  }
  constexpr std::size_t timestamp_bytes_max = 48;
  const line_level by_pairs = first_level({pairs.appended, pairs.trailing, header});
  std::string_view rest = text;
  const std::string_view word = trim_right(take_until(rest, ' '), ":");
  const std::string_view bare = trim(word, "[]<>");
  if (level_of_word(bare) == line_level::none) {
    const std::string_view front =
        text.substr(0, std::min(pairs.header_bytes, timestamp_bytes_max));
    return word.find_first_of("[:|%\t") != word.npos || has_timestamp(front) ? header : by_pairs;
  }
  if (word[0] != '[' && word.back() >= 'a') return by_pairs;
  const bool has_columns = rest.find_first_of(" [(|-") == 0 || has_timestamp(rest.substr(0, 20));
  if (has_columns) return header;
  // "WARNING disk full level=error" could be either, so the choice must not hide an error.
  return level_of_clear_word(bare) == line_level::none ? by_pairs
                                                       : std::max(header, pairs.appended);
}

// AWS Lambda, Cloud Foundry, OpenWrt and WildFly put such headers before all output of a program.
bool is_header_of_stream(std::string_view header) {
  static const std::array marks{byte_finder(" [APP/"), byte_finder(" daemon.err "),
                                byte_finder(" daemon.info "), byte_finder(" [stdout] "),
                                byte_finder(" [stderr] ")};
  const auto has = [header](const byte_finder& mark) { return mark.find(header) != header.npos; };
  return header.ends_with("\tINFO\t") || std::ranges::any_of(marks, has);
}

// Returns true if the object is probably a log entry, even though several words precede it.
bool has_time_member(const json_object& json) {
  for (std::size_t i = 0; i < json.end() && !json.is_array(); i = json[i].next) {
    const std::string_view key = json.name(json[i]);
    if (key == "time" || key == "ts" || key == "timestamp" || key == "@timestamp") return true;
  }
  return false;
}

// `text` is the part of the line that lies outside its JSON, without any syslog priority.
level_members judge_text(const field_line& line, std::string_view text) {
  if (line.has_json() && text.empty()) return level_members_of(line.json());
  const bool has_json = line.has_json() || line.has_json_within();
  if ((!has_json || line.has_json_within()) && !may_have_level_pair(text)) {
    const line_level header = level_of_header(text);
    if (!has_json) return {header != line_level::none ? header : level_of_node_crash(text)};
    // Only Heroku's pair could still override the header, so the other pairs need not be parsed.
    static const byte_finder heroku("at=");
    const bool decides = header != line_level::none && heroku.find(text) == text.npos;
    if (decides && !is_header_of_stream(text)) return {header};
  }
  added_formats::note_match();
  const level_pairs pairs = level_pairs_of(text);
  const std::string_view front = text.substr(0, pairs.header_bytes);
  line_level header = level_of_header(front);
  line_level of_stream = line_level::none;
  if (header != line_level::none && is_header_of_stream(front)) std::swap(header, of_stream);
  const level_members members = has_json ? level_members_of(line.json()) : level_members();
  const bool is_message = line.json_is_first()
                              ? pairs.appended == line_level::none || pairs.words == 0
                              : line.has_json() && header == line_level::none && !pairs.has_message;
  if (is_message && members.level != line_level::none) return members;
  const line_level level = choose_level(text, header, pairs);
  if (level != line_level::none) return {level};
  of_stream = first_level({pairs.metadata, of_stream});
  const bool counts =
      has_json && (is_message || has_time_member(line.json()) ||
                   !level_pairs_of(text.substr(0, find_loose_object(text))).has_message);
  if (!counts) return {first_level({of_stream, level_of_node_crash(text)})};
  if (members.level != line_level::none) return members;
  return {of_stream, members.message, true};
}

// Stores keep using the levels from version 6 for lines in which that version found no status.
bool had_status(std::string_view text) {
  field_texts texts;
  std::vector<head_field> heads;
  const auto has_status = [&] {
    list_head_fields(text, texts, heads);
    return std::ranges::count(heads, "status", &head_field::name) > 0;
  };
  return added_formats::without(has_status, 6);
}

// Like judge_text(), but a level that a visitor wrote into an access line does not count.
level_members judge_server_text(const field_line& line, std::string_view text) {
  const level_members found = judge_text(line, text);
  if (text.empty() || (found.level == line_level::none && found.message.empty())) return found;
  const std::vector<std::string_view> parts = visitor_texts(text);
  if (parts.empty() || !had_status(text) || !added_formats::uses_version_7()) return found;
  std::string remainder;
  const char* next = text.begin();
  for (const std::string_view part : parts) {
    remainder.append(next, part.begin()).push_back('-');
    next = part.end();
  }
  remainder.append(next, text.end());
  static const field_line without_json;
  return judge_text(is_visitor_text(text, line.unmended().data()) ? without_json : line, remainder);
}

}  // namespace

line_level level_finder::of(const field_line& line) {
  const field_line* next = &line;
  line_level of_stream = line_level::none;
  for (int depth = 0;; ++depth) {
    std::string_view text = next->front();
    level_members found;
    const syslog_priority priority(text);
    if (!added_formats::corrected()) {
      found = judge_before_version_5(*next);
    } else if (priority.end > 0) {
      // `logger`, systemd and Docker use these priorities for all output of a program.
      const std::string_view number = text.substr(1, priority.end - 2);
      const bool is_default = number == "13" || number == "14" || number == "27" || number == "30";
      const std::optional<syslog_head> head = is_default ? syslog_head_of(text) : std::nullopt;
      of_stream = level_of_syslog(priority.severity);
      if (!head) return of_stream;
      added_formats::note_match();
      found = judge_server_text(*next, head->rest);
    } else {
      found = judge_server_text(*next, text);
    }
    if (found.level != line_level::none && !found.is_of_stream) return found.level;
    if (found.level != line_level::none) {
      added_formats::note_match();
      of_stream = found.level;
    }
    if (found.message.empty() || depth == messages_max) return of_stream;
    if (depth == 0) texts_.clear();
    message_.read(texts_.decoded(found.message), texts_);
    next = &message_;
  }
}

}  // namespace oklog
