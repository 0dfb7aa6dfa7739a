#include "features/erase/node/erasure_watch.h"

#include <algorithm>

#include "features/erase/node/erasure_confirmer.h"
#include "node/notices.h"
#include "node/store/storer.h"
#include "oklog/erasure/erasure_reading.h"
#include "oklog/store/removal_plan.h"

namespace oklog::node {
namespace {

constexpr duration erasure_overdue_after = std::chrono::hours(1);
constexpr duration erasure_round_pause_step = std::chrono::seconds(2);
constexpr duration erasure_round_pause_max = std::chrono::minutes(1);
// An unfinished erasure keeps its query at least this long, even if its time range has expired,
// because the trash keeps lines for about this long and searches do not cover the trash.
constexpr duration question_kept_unfinished = std::chrono::hours(24);
constexpr std::size_t erasure_notices_max = 3;
constexpr std::size_t places_named_max = 5;

std::string places_waited_for(const api::erase_receipt& r) {
  std::string names;
  std::size_t count = 0;
  const auto add = [&](const api::location_receipt& p) {
    if (p.gone() || ++count > places_named_max) return;
    names.append(names.empty() ? "" : ", ").append(p.name);
  };
  for (const api::location_receipt& p : r.nodes) add(p);
  if (r.bucket) add(*r.bucket);
  return count > places_named_max ? names + ", ..." : names;
}

// Returns true if the erasure would erase new lines, which only a wrong clock can cause.
bool takes_new_lines(const erasure& e, wall_time now) {
  const bool open =
      e.closes_topics() || (e.facts.found.takes_late_lines && !e.question.empty() && !e.stopped);
  return open && static_cast<std::int64_t>(e.facts.to.ms()) > unix_ms(now + erase_ahead_max);
}

}  // namespace

// Uses the longest retention period of any store and topic, including the bucket's.
ulid oldest_id_taken(storer& store) {
  duration longest = store.log().rules().longest().longest();
  for (const cluster::store_entry* s : store.roster().roster().counted()) {
    const std::chrono::milliseconds kept(static_cast<std::int64_t>(s->retain_ms));
    longest = std::max<duration>(longest, kept);
  }
  return ulid::lowest(oldest_window(store.log().old_by(), longest) * window_ms);
}

erasure_watch::erasure_watch(env::environment env, erasure_keeper& keeper,
                             const erasure_receipts& receipts, storer& store,
                             metrics_registry& registry)
    : env_(env),
      keeper_(keeper),
      receipts_(receipts),
      store_(store),
      unfinished_count_(registry.make_gauge("oklog_erasures_unfinished",
                                            "Erasures whose lines have not yet been confirmed as "
                                            "removed from all disks and the bucket.")) {}

env::awaitable<void> erasure_watch::look() {
  list_unfinished();
  if (!unfinished_.empty() && env_.clock.boot() >= next_round_) {
    co_await note_ends();
    pause_ = std::min(pause_ + erasure_round_pause_step, erasure_round_pause_max);
    // Do not slow down while a confirmation is pending, because its time appears in the receipt.
    const auto is_unconfirmed = [](const auto& entry) { return entry.second.unconfirmed; };
    if (std::ranges::any_of(unfinished_, is_unconfirmed)) pause_ = duration::zero();
    next_round_ = env_.clock.boot() + pause_;
    list_unfinished();
  }
  co_await delete_questions();
}

bool erasure_watch::asks_once(const erasure& e) {
  if (e.facts.found.takes_late_lines || e.question.empty()) return false;
  if (excluding_.contains(e.facts.id)) return false;
  if (once_question(e)) return true;
  excluding_.insert(e.facts.id);
  return false;
}

void erasure_watch::list_unfinished() {
  for (const auto& [id, e] : keeper_.all()) {
    // Keep watching a -once erasure, because an older store may have marked it finished too early.
    if (e->finished() && !asks_once(*e)) {
      unfinished_.erase(id);
    } else if (!unfinished_.contains(id) || unfinished_[id].stopped != e->stopped.has_value()) {
      // If the erasure had finished before, it has just gained late lines, so the wait starts now.
      unfinished_[id].since = e->end ? env_.clock.now() : e->facts.confirmed;
      unfinished_[id].stopped = e->stopped.has_value();
      pause_ = duration::zero();
      next_round_ = boot_time();
    }
  }
  unfinished_count_.set(static_cast<double>(unfinished_.size()));
}

env::awaitable<void> erasure_watch::note_ends() {
  std::vector<ulid> ids;
  ids.reserve(unfinished_.size());
  for (const auto& [id, state] : unfinished_) ids.push_back(id);
  const std::vector<api::erase_receipt> receipts = co_await receipts_.gather(std::move(ids));
  std::vector<erasure> ended;
  for (const api::erase_receipt& r : receipts) {
    unfinished_[r.facts.id].waits_for = places_waited_for(r);
    unfinished_[r.facts.id].unconfirmed = r.unconfirmed.has_value();
    const bool ends = r.gone && !r.end;
    // With -once, the query can be deleted before the bucket is clean, which needs only the list.
    const bool once_asked =
        r.once && r.gone_from == r.disks && store_.roster().roster().introduced();
    const bool asked_everywhere =
        once_asked || (r.stopped && r.settled && (!r.bucket || r.bucket->unchecked == 0));
    if (!ends && !asked_everywhere) continue;
    erasure& e = ended.emplace_back(*keeper_.all().at(r.facts.id));
    if (ends)
      e.end = erasure_end{e.closes_topics() ? e.list->size() : r.lines,
                          from_unix_ms(unix_ms(env_.clock.now())), r.disks};
    if (asked_everywhere) e.question_deleted = true;
  }
  co_await save(std::move(ended));
}

bool erasure_watch::may_delete_question(const erasure& e, const ulid& oldest) const {
  if (e.stopped && e.end) return true;
  if (e.question.empty() || e.facts.to >= oldest) return false;
  return e.finished() || env_.clock.now() - e.facts.confirmed > question_kept_unfinished;
}

env::awaitable<void> erasure_watch::delete_questions() {
  if (keeper_.all().empty()) co_return;
  const ulid oldest = oldest_id_taken(store_);
  std::vector<erasure> changed;
  for (const auto& [id, e] : keeper_.all()) {
    if (may_delete_question(*e, oldest)) changed.emplace_back(*e).question_deleted = true;
  }
  co_await save(std::move(changed));
}

env::awaitable<void> erasure_watch::save(std::vector<erasure> changed) {
  if (changed.empty()) co_return;
  const auto saved = co_await keeper_.merge(std::move(changed));
  if (!saved && !failing_ && saved.error().code != errc::cancelled) {
    env_.log.error("cannot save the state of an erasure", {{"err", saved.error().what}});
  }
  failing_ = !saved;
}

std::vector<api::notice> erasure_watch::attention() const {
  std::vector<api::notice> all;
  const auto add = [&all](api::notice n) {
    if (all.size() < erasure_notices_max) all.push_back(std::move(n));
  };
  const auto kept = keeper_.written();
  for (const auto& [id, state] : unfinished_) {
    if (!state.unconfirmed || erasure_confirmer::is_confirmed(*kept->find(id))) continue;
    add(make_notice("erasure_unconfirmed", {{"id", format(id)}}));
  }
  for (const auto& [id, e] : kept->all()) {
    if (!takes_new_lines(*e, env_.clock.now())) continue;
    const wall_time until = from_unix_ms(static_cast<std::int64_t>(e->facts.to.ms()));
    add(make_notice("erasure_ahead", {{"id", format(id)}, {"until", format_rfc3339(until)}}));
  }
  for (const auto& [id, state] : unfinished_) {
    if (state.waits_for.empty() || env_.clock.now() - state.since < erasure_overdue_after) continue;
    add(make_notice("erasure_overdue", {{"id", format(id)}, {"places", state.waits_for}}));
  }
  for (const auto& [id, e] : kept->all()) {
    if (e->facts.found.takes_late_lines && !e->question.empty() && kept->is_full(*e)) {
      add(make_notice("erasure_full", {{"id", format(id)}}));
    }
    const bool unasked = !e->question.empty() && !find_erasure(*kept->in_force(), id)->question;
    if (unasked && all.size() < erasure_notices_max && is_stopped_by_reading(*e)) {
      add(make_notice("erasure_stopped", {{"id", format(id)}}));
    }
  }
  return all;
}

}  // namespace oklog::node
