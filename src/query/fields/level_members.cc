#include "oklog/query/level_members.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "query/fields/word_table.h"

namespace oklog {
namespace {

// Names of members that may hold a level, in order of precedence.
enum class level_key : std::uint8_t {
  level,
  severity,
  log_level,
  lvl,
  loglevel,
  levelname,
  severity_text,
  severity_text_,
  serilog,
  priority,
  severity_number,  // OpenTelemetry, 1 to 24
  levelno,          // Python, 10 to 50
  mongodb,          // only if there is also a member "c"
  other_keys,
  mongodb_component,
  serilog_template,
  log,
  message,
  msg,
};

using key_word = known_word<level_key>;
constexpr word_table level_keys(std::array{
    key_word{"s", level_key::mongodb},
    key_word{"c", level_key::mongodb_component},
    key_word{"@l", level_key::serilog},
    key_word{"@t", level_key::serilog_template},
    key_word{"lvl", level_key::lvl},
    key_word{"log", level_key::log},
    key_word{"msg", level_key::msg},
    key_word{"level", level_key::level},
    key_word{"levelno", level_key::levelno},
    key_word{"message", level_key::message},
    key_word{"severity", level_key::severity},
    key_word{"loglevel", level_key::loglevel},
    key_word{"priority", level_key::priority},
    key_word{"log.level", level_key::log_level},
    key_word{"levelname", level_key::levelname},
    key_word{"severitytext", level_key::severity_text},
    key_word{"severity_text", level_key::severity_text_},
    key_word{"severitynumber", level_key::severity_number},
});

line_level graded(unsigned trace_to_fatal) {
  return static_cast<line_level>(trace_to_fatal + 1);
}

// The meaning of a number depends on the name of its member.
line_level level_of_number(level_key key, unsigned n) {
  if (key == level_key::severity_number)
    return n >= 1 && n <= 24 ? graded((n - 1) / 4) : line_level::none;
  const bool tens = n % 10 == 0 && n >= 10;
  if (key == level_key::levelno) return tens && n <= 50 ? graded(n / 10) : line_level::none;
  if (n <= 7) return level_of_syslog(n);
  return tens && n <= 60 ? graded(n / 10 - 1) : line_level::none;
}

line_level level_of_mongodb(std::string_view letter) {
  if (letter.empty() || letter.size() > 2) return line_level::none;
  const std::size_t at = std::string_view("DIWEF").find(letter[0]);
  return at == letter.npos || (at > 0 && letter.size() > 1) ? line_level::none
                                                            : graded(static_cast<unsigned>(at) + 1);
}

line_level level_of_value(level_key key, std::string_view value) {
  if (key == level_key::mongodb) return level_of_mongodb(value);
  const auto number = parse_number<unsigned>(value);
  return number ? level_of_number(key, *number) : level_of_word(value);
}

}  // namespace

level_use level_use_of(std::string_view name) {
  const level_key* const key = level_keys.find(name);
  if (key == nullptr) return level_use::none;
  return *key >= level_key::log ? level_use::message : level_use::key;
}

level_members level_members_of(const json_object& json) {
  constexpr auto keys = static_cast<std::size_t>(level_key::msg) + 1;
  std::array<line_level, keys> levels{};
  std::array<const json_node*, keys> there{};
  const auto look = [&](const json_node& n, level_key key) {
    there[static_cast<std::size_t>(key)] = &n;
    if (key < level_key::other_keys && !n.holds_others()) {
      levels[static_cast<std::size_t>(key)] = level_of_value(key, json.value(n));
    }
  };
  for (std::size_t i = 0; i < json.end(); i = json[i].next) {
    const json_node& n = json[i];
    const level_key* const key = level_keys.find(json.name(n));
    if (key == nullptr) continue;
    look(n, *key);
    if (*key != level_key::log || n.kind != json_kind::object) continue;
    for (std::size_t j = i + 1; j < n.next; j = json[j].next) {
      const level_key* const inner = level_keys.find(json.name(json[j]));
      if (inner != nullptr && *inner == level_key::level) look(json[j], level_key::log_level);
    }
  }
  const auto has = [&there](level_key key) {
    return there[static_cast<std::size_t>(key)] != nullptr;
  };
  if (!has(level_key::mongodb_component)) levels[static_cast<std::size_t>(level_key::mongodb)] = {};
  const auto* const found = std::find_if(levels.begin(), levels.end(),
                                         [](line_level l) { return l != line_level::none; });
  if (found != levels.end()) return {*found, {}};
  if (has(level_key::serilog_template) && !has(level_key::serilog)) return {line_level::info, {}};
  for (const level_key key : {level_key::message, level_key::msg, level_key::log}) {
    const json_node* const n = there[static_cast<std::size_t>(key)];
    if (n != nullptr && n->kind == json_kind::text) return {line_level::none, json.value(*n)};
  }
  return {};
}

}  // namespace oklog
