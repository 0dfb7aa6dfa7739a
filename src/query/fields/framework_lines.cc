#include "query/fields/framework_lines.h"

#include <algorithm>
#include <array>
#include <optional>

#include "oklog/base/text.h"
#include "oklog/query/reading/earlier_rules.h"
#include "query/fields/byte_class.h"
#include "query/fields/quantity.h"

namespace oklog {
namespace {

// A request must begin within this many bytes, which leaves room for any logger's prefix.
constexpr std::size_t request_offset_max = 256;

// A format lists the words that stand before and after "METHOD TARGET [PROTOCOL]". A word may
// contain one placeholder in braces. Its name selects a check in fits_placeholder(), and it becomes
// a field unless it starts with a capital. A leading * matches any text up to a slash.
//
// A number after a path could be a duration or a size. Therefore every format needs further
// evidence, such as quotes, a protocol, or a duration next to the status.
struct request_format {
  std::string_view before;
  std::string_view after;
  bool needs_protocol = false;
  bool needs_version_7 = false;
};

constexpr std::array request_formats{
    request_format{"{client} -", "\" {status}"},             // Uvicorn
    request_format{"", "\" {status} {bytes}"},               // Django, aiohttp
    request_format{"{Status}", "\" {Number}", false, true},  // Either may be the status.
    request_format{"TLSv{Version} {Cipher}", "\" {Number}", false, true},  // ssl_request_log
    request_format{"SSLv{Version} {Cipher}", "\" {Number}", false, true},
    request_format{"{Zone}] {client} - -", "\" {Number}", false, true},  // the same without TLS
    request_format{"", "\" {status}"},                                   // PHP-FPM
    request_format{"", "\" from {client} - {status} {bytes}B"},          // chi
    request_format{"| {status} | {Duration} | {client} |", ""},          // Gin, Fiber
    request_format{"{client} -", "{status} {bytes} - {total_ms} ms"},    // morgan's "short"
    request_format{"", "{status} {bytes} - {total_ms} ms"},              // morgan's "tiny"
    request_format{"", "{status} {total_ms} ms - {bytes}"},              // morgan's "dev"
    request_format{"", "{status} {Duration}"},                           // Koa, Hono
    request_format{"", "{status} - {Duration}"},                         // Express middleware
    request_format{"", "{status} in {Duration}"},                        // Next.js
    request_format{"", "({total_ms} ms) {status}"},                      // Strapi
    request_format{"HTTP", "{status} [{Number}, {client}]"},             // Django Channels
    request_format{"{status}", "({client}) {total_ms}ms"},               // Tornado
    request_format{"{client} [{status}]:", ""},                          // PHP's built-in server
    request_format{"", "responded {status} in {total_ms} ms"},           // Serilog
    request_format{"finished {protocol}", "- {status} {bytes}"},         // ASP.NET Core 8
    request_format{"finished {protocol}", "{Any} {Any} - {status}"},     // ASP.NET Core 5 to 7
    request_format{"completed", "for {client}, {status}"},               // Gitea
    request_format{"{total_ms} {client} */{status} {bytes}", ""},        // Squid
    request_format{"", "=> generated {bytes} bytes in {total_ms} msecs ({protocol} {status})"},
    request_format{"", "{status}", true}};

struct found_request {
  std::string_view before;
  std::string_view method;
  std::string_view target;
  std::string_view protocol = {};
  std::string_view after = {};
};

bool is_request_method(std::string_view word) {
  constexpr std::array<std::string_view, 8> methods{"GET",  "POST",  "PUT",     "DELETE",
                                                    "HEAD", "PATCH", "OPTIONS", "CONNECT"};
  return std::ranges::find(methods, word) != methods.end();
}

bool is_response_status(std::string_view word) {
  return word.size() == 3 && word[0] >= '1' && word[0] <= '5' && all_digits(word);
}

bool is_plain_decimal(std::string_view word) {
  return !word.empty() && is_digit(word[0]) && word.find_first_not_of("0123456789.") == word.npos;
}

bool is_duration_word(std::string_view word) {
  if (word.empty() || !is_digit(word[0]) || !word.ends_with('s')) return false;
  return quantity_of(word).has_value() && !word.ends_with("bytes");
}

std::string_view take_first_word(std::string_view& text) {
  static constexpr byte_class gaps(whitespace);
  text = trim_left(text, " ");
  const std::string_view word = text.substr(0, gaps.find(text));
  text.remove_prefix(word.size());
  return word;
}

std::string_view take_last_word(std::string_view& text) {
  text = trim_right(text, " ");
  const std::string_view word = text.substr(text.find_last_of(" \t") + 1);
  text.remove_suffix(word.size());
  return word;
}

// Returns an IP address without its port, or an empty text if the word is not an address.
std::string_view client_address(std::string_view word) {
  if (word.starts_with('[')) return word.substr(1, word.find(']') - 1);
  if (word.find_first_not_of("0123456789abcdef.:") != word.npos) return {};
  const auto colons = std::ranges::count(word, ':');
  if (std::ranges::count(word, '.') == 3) {
    const std::size_t port = word.rfind(':');
    return port != word.npos && port > word.rfind('.') ? word.substr(0, port) : word;
  }
  return colons > 2 || word.find("::") != word.npos ? word : std::string_view();
}

// May shorten `value` to the part that becomes the field.
bool fits_placeholder(std::string_view name, std::string_view& value) {
  if (name == "status" || name == "Status") return is_response_status(value);
  if (name == "bytes") return value == "-" || all_digits(value);
  if (name == "total_ms" || name == "Number") return is_plain_decimal(value);
  if (name == "protocol") return value.starts_with("HTTP/");
  if (name == "Duration") return is_duration_word(value);
  if (name == "client") value = client_address(value);
  return !value.empty();
}

bool fits_format_word(std::string_view form, std::string_view word, std::vector<head_field>& out) {
  const std::size_t open = form.find('{');
  if (open == form.npos) return form == word;
  std::string_view prefix = form.substr(0, open);
  const std::string_view name = form.substr(open + 1, form.find('}') - open - 1);
  const std::string_view suffix = form.substr(open + name.size() + 2);
  if (prefix.starts_with('*')) prefix = word.substr(0, word.find('/') + 1);
  if (word.size() <= prefix.size() + suffix.size()) return false;
  if (!word.starts_with(prefix) || !word.ends_with(suffix)) return false;
  word = word.substr(prefix.size(), word.size() - prefix.size() - suffix.size());
  if (!fits_placeholder(name, word)) return false;
  if (name[0] >= 'a' && word != "-") out.push_back({name, word});
  return true;
}

bool fits_request_format(const request_format& format, found_request request,
                         std::vector<head_field>& out) {
  if (format.needs_protocol && request.protocol.empty()) return false;
  std::string_view form_word;
  for (std::string_view form = format.after; !form.empty();) {
    form_word = take_first_word(form);
    if (!fits_format_word(form_word, take_first_word(request.after), out)) return false;
  }
  if (form_word == "{status}") {
    const std::string_view unit = take_first_word(request.after);
    if (unit == "ms" || unit == "bytes" || unit == "times") return false;
  }
  for (std::string_view form = format.before; !form.empty();) {
    if (!fits_format_word(take_last_word(form), take_last_word(request.before), out)) return false;
  }
  return true;
}

// Returns the request whose target begins at `at`, if a method stands before it.
std::optional<found_request> request_with_target(std::string_view text, std::size_t at) {
  // Gin pads the method and quotes the path, and Fiber puts a bar between them.
  const std::string_view front = trim_right(text.substr(0, at), " |\"");
  if (front.size() == at) return std::nullopt;
  std::size_t begin = front.size();
  while (begin > 0 && front[begin - 1] >= 'A' && front[begin - 1] <= 'Z') --begin;
  found_request request{front.substr(0, begin), front.substr(begin), {}};
  if (!is_request_method(request.method)) return std::nullopt;
  // A quoted value, as in msg="GET /tea 200 3ms", is parsed as an embedded line instead.
  const std::size_t quote = request.before.rfind('"');
  if (quote != text.npos && request.before.substr(0, quote).ends_with('=')) return std::nullopt;
  if (request.before.ends_with('"')) request.before.remove_suffix(1);
  if (!request.before.empty() && is_alphanumeric(request.before.back())) return std::nullopt;

  const auto take_part = [&text] {
    static constexpr byte_class ends(" \"\t\r\n");
    const std::string_view part = text.substr(0, ends.find(text));
    text.remove_prefix(part.size());
    return part;
  };
  text.remove_prefix(at);
  request.target = take_part();
  // Hypercorn writes only the version of the protocol.
  if (text.starts_with(" HTTP/") || text.starts_with(" 1.1\"") || text.starts_with(" 2\"")) {
    text.remove_prefix(1);
    request.protocol = take_part();
  }
  request.after = text;
  return request;
}

// Every format has a slash at a known distance from its method. Most lines have few slashes or
// none, so searching for slashes is much faster than splitting the line into words.
std::optional<found_request> find_request(std::string_view text) {
  const std::string_view front = text.substr(0, request_offset_max);
  for (std::size_t at = front.find('/', 1); at != front.npos; at = front.find('/', at + 1)) {
    const char before = text[at - 1];
    std::size_t target = at;
    if (before == ':') {  // This may be the scheme of a URL.
      target = front.rfind(' ', at) + 1;
    } else if (before >= 'A' && before <= 'Z' && is_response_status(text.substr(at + 1, 3))) {
      std::string_view rest = text.substr(at);  // Squid writes "TCP_MISS/503 BYTES METHOD TARGET".
      for (int word = 0; word < 3; ++word) take_until(rest, ' ');
      target = text.size() - rest.size();
    } else if (before != ' ' && before != '"') {
      continue;
    }
    if (front.substr(0, at).find('\n') != front.npos) break;
    if (auto request = request_with_target(text, target)) return request;
  }
  return std::nullopt;
}

void add_request_fields(const found_request& request, std::vector<head_field>& out) {
  std::string_view path = request.target;
  if (!path.starts_with('/')) {
    if (const std::size_t scheme = path.find("://"); scheme != path.npos) {
      path.remove_prefix(scheme + 3);
    }
    path.remove_prefix(std::min(path.find('/'), path.size()));
  }
  out.push_back({"method", request.method});
  if (!path.empty()) out.push_back({"path", path});
  if (!request.protocol.empty()) out.push_back({"protocol", request.protocol});
}

// Rails and Phoenix log the response on a line of its own: "Completed 404 Not Found in 3ms" and
// "Sent 200 in 412µs".
bool list_response_fields(std::string_view text, std::vector<head_field>& out) {
  constexpr int reason_words_max = 4;
  const std::string_view front = text.substr(0, request_offset_max);
  for (const std::string_view verb : {"Completed ", "Sent "}) {
    const std::size_t at = front.find(verb);
    if (at == front.npos) continue;
    // Only a logger's prefix may come first, and Phoenix always writes one.
    const std::string_view prefix = front.substr(0, at);
    const bool rails = verb.front() == 'C';
    const bool begins = prefix.empty() || prefix.ends_with(": ") || prefix.ends_with("] ");
    if (!(rails ? begins : prefix.ends_with("[info] "))) continue;
    std::string_view rest = text.substr(at + verb.size());
    const std::string_view status = take_first_word(rest);
    if (!is_response_status(status)) continue;
    int reason_words = 0;
    std::string_view word = take_first_word(rest);
    for (; !word.empty() && word[0] >= 'A' && word[0] <= 'Z'; word = take_first_word(rest)) {
      ++reason_words;
    }
    if (reason_words > reason_words_max || (reason_words > 0) != rails) continue;
    if (word != "in" || !is_duration_word(take_first_word(rest))) continue;
    if (prefix.find('\n') != prefix.npos) continue;
    out.push_back({"status", status});
    return true;
  }
  return false;
}

bool list_request_fields(std::string_view text, std::vector<head_field>& out) {
  const std::optional<found_request> request = find_request(text);
  if (!request) return false;
  const std::size_t size = out.size();
  for (const request_format& format : request_formats) {
    if (!fits_request_format(format, *request, out) ||
        (format.needs_version_7 && !added_formats::uses_version_7())) {
      out.resize(size);
      continue;
    }
    add_request_fields(*request, out);
    std::ranges::sort(out.begin() + static_cast<std::ptrdiff_t>(size), out.end(), {},
                      [](const head_field& f) { return f.value.data(); });
    return true;
  }
  return false;
}

}  // namespace

bool list_framework_fields(std::string_view text, std::vector<head_field>& out) {
  if (!added_formats::enabled()) return false;
  if (!list_request_fields(text, out) && !list_response_fields(text, out)) return false;
  added_formats::note_match();
  return true;
}

}  // namespace oklog
