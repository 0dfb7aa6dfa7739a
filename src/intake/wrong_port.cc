#include "oklog/intake/wrong_port.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>

#include "oklog/base/ascii.h"
#include "oklog/base/text.h"

namespace oklog::intake {
namespace {

constexpr std::array<std::string_view, 7> request_methods{"GET",   "HEAD",   "POST",   "PUT",
                                                          "PATCH", "DELETE", "OPTIONS"};

// Returns true if `line` is "METHOD /TARGET HTTP/1.1\r", or the beginning of such a line.
bool may_be_request_line(std::string_view line) {
  const std::size_t space = line.find(' ');
  const auto is_method = [&](std::string_view method) {
    return space == line.npos ? method.starts_with(line) : method == line.substr(0, space);
  };
  if (std::ranges::none_of(request_methods, is_method)) return false;
  take_until(line, ' ');
  if (!line.empty() && line.front() != '/') return false;
  take_until(line, ' ');
  return std::string_view("HTTP/1.1\r").starts_with(line);
}

// A Fluent Forward message is an array of two to four values, the first of which is a string.
bool is_fluent_message(std::string_view bytes) {
  if (bytes.size() < 2) return false;
  const auto array = static_cast<unsigned char>(bytes[0]);
  const auto tag = static_cast<unsigned char>(bytes[1]);
  return array >= 0x92 && array <= 0x94 && ((tag >= 0xa0 && tag <= 0xbf) || tag == 0xd9);
}

}  // namespace

browser_verdict check_for_browser(std::string_view first_bytes) {
  const bool has_line = first_bytes.find('\n') != first_bytes.npos;
  const std::string_view request = take_until(first_bytes, '\n');
  if (!may_be_request_line(request)) return browser_verdict::no;
  if (!has_line) return browser_verdict::unfinished_line;
  if (!request.ends_with(" HTTP/1.1\r")) return browser_verdict::no;
  bool has_host = false;
  bool has_browser_header = false;
  while (first_bytes.find('\n') != first_bytes.npos) {
    const std::string line = fold_ascii(take_until(first_bytes, '\n'));
    const std::size_t name_end = line.find_first_of(": ");
    if (!line.ends_with('\r') || name_end == line.npos || line[name_end] != ':') {
      return browser_verdict::no;
    }
    has_host |= line.starts_with("host:");
    has_browser_header |= line.starts_with("origin:") || line.starts_with("sec-fetch-") ||
                          line.starts_with("user-agent: mozilla/");
    if (has_host && has_browser_header) return browser_verdict::yes;
  }
  return browser_verdict::unfinished_headers;
}

bool is_http_request(std::string_view first_bytes) {
  // A web page can choose a URL that is too long to arrive at once.
  constexpr std::size_t long_target_bytes = 512;
  if (first_bytes.size() > long_target_bytes &&
      check_for_browser(first_bytes) == browser_verdict::unfinished_line) {
    return true;
  }
  std::string_view request = take_until(first_bytes, '\n');
  if (std::ranges::count(request_methods, take_until(request, ' ')) == 0) return false;
  take_until(request, ' ');
  if (request != "HTTP/1.1\r" && request != "HTTP/1.0\r") return false;
  // Require a header on the next line, because a log may itself consist of HTTP request lines.
  const std::string_view next = take_until(first_bytes, '\n');
  const std::size_t name_end = next.find_first_of(": ");
  return name_end == std::string_view::npos || next[name_end] == ':';
}

std::string_view wrong_stream_protocol(std::string_view first_bytes, bool relp) {
  if (is_http_request(first_bytes)) {
    return "this port does not accept HTTP; post to the -api port (7650), at /gelf for GELF or at "
           "/ingest/lines for other logs";
  }
  if (first_bytes.starts_with("PRI * HTTP/2.0\r\n")) {
    return "this port does not accept HTTP/2 or gRPC; send OTLP to the -api port (7650), or open a "
           "port for it with -ingest.otlp";
  }
  if (is_fluent_message(first_bytes)) {
    return "this port does not accept Fluent Forward; open a port for it with -ingest.fluent";
  }
  if (first_bytes.starts_with(std::string_view("2W\0", 3))) {
    return "this port does not accept the Beats protocol; point output.elasticsearch at the -api "
           "port (7650)";
  }
  const std::string_view first_line = first_bytes.substr(0, first_bytes.find('\n'));
  if (!relp && first_line.starts_with("1 open ") &&
      first_line.find(" relp_version=") != std::string_view::npos) {
    return "this port does not accept RELP; open a port for it with -ingest.syslog relp://:2514";
  }
  return {};
}

std::string_view wrong_syslog_datagram(std::string_view datagram) {
  // GELF is usually chunked, or compressed with gzip or zlib.
  for (const std::string_view magic :
       {"\x1e\x0f", "\x1f\x8b", "\x78\x01", "\x78\x9c", "\x78\xda"}) {
    if (datagram.starts_with(magic)) {
      return "this port does not accept GELF or compressed messages; open a port for GELF with "
             "-ingest.gelf";
    }
  }
  return {};
}

}  // namespace oklog::intake
