// A server of the Model Context Protocol, for any transport: messages in, responses out. It serves
// the stateless revision and those with a handshake side by side, and remembers nothing but the
// calls that are running. Loop thread only.
#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <string>

#include "features/mcp/node_link.h"
#include "oklog/env/env.h"

namespace oklog::mcp {

inline constexpr std::size_t message_bytes_max = std::size_t{64} * 1024;
inline constexpr std::size_t batch_messages_max = 8;
inline constexpr std::size_t running_calls_max = 16;
// Clients and proxies usually give up after a minute.
inline constexpr duration call_time_max = std::chrono::seconds(50);

struct client {
  node_link& node;
  // Request ids are unique among clients of the same name, which can cancel each other's calls.
  // Empty: its calls cannot be cancelled by a message.
  std::string name;
  const http::header_list* headers = nullptr;  // of its HTTP request, if that is the transport
};

struct response {
  std::string text;        // one line of JSON, without a line feed; empty: nothing is to be sent
  unsigned status = 202;   // for HTTP
  bool handshake = false;  // it answers `initialize`
};

struct rpc_message;

class server {
 public:
  explicit server(env::environment env);
  ~server();

  // Answers one message, or a batch. Stopping the task cancels the calls in it.
  env::awaitable<response> answer(std::string text, const client& from);

 private:
  struct running_call;

  env::awaitable<void> answer_one(const rpc_message& m, const client& from, response& out);
  env::awaitable<response> call_tool(const rpc_message& m, const client& from);
  void cancel(const rpc_message& notification, const client& from);

  env::environment env_;
  std::list<running_call*> running_;
};

}  // namespace oklog::mcp
