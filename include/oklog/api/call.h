// The one way to ask a node, and the one reading of its refusals. Loop thread only.
//
//   const call_terms terms{.bytes_max = 1024, .node = of};
//   CO_TRY_LET(const std::string body, co_await call(client, get_request(url), terms));
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "oklog/base/ulid.h"
#include "oklog/env/scheduler.h"
#include "oklog/http/client.h"

namespace oklog::api {

// How long to wait for the head of an answer, and between two pieces of its body.
http::client_options peer_timeouts(duration head, duration gap = std::chrono::seconds(5));

http::client_request get_request(std::string url);
http::client_request post_request(std::string url, std::string body = {});
// A POST that changes nothing, and so may be repeated if a reused connection was closed.
http::client_request question(std::string url, std::string body);

// Nodes name themselves in one of these headers, since another may have taken over an address.
inline constexpr const char* node_header = "X-Oklog-Node";
inline constexpr const char* store_header = "X-Oklog-Store";

// An answer that is not the one that was asked for.
struct refusal {
  enum class origin {
    node,           // it has understood the request
    unknown_route,  // it runs an older version, or lacks the half that has the route
    access,         // the sentence says what to do about the token
    proxy,
  };
  unsigned status = 0;
  origin from = origin::node;
  std::string sentence;  // one line, safe on a terminal; may be empty
};
env::awaitable<refusal> read_refusal(env::environment env, http::client_response& answer);
// The same for an answer that was read already.
env::awaitable<refusal> read_refusal(env::environment env, const http::response_head& head,
                                     std::string_view body);

// The error for one status. Without a sentence it has the node's.
struct refusal_rule {
  unsigned status = 0;
  errc code = errc::unavailable;
  std::string_view sentence = {};
};

struct call_terms {
  std::uint64_t bytes_max = 64 << 10;  // of the body, for call()
  std::optional<ulid> node = {};       // who must answer; any other is a conflict
  const char* named_in = node_header;
  unsigned also = 0;  // a status that counts as an answer, besides 200

  std::span<const refusal_rule> rules = {};
  errc other_4xx = errc::unavailable;  // any 5xx without a rule is unavailable
  // For a node without the route. The feature ends the sentence "which does not know ...".
  errc unknown_route = errc::not_found;
  std::string_view feature = "this";
  // Rewords the error if no answer comes at all.
  error (*unanswered)(error, std::string_view url) = nullptr;
};
error error_of(const refusal& why, const call_terms& terms);

// The answer, with its body still to be read. Errors: those of the terms, and of the connection.
env::awaitable<result<http::client_response>> open_call(http::client by, http::client_request what,
                                                        call_terms terms = {});
// Its body.
env::awaitable<result<std::string>> call(http::client by, http::client_request what,
                                         call_terms terms = {});
// The body of an answer from the node `of`.
env::awaitable<result<std::string>> call_node(http::client by, http::client_request what, ulid of,
                                              std::uint64_t bytes_max);
// Nothing if the node answers 304.
env::awaitable<result<std::optional<std::string>>> call_unless_unchanged(http::client by,
                                                                         http::client_request what,
                                                                         call_terms terms);

}  // namespace oklog::api
