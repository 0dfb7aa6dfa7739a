// A client for external servers. TLS uses the system's certificate authorities by default, and the
// cluster's own keys and tokens are never sent. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/backoff.h"
#include "oklog/env/address.h"
#include "oklog/http/client.h"
#include "oklog/http/proxy_network.h"
#include "oklog/output/output.h"

namespace oklog::output {

struct external_response {
  unsigned status = 0;
  http::header_list headers;
  std::string body;  // At most 32 MiB.
};

class external_client {
 public:
  // The client uses these settings from `how`:
  //   ca.file         The certificate authorities to trust instead of the system's.
  //   user, password.file    The credentials for Basic authentication.
  //   token.file      A file that contains a bearer token.
  //   header.file     A file that contains a secret header, such as "Authorization: ApiKey ...".
  //   header          Headers without secrets, as "Name: value" lines. A name that suggests a
  //                   secret (Authorization, X-Api-Key) is rejected. Both `header` and
  //                   `header.file` replace any request header of the same name.
  //   proxy           An HTTP proxy, as http://HOST:PORT. HTTPS requests use CONNECT.
  //   proxy.user, proxy.password.file    The credentials for Basic authentication with the proxy.
  //   plain           If "yes", secrets are also sent over unencrypted connections. By default,
  //                   they are sent only over TLS or to this machine.
  // Other settings are ignored. Files are read before the first request, and again after a 401 or
  // 403. Errors refer to ca.file as `ca_setting`. If `fixed_proxy` is given, it replaces the
  // `proxy` settings.
  external_client(env::environment env, settings how, const char* ca_setting = "ca.file",
                  std::optional<http::proxy_options> fixed_proxy = std::nullopt);
  ~external_client();
  external_client(external_client&&) noexcept;

  // Validates the settings without reading any files. Fails with `invalid`.
  static result<> check(const settings& how);
  static const std::vector<std::string_view>& names();  // Lists the supported settings.
  // Returns the lower-case Content-Type from the `header` setting, or an empty string.
  static std::string content_type(const settings& how);

  // Returns the response whatever its status. After a 429 or 503 with Retry-After, it first waits
  // for that long, up to a minute. If the server has just closed a keep-alive connection, the
  // request is resent. Fails with `invalid` for a bad URL, certificate or file, or if a password
  // would be sent unencrypted. Fails with `timeout` after a minute without a response or a 30 s
  // stall within one. Other errors are `unavailable`, `closed` and `cancelled`.
  env::awaitable<result<external_response>> send(http::client_request what);
  void close_idle();
  // Opens a connection for a protocol other than HTTP. Only the `ca.file` setting applies.
  env::awaitable<result<std::unique_ptr<env::stream>>> connect(env::address to);

 private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

// Reads a secret from a file and trims surrounding whitespace. This call blocks. Fails with
// `invalid` if the file is unreadable, empty or world-readable.
result<std::string> read_setting_secret(env::filesystem& fs, const std::string& path);

// Returns the first line of a response body, shortened and escaped for use in an error message.
std::string response_excerpt(std::string_view body);

// If part of a batch was accepted, the rest is retried this many times, with increasing delays,
// before the whole batch fails.
inline constexpr unsigned tries_max = 5;
inline constexpr backoff partial_retry(std::chrono::milliseconds(500), std::chrono::seconds(8));

// Converts a status that applies to the whole request into an error. `busy`, `unavailable` and
// `timeout` are transient, while `invalid` means that an operator must follow the message's advice.
// `place` is the address that is shown to users. REQUIRES: the status is not 2xx.
error refusal_of(const std::string& place, const external_response& a);
// Returns true if a retry may succeed without any action by an operator.
bool is_transient(const error& e);

}  // namespace oklog::output
