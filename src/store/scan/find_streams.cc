#include "oklog/store/find_streams.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "oklog/record/erased_records.h"
#include "store/erase/erased_shares.h"
#include "store/scan/scan_labels.h"

namespace oklog {
namespace {

// Estimates the cost of `lines` of the lines in `whole`, assuming that all have the same length.
line_cost some_lines_of(const line_cost& whole, std::uint64_t lines) {
  const double share = static_cast<double>(lines) / static_cast<double>(whole.lines);
  return {lines,
          static_cast<std::uint64_t>(std::llround(static_cast<double>(whole.bytes) * share))};
}

line_cost without_line_feeds(const line_cost& all) {
  return {all.lines, all.bytes - std::min(all.bytes, all.lines)};
}

// Returns the text size of each run, or nullopt if the runs do not match the unerased records.
std::optional<std::vector<std::uint64_t>> measure_runs(const batch& records,
                                                       const std::vector<id_run>& runs,
                                                       const erased_records* erased) {
  std::vector<std::uint64_t> bytes(runs.size());
  std::size_t run = 0;
  std::uint32_t seen = 0;
  bool fits = true;
  records.for_each([&](const record_view& r) {
    if (erased != nullptr && erased->has(r)) return;
    fits = fits && run < runs.size() && runs[run].stream == r.id.stream();
    if (!fits) return;
    bytes[run] += r.text.size();
    if (++seen < runs[run].count) return;
    ++run;
    seen = 0;
  });
  if (!fits || run < runs.size()) return std::nullopt;
  return bytes;
}

auto start_of_run(const id_run& run) {
  return std::tuple(run.topic, run.ms, run.stream, run.seq);
}

// Returns whether `others`, which are sorted by their start, contain all IDs of `run`.
bool is_run_among(id_run run, const std::vector<id_run>& others) {
  const std::uint64_t end = run.seq + run.count;
  while (run.seq < end) {
    auto at = std::ranges::upper_bound(others, start_of_run(run), {}, start_of_run);
    if (at == others.begin()) return false;
    --at;
    if (at->topic != run.topic || at->ms != run.ms || at->stream != run.stream) return false;
    if (at->seq + at->count <= run.seq) return false;
    run.seq = at->seq + at->count;
  }
  return true;
}

bool spend(std::uint64_t& left, std::uint64_t amount) {
  if (amount > left) return false;
  left -= amount;
  return true;
}

}  // namespace

std::optional<stream_costs::name_view> stream_finder::choose(std::string_view topic,
                                                             std::uint64_t stream,
                                                             const stream_labels* some,
                                                             const stream_labels* others) const {
  if (!q_.wants_topic(topic)) return std::nullopt;
  const where_clause::choice choice =
      q_.where.narrow(q_.where.decide(topic, stream, some, others), topic);
  if (q_.where.without_text(choice) == wanted::no) return std::nullopt;
  return stream_costs::name_view{topic, choice.by};
}

result<block_columns> stream_finder::read_columns(const block_ref& block, line_cost& rest) {
  result<block_columns> columns = ids_of_block(block, buffer_);
  const result<line_cost> left =
      columns ? drop_erased_runs(q_, block, columns->runs) : result<line_cost>(columns.error());
  if (!left) {
    note_unreadable(block, left.error());
    failures_.push_back(left.error().what);
    return left.error();
  }
  rest = without_line_feeds(*left);
  return columns;
}

void stream_finder::add(const store_segment& segment) {
  if (segment.footer.max < q_.from || q_.to < segment.footer.min) return;
  std::shared_ptr<const stream_table> table;
  if (segment.streams && left_.stream_tables) {
    auto read = segment.streams->table();
    if (read) table = std::move(*read);
    if (!read) failures_.push_back(segment.name + ": " + read.error().what);
  }
  const erased_shares erased(q_, segment, failures_);
  for (std::uint32_t topic = 0; topic < segment.footer.topics.size(); ++topic) {
    if (q_.wants_topic(segment.footer.topics[topic]))
      add_topic(segment, topic, table.get(), erased);
  }
}

stream_finder::topic_blocks stream_finder::blocks_of(const store_segment& segment,
                                                     std::uint32_t topic,
                                                     const erased_shares& erased) const {
  const std::vector<store_block>& all = segment.footer.blocks;
  const auto first =
      std::ranges::partition_point(all, [topic](const store_block& b) { return b.topic < topic; });
  topic_blocks found;
  for (auto b = first; b != all.end() && b->topic == topic; ++b) {
    const block_header& h = b->header;
    const auto number = static_cast<std::size_t>(b - all.begin());
    const line_cost rest = erased.rest_of(number, h);
    if (rest.lines == 0) continue;
    found.whole.add(without_line_feeds(rest));
    found.first_ms = std::min(found.first_ms, h.min.ms());
    found.last_ms = std::max(found.last_ms, h.max.ms());
    if (h.max < q_.from || q_.to < h.min) continue;
    found.meeting.push_back(number);
  }
  return found;
}

// If `table` is null, all lines are treated as one stream.
stream_finder::wanted_streams stream_finder::streams_of(std::string_view topic_name,
                                                        std::uint32_t topic,
                                                        const stream_table* table,
                                                        const line_cost& whole,
                                                        const erased_shares& erased) const {
  wanted_streams streams;
  if (table == nullptr) {
    if (const auto name = choose(topic_name, 0, nullptr, nullptr)) streams[0] = {*name, whole};
    return streams;
  }
  auto at = std::ranges::lower_bound(table->shares, topic, {}, &stream_share::topic);
  for (; at != table->shares.end() && at->topic == topic; ++at) {
    const stream_share& s = *at;
    const auto name = choose(topic_name, s.stream, &table->labels, nullptr);
    const line_cost rest = erased.rest_of(s);
    if (name && rest.lines > 0) streams[s.stream] = {*name, without_line_feeds(rest)};
  }
  return streams;
}

void stream_finder::add_topic(const store_segment& segment, std::uint32_t topic,
                              const stream_table* table, const erased_shares& erased) {
  const topic_blocks blocks = blocks_of(segment, topic, erased);
  if (blocks.meeting.empty()) return;
  wanted_streams streams =
      streams_of(segment.footer.topics[topic], topic, table, blocks.whole, erased);
  if (streams.empty()) return;
  const auto is_wanted = [&](std::uint64_t id) { return table == nullptr || streams.contains(id); };
  std::vector<std::size_t> holders;
  std::uint64_t lines = 0;
  for (const std::size_t i : blocks.meeting) {
    const store_block& b = segment.footer.blocks[i];
    if (b.streams && std::ranges::none_of(*b.streams, is_wanted)) continue;
    holders.push_back(i);
    lines += b.header.records;
  }
  const bool inside = in_range(blocks.first_ms) && in_range(blocks.last_ms);
  if (inside && axis_.bucket_of(blocks.first_ms) == axis_.bucket_of(blocks.last_ms)) {
    for (auto& [id, s] : streams) s.spans[axis_.bucket_of(blocks.first_ms)] = s.whole;
  } else if (spend(inside ? left_.inner_ids : left_.edge_ids, lines)) {
    for (const std::size_t i : holders) {
      count_ids(segment.block(i), table == nullptr, streams);
    }
  } else {
    estimate(segment.footer, blocks, streams);
  }
  for (auto& [id, s] : streams) {
    for (auto& [span, cost] : s.spans) cost = some_lines_of(s.whole, cost.lines);
    add_recent(id, s);
  }
}

void stream_finder::add_recent(std::uint64_t id, const wanted_stream& stream) {
  constexpr std::size_t streams_max = 8192;
  constexpr std::size_t spans_max = 100'000;
  if (recent_.size() >= streams_max || recent_spans_ >= spans_max) flush_recent();
  const auto& [topic, labels] = stream.name;
  const auto [at, fresh] = recent_.try_emplace(id);
  auto& [name, spans] = at->second;
  if (fresh) name = {std::string(topic), labels != nullptr ? std::optional(*labels) : std::nullopt};
  const bool same =
      name.topic == topic && (labels != nullptr ? name.labels == *labels : !name.labels);
  if (!same) return found_.add(stream.name, stream.spans);
  for (const auto& [span, cost] : stream.spans) spans[span].add(cost);
  recent_spans_ += stream.spans.size();
}

void stream_finder::flush_recent() {
  for (const auto& [id, stream] : recent_) found_.add(stream.name, stream.spans);
  recent_.clear();
  recent_spans_ = 0;
}

stream_costs stream_finder::take() {
  flush_recent();
  return std::move(found_);
}

void stream_finder::count_ids(const block_ref& block, bool as_one_stream, wanted_streams& streams) {
  line_cost rest;
  const auto columns = read_columns(block, rest);
  if (!columns) return;
  for (const id_run& run : columns->runs) {
    if (!in_range(run.ms)) continue;
    const auto at = streams.find(as_one_stream ? 0 : run.stream);
    if (at != streams.end()) at->second.spans[axis_.bucket_of(run.ms)].lines += run.count;
  }
}

// Assumes that the lines of a block are spread evenly over its time range.
std::map<std::uint32_t, double> stream_finder::lines_by_span(const store_footer& footer,
                                                             const topic_blocks& blocks) const {
  std::map<std::uint32_t, double> lines;
  for (const std::size_t i : blocks.meeting) {
    const block_header& h = footer.blocks[i].header;
    const double per_ms = h.records / static_cast<double>(h.max.ms() - h.min.ms() + 1);
    const std::uint64_t end = std::min(h.max.ms(), q_.to.ms()) + 1;
    for (std::uint64_t ms = std::max(h.min.ms(), q_.from.ms()); ms < end;) {
      const std::uint32_t span = axis_.bucket_of(ms);
      const std::uint64_t span_end = axis_.begin_ms + (span + 1ULL) * axis_.width_ms;
      const std::uint64_t next = span + 1 == axis_.buckets ? end : std::min(end, span_end);
      lines[span] += per_ms * static_cast<double>(next - ms);
      ms = next;
    }
  }
  return lines;
}

// Rounds the running total up, so that no stream disappears.
void stream_finder::estimate(const store_footer& footer, const topic_blocks& blocks,
                             wanted_streams& streams) const {
  const std::map<std::uint32_t, double> of_topic = lines_by_span(footer, blocks);
  for (auto& [id, s] : streams) {
    const double share =
        static_cast<double>(s.whole.lines) / static_cast<double>(blocks.whole.lines);
    double due = 0;
    std::uint64_t given = 0;
    for (const auto& [span, lines] : of_topic) {
      due += lines * share;
      const auto total = std::min(static_cast<std::uint64_t>(std::ceil(due)), s.whole.lines);
      if (total > given) s.spans[span].lines = total - given;
      given = total;
    }
  }
}

// If the text is over budget or unreadable, all lines are assumed to have the same length.
std::vector<std::uint64_t> stream_finder::bytes_of_runs(const block_ref& block,
                                                        const std::vector<id_run>& runs,
                                                        const line_cost& rest) {
  const auto of_another_stream = [&](const id_run& r) { return r.stream != runs[0].stream; };
  if (std::ranges::any_of(runs, of_another_stream) && spend(left_.text_bytes, block.raw_bytes)) {
    const result<batch> records = load_block(block);
    auto measured = records ? measure_runs(*records, runs, q_.erased.get()) : std::nullopt;
    if (measured) return std::move(*measured);
  }
  std::vector<std::uint64_t> bytes(runs.size());
  for (std::size_t i = 0; i < runs.size(); ++i) {
    bytes[i] = some_lines_of(rest, runs[i].count).bytes;
  }
  return bytes;
}

// Returns the stored IDs in the block's time range, sorted by their start. Their topics are
// numbered as in `queued`.
std::vector<id_run> stream_finder::stored_runs(const block_ref& unconsumed,
                                               const block_columns& queued,
                                               std::span<const segment_ptr> stored) {
  const ulid from = std::max(unconsumed.min, q_.from);
  const ulid to = std::min(unconsumed.max, q_.to);
  std::vector<id_run> runs;
  for (const segment_ptr& segment : stored) {
    const store_footer& footer = segment->footer;
    if (footer.max < from || to < footer.min) continue;
    for (std::size_t i = 0; i < footer.blocks.size(); ++i) {
      const block_header& h = footer.blocks[i].header;
      if (h.max < from || to < h.min) continue;
      const auto topic = std::ranges::find(queued.topics, footer.topics[footer.blocks[i].topic]);
      if (topic == queued.topics.end() || !spend(left_.overlap_ids, h.records)) continue;
      const result<block_columns> columns = ids_of_block(segment->block(i), buffer_);
      if (!columns) continue;  // The queued copy of these lines is counted.
      for (id_run run : columns->runs) {
        run.topic = static_cast<std::uint32_t>(topic - queued.topics.begin());
        if (from.ms() <= run.ms && run.ms <= to.ms()) runs.push_back(run);
      }
    }
  }
  std::ranges::sort(runs, {}, start_of_run);
  return runs;
}

void stream_finder::add(const block_ref& unconsumed, std::span<const segment_ptr> stored) {
  if (unconsumed.max < q_.from || q_.to < unconsumed.min || unconsumed.records == 0) return;
  line_cost rest;
  const auto columns = read_columns(unconsumed, rest);
  if (!columns) return;
  const std::vector<std::uint64_t> bytes = bytes_of_runs(unconsumed, columns->runs, rest);
  const std::vector<id_run> counted = stored_runs(unconsumed, *columns, stored);
  std::map<std::pair<std::uint32_t, std::uint64_t>, stream_costs::spans> by_stream;
  for (std::size_t i = 0; i < columns->runs.size(); ++i) {
    const id_run& run = columns->runs[i];
    if (!in_range(run.ms) || is_run_among(run, counted)) continue;
    by_stream[{run.topic, run.stream}][axis_.bucket_of(run.ms)].add({run.count, bytes[i]});
  }
  std::shared_ptr<const stream_labels> of_file;
  if (unconsumed.labels) {
    auto read = unconsumed.labels->get();
    if (read) of_file = std::move(*read);  // Otherwise, the labels are reported as unknown.
  }
  for (const auto& [id, spans] : by_stream) {
    const auto name = choose(columns->topics[id.first], id.second, &columns->labels, of_file.get());
    if (name) found_.add(*name, spans);
  }
}

}  // namespace oklog
