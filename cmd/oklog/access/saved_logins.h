// Stores and renews the tokens that `oklog login` has obtained. They are in the file logins.json,
// next to the usual token file. A refresh token may be valid only once, so a command holds a lock
// from the moment that it reads the token until it has saved the next one.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "features/signon/provider.h"
#include "oklog/env/env.h"

namespace oklog::cmd {

struct saved_login {
  std::vector<std::string> addresses;  // The base URLs that may receive the ID token.
  signon::provider_options provider;
  std::string subject;  // The provider's ID for the user.
  std::string id_token;
  std::string refresh_token;  // Empty if the provider has issued none, or has rejected it.
  wall_time obtained{};       // This is the local time, which may differ from the provider's.
  duration lifetime{};

  bool needs_renewal(wall_time now) const;
  bool has_expired(wall_time now) const { return now >= obtained + lifetime; }
  // Returns true if the request goes to one of the addresses.
  bool covers(const env::address& to, std::string_view target) const;
  // Returns the addresses as a value for -store.
  std::string address_list() const;
  // Adopts the provider's tokens. Fails if the ID token is missing, or if it has another issuer,
  // audience or subject. Its signature is left for the nodes to verify.
  result<> accept(signon::token_response tokens, wall_time now);
};
using saved_logins = std::vector<saved_login>;

// Returns an empty string if there is no home directory.
std::string logins_file();
// Compares the host, port and path of two base URLs. The scheme does not select another cluster.
bool is_same_address(const std::string& a, const std::string& b);
// Returns null if there is no sign-in for this base URL.
saved_login* find_login(saved_logins& all, const std::string& base);

// These two functions block. A missing file is an empty list, and an empty list deletes the file.
result<saved_logins> read_logins(env::filesystem& fs);
result<> write_logins(env::filesystem& fs, const saved_logins& all);

// Waits until no other command is changing the file.
env::awaitable<result<std::unique_ptr<env::file_lock>>> lock_logins(env::environment env);

// Returns the sign-in for `base`, and renews it first unless another command has just done so.
// Fails with errc::not_found if the user must sign in again.
env::awaitable<result<saved_login>> renew_login(env::environment env, std::string base);

}  // namespace oklog::cmd
