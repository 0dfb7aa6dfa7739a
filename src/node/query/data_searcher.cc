#include "node/query/data_searcher.h"

#include <algorithm>
#include <set>

#include "node/query/disk_supply.h"
#include "node/query/match_sender.h"
#include "node/store/storer.h"
#include "oklog/store/context.h"
#include "oklog/store/fetched_neighbours.h"
#include "oklog/store/find_costs.h"
#include "oklog/store/find_streams.h"
#include "oklog/store/select.h"

namespace oklog::node {
namespace {

constexpr unsigned unread_lines_max = 10;  // The limit on log messages per second.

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
    // Report unlabelled lines now, because a limit may end the search before it finds any (K28).
    const store_footer& f = segment->footer;
    if (q.where.asks_labels_alone() && f.streams.labels.count < f.digest.count)
      stats.unlabelled = true;
  }
  return stats;
}

}  // namespace

data_searcher::data_searcher(env::environment env, storer* st, metrics_registry& registry)
    : env_(env),
      st_(st),
      damaged_filters_(registry.make_counter("oklog_store_damaged_filters_total",
                                             "Failed reads of a segment's filters. In each case, "
                                             "all of the segment's blocks were searched instead.")),
      unread_blocks_(registry.make_counter("oklog_unread_blocks_total",
                                           "Blocks on this node that queries could not read.")) {}

std::size_t data_searcher::blocks_at_once() const {
  return st_ ? st_->options().search_blocks_max : store_options().search_blocks_max;
}

std::size_t data_searcher::context_blocks() const {
  return st_ ? st_->options().context_blocks_max : context_blocks_max;
}

// Filtering by topic examines every index entry, so it runs on the pool.
env::awaitable<query_stats> data_searcher::estimate(const query& q, const pinned_data& p) {
  const auto count = [&] { return stats_from_indexes(q, p); };
  if (!q.asks_topics()) co_return count();
  co_return co_await env::offload(env_.loop, count);
}

env::awaitable<id_stretches> data_searcher::queued(const query& q, const pinned_data& p) {
  if (p.unconsumed.empty()) co_return id_stretches();
  const auto look = [&] { return queued_stretches(p.unconsumed, q); };
  co_return co_await env::offload(env_.loop, look);
}

scan_options data_searcher::scan_options_for(std::size_t memory) {
  scan_options options;
  options.pending_bytes_max = memory;
  options.clock = &env_.clock;
  if (st_ != nullptr) options.disabled = st_->options().disabled_shortcuts;
  options.on_unread = [this](const std::string& why) { note_unread(why); };
  return options;
}

// A failing disk must not flood the log.
void data_searcher::note_unread(const std::string& why) {
  unread_blocks_.add();
  if (env_.clock.boot() - unread_since_ >= std::chrono::seconds(1)) {
    unread_since_ = env_.clock.boot();
    unread_lines_ = 0;
  }
  if (++unread_lines_ > unread_lines_max) return;
  env_.log.error("a query could not read a block", {{"err", why}});
}

void data_searcher::note_unread(std::vector<std::string> reasons, coverage& covered) {
  for (std::string& why : reasons) {
    note_unread(why);
    covered.add_missing(gap_kind::unreadable, std::move(why));
  }
}

void data_searcher::prepare_for(const time_histogram& counts) {
  if (counts.accepts(batch_kind::patterns) && st_ != nullptr) st_->log().keep_shapes();
}

std::unique_ptr<block_supplier> data_searcher::supply(const query& q, const pinned_data& p,
                                                      std::size_t blocks_at_once,
                                                      batch_sink* sink) {
  const auto on_damaged_filters = [this](const error& e) {
    damaged_filters_.add();
    env_.log.error("cannot read the filters of a segment; searching all of its blocks instead",
                   {{"err", e.what}});
  };
  return std::make_unique<disk_supply>(env_, q, p, blocks_at_once, sink, on_damaged_filters);
}

env::awaitable<result<answer_summary>> data_searcher::send_matches(const api::part_ask& what,
                                                                   api::half h,
                                                                   const pinned_data& p,
                                                                   std::size_t memory,
                                                                   batch_sink& to) {
  const store_snapshot* const stored = h == api::half::store ? &p.stored : nullptr;
  if (what.sums) prepare_for(time_histogram({}, what.counted()));
  const supply_maker blocks = [&](const query& q) { return supply(q, p, blocks_at_once(), &to); };
  match_sender sender(env_, what, blocks, scan_options_for(memory), stored, to);
  CO_TRY_LET(answer_summary all, co_await sender.send());
  // A store has already reported its gaps when it was pinned.
  if (stored == nullptr) {
    for (const coverage_gap& gap : p.covered.missing) all.covered.add_missing(gap);
  }
  co_return std::move(all);
}

namespace {

// The ID ranges that may contain context lines. The matches can be months apart.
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

env::awaitable<api::near_answer> data_searcher::find_near(const query& q, const pinned_data& p,
                                                          const std::vector<neighbour_ask>& asks) {
  api::near_answer got;
  std::vector<std::string> failures;
  const std::size_t blocks_max = context_blocks();
  const auto look = [&] {
    std::uint64_t reaches = 1;
    for (const neighbour_ask& a : asks) {
      reaches = std::max<std::uint64_t>({reaches, a.before, a.after});
    }
    const near_ids near(asks, reaches * static_cast<std::uint64_t>(context_reach.count()));
    std::vector<block_ref> blocks = near.blocks_of(p.stored);
    blocks.insert(blocks.end(), p.unconsumed.begin(), p.unconsumed.end());
    const auto finder = find_in_blocks(q, std::move(blocks), reaches, blocks_max);
    const bool whole = give_neighbours(*finder, asks, api::near_bytes_max, got.records, got.stops);
    failures = finder->take_failures();
    got.cut = !whole;
    if (!whole) got.covered.add_missing(gap_kind::context_limit, std::string(api::near_cut));
  };
  co_await env::offload(env_.loop, look, env::lane::search);
  note_unread(std::move(failures), got.covered);
  co_return std::move(got);
}

env::awaitable<said_costs> data_searcher::find_costs(const api::part_ask& what,
                                                     const pinned_data& p, std::string name) {
  said_costs said{line_costs(), p.covered};
  std::vector<std::string> failures;
  const auto look_with = [&](auto& finder, const auto&... counted) {
    for (const segment_ptr& s : p.stored.segments) finder.add(*s);
    for (const block_ref& b : p.unconsumed) finder.add(b, counted...);
    failures = finder.failures();
  };
  const auto look = [&] {
    if (what.streams) {
      stream_finder finder(what.q, *what.streams);
      look_with(finder, p.stored.segments);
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
