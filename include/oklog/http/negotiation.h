// The request headers that choose how an answer is sent, and whether at all (RFC 9110). Pure.
#pragma once

#include <string_view>

#include "oklog/http/message.h"

namespace oklog::http {

// Whether a header of that name has `item` among its values, which commas separate. In any case.
bool lists(const header_list& headers, std::string_view name, std::string_view item);

// Whether this value of Accept-Encoding allows `coding`, by name or as "*". "q=0" forbids it.
bool accepts_encoding(std::string_view header, std::string_view coding);

// Whether this value of If-None-Match names `etag`, which includes its quotes. Weak tags count,
// since proxies weaken the tags that they pass on.
bool matches_etag(std::string_view header, std::string_view etag);

}  // namespace oklog::http
