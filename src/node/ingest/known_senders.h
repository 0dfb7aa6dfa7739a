// Remembers which senders have delivered lines in the last day, and reports rejections to the loss
// log, where only those of such senders can become a problem. The list is saved in -ingest.path,
// because the usual cause is a restart with new access or TLS settings. Use only on the event loop.
//
// A rejection is attributed to the sender's name if possible, and otherwise to its address (K49).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "oklog/access/principal.h"
#include "oklog/env/env.h"

namespace oklog::node {

struct credential {
  std::string name;  // The token's name in the access file, or empty.
  std::uint32_t hash =
      0;  // Identifies the token even after it has been revoked. 0 if there is none.
};
// `who` is null if the sender was not authenticated.
credential credential_of(const access::principal* who, std::string_view token);

struct sender_id {
  std::string ip;
  credential proof = {};
  std::string alias = {};  // If set, the status shows this instead of the name or address.
  std::string topic = {};  // Empty if the topic is unknown or there are several.
  std::string port = {};   // The port's name. If empty, the input has a port of its own.

  const std::string& key() const { return proof.name.empty() ? ip : proof.name; }
  const std::string& shown() const { return alias.empty() ? key() : alias; }
};

enum class rejection {
  whole,       // Nothing was accepted.
  connection,  // The same, but the sender had no chance to present a token.
  handshake,   // Like `connection`, but it counts only on a port to which the address delivered.
  partial,     // Other lines were accepted, or the sender is only over its rate limit.
  unreported,  // The rejection is routine, or the caller reports it to the loss log.
};

class known_senders {
 public:
  static constexpr duration remembered = std::chrono::hours(24);
  // This many senders without a name are remembered, and as many again that have one.
  static constexpr std::size_t addresses_max = 2000;
  // This many addresses are remembered, whichever senders use them.
  static constexpr std::size_t machines_max = 4096;

  explicit known_senders(env::environment env) : env_(env) {}

  env::awaitable<void> open(std::string directory);
  // Saves the list within seconds if it has a new sender, and otherwise hourly or after stop().
  env::awaitable<void> save_if_due();
  // Ignores all further rejections, because a node that is stopping rejects everybody.
  void stop() { stopped_ = true; }

  // Many clients share a proxy's address, so its deliveries say nothing about a rejected client.
  void set_proxy_check(std::function<bool(std::string_view)> is_proxy) {
    is_proxy_ = std::move(is_proxy);
  }

  void note_delivery(std::string_view input, const sender_id& from);
  // `lines` is 0 if the number is unknown.
  void note_rejection(std::string_view input, const sender_id& from, std::string_view why,
                      rejection how, std::uint64_t lines);

 private:
  struct sender {
    std::string ip;
    std::uint32_t hash = 0;
    std::string topic;
    wall_time delivered;
    // The following members are not saved.
    wall_time rejected;
    std::optional<boot_time> since_start;  // The last delivery since this node started.
    std::set<std::string> names;  // For an address, the named senders that have delivered from it.
  };
  using sender_map = std::map<std::string, sender, std::less<>>;

  // Everything that has delivered from one address.
  struct machine {
    std::string name;   // Empty if its senders have no name, or different ones.
    std::string topic;  // Empty if the topic is unknown or there are several.
    wall_time delivered;
    // The last delivery to each port. It is empty if an older version saved the list.
    std::map<std::string, wall_time, std::less<>> ports;
    // The following members describe the rejections since the last delivery, and are not saved.
    wall_time rejected;
    boot_time rejected_since;
    bool reported = false;  // True if the loss log has any of them under this address.
  };

  bool is_being_rejected(wall_time last_rejection) const;
  bool has_expired(wall_time delivered, wall_time rejected) const;
  void forget_expired();
  void note_machine(std::string_view port, const sender_id& from);
  machine* find_machine(std::string_view port, const sender_id& from, rejection kind);
  sender_map::iterator find(const sender_id& from, rejection how);
  void end_rejections(const std::string& key, sender& s);

  env::environment env_;
  std::string directory_;
  sender_map senders_;  // Keyed by sender_id::key().
  std::map<std::string, machine, std::less<>> machines_;  // Keyed by IP address.
  std::function<bool(std::string_view)> is_proxy_;        // May be empty.
  std::optional<boot_time> saved_at_;
  bool changed_ = false;
  bool has_new_ = false;
  bool saving_ = false;
  bool stopped_ = false;
};

}  // namespace oklog::node
