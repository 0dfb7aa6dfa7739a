#include "query/patterns/line_masker.h"

#include <algorithm>
#include <optional>

#include "oklog/base/text.h"
#include "oklog/query/field_pairs.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/match/line_text.h"
#include "query/patterns/message_member.h"

namespace oklog {
namespace {

constexpr int nested_messages_max = 3;
constexpr std::size_t path_part_bytes_max = 32;

// Returns false for dialects that use other quotes, or that separate pairs with bars or newlines.
bool is_logfmt_pair(std::string_view text, const field_pair& pair) {
  const std::string_view before(text.data(), pair.name.data());
  const bool other_quotes =
      pair.quoted && !std::string_view(text.data(), pair.value.data()).ends_with('"');
  return !other_quotes && !before.ends_with('|') && !before.ends_with('\n');
}

// Finds the logfmt message. An unquoted message must be a plain word, which excludes
// `msg=audit(1364481363.243:24287):`.
std::optional<field_pair> message_pair(std::string_view text, bool old_rules) {
  const auto is_word_byte = [](char c) { return is_letter(c) || c == '_' || c == '-' || c == '.'; };
  const std::size_t equals = text.find('=');
  if (equals == text.npos || text.substr(0, equals).find(' ') != text.npos) return std::nullopt;
  field_pairs pairs(text);
  while (const auto pair = pairs.next()) {
    if ((pair->name != "msg" && pair->name != "message") || pair->value.empty()) continue;
    if (old_rules && !is_logfmt_pair(text, *pair)) continue;
    if (pair->quoted || std::ranges::all_of(pair->value, is_word_byte)) return pair;
  }
  return std::nullopt;
}

// Quickly tests for a key that passes names_failure(). Most lines have no such key.
bool may_have_failure_pair(std::string_view text) {
  for (std::size_t at = text.find('='); at != text.npos; at = text.find('=', at + 1)) {
    std::size_t key = at;
    while (key > 0 && text[key - 1] > ',' && text[key - 1] != '=') --key;
    if (names_failure(text.substr(key, at - key))) return true;
  }
  return false;
}

// The .NET console logger writes "fail: Shop.Orders[0]" and puts the message on the next line.
bool is_dotnet_heading(std::string_view line) {
  const std::size_t colon = line.rfind(": ");
  if (colon == line.npos || colon < 4 || !trim_right(line).ends_with(']')) return false;
  return line.find(' ', colon + 2) == line.npos &&
         level_of_word(line.substr(colon - 4, 4)) != line_level::none;
}

}  // namespace

std::string_view line_masker::shape(std::string_view text, const field_line& parsed,
                                    line_level level) {
  begin(false);
  add_line(text, parsed, 0);
  add_failure();
  out_.end_with(level);
  return out_.shape();
}

std::string_view line_masker::old_shape(std::string_view text) {
  begin(true);
  add_message(text, -1);
  return out_.shape();
}

std::optional<std::string_view> line_masker::part_shape(shaped_part part,
                                                        std::string_view written) {
  begin(false);
  if (part == shaped_part::path) {
    access_line request;
    request.path = written;
    add_request(request);
  } else if (part == shaped_part::pair) {
    add_text(texts_.decoded(written));
  } else {
    add_message(texts_.decoded(written), 0);
  }
  if (out_.full() || !failure_.empty() || written.empty()) return std::nullopt;
  if (is_bare_template(written)) out_.begin_failure();  // Distinguishes it from a real message.
  // The message may quote a level, which is part of the pattern but not of the text so far.
  if (part == shaped_part::member && written.find_first_of("{=<") != written.npos) {
    thread_local field_reader reader;
    out_.end_with(added_formats::without([&] { return reader.level(texts_.decoded(written)); }));
  }
  return out_.shape();
}

std::optional<std::string_view> shape_of_part(shaped_part part, std::string_view written) {
  thread_local line_masker shaper;
  return shaper.part_shape(part, written);
}

void line_masker::begin(bool old_rules) {
  old_rules_ = old_rules;
  out_.clear(old_rules);
  texts_.clear();
  failure_ = {};
}

void line_masker::add_line(std::string_view text, const field_line& parsed, int depth) {
  if (!parsed.has_json()) {
    return add_plain(line_text::is_whole(text, false) ? text : line_text(text, false).view());
  }
  // The JSON may be only the end of a stack trace, such as a response quoted in an exception.
  const bool has_lines = !old_rules_ && trim(parsed.front()).find('\n') != text.npos;
  if (has_lines && !text.starts_with('{')) return add_plain(text);
  note(failure_in_members(parsed.json(), texts_));
  if (const auto message = (old_rules_ ? old_message_member : message_member)(parsed.json())) {
    return add_message(texts_.decoded(*message), depth);
  }
  // The text before the JSON is the message. If there is no text, use the member names instead.
  add_plain(parsed.front());
  if (std::ranges::none_of(out_.shape(), is_letter)) add_member_names(parsed.json());
}

// Container runtimes and shippers embed a whole line in the message of another line.
void line_masker::add_message(std::string_view message, int depth) {
  if (depth == nested_messages_max) return add_text(message);
  const bool is_prose = message.find('{') == message.npos && message.find('[') == message.npos;
  if (is_prose && line_text::is_whole(message, false)) return add_plain(message);
  if (old_rules_) {
    message_.read_strictly(message, texts_);
  } else {
    message_.read(message, texts_);
  }
  add_line(message, message_, depth + 1);
}

void line_masker::add_member_names(const json_object& json) {
  out_.clear(old_rules_);
  out_.add_fixed("{");
  for (std::size_t i = 0; i < json.end() && !json.is_array(); i = json[i].next) {
    if (i > 0) out_.add(", ");
    out_.add(texts_.decoded(json.name(json[i])));
  }
  out_.add_fixed("}");
}

void line_masker::add_plain(std::string_view text) {
  if (const auto head = syslog_head_of(text)) {
    out_.add(head->app);
    if (!head->app.empty()) out_.add(": ");
    text = head->rest;
  }
  if (const auto pair = message_pair(text, old_rules_)) {
    if (may_have_failure_pair(text)) note(failure_in_pairs(text, texts_));
    if (text.find('\n') != text.npos) note(failure_below(text));
    return add_text(pair->quoted ? texts_.decoded(pair->value) : pair->value);
  }
  const bool quotes = text.find('"') != text.npos;
  const auto request_of = old_rules_ ? web_server_line_of : access_line_of;
  // Version 7 of `field_rules` must not change the IDs of patterns.
  const auto request =
      quotes ? added_formats::without([&] { return request_of(text); }, 6) : std::nullopt;
  if (request && request->path.starts_with('/')) return add_request(*request);
  add_text(text);
  if (out_.full() && failure_.empty() && may_have_failure_pair(text)) {
    note(failure_in_pairs(text, texts_));
  }
}

// Adds a message, which may be followed by a stack trace.
void line_masker::add_text(std::string_view text) {
  out_.add(text);
  if (old_rules_ || trim_right(text).find('\n') == text.npos) return;
  text = texts_.uncoloured(text);
  if (std::string_view below = text; is_dotnet_heading(take_until(below, '\n'))) {
    while (trim_left(below).starts_with("=> ")) take_until(below, '\n');  // scopes
    out_.add(below);
    text = below;
  }
  note(failure_below(text));
}

// An error in an embedded line overrides an error in the shipper's outer line.
void line_masker::note(const line_failure& failure) {
  if (!failure.empty()) failure_ = failure;
}

void line_masker::add_failure() {
  add_failure(failure_.error);
  if (out_.full() && failure_.root_cause.empty()) {
    // Go and Rust write a chain of errors on one line, with the root cause at the end.
    const std::string_view chain = take_until(failure_.error.text, '\n');
    const std::size_t last = chain.rfind(": ");
    if (last != chain.find(": ")) failure_.root_cause.text = chain.substr(last + 2);
  }
  add_failure(failure_.root_cause);
}

void line_masker::add_failure(const line_failure::part& part) {
  if (part.empty()) return;
  out_.begin_failure();
  out_.add(part.type);
  if (!part.type.empty() && !part.text.empty()) out_.add(": ");
  out_.add(part.text);
}

// The pattern of a request is its method, path and status, as in "GET /users/<*>/orders 200".
void line_masker::add_request(const access_line& request) {
  const auto is_name_byte = [](char c) { return is_letter(c) || c == '_' || c == '-' || c == '.'; };
  out_.add(request.method);
  out_.add(" ");
  std::string_view path = request.path.substr(1, request.path.find('?') - 1);
  do {
    const std::string_view part = take_until(path, '/');
    out_.add_fixed("/");
    const bool fixed =
        part.size() <= path_part_bytes_max && std::ranges::all_of(part, is_name_byte);
    out_.add_fixed(fixed ? part : variable_mark);
  } while (!path.empty());
  out_.add(" ");
  out_.add_fixed(request.status);
}

}  // namespace oklog
