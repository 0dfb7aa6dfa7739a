// Connects a query's matches, an output and the saved progress to run one `oklog output run` or
// managed output. Use this code only on the event loop thread.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "features/standing/node/matches.h"
#include "features/standing/node/position_search.h"
#include "features/standing/node/transfer_progress.h"
#include "node/erasures/erasure_source.h"
#include "oklog/env/event.h"
#include "oklog/output/batch_sender.h"
#include "oklog/output/refused.h"

namespace oklog::node {

class transfer_loop {
 public:
  // `kept` must outlive this object. `refused` may be null.
  transfer_loop(env::environment env, reading what, std::unique_ptr<output::output> to,
                std::unique_ptr<output::refused_records> refused, state_journal& kept);

  // Makes the loop skip erased records from now on. `source` must outlive this object.
  void use_erasures(const erasure_source& source) { erasures_ = &source; }
  // Makes the loop follow the plan of `search`, which must outlive this object. While lines are
  // held back, run() returns as soon as that plan changes, and the caller must then start a new
  // loop.
  void use_search(position_search& search) { search_ = &search; }
  const output_plan& plan() const { return plan_; }

  // Runs until stop() is called or the whole range is delivered. Fails like matches::run(), or with
  // `io` or `corruption` if the saved progress cannot be read.
  env::awaitable<result<>> run();
  // Makes run() save the progress and return within a few seconds.
  void stop();

  reading_state read() const { return matches_.state(); }
  const output::batch_sender_state& given() const { return sender_.state(); }
  std::string last_error() const { return sender_.last_error(); }
  // Returns the number of records sent per second, averaged over the last ten seconds.
  double given_a_second() const;
  // Returns the age of the oldest match that has not been sent yet.
  duration behind() const;
  const std::string& note_trouble() const { return progress_.trouble(); }
  // Returns the path of the file of rejected records, or an empty string if they are not kept.
  std::string refused_path() const;

 private:
  void adopt_plan();
  bool holds_back() const { return !plan_.absent_stores.empty(); }
  env::awaitable<void> read_all();
  env::awaitable<void> measure();
  output::batch_sender_hooks hooks();
  void report_rejected(const batch& from, const std::vector<output::refused_record>& which) const;

  struct sample {
    boot_time at;
    std::uint64_t given;  // This includes the rejected records.
    std::uint64_t refused;
  };

  env::environment env_;
  std::string name_;
  std::string topic_;
  std::uint64_t from_ms_;
  const erasure_source* erasures_ = nullptr;
  position_search* search_ = nullptr;
  output_plan plan_;
  std::unique_ptr<output::output> output_;
  std::unique_ptr<output::refused_records> refused_;
  transfer_progress progress_;
  output::batch_sender sender_;
  matches matches_;
  std::optional<result<>> ended_;  // The result of read_all().
  std::deque<sample> counts_;
  bool stopping_ = false;
  env::event news_;
};

}  // namespace oklog::node
