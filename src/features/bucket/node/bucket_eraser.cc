#include "features/bucket/node/bucket_eraser.h"

#include <algorithm>
#include <set>

#include "features/bucket/erasing/object_check.h"
#include "features/bucket/weeks/week_builder.h"
#include "oklog/base/backoff.h"
#include "oklog/base/invariant.h"
#include "oklog/base/size_text.h"
#include "oklog/env/repeat.h"

namespace oklog::node {

bucket_eraser::bucket_eraser(const bucket_context& context, erasure_ledger& ledger,
                             const manifest_keeper& manifests, const disk_watch& disk,
                             bucket::rewrite_dirs dirs)
    : context_(context),
      ledger_(ledger),
      manifests_(manifests),
      disk_(disk),
      dirs_(std::move(dirs)),
      due_(context.env.clock),
      checked_(context.registry.make_counter(
          "oklog_bucket_erasure_checks_total",
          "Objects in the bucket that this store has checked for erased lines.")),
      rewritten_(context.registry.make_counter(
          "oklog_bucket_erasure_rewrites_total",
          "Objects in the bucket that this store has rewritten to remove erased lines.")) {}

// The pause between rounds batches erasures, so that an object is rewritten once for all of them.
env::awaitable<void> bucket_eraser::run() {
  return env::every(context_.env.loop, context_.options.timing.listing_every() / 2,
                    [this] { return round(); });
}

const std::string* bucket_eraser::failure_of(const std::string& key) const {
  const auto at = failures_.find(key);
  return at == failures_.end() ? nullptr : &at->second.why;
}

env::awaitable<void> bucket_eraser::round() {
  if (!context_.index.fresh()) co_return;
  ledger_.forget_gone();
  const survey_ptr survey = ledger_.survey();
  const std::vector<job> due = due_now(*survey);
  for (const suspect_week& suspect : survey->weeks) {
    if (suspect.outdated || is_paused(suspect.folder())) continue;
    const result<> read = co_await read_week(suspect);
    if (!note_outcome(suspect.folder(), read)) co_return;
  }
  // Limit the round's duration, because other stores may be doing some of these jobs as well.
  const boot_time until = context_.env.clock.boot() + context_.options.timing.turn();
  for (const job& one : due) {
    const result<> done = co_await look_after(one);
    if (!note_outcome(one.suspect->object->key(), done) || context_.env.clock.boot() >= until)
      break;
  }
}

std::vector<bucket_eraser::job> bucket_eraser::due_now(const erasure_inventory& survey) {
  // Wait twice as long as usual, because other stores' work shows only in a manifest or deletion.
  const duration patience = 2 * context_.turn_for("deletions");
  std::vector<ulid> changeable;
  if (context_.may_write()) changeable = manifests_.changeable(*survey.contents);
  std::set<std::string> open;
  std::vector<job> due;
  for (const suspect_object& suspect : survey.objects) {
    if (suspect.stage != object_stage::unchecked && suspect.stage != object_stage::holding)
      continue;
    const std::string key = suspect.object->key();
    open.insert(key);
    const bool our_turn = due_.waited(key) >= patience;
    const bool may_rewrite =
        our_turn && std::ranges::find(changeable, suspect.object->cluster) != changeable.end();
    // If the day has no manifest in which to share the result, every store must check the object.
    const bool to_check =
        suspect.stage == object_stage::unchecked && (our_turn || !suspect.day_has_manifest);
    if ((may_rewrite || to_check) && !is_paused(key)) due.push_back({&suspect, may_rewrite});
  }
  due_.end_round();
  for (const suspect_week& suspect : survey.weeks) open.insert(suspect.folder());
  std::erase_if(failures_, [&open](const auto& one) { return !open.contains(one.first); });
  // A lower-ranked store works from the other end of the list, to avoid duplicating work.
  if (patience > duration::zero()) std::reverse(due.begin(), due.end());
  return due;
}

bool bucket_eraser::is_paused(const std::string& key) const {
  const auto at = failures_.find(key);
  return at != failures_.end() && context_.env.clock.boot() < at->second.not_before;
}

bool bucket_eraser::note_outcome(const std::string& key, const result<>& outcome) {
  if (outcome) {
    failures_.erase(key);
    return true;
  }
  const error& why = outcome.error();
  if (why.code == errc::cancelled) return false;
  REACHED("an attempt to erase lines from the bucket failed");
  failure& f = failures_[key];
  if (f.count == 0 && why.code != errc::not_found) {
    context_.env.log.error("cannot remove erased lines from the bucket; retrying",
                           {{"key", key}, {"err", why.what}});
  }
  f.why = why.what;
  const bucket::timing& times = context_.options.timing;
  // Retry damaged objects less often, because each attempt may read the whole object.
  const duration longest = why.code == errc::corruption ? times.day() : times.turn();
  f.not_before = context_.env.clock.boot() + backoff(times.hold / 60, longest).after(f.count++);
  return why.code != errc::unavailable;
}

env::awaitable<result<>> bucket_eraser::look_after(job what) {
  const suspect_object& suspect = *what.suspect;
  result<bool> holding = true;
  if (suspect.stage == object_stage::unchecked) holding = co_await check(suspect);
  result<> done;
  if (!holding) done = holding.error();
  if (holding && *holding && what.may_rewrite) done = co_await replace(suspect);
  if (!done && done.error().code == errc::not_found) {
    const std::uint64_t day = bucket::day_of(suspect.object->name.where.window);
    CO_TRY(co_await context_.index.refresh_day(suspect.object->cluster, day));
  }
  co_return done;
}

// Runs the erasures' queries on the object and adds new matches to their lists (rule E2).
env::awaitable<result<>> bucket_eraser::ask_questions(const suspect_object& suspect) {
  const erasures_ptr erasures = context_.erasures.in_force();
  const std::vector<ulid>& wanted = suspect.concern.questions;
  bucket::fetcher reader(context_.env.loop, context_.client, context_.cache, ~0ULL);
  late_records late;
  for (erasure_in_force e : erasures->each) {
    if (e.stopped_question) e.question = e.stopped_question;
    if (!e.question || !std::binary_search(wanted.begin(), wanted.end(), e.id)) continue;
    CO_TRY_LET(std::vector<record_key> found,
               co_await bucket::find_late_records(context_.env, reader, suspect.object, e));
    REACHED_IF(!found.empty(), "an erasure found unlisted lines in an object");
    if (!found.empty()) late[e.id] = std::move(found);
  }
  if (late.empty()) co_return result<>();
  co_return co_await context_.erasures.add(std::move(late));
}

// Returns true if the object contains erased records.
env::awaitable<result<bool>> bucket_eraser::check(const suspect_object& suspect) {
  const std::string key = suspect.object->key();
  bucket::erasure_marks marks = suspect.concern.marks;
  if (marks.asked != suspect.passed.asked) {
    CO_TRY(co_await ask_questions(suspect));
  }
  const erased_ptr listed = context_.erasures.in_force()->listed;  // The list may have grown.
  marks.free_of = bucket::mark_of_hour(*listed, suspect.object->name.where.window);
  bool holding = false;
  if (marks.free_of != ulid() && marks.free_of != suspect.passed.free_of) {
    bucket::cache nothing_kept(context_.env, "", 0);
    bucket::fetcher reader(context_.env.loop, context_.client, nothing_kept, ~0ULL);
    CO_TRY_LET(holding,
               co_await bucket::has_erased_records(context_.env, reader, suspect.object, listed));
  }
  checked_.add();
  if (holding) {
    ledger_.note_holding(key);
  } else {
    ledger_.note_passed(key, marks);
  }
  co_return holding;
}

env::awaitable<result<>> bucket_eraser::replace(const suspect_object& suspect) {
  const bucket::stored_object& old = *suspect.object;
  if (suspect.merged_into) {
    ledger_.note_replaced(old.key(), *suspect.merged_into);
    co_return result<>();
  }
  if (!context_.may_write()) {
    co_return fail(errc::unavailable, "this store is currently not allowed to modify the bucket");
  }
  if (disk_.merge_room() < 2 * old.bytes) {
    co_return fail(errc::no_space,
                   "the store does not have enough free disk space for temporary files of " +
                       bytes_text(2 * old.bytes));
  }
  const erased_ptr listed = context_.erasures.in_force()->listed;
  CO_TRY_LET(const std::optional<bucket::object_name> successor_object,
             co_await bucket::rewrite_object(context_.env, context_.client, old, listed, dirs_,
                                             context_.store.log().writes_templates()));
  INVARIANT(!successor_object || successor_object->where == old.name.where,
            "E15: an object is replaced by one of the same partition");
  REACHED_IF(!successor_object, "an erasure removed every line of an object");
  rewritten_.add();
  const std::string successor_key =
      successor_object ? bucket::key_of(old.cluster, *successor_object) : "";
  context_.env.log.info("rewrote an object to remove erased lines",
                        {{"old", old.key()}, {"new", successor_key}});
  ledger_.note_replaced(old.key(), successor_object ? successor_object->hash : ulid());
  if (!successor_object) co_return result<>();
  ledger_.note_passed(successor_key, {bucket::mark_of_hour(*listed, old.name.where.window), {}});
  co_await context_.cache.forget(successor_key);
  co_return co_await context_.index.refresh_day(old.cluster, bucket::day_of(old.name.where.window));
}

env::awaitable<result<>> bucket_eraser::read_week(const suspect_week& suspect) {
  bucket::fetcher reader(context_.env.loop, context_.client, context_.cache, ~0ULL);
  auto names = co_await bucket::objects_of_week(context_.env, reader, suspect.week);
  if (names) {
    ledger_.note_week(suspect.folder(), std::move(*names));
  } else if (names.error().code == errc::corruption || names.error().code == errc::not_found) {
    ledger_.note_unknown_week(suspect.folder());
  } else {
    co_return names.error();
  }
  co_return result<>();
}

}  // namespace oklog::node
