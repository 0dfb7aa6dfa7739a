// The default access lines of HAProxy, Envoy, Istio and AWS's load balancers.
#pragma once

#include <string_view>
#include <vector>

#include "oklog/query/field_heads.h"

namespace oklog {

// Appends the line's fields in the order of the text. False if it has none of these formats.
bool list_proxy_fields(std::string_view text, std::vector<head_field>& out);
// The names that these formats have, beside those of a request. Some come several times.
std::vector<std::string_view> proxy_field_names();

}  // namespace oklog
