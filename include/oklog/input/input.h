// An input reads lines from a source such as standard input, files or a queue, and passes them to a
// sink along with their origin and position. The input acknowledges lines to its source only after
// an ingester has acknowledged them, at which point they are called safe (see docs/agent.md).
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/env/scheduler.h"
#include "oklog/record/labels.h"
#include "oklog/record/splitter.h"

namespace oklog::input {

class agent_formats;

// The properties that all lines of a stream share. Changing one starts a new stream (rule K3).
struct origin {
  std::string topic;  // May be a template. If empty, the agent's or the ingester's topic is used.
  labels_ptr labels;  // The source's labels, or null. The sink adds the agent's labels.
  // If true, lines may be dropped when the spool is full, depending on -on-full. This is meant for
  // sources that cannot wait, such as standard input.
  bool may_drop = false;
  // Identifies a source that other agents may also read, such as a Kafka partition. If set, record
  // IDs are derived from the identity, topic, labels, timestamp and number, so that records read by
  // two agents are deduplicated. Such a stream has no host label.
  std::string identity = {};
  // Streams that have an identity and the same group share one sequence of numbers. To keep their
  // records in that order, the sink may move a timestamp slightly forward.
  std::string order_group = {};
  friend bool operator==(const origin&, const origin&) = default;
};

// A batch of lines with the same timestamp, or a single record.
struct piece {
  // Holds `lines` complete lines, each ending in a line feed. If `lines` is 0, holds one record
  // without its final line feed, although the record may contain other line feeds.
  std::string_view text;  // Must stay valid until add() returns.
  std::uint32_t lines = 0;
  std::uint64_t ms = 0;       // The timestamp in Unix ms, or 0 for the current time.
  bool continuation = false;  // True if this record continues the previous record.
  // In a stream with an identity, the zero-based index of the record (or of the first line) within
  // its source. The number may decrease when part of the source is read again.
  std::uint64_t number = 0;
};

// Records how far a source has been read. Only the input interprets `state`. After a restart or a
// crash, the input gets back the latest state whose earlier lines are all spooled or delivered.
struct position {
  std::string source;  // The source's permanent name within the agent. If empty, nothing is saved.
  std::string state;
};

// Determines the new timestamps of a file's lines that predate the retention cutoff. In Unix ms.
struct date_limits {
  std::uint64_t since = 0;  // Older lines need a new timestamp. 0 means that no line does.
  // The earliest new timestamp, chosen so that half of the retention period remains.
  std::uint64_t earliest = 0;
  // The latest new timestamp. If possible, it is old enough that alerts do not count the line.
  std::uint64_t latest = 0;
};

using stream_number = std::uint64_t;  // Valid only for this run, and unrelated to record IDs.
using mark = std::uint64_t;           // Identifies a call to add(). Later calls get higher marks.

// Receives an agent's lines, spools them and sends them to ingesters. Use only on the event loop.
class sink {
 public:
  // add() rejects more text than this, unless the text is a single record.
  static constexpr std::size_t add_bytes_max = std::size_t{256} * 1024;

  virtual ~sink() = default;

  // Returns the saved states of all sources, keyed by name.
  virtual const std::map<std::string, std::string, std::less<>>& states() const = 0;
  // Deletes a state that is no longer needed, such as the state of a deleted file.
  virtual void forget(std::string_view source) = 0;

  // Returns the size above which a line is split into continuation records, as on an ingester.
  virtual std::size_t line_bytes_max() const { return line_bytes_max_default; }

  // Returns how many bytes of text the sink can accept without waiting, or 0 if no ingester is
  // reachable. Useful for sources that limit how long a message may stay unacknowledged.
  virtual std::uint64_t room() const { return std::numeric_limits<std::uint64_t>::max(); }

  // Waits until an ingester has reported the retention cutoff, and returns it in Unix ms (0 if
  // there is none). Older records would get a new timestamp. Can fail with `cancelled`.
  virtual env::awaitable<result<std::uint64_t>> kept_since_ms() {
    co_return result<std::uint64_t>(std::uint64_t{0});
  }

  // Returns the limits for a topic, or for the ingester's default topic if `topic` is empty. Just
  // after startup, waits a few seconds for an ingester to report the limits.
  virtual env::awaitable<date_limits> limits_for(std::string /*topic*/) { co_return date_limits{}; }
  // Counts the lines whose timestamps an input has changed because of these limits.
  virtual void count_redated(std::uint64_t /*lines*/) {}

  virtual stream_number open(const origin& of) = 0;
  virtual void close(stream_number stream) = 0;

  // Converts a time in Unix ms from this machine's clock to the ingesters' clock.
  virtual std::uint64_t by_ingesters_clock(std::uint64_t own_ms) const { return own_ms; }
  // Atomically adds the pieces and saves the position that follows them, so that a crash keeps both
  // or neither. If `pieces` is empty, only the position is saved and `to` may be 0. Waits while the
  // spool is full. Calls for the same source must not overlap. A timestamp in the future or before
  // the retention cutoff is counted and replaced with the current time. Streams with an identity
  // use the start of the current minute or hour instead, so that agents reading the same source
  // usually choose the same time. Expired lines from a followed file get date_limits::earliest.
  // Fails with `cancelled`, or with `invalid` if the text exceeds `add_bytes_max`.
  virtual env::awaitable<result<mark>> add(stream_number to, std::span<const piece> pieces,
                                           position after) = 0;
  // Returns the mark up to which ingesters have acknowledged all lines.
  virtual mark safe() const = 0;
  // Waits until safe() >= `wanted`. Can fail with `cancelled`.
  virtual env::awaitable<result<>> until_safe(mark wanted) = 0;
  // Waits until the spool has saved everything up to `wanted`. Can fail with `cancelled`.
  virtual env::awaitable<result<>> until_kept(mark wanted) { return until_safe(wanted); }

  // Returns the topic and labels that apply to the whole agent.
  virtual origin defaults() const { return {}; }
  // Returns the agent's log formats, which may change while it runs.
  virtual const agent_formats& formats() const;
  // Returns true if the ingesters currently reject this topic (their default topic if empty). The
  // agent would set such lines aside, so an input should leave them in its source if it can.
  virtual bool is_refused(std::string_view /*topic*/) const { return false; }
};

// The status of one source, for metrics and `oklog status -agent`.
struct source_status {
  std::string name;         // A display name, such as a path or queue. Contains no password.
  std::uint64_t lines = 0;  // The number of lines passed to the sink since startup.
  std::uint64_t bytes = 0;
  std::uint64_t offset = 0;     // The current position, if the source has one.
  std::uint64_t behind = 0;     // The number of unread bytes or messages in the source.
  std::uint64_t held_back = 0;  // The number of bytes that the rate limit has delayed.
  std::uint64_t dropped = 0;    // The number of lines that were dropped.
  std::string error;            // The latest error, which is cleared once the source recovers.
  std::string note;             // A notice that is not an error, such as "no file matches".
  std::string input;            // The input's name in the config or the fleet. May be empty.
  bool is_warning = false;      // If true, the note is about the input's settings.
  bool is_skipped = false;      // If true, the note explains why this path is not read.
  bool is_loss = false;         // If true, the error is about skipped lines, and nothing is stuck.
  std::string format = {};      // The names of the source's log formats, separated by commas.
};

class input {
 public:
  virtual ~input() = default;
  // Runs until the source ends or the task is stopped. Returns an error only if the failure is
  // permanent. Temporary failures are retried, and status() reports them in the meantime.
  virtual env::awaitable<result<>> run(sink& to) = 0;
  // Called at shutdown. If this returns true, run() delivers lines that would otherwise be lost,
  // such as the rest of a pipe, and returns within seconds. If not, the task is stopped at once.
  virtual bool finish() { return false; }
  // Resets the saved position so that the next run starts at the beginning, and returns the mark of
  // that change. Call only between runs. Fails with `invalid` if the source cannot be rewound.
  virtual env::awaitable<result<mark>> forget_places(sink&) {
    co_return fail(errc::invalid, "this input cannot be read again");
  }
  // Reloads the configuration. Called on SIGHUP.
  virtual void reload() {}
  virtual std::vector<source_status> status() const = 0;
  // Returns false while status() is incomplete, because the input is still finding its sources.
  virtual bool has_found_sources() const { return true; }
  // Like status(), but omits sources that have been idle for a few seconds, as most files are.
  virtual std::vector<source_status> busy_status() const { return status(); }
  // Returns a time such that all lines written to the source before it are in the sink, or 0 if
  // unknown. The time is in Unix ms on this machine's clock, and never decreases.
  virtual std::uint64_t read_until_ms() const { return 0; }
};

}  // namespace oklog::input
