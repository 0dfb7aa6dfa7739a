#include "oklog/store/select.h"

#include <algorithm>
#include <set>

#include "oklog/query/search_filter.h"
#include "oklog/query/sort/id_set.h"
#include "oklog/segment/filter_reader.h"
#include "oklog/store/filter_question.h"
#include "oklog/store/segment_erasure.h"
#include "store/scan/list_sieve.h"
#include "store/scan/shape_sieve.h"
#include "store/summary/summary_counts.h"

namespace oklog {
namespace {

// Summarizes what the labels of a file's streams mean for the query.
struct streams_look {
  bool some = false;     // The records of at least one stream may match.
  bool unknown = false;  // The labels of some streams are unknown.
  // The conditions that can only be met by the text, in every stream.
  where_clause::condition_bits open = ~where_clause::condition_bits{0};
  search_state tests = {};  // What is known about the search's tests in every stream.
  // In some streams, these conditions and tests need only their words_in_formats().
  where_clause::condition_bits formatted = 0;
  test_bits formatted_tests = 0;

  void take_with_format(where_clause::choice of, const search_filter* search) {
    formatted |= of.formatted;
    of.unwritten &= ~of.formatted;
    for (std::size_t i = 0; search != nullptr && i < search->size(); ++i) {
      const field_condition* const test = search->condition(i);
      if (test == nullptr || of.tests.decides(i) || !test->needs_format_words(of.by)) continue;
      formatted_tests |= test_bits{1} << i;
      of.tests.by_text |= test_bits{1} << i;
    }
    take(of);
  }

  void take(const where_clause::choice& of) {
    if (of.is == wanted::no) return;
    unknown = unknown || of.is == wanted::unknown || of.by == nullptr;
    if (of.is == wanted::unknown && of.open == 0) return;
    tests = some ? tests.common(of.tests) : of.tests;
    some = true;
    open &= of.by_words();
  }
};

using id_parts = std::shared_ptr<const std::vector<std::string>>;

// Returns the words of the literals that may lie within IDs. Returns null if there are none, or if
// looking for them would not pay because they are many or so short that most IDs contain one.
id_parts id_parts_of(const needed& literals) {
  constexpr std::size_t short_parts_max = 16;
  constexpr std::size_t long_part_bytes =
      32;  // This is usually a whole ID, which is found quickly.
  constexpr std::size_t part_bytes_min = 3;
  std::set<std::string> parts;
  for (const needed_literal& literal : literals.literals()) {
    for (const auto* pieces : {&literal.in_ascii, &literal.elsewhere}) {
      for (const std::string& piece : *pieces) {
        for (std::string& part : filter_reader::id_parts_of(piece)) {
          if (part.size() < part_bytes_min) return nullptr;
          parts.insert(std::move(part));
        }
      }
    }
  }
  const auto is_short = [](const std::string& part) { return part.size() < long_part_bytes; };
  const auto short_parts = static_cast<std::size_t>(std::ranges::count_if(parts, is_short));
  if (parts.empty() || short_parts > short_parts_max) return nullptr;
  return std::make_shared<const std::vector<std::string>>(parts.begin(), parts.end());
}

bool may_have_listed_id(const store_block& block, const id_set& listed) {
  const auto has_stream = [&block](const ulid& id) {
    return !block.streams || std::ranges::binary_search(*block.streams, id.stream());
  };
  return std::ranges::any_of(listed.within(block.header.min, block.header.max), has_stream);
}

struct file_visit {
  const store_segment& segment;
  const store_footer& footer;
  const bool disjoint;
  block_set candidates;
  block_set statistics_tried;
  std::optional<streams_look> streams = {};
  std::optional<filter_reader> filters = {};
  bool damaged_filters = false;
  // The current step has given its own reason for this many blocks, and `declined` is the reason
  // for the other blocks that it leaves.
  std::size_t explained = 0;
  decline_reason declined = decline_reason::may_match;
  std::vector<test_bits> absent = {};  // These two vectors are empty or have an entry per block.
  std::vector<id_parts> parts = {};
};

}  // namespace

class file_selector::state {
 public:
  state(const scan_plan& plan, const needed& literals)
      : plan_(plan),
        q_(plan.q),
        literals_(literals),
        parts_(id_parts_of(literals)),
        streams_(plan),
        judge_(plan),
        counter_(plan, judge_, streams_) {}

  void add(const store_segment& segment, bool disjoint);
  selection take();

 private:
  // Each step removes the blocks that it has skipped or counted from the candidates.
  struct step {
    shortcut id;
    result<> (state::*run)(file_visit&);
    std::uint64_t query_stats::*removed;
  };
  void run_step(const step& s, file_visit& file, scan_timer& timer);
  result<> prune_labels(file_visit& file);
  result<> count_file(file_visit& file);
  result<> count_index(file_visit& file);
  result<> prune_statistics(file_visit& file);
  result<> count_statistics(file_visit& file);
  result<> prune_ngrams(file_visit& file);
  result<> prune_patterns(file_visit& file);
  result<> prune_list(file_visit& file);

  block_set blocks_in_range(const store_footer& footer);
  const streams_look& look_at_streams(file_visit& file);
  template <class Fn>
  void for_each_topic(file_visit& file, Fn&& fn);
  bool may_count(file_visit& file) const;
  bool has_erased(const ulid& min, const ulid& max, std::string_view topic) const;
  bool count_topic(const std::string& topic, std::uint64_t records, std::uint32_t span);
  result<> prune_by_search(file_visit& file, filter_question& filters, const streams_look& look);
  result<> find_id_parts(file_visit& file);
  void flush_counts();

  const scan_plan& plan_;
  const query& q_;
  const needed& literals_;
  const id_parts parts_;
  file_streams streams_;
  summary_judge judge_;
  summary_counter counter_;
  group_counter found_;
  std::vector<std::uint64_t> lines_of_kind_;
  std::string groups_;
  selection out_;
};

void file_selector::state::add(const store_segment& segment, bool disjoint) {
  static constexpr step steps[] = {
      {shortcut::prune_labels, &state::prune_labels, &query_stats::blocks_skipped_label},
      {shortcut::count_file, &state::count_file, &query_stats::blocks_counted},
      {shortcut::count_index, &state::count_index, &query_stats::blocks_counted},
      {shortcut::prune_statistics, &state::prune_statistics, &query_stats::blocks_skipped_filter},
      {shortcut::count_statistics, &state::count_statistics, &query_stats::blocks_counted},
      {shortcut::prune_ngrams, &state::prune_ngrams, &query_stats::blocks_skipped_filter},
      {shortcut::prune_patterns, &state::prune_patterns, &query_stats::blocks_skipped_filter},
      {shortcut::prune_list, &state::prune_list, &query_stats::blocks_skipped_filter}};
  scan_timer timer(plan_.clock, out_.stats.plan_time);
  const store_footer& f = segment.footer;
  const block_set in_range = blocks_in_range(f);
  if (in_range.empty()) return;
  file_visit file{segment, f, disjoint, in_range, block_set(f.blocks.size())};
  judge_.set_file(segment.summaries);
  for (const step& s : steps) {
    if (plan_.uses(s.id) && !file.candidates.empty()) run_step(s, file, timer);
  }
  if (parts_ && file.filters && !file.candidates.empty())
    run_step({shortcut::prune_ngrams, &state::find_id_parts, &query_stats::blocks}, file, timer);
  if (file.filters) out_.stats.filter_bytes_read += file.filters->bytes_read();
  if (file.candidates.empty()) ++out_.stats.segments_queried;
  in_range.for_each([&](std::size_t i) {
    if (!file.candidates.has(i)) {
      out_.stats.max_data_set_bytes += f.blocks[i].header.raw_bytes;
      return;
    }
    block_ref& ref = out_.blocks.emplace_back(segment.block(i));
    ref.statistics_tried = file.statistics_tried.has(i);
    if (!file.parts.empty()) ref.id_parts = file.parts[i];
    if (!file.absent.empty()) ref.absent_tests = file.absent[i];
  });
  if (found_.bytes() > index_table_bytes_max / 32) flush_counts();
}

// Only the steps that read filters can fail. A damaged filter must never hide a line.
void file_selector::state::run_step(const step& s, file_visit& file, scan_timer& timer) {
  if (file.damaged_filters) return;
  block_set before = file.candidates;
  file.explained = 0;
  file.declined = decline_reason::may_match;
  if (const result<> done = (this->*s.run)(file); !done) {
    file.candidates = std::move(before);
    file.damaged_filters = true;
    file.segment.file->doubt(done.error().what);
    out_.damaged_filters.push_back(done.error());
    return;
  }
  const std::size_t removed = before.count() - file.candidates.count();
  out_.stats.*s.removed += removed;
  out_.stats.profile.note(s.id, removed, timer.lap());
  if (s.run != &state::find_id_parts)
    out_.stats.profile.note_declined(s.id, file.declined, file.candidates.count() - file.explained);
}

block_set file_selector::state::blocks_in_range(const store_footer& f) {
  block_set blocks(f.blocks.size());
  if (f.max < q_.from || q_.to < f.min) {
    out_.stats.blocks_skipped_time += f.blocks.size();
    return blocks;
  }
  bool wanted_topic = false;
  for (std::size_t i = 0; i < f.blocks.size(); ++i) {
    const store_block& b = f.blocks[i];
    if (i == 0 || b.topic != f.blocks[i - 1].topic)
      wanted_topic = q_.wants_topic(f.topics[b.topic]);
    if (b.header.max < q_.from || q_.to < b.header.min ||
        (q_.only_ids && !may_have_listed_id(b, *q_.only_ids))) {
      ++out_.stats.blocks_skipped_time;
    } else if (!wanted_topic || (q_.erased && is_closed_block(f, b, *q_.erased))) {
      ++out_.stats.blocks_skipped_topic;
    } else {
      blocks.add(i);
    }
  }
  return blocks;
}

// Calls fn(topic, begin, end) with the range of blocks of each topic that still has candidates,
// after pointing `streams_` to that topic.
template <class Fn>
void file_selector::state::for_each_topic(file_visit& file, Fn&& fn) {
  (void)streams_.set_file(file.segment.streams);  // The scan reports unreadable labels.
  const std::vector<store_block>& blocks = file.footer.blocks;
  for (std::size_t begin = 0, end = 0; begin < blocks.size(); begin = end) {
    const std::uint32_t topic = blocks[begin].topic;
    bool any = false;
    for (; end < blocks.size() && blocks[end].topic == topic; ++end)
      any = any || file.candidates.has(end);
    if (!any) continue;
    streams_.set_topic(file.footer.topics[topic], topic);
    fn(file.footer.topics[topic], begin, end);
  }
}

const streams_look& file_selector::state::look_at_streams(file_visit& file) {
  if (file.streams) return *file.streams;
  streams_look& look = file.streams.emplace();
  if (!q_.where.asks_labels() || !file.segment.streams) {
    look.take(q_.where.decide(nullptr));
    look.unknown = look.unknown && q_.where.asks_labels();
    return look;
  }
  for_each_topic(file, [&](const std::string&, std::size_t, std::size_t) {
    for (const stream_kind* const kind : streams_.topic().kinds) {
      const bool has_format = kind->format != nullptr && plan_.uses(shortcut::format_words);
      has_format ? look.take_with_format(kind->of, q_.where.search()) : look.take(kind->of);
    }
  });
  if (!streams_.is_classified()) look = {true, false, 0};
  if (look.some && look.open == 0 && q_.where.search() == nullptr) look.unknown = false;
  return look;
}

result<> file_selector::state::prune_labels(file_visit& file) {
  const auto fails = [](const stream_kind* kind) { return kind->of.is == wanted::no; };
  bool any_holds = false;
  for_each_topic(file, [&](const std::string&, std::size_t begin, std::size_t end) {
    const std::span<const stream_kind* const> kinds = streams_.topic().kinds;
    any_holds = any_holds || std::ranges::any_of(kinds, [](const stream_kind* kind) {
                  return kind->of.is == wanted::yes || kind->of.open != 0;
                });
    if (std::ranges::none_of(kinds, fails)) return;
    for (std::size_t i = begin; i < end; ++i) {
      const stream_list* const list = file.footer.blocks[i].streams.get();
      if (std::ranges::all_of(list != nullptr ? streams_.kinds_of(*list) : kinds, fails))
        file.candidates.remove(i);
    }
  });
  // The remaining streams could be selected only by labels that are unknown (rule K28).
  if (!any_holds && streams_.is_classified() && !file.candidates.empty()) {
    out_.stats.unlabelled = true;
    file.candidates = block_set(file.footer.blocks.size());
  }
  return {};
}

bool file_selector::state::may_count(file_visit& file) const {
  file.declined = file.disjoint ? decline_reason::too_many_values : decline_reason::duplicates;
  return file.disjoint && (!out_.counted || out_.counted->bytes() < index_table_bytes_max);
}

bool file_selector::state::has_erased(const ulid& min, const ulid& max,
                                      std::string_view topic) const {
  return q_.erased && q_.erased->meets(min, max, topic);
}

result<> file_selector::state::count_file(file_visit& file) {
  const store_footer& f = file.footer;
  const histogram_axis& axis = plan_.empty.axis();
  if (!may_count(file)) return {};
  const std::optional<decline_reason> why = why_not_countable(q_, axis, f.min, f.max);
  file.declined = why.value_or(decline_reason::needs_text);
  if (why) return {};
  for_each_topic(file, [&](const std::string& topic, std::size_t begin, std::size_t end) {
    std::uint64_t records = 0;
    for (std::size_t i = begin; i < end; ++i) records += f.blocks[i].header.records;
    if (has_erased(f.min, f.max, topic)) return;
    if (!count_topic(topic, records, axis.bucket_of(f.min.ms()))) return;
    for (std::size_t i = begin; i < end; ++i) file.candidates.remove(i);
  });
  return {};
}

// Counts a topic's records from the stream table. Returns false if the labels are not enough.
bool file_selector::state::count_topic(const std::string& topic, std::uint64_t records,
                                       std::uint32_t span) {
  const grouping* const by = plan_.empty.fields().get();
  const classified_streams& all = streams_.topic();
  if (!all.streams || (by != nullptr && !by->measured().empty())) return false;
  const auto needs_lines = [](const stream_kind* k) {
    const bool decided = k->of.is == wanted::yes && k->of.open == 0 && k->from_text == 0;
    return k->of.is != wanted::no && (k->opaque || !decided);
  };
  if (std::ranges::any_of(all.kinds, needs_lines)) return false;
  lines_of_kind_.assign(all.kinds.size(), 0);
  const std::span<const std::uint32_t> of_stream = streams_.records();
  for (std::size_t i = 0; i < of_stream.size(); ++i) {
    lines_of_kind_[all.kind_numbers[i]] += of_stream[i];
    records -= of_stream[i];
  }
  if (records != 0) return false;  // A stream's count did not fit.
  for (std::size_t i = 0; i < all.kinds.size(); ++i) {
    if (all.kinds[i]->of.is == wanted::no) continue;
    found_.add_total(topic, span, lines_of_kind_[i]);
    groups_.clear();
    for (const std::string& values : all.kinds[i]->groups) groups_ += values;
    if (by != nullptr) found_.add_group(groups_, span, lines_of_kind_[i]);
  }
  return true;
}

result<> file_selector::state::count_index(file_visit& file) {
  if (!may_count(file)) return {};
  file.declined = decline_reason::erased_lines;
  const histogram_axis& axis = plan_.empty.axis();
  file.candidates.for_each([&](std::size_t i) {
    const block_header& h = file.footer.blocks[i].header;
    const std::string& topic = file.footer.topics[file.footer.blocks[i].topic];
    if (const auto why = why_not_countable(q_, axis, h.min, h.max)) {
      out_.stats.profile.note_declined(shortcut::count_index, *why, 1);
      ++file.explained;
    } else if (!has_erased(h.min, h.max, topic)) {
      found_.add_total(topic, axis.bucket_of(h.min.ms()), h.records);
      file.candidates.remove(i);
    }
  });
  return {};
}

result<> file_selector::state::prune_statistics(file_visit& file) {
  if (!file.segment.summaries) file.declined = decline_reason::no_statistics;
  if (!file.footer.by_service) return {};
  for_each_topic(file, [&](const std::string&, std::size_t begin, std::size_t end) {
    const auto needs_text = [](const stream_kind* kind) { return kind->of.open != 0; };
    if (std::ranges::none_of(streams_.topic().kinds, needs_text)) return;
    for (std::size_t i = begin; i < end; ++i) {
      const store_block& b = file.footer.blocks[i];
      const auto fails = [&](const stream_kind* kind) {
        return judge_.holds(*kind, {i, b.header.records}) == truth::no;
      };
      if (file.candidates.has(i) && std::ranges::all_of(streams_.kinds_of(*b.streams), fails))
        file.candidates.remove(i);
    }
  });
  return {};
}

result<> file_selector::state::count_statistics(file_visit& file) {
  if (!may_count(file)) return {};
  const bool has_statistics = file.footer.by_service && file.segment.summaries;
  file.declined = has_statistics ? decline_reason::erased_lines : decline_reason::no_statistics;
  if (!has_statistics) return {};
  const histogram_axis& axis = plan_.empty.axis();
  for_each_topic(file, [&](const std::string& topic, std::size_t begin, std::size_t end) {
    for (std::size_t i = begin; i < end; ++i) {
      const store_block& b = file.footer.blocks[i];
      const block_header& h = b.header;
      if (!file.candidates.has(i) || has_erased(h.min, h.max, topic)) continue;
      auto why = why_not_countable(q_, axis, h.min, h.max);
      if (!why)
        why = counter_.count({i, h.records}, *b.streams, topic, axis.bucket_of(h.min.ms()), found_);
      if (why) {
        out_.stats.profile.note_declined(shortcut::count_statistics, *why, 1);
        ++file.explained;
      } else {
        file.candidates.remove(i);
      }
      file.statistics_tried.add(i);
    }
  });
  return {};
}

result<> file_selector::state::prune_ngrams(file_visit& file) {
  const streams_look look = q_.where.asks_records() ? look_at_streams(file) : streams_look{};
  if (literals_.everything() && look.open == 0 && q_.where.search() == nullptr) return {};
  block_set& candidates = file.candidates;
  filter_question filters(file.filters.emplace(file.segment), plan_.uses(shortcut::whole_ids));
  TRY(filters.narrow(candidates, literals_));
  const std::size_t before = candidates.count();
  const where_clause::condition_bits open = look.some ? look.open : 0;
  TRY(filters.narrow(candidates, q_.where.needed(open & ~look.formatted)));
  for (std::size_t i = 0; i < q_.where.size(); ++i) {
    if (((open & look.formatted) >> i & 1) == 0) continue;
    TRY(filters.narrow(candidates, q_.where[i].words_in_formats()->literals));
    out_.stats.profile.note(shortcut::format_words, 1);
  }
  // The skipped blocks may have had lines that match by a label which is unknown.
  if (candidates.count() < before && look.unknown) out_.stats.unlabelled = true;
  if (q_.where.search() != nullptr && !candidates.empty()) {
    TRY(prune_by_search(file, filters, look));
  }
  out_.stats.profile.note(shortcut::whole_ids, filters.whole_id_lookups());
  return {};
}

result<> file_selector::state::prune_by_search(file_visit& file, filter_question& filters,
                                               const streams_look& look) {
  const search_filter* const search = q_.where.search();
  block_set& candidates = file.candidates;
  std::vector<test_bits> absent(candidates.blocks());
  for (std::size_t test = 0; test < search->size(); ++test) {
    const bool has_format = (look.formatted_tests >> test & 1) != 0;
    TRY_LET(const block_set lacking, filters.lacking_words(*search, test, candidates, has_format));
    lacking.for_each([&](std::size_t i) { absent[i] |= test_bits{1} << test; });
  }
  candidates.for_each([&](std::size_t i) {
    const std::string& topic = file.footer.topics[file.footer.blocks[i].topic];
    if (search->holds(search->narrow(look.tests, topic, absent[i])) == truth::no)
      candidates.remove(i);
  });
  file.absent = std::move(absent);
  return {};
}

result<> file_selector::state::prune_patterns(file_visit& file) {
  return keep_blocks_with_shapes(*q_.sought, file.segment, file.candidates);
}

result<> file_selector::state::prune_list(file_visit& file) {
  TRY_LET(sieved_blocks sieved, keep_blocks_with_entries(*q_.list, file.segment, file.candidates));
  out_.stats.filter_bytes_read += sieved.bytes_read;
  file.parts = std::move(sieved.id_parts);
  return {};
}

// Marks the blocks in which a match could occur only inside an ID.
result<> file_selector::state::find_id_parts(file_visit& file) {
  filter_question filters(*file.filters);
  TRY_LET(const block_set within_ids, filters.only_within_ids(file.candidates, literals_));
  if (!within_ids.empty()) file.parts.resize(file.footer.blocks.size());
  within_ids.for_each([&](std::size_t i) { file.parts[i] = parts_; });
  if (!plan_.uses(shortcut::whole_ids)) return {};
  // A condition would have skipped these blocks, so the client may suggest one.
  TRY_LET(const block_set avoidable, filters.only_within_longer_ids(within_ids, literals_));
  out_.stats.profile.note_declined(shortcut::whole_ids, decline_reason::may_match,
                                   avoidable.count());
  return {};
}

void file_selector::state::flush_counts() {
  const scan_batch counted = found_.batch();
  if (counted.totals.empty()) return;
  if (!out_.counted) out_.counted = plan_.empty.fresh();
  (void)out_.counted->add(counted);
  found_.clear();
}

selection file_selector::state::take() {
  flush_counts();
  query_stats& s = out_.stats;
  s.blocks = s.blocks_skipped_time + s.blocks_skipped_topic + s.blocks_skipped_label +
             s.blocks_skipped_filter + s.blocks_counted;
  if (out_.counted) s.records_matched = out_.counted->total();
  plan_.report(s.profile);
  return std::exchange(out_, {});
}

void selection::add(selection other) {
  if (blocks.empty()) blocks.swap(other.blocks);
  std::ranges::move(other.blocks, std::back_inserter(blocks));
  std::ranges::move(other.damaged_filters, std::back_inserter(damaged_filters));
  stats.add(other.stats);
  if (counted && other.counted) counted->add(std::move(*other.counted));
  if (!counted) counted = std::move(other.counted);
}

file_selector::file_selector(const scan_plan& plan, const needed& literals)
    : state_(std::make_unique<state>(plan, literals)) {}
file_selector::~file_selector() = default;

void file_selector::add(const store_segment& segment, bool disjoint) {
  state_->add(segment, disjoint);
}

selection file_selector::take() {
  return state_->take();
}

std::vector<bool> find_disjoint_files(const std::vector<segment_ptr>& segments,
                                      const std::vector<block_ref>& unconsumed) {
  struct id_range {
    ulid min;
    ulid max;
    std::size_t number;
  };
  // The blocks of a file that is grouped by service never share a record (rule L1).
  const auto touch = [](const store_block& a, const store_block& b) {
    return a.topic == b.topic && b.header.min <= a.header.max;
  };
  std::vector<id_range> ranges;
  std::vector<bool> disjoint;
  for (const segment_ptr& s : segments) {
    const store_footer& f = s->footer;
    ranges.push_back({f.min, f.max, ranges.size()});
    disjoint.push_back(f.by_service ||
                       std::ranges::adjacent_find(f.blocks, touch) == f.blocks.end());
  }
  for (const block_ref& ref : unconsumed) ranges.push_back({ref.min, ref.max, ranges.size()});
  disjoint.resize(ranges.size());
  std::ranges::sort(ranges, {}, &id_range::min);
  const id_range* highest = nullptr;
  for (const id_range& r : ranges) {
    if (highest != nullptr && r.min <= highest->max)
      disjoint[r.number] = disjoint[highest->number] = false;
    if (highest == nullptr || highest->max < r.max) highest = &r;
  }
  disjoint.resize(segments.size());
  return disjoint;
}

std::uint64_t bytes_in_question(const query& q, const store_footer& footer) {
  if (footer.max < q.from || q.to < footer.min) return 0;
  const auto wanted = [&q](const std::string& topic) { return q.wants_topic(topic); };
  const bool whole = q.from <= footer.min && footer.max <= q.to &&
                     (!q.asks_topics() || std::ranges::all_of(footer.topics, wanted));
  if (whole) return footer.raw_bytes;
  std::uint64_t bytes = 0;
  auto begin = footer.blocks.begin();
  for (std::size_t t = 0; t < footer.topics.size(); ++t) {
    // Blocks are sorted by topic, so most of them need not be examined.
    const auto end = std::partition_point(begin, footer.blocks.end(),
                                          [t](const store_block& b) { return b.topic <= t; });
    const auto last = q.wants_topic(footer.topics[t]) ? end : begin;
    for (auto b = begin; b != last; ++b) {
      if (q.from <= b->header.max && b->header.min <= q.to) bytes += b->header.raw_bytes;
    }
    begin = end;
  }
  return bytes;
}

selection select_blocks(const query& q, const needed& literals,
                        const std::vector<segment_ptr>& segments, shortcut_set disabled) {
  const scan_plan plan(q, nullptr, {.disabled = disabled});
  file_selector selector(plan, literals);
  for (const segment_ptr& segment : segments) selector.add(*segment, false);
  selection chosen = selector.take();
  chosen.stats.profile.planned = {};  // The scan of these blocks has the real plan.
  return chosen;
}

selection select_blocks(const scan_plan& plan, const time_part& part,
                        const std::vector<block_ref>& unconsumed) {
  const needed literals = needed::of(*plan.q.match);
  const std::vector<bool> disjoint = find_disjoint_files(part.segments, unconsumed);
  file_selector selector(plan, literals);
  for (std::size_t i = 0; i < disjoint.size(); ++i) selector.add(*part.segments[i], disjoint[i]);
  return selector.take();
}

}  // namespace oklog
