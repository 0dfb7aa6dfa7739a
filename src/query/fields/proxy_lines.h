// Parses the default access log formats of HAProxy, Envoy, Istio and the AWS load balancers.
#pragma once

#include <string_view>
#include <vector>

#include "oklog/query/field_heads.h"

namespace oklog {

// Appends the line's fields in text order. Returns false if the line has none of these formats.
bool list_proxy_fields(std::string_view text, std::vector<head_field>& out);
// Returns the field names in these formats, except method, path and protocol. Names may repeat.
std::vector<std::string_view> proxy_field_names();

// Returns the first address of the X-Forwarded-For list that ends with `last`, or one word before
// it. Returns `last` if there is no such list. REQUIRES: `last` is the end of `text`.
std::string_view first_forwarded_address(std::string_view text, std::string_view last);

}  // namespace oklog
