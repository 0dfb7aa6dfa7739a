// A job is an alert or managed output that one node runs for the whole cluster. job_scheduler.h
// picks the node, and if the job moves, the new node continues from the same journal.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "features/standing/node/state_journal.h"
#include "features/standing/standing_api.h"
#include "oklog/document/document.h"

namespace oklog::node {

inline constexpr duration job_stop_timeout = std::chrono::seconds(10);
// A job is restarted if the clock jumps by at least this much, because jobs read lines by time.
inline constexpr duration job_clock_step_min = std::chrono::seconds(5);

class standing_job {
 public:
  virtual ~standing_job() = default;
  // Runs until stop() is called, and then saves its progress and returns within `job_stop_timeout`.
  // Temporary failures are retried and shown in status(). The task is cancelled only after that
  // timeout, because a cancelled task cannot send anything (env/task_group.h).
  virtual env::awaitable<void> run() = 0;
  virtual void stop() = 0;
  // The scheduler calls this before run() if the previous job ended because the clock jumped.
  virtual void note_clock_step(duration /*step*/) {}
  virtual api::standing_status status() const = 0;
  // If the job is failing, returns when its first failed attempt began. A request that times out
  // has stalled the job for a long time before status() shows the failure.
  virtual std::optional<boot_time> failing_since() const { return std::nullopt; }
};

// Creates a job from a document that has passed validation. `journal` must outlive the job.
using job_factory = std::function<std::unique_ptr<standing_job>(
    const std::string& name, const document::edition& is, state_journal& journal)>;

// A journal is identified by the document's name and `born` (document.h), so a document that is
// deleted and recreated starts with an empty journal.
using journal_factory =
    std::function<std::unique_ptr<state_journal>(const document::title& of, const ulid& born)>;

}  // namespace oklog::node
