// Implements the `store_log` methods that rewrite a live segment and delete the old file (rule E9).
#include "oklog/store/erasure_checks.h"
#include "oklog/store/segment_rewrite.h"
#include "oklog/store/store_log.h"

namespace oklog {

rewrite_job::rewrite_job(segment_ptr from, erased_ptr listed, segment_rewrite work)
    : from_(std::move(from)), listed_(std::move(listed)), work_(std::move(work)) {}

bool rewrite_job::step() {
  const result<bool> finished = work_.step();
  if (finished && !*finished) return true;
  done_ = finished ? result<>() : finished.error();
  return false;
}

result<rewrite_job> store_log::begin_rewrite(const std::string& name) {
  const auto at = live_.find(name);
  holding_ptr held = at == live_.end() ? nullptr : erasures_->holding(*at->second);
  if (!held || held->empty())
    return fail(errc::not_found, "the segment contains no lines that need to be erased");
  if (damaged_.contains(name)) {
    return fail(errc::corruption,
                "the segment is damaged and must be replaced with a replica from another store");
  }
  const partition where = at->second->footer.partition;
  if (rewriting_ || compacting_ == where || writing_anew_ == where || retiring_.contains(where)) {
    return fail(errc::busy, "the segment's partition is currently being written");
  }
  rewriting_ = where;
  segment_rewrite work(*fs_, {config_.path, format(unique()), "", writes_templates_}, at->second,
                       std::move(held));
  return rewrite_job(at->second, erasures_->in_force()->listed, std::move(work));
}

result<> store_log::end_rewrite(rewrite_job job) {
  rewriting_.reset();
  const segment_ptr& from = job.from_;
  if (!job.done_) {
    if (job.done_.error().code == errc::corruption) note_damage(from->name, job.done_.error().what);
    return job.done_;
  }
  const segment_ptr& made = job.work_.made();
  if (!live_.contains(from->name)) {  // It was released or quarantined in the meantime.
    if (made) erasures_->let_leave(made);
    return {};
  }
  // A rewrite must not change whether the partition counts as settled.
  const partition_state before = partitions_.at(from->footer.partition);
  if (made) {
    insert(made);
    erasures_->note_passed(*made, job.listed_);
    erasures_->inherit_questions(*made, {from});
    partition_state& state = partitions_.at(from->footer.partition);
    state.changed = before.changed;
    state.planned = before.planned;
    state.settled = before.settled;
    const auto merge = before.merged.find(from->name);
    if (merge != before.merged.end()) state.merged[made->name] = merge->second;
    metrics_->written_bytes.add(static_cast<double>(made->file_bytes));
  }
  erasures_->let_leave(from);
  erase(from->name);
  const std::uint64_t erased = from->footer.digest.count - (made ? made->footer.digest.count : 0);
  metrics_->erased_records.add(static_cast<double>(erased));
  log_->info("rewrote a segment to remove erased lines",
             {{"file", from->name}, {"erased", erased}, {"written", made ? made->file_bytes : 0}});
  show();
  return {};
}

// REQUIRES: `list_again_` has been set to the time of the next segment list.
void store_log::end_deleting(const segment_list_job& job) {
  constexpr int lists_more_often = 10;
  constexpr duration after_failure = std::chrono::minutes(1);
  const boot_time now = clock_->boot();
  delete_again_ = now + (list_again_ - now) / lists_more_often;
  for (const std::string& name : job.replaced_) {
    const auto failed = job.undeleted_.find(name);
    if (failed == job.undeleted_.end()) {
      erasures_->note_deleted(name);
      continue;
    }
    erasures_->note_obstacle(name, "the segment cannot be deleted: " + failed->second.what);
    log_->error("cannot delete a segment that is no longer needed",
                {{"file", name}, {"err", failed->second.what}});
    delete_again_ = now + after_failure;
  }
}

}  // namespace oklog
