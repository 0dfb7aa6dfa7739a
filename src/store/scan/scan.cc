#include "oklog/store/scan.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "oklog/base/assert.h"
#include "oklog/query/record_packer.h"
#include "oklog/segment/erased_blocks.h"
#include "store/scan/executor_pool.h"
#include "store/scan/overlaps/overlap_check.h"
#include "store/scan/pass_spans.h"
#include "store/scan/scan_pending.h"
#include "store/scan/scan_sinks.h"
#include "store/scan/series/series_counter.h"
#include "store/summary/summary_counts.h"

namespace oklog {

struct scan_work::state {
  struct outcome {
    std::size_t number;
    result<scan_found> found;
    bool skipped = false;  // See scan_work::blocks().
  };
  std::shared_ptr<const scan_task> task;
  key_range wanted;
  erased_ptr erased;
  std::vector<scan_block> blocks;
  std::vector<outcome> outcomes;
  executor_pool::lease lease;
  std::unique_ptr<overlap_check> check;  // If set, the task is one step of this check.
  std::vector<scan_block> summarized;    // If not empty, the task counts these by summaries.
  std::vector<std::size_t> counted;      // The blocks whose summaries were sufficient.
  query_stats stats;
};

struct scan::state {
  std::shared_ptr<scan_task> task;
  const scan_plan& plan;
  const query& q;
  erased_ptr erased;  // This is q.erased, or a newer list from hide().
  scan_options options;
  std::vector<scan_block> blocks;  // These are sorted by their lowest key.
  std::vector<bool> finished;      // The block is counted or unreadable, so later passes skip it.
  // A count reads no blocks until this check is done. It is also null while a task holds it.
  std::unique_ptr<overlap_check> check;
  std::vector<scan_block> summarized;  // After the check, one task tries their summaries.
  bool checking = false;               // A task holds `check` or `summarized`.

  // The current pass starts at wanted.first, and ends before `cut` if memory or the limit sets one.
  key_range wanted;
  std::optional<ulid> cut;
  pass_spans spans{options.pending_bytes_max};
  std::uint64_t fresh_matches = 0;  // Matches found since the last cut_at_limit().
  std::size_t next = 0;
  std::multiset<ulid> under_way;  // The lowest key of each task that is not absorbed yet.
  std::size_t work_blocks = 1;    // The size of the next task if the query has a limit.
  std::size_t table_blocks = 1;   // The same, if table memory is charged between tasks.

  scan_pending pending;
  std::unique_ptr<record_packer> packer;
  time_histogram counts;
  executor_pool executors{task->plan, counts};
  query_stats stats;
  coverage covered;
  std::vector<unread_block> unread;
  bool stopped = false;  // The limit was reached, or stop() was called.
  bool count_given = false;

  state(std::shared_ptr<scan_task> t, std::vector<block_ref> refs, const scan_options& o);
  bool count_unread(const scan_block& block);
  void take_check(std::unique_ptr<overlap_check> taken);
  void list_summarized();
  void cut_at_limit();
  void cut_at_memory();
  bool has_blocks() const;
  void skip_blocks();
  std::optional<ulid> frontier() const;
  bool ready() const;
  void settle();
  bool complete() const;
  void end();
  std::unique_ptr<scan_work::state> make_work();
  void absorb(scan_work::state::outcome outcome, const key_range& searched);
  void absorb_unread(std::size_t number, const error& failure);
  void count_ready();
  void pace_tables(const scan_work::state& work);
  std::uint64_t left() const { return q.limit - stats.records_matched; }
};

namespace {

std::shared_ptr<scan_task> make_task(query q, const time_histogram* counts,
                                     const scan_options& options) {
  ASSERT(q.match != nullptr, "a scan needs a matcher");
  if (counts != nullptr) q.order = output_order::ascending;
  auto task = std::make_shared<scan_task>();
  task->plan = options.plan ? options.plan : make_scan_plan(q, counts, options);
  ASSERT(task->plan->counting == (counts != nullptr), "the plan must be for this kind of scan");
  task->order = scan_order(q.order);
  task->as_records = options.as_records;
  task->packer = options.packer;
  task->q = std::move(q);
  return task;
}

// Estimates the work for a block, as the size of the text that can be searched in the same time.
std::size_t work_bytes(const scan_plan& plan, const scan_block& block) {
  constexpr std::size_t columns_faster_by = 16;
  constexpr std::size_t words_faster_by = 4;
  constexpr std::size_t samples_faster_by = 4;
  const query& q = plan.q;
  const std::size_t bytes = block.ref.raw_bytes;
  if (!plan.counting || !block.alone_in_topic) return bytes;
  if (plan.accepts(batch_kind::samples))
    return may_sample_without_text(plan, block.ref) ? bytes / samples_faster_by : bytes;
  const grouping* const by = plan.empty.fields().get();
  const bool patterns = q.where.asks_patterns() || (by != nullptr && by->asks_patterns());
  if (!block.ref.columnar || patterns || !q.extracted.patterns().empty()) return bytes;
  if (q.match->everything()) return bytes / columns_faster_by;
  return q.regex || q.list ? bytes : bytes / words_faster_by;
}

}  // namespace

scan_work::scan_work(std::unique_ptr<state> s) : state_(std::move(s)) {}
scan_work::~scan_work() = default;
scan_work::scan_work(scan_work&&) noexcept = default;
scan_work& scan_work::operator=(scan_work&&) noexcept = default;

void scan_work::run() {
  state& s = *state_;
  const env::clock* const clock = s.task->plan->clock;
  if (s.check) {
    scan_timer timer(clock, s.stats.plan_time);
    if (!s.task->stop) s.check->step(s.stats);
    s.stats.profile.note(shortcut::overlap_check, 0, timer.lap());
    return;
  }
  block_executor& executor = *s.lease.executor;
  if (!s.summarized.empty()) {
    scan_timer timer(clock, s.stats.merge_time);
    s.counted = count_by_summaries(*s.task, s.summarized, executor.counts(), s.stats);
    s.stats.profile.note(shortcut::count_statistics, 0, timer.lap());
    return;
  }
  block_view view(*s.task, s.wanted, executor.chooser(), s.stats);
  for (const scan_block& block : s.blocks) {
    if (block.ref.records == 0) {
      s.outcomes.push_back({block.number, scan_found{{}, true}, true});
    } else {
      s.outcomes.push_back({block.number, executor.run(view, block, s.erased)});
    }
  }
}

std::vector<block_ref*> scan_work::blocks() {
  std::vector<block_ref*> refs;
  refs.reserve(state_->blocks.size());
  for (scan_block& block : state_->blocks) refs.push_back(&block.ref);
  return refs;
}

scan::scan(query q, std::vector<block_ref> blocks, scan_options options) {
  const time_histogram plain;
  const time_histogram* const counts = q.count_only ? &plain : nullptr;
  auto task = make_task(std::move(q), counts, options);
  state_ = std::make_unique<state>(std::move(task), std::move(blocks), options);
}
scan::scan(query q, std::vector<block_ref> blocks, const time_histogram& empty,
           scan_options options)
    : state_(std::make_unique<state>(make_task(std::move(q), &empty, options), std::move(blocks),
                                     options)) {}
scan::~scan() = default;
scan::scan(scan&&) noexcept = default;

bool scan::done() const {
  state_->skip_blocks();
  return state_->complete() && (!state_->q.count_only || state_->count_given);
}

std::vector<scan_work> scan::next_work(unsigned pieces) {
  state& s = *state_;
  s.settle();
  std::vector<scan_work> works;
  if ((s.check || !s.summarized.empty()) && pieces > 0) {
    auto work = std::make_unique<scan_work::state>();
    work->task = s.task;
    work->check = std::move(s.check);
    work->summarized.swap(s.summarized);
    if (!work->check) work->lease = s.executors.borrow();
    works.push_back(scan_work(std::move(work)));
    s.checking = true;
  }
  if (s.checking) return works;
  if (s.ready() && s.pending.bytes() > s.options.pending_bytes_max / 2) return works;
  for (unsigned i = 0; i < pieces; ++i) {
    auto work = s.make_work();
    if (work->blocks.empty()) break;
    s.under_way.insert(work->blocks.front().first);
    work->lease = s.executors.borrow();
    works.push_back(scan_work(std::move(work)));
  }
  return works;
}

void scan::absorb(std::vector<scan_work> works) {
  state& s = *state_;
  for (scan_work& w : works) {
    scan_work::state& work = *w.state_;
    s.stats.add(work.stats);
    if (work.check) {
      s.take_check(std::move(work.check));
      continue;
    }
    if (!work.summarized.empty()) {
      for (const std::size_t number : work.counted) s.finished[number] = true;
      s.executors.give_back(std::move(work.lease));
      s.checking = false;
      continue;
    }
    ASSERT(work.outcomes.size() == work.blocks.size(), "absorbed work must have run");
    s.under_way.erase(s.under_way.find(work.blocks.front().first));
    for (auto& outcome : work.outcomes) s.absorb(std::move(outcome), work.wanted);
    s.pace_tables(work);
    s.executors.give_back(std::move(work.lease));
  }
  s.plan.report(s.stats.profile);
  s.skip_blocks();
  if (s.plan.counting) {
    s.count_ready();
  } else if (s.plan.uses(shortcut::cut_at_limit)) {
    s.cut_at_limit();
  }
  s.cut_at_memory();
  s.settle();
  if (!s.has_blocks() && s.under_way.empty()) s.executors.flush();
}

bool scan::has_output() const {
  state_->skip_blocks();
  if (state_->q.count_only) return state_->complete() && !state_->count_given;
  return state_->ready();
}

std::string scan::take_output() {
  state& s = *state_;
  std::string out;
  s.skip_blocks();
  if (s.q.count_only) {
    if (!s.complete() || s.count_given) return out;
    s.count_given = true;
    return std::to_string(std::min(s.counts.total(), s.q.limit)) + "\n";
  }
  if (s.ready()) out.reserve(scan_output_bytes_target + scan_output_bytes_target / 4);
  s.pending.give(s.frontier(), wire_sink{*s.packer, s.stats, s.q.limit, out});
  s.packer->finish(out);
  if (s.left() == 0) s.end();
  s.settle();
  return out;
}

void scan::take_records(const std::function<bool(const record_view&)>& fn) {
  state& s = *state_;
  ASSERT(s.options.as_records, "a scan for records");
  s.skip_blocks();
  s.pending.give(s.frontier(), record_sink{fn, s.stats, s.q.limit});
  if (s.left() == 0) s.end();
  s.settle();
}

std::vector<unread_block> scan::take_unread() {
  ASSERT(state_->options.unread_apart, "a scan that tells unread blocks apart");
  return std::exchange(state_->unread, {});
}

output_order scan::order() const {
  return state_->q.order;
}

std::optional<ulid> scan::reached() const {
  const state& s = *state_;
  std::optional<ulid> lowest = s.frontier();
  if (s.cut && (!lowest || *s.cut < *lowest)) lowest = s.cut;
  if (!s.pending.empty() && (!lowest || s.pending.lowest() < *lowest)) lowest = s.pending.lowest();
  return lowest ? std::optional(s.task->order.id(*lowest)) : std::nullopt;
}

std::size_t scan::waiting_bytes() const {
  return state_->pending.bytes();
}

void scan::hide(erased_ptr list) {
  state& s = *state_;
  ASSERT(!s.plan.counting, "a scan for records");
  s.erased = std::move(list);
  s.skip_blocks();
  const std::optional<ulid> from = reached();
  if (!from) return;
  s.cut = std::max(s.task->order.key(*from), s.wanted.first);
  s.pending.drop_from(*s.cut);
  s.settle();
}

void scan::stop() {
  state_->end();
}

bool scan::stopped() const {
  return state_->stopped;
}

const query_stats& scan::stats() const {
  return state_->stats;
}
const coverage& scan::covered() const {
  return state_->covered;
}
const time_histogram& scan::counts() const {
  return state_->counts;
}
time_histogram scan::take_counts() {
  return std::exchange(state_->counts, state_->counts.fresh());
}

void scan::add_counts(time_histogram counted) {
  state_->counts.add(std::move(counted));
}

namespace {

constexpr std::size_t work_blocks_max = 64;

ulid key_before(const ulid& key) {
  return {key.hi - (key.lo == 0 ? 1 : 0), key.lo - 1};
}
ulid key_after(const ulid& key) {
  return {key.hi + (key.lo == ulid_max.lo ? 1 : 0), key.lo + 1};
}

std::string place(const block_ref& ref) {
  if (!ref.file) return "block in memory";
  const std::string& path = ref.file->path;
  return "block at offset " + std::to_string(ref.offset) + " of " +
         path.substr(path.rfind('/') + 1);
}

}  // namespace

scan::state::state(std::shared_ptr<scan_task> t, std::vector<block_ref> refs, const scan_options& o)
    : task(std::move(t)),
      plan(*task->plan),
      q(task->q),
      erased(q.erased),
      options(o),
      packer(make_packer(o.packer, q)),
      counts(plan.empty.fresh()) {
  plan.report(stats.profile);
  const scan_timer timed(options.clock, stats.plan_time);
  const ulid from = task->order.key(q.from);
  const ulid to = task->order.key(q.to);
  wanted = {std::min(from, to), std::max(from, to)};
  std::set<const data_file*> files;
  std::vector<block_ref> met;
  stats.blocks = refs.size();
  for (block_ref& ref : refs) {
    if (ref.records == 0 || ref.max < q.from || q.to < ref.min) {
      ++stats.blocks_skipped_time;
    } else if ((!ref.topic.empty() && !q.wants_topic(ref.topic)) || is_closed_block(ref, erased)) {
      ++stats.blocks_skipped_topic;
    } else {
      if (ref.file) files.insert(ref.file.get());
      stats.max_data_set_bytes += ref.raw_bytes;
      met.push_back(std::move(ref));
    }
  }
  stats.segments_queried = files.size();
  blocks = order_blocks(std::move(met), task->order);
  finished.resize(blocks.size(), false);
  for (const scan_block& block : blocks) finished[block.number] = count_unread(block);
  if (plan.uses(shortcut::overlap_check)) {
    take_check(std::make_unique<overlap_check>(blocks, o.pending_bytes_max));
  } else {
    list_summarized();
  }
}

void scan::state::take_check(std::unique_ptr<overlap_check> taken) {
  checking = false;
  if (stopped) return;
  if (!taken->done()) {
    check = std::move(taken);
    return;
  }
  for (const std::size_t number : taken->cleared()) {
    stats.profile.note(shortcut::overlap_check, 1);
    blocks[number].alone_in_topic = true;
    finished[number] = finished[number] || count_unread(blocks[number]);
  }
  list_summarized();
}

void scan::state::list_summarized() {
  for (const scan_block& block : blocks) {
    if (!finished[block.number] && may_count_by_summary(*task, block)) summarized.push_back(block);
  }
}

// Once enough matches are pending, searches later blocks only up to the last match (rule L6).
void scan::state::cut_at_limit() {
  if (fresh_matches <= left() / 8) return;  // The cut would barely move.
  fresh_matches = 0;
  const std::optional<ulid> last = pending.nth_key(left());
  if (!last || *last == wanted.last) return;
  stats.profile.note(shortcut::cut_at_limit, 1);
  cut = key_after(*last);
  pending.drop_from(*cut);
}

void scan::state::cut_at_memory() {
  if (pending.bytes() > options.pending_bytes_max) {
    if (const auto dropped = pending.drop_highest(options.pending_bytes_max / 2)) {
      cut = dropped;
      spans.note_dropped(pending.lowest(), *cut);
    }
  }
  spans.note_waiting(pending.bytes());
}

// Counts a block from the index alone. Returns false if the block must be read.
bool scan::state::count_unread(const scan_block& block) {
  if (!plan.uses(shortcut::count_index) || !lies_in_one_bucket(block, wanted, counts.axis()))
    return false;
  const std::optional<erased_lines> hidden = known_erased_lines(block.ref, erased);
  if (!hidden) return false;
  ++stats.blocks_counted;
  stats.profile.note(shortcut::count_index, 1);
  const std::uint64_t lines = block.ref.records - hidden->size();
  stats.records_matched += lines;
  if (lines > 0) counts.add(block.ref.topic, counts.axis().bucket_of(block.ref.min.ms()), lines);
  return true;
}

void scan::state::skip_blocks() {
  while (next < blocks.size() && (finished[next] || blocks[next].last < wanted.first)) ++next;
}

bool scan::state::has_blocks() const {
  return !stopped && next < blocks.size() &&
         (!cut || std::max(blocks[next].first, wanted.first) < *cut);
}

// Returns the lowest key that can still be found, or nullopt if this pass has no work left.
std::optional<ulid> scan::state::frontier() const {
  std::optional<ulid> lowest;
  if (has_blocks()) lowest = blocks[next].first;
  if (!under_way.empty())
    lowest = lowest ? std::min(*lowest, *under_way.begin()) : *under_way.begin();
  return lowest;
}

bool scan::state::ready() const {
  if (pending.empty()) return false;
  const auto bound = frontier();
  return !bound || pending.lowest() < *bound;
}

// Starts the next pass if the current one has finished and was cut short.
void scan::state::settle() {
  skip_blocks();
  if (!cut || has_blocks() || !under_way.empty() || !pending.empty()) return;
  wanted.first = *cut;
  cut = plan.counting ? std::nullopt : spans.next_cut(wanted);
  next = 0;
  skip_blocks();
  if (!has_blocks()) cut.reset();  // The time range contains no blocks.
}

bool scan::state::complete() const {
  return !has_blocks() && under_way.empty() && pending.empty() && !cut && !checking;
}

void scan::state::end() {
  stopped = true;
  task->stop = true;
  pending = scan_pending();
  check.reset();
  summarized.clear();
  cut.reset();
}

std::unique_ptr<scan_work::state> scan::state::make_work() {
  auto work = std::make_unique<scan_work::state>();
  work->task = task;
  work->wanted = wanted;
  // A block that is counted without merging is read only once, so it must be read to its end.
  if (cut && !plan.counting) work->wanted.last = std::min(wanted.last, key_before(*cut));
  work->erased = erased;
  std::size_t bytes = 0;
  std::size_t blocks_max = q.limit == no_limit ? work_blocks_max : work_blocks;
  if (counts.reads_lines() && !counts.charges_itself() && counts.question().memory)
    blocks_max = std::min(blocks_max, table_blocks);
  for (skip_blocks(); has_blocks(); skip_blocks()) {
    const std::size_t more = work_bytes(plan, blocks[next]);
    const bool full = bytes + more > scan_work_bytes_target || work->blocks.size() >= blocks_max;
    if (full && !work->blocks.empty()) break;
    bytes += more;
    work->blocks.push_back(blocks[next++]);
  }
  work_blocks = std::min(work_blocks * 2, work_blocks_max);
  return work;
}

// The columns of 64 blocks can fill a table before the scan has a chance to stop, so tasks are kept
// small while their table grows quickly.
void scan::state::pace_tables(const scan_work::state& work) {
  constexpr std::size_t growth_bytes_target = std::size_t{1024} * 1024;
  const std::size_t bytes = work.lease.executor->bytes();
  // A table that shrank has dropped values to make room for new ones.
  const std::size_t growth = bytes < work.lease.bytes ? bytes : bytes - work.lease.bytes;
  const std::size_t fitting = work.blocks.size() * growth_bytes_target / (growth + 1);
  table_blocks = std::clamp<std::size_t>(fitting, 1, std::min(table_blocks * 2, work_blocks_max));
}

void scan::state::absorb_unread(std::size_t number, const error& failure) {
  if (stopped && failure.code == errc::cancelled) return;
  const scan_block& block = blocks[number];
  std::string why = with_context(place(block.ref), failure).what;
  note_unreadable(block.ref, failure);
  // Report the error even if the scan has stopped, because the damage might otherwise go unnoticed.
  if (options.on_unread) options.on_unread(why);
  if (stopped) return;
  finished[number] = true;
  ++stats.error_count;
  if (options.unread_apart) {
    unread.push_back({block.ref.file, block.ref.min, block.ref.max, std::move(why)});
  } else {
    covered.add_missing(
        {gap_kind::unreadable, std::move(why), block.ref.min.ms(), block.ref.max.ms()});
  }
}

void scan::state::absorb(scan_work::state::outcome outcome, const key_range& searched) {
  if (!outcome.found) {
    absorb_unread(outcome.number, outcome.found.error());
    return;
  }
  if (stopped) return;
  scan_found& found = *outcome.found;
  stats.unlabelled = stats.unlabelled || found.unlabelled;
  if (found.counted) {
    const ulid end = std::min(blocks[outcome.number].last, wanted.last);
    finished[outcome.number] = outcome.skipped || end <= searched.last;
    return;
  }
  if (cut) found.run.drop_from(*cut);
  fresh_matches += found.run.size();
  pending.add(std::move(found.run));
}

void scan::state::count_ready() {
  pending.give(frontier(), count_sink{counts, stats});
}

}  // namespace oklog
