// Limits the number of connections to a port. When the port is full, a new connection evicts the
// longest-idle connection of the IP address with the most connections. An address that has its fair
// share of the connections can evict only its own. Use only on the event loop thread.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "oklog/env/env.h"

namespace oklog::node {

class connection_slots {
 public:
  // Selects how to evict a connection that has sent data. A half-close gives the client a second to
  // finish, whereas a reset makes the client's next write fail.
  enum class eviction { half_close, reset };

  // `what` is the port's name in messages, and `most` is the connection limit.
  connection_slots(const env::environment& env, std::string what, std::size_t most, eviction how)
      : env_(env), what_(std::move(what)), most_(most), how_(how) {}

  // Occupies one connection slot until it is destroyed. `from` must outlive this object.
  class place {
   public:
    place(connection_slots& all, env::stream& from);
    ~place();
    place(const place&) = delete;
    place& operator=(const place&) = delete;

   private:
    connection_slots& all_;
    const env::stream* from_;
  };

  // Assigns a slot to a new connection, evicting another if necessary. Returns null to reject it.
  // Call this right after accepting, so that two listeners cannot claim the same free slot.
  std::unique_ptr<place> admit(env::stream& from);
  // Like from.wait_readable(), but marks the connection as idle while waiting. The connection does
  // not count as idle while `answered` returns false, because a response is still pending.
  env::awaitable<result<>> wait(env::stream& from, std::function<bool()> answered = {});
  // Resets evicted connections that have not closed in time. Call this once a second.
  void close_evicted();

  // Returns a warning if senders were rejected in the last minute, or an empty string otherwise.
  std::string refusals() const;

 private:
  struct address {
    std::size_t present = 0;  // Excludes evicted connections.
    std::size_t all = 0;
  };
  struct sender {
    env::stream* from;
    std::map<std::string, address>::iterator at;
    bool has_sent = false;
    std::optional<boot_time> idle;
    std::function<bool()> answered;
    std::optional<boot_time> evicted;
  };
  bool may_evict(const sender& s, boot_time now) const;
  sender* choose_victim(const std::string& ip);
  void evict(sender& s);
  std::string taken() const;

  const env::environment& env_;
  std::string what_;
  std::size_t most_;
  eviction how_;
  std::list<sender> all_;  // Sorted by idle time, longest first.
  std::map<const env::stream*, std::list<sender>::iterator> found_;
  std::map<std::string, address> addresses_;
  std::size_t evicted_ = 0;  // Connections that were evicted but are still open.
  std::optional<boot_time> refused_;
};

}  // namespace oklog::node
