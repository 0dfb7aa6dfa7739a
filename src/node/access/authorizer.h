// Authenticates and authorizes clients on all HTTP routes and ingest ports. Clients are identified
// by the access file (see access/rules.h), node signatures or web UI sessions. If there is no
// access file, all requests are allowed. Use only on the event loop thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "node/access/access_file.h"
#include "node/access/audit_log.h"
#include "node/access/client_addresses.h"
#include "node/access/cluster_keys.h"
#include "node/access/page_cookies.h"
#include "node/access/sender_pace.h"
#include "node/access/sign_on.h"
#include "node/cluster/membership.h"
#include "oklog/access/node_proof.h"
#include "oklog/api/status_api.h"
#include "oklog/base/hash.h"
#include "oklog/base/metrics.h"
#include "oklog/base/seldom.h"
#include "oklog/base/time.h"
#include "oklog/env/task_group.h"
#include "oklog/http/gate.h"
#include "oklog/node/config.h"

namespace oklog::node {

// Rate-limits repeated attempts with the same invalid token. Attempts are counted per address and
// token, so that one misconfigured client does not affect others that share its address. Excess
// attempts are rejected immediately rather than delayed.
class failed_token_limiter {
 public:
  static constexpr unsigned tries_max = 10;
  static constexpr duration within = std::chrono::minutes(1);
  static constexpr std::size_t kept_max = 4096;

  // `seed` must be random, so that an attacker cannot construct tokens with colliding hashes.
  explicit failed_token_limiter(std::uint64_t seed) : seed_(seed) {}

  // Counts an attempt. Returns false if the limit has been exceeded.
  bool may_try(std::string_view ip, std::string_view token, boot_time now) {
    if (seen_.size() >= kept_max) {
      std::erase_if(seen_, [&](const auto& one) { return now - one.second.since >= within; });
    }
    if (seen_.size() >= kept_max) seen_.clear();
    tries& t = seen_[xxh3_64(token, xxh3_64(ip, seed_))];
    if (t.times == 0 || now - t.since >= within) t = {now, 0};
    return ++t.times <= tries_max;
  }

 private:
  struct tries {
    boot_time since{};
    unsigned times = 0;
  };
  std::uint64_t seed_;
  std::unordered_map<std::uint64_t, tries> seen_;
};

// Identifies a client that relies on the access file's `open` line or sends a token without TLS.
// Operators need a list of these clients to lock a cluster down. Use only on the event loop thread.
struct client_key {
  std::string name;  // The client's name in the access file. May be empty.
  std::string from;  // The client's IP address.
  std::string does;  // The permission that the request required.
  auto operator<=>(const client_key&) const = default;
};

class client_history {
 public:
  static constexpr std::size_t clients_max = 100;
  // This period is long enough for a script that runs hourly to stay listed.
  static constexpr duration remembered = std::chrono::hours(2);

  struct visit {
    client_key who;
    boot_time last{};
    std::uint64_t times = 0;
  };

  // A handle that keeps a client listed while connected, because agents stay connected for weeks.
  using presence = std::shared_ptr<const bool>;

  presence note(const client_key& who, boot_time now) {
    const auto at = all_.find(who);
    if (at == all_.end() && all_.size() >= clients_max) forget_oldest();
    seen& s = at != all_.end() ? at->second : all_[who];
    s.last = now;
    ++s.times;
    return s.here;
  }
  // Returns the recently seen clients, with the most recent first.
  std::vector<visit> recent(boot_time now) const {
    std::vector<visit> out;
    for (const auto& [who, s] : all_) {
      const boot_time last = s.is_here() ? now : s.last;
      if (now - last < remembered) out.push_back({who, last, s.times});
    }
    std::stable_sort(out.begin(), out.end(),
                     [](const visit& a, const visit& b) { return a.last > b.last; });
    return out;
  }
  // Removes all clients except those that are still connected.
  void clear() {
    std::erase_if(all_, [](const auto& one) { return !one.second.is_here(); });
  }

 private:
  struct seen {
    boot_time last{};
    std::uint64_t times = 0;
    presence here = std::make_shared<const bool>(true);

    bool is_here() const { return here.use_count() > 1; }
  };
  void forget_oldest() {
    all_.erase(std::min_element(all_.begin(), all_.end(), [](const auto& a, const auto& b) {
      return std::pair(a.second.is_here(), a.second.last) <
             std::pair(b.second.is_here(), b.second.last);
    }));
  }
  std::map<client_key, seen> all_;
};

class authorizer final : public http::gate {
 public:
  // All arguments must outlive this object.
  authorizer(env::environment env, const config& c, const cluster_keys& keys,
             const membership& members, metrics_registry& registry);

  // Loads the access file, if there is one. The node must not start if this fails. The cluster keys
  // must already be loaded.
  env::awaitable<result<>> open();
  void start(env::task_group& tasks);
  env::awaitable<void> reload();

  // Returns true if access control is enabled. Otherwise, all requests are allowed.
  bool guards() const { return file_ != nullptr; }
  // Must not be called unless guards() is true.
  const access::rules& rules() const { return file_->rules(); }
  // Enables single sign-on. `people` must stay alive while the node accepts clients.
  void use_sign_on(sign_on& people) { sign_on_ = &people; }
  const cluster_keys& keys() const { return keys_; }
  // Explains why a user with a valid token matches no line of the access file.
  http::refusal refusal_for_groups(const access::person& who) const;

  // --- http::gate
  env::awaitable<void> prepare(const http::request& r) override;
  std::optional<http::refusal> admit(http::request& r, const http::route& to) override;
  std::optional<http::refusal> admit_body(const http::request& r) override;
  void finish(const http::request& r, const http::route& to,
              http::request_outcome outcome) override;
  bool may_stay(const http::request& r) override;

  // --- Ingest ports
  struct sender {
    std::string ip;
    std::string certified_name;
    bool secure = false;
    std::string_view token;
  };
  using verdict = std::variant<access::principal_ptr, http::refusal>;
  // Returns the sender's principal if it may write lines, or the reason for the denial.
  verdict admit(const sender& s);
  bool may_stay(const access::principal& g) const;
  // Sets the secret with which the built-in agent authenticates to this node's ports.
  void expect_own_agent(const std::string& secret);
  // Returns the rate limiter that is shared by all connections of the named client.
  sender_pace& pace_of(const std::string& name) { return paces_[name]; }
  const std::map<std::string, sender_pace>& paces() const { return paces_; }

  const page_cookies& pages() const { return pages_; }
  // `sign_outs` must be set before the node accepts clients, and stay alive while it does so.
  void use_sign_outs(sign_out_service& sign_outs) {
    sign_outs_ = &sign_outs;
    pages_.use_sign_outs(sign_outs);
  }
  sign_out_service& sign_outs() const { return *sign_outs_; }
  bool came_by_tls(const http::request& r) const { return r.secure || addresses_->of(r).by_tls; }
  // Returns the client's IP address, taking trusted proxies into account.
  std::string ip_of(const http::request& r) const { return addresses_->of(r).ip; }
  bool is_proxy(std::string_view ip) const { return addresses_->is_proxy(ip); }
  audit_log& audit() { return audit_; }

  // --- Status reporting
  const std::string& trouble() const;  // The error in the access file, or empty.
  std::vector<client_history::visit> by_open_line() const;
  std::vector<client_history::visit> tokens_in_clear() const;
  // Returns warnings about peers whose requests are rejected because of clock skew.
  std::vector<api::notice> skewed_clocks() const;
  // Returns warnings about recent requests in which a shared token overrode a user's ID token.
  std::vector<api::notice> ignored_identities() const;
  // Returns the IDs of nodes that would be denied access if the access file had no `open` line.
  std::vector<std::string> without_proof() const;

 private:
  result<> fits(const access::rules& r) const;
  // Sets r.who if the request is allowed. Otherwise, returns the reason for the denial.
  std::optional<http::refusal> authorize(http::request& r, const http::route& to);
  result<access::principal_ptr> prove(std::string_view header, const http::request& r);
  void note_skewed(const std::string& ip, std::string why);
  access::principal_ptr resume_page(const http::request& r) const;
  // Authorizes a request from a user whom sign_on::resume() has identified.
  std::optional<http::refusal> admit_signed_in(http::request& r, const http::route& to,
                                               const sign_on::verdict& user);
  std::string token_in(const http::request& r) const;
  std::optional<sign_on::verdict> identify(std::string_view token) const;
  verdict admit_by_rules(access::attempt a, std::string_view ip, bool encrypted);
  http::refusal refuse(const http::refusal& why, std::string_view ip, std::string_view what,
                       std::string_view person = {});
  void note_node(const ulid& id);
  void audit_read(const http::request& r);
  // Fills in the client of a refused request. Returns false if the client is a stranger.
  bool name_refused_client(const http::request& r, audit_event& event) const;

  env::environment env_;
  const config& config_;
  const cluster_keys& keys_;
  const membership& members_;
  std::string without_groups_claim_;  // denied::needs_groups_claim plus the claim's name.
  std::string own_agent_;             // The hash of the built-in agent's secret, or empty.
  std::optional<client_addresses> addresses_;
  std::unique_ptr<access_file> file_;
  audit_log audit_;
  access::replay_cache proofs_;
  failed_token_limiter failed_tokens_;
  client_history by_open_line_;
  client_history in_clear_;
  client_history with_ignored_identity_;
  std::map<ulid, boot_time> proven_;  // When each node last authenticated.
  struct skewed_peer {
    std::string why;
    boot_time last{};
  };
  std::map<std::string, skewed_peer> skewed_;  // Keyed by IP address.
  std::map<std::string, sender_pace> paces_;   // Keyed by client name. Never pruned.
  counter refused_;
  seldom refusals_;  // Rate-limits the log messages about denials.
  seldom bad_proofs_;
  sign_on* sign_on_ = nullptr;
  sign_out_service* sign_outs_ = nullptr;
  page_cookies pages_{env_, config_, keys_, members_};
};

}  // namespace oklog::node
