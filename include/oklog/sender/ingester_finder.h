// Finds a forwarder its ingester. Targets are tried in turn, each beginning 0.3 s after the one
// before or once that has failed, and so are the places of one target: a dead one costs no more. As
// long as nobody takes us the names are resolved again and again, so that one that moves is found.
// Those that stand still with lines of ours are passed over. What makes a connection one that takes
// lines is the greeter's affair.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/backoff.h"
#include "oklog/base/metrics.h"
#include "oklog/base/ulid.h"
#include "oklog/env/address.h"
#include "oklog/env/task_group.h"
#include "oklog/sender/ingester_link.h"

namespace oklog::node {

// Commands recognize these log messages, so that they can reword them for a terminal.
inline constexpr std::string_view connect_failure_message = "cannot connect to an ingester";
inline constexpr std::string_view connect_success_message = "connected";

struct ingester_target {
  env::address at;
  std::optional<ulid> id;  // who must answer there, where another ingester has told us of it
};

class ingester_greeter {
 public:
  virtual ~ingester_greeter() = default;
  // Of a connection that stands. Errors: why it takes nothing of ours; conflict: that was said
  // already; invalid: no ingester listens there.
  virtual env::awaitable<result<link_ptr>> greet(std::unique_ptr<env::stream> stream,
                                                 ingester_target target, env::endpoint place,
                                                 bool has_choice) = 0;
  // Whether the last greeting there was refused for a missing or wrong token.
  virtual bool denies_access(const env::endpoint& /*place*/) const { return false; }
};

class ingester_finder {
 public:
  // `targets` in any order: they are shuffled. What is passed outlives it. `failures` counts
  // connections that were refused.
  ingester_finder(env::environment env, const std::vector<env::address>& targets,
                  ingester_greeter& greeter, counter& failures);
  // Others that may be asked from the next search on; those of the constructor stay.
  void set_learned(std::vector<ingester_target> learned);
  // Asked while nobody takes us: those who are known may all be gone by then.
  void set_source(std::function<std::vector<ingester_target>()> learned) {
    source_ = std::move(learned);
  }

  // Tries until one takes us; nullptr when stopped, and where none is left. What changes in `still`
  // meanwhile is heeded.
  env::awaitable<link_ptr> find(const std::vector<link_ptr>& still);
  // Asks each once, but for `from`, which is being given lines and takes none; nullptr where nobody
  // takes us, and when `from` takes some after all.
  env::awaitable<link_ptr> find_another(const std::vector<link_ptr>& still,
                                        const ingester_link& from);

  // Lines were taken: the next search begins with short waits.
  void lines_taken() { backoff_.reset(); }
  // No ingester listens there.
  void ban(const env::endpoint& place) { banned_.insert(place); }
  void stop() { stopped_ = true; }
  // Until the first connection, find() also gives up if every target denies access or does not
  // exist.
  void fail_fast() { fail_fast_ = true; }
  // Why the last attempt was in vain; empty once one was not.
  const std::string& last_failure() const { return last_failure_; }

 private:
  struct search;
  env::awaitable<link_ptr> find_among_known(const std::vector<link_ptr>& still);
  bool knows_others() const;
  env::awaitable<result<link_ptr>> connect_at(ingester_target target, env::endpoint place,
                                              bool has_choice);
  env::awaitable<void> try_target(std::size_t target, search* s);
  env::awaitable<bool> try_place(std::size_t target, env::endpoint place, bool has_choice,
                                 search* s);
  std::vector<env::endpoint> places_to_try(const std::vector<env::endpoint>& all,
                                           const search& s) const;
  env::awaitable<bool> is_unknown_host(const env::address& target);
  void begin_next_target(search& s);
  bool is_hopeless(const search& s) const;
  void found(const env::address& target, const env::endpoint& place);
  // `may_be_final` is false for a failure after which the finder always tries again.
  void failed(const env::address& target, const error& why, bool may_be_final);

  env::environment env_;
  std::vector<ingester_target> targets_;  // those that were named, then those learned
  std::size_t named_ = 0;
  std::function<std::vector<ingester_target>()> source_;  // of those learned; may be empty
  ingester_greeter& greeter_;
  counter& failures_;
  backoff backoff_;
  std::size_t next_target_ = 0;
  std::set<env::endpoint> banned_;
  bool stopped_ = false;
  bool fail_fast_ = false;
  bool connected_ = false;  // once
  std::string last_failure_;
  struct silence {
    boot_time until{};
    std::uint64_t warnings = 0;
  };
  std::map<std::string, silence> silent_;  // targets that have failed since the last connection
};

}  // namespace oklog::node
