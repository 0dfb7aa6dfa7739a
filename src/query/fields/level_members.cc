#include "oklog/query/level_members.h"

#include <algorithm>
#include <array>
#include <bit>
#include <initializer_list>
#include <optional>

#include "oklog/base/text.h"
#include "query/fields/word_table.h"

namespace oklog {
namespace {

constexpr int level_depth_max = 3;  // The nesting limit, as in log.syslog.severity.

// The meanings of member names. Each group is listed in order of precedence.
enum class level_key : std::uint8_t {
  // These members may hold a level.
  level,
  severity,
  log_level,
  lvl,
  loglevel,
  levelname,
  severity_text,
  serilog,
  hclog,
  postgres,
  priority,
  severity_number,  // OpenTelemetry, 1 to 24
  levelno,          // Python, 10 to 50
  mysql,
  mongodb,
  zap,
  name,  // Used only inside a level object, as in {"level":{"name":"warn"}}.
  // The values of these members identify the program that wrote the line.
  stream,
  facility,
  // The presence of these members identifies the program that wrote the line.
  container,
  mongodb_component,
  serilog_time,
  zap_message,
  mysql_code,
  journal,
  nextcloud_request,
  nextcloud_client,
  windows_provider,
  windows_event,
  windows_channel,
  // These members hold an embedded line, either as text or already parsed.
  message,
  msg,
  log,
  gelf_message,
  shipped_line,
  event,
  // These members can hold only an embedded line that is already parsed.
  parsed_line,
  record,
  syslog,
};

using key_word = known_word<level_key>;
constexpr word_table level_keys(std::array{
    key_word{"level", level_key::level},
    key_word{"severity", level_key::severity},
    key_word{"log.level", level_key::log_level},
    key_word{"lvl", level_key::lvl},
    key_word{"loglevel", level_key::loglevel},
    key_word{"log_level", level_key::loglevel},
    key_word{"levelname", level_key::levelname},
    key_word{"level_name", level_key::levelname},
    key_word{"levelstr", level_key::levelname},
    key_word{"loglevelname", level_key::levelname},
    key_word{"priorityname", level_key::levelname},
    key_word{"leveldisplayname", level_key::levelname},
    key_word{"severitytext", level_key::severity_text},
    key_word{"severity_text", level_key::severity_text},
    key_word{"@l", level_key::serilog},
    key_word{"@level", level_key::hclog},
    key_word{"error_severity", level_key::postgres},
    key_word{"priority", level_key::priority},
    key_word{"severitynumber", level_key::severity_number},
    key_word{"severity_number", level_key::severity_number},
    key_word{"levelno", level_key::levelno},
    key_word{"prio", level_key::mysql},
    key_word{"s", level_key::mongodb},
    key_word{"l", level_key::zap},
    key_word{"name", level_key::name},
    key_word{"stream", level_key::stream},
    key_word{"logname", level_key::stream},
    key_word{"container_id", level_key::container},
    key_word{"_container_id", level_key::container},
    key_word{"facility", level_key::facility},
    key_word{"syslog_facility", level_key::facility},
    key_word{"c", level_key::mongodb_component},
    key_word{"@t", level_key::serilog_time},
    key_word{"m", level_key::zap_message},
    key_word{"err_code", level_key::mysql_code},
    key_word{"__cursor", level_key::journal},
    key_word{"__realtime_timestamp", level_key::journal},
    key_word{"_transport", level_key::journal},
    key_word{"_systemd_unit", level_key::journal},
    key_word{"syslog_identifier", level_key::journal},
    key_word{"reqid", level_key::nextcloud_request},
    key_word{"remoteaddr", level_key::nextcloud_client},
    key_word{"providername", level_key::windows_provider},
    key_word{"eventid", level_key::windows_event},
    key_word{"channel", level_key::windows_channel},
    key_word{"message", level_key::message},
    key_word{"msg", level_key::msg},
    key_word{"log", level_key::log},
    key_word{"short_message", level_key::gelf_message},
    key_word{"@message", level_key::shipped_line},
    key_word{"textpayload", level_key::shipped_line},
    key_word{"body", level_key::shipped_line},
    key_word{"line", level_key::shipped_line},
    key_word{"logmessage", level_key::shipped_line},
    key_word{"_entry", level_key::shipped_line},
    key_word{"_msg", level_key::shipped_line},
    key_word{"_raw", level_key::shipped_line},
    key_word{"event", level_key::event},
    key_word{"json", level_key::parsed_line},
    key_word{"jsonpayload", level_key::parsed_line},
    key_word{"log_processed", level_key::parsed_line},
    key_word{"_meta", level_key::parsed_line},
    key_word{"record", level_key::record},
    key_word{"syslog", level_key::syslog},
});

bool may_be_level_object(level_key key) {
  return key <= level_key::severity;
}

// An object under `body` is excluded, because it is usually a request body rather than a line.
bool may_be_parsed_line(level_key key) {
  return key >= level_key::message && key != level_key::shipped_line;
}

line_level graded(unsigned trace_to_fatal) {
  return static_cast<line_level>(trace_to_fatal + 1);
}

line_level level_on_scale(std::initializer_list<line_level> from_zero, unsigned n) {
  return n < from_zero.size() ? from_zero.begin()[n] : line_level::none;
}

line_level level_of_mongodb(std::string_view letter) {
  if (letter.empty() || letter.size() > 2) return line_level::none;
  const std::size_t at = std::string_view("DIWEF").find(letter[0]);
  return at == letter.npos || (at > 0 && letter.size() > 1) ? line_level::none
                                                            : graded(static_cast<unsigned>(at) + 1);
}

bool is_syslog_facility(std::string_view value) {
  constexpr unsigned facility_max = 23;
  constexpr std::array<std::string_view, 13> names{"kern",     "user", "mail", "daemon", "auth",
                                                   "syslog",   "lpr",  "news", "uucp",   "cron",
                                                   "authpriv", "ftp",  "local"};
  if (const auto number = parse_number<unsigned>(value)) return *number <= facility_max;
  return std::ranges::count(names, trim_right(value, "01234567")) > 0;
}

// Collects the members of one object that affect its level.
class level_object {
 public:
  explicit level_object(const json_object& json) : json_(json) { gather(0, json.end()); }

  level_members judged() const {
    // Prefer the inner level, because CloudNativePG forwards all PostgreSQL records as "info".
    line_level found = inner_level(level_key::record, level_key::postgres);
    if (found == line_level::none) found = own_level();
    if (const auto key = message_of_stream(found); key && has(*key)) {
      if (node(*key).kind == json_kind::text) return {found, value(*key), true};
    }
    if (found != line_level::none) return {found, {}};
    if (has(level_key::serilog_time) && !has(level_key::serilog)) return {line_level::info, {}};
    return of_held_lines();
  }

 private:
  level_object(const level_object& outer, level_key key)
      : json_(outer.json_), depth_(outer.depth_ + 1), under_(key) {
    gather(outer.nodes_[static_cast<std::size_t>(key)] + 1, outer.node(key).next);
  }

  [[gnu::flatten]] void gather(std::size_t first, std::size_t end) {
    for (std::size_t i = first; i < end; i = json_[i].next) {
      const level_key* const key = level_keys.find(json_.name(json_[i]));
      if (key == nullptr) continue;
      there_ |= bit(*key);
      nodes_[static_cast<std::size_t>(*key)] = static_cast<std::uint32_t>(i);
    }
  }

  static std::uint64_t bit(level_key key) { return std::uint64_t{1} << static_cast<int>(key); }
  static level_key first_of(std::uint64_t keys) {
    return static_cast<level_key>(std::countr_zero(keys));
  }
  bool has(level_key key) const { return (there_ & bit(key)) != 0; }
  const json_node& node(level_key key) const {
    return json_[nodes_[static_cast<std::size_t>(key)]];
  }
  std::string_view value(level_key key) const {
    return has(key) ? json_.value(node(key)) : std::string_view();
  }
  bool has_object(level_key key) const {
    return has(key) && node(key).kind == json_kind::object && depth_ < level_depth_max;
  }
  line_level inner_level(level_key object, level_key key) const {
    return has_object(object) ? level_object(*this, object).level_under(key) : line_level::none;
  }

  line_level own_level() const {
    const std::uint64_t keys = (there_ & (bit(level_key::stream) - 1)) | bit(level_key::log_level);
    for (std::uint64_t left = keys; left != 0; left &= left - 1) {
      line_level found = level_under(first_of(left));
      if (found == line_level::none && first_of(left) == level_key::log_level) {
        found = inner_level(level_key::log, level_key::level);
      }
      if (found != line_level::none) return found;
    }
    return line_level::none;
  }

  // Returns the key of the message if `level` may merely stand for standard output or error.
  std::optional<level_key> message_of_stream(line_level level) const {
    if (level != line_level::info && level != line_level::error) return std::nullopt;
    if (first_of(there_) == level_key::priority && is_syslog()) {
      const bool is_default = level == line_level::info || has(level_key::container);
      return is_default ? std::optional(level_key::message) : std::nullopt;
    }
    if (has(level_key::container) && has(level_key::gelf_message)) return level_key::gelf_message;
    const std::string_view stream = value(level_key::stream);
    if (!stream.ends_with("stdout") && !stream.ends_with("stderr")) return std::nullopt;
    return has(level_key::log) ? level_key::log : level_key::shipped_line;
  }

  level_members of_held_lines() const {
    std::string_view message;
    for (auto left = there_ & ~(bit(level_key::message) - 1); left != 0; left &= left - 1) {
      const level_key key = first_of(left);
      level_members held;
      if (may_be_parsed_line(key) && has_object(key)) {
        held = level_object(*this, key).judged();
      } else if (key < level_key::parsed_line && node(key).kind == json_kind::text) {
        held.message = value(key);
      }
      if (held.level != line_level::none) return held;
      if (message.empty()) message = held.message;
    }
    return {line_level::none, message};
  }

  line_level level_under(level_key key) const {
    if (may_be_level_object(key) && has_object(key)) return level_object(*this, key).own_level();
    if (!has(key) || !counts(key)) return line_level::none;
    if (key == level_key::mongodb) return level_of_mongodb(value(key));
    const auto number = parse_number<unsigned>(value(key));
    if (!number) return level_of_word(value(key));
    // Numeric scales differ, so prefer a level name if there is one next to the number.
    const line_level named = level_of_word(value(level_key::levelname));
    return named != line_level::none ? named : level_of_number(key, *number);
  }

  // Some names are so common that they indicate a level only together with another member.
  bool counts(level_key key) const {
    if (key == level_key::mysql) return has(level_key::mysql_code);
    if (key == level_key::mongodb) return has(level_key::mongodb_component);
    if (key == level_key::zap) return has(level_key::zap_message);
    return key != level_key::name || may_be_level_object(under_);
  }

  line_level level_of_number(level_key key, unsigned n) const {
    using enum line_level;
    const bool tens = n % 10 == 0 && n >= 10;
    if (key == level_key::severity_number) return n >= 1 && n <= 24 ? graded((n - 1) / 4) : none;
    if (key == level_key::levelno) return tens && n <= 50 ? graded(n / 10) : none;
    if (key == level_key::mysql) return level_on_scale({info, error, warn, info}, n);
    if (key == level_key::priority) return n < 192 && is_syslog() ? level_of_syslog(n % 8) : none;
    if (key > level_key::loglevel) return none;
    if (tens) return n <= 60 ? graded(n / 10 - 1) : none;  // pino, bunyan
    // If the line also has a journal priority, its level number is not a syslog severity.
    if (is_syslog() && !has(level_key::priority)) return level_of_syslog(n);
    if (key != level_key::level) return none;
    if (has(level_key::gelf_message)) return level_of_syslog(n);
    if (has(level_key::nextcloud_request) && has(level_key::nextcloud_client)) {
      return level_on_scale({debug, info, warn, error, fatal}, n);
    }
    return is_windows_event() ? level_on_scale({info, fatal, error, warn, info, trace}, n) : none;
  }

  bool is_syslog() const {
    const bool as_journal = has(level_key::priority) && has(level_key::message) &&
                            json_.name(node(level_key::priority)) == "PRIORITY";
    return as_journal || has(level_key::journal) || under_ == level_key::syslog ||
           is_syslog_facility(value(level_key::facility));
  }

  bool is_windows_event() const {
    return has(level_key::windows_provider) ||
           (has(level_key::windows_event) && has(level_key::windows_channel));
  }

  const json_object& json_;
  int depth_ = 0;
  level_key under_ = level_key::parsed_line;
  std::uint64_t there_ = 0;
  // Valid only for the keys in `there_`.
  std::array<std::uint32_t, static_cast<std::size_t>(level_key::syslog) + 1> nodes_;
};

}  // namespace

level_use level_use_of(std::string_view path, char separator) {
  level_key under = level_key::parsed_line;
  const level_key* key = level_keys.find(take_until(path, separator));
  while (key != nullptr && !path.empty()) {
    if (!may_be_level_object(*key) && !may_be_parsed_line(*key)) return level_use::none;
    under = *key;
    key = level_keys.find(take_until(path, separator));
  }
  if (key == nullptr || (*key == level_key::name && !may_be_level_object(under))) {
    return level_use::none;
  }
  if (*key <= level_key::facility) return level_use::key;
  const bool text = *key >= level_key::message && *key < level_key::parsed_line;
  return text ? level_use::message : level_use::mark;
}

level_members level_members_of(const json_object& json) {
  return level_object(json).judged();
}

}  // namespace oklog
