// The steps around a request's handler that HTTP/1.1 and HTTP/2 have in common: deciding whether
// the request may proceed, refusing it, and recording the outcome.
#pragma once

#include <cstdint>
#include <list>
#include <optional>
#include <string_view>

#include "oklog/http/server.h"

namespace oklog::http {

// Holds one request's share of a limited resource, such as the memory for bodies.
class body_share {
 public:
  // `all` is the total of all shares, which is limited to `most`.
  body_share(std::uint64_t& all, std::uint64_t most) : all_(all), most_(most) {}
  ~body_share() { all_ -= held_; }
  body_share(const body_share&) = delete;
  body_share& operator=(const body_share&) = delete;

  // Grows the share to `bytes` in total. Returns false if that would exceed the limit.
  bool grow_to(std::uint64_t bytes) {
    if (bytes <= held_) return true;
    if (all_ + (bytes - held_) > most_) return false;
    all_ += bytes - held_;
    held_ = bytes;
    return true;
  }

 private:
  std::uint64_t& all_;
  std::uint64_t most_;
  std::uint64_t held_ = 0;
};

// Keeps a value in a list for the lifetime of this object.
template <class T>
class one_of {
 public:
  one_of(std::list<T>& all, T one) : all_(all), at_(all.insert(all.end(), one)) {}
  ~one_of() { all_.erase(at_); }
  one_of(const one_of&) = delete;
  one_of& operator=(const one_of&) = delete;

 private:
  std::list<T>& all_;
  typename std::list<T>::iterator at_;
};

// The timeouts use 503, because many log shippers do not retry after 408.
inline constexpr refusal slow_head{503, "the request headers took too long to arrive"};
inline constexpr refusal no_room{503, "too many large requests are in progress; try again later"};
inline constexpr refusal slow_body{503, "the request body stalled or arrived too slowly"};

// Each connection has one of these.
class admission {
 public:
  // All references must outlive this object. For `spare`, see serve_connection().
  admission(env::environment env, env::endpoint client, const router& routes,
            const server_limits& limits, server_metrics& metrics, server_state& state, bool spare);

  const router& routes() const { return routes_; }
  // Checks a request before its body is read. Either sets `req.who` or returns a refusal.
  std::optional<refusal> admit(request& req, const router::match& match, bool http2);
  std::uint64_t body_bytes_max(const request& req, const route& to) const;
  // Checks the complete body, and removes the framing from a gRPC call.
  std::optional<refusal> admit_body(request& req) const;

  // Returns options that encode responses in the protocol of `req`, which must outlive them.
  responder::options response_options(const request& req) const;
  env::awaitable<void> refuse(const request& req, refusal why, const router::match& match,
                              responder& out) const;
  // Sends an error if the handler of `found` has ended without a response.
  env::awaitable<void> ensure_response(const route& found, responder& out) const;
  // Reports a finished request to the metrics and the gate, reports a failure to the server's
  // observer, and logs the request if the node was too busy to serve it.
  void record(const request& req, std::string_view method, const route* found,
              const std::optional<refusal>& refused, const responder& out, boot_time started);
  // Reports to the gate that the client disconnected while it was sending the body.
  void record_hang_up(const request& req, const route& to);

  // Returns true if the connection occupies a place that is reserved for other routes.
  bool is_spare() const { return spare_; }
  // Returns true if the client has pushed lines for long enough, and should now reconnect.
  bool is_to_move(const route* to) const;

 private:
  std::uint64_t message_bytes_max(const route& to) const;
  // Returns the refusal's message, followed by the limit that the request has exceeded, if any.
  std::string with_limit(const refusal& refused, const route* to) const;

  env::environment env_;
  env::endpoint client_;
  const router& routes_;
  const server_limits& limits_;
  server_metrics& metrics_;
  server_state& state_;
  bool spare_;
  boot_time opened_;
};

// Runs the route's handler, and sends the error that it returns, if any.
env::awaitable<void> run_route(const route& found, const request& req, responder& out);

}  // namespace oklog::http
