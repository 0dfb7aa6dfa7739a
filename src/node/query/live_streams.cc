#include "node/query/live_streams.h"

#include <algorithm>
#include <utility>

#include "node/query/bucket_holder.h"
#include "node/query/given_records.h"
#include "node/query/live_followers.h"
#include "node/query/live_match.h"
#include "node/query/send_matches.h"

namespace oklog::node {

namespace {

// Lines of the history that are dated up to this long before the stream began are remembered. They
// may arrive again live, from a node whose clock is behind.
constexpr std::chrono::milliseconds clocks_apart = std::chrono::minutes(5);
// A stream that has missed lines queries for them. Only so many do that at once; the others wait.
constexpr std::size_t catching_up_max = 8;
constexpr duration catch_up_again = std::chrono::seconds(1);
constexpr int catch_up_rounds = 8;      // without a pause
constexpr unsigned catch_up_tries = 2;  // retries, if some nodes did not answer
constexpr duration catch_up_after = std::chrono::seconds(10);

ulid young_since(wall_time begun) {
  const std::int64_t ms = unix_ms(begun) - clocks_apart.count();
  return ulid::lowest(static_cast<std::uint64_t>(std::max<std::int64_t>(ms, 0)));
}

}  // namespace

query endless(query q) {
  q.to = ulid_max;
  q.ahead_ms = 0;
  q.limit = no_limit;
  q.order = output_order::ascending;
  q.count_only = false;
  q.context = {};
  return q;
}

// One client's stream: the stored history if it is asked for, then lines as they arrive. All
// ingesters are followed before the history is read, so there is no gap. Lines that are in both are
// recognised by their ids.
class live_streams::stream {
 public:
  stream(live_streams& owner, const query& q, api::breadth b, answer_writer& to,
         history_sender history)
      : owner_(owner),
        env_(owner.env_),
        q_(q),
        breadth_(b),
        to_(to),
        out_(to.out()),
        own_history_(std::move(history)),
        watcher_(owner.live_, env_.loop, owner.slots_.limits().stream_queue) {
    watcher_.ask_only(q);
    watcher_.on_overrun([this] { out_.abort(); });
    if (b == api::breadth::cluster) others_.emplace(env_, owner.members_, q, watcher_);
  }

  // `pass` is for the history.
  env::awaitable<void> run(admission::pass pass) {
    env::task_group following(env_.loop);
    if (others_) following.spawn(others_->run(owner_.members_.changed()));
    const result<> begun = co_await begin(std::move(pass));
    if (begun) co_await send_live();
    following.stop();
    co_await following.join();
    if (watcher_.overrun()) owner_.slots_.note_slow_stream(out_);
    out_.abort();
  }

 private:
  env::awaitable<result<>> begin(admission::pass pass) {
    const admission::pass slot = std::move(pass);  // released when this returns
    const wall_time begun = env_.clock.now();      // the clock may be set while others are asked
    const coverage expected = expected_coverage(q_);
    query_stats stats;
    stats.nodes_queried = 1;
    CO_TRY(co_await to_.begin(expected, stats, duration::zero()));
    if (!q_.from_given) co_return result<>{};
    watcher_.miss_when_full(true);
    if (others_) co_await others_->until_followed();
    if (own_history_) {
      CO_TRY(co_await own_history_(slot->bytes()));
    } else {
      const ulid young = young_since(std::min(begun, env_.clock.now()));
      CO_TRY(co_await send_history(q_, slot->bytes(), young));
    }
    co_return co_await catch_up(slot->bytes());
  }

  // Without asking any other node, so that the headers wait for nothing.
  coverage expected_coverage(const query& q) const {
    const local_data& local = owner_.local_;
    if (breadth_ == api::breadth::cluster) return local.expected_coverage_from(q);
    return q.from_given ? local.pin_all(q, breadth_).covered : coverage();
  }

  // Once the history is sent, the stream no longer depends on the bucket, however old its start is.
  coverage coverage_after_history() const {
    const bucket_holder* const bucket = owner_.local_.bucket();
    const auto on_disks = bucket ? bucket->note_for_disks(q_).on_disks_since : std::nullopt;
    if (!on_disks) return expected_coverage(q_);
    query recent = q_;
    recent.from = ulid::lowest(static_cast<std::uint64_t>(unix_ms(*on_disks)));
    coverage all = expected_coverage(recent);
    all.add(old_history_);
    return all;
  }

  stream_state state() const {
    stream_state is;
    is.covered = coverage_after_history();
    if (others_) {
      others_->add_missing(is.covered);
      others_->add_late(is);
    }
    if (unlabelled_) is.covered.add_unlabelled();
    is.times_late += watcher_.late();
    if (watcher_.late() > 0) {
      is.late.push_back(std::to_string(watcher_.late()) + " " + std::string(api::late_lines));
    }
    return is;
  }

  // Lines from `remember` on are sent only once, however else they arrive. Returns false if some
  // nodes did not answer.
  env::awaitable<result<bool>> send_history(const query& q, std::size_t memory, ulid remember) {
    const auto matches = owner_.matches_.read(q, match_form(), memory, breadth_);
    co_await matches->open();
    const std::unique_ptr<record_packer> packer = to_.packer()();
    const match_source::taker take = [&] {
      std::string piece;
      matches->take_records([&](const record_view& r) {
        const bool fresh = r.id < remember || sent_.add(r);
        return !fresh || packer->pack(piece, r) < scan_output_bytes_target;
      });
      packer->finish(piece);
      return piece;
    };
    const result<> sent = co_await send_all(*matches, take, to_, to_.packs_on());
    co_await matches->finish();
    if (!sent) co_return sent.error();
    unlabelled_ = unlabelled_ || matches->stats().unlabelled;
    coverage answered = matches->answered();
    const bool complete = answered.state != coverage_state::partial;
    if (complete) {
      answered.state = coverage_state::full;
      answered.missing.clear();
    }
    if (answered.on_disks_since) old_history_.add(answered);
    co_return complete;
  }

  // Queries for the lines that the stream has missed, because an ingester was unreachable or the
  // stream itself was busy. If the client keeps up, each round is shorter than the last. After a
  // network split the ingester may be back before the stores that have its lines: hence the
  // retries.
  env::awaitable<result<>> catch_up(std::size_t memory) {
    watcher_.miss_when_full(true);
    result<> good;
    for (int round = 0; good && watcher_.missed() && round < catch_up_rounds; ++round) {
      query missed = q_;
      missed.from = *watcher_.take_missed();
      if (q_.from_given) missed.from = std::max(missed.from, q_.from);
      const auto complete = co_await send_history(missed, memory, missed.from);
      if (!complete) good = complete.error();
      if (complete && *complete) retries_ = 0;
      if (!complete || *complete || retries_ >= catch_up_tries) continue;
      retry_from_ = retry_from_ ? std::min(*retry_from_, missed.from) : missed.from;
      retry_at_ = env_.clock.boot() + ++retries_ * catch_up_after;
    }
    watcher_.miss_when_full(false);
    co_return good;
  }

  // On the pool: the matches of one batch that have not been sent yet.
  std::string pack_matches(const batch& records, const erased_ptr& erased, record_packer& packer) {
    std::string piece;
    const bool all_known = for_matches(q_, erased, records, [&](const record_view& r) {
      if (sent_.add(r)) packer.pack(piece, r);
    });
    packer.finish(piece);
    unlabelled_ = unlabelled_ || !all_known;
    return piece;
  }

  env::awaitable<void> send_live() {
    result<> good;
    const std::unique_ptr<record_packer> packer = to_.packer()();
    to_.send_keep_alives(false);  // heartbeats take over
    while (good) {
      const auto records = co_await watcher_.next_within(catch_up_again);
      const bool stopped = co_await env::is_cancelled();
      if (stopped || watcher_.overrun()) break;
      std::string piece;
      if (records) {
        const erased_ptr erased = owner_.local_.erasures().listed();
        const auto match = [&] { piece = pack_matches(*records, erased, *packer); };
        co_await env::offload(env_.loop, match, to_.packs_on());
      }
      if (to_.heartbeat_due(env_.clock.boot())) piece += to_.heartbeat(env_.clock.boot(), state());
      if (!piece.empty()) good = co_await to_.write(piece);
      const bool retry = retry_from_ && env_.clock.boot() >= retry_at_;
      if (retry) watcher_.note_missed(*std::exchange(retry_from_, std::nullopt));
      if (!good || !watcher_.missed() || owner_.catching_up_ >= catching_up_max) continue;
      const auto pass = owner_.slots_.try_query(out_);
      const scoped_count catching(owner_.catching_up_);
      to_.send_keep_alives(true);
      if (pass) good = co_await catch_up(pass->bytes());
      to_.send_keep_alives(false);
    }
  }

  live_streams& owner_;
  env::environment env_;
  const query& q_;
  const api::breadth breadth_;
  answer_writer& to_;
  http::responder& out_;
  const history_sender own_history_;
  live_watcher watcher_;
  std::optional<live_followers> others_;  // none for a stream of this node alone
  given_records sent_;
  coverage old_history_;            // of a history that reached into the bucket
  bool unlabelled_ = false;         // lines were left out because their labels are unknown
  std::optional<ulid> retry_from_;  // a catch-up from here on was incomplete
  boot_time retry_at_{};
  unsigned retries_ = 0;
};

live_streams::live_streams(env::environment env, local_data& local, const match_sources& matches,
                           admission& slots, live_feed& live, membership& members,
                           metrics_registry& registry)
    : env_(env),
      local_(local),
      matches_(matches),
      slots_(slots),
      live_(live),
      members_(members),
      streams_gauge_(registry.make_gauge("oklog_store_streams", "Streams that are open.")) {}

env::awaitable<void> live_streams::follow(const query& q, api::breadth b, answer_writer& to,
                                          history_sender history) {
  http::responder& out = to.out();
  if (q.from_given) co_await slots_.make_room_for_query();
  co_await slots_.make_room_for_stream(streams_, stream_readers_);
  const slow_readers::reader reading(stream_readers_, out);
  admission::pass pass = q.from_given ? slots_.try_query(out) : std::nullopt;
  if (streams_ >= slots_.limits().streams || (q.from_given && !pass)) {
    co_await slots_.refuse(out, too_many_streams);
    co_return;
  }
  const scoped_count streaming(streams_, streams_gauge_);
  stream s(*this, q, b, to, std::move(history));
  co_await s.run(std::move(pass));
}

}  // namespace oklog::node
