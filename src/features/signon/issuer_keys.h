// Keeps the issuer's keys: found by OpenID Connect discovery, and saved for a start at which the
// issuer is away. Loop thread only.
#pragma once

#include <string>
#include <string_view>

#include "features/signon/key_set.h"
#include "oklog/env/event.h"
#include "oklog/node/config.h"
#include "output/external_client.h"

namespace oklog::signon {

// Whether nobody on the way can replace what comes from there: https, or this machine.
bool is_safe_source(std::string_view url);

class issuer_keys {
 public:
  issuer_keys(env::environment env, const node::oidc_options& options, std::string directory);

  // Reads the saved keys, if they are this issuer's.
  env::awaitable<void> open();
  // Until stopped: fetches the keys now, and then again and again, so that withdrawn ones end.
  env::awaitable<void> run();
  // Has them fetched soon, but at most once a minute. If that is now, waits a few seconds for it.
  env::awaitable<void> refresh();

  const key_set& known() const { return keys_; }
  // Why the last attempt failed; empty: it did not.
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
  std::string saved_;  // the text of the keys on disk
  std::string trouble_;
  bool resting_ = false;
  bool wanted_ = false;  // since the last attempt
  env::event asked_;
  env::event fetched_;
};

}  // namespace oklog::signon
