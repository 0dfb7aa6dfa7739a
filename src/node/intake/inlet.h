// Writes pushed lines (see intake/delivery.h) from HTTP requests and ports to this ingester's log.
// It identifies the sender, chooses the topic, limits the timestamps, and waits until the lines are
// safely stored. Use only on the event loop thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "node/access/line_sender.h"
#include "node/ingest/ingester.h"
#include "node/intake/first_arrivals.h"
#include "node/intake/label_topics.h"
#include "node/intake/origins_start.h"
#include "oklog/api/intake_service.h"
#include "oklog/base/hash.h"
#include "oklog/base/time.h"

namespace oklog::node {

// Remembers requests whose lines reached the log but were not acknowledged, because the request
// timed out or the client left. This prevents a retry from storing duplicates. Event loop only.
template <class Outcome>
class unanswered {
 public:
  static constexpr std::size_t most = 1000;  // The oldest entries are evicted first.
  static constexpr duration remembered = std::chrono::minutes(10);

  // Records a request. `key` is a hash of its sender, URL and body.
  void note(const hash128& key, Outcome outcome, boot_time now) {
    if (all_.size() >= most) all_.pop_front();
    all_.push_back({key, now, std::move(outcome)});
  }

  // Removes and returns the outcome of an identical earlier request, if there is one.
  std::optional<Outcome> take(const hash128& key, boot_time now) {
    while (!all_.empty() && now - all_.front().since >= remembered) all_.pop_front();
    for (auto at = all_.begin(); at != all_.end(); ++at) {
      if (at->key != key) continue;
      Outcome found = std::move(at->outcome);
      all_.erase(at);
      return found;
    }
    return std::nullopt;
  }

 private:
  struct one {
    hash128 key;
    boot_time since;
    Outcome outcome;
  };

  std::deque<one> all_;
};

struct push_source {
  std::string input;  // The input's display name.
  std::string name;   // The client's name in the access file. May be empty.
  std::string ip;
  std::string topic;
  std::optional<topic_template> topics = {};  // See delivery_options for `topic` and `topics`.
  credential proof = {};
  std::string port = {};  // See sender_id.
  sender_id id() const { return {ip, proof, name, topics ? "" : topic, port}; }
};

// A sender that is connected to a port and has permission to write.
struct admitted_sender {
  push_source by;
  line_sender who;
};

// The position that the ingester's log must reach before a set of pushed lines is safely stored.
struct kept_mark {
  std::uint64_t before = 0;
  std::uint64_t serial = 0;
  std::uint64_t oldest_ms = ulid::ms_max;
  session::promise as = session::promise::fast;
};

class inlet final : public api::intake_service {
 public:
  // `in` and `auth` must outlive this object. `text_max` limits the total bytes of all requests in
  // progress.
  inlet(ingester& in, authorizer& auth, std::size_t text_max, const ingest_options& options);
  // Loads the requests that arrived shortly before a restart. Call it before accepting any lines.
  env::awaitable<void> open();

  env::awaitable<api::push_response> take(const http::request& r, std::string input,
                                          intake::decoder decode,
                                          api::body_release release) override;

  // Returns true while an HTTP request that has been accepted is waiting for its response.
  bool has_open_pushes() const { return open_pushes_ > 0; }

  // `exact` is called for each request to set delivery_options::exact.
  void follow(std::function<bool()> exact) { exact_ = std::move(exact); }
  origins_start& origins() { return origins_; }

  // --- Ports
  // Checks that a port's sender may write, and chooses its topic. Fails with `conflict` and a
  // message for the sender, which is also recorded in the input statistics. `client` is the
  // sender's address, which differs from `from.ip` behind a proxy.
  result<admitted_sender> admit(const authorizer::sender& from, std::string input,
                                std::string client);
  // Returns the settings for one delivery. They include the current time, so use them immediately.
  intake::delivery_options terms_of(const push_source& by, const line_sender& who);
  // Waits until the log has free space and labels can be stored. May fail with `cancelled`.
  env::awaitable<result<>> until_may_read();
  // Like until_may_read(), but waits only briefly for labels, because datagrams would be lost.
  env::awaitable<result<>> until_may_receive();
  // Ensures that a retry gets the same replaced timestamps as the first attempt. `key` is the
  // result of all.arrival_key(). Call it before put().
  env::awaitable<void> recall_first_arrival(std::uint64_t key, intake::delivery& all);
  // Writes the whole delivery to the log immediately, even during shutdown, because data that was
  // read from a port cannot be returned to the sender. Also reports rejected and changed entries.
  kept_mark put(intake::delivery all, const push_source& by, session::promise as);
  // Waits until the lines have reached the requested durability. May fail with `cancelled`, or
  // with `unavailable` if the stores made fewer replicas than were requested.
  env::awaitable<result<>> until_safe(kept_mark mark);
  bool is_proxy(std::string_view ip) const { return authorizer_.is_proxy(ip); }
  // Sends a final message and gives the client time to read it. `message` must outlive the call.
  env::awaitable<void> close_with(env::stream& to, std::string_view message) {
    return graceful_close(in_, to, message);
  }

  const label_topics& topics() const { return topics_; }
  input_stats& book() { return in_.book(); }
  void watch(connection_slots& of) { in_.watch(of); }
  const env::environment& environment() const { return in_.environment(); }

 private:
  struct refusal {
    unsigned status = 0;
    std::string why;
    rejection how = rejection::whole;
  };
  struct decoded;
  struct stored {
    kept_mark mark;
    api::push_response answer;
  };

  std::variant<push_source, refusal> admit(const http::request& r, const line_sender& who,
                                           std::string input) const;
  // Waits until the sender's request can be accepted, or returns the reason for rejecting it.
  env::awaitable<std::optional<refusal>> until_ready(line_sender& who);
  // Just after startup, waits briefly until the retention cutoff is known. Without it, the node
  // would replace timestamps that it kept before the restart, and so would not recognise retries.
  env::awaitable<void> until_cutoff_known();
  env::awaitable<api::push_response> take_from(const http::request& r, line_sender& who,
                                               const push_source& by, const intake::decoder& decode,
                                               const api::body_release& release, boot_time until);
  // Returns the response once the lines are safely stored, or an error if `until` passes first.
  env::awaitable<api::push_response> answer_once_safe(hash128 key, const push_source& by,
                                                      stored what, const api::body_release& release,
                                                      boot_time until);
  // Like until_safe(), but calls `release` before it waits for replicas.
  env::awaitable<result<>> release_until_safe(kept_mark mark, const api::body_release& release);
  // Rejects a push that requires replicas, and reports this to the loss log.
  api::push_response refuse_unreplicated(const push_source& by, std::string reason);
  api::push_response refuse(const push_source& by, refusal why);
  kept_mark mark_now(session::promise as) const;
  void add(batch records, kept_mark& to);
  push_source source_of(const http::request& r, std::string input) const;

  ingester& in_;
  authorizer& authorizer_;
  session::promise min_ack_;
  bool reported_unreplicated_ = false;
  std::uint64_t salt_;
  std::atomic<std::uint64_t> numbered_ = 0;
  std::uint64_t text_bytes_max_;
  std::atomic<std::uint64_t> text_bytes_ = 0;  // Summed over all requests in progress.
  unanswered<stored> unanswered_;
  first_arrivals arrivals_;
  origins_start origins_;
  std::optional<boot_time> cutoff_wait_ends_;
  std::size_t open_pushes_ = 0;
  std::function<bool()> exact_;
  label_topics topics_;
};

}  // namespace oklog::node
