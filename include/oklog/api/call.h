// Sends HTTP requests to nodes and converts error responses. Use only on the event loop thread.
//
//   const call_terms terms{.bytes_max = 1024, .node = of};
//   CO_TRY_LET(const std::string body, co_await call(client, get_request(url), terms));
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "oklog/base/error_cause.h"
#include "oklog/base/ulid.h"
#include "oklog/env/scheduler.h"
#include "oklog/http/client.h"

namespace oklog::api {

// `head` limits the wait for the response headers, and `gap` limits the wait between body chunks.
http::client_options peer_timeouts(duration head, duration gap = std::chrono::seconds(5));

http::client_request get_request(std::string url);
http::client_request post_request(std::string url, std::string body = {});
// Creates a POST that has no side effects and can be retried if a reused connection was closed.
http::client_request question(std::string url, std::string body);

// Nodes send their ID in one of these headers, because another node may take over their address.
inline constexpr const char* node_header = "X-Oklog-Node";
inline constexpr const char* store_header = "X-Oklog-Store";

// Describes an error response.
struct refusal {
  enum class origin {
    node,           // The node understood the request but rejected it.
    unknown_route,  // The node is too old, or lacks the role (ingester or store) with this route.
    access,         // Access was denied. `sentence` explains what to do about the token.
    proxy,
  };
  unsigned status = 0;
  origin from = origin::node;
  std::string sentence;  // A one-line message that is safe to print. May be empty.
  error_cause cause = {};  // Its code is empty if the node gave none.
};
env::awaitable<refusal> read_refusal(env::environment env, http::client_response& answer);
// This overload is for a response whose body has already been read.
env::awaitable<refusal> read_refusal(env::environment env, const http::response_head& head,
                                     std::string_view body);

// Maps an HTTP status to an error. If `sentence` is empty, the node's own message is used.
struct refusal_rule {
  unsigned status = 0;
  errc code = errc::unavailable;
  std::string_view sentence = {};
};

struct call_terms {
  std::uint64_t bytes_max = 64 << 10;  // The largest response body that call() reads.
  std::optional<ulid> node = {};       // If set, a response from any other node is a `conflict`.
  const char* named_in = node_header;
  unsigned also = 0;  // A status other than 200 that also counts as success.

  std::span<const refusal_rule> rules = {};
  errc other_4xx = errc::unavailable;  // A 5xx status without a rule is always `unavailable`.
  // The error code to use if the node lacks the route. The message calls `feature` unsupported.
  errc unknown_route = errc::not_found;
  std::string_view feature = "this";
  // If set, this function rewrites the error when the request gets no response.
  error (*unanswered)(error, std::string_view url) = nullptr;
};
error error_of(const refusal& why, const call_terms& terms);

// Sends a request and returns the response with its body unread. `terms` maps statuses to errors.
env::awaitable<result<http::client_response>> open_call(http::client by, http::client_request what,
                                                        call_terms terms = {});
// Like open_call(), but reads and returns the response body.
env::awaitable<result<std::string>> call(http::client by, http::client_request what,
                                         call_terms terms = {});
// Like call(), but fails with `conflict` unless the response comes from the node with ID `of`.
env::awaitable<result<std::string>> call_node(http::client by, http::client_request what, ulid of,
                                              std::uint64_t bytes_max);
// Like call(), but returns nullopt if the node responds with 304.
env::awaitable<result<std::optional<std::string>>> call_unless_unchanged(http::client by,
                                                                         http::client_request what,
                                                                         call_terms terms);

}  // namespace oklog::api
