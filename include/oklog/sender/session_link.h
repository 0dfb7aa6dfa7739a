// Implements a forwarder's session with one ingester, including the handshake.
#pragma once

#include <deque>
#include <functional>
#include <set>

#include "oklog/forward/spool.h"
#include "oklog/sender/ingester_finder.h"
#include "oklog/session/client.h"

namespace oklog::node {

struct session_link final : ingester_link {
  using update_handler = std::function<void(const session::welcome&)>;

  explicit session_link(const session::greeting& how) : talk(how) {}

  struct sent_block {
    std::uint64_t n;      // The block's number in the session.
    std::uint64_t block;  // The block's number in the spool.
    boot_time at;
  };

  session::client talk;
  update_handler hear_update;         // Called for each welcome after the first.
  env::address at;                    // The address before name resolution.
  std::deque<sent_block> unanswered;  // Oldest first.
  boot_time heard{};                  // The time of the last reply.
  boot_time busy_until{};             // Until this time, prefer another ingester.
  std::uint64_t told = 0;             // The number of the last `backlog_report` sent.
  bool writers_done = false;          // True once no task writes to the session.
};
using session_ptr = std::shared_ptr<session_link>;

// Appends a block to `out`, after announcing any streams that are new to this session. Returns the
// block's number in the session.
std::uint64_t write_block(std::string& out, session::client& talk, const spooled_block& block,
                          std::string_view bytes, bool again);

class session_greeter final : public ingester_greeter {
 public:
  // Processes an ingester's welcome, and returns an error if lines must not be sent there.
  using judge = std::function<result<>(const session::welcome&, const ingester_target&)>;

  // See session::greeting for the meaning of `has_labels`.
  session_greeter(env::environment env, session::promise ack, bool has_labels, judge admit,
                  session_link::update_handler hear_update)
      : env_(env),
        ack_(ack),
        has_labels_(has_labels),
        admit_(std::move(admit)),
        hear_update_(std::move(hear_update)) {}

  env::awaitable<result<link_ptr>> greet(std::unique_ptr<env::stream> stream,
                                         ingester_target target, env::endpoint place,
                                         bool has_choice) override;
  bool denies_access(const env::endpoint& place) const override { return denied_.contains(place); }
  // Sets a task that must finish before a session with an accepted ingester can be used.
  void before_use(std::function<env::awaitable<void>()> task) { before_use_ = std::move(task); }
  // Opens a session without using the finder. The errors are the same as for greet().
  env::awaitable<result<session_ptr>> open(ingester_target target);
  // Opens a second session with the same ingester.
  env::awaitable<result<session_ptr>> open_beside(const session_link& link);

  // Returns true if an ingester reported that it does not support sessions, or ignored the greeting
  // as the original Go version does.
  bool met_old_one() const { return met_old_one_; }
  // Returns true if an ingester replied that it does not support sessions, so it is safe to try
  // again later. An ingester that never replies would store each greeting as a line.
  bool may_be_upgraded() const { return may_be_upgraded_; }

 private:
  // Checks that the other end understands greetings.
  env::awaitable<result<>> probe(std::unique_ptr<env::stream> stream, env::endpoint place);
  env::awaitable<result<session_ptr>> greet_once(std::unique_ptr<env::stream> stream,
                                                 env::address at, env::endpoint place);
  env::awaitable<result<session::welcome>> read_welcome(session_link* link);
  env::awaitable<std::string> why_refused(session::refusal no);
  bool has_token_for(const env::address& at, const env::stream& over) const;

  env::environment env_;
  session::promise ack_;
  bool has_labels_;
  judge admit_;
  session_link::update_handler hear_update_;
  std::function<env::awaitable<void>()> before_use_;
  std::set<env::endpoint> denied_;
  // No token is sent over a plain connection until some ingester has replied to a greeting, because
  // ingesters of the original Go version store greetings as lines.
  bool met_new_one_ = false;
  bool met_old_one_ = false;
  bool may_be_upgraded_ = false;
};

}  // namespace oklog::node
