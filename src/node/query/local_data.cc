#include "node/query/local_data.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <set>

#include "node/coverage/accounts.h"
#include "node/coverage/own_gaps.h"
#include "oklog/node/scan_driver.h"
#include "oklog/store/answer_merge.h"
#include "oklog/store/context.h"
#include "oklog/store/fetched_neighbours.h"
#include "oklog/store/find_costs.h"
#include "oklog/store/find_streams.h"
#include "oklog/store/select.h"
#include "oklog/store/time_parts.h"

namespace oklog::node {

local_data::local_data(env::environment env, ingester* in, storer* st, const membership& members,
                       metrics_registry& registry)
    : env_(env),
      in_(in),
      st_(st),
      members_(members),
      holdings_(env, members, in != nullptr ? &in->holdings() : nullptr),
      damaged_filters_(registry.make_counter(
          "oklog_store_damaged_filters_total",
          "Failed reads of a segment's filters; all of its blocks were searched instead.")),
      unread_blocks_(registry.make_counter("oklog_unread_blocks_total",
                                           "Blocks on this node that queries could not read.")) {}

const cluster::roster& local_data::roster() const {
  static const cluster::roster none;
  return st_ ? st_->roster().roster() : none;
}

std::optional<hash128> local_data::roster_hash() const {
  if (!st_) return std::nullopt;
  const auto written = st_->roster().on_disk();
  return written ? std::optional(written->hash) : std::nullopt;
}

duration local_data::round_max() const {
  return st_ ? st_->options().round_max() : store_options().round_max();
}

env::awaitable<source_coverage> local_data::sources(query q) {
  co_await holdings_.refresh();
  co_return holdings_.judge(q);
}

std::size_t local_data::blocks_at_once() const {
  return st_ ? st_->options().search_blocks_max : store_options().search_blocks_max;
}

bool local_data::alone() const {
  const bool met = members_.unmet_peers().empty() || roster().introduced();
  const auto may_hold_data = [](const cluster::member& m) {
    return in_service(m) || took_records(m);
  };
  return met && !roster().others_matter(members_.self().id) &&
         std::ranges::none_of(members_.others(), may_hold_data);
}

// Context crosses the borders between time parts, so a direct read has to list all blocks at once.
// cluster_answer instead fetches the neighbours of a few matches at a time.
bool local_data::can_read_directly(const query& q) const {
  if (!st_ || !q.context.wanted() || q.count_only) return true;
  std::size_t blocks = 0;
  for (const segment_ptr& s : st_->log().snapshot(q.from, q.to).segments) {
    blocks += s->footer.blocks.size();
  }
  return blocks <= blocks_at_once();
}

// There may be nodes that this one has never heard of (rule K19).
void local_data::add_doubt(coverage& covered) const {
  if (!members_.doubt().empty()) covered.add_missing(members_.doubt());
}

void local_data::add_ingester(ulid from, ulid to, pinned_data& p) const {
  if (!in_) return;
  p.unconsumed = in_->log().snapshot(from, to);
  add_gaps(*in_, st_, from.ms(), to.ms(), p.covered);
  add_twin(members_, env_.clock.boot(), p.covered);
}

void local_data::add_store(ulid from, ulid to, pinned_data& p) const {
  if (!st_) return;
  p.stored = st_->log().snapshot(from, to);
  add_gaps(*st_, from.ms(), to.ms(), p.covered);
  if (!in_) add_twin(members_, env_.clock.boot(), p.covered);
  const std::uint64_t floor_ms = st_->log().floor() * window_ms;
  if (from.ms() < floor_ms) p.covered.since = wall_time(std::chrono::milliseconds(floor_ms));
}

pinned_data local_data::pin_ingester(ulid from, ulid to) const {
  pinned_data p;
  add_ingester(from, to, p);
  return p;
}

pinned_data local_data::pin_store(ulid from, ulid to) const {
  pinned_data p;
  add_store(from, to, p);
  return p;
}

// The ingester first (rule K17).
pinned_data local_data::pin_all(const query& q, api::breadth b) const {
  const auto [from, to] = context_range(q);
  pinned_data p = pin_ingester(from, to);
  add_store(from, to, p);
  if (b == api::breadth::cluster) add_doubt(p.covered);
  return p;
}

pinned_data pinned_data::only(const std::vector<partition>& which) const {
  return {unconsumed, which.empty() ? stored : stored.only(which), covered};
}

std::uint64_t pinned_data::unconsumed_from_ms() const {
  std::uint64_t lowest = ulid::ms_max;
  for (const block_ref& ref : unconsumed) lowest = std::min(lowest, ref.min.ms());
  return lowest;
}

coverage local_data::expected_coverage_from(std::optional<ulid> from) const {
  if (!from || st_ == nullptr) {
    coverage c;
    add_doubt(c);
    return c;
  }
  const auto now_ms = static_cast<std::uint64_t>(unix_ms(env_.clock.now()));
  return expected_coverage(account_now(env_, members_, roster(), from->ms(), now_ms), members_,
                           *st_, in_);
}

// --- searching

namespace {

constexpr unsigned unread_lines_max = 10;    // log lines a second
constexpr std::size_t selected_at_once = 8;  // segments whose filters are read in one job

query_stats stats_from_indexes(const query& q, const pinned_data& p) {
  query_stats stats;
  std::set<const data_file*> files;
  for (const block_ref& ref : p.unconsumed) {
    if (ref.max < q.from || q.to < ref.min) continue;
    if (!ref.topic.empty() && !q.wants_topic(ref.topic)) continue;
    stats.max_data_set_bytes += ref.raw_bytes;
    if (ref.file) files.insert(ref.file.get());
  }
  stats.segments_queried = files.size();
  for (const segment_ptr& segment : p.stored.segments) {
    const std::uint64_t bytes = bytes_in_question(q, segment->footer);
    stats.max_data_set_bytes += bytes;
    if (bytes == 0) continue;
    ++stats.segments_queried;
    // Reported now, since a search with a limit may end before it meets them (rule K28).
    const store_footer& f = segment->footer;
    if (q.where.asks_labels_alone() && f.streams.labels.count < f.digest.count)
      stats.unlabelled = true;
  }
  return stats;
}

// Selects the blocks that the filters of the segments do not rule out. Several threads take a few
// segments at a time, so that progress is visible and other queries get their turn.
class block_selector {
 public:
  block_selector(env::environment env, const query& q, const std::vector<segment_ptr>& all,
                 batch_sink* sink)
      : env_(env),
        q_(q),
        literals_(needed::of(*q.match)),
        all_(all),
        sink_(sink),
        found_((all.size() + selected_at_once - 1) / selected_at_once) {}

  env::awaitable<selection> run() {
    const std::size_t threads = env_.loop.pool_threads(env::lane::search);
    std::vector<env::awaitable<void>> asking;
    while (asking.size() < std::min(threads, found_.size())) asking.push_back(ask());
    co_await env::all(env_.loop, std::move(asking));
    selection all;
    for (selection& some : found_) {
      all.blocks.insert(all.blocks.end(), some.blocks.begin(), some.blocks.end());
      std::move(some.damaged_filters.begin(), some.damaged_filters.end(),
                std::back_inserter(all.damaged_filters));
      all.stats.add(some.stats);
    }
    co_return all;
  }

 private:
  env::awaitable<void> ask() {
    while (next_ < found_.size()) {
      const std::size_t piece = next_++;
      const auto choose = [this, piece] { found_[piece] = select(piece * selected_at_once); };
      co_await env::offload(env_.loop, choose, env::lane::search);
      if (sink_ != nullptr) sink_->note_progress();
      const bool stopped = co_await env::is_cancelled();
      if (stopped) break;
    }
  }

  selection select(std::size_t at) const {
    const boot_time begun = env_.clock.boot();
    const auto first = all_.begin() + static_cast<std::ptrdiff_t>(at);
    const std::size_t n = std::min(selected_at_once, all_.size() - at);
    selection s = select_blocks(q_, literals_, {first, first + static_cast<std::ptrdiff_t>(n)});
    s.stats.plan_time = env_.clock.boot() - begun;
    return s;
  }

  env::environment env_;
  const query& q_;
  needed literals_;
  const std::vector<segment_ptr>& all_;
  batch_sink* sink_;
  std::vector<selection> found_;
  std::size_t next_ = 0;
};

}  // namespace

// With topics every entry of an index is looked at, which is work for the pool.
env::awaitable<query_stats> local_data::estimate(const query& q, const pinned_data& p) {
  const auto count = [&] { return stats_from_indexes(q, p); };
  if (!q.asks_topics()) co_return count();
  co_return co_await env::offload(env_.loop, count);
}

scan_options local_data::scan_options_for(std::size_t memory) {
  scan_options options;
  options.pending_bytes_max = memory;
  options.clock = &env_.clock;
  options.on_unread = [this](const std::string& why) { note_unread(why); };
  return options;
}

// A failing disk must not flood the log.
void local_data::note_unread(const std::string& why) {
  unread_blocks_.add();
  if (env_.clock.boot() - unread_since_ >= std::chrono::seconds(1)) {
    unread_since_ = env_.clock.boot();
    unread_lines_ = 0;
  }
  if (++unread_lines_ > unread_lines_max) return;
  env_.log.error("a query could not read a block", {{"err", why}});
}

void local_data::note_unread(std::vector<std::string> reasons, coverage& covered) {
  for (std::string& why : reasons) {
    note_unread(why);
    covered.add_missing(std::move(why));
  }
}

void local_data::note_damaged_filters(const std::vector<error>& errors) {
  for (const error& e : errors) {
    damaged_filters_.add();
    env_.log.error("cannot read the filters of a segment; searching all of its blocks instead",
                   {{"err", e.what}});
  }
}

// Searches pinned data with one scan for each part of the time range, so that the lists of blocks
// stay short (rule K23). The caller runs each scan to its end.
class local_data::search {
 public:
  // `counts`: not null if the matches are only counted. `sink` is told of progress, and may be
  // null.
  search(local_data& data, const query& q, const pinned_data& p, scan_options options,
         const time_histogram* counts, batch_sink* sink)
      : data_(data), q_(q), pinned_(p), options_(std::move(options)), counts_(counts), sink_(sink) {
    if (counts != nullptr && counts->shapes() != nullptr && data.st_ != nullptr) {
      data.st_->log().keep_shapes();
    }
    const bool in_one_part = q.context.wanted() && counts == nullptr;
    parts_ =
        cut_time(q, p.stored.segments,
                 in_one_part ? std::numeric_limits<std::size_t>::max() : data.blocks_at_once());
  }

  bool done() const { return !scan_ && next_ == parts_.size(); }
  // Null between two parts.
  scan* current() { return scan_ ? &*scan_ : nullptr; }
  const scan* current() const { return scan_ ? &*scan_ : nullptr; }

  // Error: cancelled.
  env::awaitable<result<>> begin_part() {
    const time_part& part = parts_[next_];
    // The merge has to know how far we are, even if the filters rule out every part.
    const bool down = q_.order == output_order::descending;
    if (sink_ != nullptr && counts_ == nullptr && next_ > 0)
      sink_->note_reached(down ? part.to : part.from);
    ++next_;
    query some = q_;
    some.from = part.from;
    some.to = part.to;
    some.count_only = false;
    if (counts_ == nullptr && q_.limit != no_limit) some.limit = q_.limit - stats_.records_matched;
    block_selector selector(data_.env_, some, part.segments, sink_);
    selection chosen = co_await selector.run();
    chosen.blocks.insert(chosen.blocks.end(), pinned_.unconsumed.begin(), pinned_.unconsumed.end());
    data_.note_damaged_filters(chosen.damaged_filters);
    stats_.add(chosen.stats);
    const bool stopped = co_await env::is_cancelled();
    if (stopped) co_return fail(errc::cancelled, "the client has disconnected");
    const auto make_scan = [&] {
      if (counts_ == nullptr) {
        scan_.emplace(std::move(some), std::move(chosen.blocks), options_);
      } else {
        scan_.emplace(std::move(some), std::move(chosen.blocks), *counts_, options_);
      }
    };
    co_await env::offload(data_.env_.loop, make_scan, env::lane::search);
    co_return result<>{};
  }

  // REQUIRES: no work of the scan is running.
  void end_part() {
    covered_.add(scan_->covered());
    stats_.add(scan_->stats());
    scan_.reset();
    if (counts_ == nullptr && stats_.records_matched >= q_.limit) next_ = parts_.size();
  }

  // So far, including the current part.
  answer_summary summary() const {
    answer_summary all{covered_, stats_};
    if (scan_) {
      all.covered.add(scan_->covered());
      all.stats.add(scan_->stats());
    }
    return all;
  }

 private:
  local_data& data_;
  const query& q_;
  const pinned_data& pinned_;
  const scan_options options_;
  const time_histogram* const counts_;
  batch_sink* const sink_;
  std::vector<time_part> parts_;
  std::size_t next_ = 0;
  std::optional<scan> scan_;
  coverage covered_;
  query_stats stats_;
};

// --- matches for a client of this node

// The scan formats and counts matches where it finds them, and nothing copies them afterwards.
class local_data::reader final : public match_source {
 public:
  reader(local_data& data, query q, match_form form, std::size_t memory, api::breadth b)
      : data_(data), q_(std::move(q)), form_(std::move(form)), memory_(memory), breadth_(b) {}

  env::awaitable<void> open() override {
    pinned_ = data_.pin_all(q_, breadth_);
    if (breadth_ == api::breadth::cluster) pinned_.covered.sources = data_.holdings_.judge(q_);
    scan_options options = data_.scan_options_for(memory_);
    options.as_records = form_.as_records() || wants_context();
    options.packer = form_.packer;
    search_.emplace(data_, q_, pinned_, std::move(options), form_.counts, nullptr);
    co_return;
  }

  env::awaitable<query_stats> estimate() override {
    query_stats first = co_await data_.estimate(q_, pinned_);
    first.nodes_queried = 1;
    co_return first;
  }

  bool done() const override { return search_->done(); }

  env::awaitable<result<std::string>> step(const taker& take, env::lane on) override {
    if (!driver_) {
      CO_TRY(co_await begin_part());
    }
    const scan& s = *search_->current();
    if (!has_output() && !s.done()) co_await driver_->advance();
    std::string piece;
    if (has_output()) piece = co_await env::offload(data_.env_.loop, take, on);
    if (context_) data_.note_unread(context_->take_failures(), pinned_.covered);
    if (s.done() && !context_busy_) co_await end_part();
    co_return std::move(piece);
  }

  env::awaitable<void> finish() override {
    if (!driver_) co_return;
    search_->current()->stop();
    co_await end_part();
  }

  std::string take_output() override {
    if (!context_) return search_->current()->take_output();
    std::string piece;
    context_busy_ = context_->take_from(*search_->current(), piece);
    return piece;
  }

  void take_records(const std::function<bool(const record_view&)>& fn) override {
    search_->current()->take_records(fn);
  }

  const time_histogram* pending_counts() const override {
    return driver_ ? &search_->current()->counts() : nullptr;
  }

  query_stats stats() const override {
    query_stats all = search_->summary().stats;
    all.nodes_queried = 1;
    return all;
  }

  coverage answered() const override {
    coverage all = search_->summary().covered;
    all.add(pinned_.covered);
    return all;
  }

  coverage covered() const override {
    coverage all = answered();
    if (stats().unlabelled) all.add_unlabelled();
    return all;
  }

 private:
  bool wants_context() const { return form_.packer && q_.context.wanted(); }
  bool has_output() const {
    return form_.counts == nullptr && (context_busy_ || search_->current()->has_output());
  }

  env::awaitable<result<>> begin_part() {
    CO_TRY(co_await search_->begin_part());
    driver_.emplace(data_.env_.loop, *search_->current());
    if (!wants_context()) co_return result<>{};
    const auto list_blocks = [this] {
      const auto [from, to] = context_range(q_);
      std::vector<block_ref> blocks = pinned_.stored.blocks(from, to);
      blocks.insert(blocks.end(), pinned_.unconsumed.begin(), pinned_.unconsumed.end());
      context_.emplace(q_, std::move(blocks));
    };
    co_await env::offload(data_.env_.loop, list_blocks);
    co_return result<>{};
  }

  env::awaitable<void> end_part() {
    co_await driver_->finish();
    driver_.reset();
    if (form_.counts != nullptr) form_.counts->add(search_->current()->take_counts());
    search_->end_part();
  }

  local_data& data_;
  const query q_;
  const match_form form_;
  const std::size_t memory_;
  const api::breadth breadth_;
  pinned_data pinned_;
  std::optional<search> search_;
  std::optional<scan_driver> driver_;  // of the current part
  std::optional<context_writer> context_;
  bool context_busy_ = false;  // it has more to write, even without new matches
};

std::unique_ptr<match_source> local_data::read(query q, match_form form, std::size_t memory,
                                               api::breadth b) {
  return std::make_unique<reader>(*this, std::move(q), std::move(form), memory, b);
}

// --- matches for a merge, on this node or on another

namespace {

// Takes about one batch of matches; two if a long record does not fit into the first.
std::vector<batch> take_batches(scan& from, const api::part_ask& what) {
  std::vector<batch> all(1);
  time_histogram counts({}, {what.by, nullptr, what.series});
  const bool stand_ins = what.hashes && counts.reads_lines();
  from.take_records([&](const record_view& r) {
    const std::string hash = what.hashes && !stand_ins ? hash_text(r.text) : std::string();
    record_view given{r.id, r.topic, what.hashes ? std::string_view(hash) : r.text, r.continuation};
    if (stand_ins) given.text = counts.stand_in(r);
    if (!what.hashes) given.added = r.added;
    if (!all.back().has_room_for(given)) all.emplace_back();
    all.back().add(given);
    if (r.labels != nullptr) all.back().label(r.id.stream(), *r.labels);
    return all.size() == 1 && all.back().bytes() < api::part_block_bytes &&
           all.back().records() < api::part_block_records;
  });
  return all;
}

// Remembers from where on each partition was reported as unreadable. Another store then reads all
// the rest of it, so only an earlier block has to be reported again.
class unread_parts {
 public:
  unread_parts(const store_snapshot& stored, output_order order) : stored_(stored), order_(order) {}

  // Nothing if an earlier report covers it.
  std::optional<api::unread_part> part_of(unread_block block) {
    const auto owner = std::find_if(stored_.segments.begin(), stored_.segments.end(),
                                    [&](const segment_ptr& s) { return s->file == block.file; });
    if (owner == stored_.segments.end()) return std::nullopt;
    const bool down = order_ == output_order::descending;
    const ulid from = down ? block.max : block.min;
    const partition where = (*owner)->footer.partition;
    const auto [at, fresh] = said_.try_emplace(where, from);
    if (!fresh && (down ? from <= at->second : at->second <= from)) return std::nullopt;
    at->second = from;
    return api::unread_part{where, from, std::move(block.why)};
  }

 private:
  const store_snapshot& stored_;
  output_order order_;
  std::map<partition, ulid> said_;
};

env::awaitable<result<>> send_unread(scan& from, unread_parts& parts, batch_sink& to) {
  for (unread_block& block : from.take_unread()) {
    auto part = parts.part_of(std::move(block));
    if (!part) continue;
    CO_TRY(co_await to.unread(std::move(*part)));
  }
  co_return result<>{};
}

// Runs the scan to its end. `stored` is null for an ingester. Error: that of the sink, or
// cancelled.
env::awaitable<result<>> send_batches(env::environment env, scan& from,
                                      const store_snapshot* stored, const api::part_ask& what,
                                      batch_sink& to) {
  scan_driver driver(env.loop, from);
  std::optional<unread_parts> parts;
  if (stored) parts.emplace(*stored, from.order());
  result<> given;
  std::size_t said = 0;
  if (const auto reached = from.reached()) to.note_reached(*reached);
  while (given && !from.done()) {
    co_await driver.advance();
    to.note_progress();
    if (parts) {
      given = co_await send_unread(from, *parts, to);
    } else if (said < from.covered().missing.size()) {
      api::unread_part lacks;
      lacks.why = from.covered().missing[said++];
      given = co_await to.unread(std::move(lacks));
    }
    while (given && from.has_output()) {
      const auto take = [&] { return take_batches(from, what); };
      std::vector<batch> all = co_await env::offload(env.loop, take);
      for (batch& records : all) {
        if (given && !records.empty()) given = co_await to.put(std::move(records));
      }
    }
    if (const auto reached = from.reached()) to.note_reached(*reached);
    const bool stopped = co_await env::is_cancelled();
    if (given && stopped) given = fail(errc::cancelled, "the client has disconnected");
  }
  if (!given) from.stop();
  co_await driver.finish();
  co_return given;
}

// Runs a scan that counts until it is done, or until going on is of no use. Error: cancelled.
env::awaitable<result<>> count_matches(env::environment env, scan& from, batch_sink& to) {
  scan_driver driver(env.loop, from);
  bool stopped = false;
  while (!from.done() && !stopped && from.covered().missing.empty() && !from.counts().full()) {
    co_await driver.advance();
    to.note_progress();
    stopped = co_await env::is_cancelled();
  }
  if (!from.done()) from.stop();
  co_await driver.finish();
  if (stopped) co_return fail(errc::cancelled, "the client has disconnected");
  co_return result<>{};
}

// The pinned data of the ingester or the store, as a source of a cluster_answer.
class pinned_role final : public own_part {
 public:
  pinned_role(local_data& data, api::half h, pinned_data p, store_catalogue held,
              std::size_t memory)
      : data_(data), half_(h), p_(std::move(p)), held_(std::move(held)), memory_(memory) {}

  const coverage& covered() const override { return p_.covered; }
  std::uint64_t holds_from_ms() const override { return p_.unconsumed_from_ms(); }
  const store_catalogue& held() const override { return held_; }
  env::awaitable<query_stats> estimate(api::part_ask what) const override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.estimate(what.q, some);
  }
  env::awaitable<result<answer_summary>> give(api::part_ask what, batch_sink& to) override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.send_matches(what, half_, some, memory_, to);
  }
  env::awaitable<api::near_answer> give_near(api::part_ask what,
                                             std::vector<neighbour_ask> asks) override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.find_near(what.q, some, asks);
  }
  env::awaitable<said_costs> give_costs(api::part_ask what, std::string name) override {
    const pinned_data some = p_.only(what.partitions);
    co_return co_await data_.find_costs(what, some, std::move(name));
  }

 private:
  local_data& data_;
  api::half half_;
  pinned_data p_;
  store_catalogue held_;
  std::size_t memory_;
};

}  // namespace

std::shared_ptr<own_part> local_data::pin(api::half h, ulid from, ulid to, std::size_t memory) {
  if (h == api::half::ingest) {
    if (in_ == nullptr) return nullptr;
    return std::make_shared<pinned_role>(*this, h, pin_ingester(from, to), store_catalogue(),
                                         memory);
  }
  if (st_ == nullptr) return nullptr;
  pinned_data p = pin_store(from, to);
  store_catalogue held = st_->log().catalogue(window_of(from), window_of(to));
  return std::make_shared<pinned_role>(*this, h, std::move(p), std::move(held), memory);
}

// Nothing if the matches have to be sent one by one after all: the sums do not fit into a frame, or
// a block cannot be read, so that another store has to help out.
env::awaitable<result<std::optional<query_stats>>> local_data::send_sums(const api::part_ask& what,
                                                                         const pinned_data& p,
                                                                         std::size_t memory,
                                                                         batch_sink& to) {
  query q = what.q;
  q.context = {};
  q.to = std::min(q.to, ulid::highest(what.sums->before_ms - 1));
  time_histogram counts(what.sums->axis, {what.by, what.sums->calc, what.series, what.memory});
  scan_options options = scan_options_for(memory);
  options.on_unread = {};
  search parts(*this, q, p, std::move(options), &counts, &to);
  while (!parts.done() && !counts.full()) {
    CO_TRY(co_await parts.begin_part());
    scan& part = *parts.current();
    CO_TRY(co_await count_matches(env_, part, to));
    if (!part.covered().missing.empty()) co_return std::nullopt;
    const auto add = [&] { counts.add(part.take_counts()); };
    co_await env::offload(env_.loop, add);
    parts.end_part();
  }
  const auto pack = [&counts] { return counts.pack(); };
  std::string packed = co_await env::offload(env_.loop, pack);
  if (packed.size() > api::part_frame_bytes_max) co_return std::nullopt;
  CO_TRY(co_await to.put_sums(std::move(packed)));
  co_return parts.summary().stats;
}

env::awaitable<result<answer_summary>> local_data::send_matches(const api::part_ask& what,
                                                                api::half h, const pinned_data& p,
                                                                std::size_t memory,
                                                                batch_sink& to) {
  query q = what.q;
  q.context = {};
  const store_snapshot* const stored = h == api::half::store ? &p.stored : nullptr;
  std::optional<query_stats> summed;
  if (stored != nullptr && what.hashes && what.sums) {
    CO_TRY_LET(summed, co_await send_sums(what, p, memory, to));
  }
  if (summed) q.from = ulid::lowest(what.sums->before_ms);
  if (summed && q.to < q.from) co_return answer_summary{{}, *summed};
  scan_options options = scan_options_for(memory);
  options.as_records = true;
  options.unread_apart = stored != nullptr;
  search parts(*this, q, p, std::move(options), nullptr, &to);
  while (!parts.done()) {
    CO_TRY(co_await parts.begin_part());
    CO_TRY(co_await send_batches(env_, *parts.current(), stored, what, to));
    parts.end_part();
  }
  answer_summary all = parts.summary();
  if (summed) all.stats.add(*summed);
  // A store has already reported its gaps, when it was pinned.
  if (stored == nullptr) {
    for (const std::string& why : p.covered.missing) all.covered.add_missing(why);
  }
  co_return std::move(all);
}

// --- the lines around matches, and the cost of labels

namespace {

// The ranges of ids that may hold neighbours. The matches may be months apart.
class near_ids {
 public:
  near_ids(const std::vector<neighbour_ask>& asks, std::uint64_t reach_ms) {
    for (const neighbour_ask& a : asks) {
      const std::uint64_t ms = a.id.ms();
      ranges_.emplace_back(ulid::lowest(ms > reach_ms ? ms - reach_ms : 0),
                           ulid::highest(std::min(ms + reach_ms, ulid::ms_max)));
    }
    // All ranges are equally wide, so this also sorts them by their end.
    std::sort(ranges_.begin(), ranges_.end());
  }

  bool meet(const ulid& min, const ulid& max) const {
    const auto at = std::partition_point(ranges_.begin(), ranges_.end(),
                                         [&](const auto& r) { return r.second < min; });
    return at != ranges_.end() && at->first <= max;
  }

  std::vector<block_ref> blocks_of(const store_snapshot& stored) const {
    std::vector<block_ref> all;
    for (const segment_ptr& s : stored.segments) {
      if (!meet(s->footer.min, s->footer.max)) continue;
      for (std::size_t i = 0; i < s->footer.blocks.size(); ++i) {
        const block_header& b = s->footer.blocks[i].header;
        if (meet(b.min, b.max)) all.push_back(s->block(i));
      }
    }
    return all;
  }

 private:
  std::vector<std::pair<ulid, ulid>> ranges_;
};

}  // namespace

env::awaitable<api::near_answer> local_data::find_near(const query& q, const pinned_data& p,
                                                       const std::vector<neighbour_ask>& asks) {
  api::near_answer got;
  std::vector<std::string> failures;
  const auto look = [&] {
    std::uint64_t reaches = 1;
    for (const neighbour_ask& a : asks) {
      reaches = std::max<std::uint64_t>({reaches, a.before, a.after});
    }
    const near_ids near(asks, reaches * static_cast<std::uint64_t>(context_reach.count()));
    std::vector<block_ref> blocks = near.blocks_of(p.stored);
    blocks.insert(blocks.end(), p.unconsumed.begin(), p.unconsumed.end());
    const auto finder = find_in_blocks(q, std::move(blocks), reaches);
    const bool whole = give_neighbours(*finder, asks, api::near_bytes_max, got.records);
    failures = finder->take_failures();
    got.cut = !whole;
    if (!whole) got.covered.add_missing(std::string(api::near_cut));
  };
  co_await env::offload(env_.loop, look, env::lane::search);
  note_unread(std::move(failures), got.covered);
  co_return std::move(got);
}

env::awaitable<said_costs> local_data::find_costs(const api::part_ask& what, const pinned_data& p,
                                                  std::string name) {
  said_costs said{line_costs(), p.covered};
  std::vector<std::string> failures;
  const auto look_with = [&](auto& finder) {
    for (const segment_ptr& s : p.stored.segments) finder.add(*s);
    for (const block_ref& b : p.unconsumed) finder.add(b);
    failures = finder.failures();
  };
  const auto look = [&] {
    if (what.streams) {
      stream_finder finder(what.q, *what.streams);
      look_with(finder);
      said.streams = std::make_shared<stream_costs>(finder.take());
      return;
    }
    cost_finder finder(what.q, std::move(name));
    look_with(finder);
    said.costs = finder.costs();
  };
  co_await env::offload(env_.loop, look, env::lane::search);
  note_unread(std::move(failures), said.covered);
  co_return std::move(said);
}

}  // namespace oklog::node
