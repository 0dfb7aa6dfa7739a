#include "node/query/live_stream.h"

#include <algorithm>
#include <utility>

#include "node/query/old_hours.h"
#include "node/query/send_matches.h"
#include "oklog/base/invariant.h"
#include "oklog/query/batch_prefilter.h"

namespace oklog::node {

namespace {

constexpr duration catch_up_again = std::chrono::seconds(1);
constexpr int catch_up_rounds = 8;  // The most rounds without a pause.
// A line that a query has found may still arrive from its ingester for this long.
constexpr duration overlap_time = std::chrono::minutes(1);
// After a query for missed late lines, a stream pauses for this many times the query's duration.
constexpr int late_read_pause_factor = 20;
constexpr duration late_read_pause_min = std::chrono::seconds(5);

// Returns the highest ID that a line can have if it is already stored at this time.
ulid highest_stored_at(wall_time now) {
  const auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(now), 0));
  return ulid::highest(std::min(ms + clock_skew_max_ms, ulid::ms_max));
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

live_stream::live_stream(env::environment env, const inputs& from, const query& q, reader who,
                         stream_writer& to)
    : env_(env),
      from_(from),
      q_(q),
      reader_(who),
      to_(to),
      watcher_(from.watcher),
      sent_(from.remembered_max) {
  watcher_.ask_only(q);
  watcher_.miss_when_full(who == reader::rule);
}

api::breadth live_stream::breadth() const {
  return from_.others != nullptr ? api::breadth::cluster : api::breadth::this_node;
}

env::awaitable<result<>> live_stream::begin(std::size_t memory, history_sender own_history) {
  const coverage expected = expected_coverage(q_);
  query_stats stats;
  stats.nodes_queried = 1;
  CO_TRY(co_await to_.begin(expected, stats, duration::zero()));
  if (!q_.from_given) co_return result<>{};
  watcher_.miss_when_full(true);
  if (from_.others != nullptr) co_await from_.others->until_followed();
  if (own_history) {
    CO_TRY(co_await own_history(memory));
  } else {
    CO_TRY(co_await send_since(q_.from, memory, false));
  }
  co_return co_await catch_up(memory);
}

// This contacts no other node, so the headers can be sent immediately.
coverage live_stream::expected_coverage(const query& q) const {
  if (breadth() == api::breadth::cluster) return from_.local.expected_coverage_from(q);
  return q.from_given ? from_.local.pin_all(q, breadth()).covered : coverage();
}

coverage live_stream::expected_coverage_since(const ulid& from) const {
  query since = q_;
  since.from = from;
  since.from_given = true;
  return expected_coverage(since);
}

// Once the history is sent, the stream no longer depends on the bucket, however old its start is.
coverage live_stream::coverage_after_history() const {
  const old_hours* const bucket = from_.local.bucket();
  const auto on_disks = bucket ? bucket->note_for_disks(q_).on_disks_since : std::nullopt;
  if (!on_disks) return expected_coverage(q_);
  query recent = q_;
  recent.from = ulid::lowest(static_cast<std::uint64_t>(unix_ms(*on_disks)));
  coverage all = expected_coverage(recent);
  all.add(old_history_);
  return all;
}

stream_state live_stream::state() const {
  stream_state is;
  is.covered = coverage_after_history();
  if (from_.others != nullptr) {
    // With a start time, the prediction above already includes the nodes that are down.
    from_.others->add_missing(is.covered, !q_.from_given);
    from_.others->add_late(is);
    is.unfollowed = from_.others->unfollowed();
  }
  if (unread_) unread_->report(is.covered);
  if (const auto& missed = watcher_.missed_from()) {
    is.covered.add_missing({.kind = gap_kind::node_failed,
                            .text = "the stream is still catching up on lines that it has missed",
                            .from_ms = missed->ms()});
  }
  if (uncertain_) {
    is.covered.add_missing(gap_kind::node_failed,
                           "lines from " + format_ulid_time(uncertain_->first) + " to " +
                               format_ulid_time(uncertain_->second) +
                               " may be missing or repeated, because a stream remembers only its "
                               "last " +
                               std::to_string(from_.remembered_max) +
                               " lines. Query that time range to see each line once");
  }
  if (unlabelled_) is.covered.add_unlabelled();
  const std::uint64_t late = from_.first.late();
  is.times_late += late;
  INVARIANT(!unread_ || !is.covered.missing.empty(),
            "K45: a stream reports a range that it has not read completely");
  if (late > 0) is.late.push_back(std::to_string(late) + " " + std::string(api::late_lines));
  return is;
}

void live_stream::note_uncertain(const ulid& from, const ulid& to) {
  const auto [first, last] = uncertain_.value_or(std::pair(from, to));
  uncertain_ = {std::min(first, from), std::max(last, to)};
}

// If `again` is true, the stream may already have sent some of these lines. It then leaves out the
// lines that it may have forgotten, and reports their time range instead (rule K46).
env::awaitable<result<coverage>> live_stream::send_stored(const query& q, std::size_t memory,
                                                          bool again) {
  const bool skips = again && skips_forgotten();
  query asked = q;
  if (skips && sent_.may_have_forgotten(q.from)) {
    REACHED("a stream skipped a range whose lines it had forgotten");
    asked.from = std::min(q.to, *sent_.forgotten_to());
    note_uncertain(q.from, asked.from);
  }
  const auto matches = from_.matches.read(asked, match_form(), memory, breadth());
  co_await matches->open();
  const std::unique_ptr<record_packer> packer = to_.packer()();
  const match_source::taker take = [&] {
    std::string piece;
    matches->take_records([&](const record_view& r) {
      const bool skipped = skips && sent_.may_have_forgotten(r.id);
      if (skipped) note_uncertain(r.id, r.id);
      return skipped || !is_fresh(r) || packer->pack(piece, r) < scan_output_bytes_target;
    });
    packer->finish(piece);
    return piece;
  };
  const result<> sent = co_await send_all(*matches, take, to_, to_.packs_on());
  co_await matches->finish();
  if (!sent) co_return sent.error();
  overlap_until_ = env_.clock.boot() + overlap_time;
  unlabelled_ = unlabelled_ || matches->stats().unlabelled;
  coverage answered = matches->answered();
  if (answered.on_disks_since) {
    coverage notes = answered;  // `unread_` reports any gaps, for as long as they last.
    notes.state = coverage_state::full;
    notes.missing.clear();
    old_history_.add(notes);
  }
  co_return answered;
}

env::awaitable<result<>> live_stream::send_since(ulid from, std::size_t memory, bool again) {
  query since = q_;
  since.from = from;
  // The prediction comes first, so that a node that returns during the query causes a retry.
  const coverage expected =
      expected_coverage_since(unread_ ? std::min(from, unread_->from()) : from);
  CO_TRY_LET(const coverage found, co_await send_stored(since, memory, again));
  if (!found.may_lack_lines()) co_return result<>{};
  REACHED("a stream's history or catch-up was incomplete");
  if (!unread_) unread_.emplace();
  const ulid to = std::max(from, highest_stored_at(env_.clock.now()));
  unread_->add(from, to, found, expected, env_.clock.boot());
  co_return result<>{};
}

void live_stream::check_unread() {
  const boot_time now = env_.clock.boot();
  if (!unread_ || retry_due_ || now < check_unread_at_) return;
  check_unread_at_ = now + catch_up_again;
  retry_due_ = unread_->is_due(expected_coverage_since(unread_->from()), now);
}

void live_stream::check_missed_late() {
  const api::late_request& request = watcher_.late_request();
  const std::uint64_t newest_ms = watcher_.take_missed_late();
  if (request.omits_recent()) {
    (void)watcher_.take_missed();
  } else if (request.age_max > live_age_max && newest_ms != 0) {
    needs_late_read_ |= newest_ms >= timestamp_at_age(env_.clock.now(), request.age_max);
  }
}

// Reads the whole range in which the reader accepts late lines. These queries are spaced out,
// because an import can cause missed lines for hours (rule K48).
env::awaitable<result<>> live_stream::read_late_lines(std::size_t memory) {
  INVARIANT(env_.clock.boot() >= late_read_at_, "K48: late lines are read at a limited rate");
  REACHED("a rule's stream read its window again for late lines");
  needs_late_read_ = false;
  const duration age_max = watcher_.late_request().age_max;
  const ulid oldest = ulid::lowest(timestamp_at_age(env_.clock.now(), age_max));
  const boot_time begun = env_.clock.boot();
  const result<> sent = co_await send_since(std::max(oldest, q_.from), memory, true);
  const boot_time now = env_.clock.boot();
  const duration pause = std::min<duration>(late_read_pause_factor * (now - begun), age_max / 4);
  late_read_at_ = now + std::max(pause, late_read_pause_min);
  co_return sent;
}

env::awaitable<result<>> live_stream::retry_unread(std::size_t memory) {
  INVARIANT(unread_.has_value(), "K45: a stream remembers the range that it must read again");
  retry_due_ = false;
  query range = q_;
  range.from = unread_->from();
  range.to = unread_->to();
  const coverage expected = expected_coverage_since(range.from);
  const result<coverage> found = co_await send_stored(range, memory, true);
  if (!found) co_return found.error();
  REACHED_IF(!found->may_lack_lines(), "a stream filled a gap");
  if (found->state != coverage_state::partial) unread_.reset();
  if (found->may_lack_lines()) {
    REACHED("a stream's attempt to fill a gap was incomplete too");
    if (!unread_) unread_.emplace();
    unread_->add(range.from, range.to, *found, expected, env_.clock.boot());
  }
  co_return result<>{};
}

// Queries for the lines that were missed while an ingester was unreachable or the stream was busy.
// If the reader keeps up, each round is shorter than the last. A round can be partial because,
// after a network split, an ingester may return before the stores that have its lines.
env::awaitable<result<>> live_stream::catch_up(std::size_t memory) {
  watcher_.miss_when_full(true);
  to_.set_retrying(true);
  result<> good;
  if (retry_due_) good = co_await retry_unread(memory);
  for (int round = 0; good && watcher_.missed() && round < catch_up_rounds; ++round) {
    ulid from = *watcher_.take_missed();
    if (q_.from_given) from = std::max(from, q_.from);
    good = co_await send_since(from, memory, true);
  }
  if (good && is_late_read_due()) good = co_await read_late_lines(memory);
  to_.set_retrying(false);
  watcher_.miss_when_full(reader_ == reader::rule);
  co_return good;
}

// Packs the batch's matches that have not been sent yet. This runs on the pool. Unless `may_repeat`
// is true, a line that is older than the stream's memory is taken to be late rather than repeated.
std::string live_stream::pack_matches(const batch& records, const erased_ptr& erased,
                                      record_packer& packer, bool may_repeat, late_filter& ages) {
  std::string piece;
  const batch_candidates& among = watcher_.candidates();
  const bool all_known = for_matches(q_, erased, records, among, [&](const record_view& r) {
    if (!ages.admit(r.id)) return;
    const bool uncertain = may_repeat && sent_.may_have_forgotten(r.id);
    if (!is_fresh(r)) return;
    if (uncertain) note_uncertain(r.id, r.id);
    packer.pack(piece, r);
  });
  packer.finish(piece);
  unlabelled_ = unlabelled_ || !all_known;
  return piece;
}

env::awaitable<result<>> live_stream::send_live(
    const std::function<env::awaitable<result<>>()>& on_missed) {
  result<> good;
  const std::unique_ptr<record_packer> packer = to_.packer()();
  to_.send_keep_alives(false);  // Heartbeats replace them from now on.
  bool reported_unread = false;
  while (good) {
    const auto records = co_await watcher_.next_within(catch_up_again);
    const bool stopped = co_await env::is_cancelled();
    if (stopped || watcher_.overrun()) break;
    std::string piece;
    late_filter ages(watcher_.late_request(), watcher_.is_late(), env_.clock.now());
    if (records && ages.needs_search(*records)) {
      const erased_ptr erased = from_.matches.erased();
      const bool overlaps = watcher_.missed() || env_.clock.boot() < overlap_until_;
      const bool may_repeat = overlaps && skips_forgotten();
      const auto match = [&] { piece = pack_matches(*records, erased, *packer, may_repeat, ages); };
      co_await env::offload(env_.loop, match, to_.packs_on());
      watcher_.add_tally(ages.too_old());
    }
    if (!piece.empty()) good = co_await to_.write(piece);
    check_unread();
    check_missed_late();
    if (good && has_work()) {
      to_.send_keep_alives(true);
      good = co_await on_missed();
      to_.send_keep_alives(false);
    }
    const bool has_new_gap = unread_ && !reported_unread;
    reported_unread = unread_.has_value();
    if (!good || !(has_new_gap || to_.heartbeat_due(env_.clock.boot()))) continue;
    stream_state is = state();
    is.too_old = watcher_.take_tally();
    piece = to_.heartbeat(env_.clock.boot(), is);
    if (!piece.empty()) good = co_await to_.write(piece);
  }
  co_return good;
}

}  // namespace oklog::node
