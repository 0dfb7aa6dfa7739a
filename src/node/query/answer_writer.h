// Writes a query's response as lines or as blocks. Call begin(), then write() with the output of
// packer(), and finally end(), except for a stream, which never ends by itself. Loop thread only.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "oklog/api/late_matches.h"
#include "oklog/env/clock.h"
#include "oklog/http/responder.h"
#include "oklog/query/coverage.h"
#include "oklog/query/query.h"
#include "oklog/query/record_packer.h"

namespace oklog::node {

struct stream_state {
  coverage covered;
  // Each source has a message about lines that arrived too late to be shown. `times_late` increases
  // whenever there are more such lines.
  std::vector<std::string> late;
  std::uint64_t times_late = 0;
  std::string unfollowed;  // See live_followers::unfollowed().
  // If the stream requests late lines, this counts the older matches since the last heartbeat.
  api::late_tally too_old;

  coverage with_late() const {
    coverage all = covered;
    for (const std::string& sentence : late) all.add_missing(gap_kind::late_lines, sentence);
    return all;
  }
};

// The destination of a live stream.
class stream_writer {
 public:
  stream_writer() = default;
  virtual ~stream_writer() = default;
  stream_writer(const stream_writer&) = delete;
  stream_writer& operator=(const stream_writer&) = delete;
  virtual bool cancelled() const = 0;

  // Sends the headers and anything else that precedes the records.
  virtual env::awaitable<result<>> begin(const coverage& covered, const query_stats& stats,
                                         duration took) = 0;
  // Sends the output of a packer or of heartbeat().
  virtual env::awaitable<result<>> write(std::string_view piece) = 0;
  // Sets whether keep-alives are sent while a search finds nothing.
  virtual void send_keep_alives(bool yes) = 0;
  // Returns true if the reader removes duplicates itself, so a repeat is better than a gap.
  virtual bool accepts_repeats() const { return false; }
  // Sets whether the next lines come from a range of stored lines that is being read again.
  virtual void set_retrying(bool) {}

  // Returns a factory, because each thread of a search needs its own formatter.
  virtual packer_maker packer() const = 0;
  // Returns the lane on which a stream runs its packer. A slow packer must not delay ingestion.
  virtual env::lane packs_on() const { return env::lane::prompt; }

  // A heartbeat every 5 s shows the client that the node is up, and reports changes in coverage.
  virtual bool heartbeat_due(boot_time now) const = 0;
  virtual std::string heartbeat(boot_time now, const stream_state& is) = 0;
};

class answer_writer : public stream_writer {
 public:
  enum class length { whole, stream };

  explicit answer_writer(http::responder& out) : out_(out) {}
  http::responder& out() { return out_; }
  bool cancelled() const final { return out_.cancelled(); }

  env::awaitable<result<>> write(std::string_view piece) override { return out_.write(piece); }
  // Sends the summary. If `sent` is an error, aborts the response instead.
  virtual env::awaitable<void> end(const coverage& covered, const query_stats& stats,
                                   result<> sent) = 0;
  // Adds a member such as `"name":1` to the summary line of a response that has lines.
  void extend_summary(const std::string& member) { summary_members_ += "," + member; }

 protected:
  const std::string& summary_members() const { return summary_members_; }

 private:
  http::responder& out_;
  std::string summary_members_;
};

// Builds the heartbeats of a stream of frames. The first one marks the end of the history.
class frame_heartbeats {
 public:
  bool due(boot_time now) const { return now >= due_; }
  std::string frame(boot_time now, const stream_state& is);

 private:
  boot_time due_{};
  std::uint64_t times_late_ = 0;
};

// Sets "X-Oklog-Statistics: withheld" if shown_stats() hides the query's costs from this client.
void set_statistics_header(const query& q, http::responder& out);

std::unique_ptr<record_packer> make_block_packer();

// Writes text, JSON, CSV or bare lines (query/record_writer.h). `clock` must outlive the writer.
std::unique_ptr<answer_writer> make_lines_writer(http::responder& out, query q,
                                                 answer_writer::length length,
                                                 const env::clock& clock);
// Writes the frames that are defined in api/records_api.h.
std::unique_ptr<answer_writer> make_blocks_writer(http::responder& out, query q);

}  // namespace oklog::node
