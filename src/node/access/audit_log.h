// The audit log has one line for each read, attempted change, sign-in and change to the access
// rules. Repeated events are logged once a minute with a count. Use only on the event loop thread.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "oklog/base/metrics.h"
#include "oklog/env/env.h"

namespace oklog::node {

struct audit_event {
  std::string did;                  // The kind of event, such as "read", "admin" or "access".
  std::string what;                 // The request path. For changes, it includes the parameters.
  std::string who;                  // The client's name in the access file.
  std::string by;                   // The authentication method.
  std::string from;                 // The client's IP address.
  std::vector<std::string> topics;  // The topics that were read. Empty means all topics.
  std::string method = {};          // If this is empty, the event has no outcome.
  unsigned status = 0;              // The HTTP status, or 0 if no response was begun.
  bool interrupted = false;         // True if the client did not get a complete response.
  // True if the identity provider knows the user, but the access file grants them nothing.
  bool is_outsider = false;
  auto operator<=>(const audit_event&) const = default;
};
// Formats an event as a JSON object without a trailing newline.
std::string to_json(const audit_event& d, std::uint64_t times);

class audit_log {
 public:
  // The maximum number of distinct events per minute, for each client and kind of event. Further
  // events are dropped and counted. Failed requests have their own limit, so that they cannot
  // displace successful ones. All outsiders count as one client, because they can have many names.
  static constexpr std::size_t events_max = 1000;
  static constexpr std::size_t failures_max = 100;
  static constexpr duration repeats_every = std::chrono::minutes(1);

  audit_log(env::environment env, metrics_registry& registry);

  // Sends audit lines to `sink` instead of the node's log. `sink` returns false if it is full.
  void write_to(std::function<bool(const std::string& line)> sink) { write_ = std::move(sink); }
  void note(const audit_event& d);
  // Logs an event without deduplication or rate limiting. Use this only for rare events.
  void note_each(const audit_event& d) { write(d, 1); }
  // Periodically logs the counts of repeated events, until the node stops.
  env::awaitable<void> run();

 private:
  struct recent_event {
    boot_time at{};
    std::uint64_t again = 0;  // The number of repeats since `at`.
  };
  using quota_key = std::tuple<std::string, std::string, bool>;
  static quota_key quota_for(const audit_event& event);
  void remember(const audit_event& event);
  void write(const audit_event& d, std::uint64_t times);
  void write_repeats();

  env::environment env_;
  std::function<bool(const std::string&)> write_;
  std::map<audit_event, recent_event> recent_;
  std::map<quota_key, std::size_t> quotas_used_;  // Counts the events in `recent_`.
  counter dropped_;
};

}  // namespace oklog::node
