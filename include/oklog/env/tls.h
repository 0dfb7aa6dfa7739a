// Provides TLS (1.2 or later) on top of any stream, and a listener that accepts both TLS and plain
// connections on one port. Loop thread only, although handshakes run on the thread pool.
//
// A connection that ends without close_notify may have been truncated by an attacker, so a read
// fails with errc::closed instead of returning 0 bytes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/metrics.h"
#include "oklog/base/time.h"
#include "oklog/env/caller.h"
#include "oklog/env/env.h"

namespace oklog::env {

// The contents of PEM files.
struct tls_texts {
  std::string cert;         // Our certificate followed by its chain. May be empty.
  std::string key;          // The private key for `cert`.
  std::string ca;           // The trusted CAs. If empty, the system's CAs are trusted.
  bool and_system = false;  // If true, the system's CAs are trusted in addition to `ca`.
};

struct certificate {
  std::string name;                // The certificate's subject.
  std::vector<std::string> hosts;  // Host names and IP addresses.
  wall_time begins{};
  wall_time expires{};
};

// Holds our validated certificate and trusted CAs. The object is immutable, so a reload creates a
// new one, and existing connections keep the keys that they started with.
class tls_keys {
 public:
  struct impl;
  explicit tls_keys(std::unique_ptr<impl> made);
  ~tls_keys();
  // Returns our certificate. Without one, the keys can be used by clients but not by a listener.
  const std::optional<certificate>& own() const;
  // Returns true if peers can authenticate with a certificate, which requires `tls_texts::ca`.
  bool knows_peers() const;
  const impl& inside() const { return *impl_; }

 private:
  std::unique_ptr<impl> impl_;
};

// This call blocks, because it may read the system's CAs. Fails with `invalid` and a message that
// identifies the faulty PEM text. An expired certificate is accepted (see `certificate::expires`).
result<std::shared_ptr<const tls_keys>> read_tls_keys(const tls_texts& pem);

// Runs a client handshake over `plain`, and verifies that the peer's certificate is valid for
// `host` (a name or IP address, without a port). An empty `host` accepts any certificate issued by
// `tls_texts::ca`, for peers whose certificates do not list their address. Fails with `invalid` if
// verification fails or the peer does not support TLS, and otherwise with `closed` or `timeout`.
awaitable<result<std::unique_ptr<stream>>> tls_client(environment env,
                                                      std::unique_ptr<stream> plain,
                                                      std::shared_ptr<const tls_keys> keys,
                                                      std::string host,
                                                      const char* ca_setting = default_ca_setting);

struct tls_counters {
  counter handshakes;
  counter failed;   // Counts failed handshakes.
  counter refused;  // Counts clients rejected for using TLS, or for not using it.
};

// Specifies when a listener chooses HTTP/2 for a client that offers it in the handshake (ALPN).
enum class http2_choice : std::uint8_t { never, unless_http1_offered, always };

// A connection that ended because its handshake failed, or because only one side wanted TLS.
struct tls_failure {
  std::uint16_t port = 0;  // The listener's port.
  endpoint client;
  std::string reason;
  bool abandoned = false;  // True if the client disconnected or fell silent during the handshake.
};
using tls_failure_observer = std::function<void(const tls_failure&)>;

// Specifies which connections a listener accepts.
struct tls_policy {
  // Called for each handshake. If it returns null, there is no certificate and TLS is rejected.
  std::function<std::shared_ptr<const tls_keys>()> keys;
  bool plain_too = true;  // If false, clients without TLS get an unencrypted error.
  tls_counters counters;
  // Unless this is `never`, plain HTTP/2 and POST requests are passed on even if `plain_too` is
  // false, and the server must refuse them. OTLP clients show only errors in their own protocol.
  http2_choice http2 = http2_choice::never;
  tls_failure_observer on_failure = {};  // May be empty.
};

// Wraps `plain` and distinguishes TLS from plain connections by their first three bytes. The first
// read waits for these bytes, so accept() never has to.
std::unique_ptr<listener> tls_listener(environment env, std::unique_ptr<listener> plain,
                                       tls_policy terms);

}  // namespace oklog::env
