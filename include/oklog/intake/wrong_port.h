// Detects clients that use the wrong protocol for a port. A syslog port accepts any text, so it
// would otherwise store their bytes as lines.
#pragma once

#include <string_view>

namespace oklog::intake {

// Returns true if a connection that begins with these bytes is an HTTP/1 request.
bool is_http_request(std::string_view first_bytes);

enum class browser_verdict {
  no,
  yes,
  unfinished_line,     // The first line is incomplete, and may become a request line.
  unfinished_headers,  // The request line is complete, but its headers have not all arrived.
};
// Checks whether a connection begins with a browser's HTTP request. Unlike a logged request or one
// from curl, that request has a Host header and a header that a web page cannot suppress.
browser_verdict check_for_browser(std::string_view first_bytes);

// These return a message that names the detected protocol and its correct port, or an empty string
// if no known protocol is detected. `relp` is true if the port expects RELP.
std::string_view wrong_stream_protocol(std::string_view first_bytes, bool relp);
std::string_view wrong_syslog_datagram(std::string_view datagram);

}  // namespace oklog::intake
