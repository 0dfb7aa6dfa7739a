// What HTTP messages are to us: plain values, decoded once and checked strictly before anybody sees
// them. Header names are compared without case; the order of headers and parameters is kept.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/access/principal.h"
#include "oklog/env/net.h"

namespace oklog::http {

inline constexpr std::string_view plain_text = "text/plain; charset=utf-8";
// A successful response has this header if the user should be warned about the request's effect.
inline constexpr std::string_view warning_header = "X-Oklog-Warning";
// Marks the requests of outputs and alerts, so that a node never mistakes one for a request of the
// user who runs the sending process.
inline constexpr std::string_view relayed_header = "X-Oklog-Relayed";

// One bit each, so that a route can hold a set of them. TRACE, CONNECT and anything unknown never
// get as far as a request: they are answered with 405.
enum class method : std::uint8_t {
  get = 1,
  head = 2,
  post = 4,
  put = 8,
  del = 16,
  patch = 32,
  options = 64,
};
std::string_view name(method m);
std::optional<method> parse_method(std::string_view token);

// The methods of a route: allow(method::get, method::head).
class method_set {
 public:
  constexpr method_set() = default;
  constexpr method_set(method m) : bits_(static_cast<unsigned>(m)) {}
  constexpr bool has(method m) const { return (bits_ & static_cast<unsigned>(m)) != 0; }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr method_set operator|(method_set other) const {
    method_set both;
    both.bits_ = bits_ | other.bits_;
    return both;
  }

 private:
  unsigned bits_ = 0;
};
constexpr method_set operator|(method a, method b) {
  return method_set(a) | method_set(b);
}
// As the Allow header has it: "GET, HEAD".
std::string format(method_set methods);

struct header {
  std::string name;
  std::string value;
  friend bool operator==(const header&, const header&) = default;
};
using header_list = std::vector<header>;

bool same_name(std::string_view a, std::string_view b);
// The first one of that name; it points into `headers`.
std::optional<std::string_view> find(const header_list& headers, std::string_view name);

struct parameter {
  std::string name;
  std::string value;
  friend bool operator==(const parameter&, const parameter&) = default;
};

struct request {
  http::method method = http::method::get;
  std::string path;              // percent-decoded; begins with '/'; no "//", "." or ".." segments
  std::string target;            // in origin form, with the query string
  std::vector<parameter> query;  // form-decoded ('+' is a space); any bytes
  std::string host;              // "name:port", of the target or the Host header; may be empty
  header_list headers;
  std::string body;
  env::endpoint remote;
  bool secure = false;         // it came by TLS
  std::string certified_name;  // that the client's certificate proves; empty: nothing
  std::string_view port_name;  // Identifies the port that received it (see router::port_name()).
  bool http10 = false;
  access::principal_ptr who = access::anybody();  // never null
  // Adds `warning_header` to the response. It is set only while the request's handler runs.
  mutable std::function<void(std::string_view sentence)> warn = {};
  // The HTTP/1 connection that carried the request, or null. It lives as long as the handler runs.
  env::stream* connection = nullptr;

  std::optional<std::string_view> header(std::string_view header_name) const {
    return find(headers, header_name);
  }
  // The first of that name; nullopt where there is none ("?x" has x, with an empty value).
  std::optional<std::string_view> param(std::string_view parameter_name) const;
};

struct response_head {
  unsigned status = 0;
  header_list headers;

  std::optional<std::string_view> header(std::string_view header_name) const {
    return find(headers, header_name);
  }
};

}  // namespace oklog::http
