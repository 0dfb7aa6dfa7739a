#include "node/query/live_followers.h"

#include <algorithm>
#include <set>
#include <utility>

#include "node/query/late_filter.h"
#include "oklog/base/backoff.h"
#include "oklog/query/other_reading.h"
#include "oklog/query/record_writer.h"
#include "oklog/segment/block.h"

namespace oklog::node {

namespace {

constexpr duration follow_rest_first = std::chrono::milliseconds(100);
constexpr duration follow_rest_max = std::chrono::seconds(5);
// Lines that were in flight when a connection broke may have been received this much earlier.
constexpr std::chrono::milliseconds look_back = std::chrono::seconds(2);
// A new ingester may receive lines for this long before all nodes have heard of it.
constexpr duration join_delay_max = std::chrono::minutes(1);

// `ms` is by the ingester's clock, which may be minutes behind ours, and may jump back.
ulid shortly_before(std::uint64_t ms) {
  const auto back = static_cast<std::uint64_t>(look_back.count());
  return ulid::lowest(std::min(std::max(ms, back) - back, ulid::ms_max));
}

// When a break began, by the clock that the ingester has now. Returns nothing unless that is before
// the time we have asked for, which means that the clock is further behind than we knew.
std::optional<ulid> earlier_start(const ulid& asked, std::uint64_t now_ms, duration away) {
  const auto away_ms = static_cast<std::uint64_t>(away / std::chrono::milliseconds(1));
  const std::uint64_t began_ms = std::max(now_ms, away_ms) - away_ms;
  return began_ms < asked.ms() ? std::optional(shortly_before(began_ms)) : std::nullopt;
}

}  // namespace

live_followers::live_followers(env::environment env, const membership& members, query q,
                               live_watcher& into)
    : env_(env), members_(members), q_(std::move(q)), into_(into), tried_(env.loop) {
  const auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now()), 0));
  begun_ = {ulid::lowest(std::min(ms, ulid::ms_max)), env_.clock.boot()};
}
live_followers::~live_followers() = default;

env::awaitable<void> live_followers::run(env::event& changed) {
  while (true) {
    const std::uint64_t seen = members_.version();
    co_await update();
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    if (seen == members_.version()) co_await changed.wait();
  }
  for (auto& [address, f] : followers_) f->tasks.stop();
  for (auto& [address, f] : followers_) co_await f->tasks.join();
}

env::awaitable<void> live_followers::update() {
  std::set<std::string> wanted;
  const auto& all = members_.all();
  for (const cluster::member& m : members_.others()) {
    // After a lost disk, our former identity may seem alive for a while, at our own address.
    const bool former_self = m.data.api() == members_.self().data.api();
    if (has_ingest(m.data.role) && in_service(m) && !former_self)
      wanted.insert(format(m.data.api()));
  }
  if (first_) remember_absent();
  const auto dead_at = [&all](const std::string& address) {
    return std::any_of(all.begin(), all.end(), [&address](const cluster::member& m) {
      return m.state == cluster::state::dead && format(m.data.api()) == address;
    });
  };
  std::erase_if(died_, [&](const std::string& address) { return !dead_at(address); });
  std::vector<std::pair<std::string, std::unique_ptr<follower>>> gone;
  for (auto at = followers_.begin(); at != followers_.end();) {
    if (wanted.contains(at->first)) {
      ++at;
      continue;
    }
    env_.log.info("stopped following an ingester that has left", {{"ingester", at->first}});
    outdated_.erase(at->first);
    lack_added_.erase(at->first);
    if (dead_at(at->first)) {
      died_.insert(at->first);
    } else {
      note_gap(at->first, at->second->at.since);  // The stores may have its last lines.
    }
    gone.emplace_back(at->first, std::move(at->second));
    at = followers_.erase(at);
  }
  for (const std::string& address : wanted) {
    if (followers_.contains(address)) continue;
    auto& f = followers_[address] = std::make_unique<follower>(env_.loop);
    died_.erase(address);
    f->history = !first_;
    f->at = begun_;
    if (const auto back = gone_.find(address); back != gone_.end()) {
      f->at = back->second;
      f->lost = true;
      gone_.erase(back);
    } else if (!first_) {
      // The stores may already have lines that it received before this node heard of it.
      const auto ms = std::max<std::int64_t>(unix_ms(env_.clock.now() - join_delay_max), 0);
      f->joined_since = std::max(begun_.since, ulid::lowest(static_cast<std::uint64_t>(ms)));
    }
    f->tasks.spawn(follow(address, *f));
  }
  first_ = false;
  tried_.notify();
  for (auto& [address, f] : gone) f->tasks.stop();
  for (auto& [address, f] : gone) {
    co_await f->tasks.join();
    remember(address, f->at);
  }
}

// An ingester that seems away may only be unreachable, and still receive lines.
void live_followers::remember_absent() {
  for (const cluster::member& m : members_.all()) {
    if (has_ingest(m.data.role) && !in_service(m)) remember(format(m.data.api()), begun_);
  }
}

void live_followers::remember(const std::string& address, const position& at) {
  gone_[address] = at;
  std::erase(gone_order_, address);
  gone_order_.push_back(address);
  if (gone_order_.size() <= gone_ingesters_max) return;
  gone_.erase(gone_order_.front());
  gone_order_.pop_front();
}

env::awaitable<void> live_followers::until_followed() {
  const auto waits = [](const auto& f) { return !f.second->tried; };
  while (first_ || std::any_of(followers_.begin(), followers_.end(), waits)) {
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return;
    co_await tried_.wait();
  }
}

void live_followers::add_missing(coverage& covered, bool with_absent) const {
  std::map<std::string, std::uint64_t> missing_since;
  for (const std::string& address : died_) {
    const auto gone = gone_.find(address);
    missing_since[address] = (gone != gone_.end() ? gone->second : begun_).since.ms();
  }
  for (const cluster::member& m : members_.all()) {
    if (!with_absent || m.state != cluster::state::dead) continue;
    const auto gone = gone_.find(format(m.data.api()));
    if (gone == gone_.end() || m.data.api() == members_.self().data.api()) continue;
    missing_since[gone->first] = gone->second.since.ms();
  }
  for (const auto& [address, f] : followers_) {
    if (f->tried && f->lost) missing_since[address] = f->at.since.ms();
  }
  for (const auto& [address, from_ms] : missing_since) {
    covered.add_missing(
        {.kind = gap_kind::node_failed,
         .text = "ingester " + address +
                 " cannot be reached. Its lines will be shown when it is reachable again",
         .from_ms = from_ms});
  }
  for (const std::string& gap : skipped_) covered.add_missing(gap_kind::node_failed, gap);
  for (const std::string& address : outdated_) {
    covered.add_missing(
        gap_kind::old_version,
        "ingester " + address +
            " runs a version that does not support labels, so its lines are left out");
  }
  for (const std::string& address : lack_added_) {
    covered.add_without_added_parts("ingester " + address);
  }
}

void live_followers::add_late(stream_state& is) const {
  is.times_late += times_late_;
  for (const std::string& address : late_) {
    is.late.push_back("ingester " + address + ": " + std::string(api::late_lines));
  }
}

std::string live_followers::unfollowed() const {
  const auto lost = std::ranges::find_if(
      followers_, [](const auto& f) { return f.second->tried && f.second->lost; });
  return lost == followers_.end() ? "" : lost->first;
}

// An ingester that predates labels ignores conditions on them (rule K32).
void live_followers::note_version(const std::string& address, const answer_summary& said) {
  std::size_t shown = 0;
  for (std::size_t i = 0; i < q_.where.size(); ++i) {
    if (!hidden_from_older_nodes(q_, q_.where[i])) ++shown;
  }
  if (said.where >= shown) {
    outdated_.erase(address);
  } else if (q_.where.asks_labels()) {
    outdated_.insert(address);
  }
  if (q_.bare && said.bare == 0) {
    lack_added_.insert(address);
  } else {
    lack_added_.erase(address);
  }
}

env::awaitable<void> live_followers::follow(std::string address, follower& f) {
  backoff pause(follow_rest_first, follow_rest_max);
  while (true) {
    const boot_time begun = env_.clock.boot();
    const auto ended = co_await read(address, f);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) break;
    f.lost = true;
    f.tried = true;
    tried_.notify();
    if (env_.clock.boot() - begun > follow_rest_max) pause.reset();
    if (pause.failures() == 0) {
      env_.log.warn("a live stream lost its connection to an ingester; reconnecting",
                    {{"ingester", address},
                     {"err", ended ? "the ingester ended the stream" : ended.error().what}});
    }
    co_await env_.loop.sleep(pause.next(env_.random));
  }
}

// Returns the answer after its first frame. An ingester that reads lines by other rules is asked
// again, for more (rule K32).
env::awaitable<result<api::part_answer>> live_followers::connect(std::string address, query asked) {
  for (bool widened = false;; widened = true) {
    CO_TRY_LET(auto answer,
               co_await api::ask_live(http::client(env_), address, asked, into_.late_request()));
    CO_TRY_LET(const auto first, co_await answer.next());
    if (!first) co_return fail(errc::corruption, "the beginning of its response is missing");
    CO_TRY_LET(const answer_summary said, parse_summary(first->bytes));
    if (!widened) note_version(address, said);
    if (widened || !reads_differently(said, asked)) co_return std::move(answer);
    CO_TRY_LET(asked, for_any_reading(asked));
  }
}

env::awaitable<result<>> live_followers::read(std::string address, follower& f) {
  query asked = q_;
  asked.labels = q_.needs_labels();
  const position resumed = f.history ? f.at : begun_;
  const duration away = env_.clock.boot() - resumed.heard;
  bool clock_known = !f.history;
  asked.from = resumed.since;
  asked.from_given = f.history && !into_.late_request().omits_recent();
  f.history = true;  // the next time
  CO_TRY_LET(auto answer, co_await connect(address, std::move(asked)));
  f.tried = true;
  tried_.notify();
  if (std::exchange(f.lost, false)) note_gap(address, resumed.since);
  if (const auto since = std::exchange(f.joined_since, std::nullopt)) {
    into_.note_missed(with_late_lines(*since));
    into_.note_missed_late(newest_late_ms());
  }
  while (true) {
    CO_TRY_LET(auto frame, co_await answer.next());
    if (!frame) co_return result<>{};
    const bool alive = frame->kind == api::part_kind::alive;
    if (const auto ms = alive ? api::parse_given(frame->bytes) : std::nullopt) {
      const auto earlier = earlier_start(resumed.since, *ms, away);
      if (!std::exchange(clock_known, true) && earlier) {
        f.at = {*earlier, resumed.heard};
        co_return fail(
            errc::unavailable,
            "its clock is behind, so the stream is reconnecting to request earlier lines");
      }
      f.at = {shortly_before(*ms), env_.clock.boot()};
    }
    if (frame->kind == api::part_kind::unread) {
      CO_TRY_LET(const auto part, api::parse_unread(frame->bytes));
      note_unread(address, part);
    }
    if (frame->kind == api::part_kind::late_tally) {
      CO_TRY_LET(const api::late_tally tally, api::parse_late_tally(frame->bytes));
      into_.add_tally(tally);
    }
    const bool is_late = frame->kind == api::part_kind::late_block;
    if (frame->kind != api::part_kind::block && !is_late) continue;
    const auto decode = [&] { return decode_block(frame->bytes, text_check::frame); };
    CO_TRY_LET(batch records, co_await env::offload(env_.loop, decode));
    if (records.empty()) continue;
    if (!is_late) f.at = {shortly_before(records.min().ms()), env_.clock.boot()};
    into_.push(std::make_shared<const batch>(std::move(records)), is_late);
  }
}

void live_followers::note_unread(const std::string& address, const api::unread_part& part) {
  if (part.kind == gap_kind::late_lines && into_.late_request().is_set()) {
    into_.note_unchecked(newest_late_ms());  // The ingester's version cannot send late lines.
  } else if (part.kind == gap_kind::late_lines) {
    late_.insert(address);
    ++times_late_;
  } else if (skipped_.size() < skipped_max) {
    skipped_.insert("ingester " + address + ": " + part.why);
  }
}

// Returns the lowest ID that a live line can have if it arrived after `since`. Agents timestamp
// their lines themselves, and may deliver them much later (rule K45).
ulid live_followers::with_late_lines(const ulid& since) const {
  const auto age_ms = static_cast<std::uint64_t>(live_age_max / std::chrono::milliseconds(1));
  const ulid oldest = ulid::lowest(since.ms() - std::min(since.ms(), age_ms));
  return std::min(since, std::max(oldest, late_floor_));
}

std::uint64_t live_followers::newest_late_ms() const {
  return timestamp_at_age(env_.clock.now(), live_age_max);
}

// After a reconnect the ingester resends what it still has. The stream queries the stores for the
// rest, as far back as gap_max.
void live_followers::note_gap(const std::string& address, const ulid& since) {
  const auto now = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(env_.clock.now()), 0));
  const auto most = static_cast<std::uint64_t>(gap_max.count());
  const ulid from = std::max(since, ulid::lowest(now > most ? now - most : 0));
  into_.note_missed(since == from ? with_late_lines(from) : from);
  into_.note_missed_late(newest_late_ms());
  if (since == from || skipped_.size() >= skipped_max) return;
  skipped_.insert("ingester " + address + " could not be reached from " + format_ulid_time(since) +
                  " to " + format_ulid_time(from) +
                  ". Query that time range to see all of its lines");
}

}  // namespace oklog::node
