#include "query/shapes/line_shaper.h"

#include <algorithm>
#include <optional>

#include "oklog/base/text.h"
#include "oklog/query/field_pairs.h"
#include "query/fields/word_table.h"
#include "query/match/line_text.h"

namespace oklog {
namespace {

constexpr int nested_messages_max = 3;
constexpr std::size_t path_part_bytes_max = 32;

// Names under which log libraries put the message. The lowest rank wins.
using message_name = known_word<int>;
constexpr word_table message_names(std::array{
    message_name{"@mt", 0}, message_name{"message", 1}, message_name{"msg", 2},
    message_name{"@message", 3}, message_name{"@m", 4}, message_name{"short_message", 5},
    message_name{"log", 6}, message_name{"body", 7}, message_name{"event", 8},
    message_name{"textpayload", 9}, message_name{"text", 10}});

// As written, with its escapes.
std::optional<std::string_view> message_member(const json_object& json) {
  std::optional<std::string_view> message;
  int best = 0;
  for (std::size_t i = 0; i < json.end(); i = json[i].next) {
    if (json[i].kind != json_kind::text || json[i].size == 0) continue;
    const int* const rank = message_names.find(json.name(json[i]));
    if (rank == nullptr || (message && best < *rank)) continue;
    best = *rank;
    message = json.value(json[i]);
  }
  return message;
}

// The message of logfmt. Without quotes it has to be a word: `msg=audit(1364481363.243:24287):` is
// no message.
std::optional<field_pair> message_pair(std::string_view text) {
  const auto is_word_byte = [](char c) { return is_letter(c) || c == '_' || c == '-' || c == '.'; };
  const std::size_t equals = text.find('=');
  if (equals == text.npos || text.substr(0, equals).find(' ') != text.npos) return std::nullopt;
  field_pairs pairs(text);
  while (const auto pair = pairs.next()) {
    if ((pair->name != "msg" && pair->name != "message") || pair->value.empty()) continue;
    if (pair->quoted || std::ranges::all_of(pair->value, is_word_byte)) return pair;
  }
  return std::nullopt;
}

}  // namespace

std::string_view line_shaper::shape(std::string_view text, const field_line& parsed) {
  out_.clear();
  texts_.clear();
  add_line(text, parsed, 0);
  return out_.shape();
}

void line_shaper::add_line(std::string_view text, const field_line& parsed, int depth) {
  if (!parsed.has_json()) {
    return add_plain(line_text::is_whole(text, false) ? text : line_text(text, false).view());
  }
  if (const auto message = message_member(parsed.json())) {
    return add_message(texts_.decoded(*message), depth);
  }
  // The text before the JSON is the message. If there is none, the names have to do.
  add_plain(parsed.front());
  if (std::ranges::none_of(out_.shape(), is_letter)) add_member_names(parsed.json());
}

// Container runtimes and shippers wrap a whole line into the message of another.
void line_shaper::add_message(std::string_view message, int depth) {
  if (depth == nested_messages_max) return out_.add(message);
  message_.read(message, texts_);
  add_line(message, message_, depth + 1);
}

void line_shaper::add_member_names(const json_object& json) {
  out_.clear();
  out_.add_fixed("{");
  for (std::size_t i = 0; i < json.end() && !json.is_array(); i = json[i].next) {
    if (i > 0) out_.add(", ");
    out_.add(texts_.decoded(json.name(json[i])));
  }
  out_.add_fixed("}");
}

void line_shaper::add_plain(std::string_view text) {
  if (const auto head = syslog_head_of(text)) {
    out_.add(head->app);
    if (!head->app.empty()) out_.add(": ");
    text = head->rest;
  }
  if (const auto pair = message_pair(text)) {
    return out_.add(pair->quoted ? texts_.decoded(pair->value) : pair->value);
  }
  const bool quotes = text.find('"') != text.npos;
  const auto request = quotes ? access_line_of(text) : std::nullopt;
  if (request && request->path.starts_with('/')) return add_request(*request);
  out_.add(text);
}

// "GET /users/<*>/orders 200": here the path and the status are the message.
void line_shaper::add_request(const access_line& request) {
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
