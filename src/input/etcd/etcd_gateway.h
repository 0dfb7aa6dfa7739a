// One key of etcd, read and watched over the JSON gateway that each of its members has beside gRPC
// (/v3/..., before 3.4 /v3beta/...). Members are asked in turn: one that fails is left for the
// next. Loop thread only.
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
  std::optional<std::string> text;  // nothing: there is no such key
  std::uint64_t revision = 0;       // of the whole store, when it was read
};

class etcd_gateway {
 public:
  // `password` is asked for each login.
  etcd_gateway(const env::environment& env, etcd_place at,
               std::function<result<std::string>()> password);

  // Reads it from the first member that answers. An error names the member.
  env::awaitable<result<etcd_value>> read(std::string key);
  // Waits until the key may have changed after `revision`, or for a minute of silence, since a dead
  // connection looks like an unchanged key. After an error, pause and read it again.
  env::awaitable<result<>> until_news(std::string key, std::uint64_t revision);

 private:
  // `path` is one below the gateway's own.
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
  etcd_place at_;
  std::function<result<std::string>()> password_;
  std::size_t member_ = 0;            // the current one
  std::size_t root_ = 0;              // under which the gateway was found last
  std::optional<std::string> token_;  // empty: etcd needs no login
};

}  // namespace oklog::input
