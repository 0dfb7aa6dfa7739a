// Declares the kinds of alert receiver that use HTTP. Each kind has its own source file, and
// notify.cc has a table of all kinds. A kind is given only the settings that its table row lists.
// Loop thread only.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "oklog/base/json.h"
#include "oklog/output/notify.h"
#include "output/external_client.h"

namespace oklog::output {

using opened_notifier = result<std::unique_ptr<notifier>>;

// Each function that opens a receiver requires that the matching check function has succeeded.
bool is_hook(const std::string& address);
result<> check_hook(const std::string& address, const settings& how);
opened_notifier open_hook(env::environment env, const std::string& address, const settings& how,
                          const std::string& body_template);

bool is_alertmanager(const std::string& address);
result<> check_alertmanager(const std::string& address, const settings& how);
opened_notifier open_alertmanager(env::environment env, const std::string& address,
                                  const settings& how);

bool is_pagerduty(const std::string& address);
result<> check_pagerduty(const std::string& address, const settings& how);
opened_notifier open_pagerduty(env::environment env, const std::string& address,
                               const settings& how);

bool is_teams(const std::string& address);
result<> check_teams(const std::string& address, const settings& how);
opened_notifier open_teams(env::environment env, const std::string& address, const settings& how);

// Returns a message that contains an Adaptive Card for a Teams workflow to post.
ordered_json teams_message(const notice& n);
inline constexpr std::size_t teams_body_bytes_max = 28'000;

// Returns the host and port of an address, with the user name if it has one.
std::string server_in(const std::string& address);
// Rejects invalid HTTP settings, and any address that contains a user name or password.
result<> check_http_receiver(const std::string& address, const settings& how);
// Removes any non-JSON Content-Type, because that setting is meant for a webhook of the same rule.
settings for_json_api(settings how);

class http_notifier : public notifier {
 public:
  std::size_t at_once() const override { return 1; }
  bool needs_repeats() const override { return false; }
  void close_connections() override { server_.close_idle(); }

 protected:
  // `place` names the receiver in errors. `if_denied` is optional advice for a 401 or 403 response.
  http_notifier(env::environment env, std::string url, std::string place, settings how,
                std::string if_denied = "")
      : env_(env),
        url_(std::move(url)),
        place_(std::move(place)),
        if_denied_(std::move(if_denied)),
        server_(env, std::move(how)) {}

  // Returns the status and the start of the response. The default Content-Type is JSON.
  env::awaitable<result<std::string>> post(std::string body, http::header_list headers);
  env::awaitable<result<std::string>> post(std::string body);
  // Posts the notices, and posts shorter versions for as long as they are rejected as too large.
  using body_writer = std::function<std::string(const std::vector<notice>&)>;
  env::awaitable<result<std::string>> post_notices(std::vector<notice> all, body_writer body,
                                                   http::header_list headers);
  const env::environment& environment() const { return env_; }

 private:
  env::environment env_;
  const std::string url_;
  const std::string place_;
  const std::string if_denied_;
  external_client server_;
  bool too_large_ = false;  // True if the last request may have been rejected for its size.
};

}  // namespace oklog::output
