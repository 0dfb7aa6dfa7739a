// The request headers that choose how a file is sent, and whether at all (RFC 9110). Pure.
#pragma once

#include <string_view>

namespace oklog::http {

// Whether this value of Accept-Encoding allows `coding`, by name or as "*". "q=0" forbids it.
bool accepts_encoding(std::string_view header, std::string_view coding);

// Whether this value of If-None-Match names `etag`, which includes its quotes. Weak tags count,
// since proxies weaken the tags that they pass on.
bool matches_etag(std::string_view header, std::string_view etag);

}  // namespace oklog::http
