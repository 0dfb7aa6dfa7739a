#include "oklog/ingest/ingest_log.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <utility>

#include "ingest/recovery.h"
#include "oklog/base/assert.h"
#include "oklog/base/invariant.h"
#include "oklog/base/ulid.h"
#include "oklog/record/stream_labels.h"
#include "oklog/segment/names.h"
#include "oklog/segment/store_segment.h"

namespace oklog::ingest {

// Decides which labels the next block of an ingest segment carries: those that no block has carried
// since the last multiple of 32 blocks. So each file, and what is left of a torn or damaged one,
// knows the labels of its own records, at a few bytes per stream.
class written_labels {
 public:
  static constexpr std::size_t repeat_every = 32;  // blocks

  stream_labels next(const stream_labels& of_block) {
    if (blocks_++ % repeat_every == 0) written_.clear();
    stream_labels fresh;
    for (const stream_labels::entry& e : of_block.entries()) {
      const std::size_t before = written_.size();
      written_.add(e.topic, e.stream, e.labels);
      if (written_.size() > before) fresh.add(e.topic, e.stream, e.labels);
    }
    return fresh;
  }

 private:
  std::size_t blocks_ = 0;
  stream_labels written_;
};

// A segment that waits for a consumer, or that one has claimed.
struct ingest_log::segment {
  enum class state { flushed, pending, leaving };

  std::uint64_t order = 0;
  segment_content content;
  std::string file_name;  // as it is on disk; a rename may have failed
  state is = state::flushed;
  bool moving = false;  // a move job has it
  bool reading = false;
  bool damaged = false;
  bool doubted = false;   // by a query that could not read all of it
  bool packed = false;    // or that was tried
  bool has_tail = false;  // see queued_file
  boot_time deadline{};
  unsigned expired = 0;  // times that a lease ran out
  ulid min = ulid_max;
  ulid max = ulid_min;
  std::uint64_t first_serial = 0;  // of its batches; 0: of an earlier process
  std::uint64_t last_serial = 0;
};

// A segment that is still a file in the making: active, being flushed, or poisoned.
struct ingest_log::active_segment {
  std::string id;
  std::unique_ptr<ingest_segment_writer> writer;   // null while a job has it, or where poisoned
  std::unique_ptr<written_labels> labels_written;  // likewise
  std::vector<block_ref> refs;
  std::vector<kept_block> kept;  // appended and not synced, by serial
  std::uint64_t kept_bytes = 0;
  boot_time unsynced_since{};
  boot_time first_record{};
  std::uint64_t file_bytes = 0;
  std::uint64_t synced_bytes = 0;
  std::uint64_t raw_bytes = 0;
  std::uint64_t records = 0;
  std::uint64_t first_serial = 0;  // of what was appended
  std::uint64_t last_serial = 0;
  // This is below `first_serial` if a poisoned file's blocks were appended after newer ones.
  std::uint64_t lowest_serial = 0;
  counter* reason = nullptr;
  std::uint32_t shard = 0;
  bool erasing = false;  // it holds listed records

  void mirror() {
    file_bytes = writer->file_bytes();
    synced_bytes = writer->synced_bytes();
    raw_bytes = writer->raw_bytes();
    records = writer->records();
  }
};

namespace {

std::string active_name(const std::string& id) {
  return format(ingest_name{id, segment_state::active});
}
std::string flushed_name(const std::string& id) {
  return format(ingest_name{id, segment_state::flushed});
}
std::string packing_name(const std::string& id) {
  return format(ingest_name{id, segment_state::packing});
}
std::string pending_name(const std::string& id) {
  return format(ingest_name{id, segment_state::pending});
}

}  // namespace

ingest_log::ingest_log(env::filesystem& fs, ingest_config config, ingest_metrics& metrics,
                       logger& log, prng random)
    : fs_(&fs),
      config_(std::move(config)),
      metrics_(&metrics),
      log_(&log),
      random_(random),
      inbox_(config_.receive, metrics) {}

ingest_log::~ingest_log() = default;

result<std::unique_ptr<ingest_log>> ingest_log::open(env::filesystem& fs, const std::string& path,
                                                     ingest_config config, ingest_metrics& metrics,
                                                     logger& log, prng random, wall_time now) {
  std::unique_ptr<ingest_log> made(new ingest_log(fs, std::move(config), metrics, log, random));
  auto dir = data_directory::open(fs, path, segment_kind::ingest, made->new_id(now), log);
  if (!dir) return std::move(dir).error();
  made->dir_ = std::move(*dir);
  TRY_LET(auto found, recover(fs, *made->dir_, made->shards_, metrics, log));
  for (const std::string& id : found.unreadable) made->lost_.add(id);
  for (recovered_segment& r : found.segments) {
    auto s = std::make_unique<segment>();
    s->content = std::move(r.content);
    s->content.file->indexes = made->indexes_;
    s->file_name = flushed_name(s->content.id);
    s->damaged = r.damaged;
    if (r.damaged) made->lost_.add(s->content.id);
    s->min = r.min;
    s->max = r.max;
    made->add_segment(std::move(s));
  }
  const auto aside = lost_in_quarantine(fs, path);
  if (!aside)
    log.warn("cannot list the quarantine directory in -ingest.path", {{"err", aside.error().what}});
  made->lost_.note_quarantine(aside, made->lost_.version());
  made->measure_queue();
  return made;
}

std::string ingest_log::new_id(wall_time now) {
  const auto ms = static_cast<std::uint64_t>(std::max<std::int64_t>(0, unix_ms(now)));
  last_id_ms_ = std::max(last_id_ms_, std::min(ms, ulid::ms_max));
  return new_id_of(last_id_ms_);
}

std::string ingest_log::new_id_of(std::uint64_t ms) {
  for (;;) {
    const std::uint64_t high = random_.next() & ulid::stream_max;
    const std::uint64_t low = random_.next() & ulid::seq_max;
    const std::string id = format(ulid::make(ms, high, low));
    // By chance never; but a rename over another segment would lose it.
    if (find(id) == nullptr) return id;
  }
}

ingest_log::segment* ingest_log::find(std::string_view id) const {
  const auto at = by_id_.find(id);
  return at == by_id_.end() ? nullptr : queue_.at(at->second).get();
}

void ingest_log::add_segment(std::unique_ptr<segment> found) {
  INVARIANT(!by_id_.contains(found->content.id), "R1: queued segments have different IDs");
  found->order = next_order_++;
  by_id_.emplace(found->content.id, found->order);
  queue_.emplace(found->order, std::move(found));
}

void ingest_log::forget(segment& gone) {
  INVARIANT(gone.is == segment::state::leaving || gone.packed,
            "K8: a segment leaves the queue only if it was committed or rewritten");
  by_id_.erase(gone.content.id);
  queue_.erase(gone.order);  // and with it `gone`
}

void ingest_log::measure_queue() {
  INVARIANT(by_id_.size() == queue_.size(), "R1: every queued segment can be found by its ID");
  const queue_state q = queue();
  metrics_->unconsumed_segments.set(static_cast<double>(q.segments));
  metrics_->unconsumed_bytes.set(static_cast<double>(q.bytes));
  metrics_->lost_segments.set(static_cast<double>(lost_.count()));
}

void ingest_log::back_off(boot_time boot, boot_time& not_before, const error& why) {
  metrics_->write_failures.add();
  if (backoff_.failures() == 0) {
    log_->error("cannot write to disk; keeping the lines in memory and retrying",
                {{"code", name(why.code)}, {"err", why.what}});
  }
  not_before = boot + backoff_.next();
}

boot_time ingest_log::next_due() const {
  boot_time due = boot_time::max();
  if (!writing_ && !active_full()) {
    boot_time write = std::min(inbox_.seal_due(), inbox_.sync_due());
    if (!inbox_.sealed().empty() || !again_.empty()) write = boot_time::min();
    if (active_ && !active_->kept.empty()) {
      write = std::min(write, active_->unsynced_since + config_.sync_age);
    }
    due = std::max(write, write_not_before_);
  }
  if (!flush_running_) {
    boot_time flush = boot_time::max();
    if (active_ && active_->records > 0) flush = active_->first_record + flush_age();
    const bool rescued = retirable() != poisoned_.end();
    if (flushing_ || rescued || (active_full() && !writing_)) flush = boot_time::min();
    due = std::min(due, std::max(flush, flush_not_before_));
  }
  return due;
}

std::uint64_t ingest_log::synced_through() const {
  std::uint64_t lowest = written_ + 1;
  if (active_ && !active_->kept.empty()) lowest = std::min(lowest, active_->kept.front().serial);
  if (flushing_ && !flushing_->kept.empty()) {
    lowest = std::min(lowest, flushing_->kept.front().serial);
  }
  if (!again_.empty()) lowest = std::min(lowest, again_.front().serial);
  if (again_low_ != 0) lowest = std::min(lowest, again_low_);
  return lowest - 1;
}

// Other segments do not matter, so a sender never waits for one that a store is still collecting.
bool ingest_log::is_committed(std::uint64_t after, std::uint64_t through) const {
  if (through <= after) return true;
  if (written_ < through) return false;
  if (!again_.empty() && again_.front().serial <= through) return false;
  if (again_low_ != 0 && again_low_ <= through) return false;
  const auto overlaps = [after, through](std::uint64_t first, std::uint64_t last) {
    return first != 0 && first <= through && after < last;
  };
  for (const auto& [order, s] : queue_) {
    if (overlaps(s->first_serial, s->last_serial)) return false;
  }
  return std::ranges::none_of(unflushed(), [&overlaps](const active_segment* a) {
    return overlaps(a->lowest_serial, a->last_serial);
  });
}

bool ingest_log::is_awaited(std::uint64_t first_serial) const {
  return first_serial != 0 && first_serial <= hurried_;
}

bool ingest_log::fell_short(std::uint64_t after, std::uint64_t through) const {
  return std::any_of(short_of_copies_.begin(), short_of_copies_.end(),
                     [&](const auto& s) { return s.first <= through && after < s.second; });
}

bool ingest_log::drained() const {
  return inbox_.open_empty() && inbox_.sealed().empty() && again_.empty() && !writing_ &&
         !flush_running_ && (!active_ || active_->records == 0) && !flushing_ && !retiring_ &&
         poisoned_.empty();
}

// ingest_log: what consumers do with the queue.

namespace {

constexpr unsigned lease_doublings_max = 3;
// Limits how long senders wait for a store that crashes with their segment. A running store renews
// its leases every three seconds.
constexpr duration awaited_lease = std::chrono::seconds(15);
// Senders that wait for their copies look at them within seconds.
constexpr std::size_t shortages_max = 1000;

}  // namespace

// Twice as long each time that one ran out: a merge on a slow disk gets through in the end.
duration ingest_log::lease_of(const segment& s) const {
  duration lease = config_.pending_timeout;
  if (is_awaited(s.first_serial) && s.expired == 0) lease = std::min(lease, awaited_lease);
  return lease * (1 << std::min(s.expired, lease_doublings_max));
}

move_job ingest_log::make_move() const {
  move_job job;
  job.fs = fs_;
  job.counts = {*fs_, *dir_, *log_};
  job.dir = dir_.get();
  return job;
}

bool ingest_log::can_claim() const {
  return std::any_of(queue_.begin(), queue_.end(), [](const auto& at) {
    return at.second->is == segment::state::flushed && !at.second->moving;
  });
}

result<move_job> ingest_log::begin_next(boot_time now, std::optional<std::uint32_t> shard) {
  for (auto& [order, s] : queue_) {
    if (s->is != segment::state::flushed || s->moving) continue;
    if (shard && s->content.shard != *shard) continue;
    s->is = segment::state::pending;
    s->moving = true;
    s->reading = false;
    s->content.hash.reset();  // each claim reads for itself
    s->deadline = now + lease_of(*s);
    move_job job = make_move();
    job.steps.push_back(
        {s->content.id, move_job::action::rename, s->file_name, pending_name(s->content.id), {}});
    return job;
  }
  return fail(errc::not_found, "there are no segments in the queue");
}

result<claim> ingest_log::end_next(move_job job) {
  const move_job::step& step = job.steps.front();
  segment* s = find(step.id);
  if (s == nullptr) return fail(errc::not_found, "the segment no longer exists");
  s->moving = false;
  // The name is for people: what lies on a disk that can only be read is handed over all the same.
  if (step.outcome) {
    s->file_name = step.to;
  } else {
    log_->error("cannot rename a segment that a store has claimed",
                {{"segment", step.id}, {"err", step.outcome.error().what}});
  }
  return claim{s->content.id, s->content.shard, s->content.bytes, s->content.raw_bytes,
               s->content.records};
}

ingest_log::read_begin ingest_log::begin_read(std::string_view id, boot_time now) {
  segment* s = find(id);
  if (s == nullptr || s->is != segment::state::pending) return {decision::not_found, {}};
  s->deadline = now + lease_of(*s);
  s->reading = true;
  return {decision::done, read_job{s->content, {}}, is_awaited(s->first_serial)};
}

result<segment_content> ingest_log::end_read(read_job job) {
  segment* s = find(job.content.id);
  if (!job.outcome) {
    if (s != nullptr) s->reading = false;
    log_->error("cannot read a segment",
                {{"segment", job.content.id}, {"err", job.outcome.error().what}});
    return with_context("reading " + job.content.id, job.outcome.error());
  }
  if (s != nullptr && s->is == segment::state::pending) s->content.hash = job.content.hash;
  return std::move(job.content);
}

void ingest_log::keep_reading(std::string_view id, boot_time now, bool done) {
  segment* s = find(id);
  if (s == nullptr || s->is != segment::state::pending) return;
  s->deadline = now + lease_of(*s);
  s->reading = !done;
}

decision ingest_log::judge_commit(std::string_view id, const hash128& hash) const {
  const segment* s = find(id);
  if (s == nullptr || s->is == segment::state::leaving) return decision::not_found;
  if (s->is != segment::state::pending || s->moving) return decision::conflict;
  if (!s->content.hash) return decision::not_read;
  return *s->content.hash == hash ? decision::done : decision::conflict;
}

ingest_log::move_begin ingest_log::begin_commit(std::string_view id, const hash128& hash,
                                                bool damaged, bool all_copies) {
  const decision may = judge_commit(id, hash);
  if (may != decision::done) return {may, {}};
  segment* s = find(id);
  INVARIANT(s->is == segment::state::pending && s->content.hash == hash,
            "R6: a commit has the hash of the data that the store downloaded");
  s->is = segment::state::leaving;
  if (damaged || s->damaged || !all_copies) note_shortage(*s);
  if (damaged) lost_.add(s->content.id);
  if (!damaged && !s->damaged && s->doubted) lost_.drop(s->content.id);
  const auto what = s->damaged || damaged ? move_job::action::quarantine : move_job::action::remove;
  move_job job = make_move();
  INVARIANT(!s->damaged || what == move_job::action::quarantine,
            "K10: a damaged segment is quarantined");
  REACHED_IF(what == move_job::action::quarantine, "K10: a damaged queue file was committed");
  job.steps.push_back({s->content.id, what, s->file_name, "", {}});
  return {decision::done, std::move(job)};
}

void ingest_log::note_shortage(const segment& s) {
  if (s.first_serial == 0) return;
  short_of_copies_.emplace_back(s.first_serial, s.last_serial);
  if (short_of_copies_.size() > shortages_max) short_of_copies_.pop_front();
}

ingest_log::move_begin ingest_log::begin_failed(std::string_view id) {
  segment* s = find(id);
  if (s == nullptr || s->is == segment::state::leaving) return {decision::not_found, {}};
  if (s->is != segment::state::pending || s->moving) return {decision::conflict, {}};
  s->is = segment::state::flushed;
  s->moving = true;
  metrics_->failed_segments.add();
  move_job job = make_move();
  job.steps.push_back(
      {s->content.id, move_job::action::rename, s->file_name, flushed_name(s->content.id), {}});
  return {decision::done, std::move(job)};
}

// What a query could not read, answers lack until a consumer has read it. What is committed, one
// has read: nobody would take back what is said of it from then on.
void ingest_log::look_at_doubts() {
  for (auto& [order, s] : queue_) {
    if (s->is == segment::state::leaving) continue;
    const std::vector<block_ref>& blocks = *s->content.blocks;
    const bool news = !blocks.empty() && blocks.front().file && blocks.front().file->take_doubt();
    if (!news || s->doubted) continue;
    s->doubted = true;
    lost_.add(s->content.id);
    measure_queue();
    log_->error("a query could not read part of a segment", {{"segment", s->content.id}});
  }
}

std::optional<move_job> ingest_log::begin_expire(boot_time now) {
  look_at_doubts();
  move_job job = make_move();
  for (auto& [order, s] : queue_) {
    if (s->is != segment::state::pending || s->moving || now < s->deadline) continue;
    REACHED("K29: a store's lease on a queued segment expired");
    s->is = segment::state::flushed;
    s->moving = true;
    ++s->expired;
    metrics_->expired_segments.add();
    log_->warn(
        "a store did not finish moving a segment in time, so the segment was returned to the queue",
        {{"segment", s->content.id}});
    job.steps.push_back(
        {s->content.id, move_job::action::rename, s->file_name, flushed_name(s->content.id), {}});
  }
  if (job.steps.empty()) return std::nullopt;
  return job;
}

result<> ingest_log::end_move(move_job job) {
  result<> all;
  for (move_job::step& step : job.steps) {
    segment* s = find(step.id);
    if (s == nullptr) continue;
    s->moving = false;
    if (!step.outcome) {
      log_->error("cannot move a segment's file",
                  {{"segment", step.id}, {"err", step.outcome.error().what}});
      all = step.outcome.error();
    } else if (step.what == move_job::action::rename) {
      s->file_name = step.to;
    }
    INVARIANT(step.what == move_job::action::rename || s->is == segment::state::leaving,
              "K8: a queue file is removed only after its commit");
    if (s->is != segment::state::leaving) continue;
    // Committed, whatever became of the file: one that stays is consumed again after the next
    // start, and its records merge away.
    metrics_->committed_segments.add();
    metrics_->committed_bytes.add(static_cast<double>(s->content.bytes));
    if (step.what == move_job::action::quarantine && step.outcome) {
      metrics_->quarantined_files.add();
      lost_.put_aside(step.id);
    }
    if (!step.outcome) lost_.note_left_behind();
    forget(*s);
  }
  measure_queue();
  return all;
}

void ingest_log::note_quarantine(const result<std::set<std::string>>& ids, std::uint64_t version) {
  lost_.note_quarantine(ids, version);
  measure_queue();
}

std::string ingest_log::segment_state(wall_time now, boot_time boot) const {
  std::string lines;
  std::size_t pending = 0;
  for (const auto& [order, s] : queue_) {
    if (s->is != segment::state::pending) continue;
    ++pending;
    lines += " " + s->content.id + ": reading=" + (s->reading ? "true" : "false") +
             " deadline=" + format_rfc3339(now + (s->deadline - boot)) + "\n";
  }
  return std::to_string(pending) + " pending\n" + lines;
}

// ingest_log: from the active segment into the queue.

namespace {

constexpr std::size_t many_waiting = 64;
constexpr duration flush_age_max = std::chrono::hours(1);
constexpr duration hurried_flush_age = std::chrono::seconds(1);

}  // namespace

// Each segment that waits is an open file: where nobody consumes for days, a trickle of lines must
// not use them all up.
duration ingest_log::flush_age() const {
  duration age = config_.flush_age;
  const bool hurried = active_ && is_awaited(active_->lowest_serial);
  if (active_ && active_->erasing) return age;
  if (hurried && queue_.size() < many_waiting) return std::min(age, hurried_flush_age);
  for (std::size_t n = many_waiting; n <= queue_.size() && age < flush_age_max; n += many_waiting) {
    age *= 2;
  }
  return std::max(config_.flush_age, std::min(age, flush_age_max));
}

std::optional<flush_job> ingest_log::begin_flush(boot_time boot, bool everything) {
  if (flush_running_ || boot < flush_not_before_) return std::nullopt;
  if (auto retire = begin_retire()) return retire;
  // One whose trailer found no room is still there.
  if (!flushing_ && !choose_flush(boot, everything)) return std::nullopt;

  flush_job job;
  job.fs = fs_;
  job.counts = {*fs_, *dir_, *log_};
  job.dir = dir_->path();
  job.id = flushing_->id;
  job.shard = flushing_->shard;
  INVARIANT(flushing_->writer && !flushing_->writer->poisoned(),
            "C5: a file is not finished after a failed sync");
  job.writer = std::move(flushing_->writer);
  flush_running_ = true;
  return job;
}

bool ingest_log::choose_flush(boot_time boot, bool everything) {
  if (writing_ || !active_ || active_->records == 0) return false;
  const bool old = boot >= active_->first_record + flush_age();
  if (active_full()) {
    active_->reason = &metrics_->flushes_size;
  } else if (old) {
    active_->reason = &metrics_->flushes_age;
  } else if (everything) {
    active_->reason = &metrics_->flushes_asked;
  } else {
    return false;
  }
  active_->shard = shards_.take(window_of(active_->refs.front().min), active_->file_bytes);
  metrics_->flush_age_seconds.observe(
      std::chrono::duration<double>(boot - active_->first_record).count());
  flushing_ = std::move(active_);
  return true;
}

result<> ingest_log::end_flush(flush_job job, boot_time boot) {
  ASSERT(flush_running_, "end_flush without begin_flush");
  flush_running_ = false;
  if (retiring_) {
    end_retire(job);
  } else if (job.finished) {
    metrics_->syncs.add();
    metrics_->flush_size_bytes.observe(static_cast<double>(job.writer->file_bytes()));
    add_flushed(*flushing_, job.writer->file_bytes(), job.shard, job.renamed);
    flushing_.reset();
  } else if (job.outcome.error().code == errc::no_space && !job.writer->poisoned()) {
    flushing_->writer = std::move(job.writer);  // the same again when there is room
  } else {
    REACHED("C5: a queue file failed while it was being finished");
    poison(std::move(flushing_), job.outcome.error());
  }
  measure_queue();
  if (job.outcome) return {};
  back_off(boot, flush_not_before_, job.outcome.error());
  return job.outcome.error();
}

void ingest_log::add_flushed(active_segment& done, std::uint64_t bytes, std::uint32_t shard,
                             bool renamed) {
  ASSERT(!done.refs.empty(), "only a segment with records is flushed");
  INVARIANT(done.refs.back().offset + done.refs.back().header_frame_bytes +
                    done.refs.back().text_frame_bytes <=
                bytes,
            "C6: a queued segment has only blocks that were synced");
  auto s = std::make_unique<segment>();
  s->content.id = done.id;
  s->content.shard = shard;
  s->content.file = done.refs.front().file;
  s->content.bytes = bytes;
  for (const block_ref& ref : done.refs) {
    s->content.records += ref.records;
    s->content.raw_bytes += ref.raw_bytes;
    s->min = std::min(s->min, ref.min);
    s->max = std::max(s->max, ref.max);
  }
  s->content.blocks = std::make_shared<const std::vector<block_ref>>(std::move(done.refs));
  s->file_name = renamed ? flushed_name(done.id) : active_name(done.id);
  s->first_serial = done.lowest_serial;
  s->last_serial = done.last_serial;
  s->packed = retiring_ != nullptr;  // what a copy's trailer says it does not say itself
  s->has_tail = retiring_ != nullptr;
  if (done.reason != nullptr) done.reason->add();
  INVARIANT(retiring_ || s->content.records == done.records,
            "R1: a queued segment has every record that was written to its file");
  INVARIANT(s->first_serial <= s->last_serial, "K50: a segment knows which batches it holds");
  add_segment(std::move(s));
}

// One goes once all that was not synced in it is on disk elsewhere. One of which nothing was ever
// synced goes as soon as all of it stands in a later file, whether that one can be synced or not: a
// disk that fails for hours is not filled with attempts.
std::vector<std::unique_ptr<ingest_log::active_segment>>::const_iterator ingest_log::retirable()
    const {
  const std::uint64_t synced = synced_through();
  for (auto bad = poisoned_.begin(); bad != poisoned_.end(); ++bad) {
    const auto has_all = [&bad](const auto& later) {
      return later && later->last_serial > 0 && later->first_serial <= (*bad)->first_serial &&
             later->last_serial >= (*bad)->last_serial;
    };
    const bool written_again =
        has_all(active_) || std::any_of(std::next(bad), poisoned_.end(), has_all);
    if ((*bad)->last_serial <= synced || ((*bad)->refs.empty() && written_again)) return bad;
  }
  return poisoned_.end();
}

// What was synced of a poisoned file is consumed from it, under its rename; it has no trailer, so
// readers give it shard 0.
std::optional<flush_job> ingest_log::begin_retire() {
  const auto found = retirable();
  if (found == poisoned_.end()) return std::nullopt;
  const auto bad = poisoned_.begin() + (found - poisoned_.begin());
  retiring_ = std::move(*bad);
  poisoned_.erase(bad);
  INVARIANT(!retiring_->writer && retiring_->kept.empty(),
            "C5: the unsynced blocks of a failed file have moved to another file");
  flush_job job;
  job.fs = fs_;
  job.counts = {*fs_, *dir_, *log_};
  job.dir = dir_->path();
  job.id = retiring_->id;
  job.discard = retiring_->refs.empty();
  flush_running_ = true;
  return job;
}

void ingest_log::end_retire(flush_job& job) {
  retiring_->reason = &metrics_->flushes_poisoned;
  if (!job.discard && job.finished) {
    add_flushed(*retiring_, retiring_->synced_bytes, 0, job.renamed);
  }
  // A file that could not be removed is left to the next start: its records merge away.
  retiring_.reset();
}

void lost_segments::put_aside(const std::string& id) {
  aside_[id] = true;
  ++version_;
}

void lost_segments::note_quarantine(const result<std::set<std::string>>& ids,
                                    std::uint64_t version) {
  unsure_ = !ids;
  if (!ids || version != version_) return;
  std::erase_if(aside_, [&ids](const auto& s) { return s.second && !ids->contains(s.first); });
  for (const std::string& id : *ids) aside_[id] = true;
}

// Ids go up with time.
std::uint64_t lost_segments::begin_ms() const {
  if (unsure_) return 0;
  const auto first = aside_.empty() ? result<ulid>(ulid_max) : parse_ulid(aside_.begin()->first);
  return first ? first->ms() : 0;
}

std::string lost_segments::sentence() const {
  if (unsure_) return "the quarantine directory of its ingest queue cannot be listed";
  if (aside_.empty()) return "";
  const bool all_in_quarantine =
      std::ranges::all_of(aside_, [](const auto& s) { return s.second; });
  const char* const remedy =
      all_in_quarantine
          ? ""
          : ". If a disk error occurred at startup, restart the node once the disk works";
  return (count() == 1 ? "1 segment in its ingest queue is"
                       : std::to_string(count()) + " segments in its ingest queue are") +
         " damaged or unreadable. Check the node's log and the quarantine/ directory in "
         "-ingest.path" +
         remedy;
}

// ingest_log: small blocks of what waits for long become large ones.

namespace {

// It is worth its while where blocks become at least so many times fewer.
constexpr std::size_t packing_gain = 8;
// After a failure: a sick disk is left alone with what can wait.
constexpr duration packing_rest = std::chrono::minutes(1);

// Takes records in their order, and writes them in blocks of the usual size. `known`: the labels of
// their file; null: none are written. `listed`: left out; may be null.
class block_packer {
 public:
  block_packer(ingest_segment_writer& to, const stream_labels* known, erased_ptr listed)
      : to_(to), known_(known), listed_(std::move(listed)) {}

  result<> add(const batch& records) {
    if (open_.bytes() + records.bytes() > block_bytes_target) {
      TRY(write_open());
    }
    records.for_each([this](record_view r) {
      if (listed_ && listed_->has(r)) return;
      r.labels = known_ != nullptr ? known_->find(r.topic, r.id.stream()) : nullptr;
      open_.add(r);
    });
    return open_.full() ? write_open() : result<>{};
  }

  result<> write_open() {
    if (open_.empty()) return {};
    std::vector<encoded_block> one;
    one.push_back(encode_block(open_, block_compression_level, written_.next(open_.labels())));
    open_.clear();
    TRY_LET(std::vector<block_ref> placed, to_.append(std::move(one)));
    refs_.push_back(std::move(placed.front()));
    return {};
  }

  std::vector<block_ref> take_refs() { return std::move(refs_); }

 private:
  ingest_segment_writer& to_;
  const stream_labels* known_;
  erased_ptr listed_;
  written_labels written_;
  batch open_;
  std::vector<block_ref> refs_;
};

}  // namespace

result<> pack_job::write_blocks(ingest_segment_writer& to) {
  // Of the whole file, since one block may tell what others need.
  std::shared_ptr<const stream_labels> known;
  const auto& of_file = content.blocks->front().labels;
  if (labels && of_file) {
    TRY_LET(known, of_file->get());
  }
  block_packer packer(to, known.get(), listed);
  for (const block_ref& block : *content.blocks) {
    TRY_LET(const batch records, load_block(block));
    TRY(packer.add(records));
  }
  TRY(packer.write_open());
  emptied = to.records() == 0;
  if (emptied) return fs->remove(dir + "/" + packing_name(content.id));
  TRY(to.finish(content.shard));
  TRY(fs->rename(dir + "/" + packing_name(content.id), dir + "/" + flushed_name(content.id)));
  TRY(fs->sync_dir(dir));
  content.blocks = std::make_shared<const std::vector<block_ref>>(packer.take_refs());
  content.file = to.file();
  content.bytes = to.file_bytes();
  content.records = to.records();
  content.raw_bytes = to.raw_bytes();
  content.hash.reset();
  return {};
}

result<> pack_job::write() {
  TRY_LET(const auto writer,
          ingest_segment_writer::create(*fs, dir, packing_name(content.id), content.bytes));
  writer->file()->indexes = content.file->indexes;
  auto written = write_blocks(*writer);
  if (written) return {};
  // What stays of it the next start removes, or finds complete: then its records merge away.
  (void)fs->remove(dir + "/" + packing_name(content.id));
  (void)fs->remove(dir + "/" + flushed_name(content.id));
  return written;
}

void pack_job::run() {
  outcome = write();
  if (!outcome) return;
  packed = true;
  if (!emptied) counts.record(content.id, content.records);
  outcome = counts.release(old_id);
  if (outcome) outcome = fs->remove(dir + "/" + old_name);
  if (outcome && listed) outcome = fs->sync_dir(dir);
}

bool ingest_log::worth_packing(const segment& s) {
  const std::size_t few = 1 + s.content.raw_bytes / block_bytes_target;
  return s.is == segment::state::flushed && !s.moving && !s.damaged && !s.packed &&
         s.content.blocks->size() >= packing_gain * few;
}

std::optional<pack_job> ingest_log::begin_pack(boot_time now) {
  if (queue_.size() < config_.pack_waiting || now < pack_not_before_) return std::nullopt;
  const auto found = std::find_if(queue_.begin(), queue_.end(),
                                  [](const auto& at) { return worth_packing(*at.second); });
  if (found == queue_.end()) return std::nullopt;
  return make_pack(*found->second);
}

std::optional<pack_job> ingest_log::begin_erase(std::string_view id, erased_ptr listed) {
  if (active_ && active_->id == id) active_->erasing = true;
  segment* s = find(id);
  const bool waits = s != nullptr && s->is == segment::state::flushed && !s->moving;
  if (!waits || s->damaged) return std::nullopt;
  pack_job job = make_pack(*s);
  job.listed = std::move(listed);
  return job;
}

pack_job ingest_log::make_pack(segment& s) {
  s.moving = true;
  s.packed = true;  // or tried, once
  pack_job job;
  job.fs = fs_;
  job.counts = {*fs_, *dir_, *log_};
  job.dir = dir_->path();
  job.old_id = s.content.id;
  job.old_name = s.file_name;
  job.content = s.content;
  job.labels = dir_->labels_in_force();
  // Of the same time: where it is lost, that says what time is missing.
  job.content.id = new_id_of(parse_ulid(s.content.id).value().ms());
  return job;
}

void ingest_log::end_pack(pack_job job, boot_time now) {
  if (!job.outcome) {
    pack_not_before_ = now + packing_rest;
    log_->warn(job.listed ? "cannot rewrite a queued segment to remove erased lines"
                          : "cannot merge the small blocks of a segment",
               {{"segment", job.old_id}, {"err", job.outcome.error().what}});
  }
  segment* s = find(job.old_id);
  ASSERT(s != nullptr, "nobody else moves a segment that is being packed");
  s->moving = false;
  if (!job.packed) return;
  // All of it was read for that: what a query met was the disk's bad day.
  if (std::exchange(s->doubted, false)) lost_.drop(job.old_id);
  INVARIANT(s->is == segment::state::flushed, "K8: no store claims a segment during its rewrite");
  INVARIANT(job.listed || (!job.emptied && job.content.records == s->content.records),
            "R7: packing keeps all of a segment's records");
  if (job.emptied) {
    forget(*s);
  } else {
    by_id_.erase(job.old_id);
    by_id_.emplace(job.content.id, s->order);
    s->file_name = flushed_name(job.content.id);
    s->content = std::move(job.content);
    s->has_tail = false;
  }
  measure_queue();
}

// ingest_log: what queries see of it.

namespace {

void add_meeting(std::vector<block_ref>& out, const std::vector<block_ref>& refs, const ulid& min,
                 const ulid& max) {
  for (const block_ref& ref : refs) {
    if (ref.min <= max && min <= ref.max) out.push_back(ref);
  }
}

void add_memory(std::vector<block_ref>& out, const batch_ptr& b, const ulid& min, const ulid& max) {
  if (!b || max < b->min() || b->max() < min) return;
  block_ref ref;
  ref.min = b->min();
  ref.max = b->max();
  ref.records = b->records();
  ref.raw_bytes = static_cast<std::uint32_t>(b->bytes());
  if (b->topics().size() == 1) ref.topic = b->topics().front();
  ref.memory = b;
  out.push_back(std::move(ref));
}

}  // namespace

std::vector<block_ref> ingest_log::snapshot(const ulid& min, const ulid& max) const {
  std::vector<block_ref> out;
  for (const auto& [order, s] : queue_) {
    if (s->min <= max && min <= s->max) add_meeting(out, *s->content.blocks, min, max);
  }
  for (const auto& bad : poisoned_) add_meeting(out, bad->refs, min, max);
  for (const auto* a : {retiring_.get(), flushing_.get(), active_.get()}) {
    if (a != nullptr) add_meeting(out, a->refs, min, max);
  }
  for (const auto& [serial, b] : rescued_) add_memory(out, b, min, max);
  for (const sealed_batch& b : inbox_.sealed()) add_memory(out, b.records, min, max);
  add_memory(out, inbox_.copy_open(), min, max);
  return out;
}

std::vector<const ingest_log::active_segment*> ingest_log::unflushed() const {
  std::vector<const active_segment*> all{retiring_.get(), flushing_.get(), active_.get()};
  std::erase(all, nullptr);
  all.reserve(all.size() + poisoned_.size());
  for (const auto& bad : poisoned_) all.push_back(bad.get());
  return all;
}

std::vector<ingest_log::queued_file> ingest_log::files(const ulid& min, const ulid& max) const {
  std::vector<queued_file> all;
  const auto add = [&](queued_file file, const std::vector<block_ref>& refs) {
    add_meeting(file.blocks, refs, min, max);
    if (file.damaged || file.has_tail || !file.blocks.empty()) all.push_back(std::move(file));
  };
  for (const auto& [order, s] : queue_) {
    const bool meets = s->min <= max && min <= s->max;
    if (!meets && !s->damaged && !s->has_tail) continue;
    add({s->content.id, {}, s->damaged, s->has_tail}, *s->content.blocks);
  }
  for (const active_segment* a : unflushed()) {
    const bool poisoned = a != active_.get() && a != flushing_.get();
    add({a->id, {}, false, poisoned}, a->refs);
  }
  return all;
}

bool ingest_log::has_file(std::string_view id) const {
  return find(id) != nullptr ||
         std::ranges::any_of(unflushed(), [id](const active_segment* a) { return a->id == id; });
}

ingest_log::queue_state ingest_log::queue() const {
  queue_state q;
  for (const auto& [order, s] : queue_) {
    ++q.segments;
    q.bytes += s->content.bytes;
    q.pending += s->is == segment::state::pending ? 1 : 0;
    q.oldest = std::min(q.oldest, s->min);
  }
  const auto look_at = [&q](const active_segment* a) {
    if (a == nullptr) return;
    for (const block_ref& ref : a->refs) q.oldest = std::min(q.oldest, ref.min);
  };
  for (const auto& bad : poisoned_) look_at(bad.get());
  for (const auto& [serial, b] : rescued_) q.oldest = std::min(q.oldest, b->min());
  for (const sealed_batch& b : inbox_.sealed()) q.oldest = std::min(q.oldest, b.records->min());
  q.oldest = std::min(q.oldest, inbox_.open_min());
  for (const auto* a : {retiring_.get(), flushing_.get(), active_.get()}) look_at(a);
  return q;
}

std::uint64_t ingest_log::fresh_bytes() const {
  std::uint64_t bytes = inbox_.unwritten_bytes();
  for (const auto* a : {retiring_.get(), flushing_.get(), active_.get()}) {
    if (a != nullptr) bytes += a->raw_bytes;
  }
  for (const auto& bad : poisoned_) bytes += bad->raw_bytes;
  return bytes;
}

// ingest_log: from the receiver into the active segment.

bool ingest_log::sync_due(boot_time boot) const {
  return active_ && !active_->kept.empty() &&
         (active_->kept_bytes >= config_.sync_bytes ||
          boot >= active_->unsynced_since + config_.sync_age);
}

// A block of the largest size must always fit under the raw limit (rule K10).
bool ingest_log::active_full() const {
  return active_ && active_->records > 0 &&
         (active_->file_bytes >= config_.flush_bytes ||
          active_->raw_bytes + block_bytes_max > config_.flush_raw_bytes);
}

std::uint64_t ingest_log::active_room() const {
  const std::uint64_t raw = active_ ? active_->raw_bytes : 0;
  const std::uint64_t room = config_.flush_raw_bytes > raw ? config_.flush_raw_bytes - raw : 0;
  return std::min(room, config_.write_bytes_max);
}

std::optional<write_job> ingest_log::begin_write(wall_time now, boot_time boot, bool everything) {
  inbox_.seal_aged(boot);
  if (everything) inbox_.seal();
  if (writing_ || boot < write_not_before_ || active_full()) return std::nullopt;
  inbox_.seal_waiting(boot);

  INVARIANT(std::ranges::all_of(
                again_, [this](const kept_block& b) { return rescued_.contains(b.serial); }),
            "C6: queries can read the blocks that wait to be written again");
  write_job job;
  std::uint64_t room = active_room();
  take_again(job, room);
  take_batches(job, room);
  const bool idle = job.again.empty() && job.batches.empty();
  if (idle && (!active_ || active_->kept.empty())) return std::nullopt;
  job.sync = job.sync || everything || sync_due(boot);
  if (idle && !job.sync) return std::nullopt;

  INVARIANT(job.again.empty() || job.sync, "C5: blocks that are written again are synced at once");
  job.fs = fs_;
  job.counts = {*fs_, *dir_, *log_};
  job.dir = dir_->path();
  job.preallocate_bytes = std::min(config_.flush_bytes, config_.flush_raw_bytes);
  job.indexes = indexes_;
  job.id = active_ ? active_->id : new_id(now);
  if (active_) {
    INVARIANT(active_->writer && !active_->writer->poisoned(),
              "C5: a file is not written after a failed sync");
    job.writer = std::move(active_->writer);
    job.labels_written = std::move(active_->labels_written);
  }
  if (!dir_->labels_in_force()) {
    job.labels_written.reset();
  } else if (!job.labels_written) {
    job.labels_written = std::make_unique<written_labels>();
  }
  writing_ = true;
  return job;
}

// What a poisoned file had unsynced goes first, always with a sync.
void ingest_log::take_again(write_job& job, std::uint64_t& room) {
  std::size_t n = 0;
  for (; n < again_.size(); ++n) {
    const std::uint64_t bytes = again_[n].block.header.raw_bytes;
    if (n > 0 && bytes > room) break;
    room -= std::min(room, bytes);
  }
  if (n == 0) return;
  const auto end = again_.begin() + static_cast<std::ptrdiff_t>(n);
  job.again.assign(std::make_move_iterator(again_.begin()), std::make_move_iterator(end));
  again_.erase(again_.begin(), end);
  again_low_ = job.again.front().serial;
  job.sync = true;
}

// Copies of pointers: the batches stay in the inbox until they are in the file.
void ingest_log::take_batches(write_job& job, std::uint64_t& room) {
  for (const sealed_batch& b : inbox_.sealed()) {
    const bool first = job.again.empty() && job.batches.empty();
    if (!again_.empty() || (!first && b.records->bytes() > room)) break;
    room -= std::min<std::uint64_t>(room, b.records->bytes());
    job.sync = job.sync || b.durable;
    job.batches.push_back(b);
  }
}

result<> ingest_log::end_write(write_job job, boot_time boot) {
  ASSERT(writing_, "end_write without begin_write");
  writing_ = false;
  again_low_ = 0;
  if (job.writer) {
    if (!active_) active_ = std::make_unique<active_segment>();
    active_->id = job.id;
    active_->writer = std::move(job.writer);
    active_->mirror();
    if (job.appended)
      // otherwise no labels reached the file
      active_->labels_written = std::move(job.labels_written);
  }
  if (job.appended) {
    note_appended(job, boot);
  } else {
    job.blocks.resize(job.again_count);  // the batches are still in the inbox
    keep_again(std::move(job.blocks));
  }
  if (job.synced) note_synced();
  INVARIANT(!active_ || active_->refs.empty() || !active_->kept.empty() ||
                active_->synced_bytes == active_->file_bytes,
            "C6: blocks stay in memory until they are synced");
  metrics_->unwritten_bytes.set(static_cast<double>(inbox_.unwritten_bytes()));
  if (job.outcome) {
    backoff_.reset();
    return {};
  }
  const error why = job.outcome.error();
  // An append that found no room was taken back; any other failure leaves the file in doubt.
  const bool in_doubt = why.code != errc::no_space || job.appended;
  if (active_ && active_->writer && (in_doubt || active_->writer->poisoned())) {
    poison(std::move(active_), why);
  }
  back_off(boot, write_not_before_, why);
  return why;
}

void ingest_log::note_appended(write_job& job, boot_time boot) {
  active_segment& a = *active_;
  if (a.refs.empty()) a.first_record = boot;
  if (a.last_serial == 0 && !job.blocks.empty()) a.first_serial = job.blocks.front().serial;
  if (a.kept.empty()) a.unsynced_since = boot;
  a.refs.insert(a.refs.end(), std::make_move_iterator(job.refs.begin()),
                std::make_move_iterator(job.refs.end()));
  for (std::size_t i = 0; i < job.blocks.size(); ++i) {
    kept_block& b = job.blocks[i];
    if (i >= job.again_count) {
      metrics_->bytes_written.add(b.block.header.raw_bytes);
      metrics_->records_written.add(b.block.header.records);
    }
    a.kept_bytes += b.block.bytes.size();
    a.last_serial = std::max(a.last_serial, b.serial);
    if (a.lowest_serial == 0 || b.serial < a.lowest_serial) a.lowest_serial = b.serial;
    a.kept.push_back(std::move(b));
  }
  if (!job.batches.empty()) {
    INVARIANT(job.batches.front().serial > written_, "R1: batches are written in order");
    written_ = job.batches.back().serial;
    inbox_.drop_written(written_);
  }
}

void ingest_log::note_synced() {
  active_->kept.clear();
  active_->kept_bytes = 0;
  metrics_->syncs.add();
  rescued_.erase(rescued_.begin(), rescued_.upper_bound(synced_through()));
}

void ingest_log::poison(std::unique_ptr<active_segment> bad, const error& why) {
  log_->error(
      "a disk error occurred while writing a segment; writing the unsynced lines to a new file",
      {{"segment", bad->id}, {"synced_bytes", bad->synced_bytes}, {"err", why.what}});
  metrics_->poisoned_files.add();
  REACHED_IF(!bad->kept.empty(), "C6: unsynced lines were rescued from a failed queue file");
  rescue(*bad);
  keep_again(std::move(bad->kept));
  bad->kept.clear();
  bad->writer.reset();  // refs keep the file open for readers
  poisoned_.push_back(std::move(bad));
}

// Rule C6: behind what was synced the file may read as anything from now on, so queries get what
// was kept. Decoded here, at most 16 MiB of file, and only when a disk has failed.
void ingest_log::rescue(active_segment& bad) {
  std::erase_if(bad.refs, [&](const block_ref& ref) {
    return ref.offset + ref.header_frame_bytes + ref.text_frame_bytes > bad.synced_bytes;
  });
  for (const kept_block& b : bad.kept) {
    auto records = decode_block(b.block.bytes);
    ASSERT(records.has_value(), "a block of our own cannot be decoded");
    rescued_[b.serial] = std::make_shared<const batch>(std::move(*records));
  }
}

void ingest_log::keep_again(std::vector<kept_block> blocks) {
  again_.insert(again_.end(), std::make_move_iterator(blocks.begin()),
                std::make_move_iterator(blocks.end()));
  std::stable_sort(again_.begin(), again_.end(),
                   [](const kept_block& a, const kept_block& b) { return a.serial < b.serial; });
}

// The jobs (jobs.h): what runs on the pool.

namespace {

constexpr std::size_t hash_step_bytes = 1024 * 1024;

}  // namespace

write_job::write_job() = default;
write_job::write_job(write_job&&) noexcept = default;
write_job::~write_job() = default;

// A block from a poisoned file may rely on labels that the new file does not have yet.
void write_job::relabel(kept_block& b) {
  if (!labels_written || b.labels.empty()) return;
  const std::string bytes = std::move(b.block.bytes);
  const auto records = decode_block(bytes);
  ASSERT(records.has_value(), "a block of our own cannot be decoded");
  const std::string_view text_frame =
      std::string_view(bytes).substr(b.block.header.header_frame_bytes);
  b.block = encode_block_around(text_frame, *records, labels_written->next(b.labels));
}

void write_job::encode() {
  for (kept_block& b : blocks) relabel(b);
  for (const sealed_batch& b : batches) {
    kept_block& k = blocks.emplace_back();
    k.serial = b.serial;
    k.durable = b.durable;
    if (labels_written) k.labels = b.records->labels();
    const stream_labels labels = labels_written ? labels_written->next(k.labels) : stream_labels();
    k.block = b.text_frame ? encode_block_around(*b.text_frame, *b.records, labels)
                           : encode_block(*b.records, block_compression_level, labels);
  }
}

void write_job::run() {
  again_count = again.size();
  blocks = std::move(again);
  again.clear();
  encode();
  if (!writer) {
    auto made = ingest_segment_writer::create(*fs, dir, active_name(id), preallocate_bytes);
    if (!made) {
      outcome = std::move(made).error();
      return;
    }
    writer = std::move(*made);
    writer->file()->indexes = indexes;
  }
  if (!blocks.empty()) {
    std::vector<encoded_block*> all;  // they stay with us until a sync (rule C6)
    all.reserve(blocks.size());
    for (kept_block& b : blocks) all.push_back(&b.block);
    auto placed = writer->append(all);
    if (!placed) {
      outcome = std::move(placed).error();
      return;
    }
    refs = std::move(*placed);
    appended = true;
  }
  if (!sync) return;
  outcome = writer->sync();
  synced = outcome.has_value();
  if (synced) counts.record(id, writer->records());
}

void flush_job::run() {
  const std::string from = dir + "/" + active_name(id);
  if (discard) {
    outcome = fs->remove(from);
    return;
  }
  if (writer) {
    outcome = writer->finish(shard);
    if (!outcome) return;
    counts.record(id, writer->records());
  }
  finished = true;
  outcome = fs->rename(from, dir + "/" + flushed_name(id));
  if (!outcome) return;
  renamed = true;
  outcome = fs->sync_dir(dir);
}

void move_job::run() {
  for (step& s : steps) {
    if (s.what != action::rename) s.outcome = counts.release(s.id);
    if (!s.outcome) continue;
    switch (s.what) {
      case action::rename:
        if (s.from != s.to) s.outcome = fs->rename(dir->file(s.from), dir->file(s.to));
        break;
      case action::remove:
        s.outcome = fs->remove(dir->file(s.from));
        break;
      case action::quarantine:
        s.outcome = dir->quarantine(s.from);
        break;
    }
  }
}

result<> read_content(const segment_content& content, std::uint64_t offset, std::size_t size,
                      std::string& out) {
  out.clear();
  if (offset >= content.bytes) return {};
  const std::uint64_t left = content.bytes - offset;
  out.resize(static_cast<std::size_t>(std::min<std::uint64_t>(size, left)));
  TRY_LET(const std::size_t got, content.file->file->read_at(offset, out.data(), out.size()));
  if (got == out.size()) return {};
  return fail(errc::corruption, "segment " + content.id + " has been truncated");
}

void read_job::run() {
  if (content.hash) return;
  hash128_stream hash;
  std::string piece;
  for (std::uint64_t at = 0; at < content.bytes; at += piece.size()) {
    outcome = read_content(content, at, hash_step_bytes, piece);
    if (!outcome) return;
    hash.update(piece);
  }
  content.hash = hash.digest();
}

namespace {

// Late segments are rare and a window may start again at 0 without harm.
constexpr std::size_t windows_max = 64;

}  // namespace

std::uint32_t shard_counter::take(std::uint64_t window, std::uint64_t bytes) {
  state& s = windows_[window];
  if (s.bytes >= shard_bytes) {
    ++s.shard;
    s.bytes = 0;
  }
  s.bytes += bytes;
  const std::uint32_t shard = s.shard;
  forget_old();
  return shard;
}

void shard_counter::note(std::uint64_t window, std::uint32_t shard, std::uint64_t bytes) {
  state& s = windows_[window];
  if (shard > s.shard) s = {shard, 0};
  if (shard == s.shard) s.bytes += bytes;
  forget_old();
}

void shard_counter::forget_old() {
  while (windows_.size() > windows_max) windows_.erase(windows_.begin());
}

}  // namespace oklog::ingest
