// Creates both ends of a TLS connection with test certificates, in the real or simulated world.
#pragma once

#include <memory>
#include <string>

#include "oklog/env/env.h"
#include "oklog/env/tls.h"
#include "oklog/env/tls_authority.h"

namespace oklog::env {

using tls_keys_ptr = std::shared_ptr<const tls_keys>;

// Returns the test CA, which is created only once because generating keys is slow. It is valid from
// 2025 to 2035, which covers both the real and the simulated clock.
const tls_pair& test_authority();
// Returns a certificate issued by the test CA. It is currently valid unless you pass other times.
tls_pair test_pair(std::string name, std::vector<std::string> hosts, const char* begins = nullptr,
                   const char* expires = nullptr);
// Returns the keys of a node that trusts the test CA. Its certificate covers the name "server" and
// its real and simulated IP addresses.
tls_keys_ptr server_keys();
// Returns the keys of a client that trusts the test CA, with a certificate for `name` if given.
tls_keys_ptr client_keys(const std::string& name = "");

tls_policy terms_with(tls_keys_ptr keys, bool plain_too = true);

struct tls_ends {
  std::unique_ptr<listener> at;
  std::unique_ptr<stream> client;
  std::unique_ptr<stream> server;
  std::string refused;  // The error message, or empty if the connection succeeded.
};

// Listens on `server`, connects from `client`, and performs the handshake. The server drives its
// side of the handshake by reading.
awaitable<void> connect_tls_ends(environment server, environment client, std::string ip,
                                 tls_policy terms, tls_keys_ptr keys, std::string host,
                                 tls_ends* out);

// Reads until the end of the stream. If a read fails, appends "!" and the name of the error.
awaitable<std::string> all_of(stream& from);
// Writes `text` and then half-closes the stream.
awaitable<result<>> send_whole(stream& to, std::string text);

}  // namespace oklog::env
