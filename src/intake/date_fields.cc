#include "intake/date_fields.h"

#include <algorithm>
#include <array>
#include <string>

#include "oklog/base/ascii.h"
#include "oklog/base/date_text.h"
#include "oklog/base/text.h"

namespace oklog::intake {
namespace {

// The limit is this high because loggers that sort their fields put the time after the message.
constexpr std::size_t fields_bytes_max = std::size_t{16} * 1024;
constexpr std::size_t date_bytes_max = 64;
constexpr std::size_t unix_ns_digits = 19;

}  // namespace

json_field_scanner::json_field_scanner(std::string_view line)
    : rest_(line.substr(0, fields_bytes_max)) {
  rest_.remove_prefix(1);
}

bool json_field_scanner::take_string(std::string_view& text) {
  if (!rest_.starts_with('"')) return false;
  const std::size_t end = find_closing_quote(rest_, 1);
  if (end == std::string_view::npos) return false;
  text = rest_.substr(1, end - 1);
  rest_.remove_prefix(end + 1);
  return true;
}

bool json_field_scanner::take_nested(std::string_view& text) {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < rest_.size(); ++at) {
    const char c = rest_[at];
    if (c == '"') {
      at = find_closing_quote(rest_, at + 1);
      if (at == std::string_view::npos) return false;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if ((c == '}' || c == ']') && --depth == 0) {
      text = rest_.substr(0, at + 1);
      rest_.remove_prefix(at + 1);
      return true;
    }
  }
  return false;
}

bool json_field_scanner::next() {
  rest_ = trim_left(rest_);
  if (rest_.starts_with(',')) rest_.remove_prefix(1);
  rest_ = trim_left(rest_);
  if (!take_string(name_)) return false;
  rest_ = trim_left(rest_);
  if (!rest_.starts_with(':')) return false;
  rest_.remove_prefix(1);
  rest_ = trim_left(rest_);
  if (rest_.starts_with('"')) return take_string(value_);
  if (rest_.starts_with('{') || rest_.starts_with('[')) return take_nested(value_);
  const std::size_t end = std::min(rest_.find_first_of(",} \t\r\n"), rest_.size());
  value_ = rest_.substr(0, end);
  rest_.remove_prefix(end);
  return true;
}

logfmt_field_scanner::logfmt_field_scanner(std::string_view line)
    : rest_(line.substr(0, fields_bytes_max)) {}

bool logfmt_field_scanner::next() {
  rest_ = trim_left(rest_, " ");
  const std::size_t equals = rest_.substr(0, 64).find_first_of("= \"");
  if (equals == std::string_view::npos || equals == 0 || rest_[equals] != '=') return false;
  name_ = rest_.substr(0, equals);
  rest_.remove_prefix(equals + 1);
  const bool quoted = rest_.starts_with('"');
  if (quoted) rest_.remove_prefix(1);
  const std::size_t end =
      quoted ? find_closing_quote(rest_, 0) : std::min(rest_.find(' '), rest_.size());
  if (end == std::string_view::npos) return false;
  value_ = rest_.substr(0, end);
  rest_.remove_prefix(quoted ? end + 1 : end);
  return true;
}

bool names_a_date(std::string_view field) {
  constexpr std::array<std::string_view, 17> names{
      "time",     "ts",         "timestamp",    "@timestamp",
      "t",        "@t",         "date",         "datetime",
      "asctime",  "eventtime",  "start_time",   "time_local",
      "log_time", "timemillis", "time_iso8601", "__realtime_timestamp",
      "instant"};
  return std::any_of(names.begin(), names.end(), [&](std::string_view name) {
    return field.size() == name.size() &&
           std::equal(field.begin(), field.end(), name.begin(),
                      [](char a, char b) { return fold_ascii(a) == b; });
  });
}

std::string_view nested_date_in(std::string_view line) {
  const auto member = [](std::string_view object, std::string_view name) {
    if (!object.starts_with('{')) return std::string_view();
    for (json_field_scanner fields(object); fields.next();) {
      if (fields.name() == name) return fields.value();
    }
    return std::string_view();
  };
  if (!line.starts_with("{\"text\":")) return member(member(line, "_meta"), "date");
  // loguru's text and extra fields can be longer than a scanner's limit, but the time comes last.
  constexpr std::string_view key = "\"time\":";
  const std::size_t at = line.rfind(key);
  if (at == line.npos) return {};
  const std::string_view time = trim_left(line.substr(at + key.size()));
  return member(time, "repr").empty() ? std::string_view() : member(time, "timestamp");
}

bool stated_date::add(std::string_view value) {
  if (value.starts_with('{')) {
    constexpr int levels_max = 2;  // {"$date":{"$numberLong":"1797835507123"}}
    if (levels_ == levels_max) return false;
    ++levels_;
    const bool read = add_parts(value);
    --levels_;
    return read;
  }
  if (value.find("\\/") != value.npos && value.size() <= date_bytes_max) {  // PHP escapes slashes.
    std::string plain(value);
    std::erase(plain, '\\');
    return add(plain);
  }
  if (read_any_date(value, date_)) return true;
  const auto whole = read_whole_date(value);
  if (whole && whole->finest != date_text::part::day) {
    date_ = *whole;
    return true;
  }
  if (whole) {
    day_ = whole;
  } else if (const auto clock = read_whole_clock(value)) {
    clock_ = clock;
  } else {
    return false;
  }
  if (!day_ || !clock_) return false;
  date_ = *day_;
  date_.ns = clock_->ns;
  date_.zone = clock_->zone;
  date_.finest = clock_->finest;
  return true;
}

// Reads Log4j's {"epochSecond":1797835507,"nanoOfSecond":123000000}, protobuf's
// {"seconds":..,"nanos":..}, MongoDB's {"$date":"2026-12-21T06:45:07Z"}, Monolog's
// {"date":"2026-12-21 06:45:07",..}.
bool stated_date::add_parts(std::string_view object) {
  std::optional<date_text> second;
  std::int64_t ns = 0;
  for (json_field_scanner parts(object); parts.next();) {
    const std::string_view name = parts.name();
    if (name == "$date" || name == "date" || name == "$numberLong") return add(parts.value());
    if (name == "epochSecond" || name == "seconds") second = read_unix_time(parts.value());
    if (name == "nanoOfSecond" || name == "nanos") {
      std::string_view digits = parts.value();
      ns = take_number<std::int64_t>(digits).value_or(ns);
    }
  }
  constexpr std::int64_t second_ns = 1'000'000'000;
  if (!second || ns < 0 || ns >= second_ns) return false;
  date_ = *second;
  date_.ns += ns;
  return true;
}

std::optional<std::uint64_t> parse_stated_time(std::string_view text) {
  // Loki clients send Unix nanoseconds with every line, so this case skips the general parser.
  if (text.size() == unix_ns_digits && text.front() > '0') {
    if (const auto ns = parse_number<std::int64_t>(text)) return static_cast<std::uint64_t>(*ns);
  }
  const auto date = read_whole_date(text);
  if (!date || date->year == 0 || date->slashes == date_text::order::unclear) return std::nullopt;
  const auto ns = unix_ns(*date);
  return ns ? std::optional(static_cast<std::uint64_t>(*ns)) : std::nullopt;
}

bool is_ambiguous_date(std::string_view text) {
  const auto date = read_whole_date(text);
  return date && date->slashes == date_text::order::unclear;
}

std::uint64_t entry_time(std::string_view text, delivery& to) {
  const auto ns = parse_stated_time(text);
  // Senders use these values to ask for the arrival time.
  const bool is_omitted = text.empty() || text == "0" || text == "null" || text == "-";
  if (!ns && !is_omitted) to.count_unusable_date();
  return ns.value_or(0);
}

}  // namespace oklog::intake
