#include "node/query/answer_writer.h"

#include <utility>

#include "oklog/api/part_frames.h"
#include "oklog/base/invariant.h"
#include "oklog/base/utf8.h"
#include "oklog/query/record_writer.h"

namespace oklog::node {

namespace {

constexpr duration stream_heartbeat_every = std::chrono::seconds(5);
constexpr std::string_view json_type = "application/x-ndjson; charset=utf-8";
constexpr std::string_view csv_type = "text/csv; charset=utf-8; header=present";

std::string_view type_of(output_format format) {
  if (format == output_format::csv) return csv_type;
  return format == output_format::json ? json_type : http::plain_text;
}

std::string coverage_line(const coverage& covered) {
  return to_json(covered, {}) + "\n";
}

class lines_writer final : public answer_writer {
 public:
  lines_writer(http::responder& out, query q, length l, const env::clock& clock)
      : answer_writer(out), q_(std::move(q)), length_(l), clock_(clock) {}

  env::awaitable<result<>> begin(const coverage& covered, const query_stats& stats,
                                 duration took) override;
  env::awaitable<void> end(const coverage& covered, const query_stats& stats,
                           result<> sent) override;
  void send_keep_alives(bool yes) override;
  packer_maker packer() const override {
    return [this] { return std::make_unique<record_writer>(q_); };
  }
  bool heartbeat_due(boot_time now) const override { return q_.summary_line && now >= due_; }
  std::string heartbeat(boot_time now, const stream_state& is) override;

 private:
  const query q_;
  const length length_;
  coverage_state header_state_ = coverage_state::full;
  const env::clock& clock_;
  std::string reported_;  // The coverage line that the client last received.
  boot_time due_{};
};

env::awaitable<result<>> lines_writer::begin(const coverage& covered, const query_stats& stats,
                                             duration took) {
  // The headers cannot list the missing nodes, so the first heartbeat must report them.
  reported_ = covered.missing.empty() && covered.given_up.empty() ? coverage_line(covered) : "";
  header_state_ = covered.state;
  due_ = clock_.boot() + stream_heartbeat_every;
  for (const auto& [name, value] : response_headers(q_, stats, covered, took))
    out().set(name, value);
  set_statistics_header(q_, out());
  out().set("Content-Type", type_of(q_.format));
  if (q_.format == output_format::csv) {
    out().set("Content-Disposition", "attachment; filename=\"oklog.csv\"");
  }
  out().set("Cache-Control", "no-store");
  if (length_ == length::whole) {
    if (q_.summary_line) out().set("X-Oklog-Last-Line", "summary");
    out().set("Trailer", "X-Oklog-Coverage, X-Oklog-Summary");
  }
  send_keep_alives(true);
  result<> sent = co_await out().begin(200);
  const std::string mark(q_.for_spreadsheet ? byte_order_mark : "");
  const std::string head = mark + record_writer(q_).head();
  if (sent && !head.empty()) sent = co_await out().write(head);
  co_return sent;
}

// Only a client that asks for a summary expects empty lines.
void lines_writer::send_keep_alives(bool yes) {
  out().say_while_silent(yes && q_.summary_line ? "\n" : "");
}

env::awaitable<void> lines_writer::end(const coverage& covered, const query_stats& stats,
                                       result<> sent) {
  INVARIANT(!sent || length_ != length::whole || covered.state >= header_state_,
            "K43: the summary is never better than the header");
  REACHED_IF(sent && length_ == length::whole && covered.state > header_state_,
             "a result's coverage got worse after its header was sent");
  query_stats shown = shown_stats(q_, stats);
  // Browsers do not show trailers, and proxies drop them.
  std::string summary = to_json(covered, shown) + "\n";
  summary.insert(summary.rfind('}'), summary_members());
  if (sent && q_.summary_line) sent = co_await out().write(summary);
  if (!sent) {
    out().abort();
    co_return;
  }
  // A trailer is small, and the reasons for a partial result matter more than the profile.
  if (summary.size() > trailer_bytes_max) shown.profile = {};
  http::header_list trailers;
  trailers.push_back({"X-Oklog-Coverage", std::string(name(covered.state))});
  trailers.push_back({"X-Oklog-Summary", to_trailer(covered, shown)});
  (void)co_await out().end(std::move(trailers));
}

// Returns an empty line unless the coverage has changed.
std::string lines_writer::heartbeat(boot_time now, const stream_state& is) {
  if (!q_.summary_line) return {};
  due_ = now + stream_heartbeat_every;
  std::string line = coverage_line(is.with_late());
  if (line == reported_) return "\n";
  reported_ = line;
  return line;
}

std::string frame_of(api::part_kind kind, std::string_view bytes) {
  std::string frame;
  api::append_frame(frame, kind, bytes);
  return frame;
}

class block_packer final : public record_packer {
 public:
  std::size_t pack(std::string& out, const record_view& r) override {
    if (records_.full() || !records_.has_room_for(r)) finish(out);
    records_.add(r);
    return out.size() + records_.bytes();
  }
  void finish(std::string& out) override {
    if (records_.empty()) return;
    out += api::block_frame(records_);
    records_.clear();
  }
  bool takes_blocks() const override { return true; }
  void pack_block(std::string& out, std::string_view block) override {
    api::append_frame(out, api::part_kind::block, block);
  }

 private:
  batch records_;
};

class blocks_writer final : public answer_writer {
 public:
  blocks_writer(http::responder& out, query q) : answer_writer(out), q_(std::move(q)) {}

  env::awaitable<result<>> begin(const coverage& covered, const query_stats& stats,
                                 duration took) override;
  env::awaitable<void> end(const coverage& covered, const query_stats& stats,
                           result<> sent) override;
  void send_keep_alives(bool yes) override;
  bool accepts_repeats() const override { return true; }
  packer_maker packer() const override { return make_block_packer; }
  bool heartbeat_due(boot_time now) const override { return heartbeats_.due(now); }
  std::string heartbeat(boot_time now, const stream_state& is) override {
    return heartbeats_.frame(now, is);
  }

 private:
  const query q_;
  frame_heartbeats heartbeats_;
};

env::awaitable<result<>> blocks_writer::begin(const coverage& covered, const query_stats& stats,
                                              duration) {
  out().set("Content-Type", "application/octet-stream");
  for (const auto& [name, value] : echo_headers(q_)) out().set(name, value);
  out().set("Cache-Control", "no-store");
  result<> sent = co_await out().begin(200);
  const std::string begun =
      frame_of(api::part_kind::begun, to_json(covered, shown_stats(q_, stats)));
  if (sent) sent = co_await out().write(begun);
  if (sent) send_keep_alives(true);  // `begun` must be the first frame.
  co_return sent;
}

env::awaitable<void> blocks_writer::end(const coverage& covered, const query_stats& stats,
                                        result<> sent) {
  const std::string all = frame_of(api::part_kind::end, to_json(covered, shown_stats(q_, stats)));
  if (sent) sent = co_await out().write(all);
  if (sent) {
    (void)co_await out().end();
  } else {
    out().abort();
  }
}

void blocks_writer::send_keep_alives(bool yes) {
  out().say_while_silent(yes ? frame_of(api::part_kind::alive, "") : "");
}

}  // namespace

void set_statistics_header(const query& q, http::responder& out) {
  if (q.without_totals) out.set("X-Oklog-Statistics", "withheld");
}

std::unique_ptr<record_packer> make_block_packer() {
  return std::make_unique<block_packer>();
}

// Late lines are reported once, so the client can query for them. Down nodes are always reported.
std::string frame_heartbeats::frame(boot_time now, const stream_state& is) {
  due_ = now + stream_heartbeat_every;
  const bool more_late = std::exchange(times_late_, is.times_late) != is.times_late;
  const coverage covered = more_late ? is.with_late() : is.covered;
  return frame_of(api::part_kind::covers, to_json(covered, {}));
}

std::unique_ptr<answer_writer> make_lines_writer(http::responder& out, query q,
                                                 answer_writer::length length,
                                                 const env::clock& clock) {
  return std::make_unique<lines_writer>(out, std::move(q), length, clock);
}

std::unique_ptr<answer_writer> make_blocks_writer(http::responder& out, query q) {
  return std::make_unique<blocks_writer>(out, std::move(q));
}

}  // namespace oklog::node
