// Serves one client's live tail. It sends the newest stored lines, and then new lines that pass the
// pipeline, over a WebSocket. Use it only on the event loop thread.
//
// Unlike other streams, a tail does not disconnect a slow client. It drops lines and reports that.
#pragma once

#include <string>
#include <vector>

#include "features/loki/logql/answers/tail_queue.h"
#include "features/loki/node/log_search.h"
#include "features/loki/routes/loki_answer.h"
#include "node/query/live_streams.h"
#include "oklog/http/websocket.h"

namespace oklog::node {

class log_tail final : private answer_writer {
 public:
  // All references must outlive this object.
  log_tail(env::environment env, const match_sources& matches, const api::loki::tail_request& q,
           const compiled_logs& compiled, const http::request& upgrade, http::responder& out);

  // Runs until the client disconnects or the node stops. Sends 429 if there are too many streams.
  env::awaitable<void> run(live_streams& streams);

 private:
  env::awaitable<void> follow(live_streams& streams);
  env::awaitable<result<>> add_history(std::size_t memory);
  env::awaitable<void> send_queued();
  env::awaitable<void> wait_for_client();
  std::optional<std::string> next_message();
  void drop_erased(std::vector<logql::answer_line>& lines) const;

  // The live stream calls these functions.
  env::awaitable<result<>> begin(const coverage& covered, const query_stats& stats,
                                 duration took) override;
  env::awaitable<result<>> write(std::string_view piece) override;
  env::awaitable<void> end(const coverage&, const query_stats&, result<>) override { co_return; }
  void send_keep_alives(bool) override {}  // WebSocket pings serve as keep-alives.
  packer_maker packer() const override;
  env::lane packs_on() const override { return env::lane::search; }
  bool heartbeat_due(boot_time now) const override { return now >= heartbeat_at_; }
  std::string heartbeat(boot_time now, const stream_state& is) override;

  env::environment env_;
  const match_sources& matches_;
  const api::loki::tail_request& q_;
  const compiled_logs& compiled_;
  const erased_ptr erased_at_start_;
  http::websocket socket_;
  logql::tail_queue queue_;
  env::task_group sender_;
  env::event queued_;
  env::event taken_;
  bool sending_ = true;                    // False once the client has disconnected.
  std::optional<boot_time> behind_since_;  // When the current backlog began.
  api::loki::warning_list warnings_;       // To be sent with the next message.
  api::loki::warning_list reported_;       // Reported warnings that still apply.
  // The history is not read again, so its warnings apply until the tail ends (rule K45).
  api::loki::warning_list history_warnings_;
  boot_time heartbeat_at_{};
};

}  // namespace oklog::node
