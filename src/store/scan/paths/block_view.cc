#include "store/scan/paths/block_view.h"

#include <algorithm>

#include "oklog/columns/encoder.h"
#include "oklog/query/sort/id_set.h"
#include "oklog/segment/block_streams.h"
#include "oklog/segment/block_values.h"
#include "oklog/segment/erased_blocks.h"
#include "store/scan/coarse_runs.h"
#include "store/scan/columns/column_words.h"
#include "store/scan/scan_ids.h"
#include "store/scan/scan_sinks.h"
#include "store/scan/series/block_levels.h"

namespace oklog {
namespace {

error index_mismatch() {
  return fail(errc::corruption, "the block does not match the index");
}

// Gives each record whose ID is in the set a run of its own.
void split_off_listed(std::vector<id_run>& runs, const id_set& listed) {
  erased_lines lines;
  std::uint32_t number = 0;
  for (const id_run& run : runs) {
    const ulid first = ulid::make(run.ms, run.stream, run.seq);
    const ulid last = ulid::make(run.ms, run.stream, run.seq + run.count - 1);
    for (const ulid& id : listed.within(first, last)) {
      lines.push_back({id, number + static_cast<std::uint32_t>(id.lo - first.lo)});
    }
    number += run.count;
  }
  split_off_erased(runs, lines);
}

// REQUIRES: split_off_listed() has been applied to `runs`.
void keep_listed(const std::vector<id_run>& runs, const id_set& listed, block_choice& choice) {
  choice.any = false;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const ulid id = ulid::make(runs[i].ms, runs[i].stream, runs[i].seq);
    if (listed.within(id, id).empty()) choice.runs[i] = false;
    choice.any = choice.any || choice.runs[i];
  }
}

}  // namespace

error search_stopped() {
  return fail(errc::cancelled, "the search stopped because no more results are needed");
}

std::optional<where_clause::condition_bits> chosen_runs::open_for_all() const {
  if (choice.has_csv_columns) return std::nullopt;
  if (std::ranges::count(choice.runs, false) > 0) return std::nullopt;
  const where_clause::condition_bits open = choice.asked.empty() ? 0 : choice.asked.front().open;
  const auto differs = [open](const auto& of) { return of.is != wanted::yes || of.open != open; };
  if (std::ranges::any_of(choice.asked, differs)) return std::nullopt;
  return open;
}

result<> block_view::open(const scan_block& block, const erased_ptr& erased) {
  block_ = &block;
  TRY_LET(parts_.erased, find_erased_lines(block.ref, erased));
  const batch* const records = block.ref.memory.get();
  return records != nullptr ? check_ids(records->min(), records->max()) : result<>();
}

void block_view::close() {
  const std::optional<chosen_runs>& chosen = parts_.runs ? parts_.runs : parts_.streams;
  if (chosen && chosen->choice.formats_agree) stats.profile.note(shortcut::format_levels, 1);
  if (chosen && chosen->choice.format_words != nullptr)
    stats.profile.note(shortcut::format_words, 1);
  if (parts_.columns != nullptr) stats.bytes_read += parts_.columns->block().take_bytes_read();
  parts_ = {};
}

result<> block_view::check_ids(const ulid& min, const ulid& max) const {
  if (ref().min <= min && max <= ref().max) return {};
  return fail(errc::corruption, "the block's IDs do not match the index");
}

bool block_view::prefers_columns() const {
  if (!ref().columnar) return false;
  if (q.only_ids) return true;
  // A listing often needs only one of a service's pods, or a short part of the block (rule L6).
  if (!plan.counting && ref().streams && q.where.asks_records()) return true;
  if (!plan.counting && ref().streams && !is_wanted_whole()) return true;
  if (q.where.asks_text() || ref().id_parts) return true;
  if (!q.match->everything())
    return prefers_column_words(ref(), *q.match, plan.uses(shortcut::template_regex));
  return plan.counting || !is_wanted_whole() || q.limit < ref().records;
}

bool block_view::has_coarse_runs() const {
  return plan.uses(shortcut::coarse_ids) && !parts_.exact_ids && is_unique() && !ref().memory &&
         wanted.holds(ulid::lowest(ref().min.ms())) && wanted.holds(ulid::highest(ref().max.ms()));
}

void block_view::use_exact_ids() {
  if (has_coarse_runs()) parts_.runs.reset();
  parts_.exact_ids = true;
}

result<std::string_view> block_view::header() {
  if (!parts_.header.empty()) return parts_.header;
  if (parts_.has_text) return parts_.header = reader_.head();
  const scan_timer timed = time(&query_stats::read_time);
  TRY_LET(const std::string_view head, read_header_frame(ref(), buffer_));
  stats.bytes_read += head.size();
  TRY_LET(const block_header h, read_block_header(head, ref().offset));
  if (h.records != ref().records || h.columnar != ref().columnar) return index_mismatch();
  if (h.columnar && !oklog::records_are_lines(head)) return index_mismatch();
  TRY(check_ids(h.min, h.max));
  return parts_.header = head;
}

result<const chosen_runs*> block_view::streams() {
  if (parts_.streams) return &*parts_.streams;
  TRY_LET(const std::string_view head, header());
  const scan_timer timed = time(&query_stats::merge_time);
  TRY_LET(block_columns ids, decode_streams(head));
  TRY_LET(block_choice choice, choose(ids));
  return &parts_.streams.emplace(chosen_runs{std::move(ids), std::move(choice)});
}

std::vector<std::uint32_t> block_view::find_alike_streams() {
  return chooser_.find_alike(ref(), parts_.streams->ids);
}

result<block_columns> block_view::read_ids() {
  if (ref().memory) return columns_of_batch(*ref().memory);
  TRY_LET(const std::string_view head, header());
  if (!has_coarse_runs()) {
    const scan_timer timed = time(&query_stats::merge_time);
    return decode_columns(head);
  }
  TRY_LET(const chosen_runs* const all, streams());
  if (all->ids.topics.size() != 1) return index_mismatch();
  const scan_timer timed = time(&query_stats::merge_time);
  block_columns ids = all->ids;
  TRY_LET(ids.runs, make_coarse_runs(ref(), head, all->ids.runs, find_alike_streams(),
                                     all->choice.any ? axis() : one_bucket_));
  stats.profile.note(shortcut::coarse_ids, 1);
  return ids;
}

result<const chosen_runs*> block_view::runs() {
  if (parts_.runs) return &*parts_.runs;
  TRY_LET(block_columns ids, read_ids());
  if (q.only_ids) split_off_listed(ids.runs, *q.only_ids);
  const std::vector<bool> erased = split_off_erased(ids.runs, parts_.erased);
  TRY_LET(block_choice choice, choose(ids));
  for (std::size_t i = 0; i < erased.size(); ++i) {
    if (erased[i]) choice.runs[i] = false;
  }
  if (q.only_ids) keep_listed(ids.runs, *q.only_ids, choice);
  if (has_coarse_runs()) choice.unlabelled = parts_.streams->choice.unlabelled;
  return &parts_.runs.emplace(chosen_runs{std::move(ids), std::move(choice)});
}

result<bool> block_view::can_count_in_place() {
  if (!plan.counting || !block_->alone_in_topic) return false;
  if (ref().sorted) return true;
  TRY_LET(const chosen_runs* const all, runs());
  return strictly_ascending(all->ids);
}

result<bool> block_view::has_field_columns() {
  // Only blocks without field columns have levels in their header, which is faster to check.
  if (!ref().columnar || (!parts_.header.empty() && find_levels_column(parts_.header)))
    return false;
  TRY_LET(const columns::reader* const reader, columns().block().open_fields());
  return reader != nullptr;
}

result<columns::reader*> block_view::open_for_patterns() {
  TRY_LET(columns::reader* const reader, columns().block().open());
  if (reader->rules() != columns::template_rules) return columns().block().open_fields();
  return plan.uses(shortcut::template_patterns) ? reader : nullptr;
}

column_search& block_view::columns() {
  if (parts_.columns == nullptr) {
    parts_.columns = &column_search::of_this_thread();
    parts_.columns->block().use(ref());
  }
  return *parts_.columns;
}

result<const line_selection*> block_view::select(const block_columns& ids,
                                                 const block_choice& choice) {
  const scan_timer timed = time(&query_stats::search_time);
  const ulid first = task.order.id(wanted.first);
  const ulid last = task.order.id(wanted.last);
  const key_range range{std::min(first, last), std::max(first, last)};
  TRY_LET(parts_.selection, columns().select(ref(), ids, choice, task, range, parts_.erased));
  if (parts_.selection->used_regex) stats.profile.note(shortcut::template_regex, 1);
  return &*parts_.selection;
}

result<const line_selection*> block_view::selection() {
  if (parts_.selection) return &*parts_.selection;
  TRY_LET(const chosen_runs* const all, runs());
  return select(all->ids, all->choice);
}

result<const line_selection*> block_view::select_without_ids() {
  TRY_LET(const chosen_runs* const all, streams());
  block_columns one_run;
  one_run.runs.push_back(all->ids.runs.front());
  one_run.runs.front().count = ref().records;
  return select(one_run, all->choice);
}

result<std::string_view> block_view::text() {
  if (ref().memory) return std::string_view(ref().memory->text());
  if (parts_.has_text) return reader_.text();
  {
    const scan_timer timed = time(&query_stats::read_time);
    TRY_LET(const std::size_t bytes, reader_.fetch(ref()));
    stats.bytes_read += bytes;
    if (bytes == 0) ++stats.blocks_cached;
  }
  const scan_timer timed = time(&query_stats::decode_time);
  TRY_LET(const block_header h, reader_.decode());
  TRY(check_ids(h.min, h.max));
  parts_.has_text = true;
  return reader_.text();
}

bool block_view::records_are_lines() const {
  return ref().memory ? ref().memory->lengths().empty() : oklog::records_are_lines(reader_.head());
}

result<bool> block_view::read_levels(std::vector<line_level>& out) {
  if (ref().streams) {
    TRY_LET(const std::string_view head, header());
    TRY_LET(const std::optional<bool> complete, read_stored_levels(head, ref().records, out));
    if (complete) return *complete;
  }
  file_texts* const cache = ref().file->texts.get();
  if (const auto cached = cache != nullptr ? cache->find_levels(ref().offset) : nullptr) {
    ++stats.blocks_cached;
    return unpack_levels(cached->text, out);
  }
  TRY(text());
  TRY_LET(const batch all, records());
  const bool uses_templates = plan.uses(shortcut::template_fields);
  if (uses_templates) stats.profile.note(shortcut::template_fields, 1);
  std::string packed = pack_levels(all, uses_templates);
  const bool complete = unpack_levels(packed, out);
  if (cache != nullptr) cache->keep_levels(ref().offset, std::move(packed));
  return complete;
}

record_packer& block_view::packer() {
  if (!packer_) packer_ = make_packer(task.packer, q);
  return *packer_;
}

}  // namespace oklog
