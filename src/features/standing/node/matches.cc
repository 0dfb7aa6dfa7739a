#include "features/standing/node/matches.h"

#include <algorithm>
#include <utility>

#include "features/standing/only_topic.h"
#include "oklog/api/list_api.h"
#include "oklog/base/backoff.h"
#include "oklog/base/invariant.h"
#include "oklog/base/window.h"
#include "oklog/env/repeat.h"
#include "oklog/loss/report.h"
#include "oklog/query/asked_floors.h"

namespace oklog::node {
namespace {

constexpr duration ask_again_min = std::chrono::milliseconds(200);
constexpr duration ask_again_max = std::chrono::seconds(30);
// A stream starts this much earlier, to include lines that arrived while stored lines were read.
constexpr std::uint64_t overlap_ms = 60'000;
// The minimum and maximum delay before an incomplete hour is read again.
constexpr duration open_wait_min = std::chrono::seconds(30);
constexpr duration open_wait_max = std::chrono::minutes(10);
constexpr unsigned bounded_tries = 2;

// Returns the seal which records that an expired hour had no matches when it had the seal `seal`.
hash128 seal_of_empty_part(const hash128& seal) {
  return {seal.hi, ~seal.lo};
}

}  // namespace

hash128 seal_of_part(const hash128& digest, std::uint64_t from_ms, std::uint64_t to_ms,
                     const std::string& name) {
  return xxh3_128(to_hex(digest) + " " + std::to_string(from_ms) + " " + std::to_string(to_ms) +
                  " " + name);
}

matches::matches(env::environment env, reading what, transfer_progress& progress,
                 output::batch_sender& to)
    : env_(env),
      what_(std::move(what)),
      progress_(progress),
      to_(to),
      reader_(env, what_.node, what_.question, progress, to),
      late_(env, what_.node, what_.question, progress, to),
      live_from_ms_(what_.from_ms) {}

void matches::skip_before(std::uint64_t from_ms, bool held_back) {
  INVARIANT(!state_.live && state_.reached_ms == 0,
            "A5: an output's start does not move once it has read lines");
  live_from_ms_ = what_.from_ms = std::max(what_.from_ms, from_ms);
  holds_back_ = held_back;
}

std::uint64_t matches::now_ms() const {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(env_.clock.now())));
}

// Returns true if the whole range lies in the past.
bool matches::bounded() const {
  return what_.to_ms && *what_.to_ms <= now_ms();
}

// Returns true if the hour's lines have reached the stores, so that its digest is meaningful.
bool matches::is_over(std::uint64_t hour) const {
  return (hour + 1) * window_ms + hour_late_ms <= now_ms();
}

matches::part matches::part_of(const api::hour_digest& hour) const {
  part p;
  p.hour = hour.hour;
  p.from_ms = std::max(what_.from_ms, hour.hour * window_ms);
  p.to_ms = std::min(what_.to_ms.value_or(ulid::ms_max), (hour.hour + 1) * window_ms - 1);
  p.seal = seal_of_part(hour.digest, p.from_ms, p.to_ms, what_.name);
  p.sealed = true;
  return p;
}

// Returns true if the hour has ended and has not been read with its current digest.
bool matches::is_news(const part& p) const {
  return p.from_ms <= p.to_ms && is_over(p.hour) && !progress_.was_looked_at(p.hour, p.seal);
}

reading_state matches::state() const {
  reading_state now = state_;
  std::set<std::string> missing(digests_lack_.begin(), digests_lack_.end());
  missing.insert(stream_lacks_.begin(), stream_lacks_.end());
  missing.insert(present_lacks_.begin(), present_lacks_.end());
  for (const auto& [hour, o] : open_) missing.insert(o.missing.begin(), o.missing.end());
  now.missing.assign(missing.begin(), missing.end());
  if (!now.live) now.reached_ms = std::max(what_.from_ms, reader_.at_ms());
  return now;
}

env::awaitable<result<>> matches::run() {
  backoff retry(ask_again_min, ask_again_max);
  while (true) {
    // A stream may leave gaps, so even a range that has just ended is read from the stores.
    const bool is_last_pass = bounded();
    const auto done = co_await go_on();
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return result<>{};
    if (done) {
      state_.trouble.reset();
      retry.reset();
      if (is_last_pass) co_return result<>{};
      continue;
    }
    const errc code = done.error().code;
    const bool never = code == errc::invalid || code == errc::not_found;
    if (never && state_.reached_ms == 0) co_return done.error();
    state_.trouble = done.error();
    if (const auto times = complaints_.note(env_.clock.boot())) {
      env_.log.warn("cannot read the matching lines for an alert or managed output; retrying",
                    {{"err", done.error().what}, {"times", times}});
    }
    co_await env_.loop.sleep(retry.next(env_.random));
  }
}

// Runs until all matches have been passed on or the stream ends.
env::awaitable<result<>> matches::go_on() {
  // Send the list on every attempt, because nodes delete lists that have not been used for a while.
  if (what_.question.list) {
    CO_TRY(co_await api::send_list(reader_.client(), what_.node, what_.question.list,
                                   api::list_use::search));
  }
  if (bounded()) {
    stream_lacks_.clear();
    present_lacks_.clear();
    const auto done = co_await read_bounded();
    co_return done;
  }
  CO_TRY(co_await read_history());
  CO_TRY(co_await read_present());
  const auto done = co_await follow();
  co_return done;
}

env::awaitable<result<api::hour_digests>> matches::ask_for_digests() {
  const std::uint64_t last = std::min(what_.to_ms.value_or(ulid::ms_max), now_ms());
  CO_TRY_LET(api::hour_digests all,
             co_await api::ask_hours(reader_.client(), what_.node, what_.from_ms / window_ms,
                                     last / window_ms));
  digests_lack_.clear();
  if (all.covered.state == coverage_state::partial)
    digests_lack_ = gap_sentences(all.covered.missing);
  if (all.by_topic) all.floor = lowest_floor(*all.by_topic, what_.question);
  if (!holds_back_) forget_expired(all);
  cutoffs_ = {all.floor, all.by_topic ? highest_floor(*all.by_topic, &what_.question) : all.floor};
  if (!holds_back_) report_expired();
  unread_ = {(now_ms() - (state_.live ? 0 : hour_late_ms)) / window_ms};
  for (const api::hour_digest& h : all.hours) {
    if (is_news(part_of(h))) unread_.insert(h.hour);
  }
  update_unread();
  co_return std::move(all);
}

// Hours before the retention cutoff may still have lines, for example if old files were loaded
// after the retention period was extended. The IDs of such an hour are kept until it has no matches
// left.
void matches::forget_expired(const api::hour_digests& all) {
  const auto is_stored = [&all](std::uint64_t hour) {
    return std::ranges::binary_search(all.hours, hour, {}, &api::hour_digest::hour);
  };
  std::erase_if(open_, [&](const auto& o) { return o.first < all.floor && !is_stored(o.first); });
  if (all.covered.state != coverage_state::full || !progress_.is_open()) return;
  progress_.forget_before(all.floor, is_stored);
  for (const api::hour_digest& h : all.hours) {
    if (h.hour >= all.floor) break;
    if (progress_.was_looked_at(h.hour, seal_of_empty_part(part_of(h).seal)))
      progress_.forget_ids(h.hour);
  }
}

// The lines are gone, so neither their number nor whether they matched the query can be known.
void matches::report_expired() {
  for (std::size_t i = 0; i < cutoffs_.size(); ++i) {
    const std::uint64_t from = std::max(what_.from_ms, progress_.unread()[i] * window_ms);
    const std::uint64_t to = std::min(what_.to_ms.value_or(ulid::ms_max), cutoffs_[i] * window_ms);
    if (from >= to) continue;
    REACHED("lines expired before an output had sent them");
    state_.expired = true;
    loss::event missed{.subject = what_.output,
                       .topic = standing::only_topic(what_.name),
                       .from = from_unix_ms(static_cast<std::int64_t>(from)),
                       .to = from_unix_ms(static_cast<std::int64_t>(to))};
    missed.values = {{"from", format_rfc3339(*missed.from)}, {"to", format_rfc3339(*missed.to)}};
    loss::report(env_, "output_missed_lines", std::move(missed));
    if (cutoffs_[0] == cutoffs_[1]) return;
  }
}

void matches::update_unread() {
  if (holds_back_) return;
  const auto first_from = [this](std::uint64_t cutoff) {
    const auto first = unread_.lower_bound(cutoff);
    return static_cast<std::uint32_t>(first != unread_.end() ? *first : cutoff);
  };
  progress_.set_unread({first_from(cutoffs_[0]), first_from(cutoffs_[1])}, to_.mark());
}

// Returns the hours whose digests indicate records that may not have been sent yet.
env::awaitable<result<std::vector<matches::part>>> matches::ask_for_changes() {
  CO_TRY_LET(const api::hour_digests all, co_await ask_for_digests());
  std::vector<part> changed;
  const boot_time now = env_.clock.boot();
  for (const api::hour_digest& h : all.hours) {
    const part p = part_of(h);
    const auto open = open_.find(h.hour);
    const bool due = open == open_.end() || open->second.not_before <= now;
    if (due && is_news(p)) changed.push_back(p);
  }
  co_return std::move(changed);
}

// Reads the stored matches of each past hour that has not been sent yet.
env::awaitable<result<>> matches::read_history() {
  while (true) {
    CO_TRY_LET(const std::vector<part> changed, co_await ask_for_changes());
    bool any = false;
    for (const part& p : changed) {
      if (read_.contains(p.hour)) continue;
      CO_TRY(co_await read_part(p));
      any = true;
    }
    // If any hour was read, check for changes again, because reading may have taken hours.
    if (!any) co_return result<>{};
  }
}

// Splits the range into parts, omitting hours that were already read with their current digest.
// Hours for which no store has data are included, because an ingester may still have some.
std::vector<matches::part> matches::parts_of_range(const api::hour_digests& all) const {
  std::vector<part> parts;
  std::uint64_t at = std::max(what_.from_ms, all.floor * window_ms);
  const auto fill = [&](std::uint64_t before) {
    if (at < before) parts.push_back({at / window_ms, at, before - 1, {}, false});
  };
  for (const api::hour_digest& h : all.hours) {
    const part p = part_of(h);
    if (p.from_ms > p.to_ms) continue;
    fill(p.from_ms);
    at = std::max(at, p.to_ms + 1);
    if (!is_over(p.hour) || is_news(p)) parts.push_back(p);
  }
  fill(*what_.to_ms + 1);
  return parts;
}

// Reads a range that lies in the past, and retries incomplete hours once.
env::awaitable<result<>> matches::read_bounded() {
  while (true) {
    CO_TRY_LET(const api::hour_digests all, co_await ask_for_digests());
    const std::vector<part> parts = parts_of_range(all);
    for (const part& p : parts) {
      if (read_.contains(p.hour)) continue;
      CO_TRY(co_await read_part(p));
    }
    std::erase_if(open_, [&parts](const auto& o) {
      return std::none_of(parts.begin(), parts.end(),
                          [&o](const part& p) { return p.hour == o.first; });
    });
    const bool waits = std::any_of(open_.begin(), open_.end(),
                                   [](const auto& o) { return o.second.times < bounded_tries; });
    if (!waits) break;
    co_await env_.loop.sleep(std::chrono::milliseconds(500));
    const bool cancelled = co_await env::is_cancelled();
    if (cancelled) co_return fail(errc::cancelled, "stopped");
  }
  if (!open_.empty()) co_return result<>{};
  // Hours that were read earlier have been skipped, but only a query reports unreachable ingesters.
  CO_TRY_LET(const match_reader::found end, co_await reader_.read(*what_.to_ms, *what_.to_ms));
  if (end.covered.may_lack_lines()) present_lacks_ = gap_sentences(end.covered.missing);
  co_return result<>{};
}

// Reads the current hour up to now, repeating until a live stream can take over.
env::awaitable<result<>> matches::read_present() {
  while (true) {
    const std::uint64_t begun = now_ms();
    const std::uint64_t over = (begun - std::min(begun, hour_late_ms)) / window_ms * window_ms;
    const std::uint64_t from = std::max({what_.from_ms, live_from_ms_, over});
    CO_TRY_LET(const match_reader::found found,
               co_await reader_.read(from, begun + clock_skew_max_ms));
    note_if_incomplete(from, found);
    live_from_ms_ = std::max(what_.from_ms, begun - std::min(begun, overlap_ms));
    // Late lines may arrive while no stream is open.
    note_gap(begun - std::min(begun, stream_late_ms));
    state_.reached_ms = begun;
    if (now_ms() - begun < overlap_ms / 2) co_return result<>{};
  }
}

void matches::note_gap(std::uint64_t from_ms) {
  gap_from_ms_ = std::min(gap_from_ms_.value_or(from_ms), from_ms);
}

// Schedules another read of recent lines unless one complete response has covered them (rule K45).
void matches::note_if_incomplete(std::uint64_t from_ms, const match_reader::found& found) {
  const bool partial = found.covered.state == coverage_state::partial;
  if (partial) present_lacks_ = gap_sentences(found.covered.missing);
  if (partial || !found.at_once) note_gap(from_ms);
}

env::awaitable<result<>> matches::read_part(part what) {
  CO_TRY_LET(const match_reader::found found, co_await reader_.read(what.from_ms, what.to_ms));
  settle(what, found);
  state_.reached_ms = std::max(state_.reached_ms, what.to_ms);
  co_return result<>{};
}

void matches::settle(const part& what, const match_reader::found& found) {
  // An output without an end finds an unreachable ingester's lines once their hour's digest
  // changes.
  const bool is_partial =
      bounded() ? found.covered.may_lack_lines() : found.covered.state == coverage_state::partial;
  if (found.at_once && !is_partial) {
    INVARIANT(found.covered.state != coverage_state::partial,
              "K45: an hour counts as read only if its result was complete");
    if (what.sealed) progress_.looked_at(what.hour, what.seal, to_.mark());
    if (what.sealed && what.hour < cutoffs_[0] && !found.any &&
        found.covered.state == coverage_state::full)
      progress_.looked_at(what.hour, seal_of_empty_part(what.seal), to_.mark());
    open_.erase(what.hour);
    read_.insert(what.hour);
    // A slow output may read an hour after it has expired, which report_expired() must still see.
    const auto since =
        static_cast<std::uint64_t>(unix_ms(found.covered.since.value_or(wall_time())));
    INVARIANT(!unread_.empty(), "A5: the current hour always counts as unread");
    const bool expired = since > std::max(what.from_ms, cutoffs_[1] * window_ms);
    if (!expired && what.hour < *unread_.rbegin()) unread_.erase(what.hour);
    update_unread();
    return;
  }
  REACHED("an output could not read an hour completely");
  open_hour& o = open_[what.hour];
  o.missing = gap_sentences(found.covered.missing);
  o.not_before = env_.clock.boot();
  if (!is_partial) return;  // Retry without a delay.
  const duration first = bounded() ? std::chrono::seconds(1) : open_wait_min;
  o.not_before += backoff(first, open_wait_max).after(o.times++);
}

namespace {

// The stream is closed if the output blocks for longer, because nodes do not buffer lines for it.
constexpr duration stream_patience = std::chrono::seconds(5);
constexpr duration late_look_every = std::chrono::seconds(10);
constexpr int reread_pause_factor = 4;
constexpr duration reread_pause_max = std::chrono::minutes(2);
constexpr duration gap_wait_min = std::chrono::seconds(20);
constexpr duration gap_wait_max = std::chrono::minutes(10);
// A new stream overlaps the previous one by this much.
constexpr std::uint64_t heard_ms = 60'000;

// Returns the pause that throttles rereading. It is limited, because a read may have spent hours
// waiting for the destination or for a suspended machine, and late lines wait until the pause ends.
duration pause_after_reread(duration elapsed) {
  return std::min(reread_pause_factor * elapsed, reread_pause_max);
}

}  // namespace

// Follows new lines until the stream ends, the output falls behind or the range's end is reached.
env::awaitable<result<>> matches::follow() {
  query q = what_.question;
  q.from = ulid::lowest(live_from_ms_);
  q.from_given = true;
  q.to = ulid_max;
  CO_TRY_LET(api::records_response answer,
             co_await api::follow_records(reader_.client(), what_.node, std::move(q)));
  state_.live = true;
  state_.trouble.reset();
  env::task_group beside(env_.loop);
  beside.spawn(env::every(
      env_.loop, late_look_every, [this] { return look_again(); }, env::first_run::after_pause));
  auto done = co_await follow_on(answer);
  beside.stop();
  co_await beside.join();
  state_.live = false;
  co_return done;
}

env::awaitable<result<>> matches::follow_on(api::records_response& from) {
  bool past_given = false;
  while (true) {
    CO_TRY_LET(std::optional<api::response_chunk> piece, co_await from.next());
    if (!piece) co_return fail(errc::closed, "the node has ended the stream");
    if (piece->said) hear(piece->said->covered);
    past_given = past_given || piece->past_given;
    if (piece->records) {
      const bool taken = co_await reader_.hand_on(std::move(*piece->records), stream_patience);
      if (!taken) {
        REACHED("an output fell behind its stream and read from the stores");
        env_.log.info(
            "the output cannot keep up with new lines, so it will read from the stores instead");
        co_return result<>{};
      }
    }
    const std::uint64_t now = now_ms();
    state_.reached_ms = std::max(state_.reached_ms, now);
    if (past_given) live_from_ms_ = std::max(live_from_ms_, now - heard_ms);
    if (what_.to_ms && *what_.to_ms + heard_ms / 6 <= now) co_return result<>{};
  }
}

// If the stream is incomplete, the current hour has to be read again.
void matches::hear(const coverage& covered) {
  stream_lacks_.clear();
  if (covered.state != coverage_state::partial) return;
  for (const coverage_gap& gap : covered.missing) {
    // Late lines are no cause for a warning, because the output reads them from the stores.
    if (gap.kind != gap_kind::late_lines) stream_lacks_.push_back(gap.text);
  }
  note_gap((now_ms() - hour_late_ms) / window_ms * window_ms);
}

env::awaitable<void> matches::look_again() {
  auto looked = co_await look_at_changes();
  if (looked && gap_from_ms_ && env_.clock.boot() >= gap_not_before_) {
    const auto filled = co_await fill_gap();
    if (!filled) looked = filled.error();
  }
  const bool stopped = co_await env::is_cancelled();
  if (stopped) co_return;
  state_.trouble.reset();
  if (!looked) state_.trouble = looked.error();
}

// Rereads past hours that have received new lines. This work is throttled, because an agent may
// keep delivering old files for days.
env::awaitable<result<>> matches::look_at_changes() {
  CO_TRY_LET(const std::vector<part> changed, co_await ask_for_changes());
  for (const part& p : changed) {
    const boot_time begun = env_.clock.boot();
    CO_TRY_LET(const match_reader::found found, co_await late_.read(p.from_ms, p.to_ms));
    settle(p, found);
    co_await env_.loop.sleep(pause_after_reread(env_.clock.boot() - begun));
  }
  co_return result<>{};
}

// Reads the records that the stream may have missed, and backs off if gaps keep occurring.
env::awaitable<result<>> matches::fill_gap() {
  const boot_time begun = env_.clock.boot();
  // Older hours are read again when their digests change, so a lasting gap does not keep growing.
  const std::uint64_t recent = (now_ms() - stream_late_ms - hour_late_ms) / window_ms * window_ms;
  const std::uint64_t from =
      std::max({what_.from_ms, *gap_from_ms_, present_lacks_.empty() ? 0 : recent});
  gap_from_ms_.reset();
  const auto found = co_await late_.read(from, now_ms() + clock_skew_max_ms);
  if (found) {
    present_lacks_.clear();
    note_if_incomplete(from, *found);
  } else {
    note_gap(from);
  }
  const boot_time now = env_.clock.boot();
  const bool again = now < gap_not_before_ + 2 * gap_wait_;
  gap_wait_ = again ? std::min(2 * gap_wait_, gap_wait_max) : gap_wait_min;
  gap_not_before_ = now + std::max(gap_wait_, pause_after_reread(now - begun));
  if (!found) co_return found.error();
  co_return result<>{};
}

}  // namespace oklog::node
