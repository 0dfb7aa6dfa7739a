// Reports that lines were lost, skipped, rejected, altered or stalled. Every report goes to the
// process's loss log (log.h), which writes the log line, counts the metrics and feeds the status.
//
//   loss::report(env, "file_replaced", {.subject = path, .lines = n});
//
// Each `code` must be in the table in kind_table.h. A report must never contain a line's text.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/fill_in.h"
#include "oklog/base/time.h"
#include "oklog/env/env.h"
#include "oklog/loss/kind_table.h"

namespace oklog::loss {

struct event {
  std::string subject = {};  // For example, the name of a file, a sender or an output.
  std::uint64_t lines = 0;   // Zero means that the number is unknown.
  // A token that is limited to some topics sees only entries with one of those topics.
  std::string topic = {};
  // The time range of the affected lines. Both ends default to the present time.
  std::optional<wall_time> from = {};
  std::optional<wall_time> to = {};
  named_values values = {};  // Further values for the kind's sentence and remedy.
  duration lasted = {};      // How long the condition has already lasted, if the caller knows.
};

// Thread-safe. It takes a lock, so report a batch of lines at once. If the process has no loss log,
// this only writes a log line.
void report(const env::environment& env, kind_code code, event e);
// Ends a series of events before the kind's `ends_after` has passed. Thread-safe.
void report_end(const env::environment& env, kind_code code, std::string_view subject);

// Holds one kind of condition, for any number of subjects, until it is ended or destroyed. Such a
// condition is neither saved nor dismissed. Use only on the event loop thread.
class stall {
 public:
  stall(const env::environment& env, kind_code code);
  ~stall();
  stall(const stall&) = delete;
  stall& operator=(const stall&) = delete;

  // Begins the condition for `e.subject`, or updates its details.
  void begin(event e);
  void end(const std::string& subject = {}) { subjects_.erase(subject); }
  // Begins or updates the condition for these subjects, and ends it for all others.
  void assign(std::vector<event> all);

 private:
  friend class log;
  struct state {
    event details;
    boot_time since;
    bool logged = false;
  };

  env::environment env_;
  kind_code code_;
  std::map<std::string, state> subjects_;
};

}  // namespace oklog::loss
