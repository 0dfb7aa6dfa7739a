#include "node/query/match_sender.h"

#include <algorithm>
#include <map>
#include <utility>

#include "node/query/table_budget.h"
#include "oklog/query/shape_table.h"
#include "oklog/store/answer_merge.h"

namespace oklog::node {
namespace {

// Returns about one batch of matches, or two if a long record does not fit into the first.
std::vector<batch> take_batches(scan& from, const api::part_ask& what) {
  std::vector<batch> all(1);
  time_histogram counts({}, what.counted());
  const bool stand_ins = what.hashes && counts.reads_lines();
  from.take_records([&](const record_view& r) {
    const std::string hash = what.hashes && !stand_ins ? hash_text(r.text) : std::string();
    record_view given{r.id, r.topic, what.hashes ? std::string_view(hash) : r.text, r.continuation};
    if (stand_ins) given.text = counts.stand_in(r);
    if (!what.hashes) given.added = r.added;
    if (!all.back().has_room_for(given)) all.emplace_back();
    all.back().add(given);
    if (r.labels != nullptr) all.back().label(r.topic, r.id.stream(), *r.labels);
    return all.size() == 1 && all.back().bytes() < api::part_block_bytes &&
           all.back().records() < api::part_block_records;
  });
  return all;
}

// Remembers the ID from which each partition was reported as unreadable. Another store reads the
// rest of the partition, so only an earlier block needs another report.
class unread_parts {
 public:
  unread_parts(const store_snapshot& stored, output_order order) : stored_(stored), order_(order) {}

  // Returns nullopt if an earlier report covers the block.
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

}  // namespace

match_sender::match_sender(env::environment env, const api::part_ask& what, supply_maker supply,
                           scan_options options, const store_snapshot* stored, batch_sink& to)
    : env_(env),
      what_(what),
      supply_(std::move(supply)),
      options_(std::move(options)),
      stored_(stored),
      to_(to) {}

env::awaitable<result<answer_summary>> match_sender::send() {
  query q = what_.q;
  q.context = {};
  std::optional<answer_summary> summed;
  if (what_.hashes && what_.sums) {
    CO_TRY_LET(summed, co_await send_sums());
  }
  if (summed) q.from = ulid::lowest(what_.sums->before_ms);
  if (summed && q.to < q.from) co_return std::move(*summed);
  scan_options options = options_;
  options.as_records = true;
  options.unread_apart = stored_ != nullptr;
  range_search search(env_, q, supply_(q), std::move(options), nullptr, &to_);
  while (!search.done()) {
    CO_TRY(co_await search.begin_span());
    CO_TRY(co_await send_span(search));
    search.end_span();
  }
  answer_summary all = search.summary();
  if (summed) {
    all.covered.add(summed->covered);
    all.stats.add(summed->stats);
  }
  co_return std::move(all);
}

env::awaitable<result<>> match_sender::send_span(range_search& search) {
  scan& from = *search.current();
  std::optional<unread_parts> parts;
  if (stored_ != nullptr) parts.emplace(*stored_, from.order());
  result<> given;
  std::size_t said = 0;
  if (const auto reached = from.reached()) to_.note_reached(*reached);
  while (given && !from.done()) {
    co_await search.advance();
    to_.note_progress();
    if (parts) {
      given = co_await send_unread(from, *parts, to_);
    } else if (said < from.covered().missing.size()) {
      api::unread_part lacks;
      lacks.kind = from.covered().missing[said].kind;
      lacks.why = from.covered().missing[said++].text;
      given = co_await to_.unread(std::move(lacks));
    }
    while (given && from.has_output()) {
      const auto take = [&] { return take_batches(from, what_); };
      std::vector<batch> all = co_await env::offload(env_.loop, take);
      for (batch& records : all) {
        if (given && !records.empty()) given = co_await to_.put(std::move(records));
      }
    }
    if (const auto reached = from.reached()) to_.note_reached(*reached);
    const bool stopped = co_await env::is_cancelled();
    if (given && stopped) given = fail(errc::cancelled, "the client has disconnected");
  }
  co_await search.stop_span();
  co_return given;
}

// Returns nullopt if the matches must be sent individually, because the totals do not fit in a
// frame or in memory, or because an unreadable block must be read from another store.
env::awaitable<result<std::optional<answer_summary>>> match_sender::send_sums() {
  query q = what_.q;
  q.context = {};
  q.to = std::min(q.to, ulid::highest(what_.sums->before_ms - 1));
  count_question asked = what_.counted();
  asked.memory = what_.memory;
  time_histogram counts(what_.sums->axis, std::move(asked));
  scan_options options = options_;
  options.on_unread = {};
  range_search search(env_, q, supply_(q), std::move(options), &counts, &to_);
  table_charge charge(what_.memory);
  if (what_.by && !charge.reserve()) co_return std::nullopt;
  bool fits = true;
  bool scanned = false;
  const std::function<bool()> has_room = [&] {
    if (!std::exchange(scanned, true)) return true;  // The reservation covers the first tasks.
    fits = fits && charge.set(counts, &search.current()->counts());
    return fits;
  };
  while (!search.done() && !counts.full()) {
    CO_TRY(co_await search.begin_span());
    CO_TRY(co_await count_span(search, has_room));
    if (!has_room()) co_return std::nullopt;
    scan& counted = *search.current();
    if (stored_ != nullptr && !counted.covered().missing.empty()) co_return std::nullopt;
    const auto add = [&] { counts.add(counted.take_counts()); };
    co_await env::offload(env_.loop, add);
    search.end_span();
  }
  const auto pack = [&] {
    std::string bytes = counts.pack();
    const auto* const shapes = counts.table_as<shape_table>();
    if (what_.shape_services && shapes != nullptr) shapes->pack_services(bytes);
    return bytes;
  };
  std::string packed = co_await env::offload(env_.loop, pack);
  if (packed.size() > api::part_frame_bytes_max) co_return std::nullopt;
  CO_TRY(co_await to_.put_sums(std::move(packed)));
  co_return search.summary();
}

// Runs a counting scan until it finishes or its totals can no longer be used.
env::awaitable<result<>> match_sender::count_span(range_search& search,
                                                  const std::function<bool()>& has_room) {
  const scan& from = *search.current();
  const auto needs_help = [&] { return stored_ != nullptr && !from.covered().missing.empty(); };
  bool stopped = false;
  while (!from.done() && !stopped && !needs_help() && !from.counts().full() && has_room()) {
    co_await search.advance();
    to_.note_progress();
    stopped = co_await env::is_cancelled();
  }
  co_await search.stop_span();
  if (stopped) co_return fail(errc::cancelled, "the client has disconnected");
  co_return result<>{};
}

}  // namespace oklog::node
