// TLS (1.2 or later) as a stream over any other stream, and a listener that accepts TLS and plain
// connections on one port. Loop thread only; handshakes are computed on the pool.
//
// A connection that ends without close_notify may have been cut by an attacker, so it counts as a
// reset: errc::closed, not 0 bytes.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/metrics.h"
#include "oklog/base/time.h"
#include "oklog/env/env.h"

namespace oklog::env {

// The contents of PEM files.
struct tls_texts {
  std::string cert;         // ours, followed by its chain; empty if we have none
  std::string key;          // of `cert`
  std::string ca;           // the authorities that we trust; empty: those that the system trusts
  bool and_system = false;  // those of the system are trusted beside `ca`
};

struct certificate {
  std::string name;                // the subject
  std::vector<std::string> hosts;  // names and IPs
  wall_time begins{};
  wall_time expires{};
};

// Our certificate and the authorities that we trust, checked and ready. Immutable: new ones are a
// new object, and connections keep the one that they began with.
class tls_keys {
 public:
  struct impl;
  explicit tls_keys(std::unique_ptr<impl> made);
  ~tls_keys();
  // Without a certificate the keys can be used by clients, but not by a listener.
  const std::optional<certificate>& own() const;
  // Whether peers can authenticate with a certificate (tls_texts::ca was given).
  bool knows_peers() const;
  const impl& inside() const { return *impl_; }

 private:
  std::unique_ptr<impl> impl_;
};

// Blocks: it may read the system's authorities. Error: invalid, saying which of the three texts is
// wrong, and how. An expired certificate is not an error: see certificate::expires.
result<std::shared_ptr<const tls_keys>> read_tls_keys(const tls_texts& pem);

// Runs a client's handshake over `plain`, and checks that the peer's certificate is for `host`: a
// name or an IP, without a port. An empty `host` accepts any certificate from tls_texts::ca, for
// peers whose address is not among their names. Errors: invalid, if the certificate is expired, for
// other names or from an unknown authority, or the peer does not speak TLS; closed; timeout.
awaitable<result<std::unique_ptr<stream>>> tls_client(environment env,
                                                      std::unique_ptr<stream> plain,
                                                      std::shared_ptr<const tls_keys> keys,
                                                      std::string host);

struct tls_counters {
  counter handshakes;
  counter failed;   // handshakes
  counter refused;  // plain connections where TLS is required, TLS where there is no certificate
};

// Which connections a listener accepts.
struct tls_terms {
  // Called for each handshake. Null means no certificate, so that TLS clients are refused.
  std::function<std::shared_ptr<const tls_keys>()> keys;
  bool plain_too = true;  // false: plain clients get an error in their protocol
  tls_counters counters;
};

// Wraps `plain`, and tells TLS from plain connections by their first three bytes. The first read
// waits for those, never accept().
std::unique_ptr<listener> tls_listener(environment env, std::unique_ptr<listener> plain,
                                       tls_terms terms);

}  // namespace oklog::env
