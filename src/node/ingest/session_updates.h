// Notifies open sessions when their welcome message is out of date because an ingester joined or
// left, retention changed, or the clock was adjusted. Use only on the event loop thread.
#pragma once

#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/cluster/membership.h"
#include "oklog/env/clock_steps.h"
#include "oklog/env/event.h"
#include "oklog/session/greeting.h"

namespace oklog::node {

// The retention periods by which an ingester replaces the timestamps of pushed lines.
struct push_retention {
  session::kept_times periods;
  bool is_settled = true;  // False after a start, until the other nodes have reported theirs.
};

class session_updates {
 public:
  // Signals `wake` on each change. Both constructor arguments must outlive the subscription.
  class subscription {
   public:
    subscription(session_updates& of, env::event& wake);
    ~subscription() { of_.waiting_.erase(place_); }
    subscription(const subscription&) = delete;
    subscription& operator=(const subscription&) = delete;

    // Returns true if anything has changed since the last call.
    bool take_change();

   private:
    session_updates& of_;
    std::list<env::event*>::iterator place_;
    std::uint64_t seen_;
  };

  // `clock` is the clock that timestamps lines. It must outlive this object.
  explicit session_updates(const env::clock& clock) : steps_(clock, std::chrono::seconds(1)) {}

  // Notifies the sessions if the welcome message has changed since the last call.
  void look(const membership& members, std::optional<session::kept_times> kept);
  const std::optional<session::kept_times>& kept() const { return last_.kept; }
  // The value is never null. It is immutable, so a push can read it on the thread pool.
  const std::shared_ptr<const push_retention>& retention() const { return retention_; }
  void set_retention(push_retention now) {
    retention_ = std::make_shared<const push_retention>(std::move(now));
  }

 private:
  struct facts {
    std::vector<std::string> ingesters;  // Sorted.
    ulid cluster;
    std::uint64_t since_steps = 0;
    std::optional<session::kept_times> kept;
    friend bool operator==(const facts&, const facts&) = default;
  };

  facts last_;
  std::shared_ptr<const push_retention> retention_ = std::make_shared<const push_retention>();
  env::clock_steps steps_;
  std::uint64_t version_ = 0;
  std::list<env::event*> waiting_;
};

}  // namespace oklog::node
