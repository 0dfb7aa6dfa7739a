#include "oklog/store/store_log.h"

#include <algorithm>

#include "oklog/base/assert.h"
#include "oklog/base/bytes.h"
#include "oklog/base/json.h"
#include "oklog/segment/directory.h"
#include "oklog/segment/names.h"
#include "oklog/store/catalogue.h"
#include "oklog/store/catalogue_days.h"
#include "oklog/store/damage.h"
#include "oklog/store/erasure_checks.h"
#include "oklog/store/quarantine.h"
#include "oklog/store/release.h"
#include "oklog/store/slices.h"
#include "store/summary/summarize.h"
#include "store/write/column_maker.h"
#include "store/write/unconverted_files.h"

namespace oklog {

namespace {

// File ids: the moment, a number for this run of the process, a counter of jobs.
constexpr std::uint64_t ids_a_job = 1 << 16;

std::uint64_t run_number(const std::string& store_id, wall_time wall, boot_time boot) {
  std::string bytes = store_id;
  put_int(bytes, static_cast<std::uint64_t>(wall.time_since_epoch().count()));
  put_int(bytes, static_cast<std::uint64_t>(boot.time_since_epoch().count()));
  return xxh3_64(bytes) & ulid::stream_max;
}

}  // namespace

store_log::store_log(env::filesystem& fs, const env::clock& clock, store_config config,
                     store_metrics& metrics, logger& log)
    : fs_(&fs), clock_(&clock), config_(std::move(config)), metrics_(&metrics), log_(&log) {
  rules_ = keep_rules({config_.retention.retain, {}}, {});
  erasures_ = std::make_shared<erasure_checks>(fs, config_.path, std::move(config_.erasures));
  // A query whose indexes do not all fit has to load them again on every run, so a store that may
  // cache more lines also keeps more indexes. There is a cap because this cache never shrinks.
  indexes_ = std::make_shared<index_cache>(
      std::clamp(config_.cache_bytes, index_cache_bytes, 4 * index_cache_bytes));
  if (config_.cache_bytes > 0) {
    cache_ = std::make_shared<text_cache>(config_.cache_bytes, metrics.cache);
  }
}

store_snapshot store_log::snapshot(const ulid& min, const ulid& max) const {
  store_snapshot s;
  s.quarantined = quarantined();
  for (const auto& [name, segment] : live_) {
    if (segment->footer.max < min || max < segment->footer.min) continue;
    s.segments.push_back(segment);
  }
  return s;
}

std::vector<block_ref> store_snapshot::blocks(const ulid& min, const ulid& max) const {
  std::vector<block_ref> all;
  for (const segment_ptr& segment : segments) {
    std::vector<block_ref> some = segment->blocks(min, max);
    all.insert(all.end(), std::make_move_iterator(some.begin()),
               std::make_move_iterator(some.end()));
  }
  return all;
}

store_snapshot store_snapshot::only(const std::vector<partition>& which) const {
  store_snapshot some;
  some.quarantined = quarantined;
  for (const segment_ptr& segment : segments) {
    const partition& where = segment->footer.partition;
    if (std::binary_search(which.begin(), which.end(), where)) some.segments.push_back(segment);
  }
  return some;
}

std::vector<segment_ptr> store_log::live() const {
  std::vector<segment_ptr> all;
  all.reserve(live_.size());
  for (const auto& [name, segment] : live_) all.push_back(segment);
  return all;
}

std::uint64_t store_log::trash_bytes() const {
  std::uint64_t all = 0;
  for (const auto& [name, bytes] : trash_) all += bytes;
  return all;
}

store_totals store_log::totals() const {
  store_totals t;
  t.partitions = partitions_.size();
  for (const auto& [name, segment] : live_) t.records += segment->footer.digest.count;
  t.trash_bytes = trash_bytes();
  if (partitions_.empty()) return t;
  t.oldest_window = partitions_.begin()->first.window;
  t.newest_window = partitions_.rbegin()->first.window;
  return t;
}

ulid store_log::unique() {
  if (run_ == 0) run_ = run_number(store_id(), clock_->now(), clock_->boot());
  const std::int64_t ms = std::max<std::int64_t>(unix_ms(clock_->now()), 0);
  return ulid::make(static_cast<std::uint64_t>(ms) & ulid::ms_max, run_,
                    (++counter_ * ids_a_job) & ulid::seq_max);
}

// By its footer: names carry no truth (C8).
void store_log::insert(segment_ptr segment) {
  ++change_;
  segment->file->doubts = doubts_;
  segment->file->indexes = indexes_;
  if (cache_) segment->file->texts = std::make_unique<file_texts>(cache_);
  if (segment->footer.shapes.rules != 0) keep_shapes();  // so that it outlasts a restart
  if (segment->footer.by_service && starts() > 1 && !std::exchange(said_by_service_, true)) {
    log_->info(
        "this store contains segments sorted by service, so older versions of oklog cannot open "
        "its data");
  }
  partition_state& state = partitions_[segment->footer.partition];
  days_.erase(segment->footer.partition.window / windows_per_day);
  state.changed = clock_->boot();
  ++state.revision;
  state.planned = state.settled = false;
  bytes_ += segment->file_bytes;
  const std::string name = segment->name;
  state.members[name] = segment;
  erasures_->add(segment);
  live_[name] = std::move(segment);
}

void store_log::erase(const std::string& name) {
  const auto found = live_.find(name);
  if (found == live_.end()) return;
  ++change_;
  bytes_ -= found->second->file_bytes;
  damaged_.erase(name);
  if (cache_) found->second->file->texts->distrust();
  const partition where = found->second->footer.partition;
  days_.erase(where.window / windows_per_day);
  erasures_->remove(name);
  live_.erase(found);
  const auto home = partitions_.find(where);
  home->second.members.erase(name);
  home->second.merged.erase(name);
  if (home->second.members.empty()) partitions_.erase(home);
}

void store_log::show() {
  metrics_->segments.set(static_cast<double>(live_.size()));
  metrics_->segment_bytes.set(static_cast<double>(bytes_));
  metrics_->trash_segments.set(static_cast<double>(trash_.size()));
  metrics_->trash_bytes.set(static_cast<double>(trash_bytes()));
  metrics_->quarantined_files.set(static_cast<double>(quarantined()));
  metrics_->compared_files.set(static_cast<double>(compared_));
  metrics_->damaged_segments.set(static_cast<double>(damaged_.size()));
  metrics_->missing_segments.set(static_cast<double>(missing_.size()));
  metrics_->foreign_files.set(static_cast<double>(foreign_));
  metrics_->retention_frozen.set(frozen_ ? 1 : 0);
  metrics_->size_limit.set(static_cast<double>(config_.retention.retain_bytes));
}

void store_log::write_columns(bool on) {
  ASSERT(!on || directory_->columns_in_force(), "K30: the directory's format rises first");
  writes_columns_ = on;
}

void store_log::write_templates(bool on) {
  writes_templates_ = on;
  consume_maker_ = compact_maker_ = nullptr;  // They would skip sources that failed before.
}

std::shared_ptr<column_maker> store_log::lend(std::shared_ptr<column_maker>& idle) {
  std::shared_ptr<column_maker> maker = std::move(idle);
  if (!writes_columns_) return nullptr;
  if (!maker) maker = std::make_shared<column_maker>(run_);
  maker->allow_templates(writes_templates_);
  return maker;
}

void store_log::take_back(std::shared_ptr<column_maker> maker,
                          std::shared_ptr<column_maker>& idle) {
  if (!maker) return;
  const column_counts counts = maker->take_counts();
  metrics_->columnar_bytes.add(static_cast<double>(counts.raw_bytes));
  if (counts.mismatches > 0) {
    metrics_->column_mismatches.add(static_cast<double>(counts.mismatches));
    log_->error(
        "a columnar block did not decode to the original text, so its lines were stored as text "
        "instead; no data was lost, but please report this bug",
        {{"blocks", counts.mismatches}});
  }
  idle = std::move(maker);
}

void store_log::release_idle_encoders() {
  if (consume_maker_) consume_maker_->release_unused_encoders(clock_->boot());
  if (compact_maker_) compact_maker_->release_unused_encoders(clock_->boot());
}

consume_job store_log::begin_consume(std::vector<consume_input> inputs) {
  return begin_consume(std::move(inputs), store_placement{{store_id()}, 1});
}

consume_job store_log::begin_consume(std::vector<consume_input> inputs, store_placement placement,
                                     bool in_a_hurry) {
  consume_job job(*fs_, *directory_, unique(), std::move(placement), std::move(inputs));
  if (!in_a_hurry) job.maker_ = lend(consume_maker_);
  if (job.maker_ && writes_by_service_) job.sorting_.emplace(config_.compact);
  if (job.sorting_) {
    job.drafts_below_ = drafts_below();
    std::set<partition> growing;
    for (const auto& [where, state] : partitions_) {
      const bool is_recent = clock_->boot() - state.changed < config_.compact.quiet;
      if (is_recent && has_unripe_files(state.members, *job.sorting_)) growing.insert(where);
    }
    job.maker_->expect_merges(std::move(growing));
  }
  job.writing_ = config_.compact.writing;
  job.rules_ = rules_;
  job.slices_ = slices_;
  job.erasures_ = erasures_->in_force();
  // Without rules for topics, ingesters have already refused what is too old.
  if (!rules_.topics().empty()) job.old_by_ = old_by();
  return job;
}

result<consumed> store_log::end_consume(consume_job job) {
  take_back(std::move(job.maker_), consume_maker_);
  if (!job.done_) {
    metrics_->consume_failures.add();
    log_->error("cannot merge segments from ingesters", {{"err", job.done_.error().what}});
    return job.done_;
  }
  for (const segment_ptr& segment : job.opened_) {
    const auto name = parse_store_name(segment->name);
    if (name && name->state == segment_state::active) {
      staged_[segment->name] = segment;
      erasures_->add(segment, true);
    } else {
      insert(segment);
    }
    erasures_->note_passed(*segment, job.erasures_->listed);
    erasures_->note_asked(*segment, job.erasures_);
  }
  const consumed& done = *job.done_;
  for (const consumed_segment& s : done.segments) {
    metrics_->consumed_segments.add();
    metrics_->consumed_bytes.add(static_cast<double>(s.file_bytes));
    metrics_->consumed_records.add(static_cast<double>(s.records));
    if (s.damaged_blocks == 0) continue;
    metrics_->damaged_blocks.add(static_cast<double>(s.damaged_blocks));
    log_->error("an ingester's segment is damaged; stored its readable blocks and skipped the rest",
                {{"segment", s.what.id},
                 {"ingester", s.what.ingester},
                 {"blocks", s.damaged_blocks},
                 {"records", s.records}});
  }
  note_too_old(done);
  metrics_->erased_records.add(static_cast<double>(done.erased));
  metrics_->equal_records_dropped.add(static_cast<double>(done.dropped));
  metrics_->ulid_conflicts.add(static_cast<double>(done.conflicts));
  metrics_->label_conflicts.add(static_cast<double>(done.label_conflicts));
  metrics_->written_bytes.add(static_cast<double>(done.written_bytes));
  show();
  return job.done_;
}

// Their floors rise: if a topic is later kept for longer, answers must not promise these hours.
void store_log::note_too_old(const consumed& done) {
  if (done.too_old == 0) return;
  for (const auto& [topic, below] : done.too_old_below) remember_removed(below, {{topic}, false});
  metrics_->too_old_records.add(static_cast<double>(done.too_old));
}

segment_ptr store_log::find(const std::string& name) const {
  if (const auto at = live_.find(name); at != live_.end()) return at->second;
  const auto at = staged_.find(name);
  return at == staged_.end() ? nullptr : at->second;
}

discard_job store_log::begin_discard(const std::vector<std::string>& names) {
  discard_job job{fs_, {}, {}};
  for (const std::string& name : names) {
    if (staged_.erase(name) == 0) continue;
    erasures_->remove(name);
    job.paths.push_back(directory_->file(name));
  }
  return job;
}

bool store_log::has_piece(const partition& where, const hash128& hash) const {
  const auto at = partitions_.find(where);
  if (at == partitions_.end()) return false;
  return std::any_of(at->second.members.begin(), at->second.members.end(), [&](const auto& m) {
    return m.second->footer.piece_hash() == hash && damaged_.count(m.first) == 0;
  });
}

receive_job store_log::begin_receive(const partition& where) {
  receive_job job(*fs_, *directory_, where, format(unique()));
  job.listed_ = erasures_->in_force()->listed;
  return job;
}

void store_log::end_receive(receive_job job) {
  ASSERT(job.finished_, "a piece that was received is published");
  metrics_->written_bytes.add(static_cast<double>(job.bytes_));
  metrics_->erased_records.add(static_cast<double>(job.erased_));
  if (!job.done_) return;
  insert(job.done_);
  erasures_->note_passed(*job.done_, job.listed_);
  show();
}

void store_log::set_keep_rules(keep_rules rules) {
  rules_ = std::move(rules);
  rules_given_ = true;
  for (const auto& [topic, time] : rules_.topics()) {
    removed_.off_disk.name(topic);
    removed_.discarded.name(topic);
    floors_first_ = true;
  }
  sizes_.name_like(removed_.off_disk);
}

void store_log::set_bucket(const bucket_copies* copies, duration keep) {
  bucket_ = copies;
  floors_first_ = floors_first_ || copies != nullptr;
  if (!rules_given_) rules_ = keep_rules({config_.retention.retain, keep}, {});
}

bool store_log::awaits_bucket(const catalogue_partition& p) const {
  return bucket_ != nullptr && terms().for_bucket(p.where.window, p.topics) && !bucket_->has(p);
}

bool store_log::safe_in_bucket(const catalogue_partition& p) const {
  return bucket_ != nullptr && bucket_->may_delete(p) && bucket_->day_is_listed(p.where.window);
}

void store_log::restore_floors(removal_floors written) {
  removed_ = std::move(written);
  floors_first_ = true;
}

void store_log::remember_removed(std::uint64_t below, const topic_set& topics) {
  removed_.discard(topics, below);
}

// With rules only what was written down counts: a part of an answer has one `since` for all topics,
// so it cannot say that one of them has just become too old to be repaired.
// After a time was made longer, hours below a floor may come in again, and need their copies too.
topic_floors store_log::floors() const {
  if (!floors_first_) return promised();
  const wall_time by = old_by();
  if (config_.retention.retain_bytes != 0 || by == wall_time{}) return removed_.off_disk;
  topic_floors::by_topic named = removed_.off_disk.named();
  for (auto& [topic, floor] : named) {
    floor = std::min(floor, oldest_window(by, rules_.of(topic).disk));
  }
  const std::uint64_t others = oldest_window(by, rules_.others().disk);
  return topic_floors(std::min(removed_.off_disk.others(), others), std::move(named));
}

topic_floors store_log::promised() const {
  const wall_time by = old_by();
  topic_floors::by_topic named;
  for (const auto& [topic, floor] : removed_.discarded.named()) {
    named[topic] = oldest_window(by, rules_.of(topic).longest());
  }
  topic_floors all(oldest_window(by, rules_.others().longest()), std::move(named));
  all.raise(removed_.discarded);
  return all;
}

void store_log::set_size_limit(std::uint64_t bytes) {
  config_.retention.retain_bytes = bytes;
  show();
}

removal_terms store_log::terms() const {
  return {rules_, bucket_ != nullptr, config_.retention.retain_bytes, old_by(),
          latest(clock_->now(), clock_offset_)};
}

topic_set store_log::topics_of(const partition_state& state) const {
  const topic_floors::by_topic& known = removed_.off_disk.named();
  if (known.empty()) return {};
  std::set<std::string_view> named;
  bool others = false;
  for (const auto& [name, segment] : state.members) {
    // A segment may have thousands of topics, and every query asks.
    const std::vector<std::string>& topics = segment->footer.topics;
    std::size_t found = 0;
    for (const auto& [topic, floor] : known) {
      if (!std::ranges::binary_search(topics, topic)) continue;
      named.insert(topic);
      ++found;
    }
    others = others || found < topics.size();
  }
  return {{named.begin(), named.end()}, others};
}

namespace {

// Its share of the file, by the size of its blocks. These lie in the order of their topics.
std::uint64_t file_bytes_of_topic(const store_segment& segment, const std::string& topic) {
  const store_footer& footer = segment.footer;
  const auto name = std::ranges::lower_bound(footer.topics, topic);
  if (name == footer.topics.end() || *name != topic) return 0;
  const auto index = static_cast<std::uint32_t>(name - footer.topics.begin());
  const auto begin = std::ranges::lower_bound(footer.blocks, index, {}, &store_block::topic);
  const auto end = std::ranges::upper_bound(footer.blocks, index, {}, &store_block::topic);
  if (begin == end) return 0;
  const auto span = [](const store_block& first, const store_block& last) {
    return static_cast<double>(last.offset + last.header.bytes() - first.offset);
  };
  const double share =
      span(*begin, *std::prev(end)) / span(footer.blocks.front(), footer.blocks.back());
  return static_cast<std::uint64_t>(share * static_cast<double>(segment.file_bytes));
}

}  // namespace

std::vector<held_partition> store_log::held_partitions() const {
  std::vector<held_partition> all;
  all.reserve(partitions_.size());
  for (const auto& [where, state] : partitions_) {
    held_partition p{where, 0, topics_of(state)};
    p.named_bytes.resize(p.topics.named.size());
    for (const auto& [name, segment] : state.members) {
      p.bytes += segment->file_bytes;
      for (std::size_t i = 0; i < p.named_bytes.size(); ++i) {
        p.named_bytes[i] += file_bytes_of_topic(*segment, p.topics.named[i]);
      }
    }
    all.push_back(std::move(p));
  }
  return all;
}

bool store_log::has_room_for(const partition& where, const topic_set& topics,
                             std::uint64_t bytes) const {
  const held_partition more{where, bytes, topics};
  std::vector<held_partition> held;
  if (config_.retention.retain_bytes != 0) held = held_partitions();
  held.insert(std::ranges::lower_bound(held, where, {}, &held_partition::where), more);
  return std::ranges::none_of(due_partitions(std::move(held), terms()), [&](const auto& due) {
    return due.where == where && due.topics == topics;
  });
}

namespace {

constexpr duration note_pause = std::chrono::minutes(1);  // after the disk has refused it
constexpr const char* lost_labels =
    "the labels of its lines, unless a replica on another store has them";

}  // namespace

damage_job::damage_job(env::filesystem& fs, std::string dir, kind what, std::string aside)
    : fs_(&fs), dir_(std::move(dir)), what_(what), aside_(std::move(aside)) {}

void damage_job::run() {
  const auto work = [this]() -> result<> {
    if (what_ == kind::compared) return mark_all_compared(*fs_, dir_);
    if (what_ == kind::lost) return mark_rest_lost(*fs_, dir_);
    if (what_ == kind::damaged) return write_damaged(*fs_, dir_, damaged_);
    return set_compared_aside(*fs_, dir_, aside_);
  };
  done_ = work();
  if (done_) count_ = count_quarantined(*fs_, dir_);
}

anew_job::anew_job(env::filesystem& fs, std::string dir, segment_ptr source, rebuild what,
                   std::string unique)
    : fs_(&fs),
      dir_(std::move(dir)),
      source_(std::move(source)),
      what_(what),
      unique_(std::move(unique)) {}

void anew_job::run() {
  const auto work = [this]() -> result<segment_ptr> {
    auto more = std::make_shared<const stream_labels>();
    if (labelled_ && labelled_->streams) {
      TRY_LET(more, labelled_->streams->get());
    }
    TRY_LET(rebuilt_segment rebuilt,
            rebuild_store_segment(*fs_, dir_, source_->name, what_, source_->footer.write_set,
                                  unique_, *listed_, *more, summarize_each_line));
    missing_ = std::move(rebuilt.missing);
    if (rebuilt.labels_lost)
      missing_ += missing_.empty() ? lost_labels : std::string("; ") + lost_labels;
    if (!rebuilt.made.file) return segment_ptr();
    return std::make_shared<const store_segment>(std::move(rebuilt.made));
  };
  done_ = work();
}

bool store_log::note_damage(const std::string& name, const std::string& why) {
  const auto at = live_.find(name);
  if (at == live_.end() || !damaged_.emplace(name, why).second) return false;
  if (cache_) at->second->file->texts->distrust();
  log_->error("a segment is damaged and cannot be read completely", {{"file", name}, {"err", why}});
  show();
  return true;
}

void store_log::look_at_doubts() {
  if (!doubts_->exchange(false)) return;
  for (const auto& [name, segment] : live_) {
    if (const auto why = segment->file->take_doubt()) note_damage(name, *why);
  }
}

std::optional<damage_job> store_log::begin_note_damaged() {
  std::set<std::string> names;
  for (const auto& [name, why] : damaged_) names.insert(name);
  if (mending_ || names == noted_damaged_ || clock_->boot() < note_again_) return std::nullopt;
  mending_ = true;
  damage_job job(*fs_, config_.path, damage_job::kind::damaged);
  job.damaged_ = std::move(names);
  return job;
}

void store_log::note_sound(const std::string& name) {
  if (damaged_.erase(name) == 0) return;
  const auto at = live_.find(name);
  if (at != live_.end()) {
    // It was left out of what was planned for its partition.
    partition_state& state = partitions_[at->second->footer.partition];
    state.planned = state.settled = false;
    if (cache_) at->second->file->texts->trust();
  }
  log_->info("a segment that was marked as damaged is fully readable again", {{"file", name}});
  show();
}

std::vector<segment_ptr> store_log::damaged() const {
  std::vector<segment_ptr> all;
  for (const auto& [name, why] : damaged_) all.push_back(live_.at(name));
  return all;
}

std::vector<segment_ptr> store_log::members(const partition& where) const {
  std::vector<segment_ptr> all;
  const auto at = partitions_.find(where);
  if (at == partitions_.end()) return all;
  for (const auto& [name, segment] : at->second.members) all.push_back(segment);
  return all;
}

std::vector<segment_ptr> store_log::sound_members(const partition& where) const {
  std::vector<segment_ptr> all = members(where);
  std::erase_if(all, [this](const segment_ptr& s) { return damaged_.contains(s->name); });
  return all;
}

std::optional<anew_job> store_log::begin_anew(const std::string& name, rebuild what) {
  return damaged_.contains(name) ? begin_copy(name, what) : std::nullopt;
}

std::optional<anew_job> store_log::begin_relabel(const std::string& name, segment_ptr damaged) {
  std::optional<anew_job> job = begin_copy(name, rebuild::whole_or_nothing);
  if (job) job->labelled_ = std::move(damaged);
  return job;
}

std::optional<anew_job> store_log::begin_copy(const std::string& name, rebuild what) {
  const auto at = live_.find(name);
  if (writing_anew_ || at == live_.end()) return std::nullopt;
  const partition where = at->second->footer.partition;
  if (retiring_.contains(where)) return std::nullopt;
  writing_anew_ = where;
  anew_job job(*fs_, config_.path, at->second, what, format(unique()));
  job.listed_ = erasures_->in_force()->listed;
  return job;
}

result<> store_log::end_anew(anew_job job) {
  writing_anew_.reset();
  if (!job.done_) return job.done_.error();
  const segment_ptr made = *job.done_;
  if (!made) return {};
  insert(made);
  erasures_->note_passed(*made, job.listed_);
  metrics_->written_bytes.add(static_cast<double>(made->file_bytes));
  log_->info(
      job.labelled_ ? "rewrote a segment with the labels from a damaged segment"
                    : "the readable part of a damaged segment was written to a new file",
      {{"file", job.source_->name}, {"written", made->file_bytes}, {"missing", job.missing_}});
  show();
  return {};
}

std::optional<damage_job> store_log::begin_set_aside(const std::string& name) {
  const bool retiring =
      live_.contains(name) && retiring_.contains(live_.at(name)->footer.partition);
  if (mending_ || damaged_.count(name) == 0 || retiring) return std::nullopt;
  mending_ = true;
  return damage_job(*fs_, config_.path, damage_job::kind::set_aside, name);
}

std::optional<damage_job> store_log::begin_quarantine_compared() {
  if (mending_ || !lacks_something()) return std::nullopt;
  mending_ = true;
  return damage_job(*fs_, config_.path, damage_job::kind::compared);
}

std::optional<damage_job> store_log::begin_quarantine_lost() {
  if (mending_) return std::nullopt;
  mending_ = true;
  return damage_job(*fs_, config_.path, damage_job::kind::lost);
}

result<> store_log::end_damage(damage_job job) {
  mending_ = false;
  const bool noting = job.what_ == damage_job::kind::damaged;
  if (!job.done_) {
    // A disk that takes nothing for hours is spoken of once.
    const bool said = noting && note_again_ != boot_time{};
    if (!said)
      log_->error("cannot update the quarantine directory", {{"err", job.done_.error().what}});
    if (noting) note_again_ = clock_->boot() + note_pause;
    return job.done_;
  }
  if (noting) {
    noted_damaged_ = std::move(job.damaged_);
    note_again_ = {};
  }
  if (job.what_ == damage_job::kind::set_aside) {
    erase(job.aside_);
    ++put_away_;
  }
  if (job.what_ == damage_job::kind::compared) unreadable_ = 0;
  take_count(job.count_);
  show();
  return job.done_;
}

// Where it could not be counted, what was counted before stands.
void store_log::take_count(const result<quarantine_count>& counted) {
  if (!counted) {
    log_->error("cannot list the quarantine directory", {{"err", counted.error().what}});
    return;
  }
  if (!counted->unread.empty()) {
    log_->error(
        "cannot read compared.json, so the lines in all quarantined files are treated as missing",
        {{"err", counted->unread}});
  }
  quarantined_ = counted->uncompared;
  compared_ = counted->compared;
  missing_ = counted->missing;
  missing_.insert(missing_.end(), unnoted_.begin(), unnoted_.end());
}

namespace {

constexpr std::uint64_t releasing_bytes_max = 64 * 1024 * 1024;

}  // namespace

mark_job::mark_job(env::filesystem& fs, std::string dir, std::set<partition> marked)
    : fs_(&fs), dir_(std::move(dir)), marked_(std::move(marked)) {}

void mark_job::run() {
  ordered_json all = ordered_json::array();
  for (const partition& p : marked_) all.push_back({{"window", p.window}, {"shard", p.shard}});
  done_ = env::write_file(*fs_, dir_, releasing_name, json_text(all) + "\n");
}

result<std::set<partition>> read_marks(env::filesystem& fs, const std::string& dir) {
  std::set<partition> marks;
  const auto text = env::read_file(fs, dir + "/" + releasing_name, releasing_bytes_max);
  if (!text && text.error().code != errc::not_found) return text.error();
  if (!text) return marks;
  const json list = parse_json(*text);
  if (!list.is_array()) return fail(errc::corruption, std::string(releasing_name) + " is damaged");
  for (const json& one : list) {
    const json& window = member_in(one, "window");
    const json& shard = member_in(one, "shard");
    if (!window.is_number_unsigned() || !shard.is_number_unsigned()) continue;
    marks.insert({window.get<std::uint64_t>(), shard.get<std::uint32_t>()});
  }
  return marks;
}

std::optional<mark_job> store_log::begin_mark(const partition& where, bool on) {
  if (marking_ || marked_.contains(where) == on) return std::nullopt;
  marking_ = true;
  std::set<partition> marks = marked_;
  if (on) {
    marks.insert(where);
  } else {
    marks.erase(where);
  }
  // Of what is gone nothing is to be remembered.
  std::erase_if(marks, [this](const partition& p) { return !partitions_.contains(p); });
  return mark_job(*fs_, config_.path, std::move(marks));
}

result<> store_log::end_mark(mark_job job) {
  marking_ = false;
  if (!job.done_) {
    log_->error("cannot save the list of surplus partitions that are being removed from this store",
                {{"err", job.done_.error().what}});
    return job.done_;
  }
  marked_ = std::move(job.marked_);
  return {};
}

std::optional<retention_job> store_log::begin_release(const std::vector<std::string>& names) {
  const std::int64_t now_ms = unix_ms(clock_->now());
  retention_job job(*fs_, config_.path);
  for (const std::string& name : names) {
    const auto at = live_.find(name);
    if (at == live_.end() || !marked_.contains(at->second->footer.partition)) return std::nullopt;
    if (damaged_.contains(name)) return std::nullopt;
    if (retiring_.contains(at->second->footer.partition)) return std::nullopt;
    job.trash_.push_back({name, name + "." + std::to_string(now_ms) + ".released"});
  }
  return job;
}

bool store_log::end_release(retention_job job) {
  for (const auto& [from, to] : job.trashed_) {
    const auto found = live_.find(from);
    const std::uint64_t bytes = found == live_.end() ? 0 : found->second->file_bytes;
    erase(from);
    last_trashed_ = change_;
    trash_[to] = bytes;
    ++put_away_;
    metrics_->released_segments.add();
    metrics_->released_bytes.add(static_cast<double>(bytes));
  }
  for (const error& e : job.errors_)
    log_->error("cannot move a surplus segment to the trash", {{"err", e.what}});
  take_count(job.quarantined_);
  show();
  return job.errors_.empty();
}

// The store's list of its segments: written beside everything else, read once, at the start.

namespace {

constexpr std::uint64_t file_list_bytes_max = std::uint64_t{1} << 30;
constexpr duration list_pause = std::chrono::seconds(10);
constexpr std::size_t listed_a_second = 500;  // segments, on average: some 60 KiB
constexpr std::size_t gone_said_max = 20;     // in the log, one by one

// What a name was before its file went to the trash, or to quarantine, where it may have a number.
std::string live_name(std::string_view name) {
  constexpr std::string_view live = ".flushed";
  const std::size_t at = name.find(live);
  return std::string(name.substr(0, at == name.npos ? at : at + live.size()));
}

}  // namespace

// REQUIRES: all that is live has been loaded.
void store_log::find_gone(const std::vector<env::dir_entry>& entries) {
  const auto back = [this](const listed_segment& s) { return live_.contains(s.name); };
  const auto settled = settle_missing(*fs_, config_.path, back);
  if (!settled)
    log_->error("cannot update the quarantine directory", {{"err", settled.error().what}});
  const auto text = env::read_file(*fs_, directory_->file(segment_list_name), file_list_bytes_max);
  if (!text && text.error().code == errc::not_found) return;
  const auto list = text ? parse_segment_list(*text) : text.error();
  if (!list) {
    log_->warn("cannot check for missing segments because the segment list is unreadable",
               {{"err", list.error().what}});
    return;
  }
  // Else another oklog was here in between, which knows no lists.
  if (list->starts + 1 != starts()) return;
  std::set<std::string> present;
  for (const env::dir_entry& e : entries) present.insert(live_name(e.name));
  unnoted_ = find_missing(*list, present, live());
  std::set<std::string> aside;
  const auto lying = fs_->list(directory_->file("quarantine"));
  if (lying) {
    for (const env::dir_entry& e : *lying) aside.insert(live_name(e.name));
  } else if (lying.error().code != errc::not_found) {
    log_->error("cannot list the quarantine directory", {{"err", lying.error().what}});
  }
  std::erase_if(unnoted_, [&](const listed_segment& s) {
    // A power cut may have taken a name back before anybody was told that it is there.
    const std::string unfinished = s.name.substr(0, s.name.rfind('.')) + ".active";
    return aside.contains(s.name) || present.contains(unfinished);
  });
  if (unnoted_.empty()) return;
  for (std::size_t i = 0; i < std::min(unnoted_.size(), gone_said_max); ++i) {
    log_->error("a segment file is missing, so query results will not include its lines",
                {{"segment", in_words(unnoted_[i])}});
  }
  // An earlier note of that name may have been compared: this one is not.
  auto noted = drop_old_marks(*fs_, config_.path);
  if (noted) noted = write_missing(*fs_, config_.path, unnoted_);
  log_->error(
      "segment files are missing; stop the node and restore them, or accept the loss by deleting "
      "the file that lists them",
      {{"segments", unnoted_.size()},
       {"file", directory_->file("quarantine/") + missing_name},
       {"noted", noted ? "yes" : noted.error().what}});
  if (noted) unnoted_.clear();
}

std::optional<segment_list_job> store_log::begin_list(bool last) {
  const bool right = change_ == listed_ && unnoted_.empty();
  const bool soon = !last && clock_->boot() < list_again_;
  const bool deleting = !erasures_->leaving().empty() && (last || clock_->boot() >= delete_again_);
  if (listing_ || (!deleting && (right || soon))) return std::nullopt;
  listing_ = true;
  segment_list_job job(*fs_, config_.path, starts(), live(), unnoted_);
  job.change_ = change_;
  job.replaced_ = erasures_->leaving();
  return job;
}

void store_log::end_list(segment_list_job job) {
  listing_ = false;
  const auto size = static_cast<std::int64_t>(live_.size() / listed_a_second);
  list_again_ = clock_->boot() + std::max<duration>(list_pause, std::chrono::seconds(size));
  end_deleting(job);
  if (job.missing_.empty()) unnoted_.clear();  // noted once, whatever became of the list
  const result<> done = std::move(job.done_);
  if (done) {
    listed_ = job.change_;
    return;
  }
  log_->warn("cannot write the segment list, so missing segments may not be detected",
             {{"err", done.error().what}});
}

// Opening the store's directory: who is who among its files.

result<std::unique_ptr<store_log>> store_log::open(env::filesystem& fs, const env::clock& clock,
                                                   store_config config, const std::string& new_id,
                                                   store_metrics& metrics, logger& log) {
  const boot_time begun = clock.boot();
  std::unique_ptr<store_log> opened(new store_log(fs, clock, std::move(config), metrics, log));
  const std::string& path = opened->config_.path;
  TRY_LET(opened->directory_, data_directory::open(fs, path, segment_kind::store, new_id, log));
  TRY(opened->load());
  log.info("opened the store", {{"path", path},
                                {"store_id", opened->store_id()},
                                {"segments", opened->live_.size()},
                                {"bytes", opened->bytes_},
                                {"trash", opened->trash_.size()},
                                {"quarantine", opened->quarantined()},
                                {"foreign", opened->foreign_},
                                {"took", format_duration(clock.boot() - begun)}});
  return opened;
}

result<> store_log::load() {
  if (const auto dropped = drop_old_marks(*fs_, config_.path); !dropped) {
    log_->error("cannot update the quarantine directory", {{"err", dropped.error().what}});
  }
  if (const auto known = erasures_->load(); !known) {
    log_->warn(
        "cannot read the list of segments that were checked for erased lines; checking all "
        "segments again",
        {{"err", known.error().what}});
  }
  TRY_LET(const auto entries, fs_->list(config_.path));
  for (const env::dir_entry& entry : entries) {
    if (entry.name == clock_jumped_name) distrust_clock();
    if (data_directory::is_housekeeping(entry.name)) continue;
    const auto parsed = parse_store_name(entry.name);
    if (!parsed || entry.kind != env::file_kind::regular) {
      ++foreign_;
      log_->warn("ignoring an unrecognized file in the store directory",
                 {{"file", config_.path + "/" + entry.name}});
      continue;
    }
    switch (parsed->state) {
      case segment_state::active:
        // Whoever wrote it was never told that it is done: its records are elsewhere.
        if (const auto removed = fs_->remove(directory_->file(entry.name)); !removed) {
          log_->error("cannot remove a partially written segment", {{"err", removed.error().what}});
        } else {
          log_->info("removed a partially written segment", {{"file", entry.name}});
        }
        break;
      case segment_state::trashed:
        if (class_of(parsed->partition) == 0) remember_removed(parsed->partition.window + 1);
        trash_[entry.name] = entry.bytes;
        break;
      case segment_state::released:
        trash_[entry.name] = entry.bytes;
        break;
      default:
        TRY(load_file(entry.name));
    }
  }
  if (const auto marks = read_marks(*fs_, config_.path)) {
    for (const partition& p : *marks) {
      if (partitions_.contains(p)) marked_.insert(p);
    }
  } else {
    log_->warn(
        "cannot read the list of surplus partitions that were being removed; keeping these "
        "partitions",
        {{"err", marks.error().what}});
  }
  erasures_->end_load();
  load_size_trash();
  remember_damaged();
  find_gone(entries);
  // Not known, what answers lack would not be known either (K20).
  const auto lying = count_quarantined(*fs_, config_.path);
  if (!lying) return lying.error();
  const std::size_t just_now = quarantined_;
  take_count(lying);
  quarantined_ = std::max(quarantined_, just_now);
  doubt_clock();
  show();
  return {};
}

void store_log::load_size_trash() {
  const auto text = env::read_file(*fs_, directory_->file(size_trash_name), file_list_bytes_max);
  if (text) {
    size_trash_.restore(*text, trash_);
  } else if (text.error().code != errc::not_found) {
    log_->warn(
        "cannot read which files the size limit moved to the trash, so they will not be deleted "
        "early to free disk space",
        {{"err", text.error().what}});
  }
}

// What was found before this start. It is read again soon: the disk may have had a bad day.
void store_log::remember_damaged() {
  auto names = read_damaged(*fs_, config_.path);
  if (!names) {
    log_->error("cannot read the saved list of damaged segments", {{"err", names.error().what}});
    return;
  }
  for (const std::string& name : *names)
    note_damage(name, "the damage was detected before the last restart");
  noted_damaged_ = std::move(*names);
}

// It was off for more than a day, now or once, or its clock is ahead, now or when it wrote last;
// nobody here can tell which. A clock that is wrong at a start is mostly put right within minutes.
void store_log::doubt_clock() {
  const auto now_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(unix_ms(clock_->now()), 0));
  const std::uint64_t present = now_ms / window_ms;
  std::optional<std::uint64_t> before;
  bool gap = false;
  for (const auto& [where, state] : partitions_) {
    if (where.window > present) break;
    gap = gap || (before && where.window > *before + windows_ahead_max);
    before = where.window;
  }
  gap = gap || (before && present > *before + windows_ahead_max);
  if (gap) doubted_until_ = clock_->boot() + clock_doubt;
}

// One file that says it is a live segment. A file that cannot be read today is left where it is: a
// disk that answers again tomorrow must find it under its name.
result<> store_log::load_file(const std::string& name) {
  auto segment = open_store_segment(*fs_, config_.path, name);
  // Disks and what lies above them give wrong bytes once in a while.
  const bool again = !segment && segment.error().code == errc::corruption;
  if (again) segment = open_store_segment(*fs_, config_.path, name);
  const std::uint64_t window_max = ulid::ms_max / window_ms;
  if (segment && segment->footer.partition.window <= window_max) {
    insert(std::make_shared<const store_segment>(std::move(*segment)));
    return {};
  }
  const error why =
      segment ? fail(errc::corruption, "the segment's time range is invalid") : segment.error();
  if (why.code == errc::corruption && put_aside(name, why)) return {};
  ++unreadable_;
  log_->error("cannot read a segment, so query results will be partial",
              {{"file", name}, {"err", why.what}});
  return {};
}

// What can be read of a damaged file goes on in another; it is kept for people. False where answers
// may lack something of it that does not lie in quarantine.
bool store_log::put_aside(const std::string& name, const error& why) {
  const auto rebuilt = bring_back(name);
  const bool whole = rebuilt && rebuilt->empty();
  const auto moved =
      whole ? set_compared_aside(*fs_, config_.path, name) : directory_->quarantine(name);
  if (!moved)
    log_->error("cannot move a damaged segment to quarantine",
                {{"file", name}, {"err", moved.error().what}});
  if (whole) {
    log_->warn("rebuilt a segment's damaged index; no lines were lost",
               {{"file", name}, {"err", why.what}});
    return true;
  }
  if (!moved) return false;
  ++quarantined_;
  log_->error("a segment failed its integrity checks and was moved to quarantine",
              {{"file", name},
               {"err", why.what},
               {"missing", rebuilt ? *rebuilt : "the whole segment: " + rebuilt.error().what}});
  return true;
}

// Out of its blocks; says what is missing, if anything.
result<std::string> store_log::bring_back(const std::string& name) {
  const std::string& path = config_.path;
  TRY_LET(rebuilt_segment rebuilt,
          rebuild_store_segment(*fs_, path, name, rebuild::readable_blocks, {store_id()},
                                format(unique()), *erasures_->in_force()->listed, {},
                                summarize_each_line));
  if (!rebuilt.made.file) return std::move(rebuilt.missing);
  insert(std::make_shared<const store_segment>(std::move(rebuilt.made)));
  if (rebuilt.labels_lost) {
    log_->warn(
        "the labels of a damaged segment are lost, unless a replica on another store has them",
        {{"file", name}});
  }
  return std::move(rebuilt.missing);
}

// The store's upkeep as the loop sees it: when to compact what, and what retention takes.

namespace {

constexpr duration failure_pause = std::chrono::minutes(1);
constexpr std::uint64_t busy_gathers = 8;  // times the target

std::string_view kind_name(compact_kind kind) {
  return kind == compact_kind::overlapping ? "Overlapping" : "Sequential";
}

// Whether a merge may have given labels to records that had none, which a question could match now.
bool gains_labels(const compacted& done) {
  const auto unlabelled = [](const std::vector<segment_ptr>& segments) {
    std::uint64_t n = 0;
    for (const segment_ptr& s : segments) {
      n +=
          s->footer.digest.count - std::min(s->footer.digest.count, s->footer.streams.labels.count);
    }
    return n;
  };
  const bool any =
      std::ranges::any_of(done.inputs, [](const segment_ptr& s) { return s->streams != nullptr; });
  return any && (done.label_conflicts > 0 || unlabelled(done.inputs) != unlabelled(done.outputs));
}

}  // namespace

// Nobody writes to it any more, as far as can be seen from here: its time is over or an ingester
// has gone on to a higher shard of its class, and nothing came in for a while.
bool store_log::at_rest(const partition& where, const partition_state& state) const {
  if (clock_->boot() - state.changed < config_.compact.quiet) return false;
  const std::int64_t now_ms = unix_ms(clock_->now());
  const auto end_ms = static_cast<std::int64_t>((where.window + 1) * window_ms);
  // Of one that is to begin only in an hour or later the clock was wrong: its end is not waited
  // for.
  if (now_ms >= end_ms || end_ms - now_ms > 2 * static_cast<std::int64_t>(window_ms)) return true;
  if (const auto end = slice_end_ms(where)) return now_ms >= static_cast<std::int64_t>(*end);
  const auto next = partitions_.upper_bound(where);
  return next != partitions_.end() && next->first.window == where.window &&
         class_of(next->first) == class_of(where);
}

// Returns the window before which small segments are written as drafts, or 0 for none (rule L5).
// If many of the old partitions that changed recently have several segments, old lines are arriving
// from several sources. Further segments up to the newest of these hours will then be merged too.
std::uint64_t store_log::drafts_below() const {
  constexpr std::size_t evidence_min = 8;  // A few late lines are not a sign of a bulk load.
  const std::uint64_t first_fresh = oldest_window(clock_->now(), std::chrono::hours(1));
  const boot_time now = clock_->boot();
  std::uint64_t reached = 0;
  std::size_t changed = 0;
  std::size_t fragmented = 0;
  for (const auto& [where, state] : partitions_) {
    if (where.window >= first_fresh) break;
    if (now - state.changed >= config_.compact.quiet) continue;
    reached = where.window + 1;
    ++changed;
    if (state.members.size() > 1) ++fragmented;
  }
  return fragmented >= evidence_min && 4 * fragmented > changed ? reached : 0;
}

std::optional<compact_job> store_log::begin_compact(bool busy, std::uint64_t room) {
  if (compacting_) return std::nullopt;
  release_idle_encoders();
  compact_config config = config_.compact;
  config.room_bytes = room;
  if (busy) config.gather_bytes = config.target_bytes * busy_gathers;
  const boot_time now = clock_->boot();
  for (auto& [where, state] : partitions_) {
    if (marked_.contains(where)) continue;  // what was asked about must not change
    if (state.settled || now < state.not_before || retiring_.contains(where)) continue;
    if (rewriting_ == where) continue;
    const bool rest = at_rest(where, state);
    if (state.planned && !rest) continue;
    std::vector<segment_ptr> segments;
    for (const auto& [name, segment] : state.members) {
      if (damaged_.count(name) == 0) segments.push_back(segment);
    }
    const bool may_convert = segments.size() == 1 && directory_->columns_in_force() &&
                             may_be_unconverted(*segments.front(), clock_->now());
    if (segments.size() < 2 && !may_convert) {
      state.planned = state.settled = true;
      continue;
    }
    // At rest the plan looks at every topic's ranges: that is for the pool.
    if (!rest && plan_compaction(segments, false, config).kind == compact_kind::none) {
      state.planned = !busy;
      continue;
    }
    compacting_ = where;
    compacting_revision_ = state.revision;
    compact_job job(*fs_, config_.path, unique(), config, std::move(segments), rest,
                    rest ? state.merged : merge_numbers{});
    job.begun_ = now;
    job.listed_ = erasures_->in_force()->listed;
    job.maker_ = lend(compact_maker_);
    if (job.maker_ && writes_by_service_) job.sorts_in_ = directory_.get();
    return job;
  }
  return std::nullopt;
}

result<compacted> store_log::end_compact(compact_job job) {
  take_back(std::move(job.maker_), compact_maker_);
  const auto found = compacting_ ? partitions_.find(*compacting_) : partitions_.end();
  compacting_.reset();
  const duration took = clock_->boot() - job.begun_;
  if (!job.done_ && job.done_.error().code == errc::busy) {
    if (!std::exchange(merges_wait_, true)) {
      log_->warn(
          "not enough disk space to merge segments; merging will resume when space is available",
          {{"err", job.done_.error().what}});
    }
    if (found != partitions_.end()) found->second.not_before = clock_->boot() + failure_pause;
    return job.done_;
  }
  if (!job.done_) {
    metrics_->observe_compaction(kind_name(job.kind_), job.inputs_, "Error", took);
    log_->error("cannot merge segments",
                {{"err", job.done_.error().what}, {"inputs", job.inputs_}});
    for (const std::string& name : job.damaged_) note_damage(name, job.done_.error().what);
    if (found != partitions_.end()) found->second.not_before = clock_->boot() + failure_pause;
    show();
    return job.done_;
  }
  const compacted& done = *job.done_;
  if (done.kind == compact_kind::none) {
    metrics_->observe_compaction("Sequential", 0, "NoSegmentsAvailable", took);
    if (found != partitions_.end() && found->second.revision == compacting_revision_) {
      found->second.planned = true;
      found->second.settled = job.at_rest_;
    }
    return job.done_;
  }
  merges_wait_ = false;
  metrics_->observe_compaction(kind_name(done.kind), done.inputs.size(), "OK", took);
  replace(done, job.at_rest_, job.listed_);
  show();
  return job.done_;
}

// Outputs for inputs. A partition at rest stays so: its own outputs are no news.
void store_log::replace(const compacted& done, bool at_rest, const erased_ptr& listed) {
  const partition where = done.inputs.front()->footer.partition;
  const boot_time changed = partitions_[where].changed;
  std::uint64_t bytes = 0;
  for (const segment_ptr& s : done.outputs) {
    insert(s);
    erasures_->note_passed(*s, listed);
    if (!gains_labels(done)) erasures_->inherit_questions(*s, done.inputs);
  }
  for (const segment_ptr& s : done.inputs) {
    bytes += s->file_bytes;
    if (done.erased > 0 || !done.unremoved.empty()) erasures_->let_leave(s);
    erase(s->name);
  }
  const auto home = partitions_.find(where);  // gone if all its records were erased
  if (home != partitions_.end()) home->second.changed = changed;
  if (home != partitions_.end() && at_rest) {
    merge_numbers& merged = home->second.merged;
    const std::uint64_t number = ++merges_;
    for (const segment_ptr& s : done.outputs) merged[s->name] = number;
  }
  metrics_->compacted_segments.add(static_cast<double>(done.inputs.size()));
  metrics_->erased_records.add(static_cast<double>(done.erased));
  metrics_->compacted_bytes.add(static_cast<double>(bytes));
  metrics_->written_bytes.add(static_cast<double>(done.written_bytes));
  metrics_->equal_records_dropped.add(static_cast<double>(done.dropped));
  log_->info("compacted", {{"partition", format(where)},
                           {"inputs", done.inputs.size()},
                           {"outputs", done.outputs.size()},
                           {"read", bytes},
                           {"written", done.written_bytes},
                           {"dropped", done.dropped},
                           {"label_conflicts", done.label_conflicts},
                           {"copied_blocks", done.copied_blocks},
                           {"reused_indexes", done.reused_indexes},
                           {"encoded_blocks", done.encoded_blocks}});
  for (const error& e : done.unremoved) {
    log_->error("cannot remove a segment that has been merged into others; will retry later",
                {{"err", e.what}});
  }
}

wall_time store_log::old_by() const {
  const bool doubted = retention_held() || frozen_ || clock_->boot() < doubted_until_;
  const bool trusted = clock_offset_ && !doubted && !watch_.jumped(clock_->now(), clock_->boot());
  if (!trusted) return {};
  return clock_->now() + std::min(*clock_offset_, duration::zero());
}

// It jumped before this start, and a day of running has not passed since.
void store_log::distrust_clock() {
  const std::string path = directory_->file(clock_jumped_name);
  constexpr std::uint64_t limit = 4096;
  const auto text = env::read_file(*fs_, path, limit);
  noted_freeze_ = text ? read_freeze(*text) : clock_freeze;
  watch_.distrust(clock_->boot(), noted_freeze_);
  frozen_ = true;
  log_->warn(
      "retention is still paused because the clock jumped before the last restart; if the clock is "
      "correct, resume retention by stopping the node and deleting this file",
      {{"file", path}, {"for", format_duration(noted_freeze_)}});
}

duration store_log::frozen_for() const {
  return frozen_ ? watch_.left(clock_->boot()) : duration::zero();
}

// The file is written anew now and then, so that the day comes to its end whatever is restarted.
void store_log::note_freeze(retention_job& job) const {
  const duration left = frozen_for();
  const bool same = (left == duration::zero()) == (noted_freeze_ == duration::zero());
  if (!same || left > noted_freeze_ || left + freeze_noted_every <= noted_freeze_) {
    job.freeze_left_ = left;
  }
}

removal_plan store_log::plan_retention(const removal_terms& now) const {
  if (held_ || frozen_ || clock_jumped()) return {{}, {}, 0, removed_};
  const auto in_bucket = [this](const partition& where) {
    return bucket_->may_delete(*describe(where)) && bucket_->day_is_listed(where.window);
  };
  return plan_removal(due_partitions(held_partitions(), now), now, removed_, in_bucket);
}

void store_log::note_size_cuts(const removal_plan& plan) {
  std::vector<held_partition> discarded;
  discarded.reserve(plan.discarded.size());
  for (const partition& where : plan.discarded) {
    discarded.push_back({where, 0, topics_of(partitions_.at(where))});
  }
  const removal_terms now = terms();
  if (now.retain_bytes != 0 && sizes_.note(discarded, now)) {
    log_->warn(
        "deleting lines before the end of their retention period because the store exceeds "
        "-store.segment-retain-size; see `oklog status`",
        {{"partitions", discarded.size()}, {"bytes", bytes_}, {"limit", now.retain_bytes}});
  }
  std::optional<wall_time> latest_floor;
  bool alarming = false;
  for (const cut_time& cut : sizes_.cut_times(rules_, now.now)) {
    latest_floor = std::max(latest_floor, std::optional(cut.since));
    alarming = alarming || cut.alarming;
  }
  metrics_->size_reach.set(latest_floor ? std::max(in_seconds(now.now - *latest_floor), 0.0) : -1);
  metrics_->size_alarm.set(alarming ? 1 : 0);
}

bool store_log::raise_floors() {
  removal_plan plan = plan_retention(terms());
  note_size_cuts(plan);
  if (!floors_first_) return false;
  removed_ = std::move(plan.floors);
  sizes_.name_like(removed_.off_disk);
  return !plan.discarded.empty() || !plan.saved.empty();
}

// Only the segments of this moment go: they are the ones that were compared (rule B3).
void store_log::add_trash(retention_job& job, const partition& where, const std::string& suffix,
                          const removal_terms& now) {
  // Something of it is being written, which must go too: next time.
  if (compacting_ == where || writing_anew_ == where || rewriting_ == where) return;
  retiring_.insert(where);
  const partition_state& state = partitions_.at(where);
  const bool by_size = !now.has_expired(where.window, topics_of(state));
  for (const auto& [name, segment] : state.members) {
    job.trash_.push_back({name, name + suffix});
    if (by_size) size_trash_.add(name + suffix);
  }
}

void store_log::add_purges(retention_job& job, std::vector<std::string> names) {
  // What a list still names must lie somewhere.
  if (!listing_ && !sweeping_) job.purge_ = std::move(names);
  purging_ = !job.purge_.empty();
  job.drop_list_ = !job.purge_.empty() && listed_ < last_trashed_;
}

retention_job store_log::begin_retention(bool floors_told) {
  const wall_time now = clock_->now();
  const std::uint64_t jumps = watch_.jumps();
  frozen_ = watch_.frozen(now, clock_->boot());
  if (watch_.jumps() != jumps) {
    metrics_->clock_jumps.add();
    log_->error("pausing retention for a day because the clock jumped by more than an hour",
                {{"now", format_rfc3339(now)}});
  }
  retention_job job(*fs_, config_.path);
  note_freeze(job);
  if (frozen_) return job;
  // The reason for a removal must be decided with the same clock reading as the removal itself.
  const removal_terms planned = terms();
  const removal_plan plan = plan_retention(planned);
  metrics_->partitions_awaiting_bucket.set(static_cast<double>(plan.waiting));
  // What has become due since raise_floors() waits for the next pass.
  const auto announced = [&](const partition& where, const topic_floors& floors) {
    if (!floors_first_) return true;
    return floors_told && floors.passed(where.window, topics_of(partitions_.at(where)));
  };
  const std::string stamp = "." + std::to_string(unix_ms(now));
  for (const partition& where : plan.discarded) {
    if (announced(where, removed_.discarded)) add_trash(job, where, stamp + ".trashed", planned);
  }
  for (const partition& where : plan.saved) {
    if (announced(where, removed_.off_disk)) add_trash(job, where, stamp + ".released", planned);
  }
  std::vector<std::string> names;
  for (const auto& [name, bytes] : trash_) names.push_back(name);
  add_purges(job, purges_.due(names, now, clock_->boot(), config_.retention.purge));
  job.keeps_from_ = promised().lowest();
  if (!size_trash_.is_saved()) job.size_trash_ = size_trash_.text();
  return job;
}

std::optional<retention_job> store_log::begin_freeing(std::uint64_t bytes, bool floors_saved) {
  retention_job job(*fs_, config_.path);
  job.frees_space_ = true;
  add_purges(job, size_trash_.oldest(trash_, bytes, !floors_saved));
  if (job.purge_.empty()) return std::nullopt;
  return job;
}

void store_log::note_purged(const retention_job& job) {
  std::uint64_t bytes = 0;
  for (const std::string& name : job.purged_) {
    bytes += trash_[name];
    trash_.erase(name);
  }
  metrics_->purged_segments.add(static_cast<double>(job.purged_.size()));
  metrics_->purged_bytes.add(static_cast<double>(bytes));
  if (job.size_trash_saved_) size_trash_.note_saved();
  size_trash_.keep_only(trash_);
  if (!job.frees_space_ || job.purged_.empty()) return;
  freed_ = {freed_.bytes + bytes, clock_->now()};
  log_->info(
      "the disk is nearly full, so segments that the size limit had moved to the trash were "
      "deleted early",
      {{"segments", job.purged_.size()}, {"bytes", bytes}});
}

// The file may be deleted, so the list of segments must not name it any more.
bool store_log::begin_sweep() {
  if (purging_ || listed_ < last_trashed_) return false;
  sweeping_ = true;
  return true;
}

void store_log::end_sweep(const std::string& name, std::uint64_t bytes) {
  sweeping_ = false;
  if (bytes == 0) trash_.erase(name);
  if (const auto at = trash_.find(name); at != trash_.end()) at->second = bytes;
  show();
}

store_log::retained store_log::end_retention(retention_job job) {
  purging_ = false;
  retiring_.clear();
  if (job.freeze_noted_) noted_freeze_ = *job.freeze_left_;
  if (job.drop_list_) listed_ = 0;
  retained done;
  done.frozen = frozen_;
  done.trashed = job.trashed_.size();
  done.purged = job.purged_.size();
  for (const auto& [from, to] : job.trashed_) {
    const auto found = live_.find(from);
    const std::uint64_t bytes = found == live_.end() ? 0 : found->second->file_bytes;
    if (found != live_.end() && !floors_first_) {
      remember_removed(found->second->footer.partition.window + 1);
    }
    erase(from);
    last_trashed_ = change_;
    trash_[to] = bytes;
    ++put_away_;
    metrics_->trashed_segments.add();
    metrics_->trashed_bytes.add(static_cast<double>(bytes));
  }
  note_purged(job);
  metrics_->trash_failures.add(static_cast<double>(job.trash_.size() - job.trashed_.size()));
  metrics_->purge_failures.add(static_cast<double>(job.purge_.size() - job.purged_.size()));
  for (const error& e : job.errors_)
    log_->error("retention: cannot remove old segments", {{"err", e.what}});
  if (done.trashed + done.purged > 0 && !job.frees_space_) {
    log_->info("retention: removed old segments",
               {{"trashed", done.trashed}, {"purged", done.purged}});
  }
  take_count(job.quarantined_);
  done.errors = std::move(job.errors_);
  show();
  return done;
}

}  // namespace oklog
