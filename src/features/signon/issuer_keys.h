// Fetches the issuer's signing keys through OpenID Connect discovery, and saves them so that a node
// can start while the issuer is down. Loop thread only.
#pragma once

#include <string>
#include <string_view>

#include "features/signon/key_set.h"
#include "oklog/env/event.h"
#include "oklog/node/config.h"
#include "output/external_client.h"

namespace oklog::signon {

// Returns true if responses from the URL cannot be altered in transit (HTTPS or loopback).
bool is_safe_source(std::string_view url);

// Validates the value of -oidc.proxy, which may be empty. `issuer` is empty if it is not known yet.
result<> check_provider_proxy(std::string_view proxy, std::string_view issuer);

// Returns a client for requests to the provider. `proxy` must have passed check_provider_proxy().
output::external_client provider_client(env::environment env, const std::string& ca_file,
                                        std::string_view proxy);

// Returns the URL of the issuer's OpenID configuration.
std::string discovery_url(std::string_view issuer);

// Returns the URL of the key set that the issuer's OpenID configuration names. Fails with
// errc::invalid if the configuration belongs to another issuer, or if the URL is not safe.
result<std::string> address_of_keys(std::string_view discovery, const std::string& issuer);

class issuer_keys {
 public:
  issuer_keys(env::environment env, const node::oidc_options& options, std::string directory);

  // Loads the saved keys if they belong to the configured issuer.
  env::awaitable<void> open();
  // Fetches the keys now and then periodically until cancelled, so that revoked keys stop working.
  env::awaitable<void> run();
  // Requests a fetch, at most once a minute. If the fetch starts now, waits a few seconds for it.
  env::awaitable<void> refresh();

  const key_set& known() const { return keys_; }
  // Returns the error of the last fetch, or "" if it succeeded.
  const std::string& trouble() const { return trouble_; }

 private:
  env::awaitable<result<std::string>> get(std::string url);
  env::awaitable<result<>> fetch();
  env::awaitable<result<>> save(std::string jwks);
  env::awaitable<void> fetch_and_rest();

  env::environment env_;
  std::string issuer_;
  std::string directory_;
  output::external_client client_;
  key_set keys_;
  std::string saved_;  // The text of the keys that are saved on disk.
  std::string trouble_;
  bool resting_ = false;
  bool wanted_ = false;  // True if a refresh was requested or the last fetch failed.
  env::event asked_;
  env::event fetched_;
};

}  // namespace oklog::signon
