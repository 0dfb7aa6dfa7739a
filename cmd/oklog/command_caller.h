// Authenticates a command or an agent to nodes, using its token (if any) and its trusted CAs.
//
// By default, the token is sent only over TLS or to this machine. Other requests omit the token, so
// they still work if the cluster needs none. The first such request prints a warning.
//
// A command without a token may use a sign-in from `oklog login`. That token follows the same rule,
// and is also sent only to the addresses that the user signed in to.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cmd/oklog/credentials.h"
#include "oklog/base/seldom.h"
#include "oklog/env/env.h"
#include "oklog/env/renewing_caller.h"

namespace oklog::cmd {

struct saved_login;

class command_caller final : public env::renewing_caller {
 public:
  command_caller(env::environment env, credentials given) : env_(env), given_(std::move(given)) {}

  // Reads the token and CAs with blocking I/O. Fails with `invalid` and a message for the user.
  result<> read();
  // Requires the certificate of a host that the user typed to match its name. Discovered nodes are
  // often listed by IP address, so any certificate from the private CA is enough for them.
  void expect(const env::address& typed) { typed_.insert(typed.host); }
  void expect(const std::string& typed_url);
  // Calls expect() and read() for a command that queries `base`, or for an agent. On failure, it
  // prints the error and returns the exit code.
  std::optional<int> begin(const flags& f, const std::string& base);
  std::optional<int> begin(const flags& f, const std::vector<env::address>& typed);
  // Uses the saved sign-in for the node at `base`, unless read() has found a token. Agents never
  // call this function. It blocks.
  result<> use_login(const std::string& base);
  // Returns an environment that uses this object as its caller.
  env::environment env();
  // Returns true if a request to `api` ("host:port") omitted the token because it was unencrypted.
  bool has_withheld_token_from(const std::string& api) const;
  // Makes errors explain a withheld token in full, for readers who do not see stderr.
  void explain_in_errors() { command_.clear(); }

  std::optional<env::tls_start> tls(const env::address& to) override;
  std::optional<env::proof_header> prove(const env::address& to, const env::stream& over,
                                         const env::outgoing_request& what) override;
  std::string token(const env::address& to, const env::stream& over) override;
  env::awaitable<std::string> refused(unsigned status) override;
  env::awaitable<void> reload() override;
  void hear_of_tls(const env::address& peer, bool does) override;
  void show_warning(std::string_view sentence) override;
  bool needs_renewal() const override;
  env::awaitable<result<>> renew() override;
  bool is_signed_in() const override { return known_.login != nullptr; }

 private:
  struct secrets {
    std::string token;
    std::string source;                         // Where the token came from, for messages.
    std::shared_ptr<const env::tls_keys> keys;  // If null, the system CAs are loaded on demand.
    std::shared_ptr<const saved_login> login;   // This is null unless `token` is empty.
  };
  result<secrets> load() const;
  result<> load_login(secrets& into) const;
  std::string login_token(const env::address& to, const env::stream& over, std::string_view target);
  std::string why_login_ended() const;
  std::string why_refused(unsigned status) const;
  bool may_send(const env::address& to, const env::stream& over);
  void note_withheld(const env::address& to, std::string reason);
  void warn(const std::string& warning) const;

  env::environment env_;
  credentials given_;
  secrets known_;
  seldom reload_failures_{std::chrono::minutes(1)};
  std::set<std::string> typed_;
  std::set<std::pair<std::string, std::uint16_t>> tls_peers_;
  bool file_typed_ = false;  // True if -token.file is on the command line.
  bool by_tls_ = false;      // True once TLS has been used.
  std::string command_;      // The name of the command. It is empty in an agent, which has a log.
  std::set<std::pair<std::string, std::uint16_t>> withheld_from_;
  std::string why_withheld_;  // Explains the last time that the token was withheld, with a remedy.
  std::string last_warning_;  // A command that makes many changes shows the node's warning once.

  std::string base_;  // The URL of the node that a command uses. It is empty in an agent.
  std::optional<error> renewal_failure_;
  boot_time next_renewal_{};  // After a failure, the provider is not contacted before this time.
  bool reported_login_end_ = false;
};

}  // namespace oklog::cmd
