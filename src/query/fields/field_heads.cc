#include "oklog/query/field_heads.h"

#include <algorithm>
#include <array>
#include <unordered_set>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/base/utf16.h"
#include "oklog/query/fields.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/field_time.h"
#include "query/fields/framework_lines.h"
#include "query/fields/proxy_lines.h"
#include "query/fields/security_event.h"
#include "query/fields/visitor_text.h"

namespace oklog {
namespace {

std::string_view unless_dash(std::string_view word) {
  return word == "-" ? std::string_view() : word;
}

// Consumes a quoted string and one following space. Returns nullopt if `text` starts otherwise.
std::optional<std::string_view> take_quoted(std::string_view& text) {
  if (!text.starts_with('"')) return std::nullopt;
  const std::size_t end = find_closing_quote(text, 1);
  if (end == text.npos) return std::nullopt;
  const std::string_view inside = text.substr(1, end - 1);
  text.remove_prefix(end + 1);
  if (text.starts_with(' ')) text.remove_prefix(1);
  return inside;
}

// Returns the end of a leading [...][...], ignoring brackets in quoted values.
std::size_t data_end(std::string_view text) {
  std::size_t at = 0;
  while (at < text.size() && text[at] == '[') {
    while (at < text.size() && text[at] != ']') {
      if (text[at] == '"') at = std::min(find_closing_quote(text, at + 1), text.size() - 1);
      ++at;
    }
    ++at;
  }
  return std::min(at, text.size());
}

// Parses an RFC 5424 header. `text` begins after "<PRI>1 ".
std::optional<syslog_head> new_syslog_head(std::string_view text) {
  if (text.empty() || (text[0] != '-' && iso_time_end(text) == 0)) return std::nullopt;
  take_until(text, ' ');
  syslog_head head;
  head.host = unless_dash(take_until(text, ' '));
  head.app = unless_dash(take_until(text, ' '));
  head.pid = unless_dash(take_until(text, ' '));
  take_until(text, ' ');  // Skip the message ID.
  const std::size_t end =
      text.starts_with('[') ? data_end(text) : std::min(text.find(' '), text.size());
  if (text.starts_with('[')) head.data = text.substr(0, end);
  head.rest = without_mark(text.substr(std::min(end + 1, text.size())));
  return head;
}

// Parses APP[PID]: or APP: into `head`.
bool take_app(std::string_view word, syslog_head& head) {
  if (!word.ends_with(':')) return false;
  word.remove_suffix(1);
  const std::size_t bracket = word.rfind('[');
  if (word.ends_with(']') && bracket != word.npos) {
    const std::string_view pid = word.substr(bracket + 1, word.size() - bracket - 2);
    if (!all_digits(pid)) return false;
    head.pid = pid;
    word = word.substr(0, bracket);
  }
  head.app = word;
  return !word.empty() && word.find(':') == word.npos;
}

// Parses [ID NAME="VALUE" ...][...].
void list_params(std::string_view data, field_texts& texts, std::vector<head_field>& out) {
  std::string_view id;
  while (!data.empty()) {
    if (data[0] == '[') {
      const std::size_t end = std::min(data.find_first_of(" ]"), data.size());
      id = data.substr(1, end - 1);
      data.remove_prefix(end);
    } else if (data[0] == ' ' || data[0] == ']') {
      data.remove_prefix(1);
    } else {
      const std::size_t equals = data.find('=');
      if (equals == data.npos) return;
      const std::string_view name = data.substr(0, equals);
      data.remove_prefix(equals + 1);
      const auto value = take_quoted(data);
      if (!value) return;
      if (id.size() + name.size() >= field_name_bytes_max) continue;
      out.push_back({texts.joined(id, '.', name), texts.decoded(*value)});
    }
  }
}

// Returns the offset of the space before the first [ that is followed by a digit.
std::size_t access_time(std::string_view text) {
  for (std::size_t at = text.find('[', 1); at != text.npos; at = text.find('[', at + 1)) {
    if (text[at - 1] == ' ' && at + 1 < text.size() && is_digit(text[at + 1])) return at - 1;
  }
  return text.npos;
}

// Parses METHOD PATH PROTOCOL. The path may contain spaces, and the protocol may be missing.
void take_request(std::string_view asked, access_line& line) {
  const std::size_t space = asked.find(' ');
  if (space == asked.npos) return;
  line.method = asked.substr(0, space);
  line.path = asked.substr(space + 1);
  const std::size_t last = line.path.rfind(" HTTP/");
  if (last == line.path.npos) return;
  line.protocol = line.path.substr(last + 1);
  line.path = line.path.substr(0, last);
}

void pass_spaces(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
}

// This ignores the values of digits, so that it agrees for all lines of a template.
bool resembles_address(std::string_view word) {
  if (word.find_first_not_of("0123456789abcdef.:") != word.npos) return false;
  return std::ranges::count(word, '.') == 3 || std::ranges::count(word, ':') > 2 ||
         word.find("::") != word.npos;
}

// A visitor chooses the user name, which may contain spaces and imitate an address. If `front` has
// "ADDRESS - " before `client`, this corrects the line or removes the fields that are ambiguous.
void correct_client(std::string_view front, std::string_view client, access_line& line) {
  const std::string_view before(front.data(), client.data());
  for (auto dash = before.find(" - "); dash != before.npos; dash = before.find(" - ", dash + 1)) {
    const std::string_view first = before.substr(0, dash);
    const std::string_view address = first.substr(first.rfind(' ') + 1);
    if (!resembles_address(address) || !added_formats::uses_version_7()) continue;
    const std::string_view user = trim(front.substr(dash + 3), " ");
    const bool is_ambiguous = resembles_address(line.client);
    const bool has_columns = user.starts_with('-') || user.find(" -") != user.npos;
    line.client = is_ambiguous ? std::string_view() : first_forwarded_address(first, address);
    line.user = is_ambiguous || has_columns ? std::string_view() : user;
    return;
  }
}

// Parses CLIENT - USER, which may have extra text before it or one extra value after it.
bool take_client(std::string_view front, access_line& line) {
  const std::string_view whole = front;
  const char* const begin = front.data();
  const auto take_last = [&front] {
    front = front.substr(0, front.find_last_not_of(' ') + 1);
    const std::size_t space = front.rfind(' ');
    const std::string_view word = front.substr(space + 1);
    front = front.substr(0, space == front.npos ? 0 : space);
    return word;
  };
  std::string_view user = take_last();
  std::string_view own = take_last();  // the ident field
  if (front.empty()) return false;
  std::string_view client = take_last();
  if (client == "-" && !front.empty()) {
    user = std::exchange(own, client);
    client = take_last();
  }
  line.user = unless_dash(user);
  line.client = unless_dash(first_forwarded_address({begin, client.end()}, client));
  if (!front.empty()) correct_client(whole, client, line);
  return true;
}

// Returns true for a request such as "GET /tea HTTP/1.1", but not for other quoted text.
bool is_request(std::string_view quoted) {
  const std::size_t method = quoted.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ-_");
  if (method == quoted.npos || method < 3 || quoted[method] != ' ') return false;
  return quoted.substr(method + 1).starts_with('/') || quoted.find(" HTTP/") != quoted.npos;
}

// Parses STATUS BYTES after skipping at most `others` other values.
bool take_status(std::string_view& text, int others, access_line& line) {
  std::string_view rest = text;
  for (; others >= 0; --others) {
    pass_spaces(rest);
    if (take_quoted(rest)) continue;
    const std::string_view word = take_until(rest, ' ');
    if (word.size() != 3 || !all_digits(word)) continue;
    pass_spaces(rest);
    line.status = word;
    line.bytes = take_until(rest, ' ');
    if (!all_digits(line.bytes)) line.bytes = {};
    text = rest;
    return true;
  }
  return false;
}

struct access_value {
  std::string_view text;
  bool is_quoted = false;

  bool has_three_digits() const { return text.size() == 3 && all_digits(text); }
  bool is_missing() const { return text == "-" && !is_quoted; }
};

access_value take_access_value(std::string_view& text) {
  pass_spaces(text);
  const auto quoted = take_quoted(text);
  return {quoted ? *quoted : take_until(text, ' '), quoted.has_value()};
}

// Returns true for the codes that servers use, and so not for a port such as 443.
bool is_known_status(const access_value& value) {
  constexpr auto ranges =
      std::to_array<std::pair<std::string_view, std::string_view>>({{"100", "103"},
                                                                    {"200", "208"},
                                                                    {"226", "226"},
                                                                    {"300", "308"},
                                                                    {"400", "431"},
                                                                    {"444", "444"},
                                                                    {"451", "451"},
                                                                    {"494", "511"},
                                                                    {"520", "530"}});
  return value.has_three_digits() && std::ranges::any_of(ranges, [&](const auto& range) {
           return value.text >= range.first && value.text <= range.second;
         });
}

// Handles lines in which take_status() could mistake the size for the status, and returns false for
// all others. `earlier` is a possible status before the request, or "". The line gets no status if
// two values could be it. variable_guards.cc must guard every digit that this examines.
bool take_unusual_status(std::string_view& text, std::string_view earlier, access_line& line) {
  constexpr int others_max = 3;
  std::string_view rest = text;
  access_value value = take_access_value(rest);
  if (earlier.empty() && value.has_three_digits() && !value.is_quoted) return false;
  const access_value first = value;
  const std::string_view after_first = rest;
  bool passed_status = false;  // An earlier value may be the status in a notation such as [502].
  for (int others = 0; others <= others_max; ++others) {
    const access_value next = take_access_value(rest);
    const bool precedes_size = all_digits(next.text) || next.is_missing();
    if (value.has_three_digits() && !earlier.empty()) {
      if (precedes_size && value.text[0] >= '1' && value.text[0] <= '5') {
        text = rest;
        return true;
      }
    } else if (others == 0 && (value.has_three_digits() || value.is_missing()) && earlier.empty()) {
      const bool ends_numbers = trim_left(rest, " ").empty() || trim_left(rest, " ")[0] == '"';
      if (value.is_quoted ? precedes_size || next.text == "-" : precedes_size && ends_numbers) {
        line.status = unless_dash(value.text);
        line.bytes = unless_dash(next.text);
        text = rest;
        return true;
      }
    } else if (value.has_three_digits() && !value.is_quoted) {
      if (!passed_status || precedes_size) return false;
      text = {value.text.end(), text.end()};
      return true;
    }
    const std::string_view bare = trim(value.text.substr(value.text.find('=') + 1), "[]()',;");
    passed_status = passed_status || bare == "0" || access_value{bare}.has_three_digits();
    value = next;
  }
  if (earlier.empty()) return false;
  line.status = earlier;
  if (all_digits(first.text)) line.bytes = first.text;
  if (all_digits(first.text) || first.is_missing()) text = after_first;
  return true;
}

// Returns true if the text has a number, and then only pairs such as those that inputs append.
bool is_lone_number(std::string_view text) {
  if (!all_digits(take_access_value(text).text)) return false;
  const std::string_view next = take_access_value(text).text;
  return next.empty() || next.find('=') != next.npos;
}

// Parses the request, then the status and size. A server may log extra values before each part.
bool take_answer(std::string_view& text, access_line& line) {
  constexpr int others_max = 3;
  std::string_view earlier;
  bool follows_tls = false;
  for (int others = 0; others <= others_max; ++others) {
    const access_value value = take_access_value(text);
    const bool request = value.is_quoted && is_request(value.text);
    if (is_known_status(value)) earlier = value.text;
    if (value.text.ends_with(']')) earlier = {};  // A user name has imitated the time.
    if (others == 1) {
      follows_tls =
          value.text.starts_with("TLSv") || value.text.starts_with("SSLv") || value.is_missing();
    }
    if (!request && (!value.is_quoted || others > 0)) continue;
    // Apache's ssl_request_log has the client, the protocol and the cipher here, but no status.
    if (follows_tls && others == others_max && earlier.empty() && is_lone_number(text) &&
        added_formats::uses_version_7()) {
      return false;
    }
    access_line corrected = line;
    std::string_view rest = text;
    if (request && take_unusual_status(rest, earlier, corrected) &&
        added_formats::uses_version_7()) {
      line = corrected;
      text = rest;
    } else if (!take_status(text, request ? others_max : 0, line)) {
      continue;
    }
    take_request(value.text, line);
    return true;
  }
  return false;
}

std::string_view take_next_quoted(std::string_view& text) {
  constexpr int others_max = 3;
  std::string_view rest = text;
  for (int others = 0; others <= others_max && !rest.empty(); ++others) {
    pass_spaces(rest);
    if (const auto quoted = take_quoted(rest)) {
      text = rest;
      return *quoted;
    }
    take_until(rest, ' ');
  }
  return {};
}

// `time` is the offset of the space before the time.
std::optional<access_line> access_line_at(std::string_view text, std::size_t time) {
  const std::size_t end = text.substr(0, time + 40).find("] ", time);
  access_line line;
  if (end == text.npos || !take_client(text.substr(0, time), line)) return std::nullopt;
  text.remove_prefix(end + 1);
  if (!take_answer(text, line)) return std::nullopt;
  line.referer = unless_dash(take_next_quoted(text));
  line.agent = unless_dash(take_next_quoted(text));
  return line;
}

constexpr std::array<std::pair<std::string_view, std::string_view access_line::*>, 9>
    access_members{{
        {"client", &access_line::client},
        {"user", &access_line::user},
        {"method", &access_line::method},
        {"path", &access_line::path},
        {"protocol", &access_line::protocol},
        {"status", &access_line::status},
        {"bytes", &access_line::bytes},
        {"referer", &access_line::referer},
        {"agent", &access_line::agent},
    }};

}  // namespace

std::optional<syslog_head> syslog_head_of(std::string_view text) {
  if (const std::size_t end = syslog_priority(text).end; end > 0) {
    text.remove_prefix(end);
    if (text.starts_with("1 ")) return new_syslog_head(text.substr(2));
  }
  const std::size_t time = std::max(syslog_time_end(text), iso_time_end(text));
  if (time == 0 || time >= text.size() || text[time] != ' ') return std::nullopt;
  text.remove_prefix(time + 1);
  syslog_head head;
  head.host = take_until(text, ' ');
  const bool no_host = head.host.empty() || head.host.find_first_of("[]:=\"") == 0 ||
                       head.host.ends_with(':') ||
                       level_of_usual_word(head.host) != line_level::none;
  if (no_host || !take_app(take_until(text, ' '), head)) return std::nullopt;
  head.rest = text;
  return head;
}

std::optional<access_line> web_server_line_of(std::string_view text) {
  const std::size_t time = access_time(text);
  if (time == text.npos) return std::nullopt;
  if (auto line = access_line_at(text, time)) return line;
  // The user name may have imitated the time, so try the last time before the request.
  const std::size_t dash = text.substr(0, time).find(" - ");
  if (dash == text.npos) return std::nullopt;
  const std::string_view before = text.substr(0, dash);
  if (!resembles_address(before.substr(before.rfind(' ') + 1))) return std::nullopt;
  const std::size_t last = text.rfind(" [", text.find("] \"", time));
  if (last <= time) return std::nullopt;
  const std::optional<access_line> line = access_line_at(text, last);
  return line && added_formats::uses_version_7() ? line : std::nullopt;
}

std::vector<std::string_view> visitor_texts(std::string_view line) {
  std::vector<std::string_view> parts;
  const std::optional<access_line> request = web_server_line_of(line);
  if (!request) return parts;
  const std::size_t time = access_time(line);
  const std::string_view front = line.substr(0, line.find(" \"", time));
  const std::size_t user_end = front.rfind(" [");  // The user name may imitate the time.
  const bool has_date = front.find('/', time) < front.find(']', time);
  for (auto dash = front.find(" - "); dash < time; dash = front.find(" - ", dash + 1)) {
    const std::string_view before = front.substr(0, dash);
    const std::string_view word = before.substr(before.rfind(' ') + 1);
    const bool is_host = has_date && (word == before || word == request->client);
    if (!is_host && !resembles_address(word)) continue;
    if (dash + 3 < user_end) parts.push_back(front.substr(dash + 3, user_end - dash - 3));
    break;
  }
  std::string_view rest = line.substr(0, line.find('\n', front.size())).substr(front.size());
  for (pass_spaces(rest); !rest.empty(); pass_spaces(rest)) {
    if (const auto quoted = take_quoted(rest)) {
      parts.push_back(*quoted);
      continue;
    }
    // The server chooses the name of a pair such as level="warn", so its value is skipped.
    rest.remove_prefix(std::min(rest.find_first_of(" \"", 1), rest.size()));
    take_quoted(rest);
  }
  return parts;
}

std::optional<access_line> access_line_of(std::string_view text) {
  std::vector<head_field> fields;
  if (!list_proxy_fields(text, fields)) return web_server_line_of(text);
  access_line line;
  for (const auto& [name, member] : access_members) {
    const auto found = std::ranges::find(fields, name, &head_field::name);
    if (found != fields.end()) line.*member = found->value;
  }
  return line;
}

void list_head_fields(std::string_view text, field_texts& texts, std::vector<head_field>& out) {
  const auto add = [&out](std::string_view name, std::string_view value) {
    if (!value.empty()) out.push_back({name, value});
  };
  if (const auto head = syslog_head_of(text)) {
    add("host", head->host);
    add("app", head->app);
    add("pid", head->pid);
    list_params(head->data, texts, out);
  }
  if (list_proxy_fields(text, out)) return;
  if (const auto line = web_server_line_of(text)) {
    for (const auto& [name, member] : access_members) add(name, *line.*member);
  } else if (const auto event = security_event_of(text)) {
    for (std::size_t i = 0; i < event->head.size(); ++i) {
      add(security_head_names[i], unless_dash(event->head[i]));
    }
  } else {
    list_framework_fields(text, out);
  }
}

bool is_head_field(std::string_view name) {
  static const std::unordered_set<std::string_view> names = [] {
    std::unordered_set<std::string_view> all{"host", "app", "pid", url_path_field};
    for (const auto& member : access_members) all.insert(member.first);
    for (const std::string_view one : proxy_field_names()) all.insert(one);
    all.insert(security_head_names.begin(), security_head_names.end());
    return all;
  }();
  return names.contains(name);
}

}  // namespace oklog
