// Defines how a process secures its outgoing connections and authenticates itself. A node uses the
// cluster's key, and a command uses a token. Without a `caller`, connections are unencrypted and
// anonymous. Loop thread only.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "oklog/env/address.h"
#include "oklog/env/net.h"
#include "oklog/env/scheduler.h"

namespace oklog::env {

class tls_keys;

inline constexpr const char* default_ca_setting = "-tls.ca";

// The arguments for tls_client().
struct tls_start {
  std::shared_ptr<const tls_keys> keys;  // Never null.
  std::string host;                      // The name that the peer's certificate must have.
  // The flag or setting that an error suggests if the peer's CA is not trusted.
  const char* ca_setting = default_ca_setting;
};

// A request that is about to be sent.
struct outgoing_request {
  std::string_view method;
  std::string_view target;  // "/path?query"
  std::string_view body;
};

struct proof_header {
  std::string name;
  std::string value;
};

class caller {
 public:
  virtual ~caller() = default;

  // Called before each connection. Returns the TLS parameters if `to` requests TLS or is known to
  // accept it, and nullopt for an unencrypted connection.
  virtual std::optional<tls_start> tls(const address& to) = 0;
  // Returns the header that authenticates a request, if any. Called each time the request is sent.
  virtual std::optional<proof_header> prove(const address& to, const stream& over,
                                            const outgoing_request& what) = 0;
  // Returns the token to send in a session's greeting, or an empty string if there is none.
  virtual std::string token(const address& to, const stream& over);
  // Called after a 401 or 403 so that tokens can be reloaded. Returns an explanation and advice for
  // the user, or an empty string if the server's response needs no further explanation.
  virtual awaitable<std::string> refused(unsigned status);
  // Reloads the tokens and CA certificates.
  virtual awaitable<void> reload();
  // Records whether `peer` accepts TLS, as reported by another peer.
  virtual void hear_of_tls(const address& peer, bool does);
  // Called if a response carries a warning for the user. The text comes from the server.
  virtual void show_warning(std::string_view /*sentence*/) {}
};

// Returns true if the stream uses TLS or loopback, and is therefore safe from eavesdropping. Tokens
// may be sent only over such streams.
bool is_private(const stream& over);

}  // namespace oklog::env
