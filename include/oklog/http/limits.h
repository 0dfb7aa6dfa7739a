// Every limit of the server, with the answer that a client gets which goes over it.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/time.h"

namespace oklog::http {

// These limits apply to HTTP/2 in addition to those for any request.
struct http2_limits {
  // Requests in progress. Clients learn the first limit and wait. Above the second, they get 503.
  std::size_t streams = 100;
  std::size_t node_streams = 2048;
  std::uint64_t bodies_bytes = 48 << 20;  // The request bodies of one connection: 503.
  // A connection is closed if it exceeds one of the next three limits.
  unsigned continuations = 8;   // CONTINUATION frames for one request's headers.
  unsigned resets = 300;        // Streams that are reset within `resets_within`.
  unsigned node_resets = 10'000;
  duration resets_within = std::chrono::seconds(10);
  // A refused request's body is discarded for this long before the response is sent anyway.
  duration discard_wait = std::chrono::seconds(2);
  // After the first GOAWAY, requests that were already on their way are accepted for this long.
  duration goaway_wait = std::chrono::seconds(1);
  duration send_wait = std::chrono::seconds(30);  // A client that reads nothing is disconnected.
};

struct server_limits {
  std::size_t head_bytes = 16 << 10;        // request line and headers: 431
  std::size_t target_bytes = 8 << 10;       // 414
  std::size_t headers = 100;                // 431
  std::uint64_t body_bytes = 1 << 20;       // unless the route says otherwise: 413
  std::uint64_t bodies_bytes = 64 << 20;    // of all requests at once, of nodes' again: 503
  std::size_t chunk_extension_bytes = 256;  // 400

  duration head_wait = std::chrono::seconds(5);  // from a head's first byte to its end: 503
  // Without a byte of a next request: close. Clients that keep connections do so for 90 s.
  duration idle = std::chrono::seconds(150);
  // These two set the pace that a request body must keep (see base/upload_pace.h): 503.
  duration body_grace = std::chrono::seconds(10);
  std::uint64_t body_rate = 1 << 10;  // In bytes per second.
  // Connections by which lines are brought are closed after the next answer, so that a node that is
  // new gets its share.
  duration push_age = std::chrono::minutes(5);
  // A client may pause (a pager, a suspended laptop), not for ever: reset.
  duration send_stall = std::chrono::hours(1);

  // More: one that is idle, half a request or an answer that nobody reads is closed; else 503.
  std::size_t connections = 4096;
  // Beyond those, for routes that have a place of their own.
  std::size_t spare_connections = 256;
  duration reader_rest = std::chrono::seconds(5);  // after it an answer counts as not read
  // How often a connection is looked at while its request is answered: whether the client's machine
  // is still there, and whether it waits for a sign of life.
  duration look_every = std::chrono::seconds(5);
  // How long accepting rests when the process is out of descriptors.
  duration accept_rest = std::chrono::milliseconds(100);

  // Names (without port) that Host may have; empty: any. Others: 421.
  std::vector<std::string> hosts;
  // If this is set and returns true for a Host header, only pushes and public routes are served.
  std::function<bool(std::string_view host)> is_foreign_host;
  std::string usual_hosts;  // The error for such a host advises listing these names too.
  // If true, requests without TLS get 503. Only those in HTTP/2 get past the listener (env/tls.h).
  bool requires_tls = false;
  http2_limits http2;
};

}  // namespace oklog::http
