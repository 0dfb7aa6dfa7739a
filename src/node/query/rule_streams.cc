#include "node/query/rule_streams.h"

#include <algorithm>
#include <set>
#include <utility>

#include "node/query/admission.h"
#include "oklog/record/topic.h"
#include "oklog/segment/block.h"

namespace oklog::node {
namespace {

constexpr std::size_t separate_rules_max = 64;
constexpr duration short_query_span = std::chrono::hours(1);
constexpr duration relay_wait = std::chrono::minutes(1);

// Passes a stream's frames directly to a rule instead of sending them over a connection.
class rule_writer final : public stream_writer {
 public:
  rule_writer(env::scheduler& loop, const rule_source::taker& take, env::lane on)
      : loop_(loop), take_(take), on_(on) {}

  env::awaitable<result<>> begin(const coverage& covered, const query_stats& stats,
                                 duration) override {
    rule_chunk piece;
    piece.said = answer_summary{covered, stats};
    co_return co_await take_(piece);
  }
  env::awaitable<result<>> write(std::string_view frames) override;
  bool cancelled() const override { return false; }
  void send_keep_alives(bool) override {}
  void set_retrying(bool yes) override { retrying_ = yes; }
  packer_maker packer() const override { return make_block_packer; }
  env::lane packs_on() const override { return on_; }
  bool heartbeat_due(boot_time now) const override { return heartbeats_.due(now); }
  std::string heartbeat(boot_time now, const stream_state& is) override {
    unfollowed_ = is.unfollowed;
    too_old_.merge(is.too_old);
    return heartbeats_.frame(now, is);
  }

 private:
  env::scheduler& loop_;
  const rule_source::taker& take_;
  const env::lane on_;
  frame_heartbeats heartbeats_;
  std::string unfollowed_;
  api::late_tally too_old_;
  bool retrying_ = false;
};

env::awaitable<result<>> rule_writer::write(std::string_view frames) {
  api::part_reader reader;
  std::string begun;  // The reader expects this frame first.
  api::append_frame(begun, api::part_kind::begun, "");
  reader.feed(begun);
  reader.feed(frames);
  while (true) {
    CO_TRY_LET(const auto frame, reader.next());
    if (!frame) co_return result<>{};
    if (frame->kind == api::part_kind::begun) continue;
    rule_chunk piece;
    if (frame->kind == api::part_kind::block) {
      const auto decode = [&] { return decode_block(frame->bytes, text_check::frame); };
      CO_TRY_LET(piece.records, co_await env::offload(loop_, decode, on_));
      piece.retried = retrying_;
    } else {
      CO_TRY_LET(piece.said, parse_summary(frame->bytes));
      piece.past_given = true;
      piece.unfollowed = unfollowed_;
      piece.too_old = std::exchange(too_old_, {});
    }
    CO_TRY(co_await take_(piece));
  }
}

query all_lines() {
  query q = endless(parse_query({}, wall_time(std::chrono::hours(1))).value());
  q.labels = true;
  return q;
}

}  // namespace

// Republishes all ingesters' lines on a separate feed, which wakes only the rules that may match.
class rule_streams::relay {
 public:
  explicit relay(rule_streams& owner)
      : watcher(owner.live_, owner.env_.loop, owner.limits_.stream_shared),
        others(owner.env_, owner.members_, all_lines(), watcher),
        env_(owner.env_),
        tasks_(env_.loop) {
    watcher.miss_when_full(true);
    watcher.request_late({.age_max = api::any_age});
    others.include_late_lines(true);
    feed.limit(owner.limits_.stream_shared);
    tasks_.spawn(feed.screen(env_.loop));
    tasks_.spawn(others.run(owner.members_.changed()));
    tasks_.spawn(pass_on());
  }

  env::awaitable<void> end() {
    tasks_.stop();
    return tasks_.join();
  }

  live_watcher watcher;
  live_followers others;
  live_feed feed;
  std::set<live_watcher*> rules;

 private:
  env::awaitable<void> pass_on() {
    while (true) {
      if (const auto from = watcher.take_missed()) {
        for (live_watcher* rule : rules) rule->note_missed(*from);
      }
      const api::late_tally tally = watcher.take_tally();
      if (const std::uint64_t newest_ms = watcher.take_missed_late(); newest_ms != 0) {
        for (live_watcher* rule : rules) {
          rule->note_missed_late(newest_ms);
          rule->add_tally(tally);
        }
      }
      const auto records = co_await watcher.next_within(relay_wait);
      const bool stopped = co_await env::is_cancelled();
      if (stopped) co_return;
      if (!records) continue;
      if (watcher.is_late()) {
        feed.publish_late(records);
      } else {
        feed.publish(records, dated(*records), env_.clock.boot());
      }
    }
  }

  // The ingesters have already separated the late lines, using their own clocks.
  static wall_time dated(const batch& records) {
    return from_unix_ms(static_cast<std::int64_t>(records.min().ms()));
  }

  env::environment env_;
  env::task_group tasks_;
};

rule_streams::rule_streams(env::environment env, const local_data& local,
                           const match_sources& matches, live_feed& live, membership& members,
                           const memory_limits& limits)
    : env_(env),
      local_(local),
      matches_(matches),
      live_(live),
      members_(members),
      limits_(limits),
      short_queries_(env.loop, limits.rule_queries),
      long_queries_(env.loop, limits.rule_queries) {}

turns& rule_streams::turns_for(duration span) {
  return span <= short_query_span ? short_queries_ : long_queries_;
}

// The rules of all stores together use at most half of the streams that an ingester can serve.
std::size_t rule_streams::separate_max() const {
  const auto is_store = [](const cluster::member& m) {
    return in_service(m) && has_store(m.data.role);
  };
  const auto stores = static_cast<std::size_t>(std::ranges::count_if(members_.all(), is_store));
  const std::size_t share = stream_parts_max / 2 / std::max<std::size_t>(stores, 1);
  return std::min({share, separate_rules_max, limits_.streams});
}

env::awaitable<result<>> rule_streams::follow(query q, api::late_request late, const taker& take) {
  CO_TRY(bind_formats(q, local_.formats()));
  q = endless(std::move(q));
  q.labels = true;
  q.without_audit = q.without_audit || !std::ranges::binary_search(q.topics, audit_topic);
  const wall_time from = from_unix_ms(static_cast<std::int64_t>(q.from.ms()));
  turn first(turns_for(env_.clock.now() - from));
  CO_TRY(co_await first.wait());
  if (separate_ < separate_max()) co_return co_await follow_separately(q, late, take, first);
  co_return co_await follow_shared(q, late, take, first);
}

env::awaitable<result<>> rule_streams::follow_separately(const query& q, api::late_request late,
                                                         const taker& take, turn& first) {
  const scoped_count counted(separate_);
  live_watcher watcher(live_, env_.loop, limits_.stream_queue);
  watcher.request_late(late);
  live_followers others(env_, members_, q, watcher);
  others.include_late_lines(true);
  rule_writer to(env_.loop, take, env::lane::prompt);
  const live_stream::inputs from{local_, matches_, watcher, watcher, &others};
  live_stream stream(env_, from, q, live_stream::reader::rule, to);
  env::task_group following(env_.loop);
  following.spawn(others.run(members_.changed()));
  result<> ended = co_await run(stream, first);
  following.stop();
  co_await following.join();
  co_return ended;
}

env::awaitable<result<>> rule_streams::follow_shared(const query& q, api::late_request late,
                                                     const taker& take, turn& first) {
  if (!relay_) relay_ = std::make_shared<relay>(*this);
  const std::shared_ptr<relay> shared = relay_;
  live_watcher watcher(shared->feed, env_.loop, limits_.stream_queue);
  watcher.request_late(late);
  // Use the search lane, because this many rules could otherwise delay ingestion.
  rule_writer to(env_.loop, take, env::lane::search);
  const live_stream::inputs from{local_, matches_, watcher, shared->watcher, &shared->others};
  live_stream stream(env_, from, q, live_stream::reader::rule, to);
  shared->rules.insert(&watcher);
  result<> ended = co_await run(stream, first);
  shared->rules.erase(&watcher);
  if (shared->rules.empty()) {
    relay_.reset();
    co_await shared->end();
  }
  co_return ended;
}

env::awaitable<result<>> rule_streams::run(live_stream& stream, turn& first) {
  const result<> begun = co_await stream.begin(limits_.rule_matches(), nullptr);
  first.give_back();
  if (!begun) co_return begun;
  const std::function<env::awaitable<result<>>()> on_missed = [&] { return catch_up(stream); };
  co_return co_await stream.send_live(on_missed);
}

env::awaitable<result<>> rule_streams::catch_up(live_stream& stream) {
  turn mine(turns_for(stream.catch_up_span()));
  CO_TRY(co_await mine.wait());
  co_return co_await stream.catch_up(limits_.rule_matches());
}

}  // namespace oklog::node
