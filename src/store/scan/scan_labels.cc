#include "store/scan/scan_labels.h"

#include <bit>
#include <unordered_map>
#include <utility>

#include "oklog/query/csv_columns.h"
#include "oklog/query/integer_cache.h"
#include "store/summary/summary_judge.h"

namespace oklog {
namespace {

result<labels_table> labels_of_file(const block_ref& ref) {
  if (!ref.labels) return labels_table();
  return ref.labels->get();
}

labels_table united(const labels_table& file, const stream_labels& own) {
  if (own.empty()) return file;
  auto both = std::make_shared<stream_labels>(own);
  if (file) both->add(*file);
  return both;
}

bool meets(const query& q, const id_run& run) {
  const ulid first = ulid::make(run.ms, run.stream, run.seq);
  const ulid last = ulid::make(run.ms, run.stream, run.seq + run.count - 1);
  return q.from <= last && first <= q.to;
}

}  // namespace

record_origin block_choice::origin_of(const block_columns& columns, std::size_t run) const {
  const std::string& topic = columns.topics[columns.runs[run].topic];
  const labels_ptr* const known = labels ? labels->find(topic, columns.runs[run].stream) : nullptr;
  return {topic, known != nullptr ? known->get() : nullptr};
}

bool has_csv_columns(const label_set* labels) {
  return labels != nullptr && labels->find(columns_label) != nullptr;
}

result<> stream_chooser::load_labels(const block_ref& ref, const block_columns& columns) {
  result<> loaded = streams_.set_file(ref.labels);
  classified_ = streams_.is_classified() && columns.labels.empty() && columns.topics.size() == 1;
  if (classified_) streams_.set_topic(columns.topics.front());
  file_ = nullptr;
  if (loaded && !has_plain_streams() && (classified_ ? q_.shows_labels() : q_.needs_labels())) {
    auto file = labels_of_file(ref);
    if (file) file_ = std::move(*file);
    if (!file) loaded = file.error();
  }
  if (loaded || !q_.where.asks_labels()) return {};
  return with_context("reading the block's labels", loaded.error());
}

where_clause::choice stream_chooser::decide(const block_ref& ref, const block_columns& columns,
                                            const id_run& run) {
  const std::string& topic = columns.topics[run.topic];
  const where_clause& where = q_.where;
  if (!classified_) {
    const auto of = where.decide(topic, run.stream, file_.get(), &columns.labels);
    return where.narrow(of, topic, ref.absent_tests);
  }
  where_clause::choice of = streams_.kind_of(run.stream).of;
  if (ref.absent_tests == 0 || !where.leaves_search_open(of)) return of;
  // Narrowing looks at the labels and the topic together, so it needs the stream's own labels.
  const stream_origin* const origin = streams_.origin_of(run.stream);
  if (origin != nullptr && !origin->several) of.by = origin->labels.get();
  return where.narrow(of, topic, ref.absent_tests);
}

result<block_choice> stream_chooser::choose(const block_ref& ref, const block_columns& columns) {
  TRY(load_labels(ref, columns));
  const bool asked = q_.where.asks_records();
  const bool needs_labels = asked || q_.shows_labels();
  block_choice choice;
  const format_choice& formats = q_.extracted.formats();
  bool may_agree = plan_.uses(shortcut::format_levels);
  const log_format* noted_format = nullptr;
  const auto note_format = [&](const log_format* format) {
    if (format == nullptr || std::exchange(noted_format, format) == format) return;
    if (!format->has_field("level")) return;
    choice.has_format_levels = true;
    may_agree = may_agree && is_builtin_format(format->name());
  };
  note_format(formats.format_of(nullptr));
  choice.runs.reserve(columns.runs.size());
  std::vector<bool> topics;
  for (const std::string& topic : columns.topics) topics.push_back(q_.wants_topic(topic));
  const bool searched = q_.where.search() != nullptr;
  bool open = false;
  where_clause::condition_bits by_text = ~where_clause::condition_bits{0};
  where_clause::condition_bits by_format_words = by_text;
  const bool by_kind = has_plain_streams() && ref.absent_tests == 0;
  constexpr std::size_t origins_max = 1024;
  std::vector<where_clause::choice> decided;
  integer_cache numbers;  // Maps each stream and topic to an index into `decided`.
  if (needs_labels && !by_kind) numbers.reserve(std::min(2 * columns.runs.size(), origins_max));
  const auto decision_for = [&](const id_run& run) -> const where_clause::choice& {
    static const where_clause::choice unconditional[] = {{wanted::no}, {wanted::yes}};
    if (!topics[run.topic] || !needs_labels) return unconditional[topics[run.topic] ? 1 : 0];
    if (by_kind) {
      const stream_kind& kind = streams_.kind_of(run.stream);
      note_format(kind.format);
      return kind.of;
    }
    const std::uint32_t number = numbers.get(run.topic, static_cast<std::int64_t>(run.stream), [&] {
      decided.push_back(decide(ref, columns, run));
      choice.has_csv_columns = choice.has_csv_columns || has_csv_columns(decided.back().by);
      note_format(formats.format_of(decided.back().by));
      return static_cast<std::uint32_t>(decided.size() - 1);
    });
    return decided[number];
  };
  for (const id_run& run : columns.runs) {
    const where_clause::choice& of = decision_for(run);
    const bool some = of.is == wanted::yes || of.open != 0;
    if (some && searched) choice.tests = choice.any ? choice.tests.common(of.tests) : of.tests;
    choice.any = choice.any || some;
    choice.runs.push_back(some);
    open = open || of.open != 0;
    if (some) by_text &= of.by != nullptr || !q_.where.asks_labels() ? of.by_words() : 0;
    if (some) by_format_words &= of.by != nullptr ? of.by_words() | of.formatted : 0;
    if (of.is == wanted::unknown && !some && meets(q_, run)) choice.unlabelled = true;
  }
  if (open) {
    choice.by_text = by_text;
    const where_clause::condition_bits more = by_format_words & ~by_text;
    if (more != 0 && plan_.uses(shortcut::format_words)) {
      const auto first = static_cast<std::size_t>(std::countr_zero(more));
      choice.format_words = &q_.where[first].words_in_formats()->lines;
    }
    choice.asked.reserve(columns.runs.size());
    for (const id_run& run : columns.runs) choice.asked.push_back(decision_for(run));
  }
  choice.formats_agree = choice.has_format_levels && may_agree && lists_format_levels(ref);
  if (choice.formats_agree) choice.has_format_levels = false;
  if (q_.shows_labels() && choice.any) choice.labels = shown(choice, columns);
  return choice;
}

std::vector<std::uint32_t> stream_chooser::find_alike(const block_ref& ref,
                                                      const block_columns& streams) {
  std::vector<std::uint32_t> alike(streams.runs.size());
  if (!q_.needs_labels()) return alike;
  (void)load_labels(ref, streams);  // After a failure, no two streams are treated as alike.
  if (has_plain_streams() && streams_.topic().kinds.size() == 1) return alike;
  std::unordered_map<const stream_kind*, std::uint32_t> first;
  for (std::uint32_t i = 0; i < alike.size(); ++i) {
    const stream_kind* const kind =
        classified_ ? &streams_.kind_of(streams.runs[i].stream) : nullptr;
    alike[i] = kind == nullptr || kind->opaque ? i : first.try_emplace(kind, i).first->second;
  }
  return alike;
}

// Usually there is one table with one set per stream, which is shown as it is. Otherwise each
// stream gets the set that matched.
labels_table stream_chooser::shown(const block_choice& choice, const block_columns& columns) {
  // Loading each file's whole table would evict the compact ones from the cache in a long query.
  if (has_plain_streams()) return streams_.labels_of(columns.runs);
  const bool one_table = !file_ || columns.labels.empty();
  const std::uint64_t further = (file_ ? file_->conflicts() : 0) + columns.labels.conflicts();
  const bool one_set = further == 0 || !q_.where.asks_labels();
  if (one_table && one_set) return united(file_, columns.labels);
  // The returned sets keep both tables alive.
  const auto both =
      std::make_shared<const std::pair<labels_table, stream_labels>>(file_, columns.labels);
  auto chosen = std::make_shared<stream_labels>();
  for (std::size_t i = 0; i < columns.runs.size(); ++i) {
    const std::uint64_t stream = columns.runs[i].stream;
    const std::string& topic = columns.topics[columns.runs[i].topic];
    if (!choice.runs[i] || chosen->find(topic, stream) != nullptr) continue;
    const where_clause::choice found =
        q_.where.decide(topic, stream, both->first.get(), &both->second);
    if (found.by != nullptr) chosen->add(topic, stream, labels_ptr(both, found.by));
  }
  return chosen;
}

labels_table labels_of(const block_ref& ref, const stream_labels& own) {
  const auto file = labels_of_file(ref);
  return united(file ? *file : nullptr, own);
}

result<block_columns> ids_of_block(const block_ref& block, std::string& buffer) {
  if (const batch* const m = block.memory.get()) {
    return block_columns{m->topics(), m->runs(), {}, {}, m->labels()};
  }
  TRY_LET(const std::string_view bytes, read_header_frame(block, buffer));
  return decode_columns(bytes);
}

}  // namespace oklog
