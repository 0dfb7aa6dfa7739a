// Receives lines from an agent's inputs, collects them in batches, and writes them to the spool.
//
// A batch waits up to 15 ms for more lines, or until it fills a block. Each write includes all
// lines that have arrived since the previous write, so a busy agent needs fewer syncs per line.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/agent_topics.h"
#include "agent/forward.h"
#include "agent/forward_metrics.h"
#include "agent/kept_dates.h"
#include "oklog/base/seldom.h"
#include "oklog/env/clock_steps.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/forward/outgoing.h"
#include "oklog/input/input.h"
#include "oklog/loss/report.h"

namespace oklog::node {

class agent_sink final : public input::sink {
 public:
  struct settings {
    std::string topic;  // The default topic. If empty, the ingester's rule for plain lines applies.
    std::string host;   // The host label for sources that only this agent reads. May be empty.
    std::vector<label> labels;  // Added to all streams.
    std::string prefix;         // Prepended to each record, including its space. May be empty.
    std::uint64_t spool_bytes = 0;
    full_policy on_full = full_policy::block;
    std::shared_ptr<const text_filter> filter;  // Applied to all text. May be null.
    bool follows_files = false;  // True if the agent runs until stopped and reads no pipe.
    bool fail_fast = false;      // If true, add() fails instead of waiting for room in refused/.
    std::function<bool()> answered;  // Returns true while a destination is accepting blocks.
    std::shared_ptr<const input::agent_formats> formats = {};  // Null means the built-in formats.
  };
  // All references must outlive the sink. `sendable` is notified when blocks enter the spool.
  agent_sink(env::environment env, settings how, spool& store, outgoing& out,
             forward_metrics& metrics, env::event& sendable);

  const std::map<std::string, std::string, std::less<>>& states() const override { return states_; }
  void forget(std::string_view source) override;
  std::uint64_t room() const override;
  input::stream_number open(const input::origin& of) override;
  void close(input::stream_number stream) override;
  env::awaitable<result<input::mark>> add(input::stream_number to,
                                          std::span<const input::piece> pieces,
                                          input::position after) override;
  input::mark added() const { return mark_; }  // The most recent mark.
  input::mark safe() const override { return out_.safe(); }
  env::awaitable<result<std::uint64_t>> kept_since_ms() override;
  env::awaitable<input::date_limits> limits_for(std::string topic) override;
  void count_redated(std::uint64_t lines) override {
    metrics_.redated.add(static_cast<double>(lines));
  }
  env::awaitable<result<>> until_safe(input::mark wanted) override;
  env::awaitable<result<>> until_kept(input::mark wanted) override;
  input::origin defaults() const override { return defaults_for({}); }
  const input::agent_formats& formats() const override {
    return how_.formats ? *how_.formats : sink::formats();
  }
  bool is_refused(std::string_view topic) const override;
  // Changes the host label of all future lines, including lines of streams that are already open.
  void set_host(std::string host);
  agent_topics& topics() { return topics_; }

  // Writes incoming lines to the spool until the task is cancelled.
  env::awaitable<void> write_blocks();
  // Stops waiting for more lines. Call this when all inputs have ended.
  void finish();
  // Returns true if all lines that were added are in the spool.
  bool written() const { return batcher_.empty() && !writing_ && replacements_.empty(); }

  // Records an ingester's current time and the oldest timestamp that it accepts.
  void set_clock(std::uint64_t ingester_ms, std::uint64_t since_ms);
  // Returns how far the ingesters' clock is ahead of this machine's clock.
  std::int64_t clock_offset_ms() const;
  // Returns true if this machine's clock has been set since the last set_clock().
  bool clock_was_set() const { return own_steps_.any(); }
  void learn_kept_times(const session::welcome& said);
  void set_plain_topics(plain_topics how);
  void set_line_bytes_max(std::uint64_t bytes);
  std::size_t line_bytes_max() const override { return line_bytes_max_; }
  // Returns how to adjust the timestamps of lines that have expired in their topic or are
  // older than `refused_before`. The result is empty if `block` cannot contain such lines.
  old_datings old_dates_in(const spooled_block& block, std::uint64_t refused_before = 0) const;
  // Replaces a block whose timestamps were refused with a block that has new timestamps.
  env::awaitable<void> redate_block(std::uint64_t number, std::uint64_t now_ms,
                                    std::uint64_t since_ms);
  // Replaces a block with one block per topic. Errors: corruption, io.
  env::awaitable<result<>> split_block(spooled_block block);
  // Removes a block that cannot be read, and reports its lines as lost.
  void discard_damaged(const spooled_block& block, std::string reason);
  // Returns the best estimate of the current time on the ingesters' clock.
  std::uint64_t now_ms() const;
  // Converts a time from this machine's clock to the ingesters' clock.
  std::uint64_t by_ingesters_clock(std::uint64_t own_ms) const override;

  // Returns true if the blocks that are set aside have reached the spool's size limit.
  bool refused_is_full() const { return spool_.aside_bytes() >= how_.spool_bytes; }
  // Applies -on-full to a block that is about to be set aside. Returns false if it was dropped.
  bool make_room_aside(const spooled_block& block);
  // Schedules a gap marker for the lines that make_room_aside() dropped, before the next lines.
  void report_refused_drops() { unreported_drops_ += std::exchange(refused_drops_, 0); }

  // Call this after a block has been acknowledged.
  void notify() {
    room_.notify();
    work_.notify();  // Wake the writer so that it records the finished blocks.
  }
  // Explains that reading is paused if the spool is at a size limit. Otherwise, this is empty.
  std::string pause_note() const;
  std::uint64_t dropped() const { return dropped_; }
  const std::string& disk_error() const { return disk_error_; }  // Empty unless writes fail.
  std::uint64_t unwritten_records() const { return added_ - written_; }  // Not yet in the spool.

 private:
  struct measure {
    std::size_t bytes = 0;
    std::uint64_t records = 0;
    std::uint64_t oldest_ms = 0;  // 0 means the current time.
    bool old = false;
  };
  input::origin defaults_for(const input::origin& of) const;
  void warn_of_overridden_labels(const input::origin& of);
  env::awaitable<result<>> until_admitted(input::stream_number stream);
  bool is_followed_file(const labels_ptr& labels) const;
  dates today(input::stream_number of);
  measure measure_pieces(std::span<const input::piece> pieces) const;
  bool has_room(bool old) const;
  bool make_room();
  std::uint64_t drop(std::uint64_t number);
  loss::event lines_of(const spooled_block& block) const;
  bool has_refused_lines(input::stream_number to, std::span<const input::piece> pieces) const;
  bool waits_for_refused(input::stream_number to, std::span<const input::piece> pieces) const;
  env::awaitable<result<>> until_room_aside(input::stream_number to,
                                            std::span<const input::piece> pieces);
  void put(input::stream_number to, std::span<const input::piece> pieces, const measure& m);
  void put_with_prefix(input::stream_number to, std::span<const input::piece> pieces);
  void put_long_record(input::stream_number to, const input::piece& p);
  void add_drop_notice(input::stream_number to);
  env::awaitable<void> write(gathered what);
  void take_written(const std::vector<std::uint64_t>& numbers,
                    const std::vector<std::vector<std::uint64_t>>& replaced, std::uint64_t mark);

  env::environment env_;
  settings how_;
  spool& spool_;
  outgoing& out_;
  forward_metrics& metrics_;
  env::event& sendable_;
  env::event room_;
  env::event work_;  // Wakes the writer task.
  batcher batcher_;
  // The read position of each source, including positions that are not yet in the spool, so that a
  // restarted input does not read the same lines again.
  std::map<std::string, std::string, std::less<>> states_;
  std::vector<open_block> replacements_;
  std::uint64_t mark_ = 0;
  std::uint64_t kept_ = 0;  // The last mark that has been written to the spool.
  std::int64_t measured_offset_ms_ = 0;
  env::clock_steps own_steps_;  // Jumps of the local clock since that measurement.
  kept_dates kept_dates_;
  std::optional<boot_time> limits_awaited_until_;
  plain_topics plain_topics_;
  std::uint64_t last_ms_ = 0;  // The last timestamp that was given to a line.
  std::uint64_t redated_ = 0;  // The count that has already been added to the metric.
  std::uint64_t added_ = 0;    // This field and the next two count records.
  std::uint64_t written_ = 0;
  std::uint64_t dropped_ = 0;
  std::uint64_t unreported_drops_ = 0;  // Dropped lines not yet reported in a gap marker.
  // Dropped lines of refused topics, whose gap marker must wait because it would be refused too.
  std::uint64_t refused_drops_ = 0;
  seldom refused_warnings_{std::chrono::minutes(10)};
  std::map<input::stream_number, input::origin> origins_;  // The arguments given to open().
  std::set<std::string> overridden_labels_;                // The names that have been reported.
  std::set<input::stream_number> droppable_;
  std::set<input::stream_number> followed_;  // The streams of followed files.
  std::size_t line_bytes_max_ = line_bytes_max_default;
  bool finishing_ = false;
  bool writing_ = false;
  bool met_ingester_ = false;
  bool has_unsaved_damage_ = false;
  std::string disk_error_;
  loss::stall unwritable_{env_, "spool_unwritable"};
  agent_topics topics_;
  // New streams whose topic comes from labels and has not yet passed the limit on such topics.
  std::map<input::stream_number, std::string> not_admitted_;
};

}  // namespace oklog::node
