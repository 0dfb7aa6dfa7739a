// Finds every match of a query exactly once. It reads stored matches hour by hour and then follows
// new ones, while rereading hours that received late lines. Use it only on the event loop thread.
//
// If the output is too slow for the live stream, the stream is closed and the lines are read from
// the stores instead.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "features/standing/node/match_reader.h"
#include "oklog/base/seldom.h"

namespace oklog::node {

// Live streams omit lines that arrive over this long after their timestamp (api/records_api.h).
inline constexpr std::uint64_t stream_late_ms = 600'000;
// Lines may still be on their way to the stores for this long after their hour has ended.
inline constexpr std::uint64_t hour_late_ms = 60'000;

struct reading {
  std::string node;  // The node's base URL.
  query question;    // The query's time range is ignored.
  std::string name;  // The query's canonical text.
  std::uint64_t from_ms = 0;
  std::optional<std::uint64_t> to_ms;  // Inclusive. If unset, reading never ends.
  std::string output = {};             // Names the output in the loss log.
};

struct reading_state {
  std::uint64_t reached_ms = 0;      // All older records have been read.
  bool live = false;                 // True while following new records.
  std::optional<error> trouble;      // Unset as long as the node responds.
  std::vector<std::string> missing;  // Warnings about records that may be missing.
  bool expired = false;              // True if records may have expired before they were read.
};

// Returns a hash of the arguments, which an output saves to record that it has sent this range.
hash128 seal_of_part(const hash128& digest, std::uint64_t from_ms, std::uint64_t to_ms,
                     const std::string& name);

class matches {
 public:
  // `progress` and `to` must outlive this object.
  matches(env::environment env, reading what, transfer_progress& progress,
          output::batch_sender& to);

  // Runs until cancelled or until the whole range is passed on, after which state().missing lists
  // any gaps. Returns `invalid` or `not_found` if the node rejects the query.
  env::awaitable<result<>> run();
  reading_state state() const;
  // Skips the lines before `from_ms`. If they are only held back, the saved backlog stays as it is.
  // REQUIRES: run() has not been called yet.
  void skip_before(std::uint64_t from_ms, bool held_back);

 private:
  // A time range that covers part or all of one hour.
  struct part {
    std::uint64_t hour = 0;
    std::uint64_t from_ms = 0;
    std::uint64_t to_ms = 0;
    hash128 seal;  // A hash of the range, the query and the hour's digest before reading.
    bool sealed = false;
  };
  // An hour that has to be read again.
  struct open_hour {
    boot_time not_before;
    unsigned times = 0;
    std::vector<std::string> missing;
  };

  std::uint64_t now_ms() const;
  bool bounded() const;
  bool is_over(std::uint64_t hour) const;
  part part_of(const api::hour_digest& hour) const;
  bool is_news(const part& p) const;
  std::vector<part> parts_of_range(const api::hour_digests& all) const;

  void forget_expired(const api::hour_digests& all);
  void report_expired();
  void update_unread();

  env::awaitable<result<>> go_on();
  env::awaitable<result<api::hour_digests>> ask_for_digests();
  env::awaitable<result<std::vector<part>>> ask_for_changes();
  env::awaitable<result<>> read_history();
  env::awaitable<result<>> read_bounded();
  env::awaitable<result<>> read_present();
  env::awaitable<result<>> read_part(part what);
  void settle(const part& what, const match_reader::found& found);

  env::awaitable<result<>> follow();
  env::awaitable<result<>> follow_on(api::records_response& from);
  void hear(const coverage& covered);
  env::awaitable<void> look_again();
  env::awaitable<result<>> look_at_changes();
  void note_gap(std::uint64_t from_ms);
  void note_if_incomplete(std::uint64_t from_ms, const match_reader::found& found);
  env::awaitable<result<>> fill_gap();

  env::environment env_;
  reading what_;
  transfer_progress& progress_;
  output::batch_sender& to_;
  match_reader reader_;  // Reads stored records and the live stream.
  match_reader late_;    // Reads late lines while the stream is open.
  reading_state state_;
  bool holds_back_ = false;
  std::set<std::uint64_t> read_;  // The hours that this process has read.
  std::map<std::uint64_t, open_hour> open_;
  std::array<std::uint64_t, 2> cutoffs_{};  // The lowest and highest cutoff of the query's topics.
  std::set<std::uint64_t> unread_;  // The hours to be read, including the first unfinished one.
  std::vector<std::string> digests_lack_;
  std::vector<std::string> stream_lacks_;
  std::vector<std::string> present_lacks_;  // The gaps in the last read of the most recent lines.
  std::uint64_t live_from_ms_;  // Records after this time may not have been seen yet.
  // The stream may have missed records after this time.
  std::optional<std::uint64_t> gap_from_ms_;
  boot_time gap_not_before_;
  duration gap_wait_{};
  seldom complaints_{std::chrono::minutes(1)};
};

}  // namespace oklog::node
