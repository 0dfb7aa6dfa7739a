// Reads and watches one etcd key through etcd's JSON gateway (/v3/..., or /v3beta/... before
// version 3.4). If an etcd member fails, the next member is tried. This class may be used only on
// the event loop.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "input/etcd/etcd_url.h"
#include "oklog/http/client.h"

namespace oklog::input {

struct etcd_value {
  std::optional<std::string> text;  // Nullopt if the key does not exist.
  std::uint64_t revision = 0;       // The revision of the etcd store at the time of the read.
};

class etcd_gateway {
 public:
  // `password` is called for each login.
  etcd_gateway(const env::environment& env, etcd_endpoint at,
               std::function<result<std::string>()> password);

  // Reads the key from the first etcd member that responds. Errors include the member's address.
  env::awaitable<result<etcd_value>> read(std::string key);
  // Waits until the key may have changed after `revision`. Also returns after an idle minute,
  // because a dead connection looks like an unchanged key. After an error, pause and reread the
  // key.
  env::awaitable<result<>> until_news(std::string key, std::uint64_t revision);

 private:
  // `path` is relative to the gateway's root, such as /v3.
  env::awaitable<result<http::client_response>> post(std::string path, std::string body);
  env::awaitable<result<http::client_response>> post_to(std::string path, std::string body);
  env::awaitable<result<std::string>> ask(std::string path, std::string body);
  env::awaitable<result<>> log_in();
  env::awaitable<result<etcd_value>> read_here(const std::string& key);
  env::awaitable<result<>> watch_here(const std::string& key, std::uint64_t revision);
  std::string here() const;
  void leave_member();

  env::environment env_;
  http::client client_;
  etcd_endpoint at_;
  std::function<result<std::string>()> password_;
  std::size_t member_ = 0;            // The index of the current etcd member.
  std::size_t root_ = 0;              // The index of the gateway root that last worked.
  std::optional<std::string> token_;  // An empty token means that etcd requires no login.
};

}  // namespace oklog::input
