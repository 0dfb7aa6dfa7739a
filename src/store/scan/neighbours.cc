#include "store/scan/neighbours.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "oklog/base/hash.h"
#include "oklog/record/pushed_labels.h"
#include "oklog/segment/block_reach.h"
#include "oklog/segment/erased_blocks.h"
#include "oklog/store/context.h"
#include "store/scan/scan_ids.h"

namespace oklog {
namespace {

constexpr std::size_t open_blocks_max = 256;
constexpr std::size_t label_sources_max = 100'000;
constexpr std::size_t open_text_max = 8 * 1024 * 1024;
// Many blocks can overlap: one for each topic, or a whole queue if some of its lines are late. The
// limit on blocks is this much higher for them.
constexpr std::size_t overlap_factor = 64;
// Costs in single lines of a columnar block: to open it, and to assemble its whole text.
constexpr unsigned opening_cost = 16;
constexpr unsigned whole_text_cost = 48;

std::uint64_t below(std::uint64_t ms, std::uint64_t reach) {
  return ms > reach ? ms - reach : 0;
}

ulid first_of(const id_run& run) {
  return ulid::make(run.ms, run.stream, run.seq);
}
ulid last_of(const id_run& run) {
  return ulid::make(run.ms, run.stream, run.seq + run.count - 1);
}

std::tuple<std::uint32_t, std::uint64_t, std::uint64_t> order_of_run(const id_run& run,
                                                                     std::uint64_t source,
                                                                     bool by_stream) {
  if (!by_stream) return {0, 0, run.ms};
  return {run.topic, source, run.ms};
}

// Several programs on one machine can have equal values for all of these labels.
bool only_names_machine(const label& l) {
  return l.name == host_label || l.name == sender_label || l.name == tenant_label;
}

// Labels decide which lines share a source, so the context may lack lines if they cannot be read.
labels_table labels_for_context(const block_ref& ref, const stream_labels& own,
                                std::vector<std::string>& failures) {
  const auto file = ref.labels ? ref.labels->get() : result<labels_table>(labels_table());
  if (file) return labels_of(ref, own);
  const std::string failure = "context: " + file.error().what;
  if (std::ranges::find(failures, failure) == failures.end()) failures.push_back(failure);
  return own.empty() ? nullptr : std::make_shared<const stream_labels>(own);
}

}  // namespace

std::uint64_t context_source(std::uint64_t stream, const label_set* labels, bool by_labels) {
  if (labels == nullptr) return stream;
  const bool is_logger = labels->find(scope_name_label) != nullptr;
  if (!is_logger && (!by_labels || std::ranges::all_of(labels->all(), only_names_machine))) {
    return stream;
  }
  // Version 0.4.0 asks for a process by the hash with seed 0, and expects only its loggers.
  std::uint64_t hash = is_logger ? 0 : 1;
  for (const label& l : labels->all()) {
    if (!is_scope_label(labels->all(), l.name)) hash = xxh3_64(l.value, xxh3_64(l.name, hash));
  }
  return hash | process_sources_min;
}

neighbours::neighbours(const query& q, std::vector<block_ref> blocks, std::uint64_t reaches,
                       std::size_t blocks_max)
    : q_(q),
      reach_ms_(reaches * static_cast<std::uint64_t>(context_reach.count())),
      blocks_max_(blocks_max),
      blocks_(std::move(blocks)),
      failed_(blocks_.size()) {
  std::map<std::string, std::vector<std::size_t>> by_topic;
  std::vector<std::size_t> all;
  for (std::size_t i = 0; i < blocks_.size(); ++i) {
    const std::string& topic = blocks_[i].topic;
    if (!topic.empty() && !q_.wants_topic(topic)) continue;
    if (is_closed_block(blocks_[i], q_.erased)) continue;
    by_topic[topic].push_back(i);
    all.push_back(i);
  }
  if (q_.context.all_streams) {
    add_row("", std::move(all));
    return;
  }
  // Blocks of many topics are asked for each.
  const std::vector<std::size_t> mixed = by_topic[""];
  for (auto& [topic, list] : by_topic) {
    if (!topic.empty()) list.insert(list.end(), mixed.begin(), mixed.end());
    add_row(topic, std::move(list));
  }
}

void neighbours::add_row(const std::string& topic, std::vector<std::size_t> blocks) {
  row& r = rows_[topic];
  r.by_min = blocks;
  r.by_max = std::move(blocks);
  std::sort(r.by_min.begin(), r.by_min.end(),
            [&](std::size_t a, std::size_t b) { return blocks_[a].min < blocks_[b].min; });
  std::sort(r.by_max.begin(), r.by_max.end(),
            [&](std::size_t a, std::size_t b) { return blocks_[a].max < blocks_[b].max; });
  ulid highest = ulid_min;
  for (const std::size_t i : r.by_min) {
    highest = std::max(highest, blocks_[i].max);
    r.highest.push_back(highest);
  }
  r.lowest.resize(r.by_max.size());
  ulid lowest = ulid_max;
  for (std::size_t i = r.by_max.size(); i-- > 0;) {
    lowest = std::min(lowest, blocks_[r.by_max[i]].min);
    r.lowest[i] = lowest;
  }
}

const neighbours::row& neighbours::row_of(const neighbourhood& of) const {
  const auto at = rows_.find(of.topic);
  // A topic without a block of its own lies in mixed ones.
  return at == rows_.end() ? rows_.find("")->second : at->second;
}

std::uint64_t neighbours::source_of(std::string_view topic, std::uint64_t stream,
                                    const labels_table& known) {
  const labels_ptr* const labels = known ? known->find(topic, stream) : nullptr;
  if (labels == nullptr) return stream;
  if (source_of_labels_.size() >= label_sources_max) source_of_labels_.clear();
  const auto [at, fresh] = source_of_labels_.try_emplace(*labels);
  if (fresh) at->second = context_source(0, labels->get());
  return at->second != 0 ? at->second : stream;
}

bool neighbours::may_hold(const neighbourhood& of, const block_ref& ref) {
  if (of.all() || !ref.streams) return true;
  if (!of.is_process()) return may_have_stream(ref, of.stream);
  const auto [sources, fresh] = sources_.try_emplace({ref.streams.get(), of.topic});
  if (fresh) {
    const labels_table labels = labels_for_context(ref, {}, failures_);
    for (const std::uint64_t stream : *ref.streams) {
      sources->second.push_back(source_of(of.topic, stream, labels));
    }
    std::ranges::sort(sources->second);
  }
  return std::ranges::binary_search(sources->second, of.stream);
}

// Reads the block's IDs only once, because the cache of open blocks may be too small for a queue.
bool neighbours::has_source(const neighbourhood& source, std::size_t block) {
  auto known = block_sources_.find(block);
  if (known == block_sources_.end()) {
    const open_block* const b = open(block);
    if (b == nullptr) return true;
    std::set<std::uint64_t> sources;
    for (const id_run& run : b->columns.runs) {
      if (!sources.insert(run.stream).second && b->columns.topics.size() == 1) continue;
      sources.insert(source_of(b->columns.topics[run.topic], run.stream, b->labels));
    }
    if (block_sources_.size() >= blocks_max_ * overlap_factor) block_sources_.clear();
    known = block_sources_.try_emplace(block, sources.begin(), sources.end()).first;
  }
  return std::ranges::binary_search(known->second, source.stream);
}

neighbours::block_use neighbours::plan_use(const neighbourhood& source, std::size_t block,
                                           const ulid& id, examined_blocks& examined) {
  if (++examined.all > blocks_max_ * overlap_factor) return block_use::stop;
  if (source.all()) return block_use::search;
  const block_ref& ref = blocks_[block];
  const bool overlaps = ref.min <= id && id <= ref.max;
  if (overlaps && !ref.streams && !has_source(source, block)) return block_use::skip;
  return ++examined.searched > blocks_max_ ? block_use::stop : block_use::search;
}

const std::vector<neighbours::placed_run>& neighbours::ordered_runs(open_block& b,
                                                                    const neighbourhood& of) {
  const bool by_stream = !of.all();
  std::vector<placed_run>& by_source = of.is_process() ? b.by_process : b.by_stream;
  std::vector<placed_run>& order = by_stream ? by_source : b.by_time;
  if (!order.empty()) return order;
  const auto source_of_run = [&](const id_run& run) {
    if (!of.is_process()) return run.stream;
    return source_of(b.columns.topics[run.topic], run.stream, b.labels);
  };
  const std::vector<id_run>& runs = b.columns.runs;
  std::uint32_t first = 0;
  for (std::uint32_t i = 0; i < runs.size(); first += runs[i++].count) {
    const bool wanted = by_stream || q_.wants_topic(b.columns.topics[runs[i].topic]);
    if (wanted && (b.erased.empty() || !b.erased[i])) {
      order.push_back({i, first, source_of_run(runs[i])});
    }
  }
  std::stable_sort(order.begin(), order.end(), [&](const placed_run& x, const placed_run& y) {
    return order_of_run(runs[x.run], x.source, by_stream) <
           order_of_run(runs[y.run], y.source, by_stream);
  });
  return order;
}

// Calls better(run, number of its first record) for the block's runs in the neighbourhood: those of
// the millisecond `ms`, and those of the nearest other one in that direction.
template <class Better>
void neighbours::look_into(const neighbourhood& of, std::size_t block, std::uint64_t ms,
                           bool forwards, Better&& better) {
  open_block* const b = open(block);
  if (b == nullptr) return;
  const bool by_stream = !of.all();
  const std::vector<std::string>& topics = b->columns.topics;
  const auto topic = std::find(topics.begin(), topics.end(), of.topic);
  if (by_stream && topic == topics.end()) return;
  const std::vector<placed_run>& order = ordered_runs(*b, of);
  const auto place = [&](const placed_run& r) {
    return order_of_run(b->columns.runs[r.run], r.source, by_stream);
  };
  const auto begin_of = [&](std::uint64_t at) {
    const id_run run{at, of.stream, 0, static_cast<std::uint32_t>(topic - topics.begin()), 0};
    return std::ranges::lower_bound(order, order_of_run(run, of.stream, by_stream), {}, place);
  };
  const auto ms_of = [b](const placed_run& r) { return b->columns.runs[r.run].ms; };
  auto begin = begin_of(ms);
  auto end = begin_of(ms + 1);
  if (forwards && end != begin_of(ulid::ms_max + 1)) end = begin_of(ms_of(*end) + 1);
  if (!forwards && begin != begin_of(0)) begin = begin_of(ms_of(*std::prev(begin)));
  for (; begin != end; ++begin) better(b->columns.runs[begin->run], begin->first);
}

std::optional<record_place> neighbours::next(const neighbourhood& of, const ulid& id) {
  const row& r = row_of(of);
  std::optional<record_place> best;
  examined_blocks looked;
  stopped_at_.reset();
  const auto begin = std::upper_bound(r.highest.begin(), r.highest.end(), id);
  for (auto i = static_cast<std::size_t>(begin - r.highest.begin()); i < r.by_min.size(); ++i) {
    const std::size_t block = r.by_min[i];
    const block_ref& ref = blocks_[block];
    if (ref.min.ms() > id.ms() + reach_ms_ || (best && best->id <= ref.min)) break;
    if (ref.max <= id || !may_hold(of, ref)) continue;
    const block_use use = plan_use(of, block, id, looked);
    if (use == block_use::skip) continue;
    if (use == block_use::stop) {
      stopped_at_ = std::max(id, ref.min);
      return std::nullopt;
    }
    look_into(of, block, id.ms(), true, [&](const id_run& run, std::uint32_t first) {
      if (last_of(run) <= id) return;
      const std::uint64_t skip = id < first_of(run) ? 0 : id.seq() + 1 - run.seq;
      const ulid found = ulid::make(run.ms, run.stream, run.seq + skip);
      if (found.ms() > id.ms() + reach_ms_ || (best && best->id <= found)) return;
      best = record_place{found, block, first + static_cast<std::uint32_t>(skip)};
    });
  }
  return best;
}

std::optional<record_place> neighbours::previous(const neighbourhood& of, const ulid& id) {
  const row& r = row_of(of);
  std::optional<record_place> best;
  examined_blocks looked;
  stopped_at_.reset();
  const auto end = std::lower_bound(r.lowest.begin(), r.lowest.end(), id);
  for (auto i = static_cast<std::size_t>(end - r.lowest.begin()); i-- > 0;) {
    const std::size_t block = r.by_max[i];
    const block_ref& ref = blocks_[block];
    if (ref.max.ms() < below(id.ms(), reach_ms_) || (best && ref.max <= best->id)) break;
    if (id <= ref.min || !may_hold(of, ref)) continue;
    const block_use use = plan_use(of, block, id, looked);
    if (use == block_use::skip) continue;
    if (use == block_use::stop) {
      stopped_at_ = std::min(id, ref.max);
      return std::nullopt;
    }
    look_into(of, block, id.ms(), false, [&](const id_run& run, std::uint32_t first) {
      if (id <= first_of(run)) return;
      const std::uint64_t skip = last_of(run) < id ? run.count - 1 : id.seq() - 1 - run.seq;
      const ulid found = ulid::make(run.ms, run.stream, run.seq + skip);
      if (found.ms() < below(id.ms(), reach_ms_) || (best && found <= best->id)) return;
      best = record_place{found, block, first + static_cast<std::uint32_t>(skip)};
    });
  }
  return best;
}

void neighbours::note_failure(std::size_t block, const error& why) {
  if (failed_[block]) return;
  failed_[block] = true;
  note_unreadable(blocks_[block], why);
  failures_.push_back("context: " + why.what);
}

result<> neighbours::load_columns(const block_ref& ref, open_block& b) {
  if (ref.memory) {
    b.columns = columns_of_batch(*ref.memory);
  } else {
    TRY_LET(const std::string_view bytes, read_header_frame(ref, buffer_));
    TRY_LET(b.columns, decode_columns(bytes));
  }
  TRY_LET(const erased_lines hidden, find_erased_lines(ref, q_.erased));
  b.erased = split_off_erased(b.columns.runs, hidden);
  if (q_.needs_labels()) b.labels = labels_for_context(ref, b.columns.labels, failures_);
  return {};
}

result<> neighbours::load_text(const block_ref& ref, open_block& b) {
  if (ref.memory) {
    b.text = ref.memory->text();
  } else {
    TRY(texts_.fetch(ref));
    TRY_LET(const block_header h, texts_.decode());
    b.text = texts_.take_text();
    if (h.records != ref.records)
      return fail(errc::corruption, "the block does not match the index");
    TRY(check_lines(b.columns, b.text));
  }
  for_all(b.columns, b.text,
          [&](const id_run&, const ulid&, const text_hit& at) { b.begins.push_back(at.begin); });
  text_bytes_ += b.text.size();
  return {};
}

neighbours::open_block* neighbours::open(std::size_t block) {
  if (failed_[block]) return nullptr;
  const auto known = where_.find(block);
  if (known != where_.end()) {
    open_.splice(open_.begin(), open_, known->second);
    return &open_.front().second;
  }
  open_block fresh;
  const auto loaded = load_columns(blocks_[block], fresh);
  if (!loaded) {
    note_failure(block, loaded.error());
    return nullptr;
  }
  while (open_.size() >= open_blocks_max) {
    text_bytes_ -= open_.back().second.text.size();
    where_.erase(open_.back().first);
    open_.pop_back();
  }
  open_.emplace_front(block, std::move(fresh));
  where_[block] = open_.begin();
  return &open_.front().second;
}

result<std::string_view> neighbours::single_line(const block_ref& ref, std::uint32_t record) {
  if (!columnar_) columnar_ = std::make_unique<columnar_block>();
  if (!columnar_->uses(ref)) columnar_->use(ref);
  TRY_LET(columns::reader* const reader, columnar_->open());
  if (record >= reader->lines())
    return fail(errc::corruption, "the block does not match the index");
  TRY(reader->some_lines({&record, 1}, line_));
  return std::string_view(line_).substr(0, line_.find('\n'));
}

result<std::string_view> neighbours::text_of(const record_place& at, open_block& b) {
  const block_ref& ref = blocks_[at.block];
  if (b.text.empty() && ref.columnar && b.line_costs < whole_text_cost) {
    b.line_costs += columnar_ && columnar_->uses(ref) ? 1 : opening_cost;
    return single_line(ref, at.record);
  }
  if (b.text.empty()) {
    TRY(load_text(ref, b));
    // The texts that were not used for longest go; their columns stay.
    for (auto i = open_.rbegin(); text_bytes_ > open_text_max && &i->second != &b; ++i) {
      text_bytes_ -= i->second.text.size();
      std::string().swap(i->second.text);
      i->second.begins = {};
      i->second.line_costs = 0;  // or blocks that take turns are assembled for each line
    }
  }
  const std::size_t begin = b.begins[at.record];
  const std::size_t end = at.record + 1 < b.begins.size() ? b.begins[at.record + 1] : b.text.size();
  return std::string_view(b.text).substr(begin, end - begin - 1);
}

std::optional<record_view> neighbours::view(const neighbourhood&, const record_place& at) {
  open_block* b = open(at.block);
  if (b == nullptr) return std::nullopt;
  const auto text = text_of(at, *b);
  if (!text) {
    note_failure(at.block, text.error());
    return std::nullopt;
  }
  std::uint32_t first = 0;
  for (const id_run& run : b->columns.runs) {
    if (at.record < first + run.count) {
      return record_view{
          at.id,
          b->columns.topics[run.topic],
          *text,
          continues(b->columns, at.record),
          b->labels ? b->labels->find(b->columns.topics[run.topic], run.stream) : nullptr,
          b->columns.added.of(at.record, text->size())};
    }
    first += run.count;
  }
  return std::nullopt;
}

std::unique_ptr<neighbour_finder> find_in_blocks(const query& q, std::vector<block_ref> blocks,
                                                 std::uint64_t reaches, std::size_t blocks_max) {
  return std::make_unique<neighbours>(q, std::move(blocks), reaches, blocks_max);
}

}  // namespace oklog
