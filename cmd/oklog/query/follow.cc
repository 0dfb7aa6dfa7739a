#include "cmd/oklog/query/follow.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "cmd/oklog/coverage_print.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/last.h"
#include "cmd/oklog/query/refusal.h"
#include "cmd/oklog/query/seen_records.h"
#include "cmd/oklog/query/stream_status.h"
#include "oklog/api/call.h"
#include "oklog/base/backoff.h"
#include "oklog/env/renewing_caller.h"
#include "oklog/env/task_group.h"
#include "oklog/query/record_writer.h"

namespace oklog::cmd {
namespace {

// After a reconnection, the command reads at most this much again to fill a reported gap.
constexpr std::uint64_t resume_back_max_ms = 600'000;

// The store's time, by the bound "now" of its last answer.
class store_clock {
 public:
  explicit store_clock(const env::clock& clock)
      : clock_(clock), said_(clock.now()), at_(clock.boot()) {}

  void hear(const http::client_response& r) {
    const auto id = parse_to(r.header("X-Oklog-To").value_or(""), wall_time{});
    if (!id || id->ms() == ulid::ms_max) return;  // a stream's, which has no end
    said_ = from_unix_ms(static_cast<std::int64_t>(id->ms()));
    at_ = clock_.boot();
  }
  wall_time now() const { return said_ + (clock_.boot() - at_); }

 private:
  const env::clock& clock_;
  wall_time said_;
  boot_time at_;
};

// Remembers who sent the last stream. Older nodes do not say, and a new node has no cluster ID yet.
class stream_sender {
 public:
  // Returns true if this response comes from another node that is not known to be in that cluster.
  bool is_replaced_by(const http::client_response& r) {
    const std::string node(r.header(api::node_header).value_or(""));
    const std::string cluster(r.header("X-Oklog-Cluster").value_or(""));
    if (node.empty()) return false;
    const bool is_other_node = !node_.empty() && node != node_;
    const bool is_same_cluster = !cluster.empty() && cluster == cluster_;
    node_ = node;
    cluster_ = cluster;
    return is_other_node && !is_same_cluster;
  }

 private:
  std::string node_;
  std::string cluster_;
};

ulid id_of(std::string_view record) {
  const auto id = parse_ulid(ulid_text_of(record));
  return id ? *id : ulid_min;
}

// Over again after a break, whatever was said before.
bool for_good(unsigned status) {
  return status >= 400 && status < 500 && status != 408 && status != 429;
}

std::string url_of(const query_session& s, const ulid& from) {
  // Without an end, because it may begin at a record whose clock is ahead of the store's.
  std::vector<http::parameter> p{{"from", format(from)}, {"to", format(ulid_max)}};
  s.options.pattern.append_to(p);
  p.push_back({"summary", "1"});
  return s.base + "/store/stream?" + http::format_query(p);
}

// What ended one stream: a code where all is over, else the reason to ask again.
struct stream_end {
  std::optional<int> code;
  std::string why;
  bool token_expired = false;  // Such an end is routine, and is not reported.
};

// `left`: of -m, how many lines are still to be shown.
env::awaitable<stream_end> read_stream(http::client_response& r, answer_printer& to,
                                       const std::optional<std::uint64_t>& left) {
  while (left != 0) {
    auto piece = co_await r.next();
    if (!piece) co_return stream_end{std::nullopt, stream_failure(piece.error())};
    if (!*piece) co_return stream_end{std::nullopt, "the node closed the stream"};
    // Each piece ends with whole records; a line must be seen when it is there.
    if (!to.feed(**piece) || !to.finish()) break;
  }
  co_return stream_end{exit_done, {}};
}

env::awaitable<stream_end> one_stream(query_session& s, const seen_records& seen,
                                      store_clock& clock, answer_printer& to, stream_status& said,
                                      const std::optional<std::uint64_t>& left, bool& broken,
                                      bool& untold, stream_sender& sender) {
  http::client client(s.env, stream_limits());
  auto answer = co_await client.get(url_of(s, seen.begin()));
  if (!answer) co_return stream_end{std::nullopt, stream_failure(answer.error())};
  if (answer->status() != 200) {
    std::string why = co_await refusal(s.env, *answer);
    if (!for_good(answer->status())) co_return stream_end{std::nullopt, std::move(why)};
    co_return stream_end{complain(why), {}};
  }
  const std::string unknown = not_understood(s.options.pattern, *answer);
  if (!unknown.empty()) co_return stream_end{complain(unknown), {}};
  if (broken) (void)complain("reconnected, and following new lines again");
  broken = false;
  if (sender.is_replaced_by(*answer)) {
    (void)complain(
        "a different node now responds at this address, so the following lines may come from "
        "another cluster");
  }
  if (std::exchange(untold, false)) say_coverage(promised_by(*answer));
  if (seen.may_repeat()) {
    (void)complain("lines since " + format_ulid_time(seen.begin()) +
                   " may be repeated, because this command remembers only its last " +
                   std::to_string(seen_records_max) + " lines");
  }
  said.begin(promised_by(*answer), seen.begin());
  clock.hear(*answer);
  to.begin_anew();
  stream_end end = co_await read_stream(*answer, to, left);
  const env::renewing_caller* const user = env::signed_in_caller(s.env);
  end.token_expired = user != nullptr && user->needs_renewal();
  co_return end;
}

// A new stream knows nothing of the old one's gaps, so it must start before them (rule K45).
void prepare_to_resume(seen_records& seen, stream_status& said) {
  const auto gap = said.take_gap_start();
  if (!gap) return;
  const std::uint64_t reached = seen.begin().ms();
  const ulid earliest = ulid::lowest(reached - std::min(reached, resume_back_max_ms));
  seen.go_back(std::max(*gap, earliest));
  if (*gap >= earliest || seen.begin() != earliest) return;
  (void)complain("lines from " + format_ulid_time(*gap) + " to " + format_ulid_time(earliest) +
                 " may be missing. Query that time range to see them");
}

// What is stored. Nothing where following may begin.
env::awaitable<std::optional<int>> print_history(query_session& s, answer_printer& to) {
  int code = exit_done;
  if (s.options.last == 0) {
    question nothing = question_of(s.options);  // but the store's time
    nothing.from = nothing.to = "now";
    nothing.limit = 1;
    const auto answer = co_await ask(s, request_of(s, nothing));
    code = answer ? exit_done : exit_error;
  } else if (s.options.last) {
    code = co_await print_last(s, to);
  } else {
    code = co_await print_all(s, to);
  }
  if (code == exit_error) co_return code;
  co_return std::nullopt;
}

}  // namespace

env::awaitable<int> follow(query_session& s) {
  store_clock clock(s.env.clock);
  seen_records seen;
  answer_printer to(s.options);
  std::optional<ulid> first;
  wall_time asked = clock.now();
  bool live = false;
  stream_status said(running_verb());
  std::optional<std::uint64_t> left = s.options.first;
  if (s.options.last) s.options.first.reset();  // of what is stored, the last ones count
  to.choose([&](std::string_view record) {
    if (said.take(record) || left == 0) return false;
    if (!first) first = id_of(record);
    // What is stored ends with the time at which it was asked for, however long it takes to print.
    const bool fresh = seen.is_new(record, live ? clock.now() : asked);
    if (fresh && left) --*left;
    return fresh;
  });
  s.on_head = [&](const http::client_response& r) {
    clock.hear(r);
    asked = clock.now();
    const auto from = parse_from(r.header("X-Oklog-From").value_or(""), wall_time{});
    if (from) seen.begin_at(*from);  // whole milliseconds
  };
  if (const auto exactly = parse_ulid(s.options.from)) seen.begin_at(*exactly);
  const auto ended = co_await print_history(s, to);
  if (to.unread() || left == 0) co_return exit_done;
  live = true;
  // Where the first part broke off, the rest of what is stored comes with the stream.
  bool goes_on = ended == exit_error && first && !s.options.last;
  if (ended && !goes_on) co_return *ended;
  if (s.options.explain) {
    (void)complain("-explain covers only stored lines, not the new lines that -f now follows");
  }
  if (!goes_on) seen.caught_up(asked);
  // What lies before the last so many was left out on purpose.
  if (s.options.last == 0) {
    seen.begin_at(ulid::lowest(static_cast<std::uint64_t>(unix_ms(asked)) + 1));
  } else if (s.options.last && first) {
    // Which may be ahead of all that is still to come. What such a clock has stamped since now may
    // come again, though it was left out: better than to miss a line.
    const auto now = ulid::lowest(static_cast<std::uint64_t>(unix_ms(asked)));
    seen.begin_at(first->ms() > now.ms() ? now : *first);
  }
  backoff wait;
  bool broken = false;
  stream_sender sender;
  while (true) {
    const boot_time begun = s.env.clock.boot();
    const stream_end end =
        co_await one_stream(s, seen, clock, to, said, left, broken, goes_on, sender);
    if (end.code) co_return *end.code;
    if (!end.token_expired && !std::exchange(broken, true)) {
      (void)complain("the connection was lost: " + end.why + ". Reconnecting");
    }
    prepare_to_resume(seen, said);
    if (s.env.clock.boot() - begun > follow_overlap) wait.reset();
    co_await s.env.loop.sleep(wait.next());
    const auto stopped = co_await env::is_cancelled();
    if (stopped) co_return exit_done;
  }
}

}  // namespace oklog::cmd
