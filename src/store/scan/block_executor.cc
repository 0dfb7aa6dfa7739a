#include "store/scan/block_executor.h"

#include <algorithm>

#include "oklog/base/bytes.h"
#include "oklog/base/hash.h"
#include "store/scan/paths/shaped_block.h"
#include "store/scan/scan_ids.h"

namespace oklog {
namespace {

record_view record_of_row(const row_batch& batch, const matched_row& row) {
  const auto& [ids, choice] = *batch.runs;
  record_view r{row.id, ids.topics[row.topic], batch.text.substr(row.hit.begin, row.hit.size)};
  if (choice.labels) r.labels = choice.labels->find(r.topic, r.id.stream());
  if (!ids.added.empty()) r.added = ids.added.of(row.hit.record, r.text.size());
  return r;
}

result<> count_rows(block_view& view, const row_batch& batch, time_histogram& to) {
  if (view.plan.uses(shortcut::table_from_rows) && !batch.rows.empty()) {
    shaped_block shaped(view, *batch.runs);
    if (!shaped.fill_from_rows(batch)) {
      view.stats.profile.note(shortcut::table_from_rows, 1);
      return to.add(shaped.batch());
    }
  }
  for (const matched_row& row : batch.rows) to.add(record_of_row(batch, row));
  return {};
}

// Matches that may have duplicates elsewhere are counted only after the scan has merged them.
scan_run stand_ins_of_rows(const block_view& view, const row_batch& batch, time_histogram& counts) {
  scan_run run(view.task.order, batch.runs->ids.topics);
  run.label(batch.runs->choice.labels);
  for (const matched_row& row : batch.rows) {
    if (counts.reads_lines()) {
      run.add_copy(row.id, row.topic, counts.stand_in(record_of_row(batch, row)), false);
    } else {
      run.add_hash(row.id, row.topic, batch.text.substr(row.hit.begin, row.hit.size));
    }
  }
  run.finish(no_limit);
  return run;
}

scan_run list_rows(block_view& view, const row_batch& batch) {
  const block_columns& ids = batch.runs->ids;
  scan_run run(view.task.order, ids.topics);
  run.label(batch.runs->choice.labels);
  for (const auto& [id, topic, hit] : batch.rows) {
    const bool continuation = continues(ids, hit.record);
    const added_part added = ids.added.of(hit.record, hit.size);
    if (batch.whole_text) {
      run.add_borrowed(id, topic, hit.begin, hit.size, continuation, added);
    } else {
      run.add_copy(id, topic, batch.text.substr(hit.begin, hit.size), continuation, added);
    }
  }
  batch.whole_text ? run.finish(view.q.limit, view.take_text()) : run.finish(view.q.limit);
  // If no other block's matches come in between, they can be formatted on this thread.
  const bool final = view.block().alone && !view.task.as_records && view.q.limit == no_limit;
  if (final && !run.empty()) run.format(view.packer());
  return run;
}

}  // namespace

block_executor::block_executor(std::shared_ptr<const scan_plan> plan)
    : plan_(std::move(plan)), chooser_(*plan_), counts_(plan_->empty.fresh()) {
  for (const path_type* const type : access_path_types()) {
    if (plan_->uses(type->id)) paths_.emplace_back(type->id, type->make(*plan_));
  }
}

result<scan_found> block_executor::run(block_view& view, const scan_block& block,
                                       const erased_ptr& erased) {
  if (view.task.stop) return search_stopped();
  ++view.stats.blocks_read;
  if (counts_.full()) return scan_found{{}, true};
  const std::uint64_t before = counts_.total();
  const auto search = [&]() -> result<scan_found> {
    TRY(view.open(block, erased));
    const std::optional<std::string> key = cache_key(view);
    return key ? run_with_cache(view, *key) : run_paths(view, counts_);
  };
  result<scan_found> found = search();
  view.close();
  view.stats.records_matched += counts_.total() - before;
  return found;
}

result<scan_found> block_executor::run_paths(block_view& view, time_histogram& to) {
  query_stats& stats = view.stats;
  duration all{};
  scan_timer timer(plan_->clock, all);
  for (const auto& [id, path] : paths_) {
    if (!path->is_eligible(view)) continue;
    TRY_LET(path_outcome outcome, path->run(view));
    if (const auto* const why = std::get_if<decline_reason>(&outcome.batch)) {
      stats.profile.note_declined(id, *why, 1, timer.lap());
      continue;
    }
    TRY_LET(scan_found found, take_batch(view, outcome, to));
    found.unlabelled = outcome.unlabelled;
    stats.profile.note(id, 1, timer.lap());
    // These two paths read only the header, so their blocks are reported as skipped.
    if (id == shortcut::check_labels || id == shortcut::check_statistics) {
      --stats.blocks_read;
      ++(id == shortcut::check_labels ? stats.blocks_skipped_label : stats.blocks_skipped_filter);
    }
    return found;
  }
  return fail(errc::invalid, "no access path has accepted the block");
}

result<scan_found> block_executor::take_batch(block_view& view, path_outcome& outcome,
                                              time_histogram& to) {
  if (auto* const copy = std::get_if<encoded_batch>(&outcome.batch))
    return scan_found{scan_run(view.block().first, copy->records, std::move(copy->wire))};
  TRY_LET(const bool in_place, std::holds_alternative<row_batch>(outcome.batch)
                                   ? view.can_count_in_place()
                                   : result<bool>(true));
  const scan_timer timed = view.time(&query_stats::merge_time);
  const auto* const rows = std::get_if<row_batch>(&outcome.batch);
  if (!in_place)
    return scan_found{plan_->counting ? stand_ins_of_rows(view, *rows, to)
                                      : list_rows(view, *rows)};
  TRY(rows != nullptr ? count_rows(view, *rows, to) : to.add(std::get<scan_batch>(outcome.batch)));
  return scan_found{{}, true};
}

// The key includes everything that determines which lines of the block are counted, and how.
std::optional<std::string> block_executor::cache_key(const block_view& view) {
  const block_ref& ref = view.ref();
  if (!plan_->uses(shortcut::result_cache) || !view.is_unique() || !ref.file || !ref.file->texts)
    return std::nullopt;
  const ulid first = std::max(ref.min, view.wanted.first);
  const ulid last = std::min(ref.max, view.wanted.last);
  if (view.axis().bucket_of(first.ms()) != view.axis().bucket_of(last.ms())) return std::nullopt;
  // If the query's fields have many values, the result of each block would be too large.
  constexpr std::size_t values_bytes_max = std::size_t{64} * 1024;
  if (path_bytes() > values_bytes_max) return std::nullopt;
  if (query_key_.empty()) {
    query_key_ = view.q.shows_labels() ? "result with labels" : "result";
    for (const auto& [name, value] : to_parameters(view.q)) {
      if (name == "from" || name == "to") continue;
      put_text(query_key_, name);
      put_text(query_key_, value);
    }
    // A custom format can change while its name stays the same.
    const format_choice& formats = view.q.extracted.formats();
    const format_ptr& forced = formats.forced_format();
    query_key_ += formats.known().has_builtin() ? 'b' : 'c';
    for (const format_ptr& format : forced ? std::span(&forced, 1) : formats.known().custom())
      put_int(query_key_, xxh3_64(format->definition()));
  }
  std::string key;
  put_text(key, query_key_);
  const block_times times{ref.min.ms(), ref.max.ms(), last.ms()};
  put_text(key, counts_.reads_lines() ? *counts_.table()->cache_key(times) : "");
  for (const std::uint64_t part : {first.hi, first.lo, last.hi, last.lo}) put_int(key, part);
  for (const erased_line& line : view.erased()) put_varint(key, line.number);
  return key;
}

// Most queries are never repeated, so the first one only leaves a note in the cache, and the second
// one stores its result. Block tables are stored at once, because `oklog changes` reuses them.
result<scan_found> block_executor::run_with_cache(block_view& view, const std::string& key) {
  constexpr std::string_view seen_once = "1";
  constexpr std::string_view too_large = "L";
  const block_ref& ref = view.ref();
  file_texts& cache = *ref.file->texts;
  query_profile& profile = view.stats.profile;
  const std::uint32_t span = view.axis().bucket_of(std::max(ref.min, view.wanted.first).ms());
  const auto cached = cache.find_answer(ref.offset, key);
  if (cached && cached->text.size() > 1) {
    scan_timer timer = view.time(&query_stats::merge_time);
    result<scan_found> found = add_packed(cached->text, ref.topic, span);
    ++view.stats.blocks_cached;
    profile.note(shortcut::result_cache, 1, timer.lap());
    return found;
  }
  const bool is_table = plan_->accepts(batch_kind::shaped_lines);
  const bool is_large = cached && cached->text == too_large;
  profile.note_declined(shortcut::result_cache,
                        is_large ? decline_reason::too_many_values : decline_reason::not_cached, 1);
  if (!cached && !is_table) cache.keep_answer(ref.offset, key, std::string(seen_once));
  if (is_large || (!cached && !is_table)) return run_paths(view, counts_);
  TRY_LET(const std::string packed, run_and_pack(view));
  const bool fits = is_table || packed.size() <= std::max<std::size_t>(ref.raw_bytes / 8, 4096);
  cache.keep_answer(ref.offset, key, fits ? packed : std::string(too_large));
  const scan_timer timed = view.time(&query_stats::merge_time);
  return add_packed(packed, ref.topic, span);
}

result<std::string> block_executor::run_and_pack(block_view& view) {
  time_histogram of_block({}, counts_.question());
  view.use_one_bucket();
  TRY_LET(const scan_found found, run_paths(view, of_block));
  if (view.task.stop) return search_stopped();  // Some lines may have been skipped.
  of_block.flush_columns();
  std::string packed;
  put_varint(packed, of_block.total());
  put_varint(packed, found.unlabelled ? 1 : 0);
  if (of_block.reads_lines()) of_block.table()->pack_for_cache(packed);
  return packed;
}

result<scan_found> block_executor::add_packed(std::string_view packed, std::string_view topic,
                                              std::uint32_t span) {
  bytes_reader in(packed);
  counts_.add(topic, span, in.take_varint());
  const bool unlabelled = in.take_varint() != 0;
  if (counts_.reads_lines() && !counts_.table()->add_cached(in, span))
    return fail(errc::invalid, "the block's aggregation table is invalid");
  return scan_found{{}, true, unlabelled};
}

void block_executor::add_to(time_histogram& total) && {
  counts_.flush_columns();
  total.add(std::move(counts_));
}

std::size_t block_executor::path_bytes() const {
  std::size_t all = 0;
  for (const auto& [id, path] : paths_) all += path->bytes();
  return all;
}

}  // namespace oklog
