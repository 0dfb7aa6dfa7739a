#include "intake/syslog_message.h"

#include <algorithm>
#include <cstdlib>

#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/query/level.h"

namespace oklog::intake {
namespace {

constexpr unsigned priority_max = 191;
constexpr std::size_t host_bytes_max = 255;
constexpr std::size_t app_bytes_max = 128;

std::string_view next_word(std::string_view text) {
  return text.substr(0, text.find(' '));
}

std::string_view unless_nil(std::string_view word) {
  return word == "-" ? std::string_view() : word;
}

// Skips the zone name from Cisco's "clock timezone", which may be any word: " NewYork: %SYS-5-...".
void pass_typed_zone(std::string_view& text) {
  constexpr std::size_t zone_bytes_max = 32;
  const std::size_t end = text.substr(0, zone_bytes_max).find(": %");
  const bool is_word =
      end != text.npos && end > 1 && text[0] == ' ' && text.find_first_of(" :[", 1) == end;
  if (is_word) text.remove_prefix(end);
}

// Consumes a timestamp and its zone name, if present, but not the space or colon after them.
// Examples are "Dec 21 10:00:00", "Dec  1 2026 10:00:00.123 UTC", "2026 Dec 21 10:00:00" and
// "2026-12-21T10:00:00.123456+01:00".
std::optional<syslog_date> take_syslog_date(std::string_view& text) {
  std::string_view from = text;
  syslog_date date;
  date.clock_is_set = !from.starts_with('*') && !from.starts_with('.');
  if (!date.clock_is_set) from.remove_prefix(1);
  const bool iso = from.size() > 4 && from[4] == '-';
  const date_format format = iso ? date_format::year_first : date_format::month_first;
  // An impossible date such as "Dec 32" is still removed from the text.
  if (!read_date(format, from, date.written) && date.written.size == 0) return std::nullopt;
  from.remove_prefix(date.written.size);
  const std::string_view zone = date.written.zone_name;
  if (zone.empty()) {
    pass_typed_zone(from);
  } else if (zone != "UTC" && zone != "GMT") {
    date.written.zone.reset();  // Ignore other zone names, which are free text on network devices.
  }
  text = from;
  return date;
}

// <PRI>
void take_priority(std::string_view& text, syslog_message& m) {
  const std::size_t end = text.substr(0, 5).find('>');
  if (!text.starts_with('<') || end == text.npos) return;
  const auto priority = parse_number<unsigned>(text.substr(1, end - 1));
  if (!priority || *priority > priority_max) return;
  m.severity = *priority % 8;
  m.facility = *priority / 8;
  text.remove_prefix(end + 1);
}

// Returns the size of the structured data at the start of `text`, or npos if it is unterminated.
std::size_t data_size(std::string_view text) {
  bool quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (quoted && c == '\\') {
      ++at;
    } else if (c == '"') {
      quoted = !quoted;
    } else if (!quoted && c == ']' && !text.substr(at + 1).starts_with('[')) {
      return at + 1;
    }
  }
  return text.npos;
}

// Heroku's syslog drains send their token, "d." and a UUID, as the host. They never send structured
// data, so brackets such as those of Rails' request ids belong to the text.
bool is_heroku_drain(std::string_view host) {
  return host.size() == 38 && host.starts_with("d.") && host[10] == '-';
}

// Parses RFC 5424's "TIME HOST APP PID ID DATA TEXT" after "<PRI>1 ". Returns false on a mismatch.
bool read_new_form(std::string_view text, bool logplex, syslog_message& m) {
  if (text.starts_with("- ")) {
    text.remove_prefix(1);
  } else {
    m.date = take_syslog_date(text);
    if (!m.date) return false;
  }
  if (!text.starts_with(' ')) return false;
  text.remove_prefix(1);
  m.host = unless_nil(take_until(text, ' '));
  m.app = unless_nil(take_until(text, ' '));
  m.pid = unless_nil(take_until(text, ' '));
  m.id = unless_nil(take_until(text, ' '));
  if (logplex) {
    m.text = text;
    return true;
  }
  if (text.starts_with('[') && !is_heroku_drain(m.host)) {
    const std::size_t size = data_size(text);
    if (size != text.npos) {
      m.data = text.substr(0, size);
      text.remove_prefix(size);
      if (text.starts_with(' ')) text.remove_prefix(1);
    }
  } else if (next_word(text) == "-") {
    take_until(text, ' ');
  }
  text = without_mark(text);
  // rsyslog adds one space before messages it received as RFC 3164. More spaces are indentation.
  if (text.starts_with(' ') && !text.starts_with("  ")) text.remove_prefix(1);
  m.text = text;
  return true;
}

// Parses "1797847200.123 HOST TEXT" after "<PRI>1 ", which is the format of Meraki devices.
bool read_unix_form(std::string_view text, syslog_message& m) {
  const std::string_view time = take_until(text, ' ');
  const std::size_t point = time.find('.');
  if (point != 10 || !all_digits(time.substr(0, point)) || !all_digits(time.substr(point + 1))) {
    return false;
  }
  if (const auto date = read_unix_time(time)) m.date = syslog_date{*date};
  m.host = take_until(text, ' ');
  m.text = text;
  return true;
}

// Returns true if the word before a colon comes from a stack trace. Logback sends each line of a
// trace as a message without a tag, and usually indents it with a tab.
bool is_of_stack_trace(std::string_view word) {
  if (word.find_first_of("\t$") != word.npos || word == "Suppressed") return true;
  const std::string_view type = word.substr(word.find_last_of(".\\") + 1);
  if (type.empty() || type.front() < 'A' || type.front() > 'Z') return false;
  return type.ends_with("Exception") || type.ends_with("Error") || type.ends_with("Throwable");
}

// Takes "APP[PID]: " or "APP: ".
bool take_tag(std::string_view& text, syslog_message& m) {
  const std::size_t end = text.substr(0, app_bytes_max).find_first_of(" :[");
  // "%ASA-6-302013: " stays in the text, because people search for it.
  if (end == 0 || end == text.npos || text.front() == '%') return false;
  std::string_view behind = text.substr(end);
  std::string_view pid;
  if (behind.starts_with('[')) {
    const std::size_t close = behind.substr(0, app_bytes_max).find(']');
    if (close == behind.npos) return false;
    pid = behind.substr(1, close - 1);
    behind.remove_prefix(close + 1);
  }
  if (!behind.starts_with(':')) return false;
  const bool apart = behind.size() == 1 || behind[1] == ' ';
  if (!apart && pid.empty()) return false;
  const std::string_view app = text.substr(0, end);
  if (level_of_usual_word(app) != line_level::none) return false;
  if (app.starts_with('\t') || (pid.empty() && is_of_stack_trace(app))) return false;
  m.app = unless_nil(app);
  m.pid = pid;
  text = behind.substr(1);
  if (text.starts_with(' ')) text.remove_prefix(1);
  return true;
}

bool may_be_host(std::string_view word) {
  const auto fits = [](char c) {
    return is_alphanumeric(c) || c == '.' || c == '-' || c == '_' || c == ':';
  };
  return !word.empty() && word.size() <= host_bytes_max && word.back() != ':' &&
         std::all_of(word.begin(), word.end(), fits) &&
         level_of_usual_word(word) == line_level::none;
}

// Consumes a device's prefix before the date: ": ", "123: ", "123: router1: " or "123: 000120: ".
void take_device_marks(std::string_view& text, syslog_message& m) {
  constexpr int marks_max = 3;
  if (text.empty() || text.front() > ':') return;  // Most messages have no such prefix.
  std::string_view rest = text;
  syslog_message found;
  for (int i = 0; i < marks_max; ++i) {
    const std::size_t end = rest.substr(0, host_bytes_max).find(": ");
    if (end == rest.npos) return;
    const std::string_view mark = rest.substr(0, end);
    const bool numbers = mark.empty() || all_digits(mark);
    if (i == 0 && !numbers) return;
    if (!numbers && !may_be_host(mark)) return;
    (numbers ? found.sequence : found.host) = mark;
    rest.remove_prefix(end + 2);
    std::string_view dated = rest;
    if (!take_syslog_date(dated)) continue;
    m.sequence = found.sequence;
    m.host = found.host;
    text = rest;
    return;
  }
}

void read_old_form(std::string_view text, syslog_message& m) {
  take_device_marks(text, m);
  m.date = take_syslog_date(text);
  m.text = text;
  if (!m.date) {
    // Without a timestamp, a word with a colon counts as a program name only if it has a PID.
    const bool tagged = text.substr(0, app_bytes_max).find("]: ") != text.npos && take_tag(text, m);
    if (tagged && !all_digits(m.pid)) {
      m.app = m.pid = {};
    } else if (tagged) {
      m.text = text;
    }
    return;
  }
  if (text.starts_with(':')) {  // Devices send "Mar  1 00:00:01.123: %SYS-5-CONFIG_I: ...".
    text.remove_prefix(text.starts_with(": ") ? 2 : 1);
    m.text = text;
    return;
  }
  if (text.starts_with(' ')) text.remove_prefix(1);
  m.text = text;
  if (take_tag(text, m)) {  // Local programs send no host before the tag.
    m.text = text;
    return;
  }
  const std::string_view host = next_word(text);
  if (host.size() == text.size() || !may_be_host(host)) return;
  for (const std::string_view trace : {"Caused by: ", "Exception in thread ", "Traceback (most "}) {
    if (text.starts_with(trace)) return;
  }
  m.host = unless_nil(host);
  text.remove_prefix(host.size() + 1);
  if (text.starts_with(": ")) text.remove_prefix(2);  // "fw1 : %ASA-6-302013: ..."
  take_tag(text, m);
  m.text = text;
}

}  // namespace

std::optional<std::int64_t> seconds_of(const date_text& date, std::int64_t near) {
  const auto in = [&date](int year) {
    const auto ms = local_ms(date, year);
    return ms ? std::optional(*ms / 1000) : std::nullopt;
  };
  if (date.year != 0) return in(date.year);
  const int now = year_at(near * 1000);
  std::optional<std::int64_t> best;
  for (const int year : {now, now - 1, now + 1}) {
    const auto at = in(year);
    if (at && (!best || std::abs(*at - near) < std::abs(*best - near))) best = at;
  }
  return best;
}

syslog_message read_syslog_message(std::string_view line, bool logplex) {
  syslog_message m;
  take_priority(line, m);
  if (!m.severity) {  // The line is not syslog, so keep it unchanged.
    m.text = line;
    return m;
  }
  if (line.starts_with("1 ")) {
    syslog_message newer;
    newer.severity = m.severity;
    newer.facility = m.facility;
    const std::string_view rest = line.substr(2);
    if (read_new_form(rest, logplex, newer) || read_unix_form(rest, newer)) return newer;
  }
  read_old_form(line, m);
  return m;
}

std::optional<syslog_params::param> syslog_params::next() {
  while (!rest_.empty()) {
    if (rest_.front() == '[') {
      const std::size_t end = std::min(rest_.find_first_of(" ]"), rest_.size());
      id_ = rest_.substr(1, end - 1);
      rest_.remove_prefix(end);
      continue;
    }
    if (rest_.front() == ' ' || rest_.front() == ']') {
      rest_.remove_prefix(1);
      continue;
    }
    const std::size_t equals = rest_.find("=\"");
    if (equals == rest_.npos) break;
    param p{id_, rest_.substr(0, equals), {}};
    rest_.remove_prefix(equals + 2);
    const std::size_t end = std::min(find_closing_quote(rest_, 0), rest_.size());
    p.value = rest_.substr(0, end);
    rest_.remove_prefix(std::min(end + 1, rest_.size()));
    return p;
  }
  rest_ = {};
  return std::nullopt;
}

}  // namespace oklog::intake
