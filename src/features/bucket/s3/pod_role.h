// The role of a pod or a task, as AWS's variables describe it: where its keys are asked for, how,
// and what the answer says. Pure. No error quotes a token or a key.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/http/client.h"
#include "oklog/store/bucket_options.h"

namespace oklog::bucket {

struct expiring_keys {
  access_keys keys;
  std::optional<wall_time> expires = {};
};

// Web identity comes before the container's credentials, as in AWS's libraries. `variable` returns
// an empty text for one that is not set. Errors: not_found, if there is no role; invalid.
result<pod_role> find_pod_role(const std::function<std::string(const char*)>& variable,
                               const std::string& region);

// Error: invalid, if the token has control characters.
result<http::client_request> role_request(const pod_role& role, std::string_view token);
result<expiring_keys> read_role_answer(const pod_role& role, std::string_view token,
                                       unsigned status, std::string_view body);
// As a container's endpoint and EC2's metadata service give them.
result<expiring_keys> parse_json_keys(std::string_view text);

}  // namespace oklog::bucket
