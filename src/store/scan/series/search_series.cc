// The part of block_searcher that gives a series_counter what it needs of a block.
#include "store/scan/scan_ids.h"
#include "store/scan/scan_search.h"
#include "store/scan/series/block_levels.h"
#include "store/scan/series/cached_ids.h"
#include "store/scan/series/series_counter.h"

namespace oklog {

bool scan_task::may_sample_without_text(const scan_block& block) const {
  if (counts.series() == nullptr || !block.alone_in_topic || block.ref.memory) return false;
  const line_reading& reading = counts.series()->question().reading();
  // Parts of ids leave so few lines that it is faster to assemble them.
  const bool has_columns = block.ref.columnar && !block.ref.id_parts;
  return !reading.reads_text() || (has_columns && !reading.whole_text);
}

// Nothing if the text is needed.
result<std::optional<scan_found>> block_searcher::sample_without_text(const scan_block& block) {
  const block_ref& ref = block.ref;
  series_counter& counter = *counter_.series();
  const line_reading& reading = counts_.series()->question().reading();
  const std::optional<block_columns> cached = find_cached_ids(ref);
  if (!cached) {
    TRY(read_columns(ref));
    cache_ids(ref, *columns_);
  }
  const block_columns& ids = cached ? *cached : *columns_;
  if (!ref.sorted && !strictly_ascending(ids)) return std::optional<scan_found>();
  if (!ids.added.empty() && (reading.metadata || reading.reads_text())) {
    return std::optional<scan_found>();
  }
  const scan_timer timed(task_.clock, stats_.search_time);
  if (!counter.runs().find(ids, wanted_)) return std::optional<scan_found>();
  TRY_LET(const block_choice choice, chooser_.choose(ref, counter.runs().examples()));
  if (!counter.choose_streams(choice)) return std::optional<scan_found>();
  if (!counter.runs().runs().empty()) {
    column_search* const search = ref.columnar ? &column_search::of_this_thread() : nullptr;
    if (search != nullptr) search->block().use(ref);
    const result<bool> counted = sample_runs(ref, search);
    if (search != nullptr) stats_.bytes_read += search->block().take_bytes_read();
    if (!counted) return counted.error();
    if (!*counted) return std::optional<scan_found>();
  }
  return std::optional(scan_found{{}, true, choice.unlabelled});
}

// `search` is null for a block of text. False if the text is needed.
result<bool> block_searcher::sample_runs(const block_ref& ref, column_search* search) {
  series_counter& counter = *counter_.series();
  const bool needs_levels = counter.needs_levels();
  if (search != nullptr && (needs_levels || counts_.series()->question().reading().reads_text())) {
    TRY_LET(columns::reader* const reader, search->block().open_fields());
    if (reader == nullptr) return false;
    if (needs_levels) {
      TRY(read_levels(*reader, counter.levels()));
    }
  } else if (needs_levels) {
    TRY(find_levels(ref, counter.levels()));
  }
  TRY_LET(const bool counted, counter.count(search));
  if (!counted) return false;
  const std::size_t lines = counter.runs().lines();
  counts_.add(other_topics, 0, lines);
  stats_.records_matched += lines;
  stats_.text_bytes += std::uint64_t{ref.raw_bytes} * lines / ref.records;
  return true;
}

// Of a block of text. False if a line without a level may have a key of that name.
result<bool> block_searcher::find_levels(const block_ref& ref, std::vector<line_level>& out) {
  if (ref.streams) {
    TRY(read_head(ref));
    TRY_LET(const std::optional<bool> complete, read_stored_levels(head_, ref.records, out));
    if (complete) return *complete;
  }
  file_texts* const cache = ref.file->texts.get();
  if (const auto cached = cache != nullptr ? cache->find_levels(ref.offset) : nullptr) {
    ++stats_.blocks_cached;
    unpack_levels(cached->text, out);
    return false;
  }
  TRY(read_text(ref));
  TRY_LET(const batch records, block_.records());
  std::string packed = pack_levels(records);
  unpack_levels(packed, out);
  if (cache != nullptr) cache->keep_levels(ref.offset, std::move(packed));
  return false;
}

}  // namespace oklog
