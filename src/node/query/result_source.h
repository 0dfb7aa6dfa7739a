// Sends one request of a distributed query to an ingester, a store or the bucket, and buffers the
// response until the merge takes it. This node's own data is read without HTTP. Loop thread only.
#pragma once

#include <algorithm>
#include <utility>
#include <variant>

#include "node/query/request_planner.h"
#include "node/query/store_round.h"
#include "oklog/api/peer_compatibility.h"
#include "oklog/store/answer_merge.h"

namespace oklog::node {

// Returns how many bytes each of the open sources may buffer. A source may always buffer one block.
constexpr std::size_t buffer_share(std::size_t memory, std::size_t sources) {
  return std::clamp<std::size_t>(memory / std::max<std::size_t>(sources, 1), 64 << 10, 1 << 20);
}

// A source moves only forward through these states, except in result_source::reject().
enum class source_state : std::uint8_t {
  estimating,  // The source waits for the first frame, and is then deferred.
  connecting,  // The source waits for the first frame, and then streams.
  deferred,    // The source has reported its estimate, and reads nothing until it is released.
  streaming,
  finished,  // The whole response has arrived, but the merge does not know this yet.
  failed,    // The source has not been replaced yet.
  closed,    // The merge expects nothing more from the source.
};

struct source_target {
  api::half half = api::half::ingest;
  ulid member;
  std::string who;  // This is text such as "store 01H... at 10.0.0.3:7650", or empty for this node.
  std::string address;
  std::shared_ptr<own_part> own;  // This is null for other nodes.
  store_request request;          // For an ingester, only `start` is set.
  bool bucket = false;
};

// Describes everything that a source has received so far.
struct source_progress {
  bool responded = false;
  answer_summary summary;  // This comes from the first frame until the last frame replaces it.
  query_stats estimate;
  api::peer_compatibility terms;
  id_stretches queued;  // In a count, these ranges cover an ingester's matches (rule L11).
  bool sent_blocks = false;
  std::optional<ulid> summed;  // The source has counted all its matches before this ID.
  std::size_t unread_parts = 0;
  std::optional<error> failure;
  duration busy{};  // This excludes the time that the source spent deferred or with a full buffer.
};

struct source_set;

class result_source final : private batch_sink {
 public:
  // Starts reading. `first` is `connecting` or `estimating`. Call join() before destroying it.
  result_source(source_set& set, source_target to, api::part_ask ask, source_state first,
                bool must_filter);

  source_state state() const { return state_; }
  bool is_starting() const { return state_ <= source_state::connecting; }
  bool is_deferred() const {
    return state_ == source_state::estimating || state_ == source_state::deferred;
  }
  bool is_reading() const { return state_ <= source_state::streaming; }
  const source_progress& progress() const { return got_; }
  bool owes_sums() const { return ask_.sums && !got_.summed; }
  // Returns true if the source has sent as many records as the limit allows, and is about to end.
  bool owes_only_summary() const { return is_reading() && records_ == ask_.q.limit; }

  void release();
  // Call this at intervals of stall_check_every. Returns true if the node has stopped responding.
  bool check_stall();
  std::vector<api::unread_part> take_unread() { return std::exchange(unread_, {}); }
  // Moves the buffered blocks into the merge, in which this source has the given number.
  void feed(answer_merge& merge, std::size_t number);
  // The blocks that the merge has not decoded yet still count towards this source's buffer.
  void set_bytes_in_merge(std::size_t bytes) { bytes_in_merge_ = bytes; }
  // Fails the source, even if it is closed, because the merge has found its data to be invalid.
  void reject(error why);
  void close();  // Stops reading and discards the buffered blocks.
  void stop() { reading_.stop(); }
  env::awaitable<void> join() { return reading_.join(); }

  source_target target;

 private:
  env::awaitable<void> run();
  env::awaitable<result<>> read_own();
  env::awaitable<result<>> read_remote();
  env::awaitable<result<>> open_response();
  env::awaitable<result<>> connect();
  env::awaitable<result<>> read_first_frame();
  env::awaitable<result<>> until_wanted();
  void note_response();
  void add(std::variant<std::string, batch, ulid> item, std::size_t bytes);

  env::awaitable<result<>> put(batch records) override;
  env::awaitable<result<>> unread(api::unread_part part) override;
  env::awaitable<result<>> put_sums(std::string packed) override;
  void note_progress() override {}
  void note_reached(const ulid& id) override;

  source_set& set_;
  api::part_ask ask_;
  source_state state_;
  const bool must_filter_;  // The request itself is broader than the query.
  source_progress got_;
  // An ID in this buffer means that the source has sent all its matches before that ID.
  std::vector<std::variant<std::string, batch, ulid>> buffer_;
  std::uint64_t records_ = 0;  // This is accurate only if the request has a limit.
  std::size_t buffered_bytes_ = 0;
  std::size_t bytes_in_merge_ = 0;
  std::vector<api::unread_part> unread_;
  std::optional<api::part_answer> response_;
  std::uint64_t responses_ = 0;
  std::optional<stall_detector> stall_;  // This is set while the source waits for another node.
  boot_time position_noted_{};
  boot_time busy_since_;
  env::task_group reading_;
};

// Holds the sources of one query and the state that they share.
struct source_set {
  std::size_t open_sources() const;
  void note_news() {
    has_news = true;
    news.notify();
  }

  env::environment env;
  http::client peers;
  const query& q;
  const time_histogram* counts;  // This is null unless the query counts.
  std::size_t memory;            // This is the limit for all buffers together.
  response_tally& tally;
  std::vector<std::unique_ptr<result_source>> all = {};  // These are numbered as in the merge.
  std::set<ulid> answered = {};
  std::vector<time_histogram> sums = {};  // These have not been added to the merge yet.
  bool has_news = false;
  env::event news{env.loop};
  env::event room{env.loop};  // This is notified when a source may be able to continue.
};

}  // namespace oklog::node
