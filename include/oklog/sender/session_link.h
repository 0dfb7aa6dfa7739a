// A forwarder's session with one ingester, and its handshake.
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
    std::uint64_t n;      // as the session counts it
    std::uint64_t block;  // as the spool does
    boot_time at;
  };

  session::client talk;
  update_handler hear_update;         // whoever reads the replies passes further welcomes to it
  env::address at;                    // as it was named
  std::deque<sent_block> unanswered;  // oldest first
  boot_time heard{};                  // its last answer
  boot_time busy_until{};             // until then it asks us to use another
  std::uint64_t told = 0;             // the number of the last holdings_report sent
  bool writers_done = false;          // nobody writes to it any more
};
using session_ptr = std::shared_ptr<session_link>;

// Appends a block, after announcing its streams if they are new to this session. Returns its number
// in the session.
std::uint64_t write_block(std::string& out, session::client& talk, const spooled_block& block,
                          std::string_view bytes, bool again);

class session_greeter final : public ingester_greeter {
 public:
  // Learns from an ingester's welcome, and decides whether it may get lines.
  using judge = std::function<result<>(const session::welcome&, const ingester_target&)>;

  // `has_labels`: see session::greeting.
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
  // Opens a session without the finder. Errors: as greet().
  env::awaitable<result<session_ptr>> open(ingester_target target);
  // Opens a second session with the same ingester.
  env::awaitable<result<session_ptr>> open_beside(const session_link& link);

  // An ingester has no sessions, or never answers a greeting, like Go's.
  bool met_old_one() const { return met_old_one_; }
  // It said so itself, and may be upgraded later. (One that never answers stores each greeting as a
  // line.)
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
  std::set<env::endpoint> denied_;
  // No token is sent over a plain connection until some ingester has answered a greeting: Go's
  // ingesters store greetings as lines.
  bool met_new_one_ = false;
  bool met_old_one_ = false;
  bool may_be_upgraded_ = false;
};

}  // namespace oklog::node
