#include "features/bucket/search/near_search.h"

#include <algorithm>
#include <limits>
#include <set>

#include "features/bucket/at_once.h"
#include "features/bucket/search/fetched_file.h"
#include "oklog/store/context.h"
#include "oklog/store/fetched_neighbours.h"

namespace oklog::bucket {
namespace {

constexpr std::size_t near_asks_at_once = 64;
// This must be enough for one match, which may need `context_blocks_max` blocks on each side.
constexpr std::uint64_t near_memory_min = std::uint64_t{16} * 1024 * 1024;

// Returns how far the context may extend, in multiples of `context_reach`.
std::uint64_t reaches_of(const std::vector<neighbour_ask>& asks) {
  std::uint64_t reaches = 1;
  for (const neighbour_ask& a : asks) {
    reaches = std::max<std::uint64_t>({reaches, a.before, a.after});
  }
  return reaches;
}

id_range ids_near(const std::vector<neighbour_ask>& asks) {
  const std::uint64_t reach = reaches_of(asks) * static_cast<std::uint64_t>(context_reach.count());
  id_range ids{ulid_max, ulid_min};
  for (const neighbour_ask& a : asks) {
    ids.min = std::min(ids.min, ulid::lowest(a.id.ms() - std::min(a.id.ms(), reach)));
    ids.max = std::max(ids.max, ulid::highest(std::min(a.id.ms() + reach, ulid::ms_max)));
  }
  return ids;
}

}  // namespace

env::awaitable<found_neighbours> near_search::find(std::vector<neighbour_ask> asks,
                                                   std::size_t bytes_max) {
  found_neighbours all;
  std::size_t bytes = 0;
  std::size_t at_once = near_asks_at_once;
  for (std::size_t begin = 0; begin < asks.size() && !all.cut;) {
    const std::size_t count = std::min(at_once, asks.size() - begin);
    const auto first = asks.begin() + static_cast<std::ptrdiff_t>(begin);
    const asks_type some(first, first + static_cast<std::ptrdiff_t>(count));
    auto found = co_await find_some(some, bytes_max - std::min(bytes, bytes_max));
    if (!found) {
      all.cut = count == 1;
      at_once = count / 2;
      continue;
    }
    for (batch& records : found->records) {
      bytes += records.bytes() + std::size_t{records.records()} * sizeof(ulid);
      all.records.push_back(std::move(records));
    }
    for (neighbour_stop stop : found->stops) {
      stop.ask += static_cast<std::uint32_t>(begin);
      all.stops.push_back(stop);
    }
    all.cut = found->cut;
    begin += count;
  }
  co_return std::move(all);
}

// Returns nullopt if the requests need too much memory.
env::awaitable<std::optional<found_neighbours>> near_search::find_some(const asks_type& asks,
                                                                       std::size_t bytes_max) {
  const std::uint64_t memory = std::max(reader_.memory() / 2, near_memory_min);
  if (held_bytes_ > memory / 2) {
    held_.clear();
    held_bytes_ = 0;
  }
  const std::uint64_t held_max = held_bytes_ + memory;
  for (std::size_t width = 1;;) {
    const auto look = [&] { return try_with_held(asks, bytes_max, width); };
    attempt a = co_await env::offload(reader_.env().loop, look, env::lane::search);
    const bool cancelled = co_await env::is_cancelled();
    if (a.wanted.empty() || cancelled) {
      a.found.cut = a.found.cut || cancelled || !a.failures.empty();
      co_return std::move(a.found);
    }
    for (const absent& w : a.wanted) {
      held_bytes_ +=
          w.topic == nullptr
              ? object_reader::open_bytes(*objects_[w.object])
              : held_.at(w.object).opened->segment().footer.blocks[w.block].header.bytes();
    }
    if (held_bytes_ > held_max) co_return std::nullopt;
    if (std::ranges::any_of(a.wanted, [](const absent& w) { return w.topic != nullptr; })) {
      width *= 2;
    }
    co_await fetch(a.wanted);
  }
}

// This function blocks.
near_search::attempt near_search::try_with_held(const asks_type& asks, std::size_t bytes_max,
                                                std::size_t width) const {
  std::vector<byte_range> misses;
  const auto probe = as_data_file(
      "", std::make_unique<fetched_file>(std::numeric_limits<std::uint64_t>::max(), &misses));
  std::vector<absent> absents;
  const auto finder =
      find_in_blocks(q_, list_blocks(ids_near(asks), probe, absents), reaches_of(asks));
  attempt a;
  a.found.cut = !give_neighbours(*finder, asks, bytes_max, a.found.records, a.found.stops);
  a.failures = finder->take_failures();
  std::vector<absent> missed;
  missed.reserve(misses.size());
  for (const byte_range& miss : misses) missed.push_back(absents[miss.offset]);
  a.wanted = nearest(asks, missed, width);
  return a;
}

// Lists the blocks for `ids`. An unfetched block refers to `probe` instead of a real file, and its
// offset is its index in `absents`.
std::vector<block_ref> near_search::list_blocks(const id_range& ids,
                                                const std::shared_ptr<data_file>& probe,
                                                std::vector<absent>& absents) const {
  std::vector<block_ref> refs;
  const auto add_absent = [&](const absent& what) {
    block_ref& ref = refs.emplace_back();
    ref.min = what.ids.min;
    ref.max = what.ids.max;
    if (what.topic != nullptr) ref.topic = *what.topic;
    ref.file = probe;
    ref.offset = absents.size();
    ref.header_frame_bytes = 1;
    absents.push_back(what);
  };
  for (std::size_t n = 0; n < objects_.size(); ++n) {
    const id_range whole = ids_of(*objects_[n]);
    if (whole.max < ids.min || ids.max < whole.min) continue;
    const auto held = held_.find(n);
    if (held == held_.end()) add_absent({n, 0, whole, nullptr});
    if (held == held_.end() || !held->second.opened) continue;
    const store_segment& segment = held->second.opened->segment();
    const store_footer& f = segment.footer;
    for (std::size_t i = 0; i < f.blocks.size(); ++i) {
      const block_header& h = f.blocks[i].header;
      if (h.max < ids.min || ids.max < h.min) continue;
      const auto block = held->second.blocks.find(i);
      if (block == held->second.blocks.end()) {
        add_absent({n, i, {h.min, h.max}, &f.topics[f.blocks[i].topic]});
        refs.back().streams = f.blocks[i].streams;
        refs.back().labels = segment.streams;
      } else if (block->second.records > 0) {
        refs.push_back(block->second);
      }
    }
  }
  return refs;
}

// Returns up to `width` missing blocks on each side of each match, and at least one if any exist.
std::vector<near_search::absent> near_search::nearest(const asks_type& asks,
                                                      const std::vector<absent>& missed,
                                                      std::size_t width) {
  std::set<std::size_t> chosen;
  const auto choose = [&](const neighbour_ask& ask, bool up) {
    std::vector<std::size_t> side;
    for (std::size_t i = 0; i < missed.size(); ++i) {
      const absent& m = missed[i];
      const bool of_topic = m.topic == nullptr || ask.of.all() || *m.topic == ask.of.topic;
      if (of_topic && (up ? ask.id < m.ids.max : m.ids.min < ask.id)) side.push_back(i);
    }
    std::stable_sort(side.begin(), side.end(), [&](std::size_t a, std::size_t b) {
      return up ? missed[a].ids.min < missed[b].ids.min : missed[b].ids.max < missed[a].ids.max;
    });
    side.resize(std::min(side.size(), width));
    chosen.insert(side.begin(), side.end());
  };
  for (const neighbour_ask& ask : asks) {
    if (ask.before > 0) choose(ask, false);
    if (ask.after > 0) choose(ask, true);
  }
  if (chosen.empty() && !missed.empty()) chosen.insert(0);
  std::vector<absent> found;
  found.reserve(chosen.size());
  for (const std::size_t i : chosen) found.push_back(missed[i]);
  return found;
}

env::awaitable<void> near_search::fetch(const std::vector<absent>& wanted) {
  std::map<std::size_t, std::vector<std::size_t>> by_object;
  for (const absent& w : wanted) {
    std::vector<std::size_t>& blocks = by_object[w.object];
    if (w.topic != nullptr) blocks.push_back(w.block);
  }
  const std::vector<std::pair<std::size_t, std::vector<std::size_t>>> jobs(by_object.begin(),
                                                                           by_object.end());
  const std::vector<std::uint64_t> counted_already(jobs.size());
  const numbered_task task = [&](std::size_t i) {
    return fetch_of_object(jobs[i].first, jobs[i].second);
  };
  co_await run_at_once(reader_.env().loop, counted_already, 0, task);
}

// Opens the object if `blocks` is empty, and otherwise fetches those blocks.
env::awaitable<void> near_search::fetch_of_object(std::size_t object,
                                                  const std::vector<std::size_t>& blocks) {
  held_object& held = held_[object];
  const object_ptr& stored = objects_[object];
  if (blocks.empty()) {
    const result<segment_ptr> segment = co_await reader_.open(*stored);
    if (segment) held.opened = std::make_unique<opened_object>(reader_, stored, *segment);
    if (!segment) reader_.note_gap(stored, ids_of(*stored), segment.error());
    co_return;
  }
  std::vector<block_ref*> refs;
  refs.reserve(blocks.size());
  for (const std::size_t i : blocks) {
    refs.push_back(&(held.blocks[i] = held.opened->segment().block(i)));
  }
  co_await held.opened->fetch(std::move(refs));
}

}  // namespace oklog::bucket
