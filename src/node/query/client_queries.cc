#include "node/query/client_queries.h"

#include <algorithm>
#include <utility>

#include "node/query/cluster_answer.h"
#include "node/query/cost_round.h"
#include "node/query/given_records.h"
#include "node/query/live_followers.h"
#include "node/query/live_match.h"
#include "node/query/look_back.h"
#include "oklog/query/calc_json.h"
#include "oklog/query/field_sample.h"
#include "oklog/query/pattern_report.h"
#include "oklog/query/record_writer.h"

namespace oklog::node {

namespace {

// Takes what is ready, and sends the bytes that `take` makes of it.
env::awaitable<result<>> send_next(match_source& matches, const match_source::taker& take,
                                   http::responder& out, env::lane on = env::lane::prompt) {
  CO_TRY_LET(const std::string piece, co_await matches.step(take, on));
  if (!piece.empty()) {
    CO_TRY(co_await out.write(piece));
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped || out.cancelled()) co_return fail(errc::cancelled, "the client has disconnected");
  co_return result<>{};
}

// The same up to the last match.
env::awaitable<result<>> send_all(match_source& matches, const match_source::taker& take,
                                  http::responder& out, env::lane on = env::lane::prompt) {
  while (!matches.done()) {
    CO_TRY(co_await send_next(matches, take, out, on));
  }
  co_return result<>{};
}

}  // namespace

client_queries::client_queries(env::environment env, local_data& local, admission& slots,
                               live_feed& live, membership& members, metrics_registry& registry)
    : env_(env),
      local_(local),
      slots_(slots),
      live_(live),
      members_(members),
      hours_(env, members, local),
      streams_gauge_(registry.make_gauge("oklog_store_streams", "Streams that are open.")) {}

// With one source there is nothing to merge, and the matches need not be copied.
std::unique_ptr<match_source> client_queries::read(const query& q, match_form form,
                                                   std::size_t memory, api::breadth b) {
  if (b == api::breadth::this_node || (local_.alone() && local_.can_read_directly(q))) {
    return local_.read(q, std::move(form), memory, b);
  }
  return std::make_unique<cluster_answer>(env_, members_, q, std::move(form), memory, local_);
}

// --- matches, with or without context, or their number

env::awaitable<void> client_queries::answer_query(query q, api::breadth b, http::responder& out) {
  const auto to = make_lines_writer(out, q, answer_writer::length::whole, env_.clock);
  co_await answer(q, b, *to);
}

env::awaitable<void> client_queries::answer_records(query q, http::responder& out) {
  q.labels = true;
  const auto to = make_blocks_writer(out, q);
  co_await answer(q, api::breadth::cluster, *to);
}

env::awaitable<void> client_queries::answer(const query& q, api::breadth b, answer_writer& to) {
  const auto pass = co_await slots_.admit_query(to.out());
  if (!pass) co_return;
  const boot_time begun = env_.clock.boot();
  time_histogram counts;
  match_form form;
  if (q.count_only) {
    form.counts = &counts;
  } else {
    form.packer = to.packer();
  }
  const auto matches = read(q, std::move(form), pass->bytes(), b);
  co_await matches->open();
  const query_stats estimate = co_await matches->estimate();
  const coverage expected = matches->covered();
  result<> sent = co_await to.begin(expected, estimate, env_.clock.boot() - begun);
  const bool has_body = sent.has_value();  // a response to HEAD has none
  const match_source::taker take = [&] { return matches->take_output(); };
  if (sent) sent = co_await send_all(*matches, take, to.out());
  co_await matches->finish();
  if (!has_body) co_return;
  if (sent && q.count_only) {
    sent = co_await to.out().write(std::to_string(std::min(counts.total(), q.limit)) + "\n");
  }
  const coverage covered = matches->covered();
  const query_stats stats = matches->stats();
  co_await to.end(covered, stats, std::move(sent));
}

// --- matches counted over time, or by fields

namespace {

constexpr duration count_progress_every = std::chrono::milliseconds(200);
constexpr std::string_view lines_of_json = "application/x-ndjson; charset=utf-8";

bool is_full(const time_histogram& counts, const match_source& matches) {
  const time_histogram* const pending = matches.pending_counts();
  return counts.full() || (pending != nullptr && pending->full());
}

// `counts` plus what `matches` has not added to it yet, as one line.
env::awaitable<std::string> render_counts(env::scheduler& loop, const query& q,
                                          const api::count_ask& how, const time_histogram& counts,
                                          const match_source& matches, bool done,
                                          const new_patterns* only_new = nullptr) {
  const coverage covered = matches.covered();
  const query_stats stats = shown_stats(q, matches.stats());
  const time_histogram* const pending = matches.pending_counts();
  const std::optional<bool> state = how.progress ? std::optional(done) : std::nullopt;
  const auto line_of = [&](const time_histogram& all) {
    if (all.shapes() != nullptr) {
      const pattern_report report{how.patterns.order, how.values_max, only_new, state};
      return to_json(report, all, covered, stats) + "\n";
    }
    if (all.calc() != nullptr) {
      return calc_json(all, covered, stats, how.values_max, how.over_time, state) + "\n";
    }
    return (how.over_time ? to_json(all, covered, stats, how.values_max, state)
                          : values_json(all, covered, stats, how.values_max, state)) +
           "\n";
  };
  const auto render = [&] {
    if (pending == nullptr) return line_of(counts);
    time_histogram all = counts.fresh();
    all.add(counts);
    all.add(*pending);
    return line_of(all);
  };
  co_return co_await env::offload(loop, render);
}

// Starts the range at the first line that meets the condition of `new_since`. False if it has
// answered instead.
env::awaitable<bool> find_start(look_back& earlier, query& q, api::count_ask& how,
                                http::responder& out) {
  if (how.patterns.since_condition.empty()) co_return true;
  const auto first = co_await earlier.first_line(q, how.patterns.since_condition);
  if (!first) {
    (void)co_await out.send_error(400, first.error().what);
    co_return false;
  }
  // Lines of one millisecond are not in order of time.
  q.from = ulid::lowest(first->ms());
  how.axis = histogram_axis::over(q.from, q.asked_to(), q.buckets);
  co_return true;
}

env::awaitable<std::string> render_new_patterns(env::scheduler& loop, look_back& earlier,
                                                const query& q, const api::count_ask& how,
                                                const time_histogram& counts,
                                                const match_source& matches) {
  std::optional<new_patterns> patterns;
  const auto merge = [&] { patterns.emplace(q, *counts.shapes()); };
  co_await env::offload(loop, merge);
  co_await earlier.drop_old(*patterns);
  co_return co_await render_counts(loop, q, how, counts, matches, true, &*patterns);
}

}  // namespace

env::awaitable<void> client_queries::answer_histogram(query q, api::count_ask how,
                                                      http::responder& out) {
  q.count_only = false;
  q.context = {};
  if (how.asked.fields) q.labels = true;
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return;
  look_back earlier(env_, [&](const query& asked, match_form as) {
    return read(asked, std::move(as), pass->bytes(), api::breadth::cluster);
  });
  const bool has_start = co_await find_start(earlier, q, how, out);
  if (!has_start) co_return;
  out.set("Content-Type", how.progress ? lines_of_json : "application/json");
  out.set("Cache-Control", "no-store");
  for (const auto& [name, value] : echo_headers(q)) out.set(name, value);
  if (q.summary_line || how.progress) {
    // JSON allows empty lines in front of it.
    out.say_while_silent("\n");
    const result<> begun = co_await out.begin(200);
    if (!begun) co_return;
  }
  time_histogram counts(how.axis, how.asked);
  match_form form;
  form.counts = &counts;
  const auto matches = read(q, std::move(form), pass->bytes(), api::breadth::cluster);
  boot_time reported = env_.clock.boot();
  co_await matches->open();
  const match_source::taker take = [&] { return matches->take_output(); };
  result<> sent;
  while (sent && !matches->done() && !is_full(counts, *matches)) {
    sent = co_await send_next(*matches, take, out);
    if (how.patterns.only_new) continue;
    if (!sent || !how.progress || env_.clock.boot() - reported < count_progress_every) continue;
    const std::string line = co_await render_counts(env_.loop, q, how, counts, *matches, false);
    sent = co_await out.write(line);
    reported = env_.clock.boot();
  }
  co_await matches->finish();
  if (!sent || out.cancelled()) {
    out.abort();
    co_return;
  }
  std::string body;
  if (how.patterns.only_new) {
    body = co_await render_new_patterns(env_.loop, earlier, q, how, counts, *matches);
  } else {
    body = co_await render_counts(env_.loop, q, how, counts, *matches, true);
  }
  if (!out.begun()) {
    out.set("X-Oklog-Coverage", name(matches->covered().state));
    const unsigned status = counts.full() ? 400 : 200;
    (void)co_await out.send(status, body);
    co_return;
  }
  sent = co_await out.write(body);
  if (sent) (void)co_await out.end();
}

// --- fields, labels and hours

env::awaitable<void> client_queries::answer_fields(query q, std::uint64_t sample,
                                                   std::size_t values_max, http::responder& out) {
  q.count_only = false;
  q.context = {};
  q.order = output_order::descending;
  q.limit = sample;
  q.labels = true;
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return;
  // A sample is small, so a direct read would gain nothing.
  cluster_answer matches(env_, members_, q, match_form(), pass->bytes(), local_);
  co_await matches.open();
  field_sample fields;
  const match_source::taker take = [&] {
    matches.take_records([&](const record_view& r) {
      fields.add(r);
      return true;
    });
    return std::string();
  };
  const result<> taken = co_await send_all(matches, take, out, env::lane::search);
  co_await matches.finish();
  if (!taken) {
    out.abort();
    co_return;
  }
  const coverage covered = matches.covered();
  const auto render = [&] { return fields.to_json(covered, sample, values_max); };
  const std::string body = co_await env::offload(env_.loop, render);
  out.set("Content-Type", "application/json");
  out.set("Cache-Control", "no-store");
  if (q.has_search) out.set(search_header, "1");
  (void)co_await out.send(200, body);
}

env::awaitable<void> client_queries::answer_labels(query q, std::string name,
                                                   http::responder& out) {
  q.context = {};
  // The indexes know the costs of whole hours only.
  q.from = ulid::lowest(window_of(q.from) * window_ms);
  q.to = ulid::highest(std::min((window_of(q.to) + 1) * window_ms - 1, ulid::ms_max));
  const auto pass = co_await slots_.admit_query(out);
  if (!pass) co_return;
  const said_costs said =
      co_await gather_costs(env_, members_, local_, q, std::move(name), pass->bytes() / 2);
  if (out.cancelled()) {
    out.abort();
    co_return;
  }
  out.set("Content-Type", "application/json");
  out.set("Cache-Control", "no-store");
  if (q.has_search) out.set(search_header, "1");
  out.set("X-Oklog-From", format_ulid_time(q.from));
  out.set("X-Oklog-To", format_ulid_time(q.to));
  out.set("X-Oklog-Coverage", oklog::name(said.covered.state));
  std::string body;
  const auto render = [&] { body = to_json(said.costs, said.covered); };
  co_await env::offload(env_.loop, render);
  (void)co_await out.send(200, body);
}

env::awaitable<void> client_queries::answer_hours(std::uint64_t first, std::uint64_t last,
                                                  http::responder& out) {
  const auto found = co_await hours_.get(first, last);
  if (!found) {
    out.abort();
    co_return;
  }
  out.set("Content-Type", "application/json");
  out.set("Cache-Control", "no-store");
  out.set("X-Oklog-Coverage", name(found->covered.state));
  (void)co_await out.send(200, api::to_json(*found));
}

// --- streams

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

query endless(query q) {
  q.to = ulid_max;
  q.ahead_ms = 0;
  q.limit = no_limit;
  q.order = output_order::ascending;
  q.count_only = false;
  q.context = {};
  return q;
}

}  // namespace

// One client's stream: the stored history if it is asked for, then lines as they arrive. All
// ingesters are followed before the history is read, so there is no gap. Lines that are in both are
// recognised by their ids.
class client_queries::stream {
 public:
  stream(client_queries& owner, const query& q, api::breadth b, answer_writer& to)
      : owner_(owner),
        env_(owner.env_),
        q_(q),
        breadth_(b),
        to_(to),
        out_(to.out()),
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
    const coverage expected = expected_coverage();
    query_stats stats;
    stats.nodes_queried = 1;
    CO_TRY(co_await to_.begin(expected, stats, duration::zero()));
    if (!q_.from_given) co_return result<>{};
    watcher_.miss_when_full(true);
    if (others_) co_await others_->until_followed();
    const ulid young = young_since(std::min(begun, env_.clock.now()));
    const auto complete = co_await send_history(q_, slot->bytes(), young);
    if (!complete) co_return complete.error();
    co_return co_await catch_up(slot->bytes());
  }

  // Without asking any other node, so that the headers wait for nothing.
  coverage expected_coverage() const {
    const local_data& local = owner_.local_;
    if (breadth_ == api::breadth::cluster) {
      return local.expected_coverage_from(q_.from_given ? std::optional(q_.from) : std::nullopt);
    }
    return q_.from_given ? local.pin_all(q_, breadth_).covered : coverage();
  }

  stream_state state() const {
    stream_state is;
    is.covered = expected_coverage();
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
    const auto matches = owner_.read(q, match_form(), memory, breadth_);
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
    const result<> sent = co_await send_all(*matches, take, out_);
    co_await matches->finish();
    if (!sent) co_return sent.error();
    unlabelled_ = unlabelled_ || matches->stats().unlabelled;
    co_return matches->answered().state != coverage_state::partial;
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
  std::string pack_matches(const batch& records, record_packer& packer) {
    std::string piece;
    const bool all_known = for_matches(q_, records, [&](const record_view& r) {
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
        const auto match = [&] { piece = pack_matches(*records, *packer); };
        co_await env::offload(env_.loop, match);
      }
      if (to_.heartbeat_due(env_.clock.boot())) piece += to_.heartbeat(env_.clock.boot(), state());
      if (!piece.empty()) good = co_await out_.write(piece);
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

  client_queries& owner_;
  env::environment env_;
  const query& q_;
  const api::breadth breadth_;
  answer_writer& to_;
  http::responder& out_;
  live_watcher watcher_;
  std::optional<live_followers> others_;  // none for a stream of this node alone
  given_records sent_;
  bool unlabelled_ = false;         // lines were left out because their labels are unknown
  std::optional<ulid> retry_from_;  // a catch-up from here on was incomplete
  boot_time retry_at_{};
  unsigned retries_ = 0;
};

env::awaitable<void> client_queries::answer_stream(query q, api::breadth b, http::responder& out) {
  q = endless(std::move(q));
  const auto to = make_lines_writer(out, q, answer_writer::length::stream, env_.clock);
  co_await follow(q, b, *to);
}

env::awaitable<void> client_queries::follow_records(query q, http::responder& out) {
  q = endless(std::move(q));
  q.labels = true;
  const auto to = make_blocks_writer(out, q);
  co_await follow(q, api::breadth::cluster, *to);
}

env::awaitable<void> client_queries::follow(const query& q, api::breadth b, answer_writer& to) {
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
  stream s(*this, q, b, to);
  co_await s.run(std::move(pass));
}

}  // namespace oklog::node
