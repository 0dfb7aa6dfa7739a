// The loss log remembers what happened to lines that were not stored or delivered as they were
// written. Each node and agent has one, which the rest of the code reaches through report.h.
//
// Use only on the event loop thread, except where a function is marked as thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/metrics.h"
#include "oklog/base/seldom.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/env/guarded.h"
#include "oklog/loss/entry.h"
#include "oklog/loss/report.h"

namespace oklog::loss {

inline constexpr duration remembered_for = std::chrono::days(7);
// These limits apply to each source, which is a machine, or the subject of a node's own entries.
// Entries beyond them are summed up in one more entry per kind.
inline constexpr std::size_t entries_per_kind_max = 25;
inline constexpr std::size_t entries_max = 200;
// An agent repeats its ongoing entries this often. A node ends them after three missed reports.
inline constexpr duration agents_repeat_every = std::chrono::seconds(10);

// Hides the entries that had no event after `at`, and ends the problems that began before it.
struct dismissal {
  std::string code;     // Empty for all kinds.
  std::string subject;  // Empty for all subjects. An agent's host name or an ID matches too.
  wall_time at;

  bool covers(const entry& e) const;
};

struct slot;

class log {
 public:
  // Failed writes must not make a node unready, so `env.fs` should not be the watched file system.
  log(const env::environment& env, metrics_registry& registry);
  ~log();
  // Returns a copy of `e` whose reports go to this log.
  env::environment environment(env::environment e);

  // Loads the entries that were saved in `dir`, and saves them there from now on. A damaged
  // file is renamed, and is reported in an entry that lasts at most as long as the renamed file.
  env::awaitable<void> open(std::string dir);
  // Call this about once a second. It logs long stalls, and saves changes at a limited rate.
  env::awaitable<void> tick();
  // Saves all changes now. After a failure, tick() tries again.
  env::awaitable<void> flush();

  // Returns the entries that have neither expired nor been dismissed, in the order of merged().
  std::vector<entry> entries();
  // Stores the current totals of an agent's entries, and ends those of its conditions that are not
  // among them. The caller checks the topics, and converts the times to this node's clock.
  void accept(const std::string& agent, const std::string& host, std::vector<entry> all);
  void set_dismissals(std::vector<dismissal> all);

  // These are thread-safe, and are described in report.h.
  void report(kind_code code, event e);
  void report_end(kind_code code, std::string_view subject);

 private:
  friend class stall;
  struct counters {
    counter events;
    counter lines;
  };
  struct state {
    std::vector<slot> slots;
    std::vector<dismissal> dismissals;
    std::map<std::string, seldom, std::less<>> log_rates;  // Keyed by code.
    bool changed = false;
    bool has_new_entry = false;
  };

  env::awaitable<void> forget_deleted_damage();
  void count(const entry& e);
  slot slot_of(const stall& holder, const stall::state& held) const;

  env::environment env_;
  std::map<std::string, counters, std::less<>> counters_;  // Keyed by code.
  env::guarded<state> state_;
  std::vector<stall*> stalls_;
  std::string dir_;  // Empty until open() is called.
  boot_time saved_at_{};
  bool saving_ = false;
  bool save_failed_ = false;
  env::event saved_;
};

}  // namespace oklog::loss
